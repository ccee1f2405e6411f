package flip.agent.script;

import flip.agent.os.TextSanitizer;
import flip.agent.process.LineSplitter;
import java.util.function.Consumer;

/** Turns what a script prints into lines, limited in length and number. A last line says how much was dropped. */
public final class OutputLines {
    static final int MAX_LINE_BYTES = 1024;
    static final int MAX_LINES = 200;
    static final int MAX_BYTES = 64 * 1024;

    private final Consumer<String> sink;
    private final LineSplitter line = new LineSplitter(MAX_LINE_BYTES);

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
        while (at < to && !isFull()) {
            at = line.take(buffer, at, to);
            if (line.isComplete()) {
                endLine();
            }
        }
        droppedBytes += to - at;
    }

    /** Returns whether further lines are only counted. */
    boolean isFull() {
        return lines >= MAX_LINES || bytes >= MAX_BYTES;
    }

    /** Returns the last line that is no stack frame. It mostly says why a script failed. */
    String last() {
        return last;
    }

    /** Delivers a last line without an end, and says what was dropped. */
    void end() {
        if (line.isUnfinished()) {
            endLine();
        }
        if (droppedBytes > 0) {
            sink.accept("(%,d bytes more were dropped: a run may print %d lines, %d KiB and %d bytes a line)"
                    .formatted(droppedBytes, MAX_LINES, MAX_BYTES / 1024, MAX_LINE_BYTES));
        }
    }

    private void endLine() {
        bytes += line.length() + 1;
        droppedBytes += line.cutBytes();
        if (bytes > MAX_BYTES) {
            droppedBytes += line.length() + 1;
            return;
        }
        String text = line.text();
        String printable = TextSanitizer.printable(text.endsWith("\r") ? text.substring(0, text.length() - 1) : text);
        if (!line.isStackFrame()) {
            last = printable;
        }
        sink.accept(printable);
        lines++;
    }
}
