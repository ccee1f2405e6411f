package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.google.common.collect.ImmutableList;
import flip.lab.check.Hold;
import flip.lab.check.Violation;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Timing;
import flip.mutant.Mutant;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.Guard;
import flip.systems.catalog.Order;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.Verdict;
import flip.systems.event.Event;
import flip.systems.forecast.Forecaster;
import flip.systems.forecast.Observations;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** I22 and I23 in scenarios made by hand. The servers a and b carry one address beside a store, and a holds it. */
@Tag("slow")
class SimStatusTest {
    private static final Timing TIMING = Swarm.timing(250, 1000, 375, 5000, 3);
    private static final String SYSTEM = "lock";

    private static final class Stage {
        final SystemSpec spec;
        final SimFixture sim;
        final Cluster cluster;
        final StatusMonitor monitor;
        final OperatorPhase operator;
        final SimHost a;
        final SimHost b;

        Stage() {
            this(SimFixture.simConfig(2, 2, TIMING, "x").witnessedBy(SimWitness.STORE));
        }

        Stage(SimConfig plain) {
            SystemSpec first = plain.systems().get(0);
            spec = first.with(SimConfigs.health(false, FailbackPolicy.IMMEDIATE)
                    .withLinger(first.supervision().linger()));
            sim = SimFixture.with(plain.with(ImmutableList.of(spec)));
            cluster = sim.cluster();
            cluster.servesLeavers(false);
            monitor = monitor(cluster);
            operator = new OperatorPhase(cluster, monitor, cluster.simulation().random("operator"));
            a = sim.host("a");
            b = sim.host("b");
            sim.run(20_000);
        }

        /** Does something, and then lets so many seconds pass. */
        Stage then(int seconds, Consumer<Stage> action) {
            action.accept(this);
            sim.run(seconds * 1000L);
            return this;
        }

        void killService(SimHost host) {
            host.health().kill(SYSTEM, spec.supervision().health().get(0));
        }

        void give(Order order) {
            cluster.proposer().propose(a, draft -> draft.add(order));
        }

        /** Returns the metadata of an order that was given so long ago, and that has no time limit. */
        Order.Metadata givenAgo(Duration age) {
            return new Order.Metadata("operator", cluster.elapsed().minus(age).toMillis(), 0, "");
        }

        Order.Metadata limitedTo(Duration length) {
            Duration now = cluster.elapsed();
            return new Order.Metadata(
                    "operator", now.toMillis(), now.plus(length).toMillis(), "");
        }

        Verdict verdict() {
            return monitor.diagnosis(a).orElseThrow().verdict();
        }

        List<String> senders() {
            return mails().stream().map(it -> it.sender().value()).toList();
        }

        List<SimAlerts.Mail> mails() {
            return monitor.mailbox().delivered();
        }
    }

    private static StatusMonitor monitor(Cluster cluster) {
        return new StatusMonitor(
                cluster,
                () -> cluster.document(
                        cluster.checks().chosenViews().highest().orElseThrow().configVersion()));
    }

    /** The server a has the casting vote, so b cannot vote it down when its disk stops working. */
    private static Stage serviceDiesBesideAHungDisk() {
        return new Stage()
                .then(10, it -> it.b.crash())
                .then(1, it -> it.a.disk().stall(Duration.ofHours(1).toNanos()))
                .then(30, it -> it.b.start())
                .then(20, it -> it.killService(it.a));
    }

    private static Stage ownerCrashesWhileTheRelayIsAway() {
        return new Stage()
                .then(0, it -> it.monitor.mailbox().goAway(Duration.ofMinutes(2)))
                .then(10, it -> it.a.crash())
                .then(420, it -> it.a.start());
    }

    private static Stage ownerRestartsAtOnce() {
        return new Stage().then(20, it -> {
            it.a.crash();
            it.a.start();
        });
    }

