package flip.client;

import java.net.ProtocolException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object from the agent. The JDK has no parser. Numbers and booleans are kept as text, and arrays are skipped.
 */
final class JsonObject {
    private final Map<String, @Nullable Object> fields = new HashMap<>();

    static JsonObject parse(String line) throws ProtocolException {
        try {
            return new Parser(line).object();
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new ProtocolException("a line is not JSON, so this may not be an election socket");
        }
    }

    static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ') {
                quoted.append("\\u%04x".formatted((int) c));
            } else {
                quoted.append(c == '"' || c == '\\' ? "\\" : "").append(c);
            }
        }
        return quoted.append('"').toString();
    }

    boolean has(String name) {
        return fields.get(name) != null;
    }

    String text(String name) throws ProtocolException {
        if (fields.get(name) instanceof String text) {
            return text;
        }
        throw missing(name);
    }

    long number(String name) throws ProtocolException {
        try {
            return Long.parseLong(text(name));
        } catch (NumberFormatException e) {
            throw missing(name);
        }
    }

    JsonObject object(String name) throws ProtocolException {
        if (fields.get(name) instanceof JsonObject object) {
            return object;
        }
        throw missing(name);
    }

    private static ProtocolException missing(String name) {
        return new ProtocolException("an event has no valid " + quote(name));
    }

    private static final class Parser {
        private final String line;
        private int position;

        Parser(String line) {
            this.line = line;
        }

        JsonObject object() {
            JsonObject object = new JsonObject();
            expect('{');
            while (!accept('}')) {
                String name = string();
                expect(':');
                object.fields.put(name, value());
                accept(',');
            }
            return object;
        }

        private @Nullable Object value() {
            if (accept('[')) {
                while (!accept(']')) {
                    value();
                    accept(',');
                }
                return null;
            }
            return switch (peek()) {
                case '{' -> object();
                case '"' -> string();
                default -> literal();
            };
        }

        private @Nullable String literal() {
            int start = position;
            do {
                position++;
            } while (",]}".indexOf(line.charAt(position)) < 0);
            String word = line.substring(start, position).strip();
            return word.equals("null") ? null : word;
        }

        private String string() {
            expect('"');
            StringBuilder text = new StringBuilder();
            for (char c = line.charAt(position++); c != '"'; c = line.charAt(position++)) {
                text.append(c == '\\' ? escaped() : c);
            }
            return text.toString();
        }

        private char escaped() {
            char c = line.charAt(position++);
            if (c != 'u') {
                return "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(c));
            }
            position += 4;
            return (char) Integer.parseInt(line, position - 4, position, 16);
        }

        private void expect(char c) {
            if (!accept(c)) {
                throw new IllegalArgumentException("expected " + c);
            }
        }

        private boolean accept(char c) {
            boolean found = peek() == c;
            if (found) {
                position++;
            }
            return found;
        }

        private char peek() {
            while (line.charAt(position) <= ' ') {
                position++;
            }
            return line.charAt(position);
        }
    }
}
