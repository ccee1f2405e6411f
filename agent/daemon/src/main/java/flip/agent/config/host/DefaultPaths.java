package flip.agent.config.host;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import flip.agent.config.value.ElectionSettings;
import flip.agent.config.value.ScriptsDirs;
import flip.agent.os.FileAccess;
import flip.membership.protocol.ServerId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Paths of a server's files that apply when the configuration names none. */
public final class DefaultPaths {
    private static final SystemDataDir SYSTEM_DATA = new SystemDataDir(Path.of("/var/lib/flip"));
    private static final Path SYSTEM_SOCKETS = Path.of("/run/flip");

    private static final int ROOT = 0;

    private DefaultPaths() {}

    public static Path dataDir(Path folder, ServerId self, boolean alone) {
        return alone ? dataDir(folder) : dataDir(folder).resolve(fileName(self.value()));
    }

    /** The folder that systemd keeps for the agent; the first one, where it keeps several. */
    public static Optional<Path> stateDirectory() {
        return Optional.ofNullable(System.getenv("STATE_DIRECTORY"))
                .map(folders -> folders.split(":", 2)[0])
                .filter(folder -> !folder.isEmpty())
                .map(Path::of);
    }

    /** Folder in which an agent notes its paths. The content of the file has no effect on it. */
    public static Path notesDir(Path file) {
        return stateDirectory().orElseGet(() -> dataDir(FileAccess.folderOf(file)));
    }

    /** Default for all servers of a file. */
    public static Path dataDir(Path folder) {
        return dataDir(folder, SYSTEM_DATA);
    }

    static Path dataDir(Path folder, SystemDataDir system) {
        return system.isUsed() ? system.path() : folder.resolve("data");
    }

    public static Path adminSocket(Path dataDir, ServerId self, boolean alone) {
        String name = (alone ? "flip" : fileName(self.value())) + ".sock";
        return canBeWritten(SYSTEM_SOCKETS) ? SYSTEM_SOCKETS.resolve(name) : dataDir.resolve("flip.sock");
    }

    public static Path electionSocket(Path dataDir, ServerId self, boolean alone) {
        String name = alone ? "socket" : fileName(self.value()) + ".sock";
        return canBeWritten(ElectionSettings.SYSTEM_FOLDER)
                ? ElectionSettings.SYSTEM_FOLDER.resolve(name)
                : ElectionSettings.fallbackSocket(dataDir);
    }

    /**
     * Default folders of scripts, in this order: beside the file, as in {@code /etc/flip}; beside its folder, as in a
     * source tree; then those of the system. Folders of any third user are not trusted, because the scripts in them run
     * as the user of the agent.
     */
    public static ScriptsDirs scriptsDirs(Path file) {
        Path folder = FileAccess.folderOf(file);
        ImmutableSet.Builder<Integer> owners = ImmutableSet.builder();
        owners.add(ROOT);
        FileAccess.owner(Path.of("/proc/self")).ifPresent(owners::add);
        FileAccess.owner(file).ifPresent(owners::add);
        return new ScriptsDirs(
                Stream.of(
                                folder.resolve("scripts"),
                                // For the root folder, resolveSibling would return a relative path.
                                folder.resolve("../scripts").normalize(),
                                Path.of("/etc/flip/scripts"),
                                shippedScripts())
                        // For /etc/flip, ../scripts is /etc/scripts, whose scripts are not meant for flip.
                        .filter(each -> !each.equals(Path.of("/etc/scripts")))
                        .distinct()
                        .collect(ImmutableList.toImmutableList()),
                owners.build());
    }

    /**
     * Returns the folder of flip's own scripts. It follows flip's home, so that flip also runs outside {@code /usr}.
     */
    public static Path shippedScripts() {
        return Optional.ofNullable(System.getProperty("flip.home"))
                .map(home -> Path.of(home, "scripts"))
                .orElse(Path.of("/usr/share/flip/scripts"));
    }

    /** Makes a file name of an id, which may have any visible character. */
    public static String fileName(String id) {
        String name = id.replace('/', '_');
        return name.startsWith(".") ? "_" + name : name;
    }

    private static boolean canBeWritten(Path folder) {
        if (Files.exists(folder)) {
            return Files.isDirectory(folder) && Files.isWritable(folder);
        }
        Path parent = folder.getParent();
        return parent != null && Files.isWritable(parent);
    }
}
