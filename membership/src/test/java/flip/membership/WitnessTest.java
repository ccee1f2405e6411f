package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Ownership;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pair with a store as its witness: the rows of the table in docs/internals/design.md, "A witness". */
final class WitnessTest {
    private static final Duration LEASE = Duration.ofSeconds(1);
    private static final Duration GUARD = Duration.ofMillis(375);
    private static final Duration CALM = Duration.ofSeconds(8);
    private static final Timing TIMING = new Timing(Duration.ofMillis(250), LEASE, GUARD, Duration.ZERO, 3);
    private static final Witness STORE = new Witness.Store(ImmutableList.of("store"));
    private static final ClusterConfig PAIR = Files.of(1, TIMING, "a", "b").with(STORE);

    private final MembershipCluster cluster = new MembershipCluster(PAIR, Rules.ALL);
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
        int before = store.claims();

        cluster.runFor(Duration.ofMinutes(1));

        assertThat(store.claims() - before).as("claims and tests").isBetween(12, 25);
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
