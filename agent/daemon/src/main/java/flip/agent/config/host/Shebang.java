package flip.agent.config.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the first line of a script, which names its interpreter. */
public final class Shebang {
    private static final int MAX_LINE_BYTES = 256;

    /**
     * A carriage return that ends the name of the interpreter, or an option of a shell. Other interpreters may ignore
     * one after an option, as in {@code perl -w}, and such a script must keep running.
     */
    private static final Pattern BROKEN_BY_CRLF =
            Pattern.compile("#![ \\t]*(\\S+|\\S*/env[ \\t]+[^-\\s]\\S*|\\S*/(ba|da|k|z)?sh[ \\t].*)\\r");

    private Shebang() {}

    /** Tells why a script cannot run, if it was saved with CRLF. */
    public static Optional<String> whyLineEndsFail(Path script) {
        return BROKEN_BY_CRLF.matcher(firstLine(script)).matches()
                ? Optional.of("script %s has the line ends of Windows, so that its interpreter is not found: convert it"
                        .formatted(script))
                : Optional.empty();
    }

    /** Returns the line without its line feed; empty if the script is unreadable or gone, which its start reports. */
    public static String firstLine(Path script) {
        try (InputStream in = Files.newInputStream(script)) {
            String start = new String(in.readNBytes(MAX_LINE_BYTES), StandardCharsets.ISO_8859_1);
            int end = start.indexOf('\n');
            return end < 0 ? start : start.substring(0, end);
        } catch (IOException e) {
            return "";
        }
    }
}
