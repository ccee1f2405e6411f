package flip.agent.cli.release;

import com.google.common.collect.ImmutableList;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.AgreedSpecReader;
import flip.agent.disk.DataDirException;
import flip.agent.disk.StateFile;
import flip.agent.disk.StateFileContent;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.wire.Wire;
import flip.membership.wire.WireException;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.reconciler.StartSweep;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Data that a server may still hold although its agent is gone. A start sweep has the same list.
 *
 * @param releaseTarget the server
 * @param epoch of the last view that the agent acted on; 0 if it is not known
 * @param data the data, each with the tool that releases it
 * @param fallbackReason why the list has everything that is configured; empty if the holdings are known
 */
record ReleaseList(
        ReleaseTarget releaseTarget, long epoch, ImmutableList<ConfiguredDatum> data, Optional<String> fallbackReason) {

    /**
     * The data that the state file names. Without one, flip has acquired nothing here. If it is damaged, these are all
     * data that are configured for the server.
     */
    static ReleaseList of(ReleaseTarget releaseTarget) throws CliException {
        try {
            Optional<PersistentState> persistentState = stateFile(releaseTarget.dataDir());
            long epoch = persistentState
                    .map(remembered -> remembered.knownView().epoch())
                    .orElse(0L);
            return new ReleaseList(
                    releaseTarget, epoch, recordedData(releaseTarget, persistentState), Optional.empty());
        } catch (DataDirException | WireException | IllegalArgumentException unknown) {
            String reason = String.valueOf(unknown.getMessage());
            if (releaseTarget.clusterSpec().isEmpty()) {
                throw new CliException(ExitCode.FAILED, releaseTarget.configErrors() + "\n" + reason);
            }
            return new ReleaseList(
                    releaseTarget,
                    0,
                    StartSweep.everything(
                            releaseTarget.self(), releaseTarget.clusterSpec().get()),
                    Optional.of(reason));
        }
    }

    private static ImmutableList<ConfiguredDatum> recordedData(
            ReleaseTarget releaseTarget, Optional<PersistentState> persistentState) {
        if (releaseTarget.clusterSpec().isEmpty() && persistentState.isEmpty()) {
            throw new IllegalArgumentException("there is no state file that records what this server may hold");
        }
        return StartSweep.of(new AgreedSpecReader(releaseTarget.self()), persistentState);
    }

    /**
     * The server whose holdings the state file in a folder names, so that no configuration is needed. Empty if there is
     * no such state file, or if it belongs to another server than the one asked for.
     */
    static Optional<ServerId> ownerOf(Path dataDir, Optional<String> asked) {
        try {
            Optional<PersistentState> persistentState = stateFile(dataDir);
            Optional<ServerId> owner = persistentState.flatMap(ReleaseList::owner);
            if (owner.isEmpty()) {
                return persistentState.isPresent() ? asked.map(ServerId::new) : Optional.empty();
            }
            return owner.filter(one -> asked.isEmpty() || one.value().equals(asked.get()));
        } catch (DataDirException | WireException | IllegalArgumentException e) {
            return Optional.empty(); // The caller reports what is wrong with the configuration.
        }
    }

    private static Optional<ServerId> owner(PersistentState persistentState) {
        return persistentState.knownView().serverStates().entrySet().stream()
                .filter(entry -> entry.getValue().identity() == persistentState.identity())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static Optional<PersistentState> stateFile(Path dataDir) throws DataDirException, WireException {
        StateFileContent stateFileContent = StateFile.peek(dataDir);
        if (stateFileContent instanceof StateFileContent.Payload payload) {
            return Optional.of(Wire.decodeState(payload.bytes()));
        }
        if (stateFileContent instanceof StateFileContent.Damaged damaged) {
            throw new IllegalArgumentException("the state file is damaged: " + damaged.reason());
        }
        if (stateFileContent instanceof StateFileContent.TooNew tooNew) {
            throw new IllegalArgumentException("the state file cannot be read: " + tooNew.reason());
        }
        return Optional.empty();
    }
}
