package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import flip.lab.check.Violation;
import flip.membership.protocol.ServerId;
import flip.mutant.Mutant;
import flip.systems.event.Event;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** W11: b recovers the pair without a, which then returns with its old disk, and reaches the store but not b. */
class SimLostWinnerTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");

    private static SimFixture pair() {
        SimConfig config = SimFixture.simConfig(2, 2, Swarm.timing(250, 1000, 375, 0, 3), "x");
        SimFixture pair = SimFixture.with(config.witnessedBy(SimWitness.STORE));
        pair.run(3000);
        return pair;
    }

    private static void dieWithTheVote(SimFixture pair) {
        pair.cluster().turnOff(B);
        pair.run(3000);
        pair.cluster().turnOff(A);
        pair.cluster().turnOn(B);
        pair.run(3000);
    }

    private static void recover(SimFixture pair) {
        pair.host("b").deliver(new Event.Recover(ImmutableSortedSet.of(A), 0));
        pair.settle(List.of(B));
        pair.run(1000);
    }

    private static void returnAlone(SimFixture pair) {
        pair.part("a", "b", true);
        pair.cluster().turnOn(A);
        pair.run(30_000);
    }

    private static List<ServerId> owners(SimFixture pair) {
        return pair.cluster().holds().all().stream().map(it -> it.server()).toList();
    }

    private static void assertWaitsAndThenJoins(SimFixture pair) {
        assertThat(owners(pair)).containsExactly(B);
        pair.part("a", "b", false);
        pair.settle(List.of(A, B));
    }

    @Test
    void theOldVoteIsNotUsed() {
        SimFixture pair = pair();
        dieWithTheVote(pair);
        recover(pair);

        returnAlone(pair);

        assertThat(pair.lines()).anyMatch(it -> it.contains("waiting: the witness has a record"));
        assertWaitsAndThenJoins(pair);
    }

    /** Nobody had the vote, because the store was away too. So a could win it in the old cluster. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecordThatCouldNotBeStoredAtOnceAlsoStopsANewWin(boolean restarts) {
        SimFixture pair = pair();
        pair.cluster().witness().cutAll(true);
        pair.cluster().turnOff(A);
        pair.run(3000);
        recover(pair);
        if (restarts) {
            pair.host("b").crash();
            pair.host("b").start();
        }
        pair.cluster().witness().cutAll(false);
        pair.run(30_000);

        returnAlone(pair);

        assertWaitsAndThenJoins(pair);
    }

    @Test
    void aServerThatHasSeenTheRecordStillWaitsAfterARestartWithoutTheStore() {
        SimFixture pair = pair();
        dieWithTheVote(pair);
        recover(pair);
        returnAlone(pair);

        pair.cluster().witness().cut(A, true);
        pair.host("a").crash();
        pair.host("a").start();
        pair.run(30_000);

        assertWaitsAndThenJoins(pair);
    }

    @Test
    void withoutTheStoreTheOldVoteIsUsedOnlyUntilTheStoreAnswers() {
        SimFixture pair = pair();
        dieWithTheVote(pair);
        recover(pair);
        pair.cluster().checks().disable();
        pair.cluster().witness().cut(A, true);
        returnAlone(pair);
        assertThat(owners(pair)).containsExactlyInAnyOrder(A, B);

        pair.cluster().witness().cut(A, false);
        pair.run(30_000);

        assertThat(owners(pair)).containsExactly(B);
    }

    @Test
    void theReturnedServerCanBeRecoveredIfItsPartnerIsLostToo() {
        SimFixture pair = pair();
        dieWithTheVote(pair);
        recover(pair);
        pair.cluster().turnOff(B);
        returnAlone(pair);
        assertThat(owners(pair)).isEmpty();
        pair.cluster().checks().disable(); // They know only recoveries that follow each other.

        pair.host("a").deliver(new Event.Recover(ImmutableSortedSet.of(B), 0));
        pair.run(10_000);

        assertThat(owners(pair)).containsExactly(A);
    }

    @Test
    @Tag("slow")
    void aVoteThatCountsBeforeTheStoreHasAnsweredBreaksAnInvariant() throws Exception {
        Mutant hasty = Mutant.of(
                "flip.membership.witness.RecoveryCheck",
                "self.suspendVote(suspendsVote());",
                "self.suspendVote(false);");

        String broken = hasty.run(() -> {
            SimFixture pair = pair();
            dieWithTheVote(pair);
            recover(pair);
            pair.cluster().witness().losesAnswers(true);
            pair.part("a", "b", true);
            pair.cluster().turnOn(A);
            return pair.violatedBy(() -> pair.run(10_000))
                    .map(Violation::invariant)
                    .orElse("");
        });

        assertThat(broken).isEqualTo("I3");
    }
}
