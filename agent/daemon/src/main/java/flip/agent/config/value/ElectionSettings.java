package flip.agent.config.value;

import java.nio.file.Path;

/**
 * The key {@code elections}.
 *
 * @param socket path of the election socket
 * @param isConfigured whether the file names that path. Only a default may give way to another one
 */
public record ElectionSettings(Path socket, boolean isConfigured) {
    /** Folder of the default socket. */
    public static final Path SYSTEM_FOLDER = Path.of("/run/flip-elect");

    /** System property that {@code flip agent --dev} sets at its first start, so that elections begin at once. */
    public static final String NEW_DEV_CLUSTER = "flip.dev.new";

    /** Socket of an agent that cannot have one in {@link #SYSTEM_FOLDER}. */
    public static Path fallbackSocket(Path dataDir) {
        return dataDir.resolve("elect.sock").toAbsolutePath();
    }
}
