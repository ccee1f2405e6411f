package flip.membership;

import flip.membership.WitnessStatus.State;
import flip.membership.protocol.Header;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.membership.protocol.WitnessState;
import java.time.Duration;
import java.util.Optional;

/**
 * Tests the witness before it is needed (W7). Both voters claim one test name, and must read the same winner. A gateway
 * only has to answer.
 *
 * <p>Once the two agree, each repetition offers the value of the loser. So the answer changes if a server was moved to
 * another store, or if the store has lost the name. The pair then needs a new generation, and with it a fresh test.
 */
final class WitnessTester {
    private static final Duration PERIOD = Duration.ofMinutes(1);

    /** Pause after a test that has not passed. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    /** Failed tests in a row after which a witness that was ready is not. One lost request raises no alarm. */
    private static final int MAX_FAILURES = 2;

    private final LocalServer self;
    private final WitnessClient client;
    private Moment answeredAt = Moment.NEVER;
    private Optional<ServerId> readHere = Optional.empty();
    private Optional<ServerId> readByPeer = Optional.empty();
    private boolean hasWinnerChanged;
    private int failures;
    private String reason = "";
    private State reported = State.READY;

    WitnessTester(LocalServer self) {
        this.self = self;
        client = new WitnessClient(self, 1);
    }

    /** Begins anew, with the test name of another generation. */
    void generationEntered() {
        client.forget();
        answeredAt = Moment.NEVER;
        hasWinnerChanged = false;
        readHere = Optional.empty();
        readByPeer = Optional.empty();
    }

    /** Does what is due, once in a probe period. */
    void tick(Moment now, Effects effects) {
        if (self.peer().isEmpty()) {
            return;
        }
        client.expired(now).ifPresent(answer -> answered(now, answer, effects));
        boolean isCalm = failures == 0 && (state() == State.READY || readByPeer.isEmpty());
        if (!client.isWaiting()
                && !self.witness().equals(Witness.NONE)
                && !now.isBefore(answeredAt.plus(isCalm ? PERIOD : RETRY_DELAY))) {
            // A gateway is asked as for a claim, so that a dead interface shows before a failure.
            client.ask(now, "-test", claimant(), true, effects);
        }
        if (state() != State.READY || self.peerSays(Header.Problem.WITNESS_NOT_READY)) {
            tellPeer(effects);
        }
    }

    private ServerId claimant() {
        boolean hasWon = readHere.equals(readByPeer) && readHere.equals(Optional.of(self.id()));
        return hasWon ? self.peer().orElseThrow() : self.id();
    }

    /** Returns whether the store has named two winners of this generation's test to this server. */
    boolean hasWinnerChanged() {
        return hasWinnerChanged;
    }

    void answered(Moment now, WitnessAnswer answer, Effects effects) {
        if (!client.takes(answer)) {
            return;
        }
        answeredAt = now;
        Optional<ServerId> winner = winner(answer);
        if (winner.isPresent()) {
            failures = 0;
            hasWinnerChanged |= readHere.isPresent() && !readHere.equals(winner);
            readHere = winner;
            compare();
            tellPeer(effects);
        } else {
            failures++;
            reason = WitnessClient.failure(answer);
        }
        report(effects);
    }

    private Optional<ServerId> winner(WitnessAnswer answer) {
        if (answer instanceof WitnessAnswer.Stored stored) {
            return WitnessClient.voterOf(self.knownView(), stored.value());
        }
        return Optional.of(self.id())
                .filter(it -> answer instanceof WitnessAnswer.Probed probe && probe.gatewayAnswers());
    }

    /** Notes that a claim has failed. That tells more than the last test. */
    void claimFailed(String why, Effects effects) {
        failures = MAX_FAILURES;
        reason = why;
        report(effects);
    }

    /** Takes the result of the other voter. */
    void heard(Header header, Message.WitnessTested tested, Effects effects) {
        if (self.isFromPeer(header) && tested.generation() == self.knownView().generation()) {
            readByPeer = Optional.of(tested.winner());
            compare();
            report(effects);
        }
    }

    private void compare() {
        if (readHere.isPresent() && readByPeer.isPresent()) {
            WitnessState before = self.stateTracker().current().witness();
            self.stateTracker().witness(before.withSplit(!readHere.equals(readByPeer)));
        }
    }

    private void tellPeer(Effects effects) {
        if (self.witness() instanceof Witness.Store && readHere.isPresent()) {
            effects.send(
                    self.peer().orElseThrow(),
                    new Message.WitnessTested(self.knownView().generation(), readHere.get()));
        }
    }

    private void report(Effects effects) {
        State state = state();
        if (state == reported || state == State.UNTESTED) {
            return;
        }
        reported = state;
        if (state == State.READY) {
            effects.note(new Notice.Told(Notice.Code.WITNESS_READY, "the witness has passed its test again"));
        } else {
            String why = state == State.SPLIT
                    ? "the witness names another winner to each server, so it is not used"
                    : "the witness is not reached: " + reason;
            effects.note(new Notice.Told(Notice.Code.WITNESS_FAILED, why));
        }
    }

    State state() {
        if (self.peer().isEmpty()) {
            return State.READY;
        }
        if (failures >= MAX_FAILURES || (failures > 0 && readHere.isEmpty())) {
            return State.UNREACHED;
        }
        if (self.stateTracker().current().witness().isSplit()) {
            return State.SPLIT;
        }
        boolean isComplete = readByPeer.isPresent() || self.witness() instanceof Witness.Gateway;
        return readHere.isPresent() && isComplete ? State.READY : State.UNTESTED;
    }

    /** Reason why the witness is not reached; empty in any other state. */
    String reason() {
        return state() == State.UNREACHED ? reason : "";
    }
}
