package flip.agent.reference;

import static java.util.stream.Collectors.joining;

import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes Markdown that GitHub and Python-Markdown show alike. */
public final class Markdown {
    private static final Pattern CODE_OR_MARKUP = Pattern.compile("`[^`]*`|[<|*]");

    private Markdown() {}

    /** A table. Its cells are Markdown already. */
    public static String table(List<String> head, Stream<List<String>> rows) {
        return Stream.concat(Stream.of(head, Collections.nCopies(head.size(), "---")), rows)
                .map(cells -> "| " + String.join(" | ", cells) + " |\n")
                .collect(joining());
    }

    /** Escapes a text whose only markup is backticks. */
    public static String text(String text) {
        return CODE_OR_MARKUP.matcher(text).replaceAll(it -> Matcher.quoteReplacement(escaped(it.group())));
    }

    public static String code(String text) {
        // The two renderers have no common escape for a bar in a code span of a table.
        return text.contains("|")
                ? "<code>" + text.replace("<", "&lt;").replace("|", "&#124;") + "</code>"
                : "`" + text + "`";
    }

    /** Code spans with commas between them. */
    public static String codes(List<String> texts) {
        return texts.stream().map(Markdown::code).collect(joining(", "));
    }

    private static String escaped(String found) {
        return found.length() == 1 ? "&#" + (int) found.charAt(0) + ";" : code(found.substring(1, found.length() - 1));
    }
}
