package flip.agent.election;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Optional;

/** Reads lines from a non-blocking socket, on demand. What does not fit its buffer waits in the kernel. */
final class LineReader {
    /** Without the line feed. */
    static final int MAX_LINE_BYTES = 4096;

    private final ReadableByteChannel socket;
    private final ByteBuffer buffer = ByteBuffer.allocate(MAX_LINE_BYTES + 1).flip();

    LineReader(ReadableByteChannel socket) {
        this.socket = socket;
    }

    /**
     * Returns the next line; empty if it is not complete yet.
     *
     * @throws ProtocolException if the line is too long
     * @throws IOException at the end of the connection, but only after all complete lines
     */
    Optional<byte[]> read() throws IOException {
        if (!hasLine()) {
            int count = socket.read(buffer.compact());
            buffer.flip();
            if (count < 0) {
                throw new EOFException("the program has closed its side of the connection");
            }
        }
        int length = lineLength();
        if (length > MAX_LINE_BYTES) {
            throw new ProtocolException("a line may have at most " + MAX_LINE_BYTES + " bytes");
        }
        if (length == buffer.remaining()) {
            return Optional.empty();
        }
        byte[] line = new byte[length];
        buffer.get(line).get();
        return Optional.of(line);
    }

    /** Returns whether the buffer has a complete line. */
    boolean hasLine() {
        return lineLength() < buffer.remaining();
    }

    private int lineLength() {
        int end = buffer.position();
        while (end < buffer.limit() && buffer.get(end) != '\n') {
            end++;
        }
        return end - buffer.position();
    }
}
