package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Ballot;
import flip.membership.protocol.Message;
import flip.membership.protocol.Round;
import flip.membership.protocol.ServerId;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Messages wait for the write that they depend on, and for no other. */
class StateTrackerTest {
    private static final ServerId OTHER = new ServerId("b");
    private static final Message.Body ANSWER = new Message.Refused(new Round(1, 1, Ballot.ZERO), Ballot.ZERO);

    private final StateTracker stateTracker = StateTracker.of(Optional.empty(), new SplittableRandom(1));

    private Effect.Send said() {
        Effects effects = new Effects(stateTracker);
        effects.sendWhenDurable(OTHER, ANSWER);
        return (Effect.Send)
                effects.complete().stream().reduce((first, last) -> last).orElseThrow();
    }

    @Test
    void bindingMessagesWaitForTheirState() {
        assertThat(said().after()).isEqualTo(1);

        stateTracker.promised(new Ballot(1, "b"));

        assertThat(said().after()).isEqualTo(2);
        assertThat(said().after()).isEqualTo(2);
    }

    @Test
    void noMessageWaitsForTheRemovalOfReleasedData() {
        assertThat(said().after()).isEqualTo(1);

        stateTracker.rewrite();

        assertThat(said().after()).isEqualTo(1);
        assertThat(stateTracker.flush()).as("written already").isEmpty();

        stateTracker.rewrite();
        stateTracker.promised(new Ballot(1, "b"));

        assertThat(said().after()).isEqualTo(3);
    }
}
