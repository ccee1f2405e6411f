package flip.agent.election;

import com.google.common.primitives.Bytes;
import flip.systems.election.ClientEvent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes events to a non-blocking socket, and keeps on the heap what the socket does not take.
 *
 * <p>Two things bound that memory. While the socket is full, each ref keeps only its latest {@code changed}, and its
 * {@code selected}. All other lines are answers, or come once for a ref. And the server takes no requests while
 * {@link #isFull}.
 */
final class EventWriter {
    static final int MAX_UNREAD_BYTES = 64 * 1024;

    /** Most bytes in one write, which the JDK copies to direct memory. */
    private static final int CHUNK_BYTES = 4096;

    private static final Logger log = LoggerFactory.getLogger(EventWriter.class);

    private final WritableByteChannel socket;
    private final ByteBuf buffer = Unpooled.buffer(0);

    /** Lines by ref that wait for the buffer to be written. */
    private final Map<Long, byte[]> deferred = new LinkedHashMap<>();

    private int deferredBytes;
    private boolean blocked;
    private boolean failed;

    EventWriter(WritableByteChannel socket) {
        this.socket = socket;
    }

    void add(ClientEvent event) {
        byte[] line = EventEncoder.encode(event);
        if (blocked && event instanceof ClientEvent.Changed changed) {
            // The dropped line is never a selected, because a leader gets no changed.
            takeDeferred(changed.ref());
            defer(changed.ref(), line);
        } else if (blocked && event instanceof ClientEvent.Selected selected) {
            defer(selected.ref(), Bytes.concat(takeDeferred(selected.ref()), line));
        } else if (event instanceof ClientEvent.Left left) {
            add(Bytes.concat(takeDeferred(left.ref()), line));
        } else if (event instanceof ClientEvent.Resign resign) {
            add(Bytes.concat(takeDeferred(resign.ref()), line));
        } else if (event instanceof ClientEvent.Refused refused) {
            add(Bytes.concat(takeDeferred(refused.ref()), line));
        } else {
            add(line);
        }
    }

    void add(byte[] line) {
        append(line);
        if (!blocked && buffer.readableBytes() >= CHUNK_BYTES) {
            flush();
        }
    }

    /** Writes a last line, if the socket has room for it. */
    void finish(byte[] line) {
        dropDeferred();
        append(line);
        flush();
    }

    /** Writes as much as the socket takes. */
    void flush() {
        try {
            do {
                while (!deferred.isEmpty() && buffer.readableBytes() < CHUNK_BYTES) {
                    append(takeDeferred(deferred.keySet().iterator().next()));
                }
            } while (buffer.isReadable() && writeChunk() > 0);
        } catch (IOException e) {
            // The reader ends the connection. A leave may still wait there.
            log.debug("a program takes no more events: {}", e.getMessage());
            failed = true;
            buffer.clear();
            dropDeferred();
        }
        blocked = buffer.isReadable();
    }

    /** Returns whether the last flush has left something. */
    boolean isBlocked() {
        return blocked;
    }

    /** Returns whether there is no room for more answers. */
    boolean isFull() {
        return buffer.readableBytes() >= MAX_UNREAD_BYTES;
    }

    /** Returns whether the program is gone, or has closed its input. */
    boolean hasFailed() {
        return failed;
    }

    int unreadBytes() {
        return buffer.readableBytes() + deferredBytes;
    }

    private int writeChunk() throws IOException {
        int count = socket.write(buffer.nioBuffer(buffer.readerIndex(), Math.min(CHUNK_BYTES, buffer.readableBytes())));
        buffer.skipBytes(count).discardReadBytes();
        return count;
    }

    private void append(byte[] line) {
        if (!buffer.isWritable(line.length)) {
            // Netty would double the capacity.
            buffer.capacity(buffer.writerIndex() + Math.max(line.length, CHUNK_BYTES));
        }
        buffer.writeBytes(line);
    }

    private void defer(long ref, byte[] lines) {
        deferred.put(ref, lines);
        deferredBytes += lines.length;
    }

    private byte[] takeDeferred(long ref) {
        byte[] lines = Objects.requireNonNullElse(deferred.remove(ref), new byte[0]);
        deferredBytes -= lines.length;
        return lines;
    }

    private void dropDeferred() {
        deferred.clear();
        deferredBytes = 0;
    }
}
