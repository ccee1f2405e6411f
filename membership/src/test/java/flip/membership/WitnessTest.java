package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Handoff;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Ownership;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.membership.witness.WitnessRequest;
import flip.membership.witness.WitnessStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A pair with a store as its witness: the rows of the table in docs/internals/casting-vote.md. */
final class WitnessTest {
    private static final Duration LEASE = Duration.ofSeconds(1);
    private static final Duration GUARD = Duration.ofMillis(375);
    private static final Duration CALM = Duration.ofSeconds(8);
    private static final Timing TIMING = new Timing(Duration.ofMillis(250), LEASE, GUARD, Duration.ZERO, 3);
    private static final Witness STORE = new Witness.Store(ImmutableList.of("store"));
    private static final ClusterConfig PAIR = Files.of(1, TIMING, "a", "b").with(STORE);

    private final MembershipCluster cluster = new MembershipCluster(PAIR);
    private final WriteOnceStore store = cluster.store;

    @BeforeEach
    void aOwnsAndBStandsBy() {
        cluster.start("a", "b").runFor(CALM);
        cluster.get("a").planned(Ownership.ALL);
        assertThat(cluster.view("a")).isEqualTo("a up, b up");
        assertThat(witness("a").isReady()).isTrue();
    }

    private WitnessStatus witness(String process) {
        return cluster.get(process).witnessStatus().orElseThrow();
    }

    private Duration until(String process, String view) {
        Moment start = cluster.now();
        return cluster.runUntil(() -> cluster.view(process).equals(view)).now().since(start);
    }

    private void assertKeepsItsLease(String process) {
        Moment end = cluster.now().plus(CALM);
        cluster.runUntil(() -> !cluster.isLeased(process) || cluster.now().isAfter(end));
        assertThat(cluster.isLeased(process)).isTrue();
    }

    private void assertHeals() {
        cluster.runFor(CALM);
        assertThat(cluster.view("a")).isEqualTo("a up, b up");
        assertThat(witness("a").isReady()).isTrue();
        assertThat(witness("b").isReady()).isTrue();
    }

    @Test
    void aCrashOfTheOwnerCostsNoMoreThanWithAnArbiter() {
        cluster.crash("a");

        assertThat(until("b", "a down, b up")).isLessThan(LEASE.plus(GUARD).plusMillis(50));
        assertThat(cluster.isLeased("b")).isTrue();
    }

    @Test
    void theOwnerKeepsItsLeaseWhenTheStandbyCrashes() {
        cluster.crash("b");

        assertKeepsItsLease("a");
        assertThat(cluster.view("a")).isEqualTo("a up, b down");
    }

