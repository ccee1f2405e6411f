package flip.systems.reconciler;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.group;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.stopping;
import static flip.systems.Given.view;
import static flip.systems.reconciler.ReconcilerTest.holding;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Server;
import flip.membership.protocol.View;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Environment of scripts, and effects of a new configuration on the data of server a. */
class ReconfigurationTest {
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"));
    private static final ClusterSpec CATALOG = clusterSpec(SERVERS, spec(List.of("a", "b"), "1", "2"));
    private static final ClusterSpec STOPPING = clusterSpec(SERVERS, stopping(spec(List.of("a", "b"), "1", "2")));

    @Test
    void aViewWithoutItsConfigurationStartsAndSettlesNothing() {
        ReconcilerFixture stage = holding(CATALOG);
        ClusterSpec moved = clusterSpec(1, SERVERS, spec(List.of("b"), "1", "2"));
        View view = view(2, moved, "a", "b", "c");

        stage.installs(view);
        stage.says("b", 2);
        assertThat(stage.reconcile()).isEmpty();
        assertThat(stage.state("1")).isEqualTo(HoldingState.ALIVE);

        stage.plans(moved);
        assertThat(stage.reconcile()).containsExactly("down 1");
    }

    @Test
    void aDatumIsReleasedByItsOldToolBeforeTheNewOneAcquiresIt() {
        ReconcilerFixture stage = holding(CATALOG);
        DataGroup changed = new DataGroup(
                "1",
                ImmutableList.of(new Datum(
                        "1", "{\"interface\":\"eth1\"}", ImmutableSortedMap.of("FLIP_CONFIG_interface", "eth1"))),
                ImmutableList.of());
        ClusterSpec next =
                clusterSpec(1, SERVERS, spec(SystemSpec.Kind.SHARD, List.of("a", "b"), List.of(changed, group("2"))));
        stage.says("b", 2);
        stage.says("c", 2);
        stage.installs(view(2, next, "a", "b", "c"), next);

        assertThat(stage.reconcile()).containsExactly("down 1", "settle 2");
        assertThat(stage.lastRun.configJson()).isEqualTo("{}");
        assertThat(stage.releases("1")).containsExactly("alive 1");
        assertThat(stage.lastRun.configJson()).contains("eth1");
        assertThat(stage.lastRun.environment()).containsEntry("FLIP_CONFIG_interface", "eth1");
    }

    @ParameterizedTest
    @CsvSource({"start_copy, b, RISING", "start_copy, a, FALLING", "ip_up, b, FALLING"})
    void aServerThatJoinsASystemWithItsOwnAliveIsUnhealthyUntilItIsChecked(
            String alive, String formerCarrier, Fitness reported) {
        ResourceAgent scripts = new ResourceAgent.Scripts(alive, "down");
        Duration second = Duration.ofSeconds(1);
        HealthCheck inSync = new HealthCheck(
                HealthCheck.Kind.PROCESS, ImmutableList.of("sync"), false, second, second, 2, 3, Fitness.UNFIT);
        ClusterSpec before = clusterSpec(SERVERS, Given.withSteps(spec(List.of(formerCarrier), "1"), scripts));
        ClusterSpec next = clusterSpec(
                1,
                SERVERS,
                Given.withSteps(spec(List.of("a", "b"), "1"), scripts)
                        .with(Supervision.of(ImmutableList.of(inSync), false, FailbackPolicy.MANUAL, Program.NONE)));
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.installs(view(1, before, "a", "b", "c"), before);
        stage.reconcile();

        stage.installs(view(2, next, "a", "b", "c"), next);
        stage.reconcile();

        assertThat(stage.conditions.healthOf("ip").fitness()).isEqualTo(reported);
    }

    /** Puts a version in force in which datum 1 has this config. */
    private static void configure(ReconcilerFixture stage, long version, String config) {
        configure(stage, version, config, List.of("a", "b"));
    }

