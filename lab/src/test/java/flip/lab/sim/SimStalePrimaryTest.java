package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.lab.check.Hold;
import flip.lab.check.Violation;
import flip.membership.protocol.View;
import flip.mutant.Mutant;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.placement.DocumentDraft;
import flip.systems.placement.Primaries;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** I26: an address follows a database on a and b. It begins on the primary a, and c is an arbiter. */
class SimStalePrimaryTest {
    private static final String SYSTEM = "lock";
    private static final long A_WHILE = 10_000;
    private static final long MATURE = 5000;

    /** Nearly the longest time for which a switchover may have two primaries. */
    private static final long SWITCHOVER = 10_000;

    /** Ways in which the real primary b is away for a while. */
    enum Absence {
        AGENT(it -> it.stage.host("b").crash(), it -> it.stage.host("b").start()),
        DATABASE(it -> it.stop("b"), it -> it.startPrimary("b")),
        PARTITION(it -> it.stage.part("b", "ac", true), it -> it.stage.part("b", "ac", false)),
        POWER_FAILURE(
                it -> {
                    it.stage.cluster().hosts().forEach(SimHost::crash);
                    it.stage.host("a").start();
                    it.stage.host("c").start();
                },
                it -> it.stage.host("b").start());

        @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
        private final Consumer<Databases> begin;

        @SuppressWarnings("ImmutableEnumChecker")
        private final Consumer<Databases> end;

