package flip.systems.reconciler;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Program;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A group with a driver, scripts and a job. */
class StepsTest {
    private final ReconcilerFixture stage = ReconcilerFixture.of("a");

    private static ClusterSpec config(long version, String owner, String... data) {
        return config(version, owner, List.of(Given.group("db", data)));
    }

    private static ClusterSpec config(long version, String owner, List<DataGroup> groups) {
        SystemSpec spec = Given.spec(SystemSpec.Kind.SHARD, List.of(owner), groups);
        return Given.clusterSpec(
                version,
                List.of(Given.server("a"), Given.server("b")),
                Given.withSteps(
                        Given.parallel(Given.stopping(spec), 8),
                        new ResourceAgent.Driver("ip_driver"),
                        new ResourceAgent.Scripts("promote", "demote"),
                        new ResourceAgent.Driver(ResourceAgent.JOBS)));
    }

    private void install(long epoch, String owner, String... data) {
        install(epoch, config(epoch, owner, data));
    }

    private void install(long epoch, ClusterSpec config) {
        stage.namesSteps = true;
        stage.says("b", epoch);
        stage.installs(Given.view(epoch, config, "a", "b"), config);
    }

    private void acquire(String... steps) {
        install(1, "a", "1", "2");
        stage.reconcile();
        List.of(steps).forEach(stage::acquires);
    }

    private void acquireAll() {
        acquire("1 DRIVER", "2 DRIVER", "1 SCRIPTS", "2 SCRIPTS", "1 JOB");
    }

    private static List<String> runs(List<String> actions) {
        return actions.stream()
                .filter(it -> it.matches("(alive|down|cancel) .*"))
                .toList();
    }

    @Test
    void allAddressesComeFirstAndTheGroupHasOneJob() {
        install(1, "a", "1", "2");

        assertThat(runs(stage.reconcile())).containsExactly("alive 1 DRIVER", "alive 2 DRIVER");
        assertThat(runs(stage.acquires("1 DRIVER"))).isEmpty();
        assertThat(runs(stage.acquires("2 DRIVER"))).containsExactly("alive 1 SCRIPTS");
        assertThat(runs(stage.acquires("1 SCRIPTS"))).containsExactly("alive 2 SCRIPTS");
        assertThat(runs(stage.acquires("2 SCRIPTS"))).containsExactly("alive 1 JOB");
        assertThat(stage.state("2")).isEqualTo(HoldingState.ACQUIRING);
        assertThat(runs(stage.acquires("1 JOB"))).isEmpty();
        assertThat(stage.state("2")).isEqualTo(HoldingState.ALIVE);
    }

    @Test
    void aMoveReleasesInReverseAndSettlesLast() {
        acquireAll();
        install(2, "b", "1", "2");

        assertThat(runs(stage.reconcile())).containsExactly("down 1 JOB");
        assertThat(runs(stage.releases("1 JOB"))).containsExactly("down 1 SCRIPTS", "down 2 SCRIPTS");
        assertThat(stage.lastRun.environment()).containsEntry("FLIP_REASON", "moved");
        assertThat(runs(stage.releases("1 SCRIPTS"))).isEmpty();
        assertThat(runs(stage.releases("2 SCRIPTS"))).containsExactly("down 1 DRIVER", "down 2 DRIVER");
        assertThat(stage.releases("1 DRIVER")).isEmpty();
        assertThat(stage.releases("2 DRIVER")).containsExactly("settle 2");
    }

    /** I30: a job is gone once it has been killed, but a unit may have left a container or a mount. */
    @Test
    void aUnitWhoseStopFailsBlocksTheTakeover() {
        SystemSpec spec = Given.withSteps(
                        Given.stopping(
                                Given.spec(SystemSpec.Kind.SHARD, List.of("a", "b"), List.of(Given.group("db", "1")))),
                        new ResourceAgent.Driver(ResourceAgent.JOBS))
                .with(Supervision.NONE.withJob(
                        new Supervision.Job(Program.NONE, "always", Optional.of("app.service"))));
        ReconcilerFixture restarted =
                new ReconcilerFixture("a", Given.clusterSpec(1, List.of(Given.server("a"), Given.server("b")), spec));
        assertThat(restarted.reconcile()).contains("down 1");

        restarted.failsToRelease("1");

        assertThat(restarted.reconciler.unreleased().isEmpty()).isFalse();
    }