    private static void configure(ReconcilerFixture stage, long version, String config, List<String> carriers) {
        DataGroup changed = new DataGroup(
                "1", ImmutableList.of(new Datum("1", config, ImmutableSortedMap.of())), ImmutableList.of());
        ClusterSpec next = clusterSpec(
                version, SERVERS, stopping(spec(SystemSpec.Kind.SHARD, carriers, List.of(changed, group("2")))));
        stage.says("b", version + 1);
        stage.says("c", version + 1);
        stage.installs(view(version + 1, next, "a", "b", "c"), next);
    }

    @Test
    void aDatumKeepsItsSettingsUntilTheHostCanUseTheNewOnes() {
        ReconcilerFixture stage = holding(STOPPING);
        configure(stage, 1, "new");

        stage.validates(0);
        assertThat(stage.reconcile()).containsExactly("settle 2");
        stage.validates(1, "ip");
        assertThat(stage.reconcile()).isEmpty();

        stage.validates(1);
        assertThat(stage.reconcile()).containsExactly("down 1");
    }

    @Test
    void formerSettingsEndWithTheLease() {
        ReconcilerFixture stage = holding(STOPPING);
        configure(stage, 1, "new");
        stage.validates(1, "ip");
        assertThat(stage.reconcile()).containsExactly("settle 2");

        stage.leasedUntil(Moment.NEVER);

        assertThat(stage.reconcile()).containsExactly("down 1");
    }

    private static ReconcilerFixture rollingBack() {
        ReconcilerFixture stage = holding(STOPPING);
        configure(stage, 1, "wrong");
        stage.reconcile();
        stage.releases("1");
        assertThat(stage.failsToAcquire("1")).containsExactly("down 1");
        assertThat(stage.releases("1")).containsExactly("alive 1");
        assertThat(stage.lastRun.configJson()).isEqualTo("{}");
        return stage;
    }

    @Test
    void settingsThatFailAreRolledBackUntilTheyAreCorrected() {
        ReconcilerFixture stage = rollingBack();
        stage.acquires("1");

        configure(stage, 2, "wrong");
        assertThat(stage.reconcile()).containsExactly("settle 3");

        configure(stage, 3, "right");
        assertThat(stage.reconcile()).contains("down 1");
        stage.releases("1");
        stage.acquires("1");
        assertThat(stage.lastRun.configJson()).isEqualTo("right");
        assertThat(stage.reconciler.rollbacks().isAnyOutdated()).isFalse();
    }

    @Test
    void aNewDatumThatFailsDoesNotTakeItsGroupAlong() {
        ReconcilerFixture stage = holding(CATALOG);
        DataGroup grown = new DataGroup(
                "1",
                ImmutableList.of(group("0").data().get(0), group("1").data().get(0)),
                ImmutableList.of());
        ClusterSpec next = clusterSpec(1, SERVERS, spec(SystemSpec.Kind.SHARD, List.of("a"), List.of(grown)));
        stage.says("b", 2);
        stage.says("c", 2);
        stage.installs(view(2, next, "a", "b", "c"), next);
        assertThat(stage.reconcile()).contains("alive 0");

        assertThat(stage.failsToAcquire("0")).containsExactly("down 0");

        assertThat(stage.releases("0")).isEmpty();
        assertThat(stage.state("1")).isEqualTo(HoldingState.ALIVE);
        assertThat(stage.reconciler.rollbacks().isAnyOutdated()).isTrue();
    }

    @Test
    void aDatumThatComesBackGetsTheSettingsThatWorked() {
        ReconcilerFixture stage = rollingBack();
        stage.acquires("1");
        configure(stage, 2, "wrong", List.of("b"));
        stage.reconcile();
        stage.releases("1");
        assertThat(stage.reconciler.rollbacks().isAnyOutdated()).isFalse();

        configure(stage, 3, "wrong");

        assertThat(stage.reconcile()).contains("alive 1");
        assertThat(stage.lastRun.configJson()).isEqualTo("{}");
    }

