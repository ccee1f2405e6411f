package flip.agent.cli.migrate;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Multimaps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Line of keepalived.conf, with the lines in its braces. It remembers which of its words were read, so that none is
 * dropped unnoticed.
 */
final class Directive {
    private final String place;

    /** The index of the line after includes are expanded. */
    private final int position;

    private final Translation to;
    private final List<String> words = new ArrayList<>();
    private final List<Directive> inside = new ArrayList<>();
    private final Supplier<ImmutableListMultimap<String, Directive>> byName =
            Suppliers.memoize(() -> Multimaps.index(inside, Directive::name));
    private final BitSet read = new BitSet();
    private boolean dismissed;

    private Directive(String place, int position, Translation to) {
        this.place = place;
        this.position = position;
        this.to = to;
    }

    /**
     * Reads a file. Mistakes that keepalived tolerates become notes.
     *
     * @throws IllegalArgumentException when its quotes do not match, or a block has no name
     */
    static Directive parse(List<Preprocessor.Line> lines, Translation to) {
        Deque<Directive> open = new ArrayDeque<>(List.of(new Directive("", 0, to)));
        int words = 0;
        for (int i = 0; i < lines.size(); i++) {
            words += parse(lines.get(i), i, open, to);
            Limit.WORDS.check(words, lines.get(i).place());
        }
        if (open.size() > 1) {
            to.note(
                    Rank.ACTION,
                    open.getFirst(),
                    "its closing } is missing, so the block runs to the end of the file; add the brace,"
                            + " and import again");
        }
        return open.getLast();
    }

    /** Adds a line to the open blocks, and returns the number of its words. */
    private static int parse(Preprocessor.Line line, int position, Deque<Directive> open, Translation to) {
        boolean begun = false;
        // A password may have a lone quote, and must not appear in a note.
        String text = line.text()
                .replaceFirst("\\bauth_pass\\s+\\S+", "auth_pass")
                .replaceFirst("^auth_pass[^}]*", "auth_pass");
        List<String> words = Tokenizer.split(text, "{}", line.place());
        for (String word : words) {
            List<Directive> siblings = open.getFirst().inside;
            boolean brace = word.equals("{") || word.equals("}");
            if (word.equals("{") && !siblings.isEmpty()) {
                Limit.LEVELS.check(open.size(), line.place());
                open.push(siblings.get(siblings.size() - 1));
            } else if (word.equals("}") && open.size() > 1) {
                open.pop();
            } else if (word.equals("}")) {
                to.note(Rank.INFO, line.place(), "an extra } is ignored; check that no block ends too early");
            } else if (brace) {
                throw new IllegalArgumentException(line.place() + " has an extra " + word);
            } else {
                if (!begun) {
                    siblings.add(new Directive(line.place(), position, to));
                }
                siblings.get(siblings.size() - 1).words.add(word);
            }
            begun = !brace;
        }
        return words.size();
    }

    String name() {
        return words.get(0);
    }

    /** The file and the number of the line. */
    String place() {
        return place;
    }

    boolean isBelow(Directive other) {
        return position > other.position;
    }

    /** Reads all words, with the name. */
    List<String> words() {
        read.set(0, words.size());
        return words;
    }

    /** Reads one word. The name has the index 0. */
    Optional<String> word(int index) {
        read.set(index);
        return index < words.size() ? Optional.of(words.get(index)) : Optional.empty();
    }

    /** Reads the word after the name. */
    String value() {
        return word(1).orElseThrow(() -> new IllegalArgumentException(this + " lacks its value"));
    }

    /** Reads the value as a whole number. */
    int number() {
        return number(value());
    }

    /** Converts a word of this line. */
    int number(String written) {
        String word = withoutSuffix(written);
        if (!word.matches("[-+]?\\d{1,6}")) {
            throw new IllegalArgumentException(this + ": \"" + word + "\" is not a whole number");
        }
        return Integer.parseInt(word);
    }

    /** Reads the value as seconds, and returns milliseconds. */
    long millis() {
        String seconds = withoutSuffix(value());
        try {
            return Translation.millis(seconds);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(this + ": " + e.getMessage(), e);
        }
    }

    private String withoutSuffix(String word) {
        String number = word.replaceFirst("^([-+]?[\\d.]*\\d)[^\\d.].*", "$1");
        if (!number.equals(word)) {
            to.note(
                    Rank.INFO,
                    this,
                    ("\"%s\" is read as %s, but keepalived may use its default instead; write a plain"
                                    + " number, and import again")
                            .formatted(word, number));
        }
        return number;
    }

    /** Reads a user and an optional group from this index on, as {@code user:group}. */
    Optional<String> user(int index) {
        return word(index)
                .map(user -> user + word(index + 1).map(group -> ":" + group).orElse(""));
    }

    /** Reads an option without a value. */
    boolean flag(String option) {
        return words.contains(option) && word(words.indexOf(option)).isPresent();
    }

    /** Reads an option and returns its value. */
    Optional<String> after(String option) {
        return flag(option) ? word(words.indexOf(option) + 1) : Optional.empty();
    }

    /** Reads the lines with that name. */
    List<Directive> all(String name) {
        return read(named(name));
    }

    /** Looks up lines in an index, because each instance searches the whole file for its global settings. */
    private List<Directive> named(String name) {
        return byName.get().get(name);
    }

    /** Counts the lines within those of these names, without reading them. */
    long countItems(String... names) {
        return Stream.of(names)
                .flatMap(it -> named(it).stream())
                .mapToLong(it -> it.inside.size())
                .sum();
    }

    /** Reads the last line with that name. It overrides the others. */
    Optional<Directive> last(String name) {
        return all(name).stream().reduce((earlier, later) -> {
            earlier.dismiss();
            return later;
        });
    }

    /** Reads the value of the last line with that name. */
    Optional<String> get(String name) {
        return last(name).map(Directive::value);
    }

    /** Reads a line of this file's global_defs. */
    Optional<Directive> global(String name) {
        return all("global_defs").stream().flatMap(it -> it.last(name).stream()).reduce((earlier, later) -> later);
    }

    /** Finds the block that defines a name, such as a vrrp_script. Only its value counts as read. */
    Optional<Directive> definition(String kind, String name) {
        return named(kind).stream().filter(it -> it.value().equals(name)).findFirst();
    }

    /** Reads all lines within those of that name. */
    List<Directive> items(String name) {
        return read(all(name).stream().flatMap(it -> it.inside.stream()).toList());
    }

    private static List<Directive> read(List<Directive> lines) {
        lines.forEach(it -> it.read.set(0));
        return lines;
    }

    /** Counts this line and its block as read, because it is overridden or has a note. */
    void dismiss() {
        dismissed = true;
    }

    /** Counts the name as read. */
    void markRead() {
        read.set(0);
    }

    /** Whether the name was read. */
    boolean isRead() {
        return read.get(0);
    }

    List<String> unreadWords() {
        return IntStream.range(0, words.size())
                .filter(it -> !read.get(it))
                .mapToObj(words::get)
                .toList();
    }

    /** The lines with unread words. An unread block stands for all its lines. */
    Stream<Directive> unread() {
        return inside.stream()
                .filter(it -> !it.dismissed)
                .flatMap(it -> it.isRead() ? Stream.concat(Stream.of(it), it.unread()) : Stream.of(it))
                .filter(it -> !it.unreadWords().isEmpty());
    }

    @Override
    public String toString() {
        return name() + " (" + place + ")";
    }
}
