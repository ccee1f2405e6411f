package flip.agent.helper.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.kernel.Kernel;
import flip.agent.process.LineSplitter;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Frees the lock of a {@code flip elect} that was killed. It resumes the lock and leaves, as
 * docs/reference/elections.md describes. The agent cannot do that by itself, because only this process knows when the
 * command is gone.
 *
 * <p>A successor waits for the release, so the socket is opened and the request is parsed in advance.
 */
final class LockReleaser {
    /** The agent answers at once, unless it has just restarted. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

    private static final int MAX_LINE_BYTES = 8192;
    private static final String LEAVE = "{\"op\":\"leave\",\"ref\":1}\n";

    private record Lock(UnixDomainSocketAddress socket, String join) {}

    private final Kernel kernel;
    private final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    private final Selector selector = Selector.open();
    private @Nullable Lock lock;

    LockReleaser(Kernel kernel) throws IOException {
        this.kernel = kernel;
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_READ);
    }

    /**
     * Takes a JSON object with the {@code socket}, and the {@code join} that resumes the lock. An empty one cancels.
     */
    void setLock(String json) {
        JsonObject fields = JsonParser.parseString(json).getAsJsonObject();
        if (fields.has("join")) {
            JsonObject join = fields.getAsJsonObject("join");
            join.addProperty("ref", 1);
            lock = new Lock(UnixDomainSocketAddress.of(fields.get("socket").getAsString()), join + "\n");
        } else {
            lock = null;
        }
    }

    /** Tries once to free the lock, if there is one. E1: call this only when the command is gone. */
    void release() throws IOException {
        try (channel;
                selector) {
            if (lock != null && channel.connect(lock.socket())) {
                send(lock.join());
                if (awaitSelected()) {
                    send(LEAVE);
                }
            }
        }
    }

    /** An empty socket takes a short line whole. */
    private void send(String line) throws IOException {
        channel.write(ByteBuffer.wrap(line.getBytes(UTF_8)));
    }

    private boolean awaitSelected() throws IOException {
        Moment deadline = kernel.now().plus(REPLY_TIMEOUT);
        LineSplitter line = new LineSplitter(MAX_LINE_BYTES);
        ByteBuffer input = ByteBuffer.allocate(MAX_LINE_BYTES);
        for (Moment now = kernel.now(); now.isBefore(deadline); now = kernel.now()) {
            selector.select(deadline.since(now).toMillis() + 1);
            selector.selectedKeys().clear();
            int count = channel.read(input.clear());
            if (count < 0) {
                return false;
            }
            for (int at = 0; at < count; ) {
                at = line.take(input.array(), at, count);
                String event = line.isComplete() ? eventOf(line.text()) : "";
                if (event.equals("selected") || event.equals("error")) {
                    return event.equals("selected");
                }
            }
        }
        return false;
    }

    private static String eventOf(String line) {
        return JsonParser.parseString(line).getAsJsonObject().get("event").getAsString();
    }
}
