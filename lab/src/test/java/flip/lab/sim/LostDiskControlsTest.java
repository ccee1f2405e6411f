package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.check.Violation;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.mutant.Mutant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Controls of what voters do that lost their disks. */
@Tag("slow")
class LostDiskControlsTest {
    private static final Timing TIMING = Swarm.timing(100, 1000, 250, 0, 3);

    /** R14: core that takes back its old identity and incarnation from the view of the others. */
    static final Mutant GUESSED_IDENTITY = Mutant.of(
                    "flip.membership.Learner", "get(self.id());\n        enterGeneration(now, view);", """
                            get(self.id());
                            if (serverState != null && serverState.identity() != 0) {
                                self.stateTracker().identity(serverState.identity());
                                self.stateTracker().incarnation(serverState.incarnation().number());
                            }
                            enterGeneration(now, view);
                            """)
            .and("flip.membership.Learner", "after.identity() != identity", "false")
            .and("flip.membership.StateTracker", "    void incarnation(long incarnation) {", """
                            void identity(long identity) {
                                change(new PersistentState(
                                    identity, current.incarnation(), current.sequenceLimit(),
                                    current.knownView(), current.promised(),
                                    current.acceptedBallot(), current.accepted(),
                                    current.configurationText(), current.candidateText(),
                                    current.possibleHoldings(), current.recovery(), current.witness()));
                            }

                            void incarnation(long incarnation) {
                            """);

    /** Core that forms a cluster with a majority of the voters, while the condition is true. */
    static Mutant formedByMajority(String condition) {
        return Mutant.of(
                        "flip.membership.Proposer",
                        ": voters.size();",
                        ": "
                                + condition
                                + " ? self.knownConfigs().latest().quorumOf(voters.size())"
                                + " : voters.size();")
                .and(
                        "flip.membership.VotePolicy",
                        "if (joinStatus.formationObstacle(now).isPresent())",
                        "if (!(" + condition + ") && joinStatus.formationObstacle(now).isPresent())");
    }

    /** Servers b and c lost their disks, and their file is older than the cluster. */
    private static Optional<String> twoBringAnOldFile() {
        SimFixture stage = SimFixture.with(SimFixture.simConfig(5, 5, TIMING, "x", "y", "z"));
        return stage.violatedBy(() -> {
                    stage.part("ade", "bc", true);
                    MadeControlsTest.beginAnew(stage, "b", "c");
                    stage.run(20_000);
                })
                .map(Violation::invariant);
    }

    @Test
    void twoLostDisksWithAnOldFileFormNoSecondCluster() throws Exception {
        // The first cluster forms as always. Only the old file has version 0.
        assertThat(formedByMajority("self.knownConfigs().latest().version() == 0")
                        .run(LostDiskControlsTest::twoBringAnOldFile))
                .contains("I5");
        assertThat(twoBringAnOldFile()).isEmpty();
    }

    /**
     * Only b knows the view that a and b chose, when a loses its disk. Server a reads its state from c, and then b is
     * cut off.
     */
    private static Optional<String> aVoterReadsItsStateFromAnother() {
        SimFixture stage = SimFixture.with(SimFixture.withNonVoter(SimFixture.simConfig(4, 3, TIMING, "x", "y", "z")));
        long epoch = epochOf(stage, "b");
        return stage.violatedBy(() -> {
                    stage.cluster().network().judge(LostDiskControlsTest::onlyBLearns);
                    stage.host("d").crash(); // The next view shows that.
                    stage.until(() -> epochOf(stage, "b") > epoch);
                    stage.host("a").crash();
                    stage.host("a").loseDisk();
                    stage.cluster().network().judge(LostDiskControlsTest::hidesViewsOfB);
                    stage.host("a").start();
                    stage.until(() -> epochOf(stage, "a") == epoch);
                    stage.part("b", "ac", true);
                    stage.run(10_000);
                })
                .map(Violation::invariant);
    }

    private static long epochOf(SimFixture stage, String server) {
        return stage.host(server).status().orElseThrow().view().epoch();
    }

    private static boolean isAgreement(Message message) {
        return message.body() instanceof Message.Prepare
                || message.body() instanceof Message.Promised
                || message.body() instanceof Message.Accept
                || message.body() instanceof Message.Chosen;
    }

    /** Server b proposes, a agrees, and only b hears that the view is chosen. */
    private static Network.Delivery onlyBLearns(ServerId from, ServerId to, Message message) {
        boolean withC = from.value().equals("c") || to.value().equals("c");
        boolean proposedByA = from.value().equals("a") && message.body() instanceof Message.Prepare;
        return (withC && isAgreement(message)) || proposedByA || message.body() instanceof Message.Chosen
                ? Network.Delivery.DROP
                : Network.Delivery.DELIVER;
    }

    private static Network.Delivery hidesViewsOfB(ServerId from, ServerId to, Message message) {
        return from.value().equals("b") && isAgreement(message) ? Network.Delivery.DROP : Network.Delivery.DELIVER;
    }

    @Test
    void noChosenViewIsLostWithADisk() throws Exception {
        assertThat(GUESSED_IDENTITY.run(LostDiskControlsTest::aVoterReadsItsStateFromAnother))
                .contains("I1");
        assertThat(aVoterReadsItsStateFromAnother()).isEmpty();
    }
}
