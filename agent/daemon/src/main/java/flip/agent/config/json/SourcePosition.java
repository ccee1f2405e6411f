package flip.agent.config.json;

import java.util.regex.Pattern;

/**
 * Position in a file.
 *
 * @param line from 1; 0 for the whole file
 * @param column from 1
 * @param path of the value, such as {@code $.servers.flip1.port}
 */
public record SourcePosition(int line, int column, String path) implements Comparable<SourcePosition> {
    /** The whole file. */
    public static final SourcePosition WHOLE = new SourcePosition(0, 0, "$");

    private static final Pattern PLAIN = Pattern.compile("[A-Za-z_$][\\w$]*");

    /** End of a path that was cut. Each value has a path, and people read it, so it must be short. */
    private static final String MORE = "...";

    private static final int MAX_PATH_LENGTH = 240;
    private static final int MAX_KEY_LENGTH = 80;

    /** Path of a member of the object at this path. */
    public static String member(String path, String key) {
        if (path.endsWith(MORE)) {
            return path;
        }
        String masked = SecretMask.without(key);
        String shown = masked.length() > MAX_KEY_LENGTH ? masked.substring(0, MAX_KEY_LENGTH) + MORE : masked;
        return bounded(
                PLAIN.matcher(shown).matches()
                        ? path + "." + shown
                        : path
                                + "[\""
                                + ProblemText.onOneLine(
                                        shown.replace("\\", "\\\\").replace("\"", "\\\""))
                                + "\"]");
    }

    /** Path of an item of the list at this path. */
    public static String item(String path, int index) {
        return path.endsWith(MORE) ? path : bounded(path + "[" + index + "]");
    }

    private static String bounded(String path) {
        return path.length() > MAX_PATH_LENGTH ? path.substring(0, MAX_PATH_LENGTH) + MORE : path;
    }

    /** Returns whether this is {@link #WHOLE}, which has no line. */
    boolean isWhole() {
        return line == 0;
    }

    @Override
    public int compareTo(SourcePosition other) {
        int byLine = Integer.compare(line, other.line);
        return byLine != 0 ? byLine : Integer.compare(column, other.column);
    }
}
