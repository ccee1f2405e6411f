package flip.agent.script;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import flip.agent.os.ProcessLauncher;
import flip.agent.os.Threads;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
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

    /** Time after which a read that has not ended shows that the pipe has a writer. A mistake only costs a process. */
    private static final Duration WRITER_TIMEOUT = Duration.ofMillis(50);

    /**
     * Discards its input in a process that is no child of ours, so that it is not killed with us. It ignores the
     * signals of a terminal, because a daemon in a session of its own does not get them either.
     */
    private static final String DRAIN = "trap '' HUP INT QUIT; exec 3<&0; cat <&3 3<&- &";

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

    /**
     * Gives the pipe a reader of its own if children of the script still have it open, because they would otherwise die
     * of SIGPIPE at their next line. That reader discards what they print and ends with the last of them. It does not
     * depend on this process, which may end or hang long before they do. Call this after {@link #readTo}.
     */
    void keepOpenForChildren() throws IOException {
        try (FileChannel reader = FileChannel.open(name, LinkOption.NOFOLLOW_LINKS)) {
            pipe.close();
            if (hasWriter(reader)) {
                startDrain();
            }
        } catch (NoSuchFileException e) {
            // The host has cleaned the pipe away, so no other process can open it.
        }
    }

    /** A read ends at once if the pipe has no writer. One that still waits ends when the caller closes the reader. */
    private static boolean hasWriter(FileChannel reader) {
        return Threads.supplyAsync(() -> {
                    try {
                        return reader.read(ByteBuffer.allocate(1)) >= 0;
                    } catch (IOException closed) {
                        return true;
                    }
                })
                .exceptionally(noThread -> true)
                .completeOnTimeout(true, WRITER_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    private void startDrain() throws IOException {
        // Opening a pipe for reading waits for a writer, and the last child may have ended by now.
        try (var _ = FileChannel.open(name, READ, WRITE, LinkOption.NOFOLLOW_LINKS)) {
            ProcessLauncher.userProgram(List.of("/bin/sh", "-c", DRAIN))
                    .directory(new File("/"))
                    .redirectInput(name.toFile())
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
        }
    }

    /** A process that still prints gets a signal, as with every closed pipe, unless the pipe has another reader. */
    @Override
    public void close() {
        try {
            Files.deleteIfExists(name);
        } catch (IOException e) {
            // The disk may be read-only by now. No name is used twice, and the file goes with its
            // folder.
        }
        try {
            pipe.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close " + name, e);
        }
    }
}
