package flip.membership.witness;

import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RecoveryHistory;
import flip.membership.protocol.Witness;
import java.util.Optional;

/**
 * Records in the store that {@code flip recover} has replaced a cluster, so that the lost server finds that out even if
 * it returns without reaching this one (W11, {@link RecoveryCheck}).
 *
 * <p>The record is written only after the new cluster has formed. Until then, the survivor would still rejoin the old
 * cluster if the lost server returned, and a record that can never be removed would block that cluster's later winners.
 *
 * <p>The new cluster serves without waiting for the store. A write that fails is repeated for as long as the lost
 * server's seat is vacant. Writing twice does no harm, so each start writes again, and the disk needs no note of it.
 */
public final class RecoveryRecorder {
    /** How far this process has come with the record. */
    public enum Progress {
        /** No record is needed. */
        NONE,
        /** The first write has not ended. */
        WRITING,
        /** All writes have failed so far. */
        FAILING,
        STORED
    }

    private final PairMember self;
    private final WitnessClient client;
    private final StoreBackoff backoff;
    private Progress progress = Progress.WRITING;

    public RecoveryRecorder(PairMember self) {
        this.self = self;
        client = new WitnessClient(self, WitnessClient.Purpose.RECOVERY_RECORD);
        backoff = new StoreBackoff(self);
    }

    /** Writes the record if that is due. It is called after every event. */
    public void update(Moment now, WitnessOutput output) {
        client.expired(now).ifPresent(answer -> answered(now, answer, output));
        if (progress != Progress.STORED && !client.isWaiting() && !now.isBefore(backoff.notBefore())) {
            store().ifPresent(it -> client.storeRecoveryRecord(now, it, formerClusterId(), output));
        }
    }

    /** Takes an answer, if it is for this class. */
    public void answered(Moment now, WitnessAnswer answer, WitnessOutput output) {
        if (!client.complete(answer)) {
            return;
        }
        if (WitnessClient.isRecoveryRecord(answer, formerClusterId())) {
            progress = Progress.STORED;
            output.noteRecordStored("the recovery was recorded at the witness");
            return;
        }
        if (progress == Progress.WRITING) {
            output.noteFailure("the recovery cannot be recorded at the witness yet, so a lost server that starts with"
                    + " its old data_dir can cause a split brain: " + WitnessClient.failure(answer));
        }
        progress = Progress.FAILING;
        backoff.failed(now);
    }

    public Progress progress() {
        return store().isPresent() ? progress : Progress.NONE;
    }

    /** The store that should have a record. A lone voter's view has no witness, but its configuration names one. */
    private Optional<Witness.Store> store() {
        boolean isNeeded = formerClusterId() != 0
                && !self.knownView().recoveryHistory().vacant().isEmpty()
                && self.knownView().isVoter(self.id(), self.state().identity());
        if (isNeeded
                && self.configuration().map(ClusterConfig::witness).orElse(Witness.NONE) instanceof Witness.Store it) {
            return Optional.of(it);
        }
        return Optional.empty();
    }

    /** Id of the cluster that the last recovery has replaced; 0 if there was none. */
    private long formerClusterId() {
        RecoveryHistory history = self.knownView().recoveryHistory();
        return history.isRecovered() ? history.formerClusterIds().getLast() : 0;
    }
}
