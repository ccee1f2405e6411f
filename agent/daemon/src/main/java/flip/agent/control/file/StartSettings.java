package flip.agent.control.file;

import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.host.DefaultPaths;
import flip.agent.config.json.TextFile;
import flip.agent.config.value.Settings;
import flip.agent.disk.AgentPaths;
import flip.agent.disk.DataDirException;
import flip.agent.disk.StateFile;
import flip.agent.disk.StateFileContent;
import flip.agent.os.TextSanitizer;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import flip.systems.catalog.ClusterSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the settings with which an agent starts: from its file, and from what an earlier run has left in data_dir. */
public final class StartSettings {
    private StartSettings() {}

    /** Reads the settings. The log has not started yet, so trouble with data_dir goes to the standard error. */
    public static ReadResult read(Path config, LocalIdSource self) {
        LocalIdSource source = self instanceof LocalIdSource.OfHost host
                ? new LocalIdSource.OfHost(host.hostName(), formerId(config))
                : self;
        return ConfigurationFile.readAtStart(config, source, StartSettings::documentInForce, () -> formerTexts(config));
    }

    /**
     * Returns whether a refused start will fail until an operator writes the file. Other causes can pass by themselves:
     * this host's address, its name, the key file or a mount may come late.
     *
     * @param refused the result of {@link #read}
     */
    public static boolean isPermanentFailure(Path config, ReadResult refused) {
        if (Files.notExists(config)) {
            return !isBehindBrokenLink(config);
        }
        try {
            // A member starts in spite of a typing error, as soon as its data_dir and its key are there.
            return ConfigurationFile.isRefusedOnAnyHost(config, refused)
                    && !AgentPaths.hasStarted(DefaultPaths.notesDir(config), config);
        } catch (TextFile.UnreadableFileException | IOException e) {
            return false; // The start has reported the same trouble.
        }
    }

    private static boolean isBehindBrokenLink(Path file) {
        return Stream.iterate(file.toAbsolutePath(), Objects::nonNull, Path::getParent)
                .anyMatch(it -> Files.isSymbolicLink(it) && Files.notExists(it));
    }

    /** The same settings with the configuration in force, as far as data_dir tells it. */
    public static Settings inForce(Settings settings) {
        return active(settings.dataDir(), Optional.of(settings.self()))
                .map(settings::inForce)
                .orElse(settings);
    }

    /** Reads the configuration in force, with the settings of one server. Empty if data_dir has no cluster. */
    public static Optional<ClusterSpec> active(Path dataDir, Optional<ServerId> self) {
        try {
            return documentInForce(dataDir).map(new AgreedSpecReader(self)::read);
        } catch (IllegalArgumentException e) {
            warn("cannot read the active configuration: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Id of the only member of a cluster that has run with this file. */
    private static Optional<String> formerId(Path config) {
        try {
            List<AgentPaths> members = AgentPaths.find(DefaultPaths.notesDir(config), config).stream()
                    .filter(it -> documentInForce(it.dataDir()).isPresent())
                    .toList();
            return members.size() == 1 ? Optional.of(members.get(0).server()) : Optional.empty();
        } catch (IOException e) {
            warn("cannot look up the id with which this server last ran: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static List<String> formerTexts(Path config) {
        try {
            return LastValidFile.find(DefaultPaths.notesDir(config), config);
        } catch (IOException e) {
            warn("cannot look for the last valid configuration file: " + e.getMessage());
            return List.of();
        }
    }

    /** Returns whether the state in data_dir is that of a server which cannot form a new cluster any more. */
    public static boolean hasHadCluster(Path dataDir) {
        try {
            return StateFile.peek(dataDir) instanceof StateFileContent.Payload payload
                    && Wire.decodeState(payload.bytes()).hasHadCluster();
        } catch (DataDirException | WireException e) {
            return false; // The node reports this when it loads the state.
        }
    }

    private static Optional<String> documentInForce(Path dataDir) {
        try {
            if (StateFile.isPrivate(dataDir) && StateFile.peek(dataDir) instanceof StateFileContent.Payload payload) {
                PersistentState state = Wire.decodeState(payload.bytes());
                return Optional.of(state.configurationText())
                        .filter(text -> state.knownView().isFormed() && !text.isEmpty());
            }
        } catch (DataDirException | WireException e) {
            warn("cannot read the state in " + dataDir + ": " + e.getMessage());
        }
        return Optional.empty();
    }

    private static void warn(String message) {
        System.err.println(TextSanitizer.printable(message));
    }
}
