package flip.agent.telemetry;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.slf4j.LoggerFactory;

/**
 * Queue of log lines, which the thread {@code flip-log} writes. So no other thread waits for the
 * reader of the log. A full pipe, a paused terminal or a journal that hangs would otherwise stop
 * the node, and with it the lease. Lines that find no room are dropped and counted, and one line
 * reports the number.
 */
public final class LogQueue extends OutputStream {
    /** Some thousand lines: more than a burst of scripts prints, but little of the heap. */
    static final int LIMIT_BYTES = 256 * 1024;

    /** Time for the last lines when the process ends. */
    private static final Duration LAST_LINES = Duration.ofSeconds(1);

    private final OutputStream out;
    private final int limitBytes;
    private final LongConsumer tellDropped;

    // All fields below are guarded by this. Nothing is written to the output while the lock is
    // held.
    private final Queue<byte[]> lines = new ArrayDeque<>();
    private int waitingBytes;

    /**
     * Lines that found no room. Until they are reported, no other line is taken, so the report
     * stands at the gap.
     */
    private long dropped;

    /** Missing lines that are not reported yet. */
    private long lost;

    /**
     * Starts the thread.
     *
     * @param tellDropped called on that thread, with the number of missing lines
     */
    LogQueue(OutputStream out, int limitBytes, LongConsumer tellDropped) {
        this.out = out;
        this.limitBytes = limitBytes;
        this.tellDropped = tellDropped;
        Thread thread = new Thread(this::write, "flip-log");
        // A reader that never reads must not keep the process from ending.
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Sends all standard output through a queue. Closing standard output waits for the last lines.
     */
    public static void intoStandardOutput() {
        LogQueue queue =
                new LogQueue(
                        new FileOutputStream(FileDescriptor.out),
                        LIMIT_BYTES,
                        dropped ->
                                LoggerFactory.getLogger(LogQueue.class)
                                        .warn(
                                                "{} lines are missing here: the log was not read as"
                                                        + " fast as it was written",
                                                dropped));
        System.setOut(new PrintStream(queue, false, StandardCharsets.UTF_8));
    }

    @Override
    public void write(int oneByte) {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    /** Takes one line. The logging library always writes whole lines. */
    @Override
    public synchronized void write(byte[] line, int from, int length) {
        // A line of any length finds room in an empty queue: otherwise nothing would end the gap.
        if (waitingBytes > 0 && (dropped > 0 || waitingBytes + length > limitBytes)) {
            dropped++;
            return;
        }
        lines.add(Arrays.copyOfRange(line, from, from + length));
        waitingBytes += length;
        notifyAll();
    }

    /** Waits a moment for the lines written before. A line that is still left has no reader. */
    @Override
    public synchronized void close() {
        long until = System.nanoTime() + LAST_LINES.toNanos();
        long left = LAST_LINES.toNanos();
        try {
            while (waitingBytes > 0 && left > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
                left = until - System.nanoTime();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void write() {
        try {
            while (true) {
                byte[] line = next();
                long missing = written(line, isTaken(line));
                if (missing > 0) {
                    tellDropped.accept(missing);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized byte[] next() throws InterruptedException {
        while (lines.isEmpty()) {
            wait();
        }
        return lines.remove();
    }

    private boolean isTaken(byte[] line) {
        try {
            out.write(line);
            return true;
        } catch (IOException e) {
            return false; // The reader is gone, or the disk is full. The loss is reported later.
        }
    }

    /**
     * Notes the end of a write. Returns the number of missing lines once there is room again, and a
     * reader.
     */
    private synchronized long written(byte[] line, boolean arrived) {
        waitingBytes -= line.length;
        notifyAll();
        if (!arrived) {
            lost++;
        }
        if (waitingBytes > limitBytes / 2) {
            return 0;
        }
        lost += dropped;
        dropped = 0;
        if (!arrived) {
            return 0; // The report itself would be lost, too.
        }
        long missing = lost;
        lost = 0;
        return missing;
    }
}
