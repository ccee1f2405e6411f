package flip.agent.cli.demo;

import flip.agent.os.ShellQuoting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The shared folder of {@code flip demo --pair}, for {@code witness_dir}. A symbolic link stands for the mount of each
 * server. It is there only while that server reaches the witness.
 */
final class DemoWitness {
    static final String CONF_FILE = "witness_dir.conf";
    private static final String MOUNT = "share";

    private final Path claims;

    DemoWitness(Path claims) throws IOException {
        this.claims = Files.createDirectories(claims);
    }

    /** Text of {@link #CONF_FILE} for the server with this folder. */
    static String conf(Path serverFolder) {
        return "directory=" + ShellQuoting.line(serverFolder.resolve(MOUNT).toString()) + "\n";
    }

    void setReachable(Path serverFolder, boolean isReachable) {
        Path mount = serverFolder.resolve(MOUNT);
        try {
            if (!isReachable) {
                Files.deleteIfExists(mount);
            } else if (!Files.isSymbolicLink(mount)) {
                Files.createSymbolicLink(mount, claims);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