    /** An address of this owner, which has the unit too if there is one. */
    private static ClusterSpec address(long version, String owner, Optional<String> unit) {
        SystemSpec spec = Given.withSteps(
                Given.spec(SystemSpec.Kind.SHARD, List.of("a", "b"), List.of(Given.preferring("1", owner))),
                Stream.concat(Stream.of("ip_driver"), unit.map(_ -> ResourceAgent.JOBS).stream())
                        .map(ResourceAgent.Driver::new)
                        .toArray(ResourceAgent[]::new));
        return Given.clusterSpec(
                version,
                List.of(Given.server("a"), Given.server("b")),
                spec.with(Supervision.NONE.withJob(new Supervision.Job(Program.NONE, "always", unit))));
    }

    @Test
    void aStandbyStopsItsCopyOfAnAddedUnitBeforeItSettles() {
        install(1, address(1, "b", Optional.empty()));
        stage.reconcile();

        install(2, address(2, "b", Optional.of("app.service")));

        assertThat(stage.reconcile()).contains("down 1 JOB").doesNotContain("settle 2");
    }

    @Test
    void aFormerOwnerStopsItsCopyOfAUnitThatIsAddedInTheMoveBeforeItSettles() {
        install(1, address(1, "a", Optional.empty()));
        stage.reconcile();
        stage.acquires("1 DRIVER");

        install(2, address(2, "b", Optional.of("app.service")));

        assertThat(runs(stage.reconcile())).containsExactly("down 1 DRIVER", "down 1 JOB");
        assertThat(stage.releases("1 DRIVER")).doesNotContain("settle 2");
        assertThat(stage.releases("1 JOB")).contains("settle 2");
    }

    @Test
    void aFormerOwnerStopsBothUnitsIfTheMoveReplacesOne() {
        install(1, address(1, "a", Optional.of("old.service")));
        stage.reconcile();
        stage.acquires("1 DRIVER");
        stage.acquires("1 JOB");

        install(2, address(2, "b", Optional.of("app.service")));

        assertThat(runs(stage.reconcile())).containsExactly("down 1 JOB");
        assertThat(stage.lastRun.unit()).contains("old.service");
        assertThat(runs(stage.releases("1 JOB"))).containsExactly("down 1 JOB");
        assertThat(stage.lastRun.unit()).contains("app.service");
        assertThat(runs(stage.releases("1 JOB"))).containsExactly("down 1 DRIVER");
        assertThat(stage.releases("1 DRIVER")).contains("settle 2");
    }

    @Test
    void anOwnerThatLosesTheAddressBeforeItHasAdoptedTheUnitStopsItsCopy() {
        install(1, address(1, "a", Optional.empty()));
        stage.reconcile();
        stage.acquires("1 DRIVER");
        install(2, address(2, "a", Optional.of("app.service")));
        stage.reconcile();

        install(3, address(3, "b", Optional.of("app.service")));

        assertThat(runs(stage.reconcile())).containsExactly("down 1 JOB");
        assertThat(stage.releases("1 DRIVER")).doesNotContain("settle 3");
        assertThat(stage.releases("1 JOB")).contains("settle 3");
    }

    @Test
    void aUnitThatWasAdoptedAndReleasedIsNotStoppedAgainInAMove() {
        install(1, address(1, "a", Optional.empty()));
        stage.reconcile();
        stage.acquires("1 DRIVER");
        install(2, address(2, "a", Optional.of("app.service")));
        stage.reconcile();
        stage.releases("1 DRIVER");
        stage.acquires("1 DRIVER");
        stage.acquires("1 JOB");
        stage.reconciler.reported(stage.now(), new Event.Failed("ip", "1", Step.JOB, "it has crashed"));
        stage.reconcile();
        stage.leasedUntil(stage.now());
        stage.releases("1 JOB");

        install(3, address(3, "b", Optional.of("app.service")));

        assertThat(runs(stage.reconcile())).doesNotContain("down 1 JOB");
    }

    @Test
    void theOwnerStartsAnAddedUnitOnlyOnceTheStandbyHasSettled() {
        install(1, address(1, "a", Optional.empty()));
        stage.reconcile();
        stage.acquires("1 DRIVER");

        ClusterSpec added = address(2, "a", Optional.of("app.service"));
        stage.installs(Given.view(2, added, "a", "b"), added);
        stage.reconcile();

        assertThat(runs(stage.releases("1 DRIVER"))).isEmpty();
        stage.says("b", 2);
        assertThat(runs(stage.reconcile())).containsExactly("alive 1 DRIVER");
    }

