package flip.agent.control.file;

import flip.agent.api.EventCode;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigDifferences;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.Settings;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.agent.telemetry.Events;
import flip.membership.protocol.ConfigVersion;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Document;
import flip.systems.command.ConfigFilePolicy;
import java.nio.file.Path;
import java.util.Optional;

/** This server's configuration file, and the last configuration in force that it agreed with. Thread-safe. */
public final class LocalConfigFile {

    private final Path path;
    private final Settings started;
    private final SideFile note;
    private final ConfigFilePolicy policy;

    /** The file as it was read last, and its time of change then. */
    private Optional<ClusterSpec> latest;

    private long changedMillis;

    /** Version in force that the file was last compared with; empty if the file is newer. */
    private Optional<ConfigVersion> comparedWith = Optional.empty();

    private boolean agrees;
    private Optional<String> base = Optional.empty();

    public LocalConfigFile(Path path, Settings started) {
        this.path = path;
        this.started = started;
        note = new SideFile(started.dataDir().resolve("agreed.json"));
        latest = started.specOfFile();
        policy = new ConfigFilePolicy(ConfigDifferences::settings, latest);
        changedMillis = path.toFile().lastModified();
    }

    public Path path() {
        return path;
    }

    /** Decides about a file that an operator applies. Reads this server's file to compare them. */
    public ConfigFilePolicy.ApplyDecision decideApply(ClusterSpec file, Agreed agreed) {
        boolean isOwnFile = readFromDisk().filter(it -> policy.isSame(it, file)).isPresent();
        return policy.decideApply(file, agreed.clusterSpec(), isOwnFile);
    }

    /** Reads only the cluster's part, because a file may remove this very server. */
    private Optional<ClusterSpec> readFromDisk() {
        try {
            return Optional.of(new AgreedSpecReader(started.self()).read(ConfigurationFile.text(path)));
        } catch (ConfigurationFile.UnreadableFileException | IllegalArgumentException broken) {
            return Optional.empty();
        }
    }

    synchronized void read(ClusterSpec file) {
        latest = Optional.of(file);
        comparedWith = Optional.empty();
    }

    /** Compares the file with the configuration in force, and remembers a match. */
    synchronized boolean agreesWith(Agreed agreed) {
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
            agrees =
                    latest.filter(it -> policy.isSame(it, agreed.clusterSpec())).isPresent();
            if (agrees) {
                remember(Document.filePart(agreed.text()));
            }
        }
        return agrees;
    }

    synchronized void remember(String text) {
        if (!base().equals(Optional.of(text))) {
            base = Optional.of(text);
            try {
                note.write(text);
            } catch (DataDirException e) {
                Events.of(EventCode.FILE_FAILED)
                        .publish("{}; after a restart, a changed file may be refused as stale", e.getMessage());
            }
        }
    }

    public synchronized Optional<String> base() {
        try {
            return base.isPresent() ? base : note.read();
        } catch (DataDirException e) {
            Events.of(EventCode.FILE_FAILED).publish("{}", e.getMessage());
            return Optional.empty();
        }
    }

    synchronized ConfigFilePolicy.Decision decide(ClusterSpec file, Agreed agreed) {
        return policy.decide(file, agreed.clusterSpec(), base());
    }
}
