package flip.agent.cli.migrate;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Line of keepalived.conf, with the lines in its braces. It remembers whether it was read, so that
 * none is dropped unnoticed.
 */
final class Directive {
    private static final Pattern WORD =
            Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*)\"|[#!].*|[{}]|(?:\\$\\{\\w+}|[^\\s{}#!])+");

    private final int line;
    private final List<String> words = new ArrayList<>();
    private final List<Directive> inside = new ArrayList<>();
    private boolean read;

    private Directive(int line) {
        this.line = line;
    }

    /**
     * Reads a file.
     *
     * @throws IllegalArgumentException when its braces do not match
     */
    static Directive parse(String text) {
        Deque<Directive> open = new ArrayDeque<>(List.of(new Directive(0)));
        int number = 0;
        for (String line : text.lines().toList()) {
            parse(line, ++number, open);
        }
        if (open.size() > 1) {
            throw new IllegalArgumentException(open.getFirst() + " lacks its }");
        }
        return open.getFirst();
    }

    private static void parse(String line, int number, Deque<Directive> open) {
        boolean begun = false;
        for (MatchResult found : WORD.matcher(line).results().toList()) {
            String word = found.group();
            List<Directive> siblings = open.getFirst().inside;
            boolean brace = word.matches("[{}]");
            if (word.equals("{") && !siblings.isEmpty()) {
                open.push(siblings.get(siblings.size() - 1));
            } else if (word.equals("}") && open.size() > 1) {
                open.pop();
            } else if (brace) {
                throw new IllegalArgumentException(
                        "line " + number + " has a " + word + " too many");
            } else if (!word.matches("[#!].*")) {
                if (!begun) {
                    siblings.add(new Directive(number));
                }
                siblings.get(siblings.size() - 1)
                        .words
                        .add(found.group(1) == null ? word : found.group(1).replace("\\\"", "\""));
            }
            begun = !brace;
        }
    }

    String name() {
        return words.get(0);
    }

    List<String> words() {
        return words;
    }

    /** The word after the name. */
    String value() {
        return after(name())
                .orElseThrow(() -> new IllegalArgumentException(this + " lacks its value"));
    }

    Optional<String> after(String word) {
        return words.stream().dropWhile(it -> !it.equals(word)).skip(1).findFirst();
    }

    /** Reads the lines with that name. */
    List<Directive> all(String name) {
        return read(inside.stream().filter(it -> it.name().equals(name)).toList());
    }

    /** Reads the value of the first such line. */
    Optional<String> get(String name) {
        return all(name).stream().findFirst().map(Directive::value);
    }

    /** Reads all lines within those of that name. */
    List<Directive> items(String name) {
        return read(all(name).stream().flatMap(it -> it.inside.stream()).toList());
    }

    private static List<Directive> read(List<Directive> lines) {
        lines.forEach(it -> it.read = true);
        return lines;
    }

    /** The lines that nobody has read. */
    Stream<Directive> unread() {
        return inside.stream().flatMap(it -> it.read ? it.unread() : Stream.of(it));
    }

    int line() {
        return line;
    }

    @Override
    public String toString() {
        return name() + " (line " + line + ")";
    }
}
