package flip.membership.witness;

import flip.membership.protocol.Moment;
import flip.membership.protocol.Witness;
import flip.membership.protocol.WitnessState.Outcome;

/**
 * Keeps a server that has started without its peer from using the casting vote of a cluster that {@code flip recover}
 * has replaced in the meantime (W11). The vote counts only after the server has asked the store for the record that the
 * {@link RecoveryRecorder} of the new cluster leaves there.
 *
 * <p>A winner has to serve even if the store is away, so its vote also counts once that request has failed. It then
 * keeps asking, and gives the vote up if it finds the record later.
 *
 * <p>A round trip with the peer ends the check, because a peer that had recovered would have another identity.
 */
final class RecoveryCheck {
    private enum Stage {
        /** No request has ended yet. */
        UNCHECKED,
        /** All requests have failed so far. */
        UNANSWERED,
        FOUND,
        CLEAR
    }

    private final PairMember self;
    private final Pair pair;
    private final WitnessTester tester;
    private final StoreBackoff backoff;
    private final WitnessClient client;
    private Stage stage = Stage.UNCHECKED;

    RecoveryCheck(PairMember self, Pair pair, WitnessTester tester, StoreBackoff backoff) {
        this.self = self;
        this.pair = pair;
        this.tester = tester;
        this.backoff = backoff;
        client = new WitnessClient(self, WitnessClient.Purpose.RECOVERY_CHECK);
        enter(Stage.UNCHECKED);
    }

    /** Asks the store if that is due. It is called after every event, once the outcome of that event is known. */
    void update(Moment now, WitnessOutput output) {
        if (stage == Stage.CLEAR) {
            return;
        }
        client.expired(now).ifPresent(answer -> answered(now, answer, output));
        boolean isPeerReached =
                self.peer().filter(it -> !it.reachedAt().equals(Moment.NEVER)).isPresent();
        if (isPeerReached) {
            client.cancel();
        }
        enter(isPeerReached ? Stage.CLEAR : stage);
        if (!isAsking() || client.isWaiting()) {
            return;
        }
        if (stage == Stage.UNCHECKED) {
            output.noteWaiting("this server asks the witness whether `flip recover` was run while it was away");
            client.getRecoveryRecord(now, output);
        } else if (!now.isBefore(backoff.notBefore())) {
            client.getRecoveryRecord(now, output);
        }
    }

    /** Takes an answer, if it is for this class. */
    void answered(Moment now, WitnessAnswer answer, WitnessOutput output) {
        if (!client.complete(answer) || !hasStore()) {
            return;
        }
        if (answer instanceof WitnessAnswer.Absent) {
            tester.requestSucceeded(output);
            enter(Stage.CLEAR);
        } else if (WitnessClient.isRecoveryRecord(answer, self.knownView().clusterId())) {
            tester.requestSucceeded(output);
            found(output);
        } else {
            tester.requestFailed(now, WitnessClient.failure(answer), output);
            enter(Stage.UNANSWERED);
        }
    }

    private void found(WitnessOutput output) {
        enter(Stage.FOUND);
        pair.client().cancel();
        if (pair.outcome().hasWon()) {
            // This goes to the disk, so that the vote does not count after a restart at which the store is away.
            pair.setOutcome(Outcome.UNCONFIRMED);
        }
        output.noteWaiting(("the witness has a record that `flip recover` has formed a new cluster without this server,"
                        + " so its casting vote no longer counts: start %1$s or repair the network, and this server"
                        + " joins by itself. If %1$s is lost for good, see `flip recover --help`")
                .formatted(pair.peer().id()));
    }

    private void enter(Stage next) {
        stage = next;
        self.suspendVote(suspendsVote());
    }

    /** Returns whether a casting vote of this server, whether it has one yet or not, must not count. */
    boolean suspendsVote() {
        return (stage == Stage.UNCHECKED || stage == Stage.FOUND) && hasStore();
    }

    /** Returns whether this server has the casting vote, and still needs the store's answer. */
    boolean isAsking() {
        return (stage == Stage.UNCHECKED || stage == Stage.UNANSWERED) && pair.outcome() == Outcome.WON && hasStore();
    }

    /** Returns whether the store says that this server's cluster was replaced. */
    boolean isFound() {
        return stage == Stage.FOUND;
    }

    WitnessStatus.Recovery status() {
        if (isFound()) {
            return WitnessStatus.Recovery.FOUND;
        }
        return isAsking() && suspendsVote() ? WitnessStatus.Recovery.CHECKING : WitnessStatus.Recovery.NONE;
    }

    private boolean hasStore() {
        return self.peer().isPresent() && self.witness() instanceof Witness.Store;
    }
}
