package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.lab.check.Availability;
import flip.lab.check.Hold;
import flip.lab.check.KnownOutage;
import flip.lab.check.Violation;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Header;
import flip.membership.protocol.Message;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.mutant.Mutant;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.election.ElectionLimits;
import flip.systems.event.Event;
import flip.systems.health.HoldDown;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** I21 in scenarios made by hand, with the default timings. The servers a and b carry one address, and a holds it. */
@Tag("slow")
public class SimAvailabilityTest {
    private static final Timing TIMING = Swarm.timing(250, 1000, 375, 5000, 3);
    private static final SimConfig WITH_ARBITER = SimFixture.driven(SimFixture.simConfig(3, 2, TIMING, "x"));
    private static final SimConfig PAIR = SimFixture.driven(SimFixture.simConfig(2, 2, TIMING, "x"));
    private static final SimConfig WITH_STORE = PAIR.witnessedBy(SimWitness.STORE);
    private static final SimConfig CHECKED_WITH_STORE =
            PAIR.with(withCheck(Fitness.UNFIT).systems()).witnessedBy(SimWitness.STORE);
    private static final String SYSTEM = "lock";
    private static final String CABLE_SYSTEM = "ip";
    private static final String PATH = "/db";

    enum ThirdVote {
        ARBITER,
        STORE,
        GATEWAY
    }

    /** Calm cluster that the checker watches. */
    private static final class Stage {
        final SimFixture sim;
        final Cluster cluster;
        final SimElections elections;
        final AvailabilityMonitor monitor;
        final SimHost a;
        final SimHost b;

        Stage(SimConfig config) {
            sim = SimFixture.with(config);
            cluster = sim.cluster();
            cluster.servesLeavers(false);
            elections = new SimElections(cluster, SimElections.MAX_GRANTS);
            monitor = new AvailabilityMonitor(cluster, Optional.of(elections));
            a = sim.host("a");
            b = sim.host("b");
            sim.run(10_000);
        }

        /** Does something, and then lets so many seconds pass. */
        Stage then(int seconds, Consumer<Stage> action) {
            action.accept(this);
            sim.run(seconds * 1000L);
            return this;
        }

        /** Servers that hold something. */
        List<String> servers() {
            return cluster.holds().all().stream().map(it -> it.server().value()).toList();
        }

        void stop(SimHost host) {
            host.deliver(new Event.Leave());
        }

        void isolate(SimHost host) {
            cluster.part(List.of(host.id()), cluster.servers(), true);
            cluster.witness().cut(host.id(), true);
        }

        void drain(SimHost host) {
            new DegradedPhase(cluster).drain(host);
        }

        SimProgram compete(SimHost host) {
            return elections
                    .startProgram(host)
                    .join(PATH, ElectionLimits.DEFAULT_TTL)
                    .program();
        }

        HealthCheck check() {
            return cluster.simConfig().systems().get(0).supervision().health().get(0);
        }

        void setCheck(SimHost host, boolean passes) {
            if (passes) {
                host.health().recover(SYSTEM, check());
            } else {
                host.health().fail(SYSTEM, check());
            }
        }

        void breakScripts(SimHost host) {
            host.scripts()
                    .scriptBehavior(
                            ScriptBehavior.good(TIMING.guard().toNanos()).withFaults(1, 0, 0));
        }

        void repairScripts(SimHost host) {
            host.scripts().scriptBehavior(ScriptBehavior.good(TIMING.guard().toNanos()));
        }
    }

    private static SimConfig changed(SimConfig config, UnaryOperator<SystemSpec> change) {
        return config.with(ImmutableList.of(change.apply(config.systems().get(0))));
    }

    /** One check, whose failure gives that fitness. */
    private static SimConfig withCheck(Fitness failure) {
        Supervision both = SimConfigs.health(false, FailbackPolicy.IMMEDIATE);
        return changed(
                WITH_ARBITER,
                spec -> spec.with(both.withHealth(both.health().stream()
                        .filter(it -> it.failure() == failure)
                        .collect(ImmutableList.toImmutableList()))));
    }

    private static Stage plainFault(ThirdVote vote, DegradedPhase.Trigger trigger) {
        return new Stage(
                        switch (vote) {
                            case ARBITER -> WITH_ARBITER;
                            case STORE -> WITH_STORE;
                            case GATEWAY -> PAIR.witnessedBy(SimWitness.GATEWAY);
                        })
                .then(10, it -> {
                    switch (trigger) {
                        case CRASH -> it.a.crash();
                        case ISOLATION -> it.isolate(it.a);
                        case STOP -> it.stop(it.a);
                        case DRAIN -> it.drain(it.a);
                    }
                });
    }

    @ParameterizedTest
    @EnumSource
    void aPlainFaultNeedsNoExcuseAndHasTwiceThePromisedTime(ThirdVote vote) {
        Duration promised = TIMING.longestBinding().plusNanos(2 * NetworkConditions.HEALTHY.roundTripNanos());
        for (DegradedPhase.Trigger trigger : DegradedPhase.Trigger.values()) {
            Stage stage = plainFault(vote, trigger);

            assertThat(stage.cluster.holds().byServer(stage.b.id())).hasSize(1);
            assertThat(stage.monitor.bound()).as("after %s", trigger).isEqualTo(promised.multipliedBy(2));
            assertThat(stage.monitor.summary().excused()).isEmpty();
            assertThat(stage.monitor.summary().judgedShare()).isGreaterThan(0.9);
        }
    }

