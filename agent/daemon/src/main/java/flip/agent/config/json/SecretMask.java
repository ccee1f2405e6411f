package flip.agent.config.json;

import java.util.BitSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the characters of a text that must not be shown: the values of keys, even misspelled, and even in invalid JSON.
 * Errors with parts of the file go into logs, and into questions to other people.
 */
final class SecretMask {
    private static final Pattern SECRET = Pattern.compile("(?i)(?:key|kye|kee|secret|passw)(?!_file)[\\w-]{0,20}"
            // The colon may be doubled, missing, or mistyped.
            + "(?:[\"']?\\s{0,100}[:=;][:=;>,\\s]{0,100}|[\"'][ \\t.]{0,100}(?=[\"'\\[]))");

    /**
     * A key as {@code flip key generate} prints it. A typing error may put one anywhere, drop a few characters, or join
     * it to another word.
     */
    private static final Pattern GENERATED = Pattern.compile("(?<![\\w-])(?=[a-z\\d_-]*+[A-Z])[\\w-]{40,}");

    /** Start of a list. A brace starts one, too, if no colon follows its first text. */
    private static final Pattern LIST = Pattern.compile("\\[|\\{\\s{0,100}\"[^\"]{0,200}\"(?!\\s{0,100}:)");

    /** A value whose opening quote is missing. */
    private static final Pattern BARE = Pattern.compile("[^\"'{,}\\r\\n]{1,200}");

    /** Characters that follow a closing quote. Any other quote is a stray one within the text. */
    private static final Pattern AFTER_TEXT = Pattern.compile("[ \\t]{0,100}(?:[,}\\]\\r\\n]|$)");

    private SecretMask() {}

    /** Hides the generated keys in a sentence. */
    static String without(String sentence) {
        return GENERATED.matcher(sentence).replaceAll("***");
    }

    static BitSet in(String text) {
        BitSet hidden = new BitSet();
        Matcher matcher = SECRET.matcher(text);
        Matcher bare = BARE.matcher(text);
        Matcher list = LIST.matcher(text);
        // A list or a text that is never closed runs to the end of the file or line. Scanning it again for each key
        // within it would take quadratic time.
        int listEnd = 0;
        int textEnd = 0;
        while (matcher.find()) {
            int start = matcher.end();
            if (list.region(start, text.length()).lookingAt()) {
                listEnd = start < listEnd ? listEnd : hideAll(text, start, hidden);
            } else if (bare.region(start, text.length()).lookingAt()) {
                hidden.set(start, bare.end());
            } else if (start >= textEnd) {
                textEnd = hideOne(text, start, hidden);
            }
        }
        GENERATED.matcher(text).results().forEach(key -> hidden.set(key.start(), key.end()));
        return hidden;
    }

    /** Hides each text of a list. Returns where the list ends. */
    private static int hideAll(String text, int start, BitSet hidden) {
        int at = start;
        while (at < text.length() && text.charAt(at) != ']') {
            if (Character.isLetterOrDigit(text.charAt(at))) {
                hidden.set(at); // A key without quotes.
            }
            at = hideOne(text, at, hidden) + 1;
        }
        return at;
    }

    /** Hides the text that begins at this position, if one does. Returns where it ends. */
    private static int hideOne(String text, int start, BitSet hidden) {
        if (start >= text.length() || (text.charAt(start) != '"' && text.charAt(start) != '\'')) {
            return start;
        }
        int end = endOfText(text, start);
        hidden.set(start + 1, Math.max(start + 1, end));
        return end;
    }

    private static int endOfText(String text, int start) {
        char quote = text.charAt(start);
        for (int at = start + 1; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == '\\') {
                at++;
            } else if (c == '\n'
                    || (c == quote
                            && AFTER_TEXT
                                    .matcher(text)
                                    .region(at + 1, text.length())
                                    .lookingAt())) {
                return at;
            }
        }
        return text.length();
    }
}
