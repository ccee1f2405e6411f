package flip.agent.control.file;

import flip.agent.api.Problem;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.edit.ConfigDifferences;
import flip.agent.config.edit.RestartKeys;
import flip.agent.config.json.TextFile;
import flip.agent.config.value.Settings;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Program;
import flip.systems.diagnosis.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This server's configuration file, as it is on the disk now. A status reads it again whenever it has changed, so no
 * verdict depends on the last reload. Thread-safe.
 */
public final class LocalConfigFile {
    /** Most errors in the status. {@code flip validate} shows all. */
    private static final int MAX_SHOWN_ERRORS = 3;

    /** Pause between two readings of a file with errors. The cause may be elsewhere, as in its key_file. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    /** Attributes that change with the content, so that an unchanged file is not read again. */
    private record Stamp(
            FileTime modified, long size, @Nullable Object inode) {}

    private final Path path;
    private final ServerId self;
    private final ClusterKeys keys;

    /** Empty if there was no regular file. */
    private Optional<Stamp> stamp = Optional.empty();

    private long readNanos = System.nanoTime() - RETRY_DELAY.toNanos();
    private List<Problem> findings = List.of();

    /** The cluster's part; empty if the file has errors. */
    private Optional<ClusterConfig> content = Optional.empty();

    /** The hook {@code alert}; empty if the file has errors. */
    private Optional<Program> alert = Optional.empty();

    /** Configuration in force with which the content was compared last, and the paths that differed. */
    private Optional<ConfigVersion> comparedWith = Optional.empty();

    private List<String> differences = List.of();

    public LocalConfigFile(Path path, ServerId self, ClusterKeys keys) {
        this.path = path;
        this.self = self;
        this.keys = keys;
    }

    public Path path() {
        return path;
    }

    /**
     * Returns whether the file has these settings. Reads only the cluster's part, which may remove this very server.
     */
    public boolean has(ClusterSpec spec) {
        try {
            ClusterSpec own = new AgreedSpecReader(self).read(TextFile.read(path));
            return ConfigDifferences.paths(
                            own.configuration().text(), spec.configuration().text())
                    .isEmpty();
        } catch (TextFile.UnreadableFileException | IllegalArgumentException broken) {
            return false;
        }
    }

    /** Keys of this server that the file has changed, and that only a restart takes. None if it has errors. */
    public List<String> restartNeeded(Settings running) {
        return Files.isRegularFile(path)
                        && ConfigurationFile.read(path, new LocalIdSource.Named(self.value()), false)
                                instanceof ReadResult.Accepted accepted
                ? RestartKeys.changed(running, accepted.settings())
                : List.of();
    }

    /** Reads the file. */
    synchronized ReadResult read() {
        stamp = stamp(); // Before the read, so that a change meanwhile is noticed later.
        readNanos = System.nanoTime();
        comparedWith = Optional.empty();
        ReadResult result = ConfigurationFile.read(path, new LocalIdSource.Named(self.value()), false);
        if (result instanceof ReadResult.Accepted accepted) {
            Settings read = accepted.settings();
            content = Optional.of(read.clusterSpec().configuration());
            alert = Optional.of(read.alert());
            findings = read.warnings().stream()
                    .filter(it -> !it.isUnsafe())
                    .map(it -> Problem.of(ProblemCode.CONFIG_WARNING, it.line()))
                    .toList();
            keys.fileHas(read.keys());
        } else {
            content = Optional.empty();
            alert = Optional.empty();
            findings = List.of(Problem.of(ProblemCode.CONFIG_REFUSED, errors(result)));
        }
        return result;
    }

    /** Returns whether the file, as it was last read, has another hook {@code alert} than this one. */
    synchronized boolean hasOtherAlert(Program inUse) {
        return alert.filter(it -> !it.equals(inUse)).isPresent();
    }

    /** The first errors of a file, as one line. */
    String errors(ReadResult result) {
        List<String> errors = result.problems().stream()
                .filter(it -> it.isError())
                .limit(MAX_SHOWN_ERRORS)
                .map(it -> it.line())
                .toList();
        return path + " has errors, and is refused: the active configuration is unchanged. "
                + String.join("; ", errors);
    }

    /**
     * Errors and warnings of the file, and a notice if it differs from the configuration in force.
     *
     * @param agreed empty while this server is in no cluster
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    synchronized List<Problem> problems(Optional<Agreed> agreed) {
        Optional<Stamp> now = stamp();
        if (now.isEmpty() && Files.exists(path) && !Files.isDirectory(path)) {
            return List.of(); // A pipe can be read only once.
        }
        if (!now.equals(stamp) || (content.isEmpty() && System.nanoTime() - readNanos >= RETRY_DELAY.toNanos())) {
            var _ = read();
        }
        List<Problem> problems = new ArrayList<>(findings);
        if (content.isPresent() && agreed.isPresent()) {
            compare(content.get(), agreed.get().clusterSpec().configuration());
            if (!differences.isEmpty()) {
                problems.add(Problem.of(
                        ProblemCode.CONFIG_DRIFT,
                        path + " differs from the active configuration: " + ConfigDifferences.sentence(differences)));
            }
        }
        return problems;
    }

    private void compare(ClusterConfig file, ClusterConfig inForce) {
        if (!comparedWith.equals(Optional.of(inForce.file()))) {
            comparedWith = Optional.of(inForce.file());
            differences = file.file().equals(inForce.file())
                    ? List.of()
                    : ConfigDifferences.paths(inForce.text(), file.text());
        }
    }

    private Optional<Stamp> stamp() {
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            return Optional.of(new Stamp(file.lastModifiedTime(), file.size(), file.fileKey()))
                    .filter(it -> file.isRegularFile());
        } catch (IOException missing) {
            return Optional.empty(); // The read that follows reports the reason.
        }
    }
}
