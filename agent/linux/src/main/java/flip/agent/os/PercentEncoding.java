package flip.agent.os;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.HexFormat;

/** The spelling of names in the lines of drivers (docs/reference/driver.md). */
public final class PercentEncoding {
    private PercentEncoding() {}

    /** Writes each byte that is not visible ASCII, and %, as % and two digits. */
    public static String encode(String name) {
        StringBuilder text = new StringBuilder();
        for (byte each : name.getBytes(UTF_8)) {
            if (each > ' ' && each <= '~' && each != '%') {
                text.append((char) each);
            } else {
                HexFormat.of().withUpperCase().toHexDigits(text.append('%'), each);
            }
        }
        return text.toString();
    }

    /** Undoes {@link #encode}. */
    public static String decode(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException e) {
            return text; // A % without two digits stands for itself.
        }
    }
}
