package flip.agent.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/**
 * Cuts the output of a process into lines of limited length. It holds one line at a time, and makes no text until it is
 * asked. So a line that the caller drops costs little. Not thread-safe.
 *
 * <pre>{@code
 * for (int at = 0; at < bytes.length; ) {
 *     at = splitter.take(bytes, at, bytes.length);
 *     if (splitter.isComplete()) {
 *         use(splitter.text());
 *     }
 * }
 * }</pre>
 */
public final class LineSplitter {
    private static final int INITIAL_BYTES = 128;

    private final int maxBytes;
    private byte[] line = new byte[INITIAL_BYTES];
    private int length;
    private long cutBytes;
    private boolean complete;

    /** Makes a splitter that keeps at most so many bytes of each line. */
    public LineSplitter(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Takes bytes up to the first line feed. After a complete line, they begin the next one.
     *
     * @param to end of the bytes, exclusive
     * @return index of the first byte that was not taken
     */
    public int take(byte[] bytes, int from, int to) {
        if (complete) {
            length = 0;
            cutBytes = 0;
        }
        int end = from;
        while (end < to && bytes[end] != '\n') {
            end++;
        }
        int kept = Math.min(end - from, maxBytes - length);
        if (length + kept > line.length) {
            line = Arrays.copyOf(line, Math.min(maxBytes, 2 * (length + kept)));
        }
        System.arraycopy(bytes, from, line, length, kept);
        length += kept;
        cutBytes += end - from - kept;
        complete = end < to;
        return complete ? end + 1 : end;
    }

    /** Returns whether the line has got its line feed. */
    public boolean isComplete() {
        return complete;
    }

    /** Returns whether a line has begun, and lacks its line feed. */
    public boolean isUnfinished() {
        return !complete && length > 0;
    }

    /** The line so far, without the line feed. Bytes that are no UTF-8 become U+FFFD. */
    public String text() {
        return new String(line, 0, length, UTF_8);
    }

    /** Number of bytes in {@link #text}. */
    public int length() {
        return length;
    }

    /** Number of bytes of this line that were beyond the limit. */
    public long cutBytes() {
        return cutBytes;
    }

    /** Returns whether the line is one of those that follow an error in a stack trace of Java or Node. */
    public boolean isStackFrame() {
        int start = 0;
        while (start < length && (line[start] == ' ' || line[start] == '\t')) {
            start++;
        }
        return start > 0 && (hasAt(start, "at ") || hasAt(start, "... "));
    }

    private boolean hasAt(int start, String ascii) {
        int same = 0;
        while (same < ascii.length() && start + same < length && line[start + same] == ascii.charAt(same)) {
            same++;
        }
        return same == ascii.length();
    }
}