    private static Stage witnessFailsBesideADeadStandby() {
        return new Stage().then(0, it -> {
            it.killService(it.b);
            it.operator.requireMail(Optional.of(it.b.id()));
            it.cluster.witness().cutAll(true);
            it.operator.requireMail(Optional.empty());
        });
    }

    private static Stage faultIsRepairedAfterARestart() {
        return new Stage()
                .then(40, it -> it.killService(it.b))
                .then(1, it -> it.b.crash())
                .then(0, it -> {
                    it.b.health().recoverAll();
                    it.b.start();
                    it.operator.requireHealthy();
                    it.operator.requireSilence();
                });
    }

    @Test
    void bothServersSayCriticalWhenNoViewCan() {
        Stage stage = serviceDiesBesideAHungDisk();

        assertThat(stage.cluster.holds().all()).extracting(Hold::server).containsExactly(stage.a.id());
        assertThat(stage.cluster.hosts())
                .extracting(it -> stage.monitor.diagnosis(it).orElseThrow().verdict())
                .containsExactly(Verdict.CRITICAL, Verdict.CRITICAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "ab"})
    void aServiceThatKeepsDyingGetsOneAlertAndOneAllClearFromEachServer(String servers) {
        Stage stage = new Stage();

        stage.operator.flapService(
                stage.spec,
                SimFixture.ids(servers).stream().map(stage.cluster::host).toList());

        assertThat(stage.senders()).containsExactlyInAnyOrder("a", "b", "a", "b");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 7})
    void anAliveThatFailsEverywhereIsCriticalThroughoutAndMailedOnceByEachServer(int servers) {
        Stage stage = new Stage(SimFixture.simConfig(servers, servers, TIMING, "x", "y"));

        new RestlessFaults(stage.cluster, stage.monitor, stage.cluster.hosts())
                .breakAliveEverywhere(new DatumName(SYSTEM, "x"));

        assertThat(stage.senders()).hasSize(servers).doesNotHaveDuplicates();
        assertThat(stage.verdict()).isEqualTo(Verdict.CRITICAL);
    }

    /** All exclusions can be over before any owner has lacked the group for long enough to name it. */
    @Test
    void aReplicaThatFailsEverywhereStaysCriticalWhileNoServerIsExcluded() {
        SimConfig plain = SimFixture.simConfig(3, 3, TIMING, "x");
        SystemSpec first = plain.systems().get(0);
        SystemSpec replicated = new SystemSpec(
                SYSTEM,
                SystemSpec.Kind.REPLICATE,
                first.groups(),
                first.servers(),
                first.steps(),
                SystemSpec.NoQuorumPolicy.FREEZE,
                first.conflict(),
                first.timeout(),
                2,
                Duration.ofMillis(77),
                Duration.ofMillis(300),
                first.handoverTimeout(),
                first.parallel(),
                first.supervision());
        Stage stage = new Stage(plain.with(ImmutableList.of(replicated)));

        for (SimHost host : stage.cluster.hosts()) {
            host.scripts().breakAlive(new DatumName(SYSTEM, "x"));
            host.deliver(new Event.Failed(SYSTEM, "x", Step.SCRIPTS, "broken"));
            stage.sim.run(300);
        }
        stage.sim.until(() -> stage.verdict() == Verdict.CRITICAL);

        for (int sample = 0; sample < 1000; sample++) {
            stage.sim.run(20);
            assertThat(stage.verdict()).as("at %s", stage.cluster.elapsed()).isEqualTo(Verdict.CRITICAL);
        }

        stage.then(20, it -> it.cluster.hosts().forEach(host -> host.scripts().repair()));
        assertThat(stage.verdict()).isEqualTo(Verdict.HEALTHY);
    }

    /** The clock of a sleeping machine stands still, so a downtime that includes the sleep is longer than it seems. */
    @Test
    void aDowntimeThatIncludesASleepIsNoUpperBound() {
        SimConfig plain = SimFixture.simConfig(3, 2, TIMING, "x");
        SystemSpec first = plain.systems().get(0);
        // With the policy "stop", the sleep would cost the address, which begins a downtime of its own.
        SystemSpec frozen =
                SimFixture.system(SYSTEM, SystemSpec.NoQuorumPolicy.FREEZE, first.servers(), first.groups());
        for (int beforeSleep = 0; beforeSleep <= 3000; beforeSleep += 200) {
            Stage stage = new Stage(plain.with(ImmutableList.of(frozen)));
            stage.killService(stage.a);
            stage.sim.run(beforeSleep);

            stage.a.sleep(Sleep.PAUSED, true);
            stage.sim.run(700);
            stage.a.resume();

            assertThatNoException().as("I28").isThrownBy(() -> stage.sim.run(20_000));
            assertThat(stage.b.node().orElseThrow().plan().ours()).hasSize(1);
        }
    }

    /** An owner that already acts on the next view lacks nothing, because that view has taken the address from it. */
    @Test
    void aServerThatIsOneViewBehindDoesNotTakeABrokenAddressForServed() {
        Stage stage = new Stage(SimFixture.simConfig(3, 3, TIMING, "x", "y"));
        new RestlessFaults(stage.cluster, stage.monitor, stage.cluster.hosts())
                .breakAliveEverywhere(new DatumName(SYSTEM, "x"));
        int lagging = 0;

        for (int millis = 0; millis < 200_000; millis++) {
            stage.sim.run(1);
            if (stage.cluster.hosts().stream()
                            .map(it -> it.node().orElseThrow().view().epoch())
                            .distinct()
                            .count()
                    > 1) {
                lagging++;
                assertThat(stage.cluster.hosts())
                        .allMatch(
                                it -> stage.monitor.diagnosis(it).orElseThrow().verdict() == Verdict.CRITICAL);
            }
        }

        assertThat(lagging).isPositive();
    }

    @Test
    void disablingABrokenAddressEndsItsRetriesAndItsAlarmUntilItIsEnabled() {
        Stage stage = new Stage(SimFixture.simConfig(3, 3, TIMING, "x", "y"));
        DatumName broken = new DatumName(SYSTEM, "x");
        new RestlessFaults(stage.cluster, stage.monitor, stage.cluster.hosts()).breakAliveEverywhere(broken);

        stage.give(Order.disable(SYSTEM, "x", stage.givenAgo(Duration.ZERO)));
        stage.sim.run(2_000);
        long disabledAt = stage.cluster.elapsed().toNanos();
        stage.sim.run(300_000);

        assertThat(stage.cluster.hosts()).allMatch(it -> it.scripts().failedAtNanos(broken) < disabledAt);
        assertThat(stage.monitor.diagnosis(stage.a).orElseThrow().verdict())
                .as(
                        "%s",
                        StatusMonitor.describe(stage.monitor.diagnosis(stage.a).orElseThrow()))
                .isEqualTo(Verdict.HEALTHY);
        assertThat(stage.senders())
                .as("an alert and an all-clear from each server")
                .hasSize(6);

        stage.cluster.hosts().forEach(it -> it.scripts().repair());
        stage.cluster.proposer().propose(stage.a, draft -> draft.removeIf(it -> it.kind() == Order.Kind.DISABLE));
        stage.sim.run(5_000);

        assertThat(stage.cluster.holds().of(broken)).singleElement().matches(Hold::isServing);
    }

    @Test
    void noForecastCallsAnAddressServedWhileItsAliveFailsEverywhere() {
        Stage stage = new Stage(SimFixture.simConfig(3, 3, TIMING, "x", "y"));
        DatumName broken = new DatumName(SYSTEM, "x");
        new RestlessFaults(stage.cluster, stage.monitor, stage.cluster.hosts()).breakAliveEverywhere(broken);

        for (int sample = 0; sample < 600; sample++) {
            stage.sim.run(500);
            for (SimHost host : stage.cluster.hosts()) {
                NodeStatus status = host.status().orElseThrow();
                Forecaster forecaster = new Forecaster(
                        stage.monitor.document(),
                        status.view(),
                        Observations.of(
                                status, stage.monitor.document().configuration().timing(), List.of()));
                assertThat(forecaster.ifFailed(Set.of()).unserved())
                        .as("%s at %s", host.id(), stage.cluster.elapsed())
                        .containsOnlyKeys(broken);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPauseWithATimeLimitHidesNoOutage(boolean isOwnerStopped) {
        Stage stage = new Stage().then(5, it -> it.give(Order.pause(it.limitedTo(Duration.ofHours(1)))));

        stage.then(60, isOwnerStopped ? it -> it.a.deliver(new Event.Leave()) : it -> it.killService(it.a));

        assertThat(stage.monitor.diagnosis(stage.b).orElseThrow().verdict()).isEqualTo(Verdict.CRITICAL);
        assertThat(stage.senders()).contains("b");
    }

    @Test
    void theDeadServiceOfADrainedServerIsMailedOnlyAfterTheUndrain() {
        Stage stage = new Stage()
                .then(5, it -> it.give(Order.drain("a", it.givenAgo(Duration.ZERO))))
                .then(700, it -> it.killService(it.a));
        assertThat(stage.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(stage.mails()).isEmpty();

        stage.then(40, it -> it.cluster.proposer().propose(it.a, draft -> draft.removeIf(Order::isWholeDrain)));

        assertThat(stage.senders()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aDrainExcusesNoLostCarrier() {
        Stage stage = new Stage()
                .then(5, it -> it.give(Order.drain("a", it.givenAgo(Duration.ZERO))))
                .then(60, it -> it.a.health().hostBecomes(SYSTEM, Fitness.UNFIT));

        assertThat(stage.senders()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void onlyAPauseWithoutATimeLimitIsMailed() {
        Stage stage = new Stage().then(120, it -> it.give(Order.pause(it.limitedTo(Duration.ofMinutes(10)))));
        assertThat(stage.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(stage.mails()).isEmpty();

        stage.then(40, it -> it.give(Order.pause(it.givenAgo(Duration.ZERO))));

        assertThat(stage.senders()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aDrainThatLeavesNoStandbyIsAnErrorAfterFourHours() {
        Stage stage = new Stage().then(50, it -> it.give(Order.drain("a", it.givenAgo(Duration.ofMinutes(239)))));
        assertThat(stage.verdict()).isEqualTo(Verdict.HEALTHY);

        stage.sim.run(50_000);

        assertThat(stage.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(stage.senders()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aDisableIsAnErrorAfterADayUnlessItHasATimeLimit() {
        Duration age = Duration.ofDays(1).minusMinutes(1);
        Stage stage = new Stage().then(50, it -> it.give(Order.disable(SYSTEM, "x", it.givenAgo(age))));
        assertThat(stage.verdict()).isEqualTo(Verdict.HEALTHY);

        stage.sim.run(50_000);

        assertThat(stage.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(stage.senders()).containsExactlyInAnyOrder("a", "b");

        Order.Metadata limited = new Order.Metadata("ann", -2 * age.toMillis(), age.toMillis(), "");
        stage.then(5, it -> it.give(Order.disable(SYSTEM, "x", limited)));

        assertThat(stage.verdict()).isEqualTo(Verdict.HEALTHY);
    }

    @Test
    void anOldDrainIsNoErrorIfItLeavesAStandbyOrHasATimeLimit() {
        Duration age = Duration.ofHours(5);
        Stage three = new Stage(SimFixture.simConfig(3, 3, TIMING, "x"))
                .then(5, it -> it.give(Order.drain("a", it.givenAgo(age))));
        Stage pair = new Stage()
                .then(
                        5,
                        it -> it.give(
                                Order.drain("a", new Order.Metadata("ann", -age.toMillis(), age.toMillis(), ""))));

        assertThat(List.of(three, pair)).allSatisfy(it -> {
            assertThat(it.monitor.document().revision().orders()).hasSize(1);
            assertThat(it.verdict()).isEqualTo(Verdict.HEALTHY);
        });
    }

    @Test
    void theMailOfAFailoverAlsoCountsForItsCause() {
        Stage crash = new Stage().then(120, it -> it.a.crash());
        Stage deadService = new Stage().then(120, it -> it.killService(it.a));

        assertThat(crash.senders()).containsExactly("b");
        assertThat(deadService.senders()).containsExactly("b", "a");
    }

    /** The owner a has {@code linger}, and connections that never end. */
    private static Stage withLinger(SimConfig plain) {
        SimConfig driven = SimFixture.driven(plain);
        SystemSpec spec = driven.systems().get(0);
        Stage stage = new Stage(
                driven.with(ImmutableList.of(spec.with(spec.supervision().withLinger(Duration.ofMinutes(2))))));
        stage.a.connections().makeEndless();
        return stage;
    }

    @Test
    void aServerThatFinishesItsConnectionsBeforeItStopsIsNoSpareVoter() {
        Stage stage = withLinger(SimFixture.simConfig(3, 3, TIMING, "10.0.0.50"));
        assertThat(stage.monitor.diagnosis(stage.b).orElseThrow().failuresTolerated())
                .isOne();

        stage.then(10, it -> it.a.deliver(new Event.Leave()));

        assertThat(stage.a.isRunning()).isTrue();
        assertThat(stage.monitor.diagnosis(stage.b).orElseThrow().failuresTolerated())
                .isZero();
    }

    @Test
    void aStopThatFinishesConnectionsForMinutesSendsNoMail() {
        Stage stage = withLinger(SimFixture.simConfig(2, 2, TIMING, "x").witnessedBy(SimWitness.STORE));

        stage.then(100, it -> it.a.deliver(new Event.Leave()));

        assertThat(stage.a.isRunning()).isTrue();
        assertThat(stage.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(stage.then(60, it -> {}).mails()).isEmpty();
    }

    @Test
    void withLingerAFailoverIsMailedOnceItsOldConnectionsAreDecided() {
        Stage stage = withLinger(SimFixture.simConfig(3, 2, TIMING, "10.0.0.50"));

        assertThat(stage.then(5, it -> it.a.crash()).mails()).isEmpty();

        assertThat(stage.then(4, it -> {}).senders()).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSuccessorThatRestartsOrStallsBeforeItsMailRaisesNoFalseAlarm(boolean restarts) {
        Stage stage = withLinger(SimFixture.simConfig(5, 2, TIMING, "10.0.0.50"));
        stage.then(5, it -> it.a.crash());

        if (restarts) {
            stage.b.crash();
            stage.b.start();
        } else {
            stage.then(4, it -> it.b.pause(true)).b.resume();
        }
        stage.sim.run(20_000);

        assertThat(stage.mails()).singleElement().satisfies(it -> {
            assertThat(it.movedSystems()).containsExactly(SYSTEM);
            assertThat(it.codes()).containsExactly(ProblemCode.SERVER_DOWN);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10})
    void eachServerMailsTheLossOfAddressesAndGuardedWorkersOnceWhenAllAreServed(int guardSeconds) {
        String[] data = IntStream.range(0, 12).mapToObj(it -> "d" + it).toArray(String[]::new);
        SimConfig plain = SimFixture.simConfig(4, 4, TIMING, data);
        SystemSpec addresses = plain.systems().get(0);
        SystemSpec workers = SimFixture.system(
                        "workers", SystemSpec.NoQuorumPolicy.STOP, addresses.servers(), addresses.groups())
                .with(new Guard(Duration.ofSeconds(guardSeconds), false));
        SimFixture sim = SimFixture.with(plain.with(ImmutableList.of(addresses, workers)));
        sim.run(30_000);
        StatusMonitor monitor = monitor(sim.cluster());
        sim.run(10_000);

        sim.host("a").crash();
        sim.run(120_000);

        assertThat(monitor.mailbox().delivered())
                .anyMatch(it -> it.movedSystems().equals(Set.of(SYSTEM, "workers")))
                .allSatisfy(it -> assertThat(it.codes()).containsExactly(ProblemCode.SERVER_DOWN))
                .extracting(it -> it.sender().value())
                .containsExactlyInAnyOrder("b", "c", "d");
    }

    @Test
    void aRebootSendsNoMail() {
        Stage stage =
                new Stage().then(120, it -> it.a.deliver(new Event.Leave())).then(120, it -> it.a.start());

        assertThat(stage.mails()).isEmpty();
    }

    @Test
    void aSiteThatStartsWithTheServerThatStoppedFirstSendsNoMail() {
        Stage stage = new Stage()
                .then(10, it -> it.a.deliver(new Event.Leave()))
                .then(10, it -> it.b.deliver(new Event.Leave()))
                .then(5, it -> {
                    // The store is slow enough for the server to suspect its peer first.
                    it.cluster.witness().cut(it.a.id(), true);
                    it.a.start();
                })
                .then(60, it -> it.cluster.witness().cut(it.a.id(), false));

        assertThat(stage.cluster.holds().all()).extracting(Hold::server).containsExactly(stage.a.id());
        assertThat(stage.mails()).isEmpty();
    }

    @Test
    void aNewPrimaryIsMailed() {
        SimConfig plain = SimFixture.simConfig(3, 2, TIMING, "x");
        SystemSpec spec = SimConfigs.withCheck(
                plain.systems().get(0).with(SimConfigs.health(false, FailbackPolicy.IMMEDIATE)), true, 0);
        SimFixture sim = SimFixture.with(plain.with(ImmutableList.of(spec)));
        Cluster cluster = sim.cluster();
        Consumer<String> promote = id -> cluster.hosts()
                .forEach(it -> it.health().repair(spec, it.id().value().equals(id)));
        promote.accept("a");
        sim.run(20_000);
        StatusMonitor monitor = monitor(cluster);
        sim.run(1000);

        promote.accept("nobody");
        sim.run(10_000);
        promote.accept("b");
        sim.run(120_000);

        assertThat(monitor.mailbox().delivered())
                .singleElement()
                .satisfies(it -> assertThat(it.movedSystems()).containsExactly(SYSTEM));
    }

    /** Found by seed 7000055. */
    @Test
    void aFailbackWhoseTargetFailsOnTheWayIsMailed() {
        SimFixture sim = SimFixture.with(SimFixture.simConfig(3, 3, TIMING, "x"));
        Cluster cluster = sim.cluster();
        cluster.servesLeavers(false);
        sim.run(20_000);
        SimHost preferred = cluster.host(cluster.holds().all().get(0).server());
        preferred.deliver(new Event.Leave());
        sim.run(20_000);
        StatusMonitor monitor = monitor(cluster);
        SimHost standIn = cluster.host(cluster.holds().all().get(0).server());
        preferred.start();
        sim.until(() -> cluster.holds().byServer(standIn.id()).isEmpty());

        preferred.crash();
        standIn.health().monitor().setCarrier(SYSTEM, false);
        sim.run(20_000);

        assertThat(monitor.mailbox().delivered())
                .anyMatch(it -> it.movedSystems().contains(SYSTEM));
    }

    /** Found by seed 1050200078. */
    @Test
    void aFailoverWhoseSuccessorIsStoppedDuringItsTakeoverIsMailed() {
        Stage stage = new Stage(SimFixture.simConfig(5, 3, TIMING, "x"));
        long slowNanos = Duration.ofSeconds(4).toNanos();
        stage.b.scripts().scriptBehavior(new ScriptBehavior(slowNanos, 1_000_000, 1_000_000, 0, 0, 0));
        stage.a.crash();
        stage.sim.until(() -> stage.b.scripts().isRunning(it -> it.verb() == Verb.ALIVE));

        stage.then(10, it -> it.b.deliver(new Event.Leave()));

        assertThat(stage.mails()).singleElement().satisfies(it -> {
            assertThat(it.sender().value()).isEqualTo("c");
            assertThat(it.movedSystems()).containsExactly(SYSTEM);
        });
    }

    /** A mistake in what flip says, the invariant that it breaks, and a scenario that passes without it. */
    private record Control(String mistake, String invariant, Mutant mutant, Mutant.Code<String> run) {
        @Override
        public String toString() {
            return mistake;
        }
    }

    static Stream<Control> controls() {
        String policy = "flip.systems.diagnosis.AlertPolicy";
        return Stream.of(
                new Control(
                        "only the view says whether an owner serves",
                        "I22",
                        Mutant.of(
                                "flip.systems.diagnosis.ServiceFaults",
                                ".flatMap(NodeStatus.ServerStatus::unagreed)",
                                ".flatMap(it -> it.unagreed().filter(any -> false))"),
                        () -> brokenBy(SimStatusTest::serviceDiesBesideAHungDisk)),
                new Control(
                        "a server that waits for nothing is called unhealthy",
                        "I22",
                        Mutant.of(
                                "flip.systems.diagnosis.ProblemFinder",
                                "} else if (health.fitness() != Fitness.FIT) {",
                                "} else {"),
                        () -> brokenBy(SimStatusTest::faultIsRepairedAfterARestart)),
                new Control(
                        "an alert that fails counts as sent",
                        "I23",
                        Mutant.of(
                                policy,
                                "public Duration failed(Moment now) {",
                                "public Duration failed(Moment now) { delivered(now);"),
                        () -> brokenBy(SimStatusTest::ownerCrashesWhileTheRelayIsAway)),
                new Control(
                        "a quick restart is taken for a clean stop",
                        "I23",
                        Mutant.of("flip.systems.failover.Departures", "|| hasRestarted(move, member)", "|| false"),
                        () -> brokenBy(SimStatusTest::ownerRestartsAtOnce)),
                new Control(
                        "a single move waits for others that do not exist",
                        "I23",
                        Mutant.of(policy, "if (deferred.isEmpty() ||", "if (true ||"),
                        () -> brokenBy(SimStatusTest::ownerRestartsAtOnce)),
                new Control(
                        "only the first fault is told",
                        "I23",
                        Mutant.of(
                                policy,
                                "if (hasSpread || !withoutSymptoms(errors).equals(withoutSymptoms(told))) {",
                                "if (told.isEmpty()) {"),
                        () -> brokenBy(SimStatusTest::witnessFailsBesideADeadStandby)),
                new Control(
                        "a restart forgets what was told",
                        "I23",
                        Mutant.of(policy, "this.self = self;", "this.self = self; memory = Memory.EMPTY;"),
                        () -> brokenBy(SimStatusTest::faultIsRepairedAfterARestart)),
                new Control(
                        "the all-clear is repeated",
                        "I23",
                        Mutant.of(
                                policy,
                                "return openSince.isEmpty() ?",
                                "return !toldAt.plus(Duration.ofSeconds(50)).isBefore(now) ?"),
                        () -> brokenBy(() -> new Stage().operator.requireSilence())));
    }

    private static String brokenBy(Runnable scenario) {
        try {
            scenario.run();
            return "";
        } catch (Violation violation) {
            return violation.invariant();
        }
    }

    @ParameterizedTest
    @MethodSource("controls")
    void eachScenarioPasses(Control control) {
        assertThat(control.run().get()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("controls")
    @Tag("extras")
    void aMistakeIsCaught(Control control) throws Exception {
        assertThat(control.mutant().run(control.run())).isEqualTo(control.invariant());
    }
}
