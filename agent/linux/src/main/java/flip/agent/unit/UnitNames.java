package flip.agent.unit;

import static java.nio.charset.StandardCharsets.UTF_8;

import flip.agent.os.ShellQuoting;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** The syntax of the names of units, from systemd.unit(5). */
public final class UnitNames {
    /** systemd allows 255 characters, but flip appends a suffix to name its files. */
    public static final int MAX_LENGTH = 240;

    /** Stopping a target, a socket or a timer does not wait for the services that it has started. */
    private static final Pattern SUPPORTED = Pattern.compile("\\w[\\w:.\\\\-]*((@[\\w:.\\\\-]*)?\\.service|\\.mount)");

    private UnitNames() {}

    /** Returns whether this is the full name of a service, of a template of services, or of a mount. */
    public static boolean isSupported(String name) {
        return name.length() <= MAX_LENGTH && SUPPORTED.matcher(name).matches();
    }

    public static boolean isTemplate(String name) {
        return name.endsWith("@.service");
    }

    static boolean isService(String name) {
        return name.endsWith(".service");
    }

    /** Returns the instance of a template for an entry of {@code data}. Any other unit stands for itself. */
    public static String instantiate(String name, String datum) {
        return isTemplate(name) ? name.replace("@", "@" + escape(datum)) : name;
    }

    /** Returns the advice to read the journal of a unit, because flip's log has none of its output. */
    public static String seeJournal(String name) {
        return "see `journalctl -u " + ShellQuoting.quoted(name) + "`";
    }

    /** Escapes a text as systemd-escape(1) does. */
    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder();
        for (byte each : text.getBytes(UTF_8)) {
            char c = (char) Byte.toUnsignedInt(each);
            boolean isPlain = c < 0x80 && (Character.isLetterOrDigit(c) || c == ':' || c == '_');
            if (c == '/') {
                escaped.append('-');
            } else if (isPlain || (c == '.' && !escaped.isEmpty())) {
                escaped.append(c);
            } else {
                escaped.append("\\x").append(HexFormat.of().toHexDigits(each));
            }
        }
        return escaped.toString();
    }
}
