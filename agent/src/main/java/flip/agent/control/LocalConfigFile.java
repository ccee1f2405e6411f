package flip.agent.control;

import flip.agent.config.ConfigDifferences;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.Settings;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.ConfigVersion;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Document;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's configuration file, and the last configuration in force that it agreed with. A file
 * that was edited from an old copy must not take back what others have changed since.
 */
final class LocalConfigFile {
    private static final Logger log = LoggerFactory.getLogger("flip.orders");

    private final Path path;
    private final Settings started;
    private final SideFile note;

    /** The file as it was read last, and its time of change then. */
    private Optional<ClusterSpec> latest;

    private long changedMillis;

    /** Version in force that the file was last compared with; empty if the file is newer. */
    private Optional<ConfigVersion> comparedWith = Optional.empty();

    private boolean agrees;
    private Optional<String> base = Optional.empty();

    LocalConfigFile(Path path, Settings started) {
        this.path = path;
        this.started = started;
        note = new SideFile(started.dataDir().resolve("agreed.json"));
        latest = started.specOfFile();
        changedMillis = path.toFile().lastModified();
    }

    Path path() {
        return path;
    }

    void read(ClusterSpec file) {
        latest = Optional.of(file);
        comparedWith = Optional.empty();
    }

    /** Compares the file with the configuration in force, and remembers a match. */
    boolean agreesWith(Agreed agreed) {
        long changed = path.toFile().lastModified();
        // An operator may copy the file here, and not reload.
        if (changed != changedMillis
                && ConfigurationFile.read(
                                path, new LocalIdSource.Named(started.self().value()), false)
                        instanceof ReadResult.Accepted accepted) {
            read(accepted.settings().clusterSpec());
        }
        changedMillis = changed;
        ConfigVersion inForce = agreed.clusterSpec().configuration().file();
        if (!comparedWith.equals(Optional.of(inForce))) {
            comparedWith = Optional.of(inForce);
            agrees = latest.filter(it -> isSame(it, agreed)).isPresent();
            if (agrees) {
                remember(Document.filePart(agreed.text()));
            }
        }
        return agrees;
    }

    static boolean isSame(ClusterSpec file, Agreed agreed) {
        return file.configuration().file().equals(agreed.clusterSpec().configuration().file())
                || ConfigDifferences.lines(agreed.text(), file.configuration().text()).isEmpty();
    }

    void remember(String text) {
        if (!base().equals(Optional.of(text))) {
            base = Optional.of(text);
            try {
                note.write(text);
            } catch (DataDirException e) {
                log.warn(
                        "{}; after a restart, a changed file may be refused as stale",
                        e.getMessage());
            }
        }
    }

    private Optional<String> base() {
        try {
            return base.isPresent() ? base : note.read();
        } catch (DataDirException e) {
            log.warn("{}", e.getMessage());
            return Optional.empty();
        }
    }

    /** Reason why a file is stale, to follow its path; empty if it is not. */
    Optional<String> whyStale(ClusterSpec file, Agreed agreed) {
        // Without a note, a file that was not newer at the start counts. Any other may only add.
        String from =
                base().or(
                                () ->
                                        started.specOfFile()
                                                .map(ClusterSpec::configuration)
                                                .filter(it -> it.version() <= agreed.fileVersion())
                                                .map(it -> it.text()))
                        .orElse("{}");
        List<String> reverted =
                ConfigDifferences.reverted(from, agreed.text(), file.configuration().text());
        return reverted.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "is stale, and is refused: it would take back later changes of "
                                + ConfigDifferences.sentence(reverted)
                                + ". Run `flip config --save`, and edit again. If you mean it, run `flip apply --yes "
                                + path
                                + "`");
    }
}
