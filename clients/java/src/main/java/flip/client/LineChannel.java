package flip.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Lines of UTF-8 on a Unix socket. Only {@link #await} blocks, and only {@link #wakeUp} is thread-safe. */
final class LineChannel implements AutoCloseable {
    private static final int INPUT_BYTES = 32 * 1024;

    /** Room for all requests in flight, at the longest line. */
    private static final int OUTPUT_BYTES = Permit.MAX_REQUESTS_IN_FLIGHT * 4096;

    private final Selector selector;
    private final SocketChannel channel;
    private final ByteBuffer input = ByteBuffer.allocate(INPUT_BYTES);
    private final ByteBuffer output = ByteBuffer.allocate(OUTPUT_BYTES);

    LineChannel() throws IOException {
        selector = Selector.open();
        try {
            channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        } catch (IOException e) {
            selector.close();
            throw e;
        }
    }

    void connect(Path socket) throws IOException {
        channel.configureBlocking(false);
        if (!channel.connect(UnixDomainSocketAddress.of(socket))) {
            throw new IOException("the socket is busy");
        }
    }

    /** Returns the whole lines that have arrived. */
    List<String> read() throws IOException {
        if (!input.hasRemaining()) {
            throw new ProtocolException("a line is too long");
        }
        if (channel.read(input) < 0) {
            throw new EOFException("the agent closed it");
        }
        List<String> lines = new ArrayList<>();
        input.flip();
        for (int end = 0; end < input.limit(); end++) {
            if (input.get(end) == '\n') {
                byte[] line = new byte[end - input.position()];
                input.get(line).position(end + 1);
                lines.add(new String(line, UTF_8));
            }
        }
        input.compact();
        return lines;
    }

    /** Queues a line, which {@link #await} sends. */
    void write(String line) throws IOException {
        byte[] bytes = (line + "\n").getBytes(UTF_8);
        if (bytes.length > output.remaining()) {
            throw new IOException("the agent does not read");
        }
        output.put(bytes);
    }

    /** Sends what fits, and waits until the socket is ready, the timeout ends, or {@link #wakeUp} is called. */
    void await(Duration timeout) throws IOException {
        channel.write(output.flip());
        channel.register(selector, SelectionKey.OP_READ | (output.hasRemaining() ? SelectionKey.OP_WRITE : 0));
        output.compact();
        selector.select(timeout.toMillis() + 1);
        selector.selectedKeys().clear();
    }

    void wakeUp() {
        selector.wakeup();
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            selector.close();
        }
    }
}