        Absence(Consumer<Databases> begin, Consumer<Databases> end) {
            this.begin = begin;
            this.end = end;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aStalePrimaryGetsNothingWhileTheRealOneIsAway(Absence absence) {
        Databases all = Databases.withStalePrimary();

        absence.begin.accept(all);
        all.stage.run(A_WHILE);

        assertThat(all.holders()).isEmpty();
        absence.end.accept(all);
        all.awaitOn("b");
    }

    @Test
    void aFormerOwnerThatBootsWhileItsSuccessorIsAwayGetsNothing() {
        Databases all = new Databases().failOver();
        all.stage.host("b").crash();
        all.stage.run(A_WHILE);

        all.bootWithOldData("a");

        assertThat(all.holders()).isEmpty();
        all.stage.host("b").start();
        all.awaitOn("b");
    }

    @Test
    void aReplicaThatIsRestoredAsAPrimaryBesideTheOwnerGetsNothing() {
        Databases all = new Databases();
        all.stop("b");
        all.stage.run(A_WHILE);
        all.startPrimary("b");
        all.stage.run(A_WHILE);

        all.stop("a");
        all.stage.run(A_WHILE);

        assertThat(all.holders()).isEmpty();
    }

    @Test
    void aSwitchoverWithTwoPrimariesIsFollowedThereAndBack() {
        Databases all = new Databases();

        for (List<String> turn : List.of(List.of("a", "b"), List.of("b", "a"))) {
            all.startPrimary(turn.get(1));
            all.stage.run(SWITCHOVER);
            assertThat(all.holders()).containsExactly(turn.get(0));
            all.startReplica(turn.get(0));
            all.awaitOn(turn.get(1));
            all.stage.run(A_WHILE);
        }

        assertThat(Primaries.stale(all.spec, all.view())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aReplicaThatWasPromotedLongAgoGetsNothingWhileTheOwnerIsAway(Absence absence) {
        Databases all = new Databases();
        all.startPrimary("b");
        all.stage.run(A_WHILE);
        all.startReplica("a");
        all.awaitOn("b");
        all.stage.run(A_WHILE);
        all.startPrimary("a");
        all.stage.run(SWITCHOVER + 2000);

        absence.begin.accept(all);
        all.stage.run(A_WHILE);

        assertThat(all.holders()).isEmpty();
        absence.end.accept(all);
        all.awaitOn("b");
    }

    @Test
    void aMoveCompletesASwitchoverThatTookTooLong() {
        Databases all = new Databases();
        all.startPrimary("b");
        all.stage.run(2 * SWITCHOVER);
        all.startReplica("a");
        all.stage.run(A_WHILE);
        assertThat(all.holders()).isEmpty();

        all.moveTo("b");

        all.awaitOn("b");
        assertThat(Primaries.stale(all.spec, all.view())).isEmpty();
    }

    @Test
    void aStalePrimaryThatBecomesAReplicaOfNobodyKeepsItsMark() {
        Databases all = Databases.withStalePrimary();
        all.stop("b");
        all.stage.run(A_WHILE);

        all.startReplica("a");
        all.stage.run(A_WHILE);
        all.startPrimary("a");
        all.stage.run(A_WHILE);

        assertThat(all.holders()).isEmpty();
    }

    @Test
    void aStalePrimaryThatWasRebuiltAsAReplicaCanBePromoted() {
        Databases all = Databases.withStalePrimary();
        all.startReplica("a");
        all.stage.run(A_WHILE);

        all.stage.host("b").crash();
        all.stage.run(A_WHILE);
        all.startPrimary("a");

        all.awaitOn("a");
    }

    @Test
    void onlyAMoveThatIsOrderedLaterEndsTheMark() {
        Databases all = new Databases();
        all.moveTo("a");
        all.failOver().bootWithOldData("a");
        assertThat(all.holders()).containsExactly("b");

        all.moveTo("a");

        all.awaitOn("a");
        assertThat(Primaries.stale(all.spec, all.view())).containsExactlyElementsOf(SimFixture.ids("b"));
    }

    @Test
    void theAddressReturnsToAnOwnerWhoseDatabaseOrAgentHasRestarted() {
        Databases all = new Databases();

        all.stop("a");
        all.stage.run(A_WHILE);
        all.startPrimary("a");
        all.awaitOn("a");

        all.stage.cluster().hosts().forEach(SimHost::crash);
        all.stage.cluster().hosts().forEach(SimHost::start);
        all.awaitOn("a");
    }

    /** It waits only for one {@code ping_timeout}, in which it tells the voters its role and its health. */
    @Test
    void theOnlyPrimaryDoesNotWaitForMatureAfterARestart() {
        assertThat(millisAwayInARestart()).isBetween(1500L, 1600L);
    }

    @Test
    @Tag("slow")
    void aServerThatIsNotNeededWouldWaitForMature() {
        Mutant mutant = Mutant.of("flip.systems.Node", "if (plan.needs(self))", "if (false)");

        assertThat(mutant.run(SimStalePrimaryTest::millisAwayInARestart)).isGreaterThan(MATURE);
    }

    private static long millisAwayInARestart() {
        Databases all = new Databases(Databases::startReplica, MATURE);
        all.stage.cluster().restartsByItself(all.stage.host("a").id(), false);
        all.stage.host("a").deliver(new Event.Leave());
        all.stage.until(() -> !all.stage.host("a").isRunning());
        Duration stoppedAt = all.stage.cluster().elapsed();

        all.stage.host("a").start();
        all.awaitOn("a");
        return all.stage.cluster().elapsed().minus(stoppedAt).toMillis();
    }

    @Test
    void aReplicaThatWasPromotedDuringAPowerFailureGetsTheAddress() {
        Databases all = new Databases();
        all.stage.cluster().hosts().forEach(SimHost::crash);
        all.stop("b");
        all.stage.host("b").start();
        all.stage.host("c").start();
        all.stage.run(A_WHILE);

        all.startPrimary("b");

        all.awaitOn("b");
    }

    @Test
    void aRehearsalDuringAPauseLeavesTheOwnerItsAddress() {
        Databases all = new Databases();
        all.pause();

        all.stop("a");
        all.startPrimary("b");
        all.stage.run(A_WHILE);
        all.startReplica("b");
        all.stage.run(A_WHILE);
        all.startPrimary("a");
        all.stage.run(A_WHILE);
        all.resume();

        assertThat(all.holders()).containsExactly("a");
    }

    @Test
    void anOwnerThatWasReplacedDuringAPauseIsStaleAfterIt() {
        Databases all = new Databases();
        all.pause();
        all.stop("a");
        all.startPrimary("b");
        all.stage.run(A_WHILE);

        all.resume();

        all.awaitOn("b");
        assertThat(Primaries.stale(all.spec, all.view())).containsExactlyElementsOf(SimFixture.ids("a"));
    }

    /** With shared storage or DRBD, the service runs only on the primary, so no server is ever a live replica. */
    @Test
    void aColdStandbyFailsOverThereAndBack() {
        Databases all = new Databases(Databases::stop);

        for (List<String> turn : List.of(List.of("a", "b"), List.of("b", "a"), List.of("a", "b"))) {
            all.stop(turn.get(0));
            all.stage.run(A_WHILE);
            all.startPrimary(turn.get(1));
            all.stage.run(A_WHILE);

            assertThat(all.holders()).containsExactly(turn.get(1));
        }
    }

    @Test
    @Tag("slow")
    void theCheckerCatchesAPlanThatIgnoresTheMark() {
        Mutant mutant = Mutant.of("flip.systems.placement.Candidates", "&& !stale.contains(it)", "");

        assertThat(mutant.run(SimStalePrimaryTest::outcomeOfAnAbsence)).isEqualTo("I26");
    }

    @Test
    @Tag("slow")
    void aSingleRoundOfChecksWouldTakeTheEndOfACrashRecoveryForALiveReplica() {
        Mutant mutant = Mutant.of("flip.systems.health.ReplicaDetector", "ROUNDS = 2", "ROUNDS = 1");

        assertThat(mutant.run(SimStalePrimaryTest::outcomeOfAnAbsence)).isEqualTo("on [a]");
    }

    @Test
    @Tag("slow")
    void theCheckerCatchesAPlanThatIgnoresAnOverdueSwitchover() {
        Mutant mutant = Mutant.of("flip.systems.placement.StalePrimaries", "(isOverdue && ", "(false && ");

        assertThat(mutant.run(SimStalePrimaryTest::outcomeOfALongSwitchover)).isEqualTo("I26");
    }

    private static String outcomeOfALongSwitchover() {
        try {
            Databases all = new Databases();
            all.startPrimary("b");
            all.stage.run(2 * SWITCHOVER);
            all.stop("a");
            all.stage.run(A_WHILE);
            return "on " + all.holders();
        } catch (Violation violation) {
            return violation.invariant();
        }
    }

    /** Returns the invariant that breaks when b's database stops beside the stale a, or else who has the address. */
    private static String outcomeOfAnAbsence() {
        try {
            Databases all = Databases.withStalePrimary();
            all.stop("b");
            all.stage.run(A_WHILE);
            return "on " + all.holders();
        } catch (Violation violation) {
            return violation.invariant();
        }
    }

    /** The cluster, with what its operator can do to the databases. */
    private static final class Databases {
        private final SystemSpec spec;
        private final SimFixture stage;

        Databases() {
            this(Databases::startReplica);
        }

        Databases(BiConsumer<Databases, String> makeStandby) {
            this(makeStandby, 0);
        }

        Databases(BiConsumer<Databases, String> makeStandby, long matureMillis) {
            SimConfig plain = SimFixture.simConfig(3, 2, Swarm.timing(1000, 1500, 375, matureMillis, 3), "x");
            spec = SimConfigs.withCheck(
                    plain.systems().get(0).with(SimConfigs.health(false, FailbackPolicy.IMMEDIATE)), true, 0);
            stage = SimFixture.stopped(SimConfig.of(1, plain.timing(), plain.servers(), ImmutableList.of(spec)));
            for (String server : List.of("a", "b")) {
                stage.host(server).health().repair(spec, true);
                makeStandby.accept(this, server);
            }
            stage.cluster().hosts().forEach(SimHost::start);
            stage.run(A_WHILE);
            startPrimary("a");
            awaitOn("a");
        }

        static Databases withStalePrimary() {
            Databases all = new Databases().failOver();
            all.bootWithOldData("a");
            assertThat(all.holders()).containsExactly("b");
            return all;
        }

        /** The host a crashes, and b is promoted. */
        Databases failOver() {
            stage.host("a").crash();
            stage.run(A_WHILE);
            startPrimary("b");
            awaitOn("b");
            return this;
        }

        /** The agent starts during the crash recovery, and one try of the role check spans the end of that. */
        void bootWithOldData(String server) {
            stop(server);
            stage.host(server).start();
            stage.run(A_WHILE);
            setOrdinaryChecks(server, true);
            stage.run(SimHealthChecks.INTERVAL.toMillis());
            startPrimary(server);
            stage.run(A_WHILE);
        }

        void stop(String server) {
            setRoleCheck(server, false);
            setOrdinaryChecks(server, false);
        }

        void startPrimary(String server) {
            setRoleCheck(server, true);
            setOrdinaryChecks(server, true);
        }

        void startReplica(String server) {
            setRoleCheck(server, false);
            setOrdinaryChecks(server, true);
        }

        private void setRoleCheck(String server, boolean passes) {
            set(server, HealthCheck::role, passes);
        }

        private void setOrdinaryChecks(String server, boolean pass) {
            set(server, it -> !it.role(), pass);
        }

        private void set(String server, Predicate<HealthCheck> which, boolean pass) {
            SimHealthChecks service = stage.host(server).health();
            for (HealthCheck check : spec.supervision().health()) {
                if (which.test(check) && pass) {
                    service.recover(SYSTEM, check);
                } else if (which.test(check)) {
                    service.kill(SYSTEM, check);
                }
            }
        }

        void moveTo(String server) {
            order(it -> it.add(new Order(Order.Kind.MOVE, server, SYSTEM, "x", note())));
        }

        void pause() {
            order(it -> it.add(new Order(Order.Kind.PAUSE, "", "", "", note())));
        }

        void resume() {
            order(it -> it.removeIf(order -> order.kind() == Order.Kind.PAUSE));
        }

        private Order.Metadata note() {
            return new Order.Metadata("operator", stage.cluster().elapsed().toMillis(), 0, "");
        }

        private void order(UnaryOperator<DocumentDraft> change) {
            stage.cluster().proposer().propose(stage.host("c"), change);
            stage.run(A_WHILE);
        }

        void awaitOn(String server) {
            stage.until(() -> holders().equals(List.of(server)));
        }

        List<String> holders() {
            return stage.cluster().holds().of(new DatumName(SYSTEM, "x")).stream()
                    .map(Hold::server)
                    .map(Object::toString)
                    .toList();
        }

        View view() {
            return stage.cluster().checks().chosenViews().highest().orElseThrow();
        }
    }
}