    @Test
    void theOwnerWinsWhenTheTwoLoseOnlyEachOther() {
        cluster.cutBoth("a", "b");

        assertKeepsItsLease("a");
        assertThat(cluster.isLeased("b")).isFalse();
        assertThat(witness("b").winner()).contains(new ServerId("a"));
        cluster.heal();
        assertHeals();
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void theStandbyWinsWhenTheOwnerIsCutOff() {
        store.cut("a");
        cluster.cutBoth("a", "b");

        until("b", "a down, b up");

        assertThat(cluster.isLeased("a")).isFalse();
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void aRollingRestartNeedsNoWitness() {
        store.cut("a", "b");

        cluster.leave("a");
        assertKeepsItsLease("b");
        cluster.start("a").runUntil(() -> cluster.isLeased("a"));
        cluster.leave("b");

        assertKeepsItsLease("a");
        assertThat(cluster.view("a")).isEqualTo("a up, b out");
    }

    @Test
    void withoutTheWitnessACrashLeavesNoOwnerUntilItIsBack() {
        store.cut("a", "b");

        cluster.crash("a").runFor(CALM);

        assertThat(cluster.isLeased("b")).isFalse();
        assertThat(witness("b").state()).isEqualTo(WitnessStatus.State.UNREACHED);
        store.mend();
        until("b", "a down, b up");
    }

    @Test
    void aServerThatStopsAloneCanStillClaimAfterItsNextStart() {
        store.cut("b");
        cluster.crash("a").runFor(CALM).leave("b");
        cluster.runUntil(() -> !cluster.isRunning("b"));
        store.mend();

        cluster.start("b");

        cluster.runUntil(() -> cluster.isLeased("b"));
    }

    @Test
    void theWinnerGoesOnWithoutTheWitnessAlsoAfterARestart() {
        cluster.crash("b").runFor(CALM);
        store.cut("a");

        cluster.crash("a").start("a").runFor(CALM);

        assertThat(cluster.isLeased("a")).isTrue();
    }

    @Test
    void aWinnerThatRestartsAloneWaitsForAStoreThatHangsOnlyUntilTheTimeout() {
        cluster.crash("b").runFor(CALM);
        store.delay(Duration.ofHours(1));

        cluster.crash("a").start("a").runFor(CALM);

        assertThat(cluster.isLeased("a")).isFalse();
        assertThat(witness("a").recovery()).isEqualTo(WitnessStatus.Recovery.CHECKING);
        assertThat(cluster.runFor(CALM.plus(LEASE)).isLeased("a")).isTrue();
    }

    @Test
    void aWinnerThatRestartsBesideItsPeerDoesNotWaitForTheStore() {
        cluster.crash("b").runFor(CALM).crash("a");
        store.delay(Duration.ofHours(1));

        cluster.start("a", "b").runFor(Duration.ofSeconds(3));

        assertThat(cluster.isLeased("a") && cluster.isLeased("b")).isTrue();
    }

    @Test
    void aRecoveryThatIsCutShortByTheLostServerLeavesNoRecord() {
        cluster.crash("b").runFor(CALM).crash("a").start("b").runFor(CALM);
        long clusterId = cluster.get("b").view().clusterId();
        cluster.recover("b", "a");
        cluster.runFor(Duration.ofMillis(100)).start("a");
        assertHeals();
        assertThat(cluster.get("b").view().clusterId()).isEqualTo(clusterId);

        cluster.crash("b").runFor(CALM).crash("a").start("a").runFor(CALM);

        assertThat(cluster.isLeased("a")).isTrue();
    }

    @Test
    void afterAPowerCutOneServerIsEnough() {
        cluster.crash("a", "b").start("b");

        until("b", "a down, b up");
    }

    @Test
    void theLoserAloneWaitsForAnOperator() {
        cluster.crash("b").runFor(CALM).crash("a");

        cluster.start("b").runFor(CALM);

        assertThat(cluster.isLeased("b")).isFalse();
        assertThat(witness("b").winner()).contains(new ServerId("a"));
        cluster.recover("b", "a");
        assertThat(cluster.runFor(CALM).isLeased("b")).isTrue();
        assertThat(cluster.get("b").witnessStatus()).isEmpty();
        cluster.start("a");
        assertHeals();
    }

    @Test
    void theWinnerLetsInAServerWithANewDisk() {
        cluster.crash("b").loseDisk("b").start("b");

        assertHeals();
    }

    /** A claim at a bucket may look its name up twice, and a dead name server costs 5 s each time. */
    @Test
    void aClaimOutlastsADeadNameServer() {
        store.delay(Duration.ofSeconds(11));

        cluster.crash("a").runFor(Duration.ofSeconds(13));

        assertThat(cluster.view("b")).isEqualTo("a down, b up");
    }

    @Test
    void aClaimThatLandsLateBlocksNoFailover() {
        store.delay(CALM);
        cluster.cutBoth("a", "b").runFor(Duration.ofMillis(600)).heal();
        store.delay(Duration.ofMillis(10));
        cluster.runFor(CALM.multipliedBy(2));

        cluster.crash("a");

        until("b", "a down, b up");
    }

    @Test
    void twoStoresAreFoundOutAndThenNotUsedAlsoAfterARestart() {
        store.separate(true);
        cluster.crash("b").start("b").runFor(CALM);
        assertThat(witness("a").state()).isEqualTo(WitnessStatus.State.SPLIT);

        cluster.cutBoth("a", "b").crash("a", "b").start("a", "b").runFor(CALM);

        assertThat(cluster.isLeased("a") || cluster.isLeased("b")).isFalse();
        store.separate(false);
        cluster.heal();
        assertHeals();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "ab"})
    void aServerThatIsMovedToAnotherStoreIsFoundOutWithoutARestart(String moved) {
        moved.chars().forEach(it -> store.move(Character.toString(it)));

        cluster.runFor(Duration.ofSeconds(130));

        assertThat(witness("a").state()).isEqualTo(WitnessStatus.State.SPLIT);
        assertThat(witness("b").state()).isEqualTo(WitnessStatus.State.SPLIT);
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void aRebuiltStoreThatLetsOnlyOneServerInIsNoDisagreement(String letIn, String lockedOut) {
        store.forgetAll();
        store.cut(lockedOut);

        cluster.runFor(Duration.ofSeconds(130));

        assertThat(witness(letIn).state()).isEqualTo(WitnessStatus.State.UNTESTED);
        assertThat(witness(letIn).notReadyOn()).containsExactly(new ServerId(lockedOut));
        assertThat(cluster.noticesWith("casting vote to both")).isEmpty();
        store.mend();
        cluster.runFor(CALM);
        assertHeals();
    }

    @Test
    void repeatedTestsOfAGoodStoreChangeNothing() {
        long epoch = cluster.get("a").view().epoch();

        cluster.runFor(Duration.ofSeconds(130));

        assertThat(witness("a").isReady()).isTrue();
        assertThat(cluster.get("a").view().epoch()).isEqualTo(epoch);
    }

    @Test
    void aWinCountsForAViewThatWaitsForItsAccepts() {
        cluster.hold(it -> it.message().body() instanceof Message.Accept);
        cluster.excluding("a", "s", "g");
        cluster.runUntil(cluster::isHolding).crash("b");

        assertThat(until("a", "a up, b down")).isLessThan(LEASE.plus(GUARD).plusMillis(50));
    }

    @Test
    void aServerWithAFullDiskLeavesTheWinToItsPeer() {
        cluster.fullDisks.add("a");
        cluster.runFor(Duration.ofSeconds(21));
        cluster.cutBoth("a", "b").runFor(Duration.ofMillis(600)).heal().runFor(CALM);

        cluster.crash("a");

        until("b", "a down, b up");
    }

    @Test
    void claimsThatFailBecomeRare() {
        store.cut("b");
        cluster.crash("a").runFor(Duration.ofMinutes(1));
        int before = store.requests();

        cluster.runFor(Duration.ofMinutes(1));

        assertThat(store.requests() - before).as("claims and tests").isBetween(7, 8);
    }

    @Test
    void theFirstClaimWaitsForNoPause() {
        store.cut("b");
        cluster.runFor(Duration.ofMinutes(2));
        int before = store.requests();
        cluster.runUntil(() -> store.requests() > before);
        store.mend();

        cluster.crash("a");

        assertThat(until("b", "a down, b up")).isLessThan(LEASE.plus(GUARD).plusMillis(50));
    }

    @Test
    void aServerThatWaitsForAHandoffStaysBelowTheLimitOfAFirewall() {
        cluster.crash("b").runFor(CALM).crash("a").start("b").runFor(CALM);
        int before = store.requests();

        cluster.runFor(Duration.ofMinutes(2));

        assertThat(store.requests() - before).isBetween(14, 15);
    }

    /** {@code ufw limit} refuses the sixth connection in 30 s, and counts those that it refuses. */
    @ParameterizedTest
    @CsvSource({"0, 3", "1, 3", "5, 240"})
    void aChainOfRecordsIsReadDespiteTheLimitOfAFirewall(int restarts, int seconds) {
        stop("a");
        for (int i = 0; i < restarts; i++) {
            stop("b");
            assertServesAlone("b");
        }
        stop("b");
        Deque<Moment> logins = new ArrayDeque<>();
        store.refuse(request -> {
            logins.add(cluster.now());
            logins.removeIf(it -> cluster.now().since(it).toSeconds() >= 30);
            return logins.size() >= 6;
        });

        cluster.start("a").runFor(Duration.ofSeconds(seconds));

        assertThat(cluster.isLeased("a")).isTrue();
    }

    @Test
    void aSlowStoreIsNamedAfterSeveralTestsUntilItIsFastAgain() {
        store.delay(Duration.ofSeconds(2));

        cluster.runFor(Duration.ofMinutes(1));
        assertThat(witness("a").slowAnswer()).isZero();
        cluster.runFor(Duration.ofSeconds(25));
        assertThat(witness("a").slowAnswer()).isEqualTo(Duration.ofSeconds(2));

        store.delay(Duration.ofMillis(10));
        cluster.runFor(Duration.ofMinutes(1));
        assertThat(witness("a").slowAnswer()).isZero();
    }

    @Test
    void aProgramThatCannotReadFailsItsTest() {
        store.refuse(WitnessRequest.Get.class::isInstance);

        cluster.crash("b").start("b").runFor(Duration.ofMinutes(2));

        assertThat(witness("b").state()).isEqualTo(WitnessStatus.State.UNREACHED);
        assertThat(witness("b").reason()).contains("get NAME");
        store.mend();
        cluster.runFor(Duration.ofMinutes(1));
        assertHeals();
    }

    /** Seed 900050: the status was degraded for a minute after the store had come back. */
    @Test
    void oneFailedReadAfterFailedClaimsIsTriedAgainSoon() {
        store.cut("b");
        cluster.crash("b").start("b").runFor(Duration.ofMinutes(1));
        store.mend();
        store.refuse(WitnessRequest.Get.class::isInstance);
        cluster.runUntil(() -> witness("b").reason().contains("get NAME"));

        store.mend();

        cluster.runFor(Duration.ofSeconds(1));
        assertHeals();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 21})
    void aServerThatRestartsGivesNoVoteToAPeerThatCannotWrite(int secondsBefore) {
        cluster.fullDisks.add("b");
        cluster.runFor(Duration.ofSeconds(secondsBefore));

        stop("a");
        cluster.runFor(Duration.ofSeconds(3))
                .start("a")
                .runFor(Duration.ofSeconds(1))
                .crash("b");

        cluster.runUntil(() -> cluster.isLeased("a"));
    }

    @Test
    void aServerGoesOnBesideAPeerThatCannotWriteAndSharesTheVoteAgainLater() {
        cluster.fullDisks.add("b");
        stop("a");

        cluster.start("a").runFor(Duration.ofSeconds(15));

        assertThat(cluster.isLeased("a")).isTrue();
        cluster.fullDisks.clear();
        cluster.crash("b").start("b");
        assertHeals();
    }

    @Test
    void aServerWithAnOldDiskGivesWay() {
        PersistentState old = disk("b");
        for (int restarts = 0; restarts < 8; restarts++) {
            cluster.crash("b").start("b").runFor(Duration.ofSeconds(1));
        }
        cluster.crash("b").runFor(CALM).disks.put("b", old);

        cluster.start("b").runFor(CALM);

        assertThat(cluster.isLeased("a")).isTrue();
        assertThat(disk("b").witness().outcome().hasWon()).isFalse();
        assertThat(cluster.cutBoth("a", "b").runFor(CALM).isLeased("b")).isFalse();
    }

    @Test
    void anOldDiskWithAWinGivesWayAndStoresNothing() {
        cluster.crash("a").runFor(CALM);
        PersistentState old = disk("b");
        cluster.start("a");
        for (int restarts = 0; restarts < 8; restarts++) {
            cluster.crash("b").start("b").runFor(Duration.ofSeconds(1));
        }
        cluster.crash("b").runFor(CALM).disks.put("b", old);

        cluster.start("b").runFor(Duration.ofMillis(600));

        assertThat(cluster.isLeased("b")).isFalse();
        stop("b");
        assertThat(cluster.noticesWith("handoff")).isEmpty();
    }

    @Test
    void aServerThatForgetsItsYieldLosesAtTheStore() {
        PersistentState old = disk("a");
        stop("a");
        cluster.runFor(Duration.ofSeconds(1)).cutBoth("a", "b").disks.put("a", old);

        cluster.start("a").runFor(CALM);

        assertThat(cluster.isLeased("a")).isFalse();
        assertThat(cluster.isLeased("b")).isTrue();
    }

    private PersistentState disk(String process) {
        return Objects.requireNonNull(cluster.disks.get(process));
    }

    /** Stops a process, and returns the time that this took. */
    private Duration stop(String process) {
        Moment start = cluster.now();
        cluster.leave(process);
        return cluster.runUntil(() -> !cluster.isRunning(process)).now().since(start);
    }

    private void assertServesAlone(String process) {
        cluster.start(process).runUntil(() -> cluster.isLeased(process));
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void theFirstToStopServesAloneWithEachChangeOfTheOther() {
        stop("a");
        for (int version = 2; version <= 4; version++) {
            cluster.offers("b", Files.of(version, TIMING, "a", "b").with(STORE));
            cluster.runFor(LEASE);
            stop("b");
            assertServesAlone("b");
        }
        long epoch = cluster.get("b").view().epoch();
        stop("b");

        assertServesAlone("a");

        assertThat(cluster.get("a").configuration().orElseThrow().version()).isEqualTo(4);
        assertThat(cluster.get("a").view().epoch()).isGreaterThan(epoch);
        cluster.start("b");
        assertHeals();
    }

    @Test
    void aLoserThatRunsTakesOverWhenTheWinnerStops() {
        cluster.cutBoth("a", "b").runFor(CALM);

        stop("a");

        cluster.runUntil(() -> cluster.isLeased("b"));
        assertThat(cluster.start("a").runFor(CALM).isLeased("a")).isFalse();
        assertThat(cluster.violations()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void eitherServesAfterBothHaveStoppedAtOnce(String returning) {
        cluster.leave("a");
        stop("b");
        cluster.runUntil(() -> !cluster.isRunning("a"));

        assertServesAlone(returning);
    }

    @Test
    void aWinnerKeepsItsWinIfTheStoreHangsDuringItsStop() {
        cluster.crash("b").runFor(CALM);
        store.delay(Duration.ofHours(1));

        cluster.leave("a");
        cluster.runFor(WitnessRequest.Claim.TIMEOUT.plusSeconds(2));

        assertThat(cluster.isRunning("a")).isFalse();
        assertThat(cluster.noticesWith("without having given the casting vote back, so b cannot serve"))
                .hasSize(1);
        cluster.start("a").runFor(WitnessRequest.Claim.TIMEOUT).runUntil(() -> cluster.isLeased("a"));
        assertThat(cluster.violations()).isEmpty();
    }

    @Test
    void recordsThatWereNotStoredAreStoredAfterTheNextStart() {
        cluster.crash("b").runFor(CALM);
        store.refuse(it -> it instanceof WitnessRequest.Put put && !put.name().contains("test"));
        stop("a");
        assertServesAlone("a");
        stop("a");
        assertThat(cluster.start("b").runFor(CALM).isLeased("b")).isFalse();

        store.mend();
        cluster.cutBoth("a", "b");
        assertServesAlone("a");
        stop("a");

        cluster.runUntil(() -> cluster.isLeased("b"));
    }

    @Test
    void aClaimThatIsAnsweredAfterAYieldWinsNothing() {
        store.delay(Duration.ofSeconds(2));
        cluster.cutBoth("a", "b").runFor(Duration.ofMillis(600)).heal();

        stop("a");

        assertThat(cluster.noticesWith("a: a has the casting vote")).isEmpty();
        assertThat(witness("b").winner()).contains(new ServerId("b"));
        assertKeepsItsLease("b");
    }

    @Test
    void aStopAwaitsAnOpenClaimAndGivesThatWinBack() {
        store.delay(Duration.ofSeconds(2));
        cluster.crash("b").runFor(LEASE);

        stop("a");

        store.delay(Duration.ofMillis(10));
        assertServesAlone("b");
    }

    @Test
    void aRecordOfAnotherClusterOrGenerationIsIgnoredAndNamed() {
        View before = cluster.get("a").view();
        stop("a");
        stop("b");
        store.alterRecords(it -> new Handoff(before, it.configurationText()));
        assertThat(cluster.start("a").runFor(CALM).isLeased("a")).isFalse();
        assertThat(witness("a").rejectedRecord()).contains("is not newer than");

        store.alterRecords(it -> new Handoff(View.NONE, it.configurationText()));

        assertThat(cluster.runFor(CALM.multipliedBy(2)).isLeased("a")).isFalse();
        assertThat(witness("a").rejectedRecord()).contains("another cluster");
    }

    @Test
    void ofTwoWinnersOneGivesWayAsSoonAsTheyMeet() {
        store.separate(true);
        cluster.cutBoth("a", "b").runFor(CALM);
        assertThat(cluster.isLeased("a") && cluster.isLeased("b")).isTrue();
        store.separate(false);

        cluster.heal().runFor(Duration.ofMillis(600));

        assertThat(cluster.noticesWith("b starts anew")).hasSize(1);
        assertHeals();
    }

    @Test
    void anArbiterAndAWitnessAreExchangedWithoutTheEndOfALease() {
        cluster.offers("a", Files.of(2, TIMING, "a", "b", "c"));
        cluster.file("c", Files.of(2, TIMING, "a", "b", "c")).start("c");
        assertKeepsItsLease("a");
        assertThat(cluster.get("a").view().countVoters()).isEqualTo(3);
        assertThat(cluster.get("a").witnessStatus()).isEmpty();

        cluster.offers("a", Files.of(3, TIMING, "a", "b").with(STORE));

        assertKeepsItsLease("a");
        assertThat(witness("a").isReady()).isTrue();
    }

    @Test
    void aWitnessNeedsTwoVotersAndFrequentPings() {
        Timing rare = new Timing(Duration.ofMillis(500), LEASE, GUARD, Duration.ZERO, 3);

        assertThatThrownBy(() -> Files.of(1, TIMING, "a", "b", "c").with(STORE))
                .hasMessage("a witness needs exactly two voters, not 3");
        assertThatThrownBy(() -> Files.of(1, rare, "a", "b").with(STORE)).hasMessageContaining("333 ms, not 500");
    }
}
