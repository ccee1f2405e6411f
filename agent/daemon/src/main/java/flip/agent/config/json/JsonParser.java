package flip.agent.config.json;

import com.google.common.collect.ImmutableList;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import flip.systems.catalog.ClusterSpec;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parser for strict JSON, which keeps the position of each value. */
public final class JsonParser {
    private static final Pattern POSITION = Pattern.compile("JsonReader at line (\\d+) column (\\d+) path ");

    private static final Pattern LONG_EXPONENT = Pattern.compile("[eE][+-]?\\d{3,}");
    private static final Pattern BELOW_SECRET = Pattern.compile("\\$\\.keys?\\b");

    /** Most levels: deeper than any configuration, but shallow enough for the agent's small stacks. */
    public static final int MAX_LEVELS = 32;

    /** Most values: many times a large configuration, but few enough for the agent's small heap. */
    public static final int MAX_VALUES = 50_000;

    /** Longest key: longer than any name. */
    public static final int MAX_KEY_LENGTH = 1000;

    /** Longest number. No key needs a longer one. */
    private static final int MAX_NUMBER_LENGTH = 64;

    private final SourceText source;
    private final Problems problems;
    private final JsonReader reader;

    private final List<Json> values = new ArrayList<>();

    /** End of the last valid token. */
    private int reached;

    private String path = "$";
    private int started;

    private JsonParser(Problems problems) {
        this.source = problems.source();
        this.problems = problems;
        reader = new JsonReader(new StringReader(source.text()));
        reader.setStrictness(Strictness.STRICT);
        reader.setNestingLimit(MAX_LEVELS);
    }

    /** Exception: the text is over a limit, so the parser stops. */
    private static final class LimitExceededException extends IOException {
        private static final long serialVersionUID = 1;

        LimitExceededException(String sentence) {
            super(sentence);
        }
    }

    /** Parses a text. Empty, with a problem, when it is not JSON. */
    public static Optional<Json> parse(Problems problems) {
        return new JsonParser(problems).document();
    }

    private Optional<Json> document() {
        try {
            mark();
            Json value = value("$");
            path = "$";
            mark();
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw new AssertionError("more than one value, accepted strictly, at " + reader);
            }
            source.parsed(values);
            return Optional.of(value);
        } catch (LimitExceededException e) {
            problems.error(
                    source.position(nextTokenOffset(), path),
                    String.valueOf(e.getMessage()),
                    "No configuration needs that much.");
            return Optional.empty();
        } catch (IOException e) {
            SyntaxError.report(problems, reached, path, e);
            return Optional.empty();
        }
    }

    private Json value(String at) throws IOException {
        path = at;
        if (++started > MAX_VALUES) {
            throw new LimitExceededException("the file has more than " + MAX_VALUES
                    + " values, and a cluster may have at most " + ClusterSpec.MAX_DATA + " addresses and jobs");
        }
        SourcePosition position = source.position(nextTokenOffset(), at);
        Json value = switch (reader.peek()) {
            case BEGIN_OBJECT -> members(at, position);
            case BEGIN_ARRAY -> items(at, position);
            case STRING -> new Json.TextNode(position, reader.nextString());
            case NUMBER -> number(position, reader.nextString());
            case BOOLEAN -> new Json.BooleanNode(position, reader.nextBoolean());
            case NULL -> {
                reader.nextNull();
                yield new Json.NullNode(position);
            }
            case END_ARRAY, END_OBJECT, NAME, END_DOCUMENT ->
                throw new AssertionError("a strict reader gave no value at " + reader);
        };
        values.add(value);
        return value;
    }

    private Json members(String at, SourcePosition position) throws IOException {
        ImmutableList.Builder<Json.Member> members = ImmutableList.builder();
        TreeMap<String, SourcePosition> seen = new TreeMap<>();
        reader.beginObject();
        mark();
        while (reader.hasNext()) {
            SourcePosition start = source.position(nextTokenOffset(), at);
            String key = reader.nextName();
            if (key.length() > MAX_KEY_LENGTH) {
                throw new LimitExceededException(
                        "the name of a setting may have at most " + MAX_KEY_LENGTH + " characters");
            }
            // After a stray brace, a secret stands in the place of a name.
            String shown = BELOW_SECRET.matcher(at).lookingAt() ? SecretMask.HIDDEN : key;
            SourcePosition keyPosition =
                    new SourcePosition(start.line(), start.column(), SourcePosition.member(at, shown));
            mark();
            if (source.text().indexOf(':', reached, nextTokenOffset()) < 0) {
                // This fails while the path still lacks the word. It may be an argument whose list has no brackets.
                var _ = reader.peek();
            }
            Json value = value(keyPosition.path());
            SourcePosition first = seen.putIfAbsent(key, keyPosition);
            if (first == null) {
                members.add(new Json.Member(key, keyPosition, value));
            } else {
                problems.duplicate(
                        keyPosition,
                        "\"" + key + "\" is given twice",
                        "The first one is on line " + first.line() + ". Keep one of them.");
            }
            path = at;
            mark();
        }
        reader.endObject();
        return new Json.ObjectNode(position, members.build());
    }

    private Json items(String at, SourcePosition position) throws IOException {
        ImmutableList.Builder<Json> items = ImmutableList.builder();
        reader.beginArray();
        mark();
        for (int index = 0; reader.hasNext(); index++) {
            items.add(value(SourcePosition.item(at, index)));
            path = at;
            mark();
        }
        reader.endArray();
        return new Json.ArrayNode(position, items.build());
    }

    private Json number(SourcePosition position, String spelling) {
        if (spelling.length() <= MAX_NUMBER_LENGTH
                && !LONG_EXPONENT.matcher(spelling).find()) {
            BigDecimal value = new BigDecimal(spelling);
            BigDecimal plain = value.signum() == 0 ? BigDecimal.ZERO : value.stripTrailingZeros();
            return new Json.NumberNode(position, plain.toPlainString());
        }
        problems.error(position, "this number is too long", "No setting needs such a number.");
        return new Json.NumberNode(position, "0");
    }

    /** Notes where the last token ended. Must come before the reader looks at the next one. */
    private void mark() {
        Matcher position = POSITION.matcher(reader.toString());
        if (!position.lookingAt()) {
            throw new AssertionError("no position in " + reader);
        }
        reached = source.offset(Integer.parseInt(position.group(1)), Integer.parseInt(position.group(2)));
    }

    /** Position of the next token. */
    private int nextTokenOffset() {
        String text = source.text();
        int at = reached;
        while (at < text.length() && " \t\r\n,:".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        return at;
    }
}
