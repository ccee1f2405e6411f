package flip.agent.helper.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.agent.process.LineSplitter;
import flip.membership.protocol.Moment;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and writes the lines of docs/reference/driver.md. It never waits for the agent: an agent that hangs must not
 * make its helper hang. Not thread-safe.
 */
public final class LineChannel {
    private static final int MAX_LINE_BYTES = 1 << 20;

    /** An agent that leaves more unread counts as gone. */
    private static final int MAX_UNSENT_BYTES = 1 << 22;

    private static final int CONGESTION_BYTES = 1 << 16;

    private final Kernel kernel;
    private final Log log;
    private final int input;
    private final int output;
    private final LineSplitter line = new LineSplitter(MAX_LINE_BYTES);
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private List<String> received = new ArrayList<>();
    private int receivedBytes;
    private boolean closed;

    /** Makes a channel of two descriptors, which the caller keeps owning. */
    public LineChannel(Kernel kernel, Log log, int input, int output) throws ErrnoException {
        this.kernel = kernel;
        this.log = log;
        this.input = input;
        this.output = output;
        kernel.setNonBlocking(input);
        kernel.setNonBlocking(output);
    }

    /** Returns whether the agent has left so much unread that lines should wait if they can. */
    public boolean isCongested() {
        return unsent.size() > CONGESTION_BYTES;
    }

    /** Returns whether the agent is gone, or has broken a limit. */
    public boolean isClosed() {
        return closed;
    }

    /**
     * Flushes, and waits for input here or on other descriptors, up to a deadline. May return earlier. Returns those
     * others that are ready.
     */
    public Set<Integer> await(Moment deadline, Collection<Integer> others) throws ErrnoException {
        flush();
        List<Integer> readable = new ArrayList<>(others);
        readable.add(input);
        Set<Integer> ready = new HashSet<>(kernel.poll(
                readable,
                unsent.size() == 0 ? List.of() : List.of(output),
                closed || !received.isEmpty() ? Moment.NEVER : deadline));
        ready.remove(input);
        ready.remove(output);
        return ready;
    }

    /** Returns the complete lines that have come since the last call. */
    public List<String> receive() {
        readAhead();
        List<String> lines = received;
        received = new ArrayList<>();
        receivedBytes = 0;
        return lines;
    }

    /** Reads for the next {@link #receive}, and so notices the end of the input. */
    void readAhead() {
        try {
            while (!closed && receivedBytes < MAX_LINE_BYTES) {
                Optional<byte[]> bytes = kernel.read(input);
                if (bytes.isEmpty()) {
                    return;
                }
                closed = bytes.get().length == 0;
                split(bytes.get());
            }
        } catch (ErrnoException e) {
            fail(e.getMessage() + ": the agent counts as gone");
        }
    }

    private void split(byte[] bytes) {
        receivedBytes += bytes.length;
        for (int at = 0; at < bytes.length && !closed; ) {
            at = line.take(bytes, at, bytes.length);
            if (line.cutBytes() > 0) {
                fail("a line of more than " + MAX_LINE_BYTES + " bytes");
            } else if (line.isComplete()) {
                received.add(line.text());
            }
        }
    }

    /** Queues a line of these words. Control characters become blanks. */
    public void send(String... words) {
        unsent.writeBytes(oneLine(String.join(" ", words)).getBytes(UTF_8));
        unsent.write('\n');
    }

    /** Writes as much of the queue as the agent takes. */
    public void flush() {
        if (unsent.size() == 0) {
            return;
        }
        byte[] bytes = unsent.toByteArray();
        unsent.reset();
        try {
            int count = kernel.write(output, bytes);
            if (bytes.length - count > MAX_UNSENT_BYTES) {
                fail("the agent does not read, and counts as gone");
            } else {
                unsent.write(bytes, count, bytes.length - count);
            }
        } catch (ErrnoException e) {
            closed = true; // EPIPE: the agent is gone.
        }
    }

    private void fail(String reason) {
        closed = true;
        log.warn(reason);
    }

    static String oneLine(String text) {
        char[] chars = text.stripTrailing().toCharArray();
        for (int at = 0; at < chars.length; at++) {
            if (chars[at] < ' ' || chars[at] == 0x7f) {
                chars[at] = ' ';
            }
        }
        return new String(chars);
    }
}