    @ParameterizedTest
    @CsvSource({"AVOIDED, moved", "UNFIT, unfit"})
    void onlyAnUnfitServerReleasesAsUnfit(Fitness fitness, String reason) {
        acquireAll();
        ClusterSpec config = config(2, "b", "1", "2");
        ServerConditions conditions = new ServerConditions(
                ImmutableSortedMap.of("ip", HealthCondition.of(fitness, "a check")),
                ImmutableSortedSet.of(),
                ImmutableSortedSet.of());

        stage.installs(
                Given.view(2, config, "a", "b").with(ImmutableSortedSet.of(), Map.of(new ServerId("a"), conditions)),
                config);
        stage.reconcile();
        stage.releases("1 JOB");

        assertThat(stage.lastRun.environment()).containsEntry("FLIP_REASON", reason);
    }

    @Test
    void allStepsEndSideBySideWithTheLease() {
        acquireAll();
        stage.leasedUntil(Given.at(0));

        assertThat(runs(stage.reconcile()))
                .containsExactly("down 1 DRIVER", "down 1 SCRIPTS", "down 1 JOB", "down 2 DRIVER", "down 2 SCRIPTS");
        assertThat(stage.lastRun.environment()).containsEntry("FLIP_REASON", "cut_off");
    }

    @Test
    void aSlowDownKeepsNoAddressBeyondTheLease() {
        acquireAll();
        install(2, "b", "1", "2");
        stage.reconcile();
        stage.releases("1 JOB");
        stage.leasedUntil(Given.at(0));

        assertThat(runs(stage.reconcile())).containsExactly("down 1 DRIVER", "down 2 DRIVER");
    }

    @Test
    void aSlowAliveKeepsNoAddressBeyondTheLease() {
        acquire("1 DRIVER", "2 DRIVER");
        stage.leasedUntil(Given.at(0));

        assertThat(runs(stage.reconcile())).containsExactly("cancel 1 SCRIPTS", "down 1 DRIVER", "down 2 DRIVER");
        assertThat(runs(stage.isCancelled("1 SCRIPTS"))).containsExactly("down 1 SCRIPTS");
    }

    @Test
    void aFailedScriptIsRepeatedWhileTheAddressesStay() {
        acquire("1 DRIVER", "2 DRIVER");

        assertThat(runs(stage.failsToAcquire("1 SCRIPTS"))).containsExactly("down 1 SCRIPTS");
        assertThat(stage.lastRun.environment()).containsEntry("FLIP_REASON", "failed");
        assertThat(runs(stage.releases("1 SCRIPTS"))).isEmpty();
        stage.passes(Duration.ofSeconds(5));
        assertThat(runs(stage.reconcile())).containsExactly("alive 1 SCRIPTS");
    }

    @Test
    void aJobRestartsAlone() {
        acquireAll();
        stage.reconciler.reported(stage.now(), new Event.Failed("ip", "1", Step.JOB, "why"));

        assertThat(runs(stage.reconcile())).containsExactly("down 1 JOB");
        assertThat(runs(stage.releases("1 JOB"))).containsExactly("alive 1 JOB");
    }

    @Test
    void aFailedCheckRepeatsAliveWithoutDown() {
        acquireAll();
        stage.reconciler.reported(stage.now(), new Event.Failed("ip", "1", Step.SCRIPTS, "why"));

        assertThat(runs(stage.reconcile())).containsExactly("alive 1 SCRIPTS");
        assertThat(runs(stage.acquires("1 SCRIPTS"))).isEmpty();
    }

    @Test
    void aLostAddressComesBackWhileAScriptRuns() {
        acquire("1 DRIVER", "2 DRIVER");
        stage.reconciler.reported(stage.now(), new Event.Lost("ip", "1", Step.DRIVER, "why"));

        assertThat(runs(stage.reconcile())).containsExactly("down 1 DRIVER");
        assertThat(runs(stage.releases("1 DRIVER"))).containsExactly("alive 1 DRIVER");
    }

