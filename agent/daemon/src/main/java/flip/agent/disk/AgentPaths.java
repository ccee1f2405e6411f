package flip.agent.disk;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/**
 * Folders with which an agent last started. They are noted in the usual folder of the state, so that {@code flip
 * release} finds them whatever has become of the configuration file.
 *
 * @param config the configuration file
 * @param server id of the server
 */
public record AgentPaths(Path config, String server, Path dataDir) {
    private static final String SUFFIX = ".paths";

    /** No path contains this character. */
    private static final String SEPARATOR = "\0";

    public AgentPaths {
        config = canonical(config);
        dataDir = dataDir.toAbsolutePath();
    }

    private static Path canonical(Path path) {
        return path.toAbsolutePath().normalize();
    }

    /** Notes these paths in a folder, and deletes the notes whose data_dir is gone. */
    public void store(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(
                    folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        List<AgentPaths> noted = readAll(folder);
        if (!noted.contains(this)) {
            new SideFile(fileIn(folder)).write(Joiner.on(SEPARATOR).join(config, server, dataDir));
        }
        for (AgentPaths other : readAll(folder)) {
            if (Files.notExists(other.dataDir)) {
                Files.deleteIfExists(other.fileIn(folder));
            }
        }
    }

    /**
     * Finds the agents that were started with a file, and whose data_dir still exists.
     *
     * @throws IOException if the notes cannot be read, or other users can change them
     */
    public static List<AgentPaths> find(Path folder, Path config) throws IOException {
        if (Files.notExists(folder)) {
            return List.of();
        }
        return readAll(folder).stream()
                .filter(it -> it.config.equals(canonical(config)) && !Files.notExists(it.dataDir))
                .toList();
    }

    /**
     * Returns whether an agent has started with a file, even if its data_dir is missing now.
     *
     * @throws IOException if the notes cannot be read, or other users can change them
     */
    public static boolean hasStarted(Path folder, Path config) throws IOException {
        return !Files.notExists(folder) && readAll(folder).stream().anyMatch(it -> it.config.equals(canonical(config)));
    }

    private static List<AgentPaths> readAll(Path folder) throws IOException {
        List<AgentPaths> all = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*" + SUFFIX)) {
            for (Path file : files) {
                // A note chooses the data_dir, and so the scripts that root runs.
                if (!StateFile.isPrivate(folder)) {
                    throw new IOException("other users can change " + folder);
                }
                List<String> parts = Splitter.on(SEPARATOR)
                        .splitToList(new SideFile(file).read().orElse(""));
                if (parts.size() == 3) {
                    all.add(new AgentPaths(Path.of(parts.get(0)), parts.get(1), Path.of(parts.get(2))));
                }
            }
        }
        return all;
    }

    private Path fileIn(Path folder) {
        return folder.resolve(Hashing.farmHashFingerprint64().hashUnencodedChars(config + SEPARATOR + server) + SUFFIX);
    }
}
