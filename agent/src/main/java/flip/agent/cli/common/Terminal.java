package flip.agent.cli.common;

import flip.agent.os.ProcessLauncher;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The terminal on the standard output, and text that fits it. */
public final class Terminal {
    /** Clears the screen from its upper left corner. Earlier output can still be scrolled to. */
    public static final String CLEAR = "\u001b[H\u001b[J";

    /** The width of an output that is no terminal. */
    public static final int UNBOUNDED = Integer.MAX_VALUE / 2;

    /** The least width that is used. Nothing can be read on fewer columns. */
    private static final int MIN_COLUMNS = 20;

    private static final Pattern COLOR_CODE = Pattern.compile("\u001b\\[[0-9;]*m");
    private static final Pattern SIZE = Pattern.compile("\\d+ (\\d+)\\s*");

    private Terminal() {}

    /** The present width of the terminal. */
    public static int columns() {
        if (!TextColors.isTerminal(1)) {
            return UNBOUNDED;
        }
        // The size of a window may change at any time.
        String of = "/proc/" + ProcessHandle.current().pid() + "/fd/1";
        ProcessLauncher.Result asked = ProcessLauncher.run(List.of("sh", "-c", "stty size <" + of));
        Matcher size = SIZE.matcher(asked.output());
        int columns = asked.isOk() && size.matches() ? Integer.parseInt(size.group(1)) : 0;
        return columns == 0 ? UNBOUNDED : Math.max(MIN_COLUMNS, columns);
    }

    /** The number of columns that a text takes, without its colors. */
    public static int width(String text) {
        String plain = COLOR_CODE.matcher(text).replaceAll("");
        return plain.codePointCount(0, plain.length());
    }

    /** Breaks a text between words into lines that fit. All but the first are indented. */
    public static String wrapped(String text, int columns) {
        if (width(text) <= columns) {
            return text;
        }
        int start = text.length() - text.stripLeading().length();
        String indent = " ".repeat(start + 2);
        StringBuilder all = new StringBuilder(text.substring(0, start));
        int used = start;
        boolean first = true;
        for (String word : text.substring(start).split(" ", -1)) {
            int width = width(word);
            if (!first && used + 1 + width > columns) {
                all.append('\n').append(indent);
                used = indent.length();
            } else if (!first) {
                all.append(' ');
                used++;
            }
            all.append(word);
            used += width;
            first = false;
        }
        return all.toString();
    }
}
