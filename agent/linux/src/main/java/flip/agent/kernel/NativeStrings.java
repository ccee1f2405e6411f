package flip.agent.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Carries any bytes in a string, as an environment need not be UTF-8. A byte above 127 becomes a lone surrogate, as in
 * Python's PEP 383. {@link Kernel#spawn} restores it.
 */
public final class NativeStrings {
    private static final int ESCAPE = 0xdc00;

    private NativeStrings() {}

    /** Reads variables in the format of /proc/PID/environ. */
    public static Map<String, String> environment(byte[] block) {
        StringBuilder text = new StringBuilder(block.length);
        for (byte each : block) {
            text.append((char) (each >= 0 ? each : ESCAPE | Byte.toUnsignedInt(each)));
        }
        Map<String, String> variables = new LinkedHashMap<>();
        for (String entry : text.toString().split("\0", -1)) {
            int equals = entry.indexOf('=');
            if (equals > 0) {
                variables.putIfAbsent(entry.substring(0, equals), entry.substring(equals + 1));
            }
        }
        return variables;
    }

    /** Returns UTF-8, with the escaped bytes restored. */
    static byte[] encode(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
            int point = text.codePointAt(at);
            if (point < 0x80 || (point >= ESCAPE + 0x80 && point <= ESCAPE + 0xff)) {
                bytes.write(point);
            } else {
                bytes.writeBytes(Character.toString(point).getBytes(UTF_8));
            }
        }
        return bytes.toByteArray();
    }
}
