package flip.agent.script;

import com.google.common.base.Throwables;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Turns what a script prints into lines, limited in length and number. A last line says how much
 * was dropped.
 */
public final class OutputLines {
    static final int LONGEST_LINE_BYTES = 1024;
    static final int MOST_LINES = 200;
    static final int MOST_BYTES = 64 * 1024;

    private static final Pattern SEVERITY = Pattern.compile("<\\d{1,3}>");

    private final Consumer<String> sink;
    private final byte[] line = new byte[LONGEST_LINE_BYTES];
    private int length;
    private boolean begun;
    private int lines;
    private int bytes;
    private long droppedBytes;
    private String last = "";

    OutputLines(Consumer<String> sink) {
        this.sink = sink;
    }

    /** Takes the bytes from {@code from} to {@code to}, exclusive. */
    void take(byte[] buffer, int from, int to) {
        int at = from;
        while (at < to) {
            if (isFull()) {
                droppedBytes += to - at;
                return;
            }
            byte next = buffer[at++];
            if (next == '\n') {
                endLine();
            } else {
                begun = true;
                add(next);
            }
        }
    }

    /** Returns whether further lines are only counted. */
    boolean isFull() {
        return lines >= MOST_LINES || bytes >= MOST_BYTES;
    }

    /** Returns the last line. It mostly says why a script failed. */
    String last() {
        return last;
    }

    /** Delivers a last line without an end, and says what was dropped. */
    void end() {
        if (begun) {
            endLine();
        }
        if (droppedBytes > 0) {
            sink.accept(
                    "(%,d bytes more were dropped: a run may print %d lines, %d KiB and %d bytes a line)"
                            .formatted(
                                    droppedBytes,
                                    MOST_LINES,
                                    MOST_BYTES / 1024,
                                    LONGEST_LINE_BYTES));
        }
    }

    private void add(byte next) {
        if (length < LONGEST_LINE_BYTES) {
            line[length++] = next;
            bytes++;
        } else {
            droppedBytes++;
        }
    }

    private void endLine() {
        if (length > 0 && line[length - 1] == '\r') {
            length--;
        }
        last = printable(new String(line, 0, length, StandardCharsets.UTF_8));
        sink.accept(last);
        lines++;
        bytes++;
        length = 0;
        begun = false;
    }

    /**
     * Removes control characters, so that no script can recolour, rewrite or forge lines of a log.
     */
    public static String printable(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isControl(text.charAt(i))) {
                StringBuilder clean = new StringBuilder(text);
                for (int j = i; j < clean.length(); j++) {
                    if (isControl(clean.charAt(j))) {
                        clean.setCharAt(j, '\uFFFD');
                    }
                }
                return clean.toString();
            }
        }
        return text;
    }

    /**
     * Escapes the control characters that JSON allows in a string, and each mark of a severity such
     * as {@code <0>}. The value stays the same.
     */
    public static String printableJson(String json) {
        StringBuilder clean = new StringBuilder(json.length());
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if ((c != '\n' && isControl(c)) || (c == '<' && isSeverity(json, i))) {
                clean.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                clean.append(c);
            }
        }
        return clean.toString();
    }

    /** Stack trace in which no message has a control character or starts a line. */
    public static String printableTrace(Throwable failure) {
        String trace = Throwables.getStackTraceAsString(failure);
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            trace = trace.replace(cause.toString(), cause.toString().replace("\n", "\\n"));
        }
        return printableJson(trace);
    }

    /**
     * The journal reads this mark at the start of a line, and cuts long lines anywhere. It sends a
     * line with 0 to all terminals.
     */
    private static boolean isSeverity(String text, int at) {
        return SEVERITY.matcher(text).region(at, text.length()).lookingAt();
    }

    /** Includes Unicode's line breaks, and its controls that reorder a line. */
    private static boolean isControl(char c) {
        return (c != '\t' && Character.isISOControl(c))
                || c == 0x061c
                || c == 0x200e
                || c == 0x200f
                || (c >= 0x2028 && c <= 0x202e)
                || (c >= 0x2066 && c <= 0x2069);
    }
}
