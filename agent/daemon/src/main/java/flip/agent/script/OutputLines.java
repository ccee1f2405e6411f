package flip.agent.script;

import flip.agent.os.TextSanitizer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Turns what a script prints into lines, limited in length and number. A last line says how much was dropped. */
public final class OutputLines {
    static final int MAX_LINE_BYTES = 1024;
    static final int MAX_LINES = 200;
    static final int MAX_BYTES = 64 * 1024;

    private final Consumer<String> sink;
    private final byte[] line = new byte[MAX_LINE_BYTES];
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
        return lines >= MAX_LINES || bytes >= MAX_BYTES;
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
            sink.accept("(%,d bytes more were dropped: a run may print %d lines, %d KiB and %d bytes a line)"
                    .formatted(droppedBytes, MAX_LINES, MAX_BYTES / 1024, MAX_LINE_BYTES));
        }
    }

    private void add(byte next) {
        if (length < MAX_LINE_BYTES) {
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
        last = TextSanitizer.printable(new String(line, 0, length, StandardCharsets.UTF_8));
        sink.accept(last);
        lines++;
        bytes++;
        length = 0;
        begun = false;
    }
}
