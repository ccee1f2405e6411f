package flip.agent.config.json;

import com.google.common.base.Suppliers;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Text of a configuration file, with the positions of its lines. */
final class SourceText {
    /** A tab is shown as these blanks. */
    private static final String TAB = "    ";

    private static final int MAX_EXCERPT_LENGTH = 120;

    private final String name;
    private final String text;
    private final int[] lineStarts;

    /** Positions of secrets. The search is slow, so it waits until an error needs it. */
    private final Supplier<BitSet> hidden;

    SourceText(String name, String text) {
        this.name = name;
        this.text = text;
        this.lineStarts = lineStarts(text);
        this.hidden = Suppliers.memoize(() -> SecretMask.in(text));
    }

    String name() {
        return name;
    }

    String text() {
        return text;
    }

    int offset(int line, int column) {
        return Math.min(lineStarts[line - 1] + column - 1, text.length());
    }

    SourcePosition position(int offset, String path) {
        int found = Arrays.binarySearch(lineStarts, offset);
        int line = found >= 0 ? found : -found - 2;
        return new SourcePosition(line + 1, offset - lineStarts[line] + 1, path);
    }

    Problem problem(Problem.Severity severity, SourcePosition position, String what, String remedy, boolean citesLine) {
        Optional<Problem.Excerpt> excerpt = position.isWhole() ? Optional.empty() : Optional.of(excerpt(position));
        return new Problem(severity, name, position, excerpt, what, remedy, citesLine);
    }

    private Problem.Excerpt excerpt(SourcePosition position) {
        int start = lineStarts[position.line() - 1];
        int at = start + position.column() - 1;
        int end = position.line() < lineStarts.length ? lineStarts[position.line()] : text.length();
        // If the file is one long line, only the part around the position is shown.
        int from = end - start <= MAX_EXCERPT_LENGTH ? start : Math.max(start, at - MAX_EXCERPT_LENGTH / 2);
        int to = Math.min(end, from + MAX_EXCERPT_LENGTH);
        return new Problem.Excerpt(
                shown(from, to).stripTrailing(), shown(from, at).length());
    }

    private String shown(int from, int to) {
        StringBuilder shown = new StringBuilder();
        for (int at = from; at < to; at++) {
            char c = text.charAt(at);
            if (hidden.get().get(at)) {
                shown.append('*');
            } else if (c == '\t') {
                shown.append(TAB);
            } else {
                shown.append(Character.isISOControl(c) ? ' ' : c);
            }
        }
        return shown.toString();
    }

    private static int[] lineStarts(String text) {
        return IntStream.rangeClosed(0, text.length())
                .filter(at -> at == 0 || text.charAt(at - 1) == '\n')
                .toArray();
    }
}