    @Test
    void aNewDatumDoesNotRestartTheJob() {
        acquireAll();
        install(2, "a", "0", "1", "2");

        assertThat(runs(stage.reconcile())).containsExactly("alive 0 DRIVER");
        assertThat(runs(stage.acquires("0 DRIVER"))).containsExactly("alive 0 SCRIPTS");
        assertThat(runs(stage.acquires("0 SCRIPTS"))).isEmpty();
        assertThat(stage.state("0")).isEqualTo(HoldingState.ALIVE);
    }

    @Test
    void theJobOfARemovedDatumEndsBeforeTheNextBegins() {
        acquireAll();
        install(2, "a", "2");

        assertThat(runs(stage.reconcile())).containsExactly("down 1 JOB");
        assertThat(runs(stage.releases("1 JOB"))).containsExactly("down 1 SCRIPTS", "alive 2 JOB");
    }

    @Test
    void dataWithDifferentStepsAreReleasedInReverse() {
        acquireAll();
        SystemSpec onlyScripts =
                Given.spec(SystemSpec.Kind.SHARD, List.of("a"), List.of(Given.group("db", "1", "2", "3")));
        ClusterSpec next =
                Given.clusterSpec(2, List.of(Given.server("a"), Given.server("b")), Given.stopping(onlyScripts));
        install(2, next);
        // The host refuses the new settings, so only the new datum gets them.
        stage.reconciler.reported(stage.now(), new Event.Validated(2, ImmutableSortedSet.of("ip")));
        stage.reconcile();
        stage.acquires("3 SCRIPTS");

        install(3, "b", "1", "2", "3");
        stage.reconcile();

        assertThat(runs(stage.releases("1 JOB"))).containsExactly("down 1 SCRIPTS", "down 2 SCRIPTS", "down 3 SCRIPTS");
    }

    @Test
    void aRenamedGroupKeepsItsJob() {
        acquireAll();

        install(2, config(2, "a", List.of(Given.group("other", "1", "2"))));

        assertThat(runs(stage.reconcile())).isEmpty();
        assertThat(stage.state("2")).isEqualTo(HoldingState.ALIVE);
    }

    @Test
    void aGroupThatLosesItsNameWithItsFirstDatumNeverHasTwoJobs() {
        acquireAll();

        install(2, config(2, "a", List.of(Given.group("2", "2"))));

        assertThat(runs(stage.reconcile())).containsExactly("down 1 JOB");
        assertThat(runs(stage.releases("1 JOB"))).containsExactly("down 1 SCRIPTS", "alive 2 JOB");
    }

    @Test
    void aDatumThatLeavesItsGroupWaitsForItsJob() {
        acquireAll();

        install(2, config(2, "b", List.of(Given.group("db", "2"), Given.group("web", "1"))));

        assertThat(runs(stage.reconcile())).containsExactly("down 1 JOB");
    }

    @Test
    void theJobEndsFirstWhenTheCheckOfAnotherDatumFailsForGood() {
        acquireAll();
        Event.Failed failed = new Event.Failed("ip", "2", Step.SCRIPTS, "why");
        stage.reconciler.reported(stage.now(), failed);
        stage.reconcile();
        stage.acquires("2 SCRIPTS");

        stage.reconciler.reported(stage.now(), failed);

        assertThat(runs(stage.reconcile())).containsExactly("down 1 JOB");
        assertThat(runs(stage.releases("1 JOB"))).containsExactly("down 2 SCRIPTS");
    }

    @Test
    void aSweepAfterAChangeOfStepsRunsOneDownScriptAtATime() {
        ClusterSpec onlyScripts = Given.clusterSpec(
                List.of(Given.server("a")),
                Given.spec(SystemSpec.Kind.SHARD, List.of("a"), List.of(Given.group("db", "1"))));
        ReconcilerFixture restarted = new ReconcilerFixture("a", onlyScripts, config(2, "a", "1"));
        restarted.namesSteps = true;

        assertThat(runs(restarted.reconcile())).containsOnlyOnce("down 1 SCRIPTS");
        assertThat(runs(restarted.releases("1 SCRIPTS"))).contains("down 1 SCRIPTS");
    }

    @Test
    void theStartSweepEndsAllStepsAtOnce() {
        ReconcilerFixture restarted = new ReconcilerFixture("a", config(1, "a", "1"));
        restarted.namesSteps = true;

        assertThat(runs(restarted.reconcile())).containsExactly("down 1 DRIVER", "down 1 SCRIPTS", "down 1 JOB");
        assertThat(restarted.lastRun.environment()).containsEntry("FLIP_REASON", "cleanup");
    }
}
