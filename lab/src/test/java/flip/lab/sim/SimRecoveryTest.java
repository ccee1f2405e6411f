package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableSortedSet;
import flip.lab.check.Violation;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.mutant.Mutant;
import flip.mutant.Rule;
import flip.systems.event.Event;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery by an operator after the quorum was lost, also with a broken promise. */
class SimRecoveryTest {
    private static final Timing TIMING = Swarm.timing(100, 1000, 250, 0, 3);

    private static SimFixture stage(int servers) {
        return SimFixture.with(SimFixture.simConfig(servers, servers, TIMING, "x", "y", "z"));
    }

    private static void recover(SimFixture stage, String on, String... lost) {
        ImmutableSortedSet<ServerId> ids = Arrays.stream(lost)
                .map(ServerId::new)
                .collect(ImmutableSortedSet.toImmutableSortedSet(ServerId::compareTo));
        stage.host(on).deliver(new Event.Recover(ids, 0));
    }

    private static List<ServerId> ids(String letters) {
        return letters.chars().mapToObj(id -> new ServerId("" + (char) id)).toList();
    }

    /** A whole recovery: the survivor holds everything, and the lost ones come back as new servers. */
    @Test
    void theSurvivorHoldsEverythingAndTheLostComeBack() {
        SimFixture stage = stage(3);
        ids("bc").forEach(stage.cluster()::turnOff);
        stage.run(3_000);

        recover(stage, "a", "b", "c");
        stage.settle(ids("a"));
        stage.host("b").loseDisk();
        ids("bc").forEach(stage.cluster()::turnOn);

        stage.settle(ids("abc"));
    }

    /** Seed 3000303: a server with a new disk still counted itself as a voter. */
    @Test
    void aServerWithANewDiskDoesNotCountTowardsTheQuorum() {
        SimFixture stage = stage(3);
        SimHost robbed = stage.host("b");
        stage.cluster().turnOff(robbed.id());
        robbed.loseDisk();
        stage.cluster().turnOn(robbed.id());
        stage.until(() -> robbed.status().orElseThrow().view().isFormed());
        stage.cluster().turnOff(new ServerId("c")); // Before anybody may be let in.
        stage.run(5_000);

        recover(stage, "a", "c");

        stage.settle(ids("ab"));
    }

    /**
     * The lost ones were a quorum of the old cluster, and come back with their disks. They reach the new cluster, so
     * they join it before they hold anything.
     */
    @Test
    void theLostComeBackAsAQuorumAndStepAside() {
        SimFixture stage = stage(5);
        ids("cde").forEach(stage.cluster()::turnOff);
        stage.run(3_000);
        recover(stage, "b", "c", "d", "e");
        stage.settle(ids("ab"));

        ids("cde").forEach(stage.cluster()::turnOn);

        stage.settle(ids("abcde"));
    }

    /** The operator promises that the lost servers are off. If they are not, nothing stops two owners. */
    @Test
    void aBrokenPromiseIsSeenAsTwoOwners() {
        SimFixture stage = stage(5);
        stage.part("ab", "cde", true);
        stage.run(3_000);

        Optional<Violation> violation = stage.violatedBy(() -> {
            recover(stage, "a", "c", "d", "e");
            stage.run(10_000);
        });

        assertThat(violation).map(Violation::getMessage).hasValueSatisfying(SimRecoveryTest::isI3);
    }

    private static void isI3(String message) {
        assertThat(message).startsWith("I3");
    }

    /** The recovery is refused as long as somebody can hear a lost server. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRecoveryIsRefusedWhileTheLostServersRun(boolean inForce) {
        Rule.RECOVERY_ONLY_WITHOUT_QUORUM.verify(inForce, () -> {
            SimFixture stage = stage(3);

            Optional<Violation> violation = stage.violatedBy(() -> {
                recover(stage, "a", "b", "c");
                stage.run(100);
                stage.part("a", "bc", true);
                stage.run(10_000);
            });

            assertThat(violation.isEmpty()).isEqualTo(inForce);
        });
    }

    /** Server a does not hear c, but b does. Without the consent of b, a would leave a running cluster. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void allThatAreLeftAgreeBeforeAnybodyLeaves(boolean inForce) {
        Rule.RECOVERY_BY_ALL.verify(inForce, () -> {
            SimFixture stage = stage(5);
            ids("de").forEach(stage.cluster()::turnOff);
            stage.part("a", "c", true);
            stage.cluster().network().judge(SimRecoveryTest::butRelays);
            stage.run(3_000);

            recover(stage, "a", "c", "d", "e");
            stage.run(3_000);

            assertThat(stage.host("a")
                            .disk()
                            .persistentState()
                            .orElseThrow()
                            .knownView()
                            .isFormed())
                    .isEqualTo(inForce);
        });
    }

    private static Network.Delivery butRelays(ServerId from, ServerId to, Message message) {
        return message.body() instanceof Message.Relay ? Network.Delivery.DROP : Network.Delivery.DELIVER;
    }

    /** The order is given on two servers that do not reach each other. When they meet, one gives way. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneOfTwoRecoveredClustersGivesWay(boolean inForce) {
        Rule.SUCCESSOR_IS_FOLLOWED.verify(inForce, () -> {
            SimFixture stage = SimFixture.with(SimFixture.simConfig(3, 0, TIMING));
            stage.part("a", "bc", true);
            stage.part("b", "c", true);
            stage.run(3_000);
            recover(stage, "a", "b", "c");
            recover(stage, "b", "a", "c");
            stage.run(5_000);

            stage.part("a", "bc", false);
            stage.part("b", "c", false);
            stage.run(20_000);

            boolean one = ids("abc").stream()
                            .map(id -> stage.cluster()
                                    .host(id)
                                    .status()
                                    .orElseThrow()
                                    .view())
                            .distinct()
                            .count()
                    == 1;
            assertThat(one).isEqualTo(inForce);
        });
    }

    @Test
    void aRecoveryThatForgetsTheEpochBreaksAnInvariant() {
        Mutant forgetful = Mutant.of("flip.membership.RecoveryProtocol", "Math.max(epoch(), above)", "above");

        assertThatThrownBy(() -> forgetful.run(() -> {
                    new SimRecoveryTest().theSurvivorHoldsEverythingAndTheLostComeBack();
                    return true;
                }))
                .hasMessageContaining("a recovery went from epoch");
    }
}
