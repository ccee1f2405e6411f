package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Incarnation;
import flip.membership.protocol.LeaseGrant;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Answers of one voter that receives exactly the messages of a test. */
final class LoneVoterTest {
    private static final ServerState NEW = new ServerState(new Incarnation(0, 0), ServerState.State.OUT, false);
    private static final ServerState UP = new ServerState(new Incarnation(55, 1), ServerState.State.UP, false);
    private static final ServerState DOWN = new ServerState(new Incarnation(55, 1), ServerState.State.DOWN, false);

    private static boolean isAccepted(List<Message.Body> said) {
        return said.stream().anyMatch(Message.Accepted.class::isInstance);
    }

    /** R5, I10: the voter missed the view that admitted the server, but granted a lease to it. */
    @Test
    void aVoterChecksItsGrantsToServersThatItsViewLacks() {
        LoneVoter voter = new LoneVoter(NEW);
        assertThat(isAccepted(voter.isAskedToAccept(voter.view(3, UP)))).isTrue();
        assertThat(voter.grants(55).length()).isEqualTo(LoneVoter.L);

        assertThat(isAccepted(voter.isAskedToAccept(voter.view(4, DOWN))))
                .as("a grant of it is on")
                .isFalse();
        assertThat(voter.grants(55)).as("R8: its end was asked for").isEqualTo(LeaseGrant.NONE);

        voter.passes(LoneVoter.L.plus(LoneVoter.GUARD).plusMillis(1));
        assertThat(isAccepted(voter.isAskedToAccept(voter.view(4, DOWN)))).isTrue();
    }

    /** R8: a view that can no longer be chosen binds no voter. */
    @Test
    void aVoterIgnoresAnotherViewOfTheKnownEpoch() {
        LoneVoter voter = new LoneVoter(UP);
        voter.hears("p", new Message.Chosen(voter.view(2, UP)));

        assertThat(isAccepted(voter.isAskedToAccept(voter.view(2, DOWN)))).isFalse();

        assertThat(voter.grants(55).length()).isEqualTo(LoneVoter.L);
        assertThat(isAccepted(voter.isAskedToAccept(voter.view(2, UP))))
                .as("the known view itself may be proposed again")
                .isTrue();
    }

    /** R6: after a restart, the voter waits only for the longest grant in its durable state. */
    @Test
    void aGrantIsNoLongerThanTheLongestInTheDurableView() {
        LoneVoter voter = new LoneVoter(UP, Duration.ofSeconds(10));

        assertThat(voter.grants(55).length()).isEqualTo(LoneVoter.L);
    }

    /** The process may have to go on, for a datum that somebody put here meanwhile. */
    @Test
    void aVoterThatMayDepartRests() {
        LoneVoter voter = new LoneVoter(UP);

        voter.leaves();
        voter.passes(LoneVoter.L.multipliedBy(2));

        assertThat(voter.rests()).isTrue();
    }

    /** A copy has higher numbers. Before, they had the voter refuse those of the real server. */
    @Test
    void aCopyOfADiskDoesNotLockTheRealServerOut() {
        LoneVoter voter = new LoneVoter(UP);
        voter.grants(55);

        voter.hearsCopy("nx", 55);
        assertThat(voter.grants(55).length()).isPositive();
        assertThat(voter.echoTo("nx")).isEqualTo(voter.lastNumber());

        voter.passes(LoneVoter.L.plusMillis(1));
        voter.hearsCopy("nx", 55);
        assertThat(voter.grants(55).length()).as("after a cut").isPositive();
        assertThat(voter.echoTo("nx")).isEqualTo(voter.lastNumber());
    }

