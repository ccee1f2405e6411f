package flip.agent.script;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Output of one run, read until the process has ended and no longer.
 *
 * <p>This is a named pipe instead of the one that the JDK makes, for two reasons. First, a child in the background may
 * keep the output open long after the script has ended. Here the agent writes a mark of its own behind the output when
 * the process ends, so nobody waits for that child. Second, the JDK reads the rest of its own pipe into memory without
 * a limit when a process ends, and a child that still prints keeps refilling it.
 */
final class OutputPipe implements Closeable {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int MARK_BYTES = 16;

    /** Most scripts print less. More than a thousand scripts may run at a time. */
    private static final int MIN_BUFFER_BYTES = 2 * 1024;

    private static final int MAX_BUFFER_BYTES = 32 * 1024;

    /** Pause between two reads of a flood. It allows about 30 MB a second, at a few percent of one core. */
    private static final long FLOOD_PAUSE_NANOS = 1_000_000;

    private final Path name;
    private final RandomAccessFile pipe;
    private final byte[] mark = new byte[MARK_BYTES];
    private volatile boolean ended;

    OutputPipe(Path name) throws IOException {
        this.name = name;
        // Open for reading and writing, so it neither waits for a writer nor ends with the last
        // one.
        pipe = new RandomAccessFile(name.toFile(), "rw");
        if (!Files.readAttributes(name, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isOther()) {
            close(); // The host has just cleaned the pipe away, and the open has made a plain file.
            throw new IOException(name + " is not a pipe");
        }
        RANDOM.nextBytes(mark);
    }

    /** Returns the file that the process gets as its standard output and error. */
    File writingEnd() {
        return name.toFile();
    }

    /** Called when the process has ended. Then {@link #readTo} returns after the output so far. */
    void end() {
        ended = true;
        try {
            pipe.write(mark);
        } catch (IOException e) {
            // The pipe was closed. Then nobody reads, and nobody waits for the mark.
        }
    }

    /** Reads on the calling thread until {@link #end}. */
    void readTo(OutputLines lines) {
        byte[] buffer = new byte[MIN_BUFFER_BYTES];
        int kept = 0;
        while (true) {
            int size = kept + read(buffer, kept);
            kept = 0;
            boolean mayHaveMark = ended;
            if (mayHaveMark) {
                int at = indexOfMark(buffer, size);
                if (at >= 0) {
                    lines.take(buffer, 0, at);
                    return;
                }
                kept = Math.min(MARK_BYTES - 1, size); // The mark may arrive in two reads.
            }
            lines.take(buffer, 0, size - kept);
            boolean isFlood = size == buffer.length && size < MAX_BUFFER_BYTES;
            byte[] next = isFlood ? new byte[2 * size] : buffer;
            System.arraycopy(buffer, size - kept, next, 0, kept);
            buffer = next;
            if (lines.isFull() && !mayHaveMark) {
                LockSupport.parkNanos(FLOOD_PAUSE_NANOS);
            }
        }
    }

    private int read(byte[] buffer, int from) {
        try {
            int count = pipe.read(buffer, from, buffer.length - from);
            if (count < 0) {
                throw new AssertionError("a pipe that we can write ourselves ended: " + name);
            }
            return count;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read what a script prints from " + name, e);
        }
    }

    private int indexOfMark(byte[] buffer, int size) {
        for (int at = 0; at <= size - MARK_BYTES; at++) {
            int same = 0;
            while (same < MARK_BYTES && buffer[at + same] == mark[same]) {
                same++;
            }
            if (same == MARK_BYTES) {
                return at;
            }
        }
        return -1;
    }

    /** A process that still prints gets a signal, as with every closed pipe. */
    @Override
    public void close() {
        delete();
        try {
            pipe.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close " + name, e);
        }
    }

    /** Deletes the name, once the process has its end. No other process needs it after that. */
    void delete() {
        try {
            Files.deleteIfExists(name);
        } catch (IOException e) {
            // The disk may be read-only by now. No name is used twice, and the file goes with its
            // folder.
        }
    }
}
