package flip.agent.cli.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Colors for text on a terminal, unless NO_COLOR is set. */
public final class TextColors {
    private static final String ESCAPE = "\u001b[";

    private final boolean enabled;

    public TextColors(boolean enabled) {
        this.enabled = enabled;
    }

    /** The colors for the standard output of this process. */
    public static TextColors ofOutput() {
        String none = System.getenv("NO_COLOR");
        return new TextColors((none == null || none.isEmpty()) && isTerminal(1));
    }

    /** Whether a file descriptor of this process is a terminal. */
    public static boolean isTerminal(int descriptor) {
        Path link = Path.of("/proc/self/fd/" + descriptor);
        if (!Files.isSymbolicLink(link)) {
            return false; // Other systems than Linux do not tell.
        }
        try {
            String target = Files.readSymbolicLink(link).toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty") || target.equals("/dev/console");
        } catch (IOException e) {
            return false;
        }
    }

    public String good(String text) {
        return paint("32", text);
    }

    public String warning(String text) {
        return paint("33", text);
    }

    public String bad(String text) {
        return paint("31", text);
    }

    public String faint(String text) {
        return paint("2", text);
    }

    public String strong(String text) {
        return paint("1", text);
    }

    private String paint(String code, String text) {
        return enabled && !text.isEmpty() ? ESCAPE + code + "m" + text + ESCAPE + "0m" : text;
    }
}