    @Test
    void anAddressStaysWithADrainedLeaderUntilThatHasLeft() {
        assertMovedWithoutExcuse(
                new Stage(SimConfigs.following(WITH_ARBITER, PATH))
                        .then(5, it -> it.compete(it.a).stopTime(Duration.ofSeconds(8)))
                        .then(5, it -> it.compete(it.b))
                        .then(20, it -> it.drain(it.a)),
                "b");
    }

    /** Found by seed 887424782917. The server a coordinates the elections. */
    @Test
    void anAddressReturnsToALeaderThatResumesOnceTheCoordinatorGoesOn() {
        Stage stage = new Stage(SimConfigs.following(WITH_ARBITER, PATH)).then(20, it -> it.compete(it.b));
        SimElector coordinator = stage.elections.elector(stage.a).orElseThrow();
        coordinator.pause(true);
        stage.b.kill();
        stage.then(5, it -> it.b.start());
        assertThat(stage.servers()).isEmpty();

        stage.then(5, it -> coordinator.pause(false));

        assertMovedWithoutExcuse(stage, "b");
    }

    /** Found by seed 992000012 with a store, LINGER and ORDERS. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerThatAFailingReleaseKeepsDownLeadsOnlyAfterTheRepair(boolean isRecovered) {
        Stage stage = isRecovered ? releaseFailsAfterARecovery() : releaseFailsAfterAFence();
        stage.then(150, it -> it.compete(it.a));
        assertThat(stage.elections.candidates()).noneMatch(SimProgram.Entry::isSelected);

        stage.then(60, it -> it.a.scripts().repair());
        if (isRecovered) {
            // The agent has ended, in order to join the new cluster when systemd starts it again.
            stage.then(30, it -> it.a.start());
        }

        assertThat(stage.elections.candidates())
                .allMatch(SimProgram.Entry::isSelected)
                .hasSize(1);
    }

    @Test
    void aRestartOfAllAgentsBesideALostServerCostsOnlyMaxTtl() {
        Stage stage = new Stage(WITH_ARBITER)
                .then(5, it -> it.compete(it.a))
                .then(1, it -> it.cluster.hosts().forEach(SimHost::crash))
                .then(20, it -> List.of(it.a, it.b).forEach(SimHost::start));

        assertThat(stage.elections.candidates())
                .allMatch(SimProgram.Entry::isSelected)
                .hasSize(1);
    }

    @Test
    void aServerThatHasFlappedTakesOverFromADeadService() {
        assertMovedWithoutExcuse(flappedSixTimes().then(5, it -> it.setCheck(it.b, false)), "a");
    }

    @Test
    void aServerThatPausesGetsNothingBackUntilItIsMatureAgain() {
        Stage stage = pausingAgainAndAgain();
        assertThat(stage.cluster.holds().byServer(stage.b.id())).hasSize(1);

        stage.sim.run(3000);

        assertMovedWithoutExcuse(stage, "a");
    }

    @Test
    void aServerThatPausesStillTakesOverFromAFailedOwner() {
        assertMovedWithoutExcuse(pausingAgainAndAgain().then(1, it -> it.setCheck(it.b, false)), "a");
    }

    @Test
    void theFirstOfAPairToStopServesAlone() {
        assertThat(firstToStopReturns().servers()).containsExactly("a");
    }

    private static Stage firstToStopReturns() {
        return new Stage(WITH_STORE)
                .then(10, it -> it.stop(it.a))
                .then(10, it -> it.stop(it.b))
                .then(30, it -> it.a.start());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eitherServesAloneAfterBothHaveStoppedAtAboutTheSameTime(boolean isFirst) {
        for (int skewMillis : new int[] {0, 1, 2, 3, 4, 6, 8, 12, 20, 50}) {
            Stage stage = new Stage(WITH_STORE);
            stage.stop(stage.a);
            stage.sim.run(skewMillis);
            stage.then(5, it -> it.stop(it.b)).then(10, it -> (isFirst ? it.a : it.b).start());

            assertThat(stage.servers()).as("%d ms apart", skewMillis).containsExactly(isFirst ? "a" : "b");
        }
    }

    @Test
    void anOwnerThatStallsAndDiesLeavesTheWinToItsPeer() {
        for (int phaseMillis = 0; phaseMillis < 250; phaseMillis += 50) {
            assertMovedWithoutExcuse(ownerStallsAndDies(phaseMillis), "b");
        }
    }

    /** Each stall is longer than half a lease. After the last, the owner has just the time to ask the store. */
    private static Stage ownerStallsAndDies(int phaseMillis) {
        Stage stage = new Stage(WITH_STORE);
        stage.a.disk().latency(1000);
        stage.sim.run(5000 + phaseMillis);
        for (int left = 3; left > 0; left--) {
            stage.sim.run(100);
            stage.a.pause(true);
            stage.sim.run(TIMING.pingTimeout().toMillis() * 55 / 100);
            stage.a.resume();
        }
        stage.cluster.run(Duration.ofNanos(50_000));
        return stage.then(30, it -> it.a.crash());
    }

    @Test
    void anOwnerWithoutItsCableLeavesTheWinToItsPeer() {
        assertMovedWithoutExcuse(ownerLosesItsCable(), "b");
    }

    @Test
    void aServerWithoutItsCableTakesNoHandoff() {
        Stage stage = ownerLosesItsCable().then(20, it -> it.stop(it.b)).then(10, it -> it.b.start());

        assertThat(stage.servers()).containsExactly("b");
    }

