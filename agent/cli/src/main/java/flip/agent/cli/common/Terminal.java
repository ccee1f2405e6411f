package flip.agent.cli.common;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Iterables;
import flip.agent.os.ProcessLauncher;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The terminal on the standard output, and text that fits it. */
public final class Terminal {
    /** Clears the screen from its upper left corner. Earlier output can still be scrolled to. */
    public static final String CLEAR = "\u001b[H\u001b[J";

    /** The width of an output that is no terminal. */
    public static final int UNBOUNDED = Integer.MAX_VALUE / 2;

    /** The width of a report in a pipe, a file or a mail. */
    private static final int STANDARD_COLUMNS = 80;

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
        String stdout = "/proc/" + ProcessHandle.current().pid() + "/fd/1";
        ProcessLauncher.Result result = ProcessLauncher.run(List.of("sh", "-c", "stty size <" + stdout));
        Matcher size = SIZE.matcher(result.output());
        int columns = result.isOk() && size.matches() ? Integer.parseInt(size.group(1)) : 0;
        return columns == 0 ? UNBOUNDED : Math.max(MIN_COLUMNS, columns);
    }

    /** The width for a report: these columns, or 80 if they are {@link #UNBOUNDED}. */
    public static int bounded(int columns) {
        return columns == UNBOUNDED ? STANDARD_COLUMNS : columns;
    }

    /** The number of columns that a text takes, without its colors. */
    public static int width(String text) {
        String plain = COLOR_CODE.matcher(text).replaceAll("");
        return plain.codePointCount(0, plain.length());
    }

    /** Breaks a text between words into lines that fit. All but the first are indented. Line breaks are kept. */
    public static String wrapped(String text, int columns) {
        return Stream.of(text.split("\n", -1))
                .map(line -> wrappedLine(line, columns))
                .collect(Collectors.joining("\n"));
    }

    private static String wrappedLine(String text, int columns) {
        if (width(text) <= columns) {
            return text;
        }
        int start = text.length() - text.stripLeading().length();
        return wrapped(text.substring(0, start), text.substring(start), start + 2, columns);
    }

    /** Writes a text after a label. Further lines begin below the start of the text. */
    public static String labeled(String label, String text, int columns) {
        return wrapped(label, text, width(label), columns);
    }

    private static String wrapped(String label, String text, int margin, int columns) {
        String indent = " ".repeat(margin);
        StringBuilder all = new StringBuilder(label);
        int used = width(label);
        boolean first = true;
        for (String word : words(text, columns - margin)) {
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

    /** Splits at spaces. A command in backticks stays whole if it fits, so that it can be copied. */
    private static List<String> words(String text, int room) {
        List<String> words = new ArrayList<>();
        boolean inCommand = false;
        for (String word : text.split(" ", -1)) {
            String last = Iterables.getLast(words, "");
            if (inCommand && width(last + word) < room) {
                words.set(words.size() - 1, last + " " + word);
            } else {
                words.add(word);
            }
            inCommand ^= CharMatcher.is('`').countIn(word) % 2 == 1;
        }
        return words;
    }
}
