package flip.agent.os;

import com.google.common.base.Throwables;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Makes untrusted text safe for terminals and logs. */
public final class TextSanitizer {
    private static final Pattern SEVERITY = Pattern.compile("<\\d{1,3}>");

    private TextSanitizer() {}

    /** Removes control characters, so that no script can recolour, rewrite or forge lines of a log. */
    public static String printable(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (isControl(text.charAt(i))) {
                StringBuilder clean = new StringBuilder(text);
                for (int j = i; j < clean.length(); j++) {
                    if (isControl(clean.charAt(j))) {
                        clean.setCharAt(j, '\uFFFD');
                    }
                }
                return clean.toString();
            }
        }
        return text;
    }

    /**
     * Escapes the control characters that JSON allows in a string, and each mark of a severity such as {@code <0>}. The
     * value stays the same.
     */
    public static String printableJson(String json) {
        StringBuilder clean = new StringBuilder();
        int copied = 0;
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (c == '<' ? isSeverity(json, i) : (c < ' ' || c > '~') && c != '\n' && isControl(c)) {
                clean.append(json, copied, i)
                        .append("\\u")
                        .append(HexFormat.of().toHexDigits(c));
                copied = i + 1;
            }
        }
        return copied == 0 ? json : clean.append(json, copied, json.length()).toString();
    }

    /** Stack trace in which no message has a control character or starts a line. */
    public static String printableTrace(Throwable failure) {
        String trace = Throwables.getStackTraceAsString(failure);
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            trace = trace.replace(cause.toString(), cause.toString().replace("\n", "\\n"));
        }
        return printableJson(trace);
    }

    /**
     * The journal reads this mark at the start of a line, and cuts long lines anywhere. It sends a line with 0 to all
     * terminals.
     */
    private static boolean isSeverity(String text, int at) {
        return SEVERITY.matcher(text).region(at, text.length()).lookingAt();
    }

    /** Includes Unicode's line breaks, and its controls that reorder a line. */
    private static boolean isControl(char c) {
        return (c != '\t' && Character.isISOControl(c))
                || c == 0x061c
                || c == 0x200e
                || c == 0x200f
                || (c >= 0x2028 && c <= 0x202e)
                || (c >= 0x2066 && c <= 0x2069);
    }
}