    /** The store is on another network. */
    private static Stage ownerLosesItsCable() {
        return new Stage(WITH_STORE).then(5, it -> {}).then(30, it -> {
            it.a.health().monitor().pullCable(SYSTEM);
            it.sim.part("a", "b", true);
        });
    }

    @Test
    void theSurvivorServesAlthoughTheDirectCableHasDiedWithItsPeer() {
        Stage stage = new Stage(withSystemOnTheCable()).then(10, it -> {
            it.a.crash();
            it.b.health().monitor().pullCable(CABLE_SYSTEM);
        });

        assertThat(stage.cluster.holds().of(new DatumName(SYSTEM, "x")))
                .extracting(Hold::server)
                .containsExactly(stage.b.id());
    }

    @Test
    void anOwnerWithOneDeadCardLosesAgainstAHealthyPeer() {
        Stage stage = new Stage(withSystemOnTheCable()).then(5, it -> {}).then(30, it -> {
            it.a.health().monitor().pullCable(SYSTEM);
            it.sim.part("a", "b", true);
        });

        assertThat(stage.servers()).containsOnly("b");
    }

    private static SimConfig withSystemOnTheCable() {
        SystemSpec first = WITH_STORE.systems().get(0);
        return WITH_STORE.with(ImmutableList.of(SimConfigs.addresses(1, first.servers()), first));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void theLastServerToStopHandsOffAlthoughEachWriteTakesSeconds(int seconds) {
        assertThat(siteStopsOnSlowDisks(seconds).servers()).containsExactly("a");
    }

    /** Found by seed 796718334835. */
    @Test
    void aWinnerThatStopsOnASlowLinkStillGivesTheVoteBack() {
        assertThat(winnerStopsOnASlowLink().servers()).containsExactly("b");
    }

    @Test
    void aDiskThatHangsDoesNotHoldUpTheStopAndTheLogSaysWhatFollows() {
        Stage stage = new Stage(WITH_STORE)
                .then(10, it -> it.stop(it.a))
                .then(0, it -> it.b.disk().stall(Duration.ofHours(1).toNanos()))
                .then(7, it -> it.stop(it.b));

        assertThat(stage.b.isRunning()).isFalse();
        assertThat(stage.sim.lines()).anyMatch(it -> it.contains("so a cannot serve until this server is running"));
    }

    private static Stage siteStopsOnSlowDisks(int seconds) {
        return new Stage(WITH_STORE)
                .then(10, it -> it.stop(it.a))
                .then(12, it -> it.b.disk().latency(Duration.ofSeconds(seconds).toNanos()))
                .then(60, it -> it.stop(it.b))
                .then(30, it -> it.a.start());
    }

    @Test
    void besideTheGatewayTheAddressLeavesAnOwnerWhoseFirewallDropsEverything() {
        assertMovedWithoutExcuse(ownerDropsIpPackets(), "b");
    }

    @Test
    void aStandbyWithASlowDiskStillTakesOverFromAnOwnerBehindAFirewall() {
        Stage stage = new Stage(PAIR.witnessedBy(SimWitness.GATEWAY));
        stage.cluster.checks().disable();
        stage.then(25, it -> it.b.disk().latency(Duration.ofSeconds(1).toNanos()))
                .then(60, it -> {
                    it.sim.part("a", "b", true);
                    it.cluster.witness().dropIpPackets(it.a.id());
                });

        assertThat(stage.servers()).containsExactly("b");
    }

    private static Stage ownerDropsIpPackets() {
        Stage stage = new Stage(PAIR.witnessedBy(SimWitness.GATEWAY));
        stage.cluster.checks().disable(); // They do not hold beside the gateway.
        return stage.then(60, it -> {
            it.sim.part("a", "b", true);
            it.cluster.witness().dropIpPackets(it.a.id());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void aGatewayThatStopsAnsweringPingsOnlyDelaysTheSurvivor(String survivor) {
        Stage stage = new Stage(PAIR.witnessedBy(SimWitness.GATEWAY))
                .then(1, it -> it.cluster.witness().answersPings(false))
                .then(6, it -> (survivor.equals("a") ? it.b : it.a).crash());

        assertThat(stage.servers()).containsExactly(survivor);
    }

    @Test
    void besideAGatewayThatAnswersNoPingsTheOwnerOutlivesItsStandbyWithoutAGap() {
        Stage stage = new Stage(PAIR.witnessedBy(SimWitness.GATEWAY))
                .then(125, it -> it.cluster.witness().answersPings(false));
        long runs = stage.a.scripts().count();

        stage.then(10, it -> it.b.crash());

        assertThat(stage.a.scripts().count()).isEqualTo(runs);
    }

    @Test
    void aServerGoesOnAloneBesideAPeerThatCannotWrite() {
        Stage stage = new Stage(CHECKED_WITH_STORE)
                .then(25, it -> it.a.disk().stall(Duration.ofHours(1).toNanos()))
                .then(20, it -> it.setCheck(it.a, false));

        assertThat(stage.cluster.holds().byServer(stage.b.id())).hasSize(1);
    }

    private static Stage pausingAgainAndAgain() {
        Stage stage = new Stage(withCheck(Fitness.UNFIT));
        for (int left = 3; left > 0; left--) {
            stage.then(2, it -> it.a.pause(true)).then(3, it -> it.a.resume());
        }
        return stage;
    }

    private static void assertMovedWithoutExcuse(Stage stage, String owner) {
        assertThat(stage.cluster.holds().byServer(new ServerId(owner))).hasSize(1);
        assertThat(stage.monitor.summary().excused()).isEmpty();
    }

    @Test
    void anAddressLeavesADeadServiceHoweverOftenItHasMoved() {
        assertMovedWithoutExcuse(checkFailsWhereTheAddressIs(true), "b");
    }

    @Test
    void aNewAddressThatFailsIsTriedAgain() {
        Stage stage = new Stage(WITH_ARBITER).then(90, SimAvailabilityTest::addFailingAddress);

        assertThat(stage.servers()).containsExactly("a", "a");
        assertThat(stage.monitor.summary().excused()).isEmpty();
    }

    @Test
    void aReleaseThatFailsAtTheStartHoldsNoOtherAddressUpWhileAVoterIsAway() {
        Stage stage = new Stage(SimFixture.simConfig(3, 1, TIMING, "x", "y"))
                .then(10, it -> it.sim.host("c").crash())
                .then(30, it -> {
                    it.a.scripts().breakDown(it.cluster.holds().all().get(0).datumStep(), false);
                    it.a.kill();
                    it.a.start();
                });

        assertThat(stage.cluster.holds().of(new DatumName(SYSTEM, "y"))).hasSize(1);
        assertThat(stage.monitor.summary().excused()).isSubsetOf(KnownOutage.RELEASE_BACKOFF, KnownOutage.NO_QUORUM);
    }

    @Test
    void aReleaseThatFailsAtTheStartHoldsNoOtherAddressUpOnAServerWithTheCastingVote() {
        Stage stage = new Stage(SimFixture.simConfig(2, 1, TIMING, "x", "y").witnessedBy(SimWitness.STORE))
                .then(10, it -> it.b.crash())
                .then(30, it -> {
                    it.a.scripts().breakDown(it.cluster.holds().all().get(0).datumStep(), false);
                    it.a.kill();
                    it.a.start();
                });

        assertThat(stage.cluster.holds().of(new DatumName(SYSTEM, "y"))).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 1600, 5000})
    void anArbiterThatKeepsStallingVotesAfterThreeStalls(int stallMillis) {
        Stage stage = new Stage(WITH_ARBITER);
        SimHost arbiter = stage.sim.host("c");

        stage.a.crash();
        for (int left = 4; left > 0; left--) {
            arbiter.pause(true);
            stage.sim.run(stallMillis);
            arbiter.resume();
            stage.sim.run(100);
        }

        assertThat(stage.servers()).containsExactly("b");
    }

    @Test
    void besideTheGatewayAnAddressLeavesAnOwnerWhoseDiskAndServiceAreDead() {
        Stage stage = new Stage(PAIR.with(withCheck(Fitness.UNFIT).systems()).witnessedBy(SimWitness.GATEWAY))
                .then(10, it -> it.a.disk().stall(Duration.ofHours(1).toNanos()))
                .then(60, it -> it.setCheck(it.a, false));

        assertThat(stage.servers()).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void besideTheGatewayAServerThatReturnsLeavesTheCastingVoteToAPeerWithADeadDisk(String id) {
        Stage stage = new Stage(PAIR.witnessedBy(SimWitness.GATEWAY));
        SimHost holder = stage.sim.host(id);
        SimHost other = holder == stage.a ? stage.b : stage.a;
        stage.cluster.checks().disable(); // They do not hold beside the gateway.

        stage.then(10, it -> other.crash())
                .then(30, it -> holder.disk().stall(Duration.ofHours(1).toNanos()))
                .then(30, it -> other.start());
        assertThat(stage.servers()).containsExactly(id);

        stage.then(5, it -> holder.crash());
        assertThat(stage.servers()).containsExactly(other.id().value());
    }

    @Test
    void theRetryOfANewAddressIsNoOutageOfItsGroup() {
        Stage stage = new Stage(SimFixture.simConfig(3, 2, TIMING, "x"));
        addAddressThatKeepsFailing(stage, true, 20);
        long runs = stage.a.scripts().count();

        for (int second = 0; second < 90; second++) {
            failEachAlive(stage, true, 1);
            assertThat(stage.b.status().orElseThrow().systems().values())
                    .flatExtracting(it -> it.groups().values())
                    .allMatch(it -> it.outage() == NodeStatus.Outage.NONE);
        }
        assertThat(stage.a.scripts().count()).isGreaterThan(runs);
    }

    @Test
    void aNewAddressThatFailsIsNotTriedInALoop() {
        Stage stage = new Stage(changed(
                SimFixture.simConfig(3, 2, TIMING, "x"),
                it -> new SystemSpec(
                        it.name(),
                        it.kind(),
                        it.groups(),
                        it.servers(),
                        it.steps(),
                        it.policy(),
                        it.conflict(),
                        it.timeout(),
                        it.retries(),
                        it.retryDelay(),
                        Duration.ZERO,
                        it.handoverTimeout(),
                        it.parallel(),
                        it.supervision())));

        addAddressThatKeepsFailing(stage, false, 20);

        // Each try runs alive and down for the new address, and then alive again for the other one.
        assertThat(stage.a.scripts().count()).isBetween(4L, 66L);
    }

    private static void addAddressThatKeepsFailing(Stage stage, boolean hangs, int seconds) {
        stage.cluster.offer(stage.a, withSecondAddress(stage.cluster.simConfig()));
        failEachAlive(stage, hangs, seconds);
    }

    /**
     * Lets time pass, in which each try of an {@code alive} fails or hangs. The runs that follow it at once work: its
     * {@code down}, and the {@code alive} of the rest of its group.
     */
    private static void failEachAlive(Stage stage, boolean hangs, int seconds) {
        ScriptBehavior good = ScriptBehavior.good(TIMING.guard().toNanos());
        ScriptBehavior bad = hangs ? good.withFaults(0, 1, 0) : good.withFaults(1, 0, 0);
        for (int millis = 0; millis < seconds * 1000; millis++) {
            stage.a.scripts().scriptBehavior(stage.a.scripts().isRunning(_ -> true) ? good : bad);
            stage.sim.run(1);
        }
    }

    @Test
    void aServerThatWasNeverReachedIsSilentSinceTheStart() {
        Stage stage = new Stage(WITH_ARBITER).then(1, it -> it.cluster.hosts().forEach(SimHost::crash));
        stage.b.start();
        stage.sim.host("c").start();
        for (int left = 3; left > 0; left--) {
            stage.sim.run(100);
            stage.b.pause(true);
            stage.sim.run(600);
            stage.b.resume();
        }
        stage.sim.run(3000);

        assertThat(stage.sim.lines())
                .filteredOn(it -> it.contains("a is suspected"))
                .isNotEmpty()
                .allMatch(it -> it.matches(".* for \\d{1,4} ms.*"));
    }

    @Test
    void aMinorCheckThatHasLongFailedEndsNoHoldDown() {
        Stage stage =
                new Stage(changed(WITH_ARBITER, it -> it.with(SimConfigs.health(false, FailbackPolicy.IMMEDIATE))));
        HealthCheck minor = stage.cluster
                .simConfig()
                .systems()
                .get(0)
                .supervision()
                .health()
                .get(1);
        stage.then(400, it -> List.of(it.a, it.b).forEach(host -> host.health().kill(SYSTEM, minor)));

        List<String> before = List.of();
        for (int move = 0; move <= HoldDown.MAX_MOVES; move++) {
            before = stage.servers();
            SimHost owner = stage.sim.host(before.get(0));
            stage.setCheck(owner == stage.a ? stage.b : stage.a, true);
            stage.then(4, it -> it.setCheck(owner, false));
        }

        assertThat(stage.servers()).isEqualTo(before);
    }

    /** Scenario with an outage that only this entry of the list excuses. */
    private record StoredCase(KnownOutage excuse, int outageSeconds, Supplier<Stage> scenario) {
        @Override
        public String toString() {
            return excuse + " for " + outageSeconds + " s";
        }
    }

    /** The entries of the list that have a case here. */
    public static List<KnownOutage> coveredOutages() {
        return storedCases().map(StoredCase::excuse).toList();
    }

    static Stream<StoredCase> storedCases() {
        return Stream.of(
                new StoredCase(
                        KnownOutage.NO_QUORUM,
                        15,
                        () -> new Stage(WITH_ARBITER)
                                .then(10, it -> it.sim.host("c").crash())
                                .then(20, it -> it.b.crash())),
                new StoredCase(
                        KnownOutage.WINNER_LOST,
                        15,
                        () -> new Stage(WITH_STORE)
                                .then(10, it -> it.b.crash())
                                .then(10, it -> it.a.crash())
                                .then(20, it -> it.b.start())),
                new StoredCase(
                        KnownOutage.WINNER_HANGS,
                        15,
                        () -> new Stage(WITH_STORE)
                                .then(10, it -> it.b.crash())
                                .then(10, it -> it.a.pause(true))
                                .then(20, it -> it.b.start())),
                new StoredCase(
                        KnownOutage.WINNER_CANNOT_WRITE,
                        60,
                        () -> new Stage(CHECKED_WITH_STORE)
                                .then(10, it -> it.b.crash())
                                .then(
                                        1,
                                        it -> it.a.disk()
                                                .stall(Duration.ofHours(1).toNanos()))
                                .then(30, it -> it.b.start())
                                .then(90, it -> it.setCheck(it.a, false))),
                new StoredCase(
                        KnownOutage.WINNER_CUT_OFF,
                        15,
                        () -> new Stage(CHECKED_WITH_STORE)
                                .then(10, it -> it.sim.part("a", "b", true))
                                .then(20, it -> it.setCheck(it.a, false))),
                new StoredCase(
                        KnownOutage.HANDOFF_FAILS,
                        15,
                        () -> new Stage(WITH_STORE)
                                .then(10, it -> it.b.crash())
                                .then(0, it -> it.cluster.witness().cut(it.a.id(), true))
                                .then(20, it -> it.stop(it.a))
                                .then(20, it -> it.b.start())),
                new StoredCase(
                        KnownOutage.RECOVERY_UNCHECKED,
                        12,
                        () -> new Stage(WITH_STORE).then(10, it -> it.b.crash()).then(25, it -> {
                            it.cluster.witness().cut(it.a.id(), true);
                            it.cluster.witness().losesAnswers(true);
                            it.a.crash();
                            it.a.start();
                        })),
                new StoredCase(KnownOutage.YIELD_NOT_HEARD, 15, SimAvailabilityTest::yieldIsLost),
                new StoredCase(
                        KnownOutage.RELEASE_BACKOFF,
                        15,
                        () -> new Stage(SimFixture.simConfig(3, 1, TIMING, "x")).then(20, it -> {
                            it.breakScripts(it.a);
                            it.a.kill();
                            it.a.start();
                        })),
                new StoredCase(
                        KnownOutage.RELEASE_FAILS,
                        15,
                        () -> new Stage(WITH_ARBITER)
                                .then(0, it -> it.breakScripts(it.a))
                                .then(20, it -> it.drain(it.a))),
                new StoredCase(
                        KnownOutage.DISK_HANGS,
                        8,
                        () -> new Stage(withCheck(Fitness.UNFIT))
                                .then(
                                        10,
                                        it -> it.a.disk()
                                                .stall(Duration.ofHours(1).toNanos()))
                                .then(30, it -> it.setCheck(it.a, false))),
                new StoredCase(
                        KnownOutage.DISK_HANGS,
                        8,
                        () -> new Stage(CHECKED_WITH_STORE)
                                .then(
                                        10,
                                        it -> it.a.disk()
                                                .stall(Duration.ofHours(1).toNanos()))
                                .then(60, it -> it.setCheck(it.a, false))),
                new StoredCase(KnownOutage.SECOND_WINNER_LEFT_ALONE, 25, SimAvailabilityTest::secondWinnerIsLeftAlone),
                new StoredCase(KnownOutage.CONFIG_NOT_FETCHED, 25, SimAvailabilityTest::standbyMissesTheConfiguration),
                new StoredCase(
                        KnownOutage.ONE_WAY_LINKS,
                        25,
                        () -> new Stage(WITH_ARBITER).then(30, it -> {
                            it.cluster.cut(it.b.id(), it.a.id(), true);
                            it.cluster.cut(it.a.id(), it.sim.host("c").id(), true);
                        })),
                new StoredCase(
                        KnownOutage.RELAYED_PAIR,
                        25,
                        () -> new Stage(pairWithNonVoter())
                                .then(5, it -> it.cluster.cut(it.a.id(), it.b.id(), true))
                                .then(30, it -> it.setCheck(it.a, false))),
                new StoredCase(KnownOutage.RELEASE_FAILS_AFTER_FENCE, 25, SimAvailabilityTest::releaseFailsAfterAFence),
                new StoredCase(
                        KnownOutage.RELEASE_FAILS_AFTER_DRIVER_END,
                        25,
                        SimAvailabilityTest::releaseFailsAfterADriverEnd),
                new StoredCase(
                        KnownOutage.RELEASE_FAILS_AFTER_RECOVERY, 25, SimAvailabilityTest::releaseFailsAfterARecovery),
                new StoredCase(KnownOutage.HOLD_DOWN, 50, () -> checkFailsWhereTheAddressIs(false)),
                new StoredCase(KnownOutage.FLAP_DAMPING, 55, SimAvailabilityTest::standbyFlapsBesideADegradedOwner),
                new StoredCase(KnownOutage.RELEASE_BACKOFF, 15, SimAvailabilityTest::releaseFailsInQuickSuccession),
                new StoredCase(
                        KnownOutage.DISK_HANGS_OUTSIDE_SYSTEM, 8, SimAvailabilityTest::standbyReturnsBesideAHungDisk));
    }

    /** The server a yields to b, which hears nothing of it, and shuts down before it has asked the store. */
    private static Stage yieldIsLost() {
        Stage stage = new Stage(WITH_STORE);
        stage.cluster
                .network()
                .judge((from, to, message) -> message.header().flags().contains(Header.Flag.YIELDED)
                        ? Network.Delivery.DROP
                        : Network.Delivery.DELIVER);
        stage.stop(stage.a);
        stage.sim.run(100);
        return stage.then(10, it -> it.stop(it.b)).then(20, it -> it.a.start());
    }

    /** The standby recovers for the sixth time, when the owner has been degraded for 20 s. */
    private static Stage standbyFlapsBesideADegradedOwner() {
        Stage stage = new Stage(withCheck(Fitness.AVOIDED));
        for (int left = 5; left > 0; left--) {
            stage.then(2, it -> it.setCheck(it.b, false)).then(2, it -> it.setCheck(it.b, true));
        }
        return stage.then(2, it -> it.setCheck(it.b, false))
                .then(20, it -> it.setCheck(it.a, false))
                .then(70, it -> it.setCheck(it.b, true));
    }

    /** Each lost lease retries the broken script at once, so five failures and a pause of 16 s take only 6 s. */
    private static Stage releaseFailsInQuickSuccession() {
        Stage stage = new Stage(SimFixture.simConfig(3, 1, TIMING, "x"));
        // A helper would add retries of its own, and the pause would reach its upper limit.
        stage.a.failScriptHelper(false, Duration.ofHours(1).toNanos());
        stage.breakScripts(stage.a);
        for (int left = 4; left > 0; left--) {
            stage.sim.part("abc", "abc", true);
            stage.sim.run(1200);
            stage.sim.part("abc", "abc", false);
            stage.sim.run(400);
        }
        return stage.then(30, it -> it.repairScripts(it.a));
    }

    /** The server e carries no address. Its disk hangs while b is off, so b never sees the last view on that disk. */
    private static Stage standbyReturnsBesideAHungDisk() {
        return new Stage(SimFixture.simConfig(5, 2, TIMING, "x"))
                .then(10, it -> it.b.crash())
                .then(
                        10,
                        it -> it.sim.host("e").disk().stall(Duration.ofHours(1).toNanos()))
                .then(1, it -> it.stop(it.a))
                .then(30, it -> it.b.start());
    }

    private static Stage releaseFailsAfterAFence() {
        return new Stage(changed(
                        SimFixture.driven(SimFixture.simConfig(3, 2, TIMING, "x", "y")),
                        it -> SimConfigs.withFence(it, Duration.ofSeconds(5))))
                .then(10, it -> it.cluster.turnOff(it.b.id()))
                .then(30, it -> {
                    it.a.scripts().breakDown(it.cluster.holds().all().get(0).datumStep(), false);
                    it.a.kill();
                    it.a.drivers().all().forEach(Driver::kill);
                    it.a.start();
                });
    }

    /**
     * The server a holds two independent addresses when its driver ends, and can release only one of them. The store is
     * away, so b cannot go on alone.
     */
    private static Stage releaseFailsAfterADriverEnd() {
        return new Stage(SimFixture.driven(SimFixture.simConfig(2, 2, TIMING, "w", "x", "y", "z"))
                        .witnessedBy(SimWitness.STORE))
                .then(30, it -> {
                    it.a.scripts()
                            .breakDown(
                                    it.cluster
                                            .holds()
                                            .byServer(it.a.id())
                                            .get(0)
                                            .datumStep(),
                                    false);
                    it.cluster.witness().cut(it.b.id(), true);
                    it.a.drivers().all().forEach(Driver::isEnded);
                });
    }

    /** Only a can serve its two addresses. It returns after b has recovered alone, and can release only one of them. */
    private static Stage releaseFailsAfterARecovery() {
        return new Stage(SimFixture.simConfig(3, 1, TIMING, "x", "y"))
                .then(10, it -> {
                    it.a.scripts().breakDown(it.cluster.holds().all().get(0).datumStep(), false);
                    it.a.kill();
                    it.sim.host("c").crash();
                })
                .then(
                        10,
                        it -> it.b.deliver(new Event.Recover(
                                ImmutableSortedSet.of(
                                        it.a.id(), it.sim.host("c").id()),
                                0)))
                .then(10, it -> it.b.start())
                .then(30, it -> it.a.start());
    }

    private static SimConfig pairWithNonVoter() {
        ImmutableList<Server> servers = ImmutableList.<Server>builder()
                .addAll(PAIR.servers())
                .add(new Server(new ServerId("x"), "10.0.0.9", 2200, 1, false))
                .build();
        return SimConfig.of(1, TIMING, servers, withCheck(Fitness.UNFIT).systems())
                .witnessedBy(SimWitness.STORE);
    }

    private static Stage secondWinnerIsLeftAlone() {
        Stage stage = new Stage(PAIR.witnessedBy(SimWitness.GATEWAY));
        stage.cluster.checks().disable();
        stage.then(5, it -> it.b.crash())
                .then(0, it -> it.a.crash())
                .then(5, it -> it.b.start())
                .then(5, it -> it.a.start());
        return stage.then(0, it -> it.b.crash()).then(30, it -> it.a.start());
    }

    /** The server b returns and learns that a has changed the configuration, but never receives the text. */
    private static Stage standbyMissesTheConfiguration() {
        Stage stage = new Stage(WITH_STORE)
                .then(10, it -> it.b.crash())
                .then(5, it -> it.cluster.offer(it.a, withSecondAddress(WITH_STORE)));
        stage.cluster
                .network()
                .judge((from, to, message) -> message.body() instanceof Message.ConfigurationOffered
                        ? Network.Delivery.DROP
                        : Network.Delivery.DELIVER);
        stage.b.start();
        long epoch = stage.a.disk().persistentState().orElseThrow().knownView().epoch();
        stage.sim.until(
                () -> stage.b.disk().persistentState().orElseThrow().knownView().epoch() >= epoch);
        stage.sim.part("a", "b", true);
        return stage.then(5, it -> {}).then(40, it -> it.stop(it.a));
    }

    /**
     * The server a has the casting vote, and stops just after b has returned over a link with a round trip of 2.8 s.
     */
    private static Stage winnerStopsOnASlowLink() {
        Timing timing = Swarm.timing(2000, 6750, 1125, 3000, 0);
        Stage stage = new Stage(SimFixture.driven(SimFixture.simConfig(2, 2, timing, "x"))
                        .witnessedBy(SimWitness.STORE))
                .then(30, it -> it.b.crash());
        stage.cluster.network().networkConditions(new NetworkConditions(1_400_000_000, 50_000, 0, 0, 0, 0));
        return stage.then(14, it -> it.b.start()).then(120, it -> it.stop(it.a));
    }

    private static void addFailingAddress(Stage stage) {
        stage.breakScripts(stage.a);
        stage.cluster.offer(stage.a, withSecondAddress(WITH_ARBITER));
        stage.sim.until(() -> stage.cluster.holds().all().size() == 2);
        stage.repairScripts(stage.a);
    }

    private static SimConfig withSecondAddress(SimConfig config) {
        DataGroup grown = new DataGroup(
                "x", ImmutableList.of(SimConfigCodec.datum("x"), SimConfigCodec.datum("y")), ImmutableList.of());
        return changed(config, it -> it.with(ImmutableList.of(grown)));
    }

    private static Stage flappedSixTimes() {
        Stage stage = new Stage(withCheck(Fitness.AVOIDED));
        for (int left = 6; left > 0; left--) {
            stage.then(1, it -> it.setCheck(it.a, false)).then(1, it -> it.setCheck(it.a, true));
        }
        return stage;
    }

    private static Stage checkFailsWhereTheAddressIs(boolean isDead) {
        Stage stage = new Stage(withCheck(Fitness.UNFIT));
        for (int move = 0; move <= HoldDown.MAX_MOVES; move++) {
            SimHost owner = move % 2 == 0 ? stage.a : stage.b;
            stage.setCheck(owner == stage.a ? stage.b : stage.a, true);
            if (isDead) {
                owner.health().kill(SYSTEM, stage.check());
            } else {
                stage.setCheck(owner, false);
            }
            stage.sim.run(move < HoldDown.MAX_MOVES ? 4_000 : 80_000);
        }
        return stage;
    }

    /** When the case of a fault fails because flip now serves, delete the entry, and keep the scenario as a test. */
    @ParameterizedTest
    @MethodSource("storedCases")
    void aListedOutageStillHappens(StoredCase stored) {
        Availability.Summary summary = stored.scenario().get().monitor.summary();

        assertThat(summary.excused()).contains(stored.excuse());
        assertThat(summary.longestOutage()).isGreaterThan(Duration.ofSeconds(stored.outageSeconds()));
    }

    /** A mistake that only delays or withholds service, and a run that returns the invariant which it breaks. */
    private record Control(String mistake, Mutant mutant, Mutant.Code<String> run) {
        @Override
        public String toString() {
            return mistake;
        }
    }

    static Stream<Control> controls() {
        return Stream.of(
                new Control(
                        "voters wait two seconds too long",
                        Mutant.of(
                                "flip.membership.lease.LeaseGrantor",
                                "Moment.NEVER).since(now);",
                                "Moment.NEVER).since(now).plusSeconds(2);"),
                        () -> brokenBy(() -> plainFault(ThirdVote.ARBITER, DegradedPhase.Trigger.CRASH))),
                new Control(
                        "the standby of a pair asks the witness late",
                        Mutant.of(
                                "flip.membership.witness.GatewayProtocol",
                                "lease.dividedBy(2) : lease;",
                                "lease.dividedBy(2) : lease.multipliedBy(4);"),
                        () -> brokenBy(() -> plainFault(ThirdVote.GATEWAY, DegradedPhase.Trigger.CRASH))),
                new Control(
                        "a winner keeps the casting vote when its peer is back",
                        Mutant.of(
                                "flip.membership.witness.CastingVote",
                                "(pair.claim() != Claim.NONE || pair.outcome() != Outcome.OPEN || tester.hasWinnerChanged())",
                                "false"),
                        () -> brokenBy(() -> new Stage(WITH_STORE)
                                .then(10, it -> it.b.crash())
                                .then(20, it -> it.b.start())
                                .then(10, it -> it.a.pause(true)))),
                new Control(
                        "a winner that stops alone keeps the casting vote",
                        Mutant.of("flip.membership.witness.StoreProtocol", "handoff.test(now, output);", ""),
                        () -> brokenBy(SimAvailabilityTest::firstToStopReturns)),
                new Control(
                        "a server does not look for the handoff record",
                        Mutant.of("flip.membership.witness.StoreProtocol", "handoff.read(now, output);", ""),
                        () -> brokenBy(SimAvailabilityTest::firstToStopReturns)),
                new Control(
                        "a server takes its own pause for the silence of its peer",
                        Mutant.of("flip.membership.Membership", "castingVote.resumed(now, lastEventAt, due);", ""),
                        () -> brokenBy(() -> ownerStallsAndDies(0))),
                new Control(
                        "a server without a carrier claims before its peer",
                        Mutant.of("flip.membership.witness.Pair", "carrier = present;", ""),
                        () -> brokenBy(SimAvailabilityTest::ownerLosesItsCable)),
                new Control(
                        "the lock of a lost leader stays reserved for twice its ttl",
                        Mutant.of(
                                "flip.systems.election.ElectionLimits", "ttl.plus(ttl.dividedBy(50))", "ttl.plus(ttl)"),
                        () -> brokenBy(() -> new Stage(WITH_ARBITER)
                                .then(15, it -> it.compete(it.a))
                                .then(5, it -> it.compete(it.b))
                                .then(30, it -> it.a.crash()))),
                new Control(
                        "flap damping keeps an address on a degraded owner for longer than a minute",
                        Mutant.of(
                                "flip.systems.health.LocalFitness", "Duration.ofMinutes(1)", "Duration.ofSeconds(66)"),
                        () -> brokenBy(SimAvailabilityTest::standbyFlapsBesideADegradedOwner)),
                new Control(
                        "the pauses after a failed down are twice as long",
                        Mutant.of("flip.systems.catalog.Backoff", "Duration.ofSeconds(1)", "Duration.ofSeconds(2)"),
                        () -> brokenBy(SimAvailabilityTest::releaseFailsInQuickSuccession)),
                new Control(
                        "a server whose disk hangs gives way late",
                        Mutant.of("flip.membership.ViewLag", "Duration.ofSeconds(10)", "Duration.ofSeconds(19)"),
                        () -> brokenBy(SimAvailabilityTest::standbyReturnsBesideAHungDisk)),
                new Control(
                        "an address does not follow its leader",
                        Mutant.of(
                                "flip.systems.reconciler.Acquirer",
                                "&& hasRole(placed.spec())",
                                "&& !placed.spec().isFollower()"),
                        () -> brokenBy(() ->
                                new Stage(SimConfigs.following(WITH_ARBITER, PATH)).then(10, it -> it.compete(it.a)))));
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
    @Tag("extras")
    void aMistakeThatOnlyCostsTimeIsCaught(Control control) throws Exception {
        assertThat(control.run().get()).isEmpty();
        assertThat(control.mutant().run(control.run())).isEqualTo("I21");
    }
}