    /** It may have made promises that are not on its disk. */
    @Test
    void aServerWithAnOldDiskIsRefusedAndNamed() {
        LoneVoter voter = new LoneVoter(UP);
        assertThat(voter.hears("a", new Message.ViewWanted())).isNotEmpty();

        voter.goesBackInTime();
        voter.passes(Duration.ofSeconds(5));

        assertThat(voter.hears("a", new Message.ViewWanted())).noneMatch(Message.Chosen.class::isInstance);
        assertThat(voter.notices).anyMatch(line -> line.startsWith("a runs, but v refuses it"));
    }

    /** R10: an attacker with a recorded message must not end the lease of a server. */
    @Test
    void aRecordedMessageOfAFormerIdentityDoesNotReplaceTheEcho() {
        LoneVoter voter = new LoneVoter(UP);
        voter.grants(55);
        long present = voter.lastNumber();

        voter.hearsRecorded("nx", 44);
        assertThat(voter.echoTo("nx")).isEqualTo(present);

        voter.passes(LoneVoter.L.plusMillis(1));
        voter.hearsRecorded("nx", 44);
        assertThat(voter.echoTo("nx")).as("a new disk gets its turn").isEqualTo(voter.lastNumber());
    }

    /** The incarnation proves that a silent server let go. Without it, the server is fenced. */
    @Test
    void aRecordedMessageOfAFormerIdentityDoesNotHideThePresentOne() {
        LoneVoter voter = new LoneVoter(UP);
        voter.grants(55);
        voter.passes(LoneVoter.L.plusMillis(1));

        for (long identity = 40; identity < 50; identity++) {
            voter.hearsRecorded("nx", identity);
        }

        assertThat(voter.incarnationOf("nx")).isEqualTo(UP.incarnation());
    }

    @Test
    void aLateMessageOfAFormerIdentityDoesNotHideThePresentOne() {
        LoneVoter voter = new LoneVoter(UP);
        Message keptBack = voter.message("nx", 44, new Message.Ping());
        voter.grants(55);

        voter.hears(keptBack);

        assertThat(voter.incarnationOf("nx")).isEqualTo(UP.incarnation());
        assertThat(voter.echoTo("nx")).isEqualTo(voter.lastNumber());
    }

    /** A stranger may collect requests for minutes. Each answer may have half a megabyte. */
    @Test
    void aBurstOfLateRequestsGetsOneAnswer() {
        LoneVoter voter = new LoneVoter(UP);
        Message.Body forText = new Message.ConfigurationWanted(voter.view(1, UP).configVersion());
        for (Message.Body request : List.of(forText, new Message.ViewWanted())) {
            List<Message> keptBack = Stream.generate(() -> voter.message("nx", 55, request))
                    .limit(100)
                    .toList();
            voter.passes(LoneVoter.L.plusMillis(1));

            assertThat(keptBack.stream()
                            .map(voter::hears)
                            .filter(LoneVoterTest::isAnswer)
                            .count())
                    .isOne();
            assertThat(isAnswer(voter.hears(voter.message("nx", 55, request))))
                    .as("a new request is answered")
                    .isTrue();
        }
    }

    private static boolean isAnswer(List<Message.Body> said) {
        return said.stream().anyMatch(it -> it instanceof Message.Chosen || it instanceof Message.ConfigurationOffered);
    }

    @Test
    void aMessageCountsOnceAlthoughItsIdentityIsForgotten() {
        LoneVoter voter = new LoneVoter(UP);
        List<Message> recorded = new ArrayList<>();
        for (long identity = 50; identity < 60; identity++) {
            Message question = voter.message("nx", identity, new Message.ViewWanted());
            assertThat(voter.hears(question)).anyMatch(Message.Chosen.class::isInstance);
            recorded.add(question);
            voter.passes(LoneVoter.L);
        }

        for (Message question : recorded) {
            assertThat(voter.hears(question)).noneMatch(Message.Chosen.class::isInstance);
            voter.passes(LoneVoter.L);
        }

        assertThat(voter.hears(voter.message("nx", 50, new Message.ViewWanted())))
                .as("a new message of a forgotten identity")
                .anyMatch(Message.Chosen.class::isInstance);
    }
}