    @Test
    void aRollbackThatFailsIsAnOrdinaryFailure() {
        ReconcilerFixture stage = rollingBack();

        stage.failsToAcquire("1");

        assertThat(stage.releases("1")).isEmpty();
        stage.passes(Duration.ofMinutes(1));
        assertThat(stage.reconcile()).containsExactly("alive 1");
        assertThat(stage.lastRun.configJson()).isEqualTo("wrong");
    }

    @Test
    void aDatumThatMovesToAnotherSystemIsReleasedFirst() {
        ReconcilerFixture stage = holding(CATALOG);
        ClusterSpec renamed = clusterSpec(1, SERVERS, Given.named(spec(List.of("a", "b"), "1", "2"), "address"));
        stage.says("b", 2);
        stage.says("c", 2);
        stage.installs(view(2, renamed, "a", "b", "c"), renamed);

        assertThat(stage.reconcile()).containsExactly("down 1");
        assertThat(stage.releases("1")).containsExactly("alive 1", "settle 2");
        assertThat(stage.lastRun.system()).isEqualTo("address");
    }

    /** The new datum may be the same address with another prefix length. */
    @Test
    void aRemovedDatumThatIsStillHeldHoldsUpOnlyNewData() {
        ReconcilerFixture stage = holding(CATALOG);
        ClusterSpec next = clusterSpec(1, SERVERS, spec(List.of("b"), "2", "3"));
        stage.installs(view(2, next, "a", "b", "c"), next);
        assertThat(stage.reconcile()).containsExactly("down 1");

        stage.passes(Duration.ofSeconds(1));
        stage.reconcile();

        assertThat(stage.progress.hasReleased(2, 0)).isTrue();
        assertThat(stage.progress.hasReleased(2, 1)).isFalse();
    }

    /** I3: a driver that hangs must be replaced, and its data released, within the guard. */
    @Test
    void anUrgentDownMustBeAnsweredWithinHalfOfTheGuard() {
        ReconcilerFixture stage = holding(STOPPING);
        stage.leasedUntil(Moment.NEVER);

        assertThat(stage.reconcile()).contains("down 1");
        assertThat(stage.lastRun.answerLimit()).isEqualTo(Given.TIMING.guard().dividedBy(2));
        assertThat(stage.lastRun.limit()).isGreaterThan(Given.TIMING.guard());
    }

    @Test
    void aDownUnderALeaseHasItsFullTimeout() {
        ReconcilerFixture stage = holding(STOPPING);
        stage.installs(view(2, STOPPING, "b", "c"), STOPPING);

        assertThat(stage.reconcile()).contains("down 1");
        assertThat(stage.lastRun.answerLimit()).isEqualTo(stage.lastRun.limit());
    }

    @Test
    void scriptsGetTheirEnvironmentVariables() {
        ReconcilerFixture stage = holding(STOPPING);
        assertThat(stage.lastRun.environment())
                .containsExactly(
                        Map.entry("FLIP_DATUM", "1"),
                        Map.entry("FLIP_EPOCH", "1"),
                        Map.entry("FLIP_EVENT", "alive"),
                        Map.entry("FLIP_LEASE_MS", "3600000"),
                        Map.entry("FLIP_OWNER", "a"),
                        Map.entry("FLIP_PREVIOUS_OWNER", ""),
                        Map.entry("FLIP_SERVER", "a"),
                        Map.entry("FLIP_SYSTEM", "ip"));
        assertThat(stage.lastRun.script()).isEqualTo("ip_up");
        assertThat(stage.lastRun.limit()).isEqualTo(Duration.ofSeconds(10));

        stage.installs(view(2, STOPPING, "b", "c"), STOPPING);
        stage.reconcile();
        assertThat(stage.lastRun.environment())
                .containsEntry("FLIP_EVENT", "down")
                .containsEntry("FLIP_OWNER", "b")
                .containsEntry("FLIP_PREVIOUS_OWNER", "a")
                .doesNotContainKey("FLIP_LEASE_MS");
        assertThat(stage.lastRun.script()).isEqualTo("ip_down");
    }
}
