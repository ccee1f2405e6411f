package flip.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.lab.check.DatumStep;
import flip.lab.check.Hold;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Guard;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.SystemSpec.NoQuorumPolicy;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.event.Event;
import flip.systems.forecast.Forecast;
import flip.systems.forecast.Forecaster;
import flip.systems.forecast.Observations;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Server a runs a worker that b could take over, and an address that only a can serve. Server b has an address of its
 * own, or it would be given the worker.
 */
@Tag("slow")
class SimFailedReleaseTest {
    private static final DatumName BILLING = new DatumName("worker", "billing");
    private static final DatumName ADDRESS = new DatumName("www", "x");

    /** Longer than the guard time, and than the delay of an alert. */
    private static final long LONG_MILLIS = 45_000;

    private static final class Stage {
        private final SimFixture sim;
        private final SimHost a;
        private final StatusMonitor status;
        private Duration backAt = Duration.ZERO;

        Stage() {
            this(it -> it, 3, true);
        }

        Stage(UnaryOperator<SystemSpec> change, int servers, boolean doCarriersVote) {
            SimConfig layout = SimFixture.simConfig(servers, 2, Swarm.timing(250, 1000, 375, 0, 0));
            ImmutableList<Server> roster = layout.servers().stream()
                    .map(it -> new Server(
                            it.id(),
                            it.hosts(),
                            it.port(),
                            it.priority(),
                            doCarriersVote || !SimFixture.ids("ab").contains(it.id())))
                    .collect(ImmutableList.toImmutableList());
            SystemSpec worker = change.apply(system(BILLING, "ab").with(new Guard(Duration.ofSeconds(10), true)));
            sim = SimFixture.with(SimConfig.of(
                    1,
                    layout.timing(),
                    roster,
                    ImmutableList.of(system(new DatumName("db", "y"), "b"), worker, system(ADDRESS, "a"))));
            a = sim.host("a");
            status = new StatusMonitor(
                    sim.cluster(),
                    () -> sim.cluster()
                            .document(sim.cluster()
                                    .checks()
                                    .chosenViews()
                                    .highest()
                                    .orElseThrow()
                                    .configVersion()));
            assertThat(holders(BILLING)).containsExactly("a");
        }

        private static SystemSpec system(DatumName datum, String servers) {
            return SimFixture.system(
                    datum.system(),
                    NoQuorumPolicy.STOP,
                    ImmutableList.copyOf(SimFixture.ids(servers)),
                    ImmutableList.of(Swarm.group(datum.datum())));
        }

        Stage withBrokenDown() {
            a.scripts().breakDown(new DatumStep(BILLING, Step.SCRIPTS), false);
            return this;
        }

        Stage afterGap(long millis) {
            List<ServerId> all = sim.cluster().servers();
            sim.cluster().part(List.of(a.id()), all.subList(1, all.size()), true);
            sim.run(millis);
            sim.cluster().part(List.of(a.id()), all.subList(1, all.size()), false);
            backAt = sim.cluster().elapsed();
            sim.run(LONG_MILLIS);
            return this;
        }

        List<String> holders(DatumName datum) {
            return sim.cluster().holds().of(datum).stream()
                    .map(Hold::server)
                    .map(it -> it.value())
                    .toList();
        }

        /** Returns the first error in the status of a server. */
        Finding headline(String server) {
            return status.diagnosis(sim.host(server))
                    .orElseThrow()
                    .listErrors()
                    .get(0)
                    .finding();
        }

        void assertSaid(ProblemCode code, String... holders) {
            for (String server : List.of("a", "b", "c")) {
                Finding finding = headline(server);
                assertThat(finding.code()).as(server).isEqualTo(code);
                assertThat(finding.server()).isEqualTo(Optional.of(a.id()));
                assertThat(finding.detail())
                        .isEqualTo(new Finding.Detail.FailedDown(
                                "exit code 1", ImmutableList.copyOf(SimFixture.ids(String.join("", holders)))));
            }
        }

        /** Returns what c predicts for the worker if these servers crash. */
        Forecast.Service forecast(String down) {
            NodeStatus seen = sim.host("c").status().orElseThrow();
            Forecast forecast = new Forecaster(
                            status.document(),
                            seen.view(),
                            Observations.of(
                                    seen, status.document().configuration().timing(), List.of()))
                    .ifFailed(Set.copyOf(SimFixture.ids(down)));
            return Objects.requireNonNull(forecast.data().get(BILLING)).service();
        }

        void awaitMove() {
            sim.until(() -> holders(BILLING).contains("b"));
        }
    }

    @Test
    void aForecastKnowsThatOnlyTheSilenceOfTheFormerOwnerEndsTheBlock() {
        Stage stage = new Stage().withBrokenDown().afterGap(3_000);

        assertThat(stage.forecast("")).isEqualTo(Forecast.Service.NOT_RELEASED);
        assertThat(stage.forecast("a")).isEqualTo(Forecast.Service.SERVED);
    }

