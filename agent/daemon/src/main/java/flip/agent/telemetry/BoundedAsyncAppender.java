package flip.agent.telemetry;

import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;

/**
 * Logback's asynchronous appender for formatted lines, with a limit in bytes and a count of what it drops. No caller
 * waits for the output: a full pipe or a journal that hangs would otherwise stop the node, and with it the lease.
 * {@link #stop} waits up to a second for the last lines.
 */
final class BoundedAsyncAppender extends AsyncAppenderBase<byte[]> {
    /** Some thousand lines: more than a burst of scripts prints, but little of the heap. */
    static final int MAX_BYTES = 256 * 1024;

    /** A shorter line counts as this long. So Logback's queue never fills, and drops nothing. */
    static final int MIN_LINE_BYTES = 32;

    /** Destination of the lines. It must also write on an interrupted thread, as {@link #stop} interrupts. */
    @FunctionalInterface
    interface Output {
        void write(byte[] line) throws IOException;
    }

    private final int maxBytes;

    // Guarded by this. Nothing is written to the output while the lock is held.
    private int queuedBytes;
    private long unreported;

    /** Whether all lines are dropped until the queue is half empty, so that the report stands at the gap. */
    private boolean overflowed;

    /**
     * Starts the writing thread.
     *
     * @param onDropped called on that thread, with the number of missing lines
     */
    BoundedAsyncAppender(String name, Output output, int maxBytes, LongConsumer onDropped) {
        this.maxBytes = maxBytes;
        setName(name);
        setContext(new ContextBase());
        setQueueSize(maxBytes / MIN_LINE_BYTES);
        setNeverBlock(true);
        UnsynchronizedAppenderBase<byte[]> writer = new UnsynchronizedAppenderBase<>() {
            @Override
            protected void append(byte[] line) {
                long missing = completed(line, tryWrite(output, line));
                if (missing > 0) {
                    onDropped.accept(missing);
                }
            }
        };
        writer.setContext(getContext());
        writer.start();
        addAppender(writer);
        start();
    }

    /** Queues a line, or drops it. */
    void submit(String line) {
        doAppend(line.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    protected synchronized void append(byte[] line) {
        // A line of any length finds room in an empty queue: otherwise nothing would end the gap.
        if (queuedBytes > 0 && (overflowed || queuedBytes + size(line) > maxBytes)) {
            overflowed = true;
            unreported++;
            return;
        }
        queuedBytes += size(line);
        super.append(line);
    }

    private static boolean tryWrite(Output output, byte[] line) {
        try {
            output.write(line);
            return true;
        } catch (IOException e) {
            return false; // The reader is gone, or the disk is full. The loss is reported later.
        }
    }

    /** Ends a write. Returns the number of missing lines once there is room again, and a reader. */
    private synchronized long completed(byte[] line, boolean written) {
        queuedBytes -= size(line);
        if (!written) {
            unreported++;
        }
        if (queuedBytes > maxBytes / 2) {
            return 0;
        }
        overflowed = false;
        long missing = written ? unreported : 0;
        unreported -= missing;
        return missing;
    }

    private static int size(byte[] line) {
        return Math.max(line.length, MIN_LINE_BYTES);
    }
}
