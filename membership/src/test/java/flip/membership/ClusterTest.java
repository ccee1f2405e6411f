package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters of memberships, without faults and with single ones. */
final class ClusterTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final MembershipCluster cluster = new MembershipCluster(MembershipCluster.quick(), "a", "b", "c");

    private boolean isLeased(String id) {
        return cluster.isLeased(id);
    }

    @AfterEach
    void noInvariantIsBroken() {
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void threeNewServersFormAClusterAndAllComeUpWithLeases() {
        cluster.start("a", "b", "c").runFor(SECOND);

        assertThat(cluster.view("a")).as(String.join("\n", cluster.notices())).isEqualTo("a up, b up, c up");
        assertThat(cluster.get("b").view()).isEqualTo(cluster.get("a").view());
        assertThat(isLeased("a") && isLeased("b") && isLeased("c")).isTrue();
    }

    @Test
    void aClusterIsNotFormedWhileAVoterIsMissing() {
        cluster.start("a", "b").runFor(SECOND.multipliedBy(3));

        assertThat(cluster.get("a").view().isFormed()).isFalse();
        assertThat(cluster.get("a").waitingFor())
                .hasValueSatisfying(text -> assertThat(text).contains("c"));
    }

    /** The network of a virtual machine that was suspended may come back later than the machine. */
    @Test
    void aServerIsNotVotedDownRightAfterTheVotersWereSuspended() {
        cluster.start("a", "b", "c").runFor(SECOND);
        View before = cluster.get("a").view();
        cluster.isolate("c").runFor(Duration.ofMillis(80));

        cluster.jump("a");
        cluster.jump("b");
        cluster.runFor(Duration.ofMillis(60)).heal().runFor(SECOND);

        assertThat(cluster.get("a").view()).isEqualTo(before);
    }

    @Test
    void nothingHappensInCalm() {
        cluster.start("a", "b", "c").runFor(SECOND);
        int before = cluster.notices().size();

        cluster.runFor(Duration.ofMinutes(1));

        assertThat(cluster.notices().subList(before, cluster.notices().size())).isEmpty();
    }

    @Test
    void aCrashedServerIsDownAfterItsLeaseAndTheGuard() {
        cluster.start("a", "b", "c").runFor(SECOND);

        Moment crashedAt = cluster.now();
        cluster.crash("a");
        while (!cluster.view("b").startsWith("a down")) {
            cluster.runFor(Duration.ofMillis(1));
            assertThat(cluster.now().since(crashedAt)).isLessThan(SECOND);
        }

        assertThat(cluster.now().since(crashedAt)).isLessThan(Duration.ofMillis(210));
    }

    @Test
    void aServerThatComesBackIsUpWithAHigherIncarnation() {
        cluster.start("a", "b", "c").runFor(SECOND).crash("a").runFor(SECOND);

        cluster.start("a").runFor(SECOND);

        assertThat(cluster.view("b")).isEqualTo("a up, b up, c up");
        assertThat(cluster.get("a").incarnation().number()).isGreaterThan(1);
        assertThat(isLeased("a")).isTrue();
    }

    @Test
    void aServerThatRestartsAtOnceNeverGoesDown() {
        cluster.start("a", "b", "c").runFor(SECOND).crash("a").start("a").runFor(SECOND);

        assertThat(cluster.view("b")).isEqualTo("a up, b up, c up");
        assertThat(cluster.noticesWith("a down")).isEmpty();
        assertThat(isLeased("a")).isTrue();
    }

    @Test
    void anIsolatedServerLosesItsLeaseBeforeItIsDownAndComesBackAfterTheHeal() {
        cluster.start("a", "b", "c").runFor(SECOND).isolate("a");

        boolean leasedWhenDown = false;
        for (int i = 0; i < 500; i++) {
            cluster.runFor(Duration.ofMillis(1));
            leasedWhenDown |= cluster.view("b").startsWith("a down") && isLeased("a");
        }
        assertThat(leasedWhenDown).isFalse();
        assertThat(cluster.view("c")).startsWith("a down");

        cluster.heal().runFor(SECOND);
        assertThat(cluster.view("a")).isEqualTo("a up, b up, c up");
        assertThat(isLeased("a")).isTrue();
    }

    @Test
    void aServerThatOnlyHearsIsReplacedAndSoIsOneThatIsOnlyHeard() {
        cluster.start("a", "b", "c").runFor(SECOND).cut("a", "b").cut("a", "c").runFor(SECOND);
        assertThat(cluster.view("b")).startsWith("a down");

        cluster.heal().runFor(SECOND).cut("b", "a").cut("c", "a").runFor(SECOND);
        assertThat(cluster.view("b")).startsWith("a down");

        cluster.heal().runFor(SECOND);
        assertThat(cluster.view("a")).isEqualTo("a up, b up, c up");
    }

    @Test
    void relaysReplaceOneCutLink() {
        cluster.start("a", "b", "c").runFor(SECOND);

        cluster.cut("a", "b").cut("b", "a").runFor(SECOND.multipliedBy(10));

        assertThat(cluster.noticesWith("down")).isEmpty();
        assertThat(isLeased("a") && isLeased("b")).isTrue();
    }

    @Test
    void nothingMovesInATotalPartition() {
        cluster.start("a", "b", "c").runFor(SECOND).isolate("a").isolate("b").isolate("c");
        long epoch = cluster.get("a").view().epoch();

        cluster.runFor(SECOND.multipliedBy(5));
        assertThat(cluster.get("a").view().epoch()).isEqualTo(epoch);
        assertThat(isLeased("a") || isLeased("b") || isLeased("c")).isFalse();

        cluster.heal().runFor(SECOND);
        assertThat(cluster.get("a").view().epoch()).isEqualTo(epoch);
        assertThat(isLeased("a") && isLeased("b") && isLeased("c")).isTrue();
    }

    @Test
    void aPartitionThatHealsLinkByLinkMovesNothing() {
        cluster.start("a", "b", "c").runFor(SECOND).isolate("a").isolate("b").isolate("c");
        cluster.runFor(SECOND);
        long epoch = cluster.get("a").view().epoch();

        cluster.mend("a", "b").mend("b", "a").runFor(Duration.ofMillis(200));
        cluster.heal().runFor(SECOND);

        assertThat(cluster.get("a").view().epoch()).isEqualTo(epoch);
    }

    @Test
    void aTotalPartitionHealsWithoutAMoveWhicheverLinkComesFirst() {
        for (int pause = 1; pause < 150; pause += 7) {
            MembershipCluster three = new MembershipCluster(MembershipCluster.quick(), "a", "b", "c");
            three.start("a", "b", "c").runFor(SECOND).isolate("a").isolate("b").isolate("c");
            three.runFor(SECOND.plusMillis(pause * 3L));
            long epoch = three.get("a").view().epoch();

            three.mend("b", "c").runFor(Duration.ofMillis(pause / 3));
            three.mend("c", "b").runFor(Duration.ofMillis(pause / 2));
            three.heal().runFor(SECOND);

            assertThat(three.get("a").view().epoch()).as("pause %s", pause).isEqualTo(epoch);
        }
    }

    @Test
    void aServerThatLeavesIsOutAtOnce() {
        cluster.start("a", "b", "c").runFor(SECOND);

        cluster.leave("a");
        cluster.runFor(Duration.ofMillis(30));

        assertThat(cluster.view("b")).isEqualTo("a out, b up, c up");
        assertThat(cluster.isRunning("a")).isFalse();
    }

    /**
     * Limits for the time after the release: news of it, step 3 and its outcome, and two writes. A server that proposes
     * its own leave must ask once more.
     */
    @Test
    void theOthersPromiseWhileAServerReleasesItsData() {
        for (String leaver : List.of("a", "b", "c")) {
            MembershipCluster three = new MembershipCluster(MembershipCluster.quick(), "a", "b", "c");
            three.start("a", "b", "c").runFor(SECOND);
            String other = leaver.equals("b") ? "a" : "b";

            three.holdingOn(leaver).leave(leaver);
            three.runFor(Duration.ofMillis(40));
            assertThat(three.view(other)).isEqualTo("a up, b up, c up");
            Moment released = three.now();
            three.letGo(leaver);
            three.runUntil(() -> three.view(other).contains(leaver + " out"));

            assertThat(three.now().since(released))
                    .as(leaver + String.join("\n", three.notices()))
                    .isLessThan(Duration.ofNanos(leaver.equals("a") ? 3_800_000 : 3_300_000));
            assertThat(three.violations()).isEmpty();
        }
    }

    /**
     * Voters that accept a configuration must keep it across a restart. Otherwise it could come into force while no
     * voter has it. The files here are still the old ones.
     */
    @ParameterizedTest
    @ValueSource(strings = {"a", "abc"})
    void aVoterStillHasAnAgreedConfigurationAfterARestart(String brought) {
        cluster.start("a", "b", "c").runFor(SECOND);
        cluster.lose(letter -> letter.message().body() instanceof Message.Accepted);
        brought.chars().forEach(each -> cluster.offers(Character.toString(each), 2, 8));
        cluster.runUntil(() -> !cluster.noticesWith("b: accepted view 3").isEmpty());
        cluster.runFor(Duration.ofMillis(5)).crash("b", "c").heal().isolate("a");

        cluster.start("b", "c").runFor(SECOND.multipliedBy(5));

        assertThat(cluster.view("b")).isEqualTo("a down, b up, c up");
        assertThat(cluster.get("b").view().configVersion().version()).isEqualTo(2);
        assertThat(cluster.get("b").configuration()).isPresent();
        assertThat(cluster.get("c").configuration()).isPresent();
    }

    @Test
    void aLostDiskComesBackAsANewVoterOfTheNextGeneration() {
        cluster.start("a", "b", "c").runFor(SECOND).crash("a").loseDisk("a").start("a");
        long generation = cluster.get("b").view().generation();

        cluster.runFor(SECOND.multipliedBy(2));

        assertThat(cluster.view("a")).as(String.join("\n", cluster.notices())).isEqualTo("a up, b up, c up");
        assertThat(cluster.get("b").view().generation()).isEqualTo(generation + 1);
        assertThat(isLeased("a") && isLeased("b") && isLeased("c")).isTrue();
        // The new identity votes: without c, a and b are the quorum.
        cluster.crash("c").runFor(SECOND);
        assertThat(cluster.view("a")).isEqualTo("a up, b up, c down");
    }

    /** The new identity may have higher incarnations than the old one. They say nothing about it. */
    @Test
    void aServerWithALostDiskIsSuspectedOnceHoweverOftenItStarts() {
        cluster.start("a", "b", "c").runFor(SECOND).crash("a").loseDisk("a");
        for (int starts = 0; starts < 3; starts++) {
            cluster.start("a").runFor(Duration.ofMillis(30)).crash("a");
        }

        cluster.start("a").runFor(SECOND);

        assertThat(cluster.noticesWith("b: a is suspected")).hasSize(1);
        assertThat(cluster.view("b")).isEqualTo("a up, b up, c up");
    }

    @Test
    void theClusterReturnsAfterAllServersWereOff() {
        cluster.start("a", "b", "c").runFor(SECOND).crash("a", "b", "c").runFor(SECOND);

        cluster.start("a", "b", "c").runFor(SECOND);

        assertThat(cluster.view("a")).isEqualTo("a up, b up, c up");
        assertThat(isLeased("a") && isLeased("b") && isLeased("c")).isTrue();
    }

    @Test
    void aServerThatIsNoVoterIsAdmittedAndHoldsALease() {
        MembershipCluster four = new MembershipCluster(MembershipCluster.quick(), "a", "b", "c", "n");
        four.start("a", "b", "c").runFor(SECOND).start("n").runFor(SECOND);

        assertThat(four.view("a")).as(String.join("\n", four.notices())).isEqualTo("a up, b up, c up, n up");
        assertThat(four.now().isBefore(four.get("n").leaseUntil())).isTrue();

        four.crash("n").runFor(SECOND);
        assertThat(four.view("a")).isEqualTo("a up, b up, c up, n down");
    }

    @Test
    void aQuorumOfFiveSurvivesWhenTheOtherVotersCrashTogether() {
        MembershipCluster five = new MembershipCluster(MembershipCluster.quick(), "a", "b", "c", "d", "e");
        five.start("a", "b", "c", "d", "e").runFor(SECOND).crash("a", "b");

        five.runFor(Duration.ofMillis(220));

        assertThat(five.view("e")).isEqualTo("a down, b down, c up, d up, e up");
    }
}
