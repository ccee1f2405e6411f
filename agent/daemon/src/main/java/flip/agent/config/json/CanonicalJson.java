package flip.agent.config.json;

import static java.util.Comparator.comparing;

import com.google.common.collect.ImmutableList;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes JSON in one canonical way: no blanks, sorted keys, numbers without exponents, and ASCII only, so that the
 * number of characters is the number of bytes.
 */
public final class CanonicalJson {
    private CanonicalJson() {}

    public static String of(Json value) {
        StringBuilder text = new StringBuilder();
        write(text, value);
        return text.toString();
    }

    /**
     * Merges two objects. Members of {@code over} replace those of {@code under}, except that two objects are merged.
     */
    public static Json.ObjectNode merged(Json.ObjectNode under, Json.ObjectNode over) {
        if (over.members().isEmpty()) {
            return under;
        }
        Map<String, Json.Member> all = new LinkedHashMap<>();
        under.members().forEach(member -> all.put(member.key(), member));
        over.members().forEach(member -> all.merge(member.key(), member, CanonicalJson::merged));
        return new Json.ObjectNode(over.position(), ImmutableList.copyOf(all.values()));
    }

    private static Json.Member merged(Json.Member under, Json.Member over) {
        return under.value() instanceof Json.ObjectNode lower && over.value() instanceof Json.ObjectNode upper
                ? new Json.Member(over.key(), over.position(), merged(lower, upper))
                : over;
    }

    private static void write(StringBuilder text, Json value) {
        switch (value) {
            case Json.ObjectNode object -> {
                String separator = "{";
                for (Json.Member member : ImmutableList.sortedCopyOf(comparing(Json.Member::key), object.members())) {
                    text.append(separator);
                    writeText(text, member.key());
                    text.append(':');
                    write(text, member.value());
                    separator = ",";
                }
                text.append(object.members().isEmpty() ? "{}" : "}");
            }
            case Json.ArrayNode list -> {
                String separator = "[";
                for (Json item : list.items()) {
                    text.append(separator);
                    write(text, item);
                    separator = ",";
                }
                text.append(list.items().isEmpty() ? "[]" : "]");
            }
            case Json.TextNode string -> writeText(text, string.value());
            case Json.NumberNode number -> text.append(number.spelling());
            case Json.BooleanNode flag -> text.append(flag.value());
            default -> text.append("null");
        }
    }

    private static void writeText(StringBuilder text, String value) {
        text.append('"');
        for (int at = 0; at < value.length(); at++) {
            char c = value.charAt(at);
            if (c == '"' || c == '\\') {
                text.append('\\').append(c);
            } else if (c < ' ' || c > '~') {
                text.append(String.format("\\u%04x", (int) c));
            } else {
                text.append(c);
            }
        }
        text.append('"');
    }
}
