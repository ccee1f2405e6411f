package flip.agent.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Says how to start the helper with the Java, the jar and the class archives of this process. The options of its JVM
 * are in {@code bin/flip}, which also checks that the archive still fits.
 */
public final class HelperLauncher {
    private HelperLauncher() {}

    /** Returns the command for a part, such as {@code jobs LOCK}. Add {@link #environment}. */
    public static List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(List.of(home() + "/bin/flip", "helper"));
        command.addAll(List.of(arguments));
        return command;
    }

    /**
     * Returns the variables for that command, or for a script that wraps it. There are none if {@code bin/flip} did not
     * start this process.
     */
    public static Map<String, String> environment() {
        Map<String, String> variables = new HashMap<>();
        if (System.getProperty("flip.home") != null) {
            variables.put("FLIP_HOME", home());
            variables.put("FLIP_JAVA", System.getProperty("java.home") + "/bin/java");
            variables.put("FLIP_JAR", absolute(System.getProperty("java.class.path")));
            inherited("FLIP_ARCHIVE_DIR").ifPresent(it -> variables.put("FLIP_ARCHIVE_DIR", absolute(it)));
            for (String name : List.of("FLIP_ARCHIVE", "FLIP_HELPER_OPTIONS")) {
                inherited(name).ifPresent(it -> variables.put(name, it));
            }
        }
        return variables;
    }

    /** Returns whether a file is this script of flip, or an unchanged copy. */
    public static boolean isShipped(Path file, String script) throws IOException {
        Path shipped = Path.of(home(), "scripts", script);
        return Files.isReadable(shipped) && Files.mismatch(file, shipped) < 0;
    }

    private static Optional<String> inherited(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(it -> !it.isEmpty());
    }

    private static String home() {
        return System.getProperty("flip.home", "/usr/lib/flip");
    }

    /** The helper runs in another folder. */
    private static String absolute(String path) {
        return Path.of(path).toAbsolutePath().toString();
    }
}