    @Test
    void aServerThatIsBackFromAGapBlocksOnlyWhatItCannotStop() {
        Stage stage = new Stage().withBrokenDown().afterGap(3_000);

        assertThat(stage.holders(BILLING)).containsExactly("a");
        assertThat(stage.holders(ADDRESS)).containsExactly("a");
        stage.assertSaid(ProblemCode.RELEASE_FAILED);

        stage.a.scripts().repair();
        stage.sim.settle(stage.sim.cluster().servers());
    }

    @Test
    void serversWithoutAVoteHearOfTheBlockToo() {
        Stage stage = new Stage(it -> it, 5, false).withBrokenDown().afterGap(3_000);

        assertThat(stage.holders(BILLING)).containsExactly("a");
    }

    @Test
    void theBlockOutlastsRestartsOfBothAgents() {
        Stage stage = new Stage().withBrokenDown();

        for (String server : List.of("a", "b", "a")) {
            stage.sim.host(server).kill();
            stage.sim.run(1_000);
            stage.sim.host(server).start();
            stage.sim.run(LONG_MILLIS);
            assertThat(stage.holders(BILLING)).containsExactly("a");
        }

        assertThat(stage.holders(ADDRESS)).containsExactly("a");
    }

    @Test
    void aStoppingServerBlocksAlsoAfterAGap() {
        Stage stage = new Stage().withBrokenDown();

        stage.a.deliver(new Event.Leave());
        stage.sim.run(5_000);
        stage.afterGap(3_000);

        assertThat(stage.holders(BILLING)).containsExactly("a");
        assertThat(stage.a.node().orElseThrow().blocksTakeover()).isTrue();
        stage.assertSaid(ProblemCode.RELEASE_FAILED);
    }

    @Test
    void aDownThatFailsAfterARebootBlocksNothing() {
        Stage stage = new Stage().withBrokenDown();

        stage.a.crash();
        stage.a.start();

        stage.awaitMove();
    }

    @Test
    void aBlockingServerThatFallsSilentGetsTheGuardTimeOnceMore() {
        Stage stage = new Stage().withBrokenDown().afterGap(3_000);

        stage.sim.part("a", "bc", true);
        stage.sim.run(10_500);
        assertThat(stage.holders(BILLING)).containsExactly("a");
        stage.sim.run(1_500);

        assertThat(stage.holders(BILLING)).contains("b");
    }

    @Test
    void aServerThatIsBackTooLateReportsTwoOwners() {
        Stage stage = new Stage().withBrokenDown().afterGap(20_000);

        assertThat(stage.holders(BILLING)).containsExactly("a", "b");
        stage.assertSaid(ProblemCode.TWO_OWNERS, "b");
        assertThat(stage.status.mailbox().delivered())
                .anyMatch(it -> it.writtenAt().compareTo(stage.backAt) > 0
                        && it.errors().contains("a"));
    }

    @Test
    void anOperatorCanConfirmThatItHasStopped() {
        Stage stage = new Stage().withBrokenDown().afterGap(3_000);

        stage.sim.cluster().holds().end(stage.a.id(), new DatumStep(BILLING, Step.SCRIPTS));
        stage.a.deliver(new Event.StopConfirmed(ImmutableSortedSet.of(BILLING)));

        stage.awaitMove();
        stage.sim.run(10 * LONG_MILLIS);
        assertThat(stage.holders(BILLING)).containsExactly("b");
        assertThat(stage.a.node().orElseThrow().failingScripts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFenceEndsTheWaitOnlyIfItSucceeds(boolean succeeds) {
        Stage stage = new Stage(it -> SimConfigs.withFence(it, Duration.ofSeconds(5)), 3, true).withBrokenDown();
        SimHost b = stage.sim.host("b");
        b.fences().faults(1, 0);
        stage.sim.part("a", "bc", true);
        stage.sim.until(() -> !b.node().orElseThrow().dueFences().isEmpty());

        // This fence cuts the server off from its storage, and leaves it running.
        Fence fence = b.node().orElseThrow().dueFences().get(0);
        if (succeeds) {
            stage.sim.cluster().checks().fenced(fence);
        }
        b.deliver(new Event.FenceEnded(fence, succeeds));
        stage.sim.part("a", "bc", false);
        stage.sim.run(LONG_MILLIS);

        assertThat(stage.holders(BILLING).contains("b")).isEqualTo(succeeds);
        assertThat(stage.holders(ADDRESS)).containsExactly("a");
        assertThat(stage.a.node().orElseThrow().blocksTakeover()).isEqualTo(!succeeds);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHelperStopsTheWorkerOfAnAgentThatHangsOrDies(boolean dies) {
        Stage stage = new Stage();

        if (dies) {
            stage.a.kill();
        } else {
            stage.a.pause(true);
        }
        stage.awaitMove();

        assertThat(stage.holders(BILLING)).containsExactly("b");
    }
}
