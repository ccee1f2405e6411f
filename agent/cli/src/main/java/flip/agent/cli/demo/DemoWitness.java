package flip.agent.cli.demo;

import flip.agent.os.ShellQuoting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The shared folder of {@code flip demo --pair}, for {@code witness_dir}. The settings of a server name that folder
 * only while the server reaches the witness, and otherwise one that does not exist.
 */
final class DemoWitness {
    static final String CONF_FILE = "witness_dir.conf";

    private final Path claims;

    DemoWitness(Path claims) throws IOException {
        this.claims = Files.createDirectories(claims).toRealPath();
    }

    void setReachable(Path serverFolder, boolean isReachable) {
        Path directory = isReachable ? claims : claims.resolve("unreachable");
        try {
            Path draft = Files.createTempFile(serverFolder, CONF_FILE, "");
            Files.writeString(draft, "directory=" + ShellQuoting.line(directory.toString()) + "\n");
            Files.move(draft, serverFolder.resolve(CONF_FILE), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
