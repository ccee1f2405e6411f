package flip.agent.cli.migrate;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits text into words, with the quotes and escapes of keepalived.conf(5). */
final class Tokenizer {
    private static final Pattern ESCAPE =
            Pattern.compile("\\\\(?:([0-7]{1,3})|x(\\p{XDigit}{1,2})|c(.)|(.))", Pattern.DOTALL);
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{\\w+}");
    private static final String ESCAPE_LETTERS = "abEfnrtv";
    private static final String ESCAPE_VALUES = "\007\b\033\f\n\r\t\013";

    private final String text;
    private final String delimiters;
    private int position;

    private Tokenizer(String text, String delimiters) {
        this.text = text;
        this.delimiters = delimiters;
    }

    /**
     * Returns the words of a text.
     *
     * @param delimiters characters that are words of their own outside of quotes
     * @param place where the text is, for the {@link IllegalArgumentException} of an open quote
     */
    static List<String> split(String text, String delimiters, String place) {
        return new Tokenizer(text, delimiters).words(place);
    }

    /** Removes the comment of a line. Only double quotes protect a # or a !. */
    static String stripComment(String line) {
        boolean quoted = false;
        boolean escaped = false;
        for (int i = 0; i < line.length(); i++) {
            char next = line.charAt(i);
            if (!quoted && (next == '#' || next == '!')) {
                return line.substring(0, i).strip();
            }
            quoted ^= next == '"' && !escaped;
            escaped = next == '\\' && !escaped;
        }
        return line.strip();
    }

    private List<String> words(String place) {
        List<String> words = new ArrayList<>();
        while (position < text.length()) {
            char next = text.charAt(position);
            if (endsWord(next)) {
                position++;
                if (!Character.isWhitespace(next)) {
                    words.add(String.valueOf(next));
                }
            } else {
                words.add(word(place));
            }
        }
        return words;
    }

    private boolean endsWord(char next) {
        return Character.isWhitespace(next) || delimiters.indexOf(next) >= 0;
    }

    private String word(String place) {
        StringBuilder word = new StringBuilder();
        Matcher escape = ESCAPE.matcher(text);
        Matcher variable = VARIABLE.matcher(text);
        char quote = 0;
        while (position < text.length() && (quote != 0 || !endsWord(text.charAt(position)))) {
            if (consume(escape)) {
                word.append(unescape(escape));
            } else if (consume(variable)) {
                word.append(variable.group());
            } else {
                char next = text.charAt(position++);
                if (next == quote) {
                    quote = 0;
                } else if (quote == 0 && (next == '"' || next == '\'')) {
                    quote = next;
                } else {
                    word.append(next);
                }
            }
        }
        if (quote != 0) {
            throw new IllegalArgumentException(place + " lacks a closing " + quote);
        }
        return word.toString();
    }

    private boolean consume(Matcher matcher) {
        boolean found = matcher.region(position, text.length()).lookingAt();
        if (found) {
            position = matcher.end();
        }
        return found;
    }

    private static char unescape(Matcher escape) {
        if (escape.group(1) != null) {
            return (char) Integer.parseInt(escape.group(1), 8);
        }
        if (escape.group(2) != null) {
            return (char) Integer.parseInt(escape.group(2), 16);
        }
        if (escape.group(3) != null) {
            return (char) (escape.group(3).charAt(0) & 0x1f);
        }
        int letter = ESCAPE_LETTERS.indexOf(escape.group(4));
        return letter < 0 ? escape.group(4).charAt(0) : ESCAPE_VALUES.charAt(letter);
    }
}
