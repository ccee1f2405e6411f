package flip.membership.witness;

import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Handoff;
import flip.membership.protocol.Moment;
import flip.membership.protocol.View;
import flip.membership.protocol.WitnessState;
import java.util.Optional;

/**
 * Gives the casting vote back through the store, when the winner shuts down while its peer is away. Otherwise the peer
 * could not serve alone after its next start, because the store would still name the winner (W9).
 *
 * <p>The winner tests the store, ends its generation, and stores the new view and its document as a <em>handoff
 * record</em> under a name of the old generation. The peer reads that name, adopts the view like any other chosen one,
 * and can then claim in the new generation. This is safe as long as the view in a record is known to be chosen.
 *
 * <p>The disk keeps only the first generation whose record is missing, and each record is made from the newest view
 * when it is stored. So the state does not grow, however often the winner stops while the store fails.
 */
final class HandoffProtocol {
    private static final String RECORD = "-handoff";
    private static final String TEST = "-test-handoff";

    /** How far the handoff has come during this shutdown. */
    private enum Stage {
        UNTESTED,
        TESTING,
        PASSED,
        /** A request has failed. The stop does not wait for further requests. */
        FAILED
    }

    private final PairMember self;
    private final WitnessClient client;
    private final WitnessTester tester;
    private final StoreBackoff backoff;
    private Stage stage = Stage.UNTESTED;
    private boolean isReading;
    private Moment answeredAt = Moment.NEVER;
    private Moment readAt = Moment.NEVER;
    private String rejection = "";

    /** Generation whose record is being stored. */
    private long storing;

    HandoffProtocol(PairMember self, WitnessTester tester, StoreBackoff backoff) {
        this.self = self;
        this.tester = tester;
        this.backoff = backoff;
        client = new WitnessClient(self, WitnessClient.Purpose.HANDOFF);
    }

    /** Resets the state that belongs to the generation that has ended. */
    void generationEntered() {
        client.cancel();
        stage = Stage.UNTESTED;
        readAt = Moment.NEVER;
        rejection = "";
    }

    /**
     * Tests the store once during a shutdown, before the winner gives up its vote. The test stores a record of the
     * present view under a name that nobody reads, which also shows that the real record will fit.
     */
    void test(Moment now, WitnessOutput output) {
        if (stage == Stage.UNTESTED && !client.isWaiting()) {
            stage = Stage.TESTING;
            put(now, self.knownView().generation(), TEST, output);
        }
    }

    /** Returns whether the store has passed the test of this stop. */
    boolean hasPassed() {
        return stage == Stage.PASSED;
    }

    /** Returns whether a request of this stop has failed. */
    boolean hasFailed() {
        return stage == Stage.FAILED;
    }

    /** Returns whether the peer may look for a record that the store lacks. */
    boolean isRecordMissing() {
        return state().unstoredFrom() != 0;
    }

    /**
     * Stores the next record that is missing. During a shutdown this ignores the backoff, and gives up at the first
     * failure.
     */
    void store(Moment now, WitnessOutput output) {
        boolean isDue = self.isStopping() ? !hasFailed() : !now.isBefore(backoff.notBefore());
        if (isDue && isRecordMissing() && !client.isWaiting()) {
            storing = state().unstoredFrom();
            put(now, storing, RECORD, output);
        }
    }

    private void put(Moment now, long generation, String suffix, WitnessOutput output) {
        View view = self.knownView();
        String text = self.configuration().orElseThrow().text();
        isReading = false;
        client.put(now, generation, suffix, new Handoff(view, text), output);
    }

    /** Polls the store for the record of the present generation. */
    void read(Moment now, WitnessOutput output) {
        if (!client.isWaiting() && !now.isBefore(Moment.later(readAt, backoff.notBefore()))) {
            isReading = true;
            client.get(now, RECORD, output);
        }
    }

    /** Gives up a request whose answer is overdue. */
    void expire(Moment now, WitnessOutput output) {
        client.expired(now).ifPresent(answer -> answered(now, answer, output));
    }

    /** Takes an answer, if it is for this class. Returns the record that it brings, if that is valid. */
    Optional<CastingVote.HandoffRecord> answered(Moment now, WitnessAnswer answer, WitnessOutput output) {
        if (!client.complete(answer)) {
            return Optional.empty();
        }
        answeredAt = now;
        if (answer instanceof WitnessAnswer.Unknown unknown) {
            if (self.isStopping() && !isReading) {
                stage = Stage.FAILED;
            }
            tester.requestFailed(now, unknown.reason(), output);
            return Optional.empty();
        }
        tester.requestSucceeded(output);
        if (isReading) {
            readAt = now.plus(StoreBackoff.MAX_DELAY);
            return check(answer, output);
        }
        if (stage == Stage.TESTING) {
            stage = Stage.PASSED;
        } else if (state().unstoredFrom() == storing) {
            boolean isLast = storing + 1 >= self.knownView().generation();
            self.remember(state().withUnstoredFrom(isLast ? 0 : storing + 1));
            output.noteRecordStored(
                    "the handoff record was written to the witness, so %s can continue without this server"
                            .formatted(self.peer().orElseThrow().id()));
        }
        return Optional.empty();
    }

    private Optional<CastingVote.HandoffRecord> check(WitnessAnswer answer, WitnessOutput output) {
        if (answer instanceof WitnessAnswer.Absent) {
            rejection = "";
            return Optional.empty();
        }
        if (!(answer instanceof WitnessAnswer.Found found)) {
            return reject(
                    answer instanceof WitnessAnswer.Invalid it ? it.reason() : "the witness did not return a record",
                    output);
        }
        View view = found.handoff().view();
        View known = self.knownView();
        if (view.clusterId() != known.clusterId()) {
            return reject("it belongs to another cluster", output);
        }
        if (view.generation() <= known.generation() || view.epoch() <= known.epoch()) {
            return reject("it is not newer than what this server already knows", output);
        }
        try {
            ClusterConfig read = self.parse(found.handoff().configurationText());
            return read.configVersion().equals(view.configVersion())
                    ? Optional.of(new CastingVote.HandoffRecord(view, read))
                    : reject("this version of flip does not understand all of its configuration", output);
        } catch (IllegalArgumentException unreadable) {
            return reject("its configuration cannot be used here: " + unreadable.getMessage(), output);
        }
    }

    private Optional<CastingVote.HandoffRecord> reject(String why, WitnessOutput output) {
        if (!why.equals(rejection)) {
            output.noteFailure("the handoff record is ignored: " + why);
        }
        rejection = why;
        return Optional.empty();
    }

    /** Reason why the record of this generation is ignored; empty if none was found. */
    String rejection() {
        return rejection;
    }

    /** Returns whether a record is on its way to the store. */
    boolean isStoring() {
        return client.isWaiting() && !isReading;
    }

    /** End of the last request. */
    Moment answeredAt() {
        return answeredAt;
    }

    private WitnessState state() {
        return self.state().witness();
    }
}
