package flip.systems.catalog;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * User that a check, script or job runs as. Each host looks the names up for itself.
 *
 * @param name name or number of the user
 * @param group name or number of the group that replaces the user's primary one
 */
public record RunAs(String name, Optional<String> group) {
    private static final String NAME = "(\\w[\\w.@$-]{0,255})";
    private static final Pattern SYNTAX = Pattern.compile(NAME + "(?::" + NAME + ")?");

    /** Reads {@code name} or {@code name:group}. The result is empty for any other text. */
    public static Optional<RunAs> parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        return parts.matches()
                ? Optional.of(new RunAs(parts.group(1), Optional.ofNullable(parts.group(2))))
                : Optional.empty();
    }

    /** The text that {@link #parse} reads. */
    @Override
    public String toString() {
        return name + group.map(it -> ":" + it).orElse("");
    }
}
