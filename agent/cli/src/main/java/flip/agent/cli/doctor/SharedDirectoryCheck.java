package flip.agent.cli.doctor;

import com.google.common.base.Splitter;
import com.google.common.collect.Streams;
import flip.agent.config.value.Settings;
import flip.agent.os.ProcFs;
import flip.membership.protocol.Witness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Checks that the kernel follows no symbolic link in the shared directory of {@code witness_dir}. The script writes
 * there as root, so whoever else can write to the share could otherwise redirect that write to any file of this host.
 */
final class SharedDirectoryCheck {
    private static final Path CONF = Path.of("/etc/flip/witness_dir.conf");
    private static final Pattern DIRECTORY = Pattern.compile("(?m)^\\s*directory=['\"]?(/[^'\"\\n]*)");

    // Columns of /proc/self/mountinfo, by proc(5).
    private static final int MOUNT_POINT = 4;
    private static final int OPTIONS = 5;

    private SharedDirectoryCheck() {}

    /** There is no finding if the directory is unknown or missing, because the test of the witness reports that. */
    static List<Finding> findings(Settings settings) {
        if (!(settings.clusterSpec().configuration().witness() instanceof Witness.Store store)
                || !store.program().get(0).equals("witness_dir")) {
            return List.of();
        }
        try {
            Path conf = Optional.ofNullable(System.getenv("WITNESS_CONF"))
                    .map(Path::of)
                    .orElse(CONF);
            Optional<MatchResult> line =
                    DIRECTORY.matcher(Files.readString(conf)).results().findFirst();
            return line.isEmpty()
                    ? List.of()
                    : findings(
                            Path.of(line.get().group(1).strip()).toRealPath(),
                            ProcFs.text(ProcFs.ALL.resolve("self/mountinfo")));
        } catch (IOException e) {
            return List.of();
        }
    }

    static List<Finding> findings(Path directory, String mountInfo) {
        // Of several mounts above the directory, the last one hides the others.
        return Streams.findLast(mountInfo
                        .lines()
                        .map(Splitter.on(' ')::splitToList)
                        .filter(it -> it.size() > OPTIONS
                                && directory.startsWith(it.get(MOUNT_POINT).replace("\\040", " "))))
                .filter(it -> !Splitter.on(',').splitToList(it.get(OPTIONS)).contains("nosymfollow"))
                .map(it -> Finding.warn(
                        "witness",
                        directory
                                + " follows symbolic links, so whoever can write there can overwrite any file of this host",
                        "mount the share with the option nosymfollow, as described in docs/guides/witness.md"))
                .stream()
                .toList();
    }
}
