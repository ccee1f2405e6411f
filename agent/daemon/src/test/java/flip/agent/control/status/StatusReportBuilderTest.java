package flip.agent.control.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import flip.agent.api.Assessment;
import flip.agent.api.ElectionReport;
import flip.agent.api.Problem;
import flip.agent.api.Readiness;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.DriverReport;
import flip.agent.api.StatusReport.Health;
import flip.agent.api.StatusReport.LayersReport;
import flip.agent.api.WitnessReport;
import flip.agent.config.AgreedSpecReader;
import flip.agent.control.command.StepsCommandsTest;
import flip.agent.runtime.NodeSnapshot;
import flip.membership.StaleState;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Grade;
import flip.membership.protocol.Header;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Owners;
import flip.membership.protocol.PrimaryHistory;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.membership.witness.WitnessStatus;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Guard;
import flip.systems.catalog.Order;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.forecast.AssumedViews;
import flip.systems.health.HostFacts;
import flip.systems.placement.DocumentDraft;
import flip.systems.placement.PlacementRules;
import flip.systems.reconciler.HoldingState;
import flip.systems.reconciler.OldConnections;
import flip.systems.status.AddressPings;
import flip.systems.status.NodeStatus;
import flip.systems.status.NodeStatus.AgreedState;
import flip.systems.status.NodeStatus.DatumStatus;
import flip.systems.status.NodeStatus.GroupStatus;
import flip.systems.status.NodeStatus.ServerStatus;
import flip.systems.status.NodeStatus.SystemStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The verdict of a status report, and its reasons. */
class StatusReportBuilderTest {
    private static final ServerId SELF = new ServerId("flip");
    private static final ServerId OTHER = new ServerId("flip1");

    private List<Problem> ownProblems = List.of();
    private List<StaleState> staleStates = List.of();
    private Duration slowAnswer = Duration.ZERO;
    private String rejectedRecord = "";
    private WitnessStatus.Recovery recovery = WitnessStatus.Recovery.NONE;
    private List<AddressPings.Silence> silences = List.of();
    private ImmutableSetMultimap<ServerId, ServerId> brokenPaths = ImmutableSetMultimap.of();
    private Map<ServerId, String> versions = Map.of();
    private final Map<ServerId, ServerConditions> conditions = new TreeMap<>();
    private Optional<WitnessStatus> witness = Optional.empty();
    private Duration generationAge = Duration.ofMinutes(1);
    private Owners owners = Owners.DEFAULT;
    private boolean isAddressInUse;
    private boolean formed = true;
    private boolean othersLeased = true;
    private Duration since = Duration.ofSeconds(4);
    private Duration behind = Duration.ZERO;
    private long settled = 9;
    private int reached = 2;
    private boolean leased = true;
    private static final String REASON = "flip has no carrier on interface eth0";

    private List<HostFacts.Defect> hostDefects = List.of();
    private AgreedState otherState = AgreedState.UP;
    private List<Order> orders = List.of();
    private List<SystemSpec> systems = List.of();
    private boolean suspected;
    private NodeStatus.Outage outage = NodeStatus.Outage.NONE;
    private boolean inOtherCluster;
    private boolean hasAgentDied;
    private Optional<ServerConditions> unagreed = Optional.empty();
    private ImmutableSortedMap<DatumName, String> rivals = ImmutableSortedMap.of();
    private ImmutableSet<Header.Flag> told = ImmutableSet.of();
    private ImmutableSortedSet<Exclusion> exclusions = ImmutableSortedSet.of();
    private ImmutableList<ServerId> intended = ImmutableList.of(SELF);
    private ImmutableList<ServerId> releasing = ImmutableList.of();
    private DatumStatus here = new DatumStatus(HoldingState.ALIVE, 0, Optional.empty(), false, ImmutableSortedMap.of());
    private Optional<String> waitingFor = Optional.empty();
    private Optional<String> diskTrouble = Optional.empty();
    private List<String> ids = List.of("10.0.0.1");

    private StatusReport report() {
        return assess().report();
    }

    private NodeStatus status() {
        return new NodeStatus(
                SELF,
                new Incarnation(0x1234, 5),
                NodeStatus.Phase.RUNNING,
                view(),
                3,
                2,
                2,
                reached,
                leased,
                Duration.ofMillis(700),
                9,
                ImmutableSortedMap.of(
                        SELF,
                        server(AgreedState.UP, false, ImmutableSet.of()),
                        OTHER,
                        server(otherState, suspected, told)),
                ImmutableSortedMap.of(
                        "ip",
                        new SystemStatus(
                                SystemSpec.Kind.SHARD,
                                SystemSpec.NoQuorumPolicy.STOP,
                                Guard.NONE,
                                false,
                                ImmutableSortedMap.of(
                                        "group",
                                        new GroupStatus(
                                                intended,
                                                here.state() == HoldingState.ALIVE
                                                        ? ImmutableList.of(SELF)
                                                        : ImmutableList.of(),
                                                releasing,
                                                ImmutableSortedMap.copyOf(Maps.toMap(ids, _ -> here)),
                                                ImmutableSortedSet.of(),
                                                Optional.empty(),
                                                outage)))),
                waitingFor,
                0,
                4,
                rivals,
                witness,
                ImmutableList.of(),
                OldConnections.NONE,
                ImmutableList.of());
    }

    private Assessment assess() {
        NodeStatus status = status();
        return StatusReportBuilder.assess(
                status,
                new StatusReportBuilder.AgentPart(
                        new StatusReport.AgentProcess("1", 2, 3),
                        Map.of("x", 1L),
                        drivers,
                        layers,
                        diskTrouble,
                        ownProblems,
                        new NodeSnapshot.Probes(
                                ImmutableListMultimap.of(),
                                hostDefects,
                                Map.of(),
                                List.of(),
                                List.of(),
                                List.of(),
                                staleStates,
                                silences,
                                brokenPaths,
                                versions,
                                generationAge),
                        List.of(),
                        Instant.EPOCH,
                        status.configurationVersion(),
                        orders,
                        systems,
                        ElectionReport.NONE));
    }

    private View view() {
        if (!formed) {
            return View.NONE;
        }
        ServerState up = new ServerState(new Incarnation(1, 5), ServerState.State.UP, true);
        return new View(
                        77,
                        1,
                        9,
                        new ConfigVersion(3, 1),
                        Duration.ZERO,
                        2,
                        ImmutableSortedMap.of(SELF, up, OTHER, up),
                        exclusions)
                .with(exclusions, conditions)
                .with(owners);
    }

    private ServerStatus server(AgreedState state, boolean suspected, ImmutableSet<Header.Flag> problems) {
        return new ServerStatus(
                state,
                since,
                true,
                5,
                true,
                !suspected,
                Duration.ofMillis(12),
                Duration.ofNanos(345_678),
                othersLeased,
                problems,
                settled,
                behind,
                suspected,
                inOtherCluster,
                false,
                hasAgentDied,
                unagreed);
    }

    private Map<String, DriverReport> drivers = Map.of();
    private Map<String, LayersReport> layers = Map.of();

    @Test
    void aDriverThatIsNotReadyIsAProblemWhereItIsNeededHere() {
        drivers = Map.of(
                "ready", new DriverReport("ready", 1, 2, "will", false, ""),
                "needless", new DriverReport("gone", 1, 0, "", false, ""),
                "needed", new DriverReport("starting", 1, 2, "", false, "it waits"));
        layers = Map.of(
                "a", new LayersReport("ready", true, "nftables", false),
                "b", new LayersReport("needed", false, "", false),
                "c", new LayersReport("", false, "", false));

        StatusReport report = report();

        assertThat(report.problems())
                .extracting(Problem::message)
                .containsExactly("driver needed is starting: it waits");
        assertThat(report.health()).isEqualTo(Health.DEGRADED);
        assertThat(StatusReport.fromJson(report.toJson())).isEqualTo(report);
    }

    @Test
    void aMissingKernelLeaseIsAProblem() {
        drivers = Map.of("d", new DriverReport("ready", 1, 2, "kernel_lease=none", false, ""));
        layers = Map.of("ip", new LayersReport("d", false, LayersReport.NONE, false));

        assertThat(report().problems())
                .extracting(Problem::message)
                .singleElement()
                .asString()
                .contains("ip should have a kernel lease", "driver d has none");
    }

    @Test
    void aClusterWithEachDatumInItsPlaceIsHealthy() {
        StatusReport report = report();

        assertThat(report.health()).isEqualTo(Health.HEALTHY);
        assertThat(report.problems()).isEmpty();
        assertThat(report.identity()).isEqualTo("0000000000001234");
        assertThat(report.quorum()).isEqualTo(new StatusReport.Quorum(2, 2, 2));
        assertThat(report.systems().keySet()).containsExactly("ip");
        assertThat(StatusReport.fromJson(report.toJson())).isEqualTo(report);
    }

    @Test
    void theJsonHasTheNamesThatProgramsRead() {
        assertThat(report().toJson())
                .contains("\"health\": \"healthy\"")
                .contains("\"configuration_version\": 3")
                .contains("\"no_quorum_policy\": \"stop\"")
                .contains("\"round_trip_us\": 345")
                .contains("\"here\": \"alive\"")
                .contains("\"left_ms\": 700");
    }

    @Test
    void theStatusNamesEachHealthCheckWithoutItsSecrets() {
        systems = new AgreedSpecReader(SELF).read("""
                        {"servers": {"flip": {"ip": "127.0.0.1", "port": 1, "systems": ["ip"]}},
                         "cluster": {"system": {"ip": {"alive": "up", "down": "down", "data": ["10.0.0.1"], "health": [
                           {"http": "http://127.0.0.1/ok?token=secret"}, {"http": "http://127.0.0.1/#secret"},
                           {"command": "/bin/probe --password secret"}, {"tcp": "127.0.0.1:80"}]}}}}
                        """).systems().values().asList();

        StatusReport report = report();

        assertThat(report.systems().values())
                .flatMap(StatusReport.SystemReport::healthChecks)
                .map(it -> it.kind() + " " + it.target())
                .containsExactly(
                        "http http://127.0.0.1/ok", "http http://127.0.0.1/", "command /bin/probe", "tcp 127.0.0.1:80");
        assertThat(report.toJson()).doesNotContain("secret");
    }

    @Test
    void aServerThatIsDownDegrades() {
        otherState = AgreedState.DOWN;

        assertThat(report().health()).isEqualTo(Health.DEGRADED);
        assertThat(report().problems()).extracting(Problem::message).containsExactly("flip1 is down");
    }

    @Test
    void anotherServerWithoutALeaseIsAProblemUnlessItHasJustComeUp() {
        othersLeased = false;
        assertThat(report().problems()).extracting(Problem::message).containsExactly("flip1 has no lease");

        since = Duration.ofSeconds(2);
        assertThat(report().problems()).isEmpty();
    }

    @Test
    void aSuspicionDegrades() {
        suspected = true;

        assertThat(report().problems()).extracting(Problem::message).containsExactly("flip1 does not answer flip");
    }

    @Test
    void inAPauseNoServerIsBlamedForKeepingItsData() {
        behind = Duration.ofSeconds(3);
        settled = 8;
        orders = List.of(new Order(Order.Kind.PAUSE, "", "", "", new Order.Metadata("ann", 0, 0, "")));

        assertThat(report().problems())
                .extracting(Problem::message)
                .singleElement()
                .asString()
                .contains("flip is paused");
    }

    @Test
    void aServerThatStaysBehindTheViewIsAProblem() {
        behind = Duration.ofSeconds(3);
        assertThat(report().problems()).isEmpty();

        settled = 8;
        assertThat(report().problems())
                .extracting(Problem::message)
                .contains("flip1 has not carried out the cluster's latest decision");

        behind = Duration.ofSeconds(2);
        assertThat(report().problems()).isEmpty();
    }

    @Test
    void aServerInAnotherClusterIsNamedAndItsViewsDoNotCount() {
        settled = 10;
        inOtherCluster = true;

        assertThat(report().problems())
                .extracting(Problem::message)
                .anyMatch(it -> it.startsWith("flip1 runs in another cluster"))
                .noneMatch(it -> it.contains("latest decision"));
    }

    @Test
    void aServerKnowsThatAnotherActsOnALaterView() {
        settled = 10;

        assertThat(report().problems())
                .extracting(Problem::message)
                .contains("flip has not received the cluster's latest decision");
    }

    @Test
    void everyServerShowsTheProblemsOfTheOthers() {
        told = ImmutableSet.copyOf(Header.Flag.values());

        assertThat(report().health()).isEqualTo(Health.DEGRADED);
        assertThat(report().problems())
                .extracting(Problem::message)
                .containsExactlyInAnyOrder(
                        "flip1 reaches another server only through a third one, because the direct link is broken",
                        "flip1 cannot write to its disk, so it cannot vote",
                        "flip1 has a slow disk: a write to data_dir takes over 0.5 s, which delays failovers",
                        "flip1 is leaving, but has not finished releasing what it holds",
                        "flip1 still holds an address or job with its old settings: run `flip status` there to see why");
    }

    @Test
    void aDatumThatAnotherServerLacksIsNamedWithTheCause() {
        intended = ImmutableList.of(OTHER);
        here = new DatumStatus(HoldingState.RELEASING, 0, Optional.empty(), false, ImmutableSortedMap.of());
        releasing = ImmutableList.of(SELF);
        told = ImmutableSet.of(Header.Flag.DATA_MISSING);

        assertThat(report().problems())
                .extracting(Problem::message)
                .containsExactly("ip/10.0.0.1 is not on flip1: flip has not released it");
        assertThat(report().problems().get(0).fields())
                .isEqualTo(Map.of("system", "ip", "datum", "10.0.0.1", "server", "flip1", "cause", "release"));
        assertThat(report().toJson()).contains("\"code\": \"not_held\"", "\"severity\": \"error\"");

        outage = NodeStatus.Outage.POSSIBLE;
        assertThat(report().problems()).extracting(Problem::code).containsExactly(ProblemCode.OUTAGE);
        assertThat(report().health()).isEqualTo(Health.CRITICAL);
    }

    @Test
    void onlyTheFirstDataOfOneProblemAreNamed() {
        rivals = IntStream.range(0, 5000)
                .boxed()
                .collect(ImmutableSortedMap.toImmutableSortedMap(
                        DatumName::compareTo, it -> new DatumName("ip", "d" + it), it -> "x"));

        assertThat(report().problems()).extracting(Problem::message).hasSize(11).endsWith("and 4990 more of this kind");
    }

    @ParameterizedTest
    @CsvSource({"2, ip/w01", "20, 'ip/w01, ip/w02, ip/w03 and 16 more'"})
    void dataThatLackAnOwnerForOneReasonAreOneProblem(int count, String others) {
        ids = IntStream.range(0, count).mapToObj("w%02d"::formatted).toList();
        here = new DatumStatus(HoldingState.DOWN, 0, Optional.empty(), false, ImmutableSortedMap.of());
        outage = NodeStatus.Outage.CERTAIN;

        assertThat(report().problems())
                .filteredOn(it -> !it.fields().containsKey(Problem.REPEATED))
                .singleElement()
                .satisfies(it ->
                        assertThat(it.fields()).containsEntry("datum", "w00").containsEntry(Problem.SAME_FOR, others));
        assertThat(report().problems())
                .as("for programs")
                .anyMatch(it -> "w01".equals(it.fields().get("datum")));
    }

    @Test
    void aServerThatWaitsForAMoveIsNotToldToFailBack() {
        ClusterSpec plain = new AgreedSpecReader(SELF).read("""
                {"servers": {"flip": {"ip": "127.0.0.1", "port": 1, "systems": ["ip"]},
                             "flip1": {"ip": "127.0.0.1", "port": 2, "systems": ["ip"]}},
                 "quorum": 2,
                 "cluster": {"system": {"ip": {"alive": "up", "down": "down", "failback": "manual",
                   "data": [{"id": "x", "prefer": "flip"}]}}}}
                """);
        ClusterSpec moved = new DocumentDraft(plain, AssumedViews.allUp(plain))
                .add(new Order(Order.Kind.MOVE, "flip1", "ip", "x", new Order.Metadata("ann", 0, 0, "")))
                .build("flip", "");
        SystemSpec spec = moved.systems().values().asList().getFirst();
        systems = List.of(spec);
        // The move was made while flip1 was unhealthy, and flip1 has recovered since.
        View before = view();
        becomes(OTHER, Fitness.UNFIT, "ip");
        owners = PlacementRules.place(moved, before, moved, view());
        conditions.clear();

        assertThat(report().warnings()).singleElement().satisfies(it -> {
            assertThat(it.line()).contains("`flip move ip x flip1`").doesNotContain("flip failback");
            assertThat(it.fields()).containsKey("moved");
        });
    }

    @Test
    void onlyUnderStopTheServiceEndsWithTheLease() {
        Duration second = Duration.ofSeconds(1);

        assertThat(report().aged(second, second, second).serves("ip", "10.0.0.1"))
                .isTrue();
        assertThat(report().aged(second, second, Duration.ZERO).serves("ip", "10.0.0.1"))
                .isFalse();
        assertThat(Reports.of(Health.HEALTHY)
                        .aged(second, second, Duration.ZERO)
                        .serves("ip", "192.168.0.1"))
                .isTrue();
    }

    @Test
    void aDatumThatNobodyCanHoldIsCritical() {
        intended = ImmutableList.of();
        outage = NodeStatus.Outage.CERTAIN;

        assertThat(report().health()).isEqualTo(Health.CRITICAL);

        assertThat(report().problems()).extracting(Problem::message).containsExactly("no server can hold ip/10.0.0.1");
    }

    @Test
    void aDatumThatIsNotWhereItShouldBeDegrades() {
        here = new DatumStatus(HoldingState.ACQUIRING, 0, Optional.empty(), false, ImmutableSortedMap.of());

        assertThat(report().problems())
                .extracting(Problem::message)
                .containsExactly("ip/10.0.0.1 is not on flip: flip has not acquired it yet");
    }

    @Test
    void aServerWithoutALeaseSaysWhyADatumIsNotHere() {
        here = new DatumStatus(HoldingState.DOWN, 0, Optional.empty(), false, ImmutableSortedMap.of());
        leased = false;
        othersLeased = false;

        assertThat(report().problems())
                .extracting(Problem::message)
                .contains("ip/10.0.0.1 is not on flip: flip has no lease");
    }

    @Test
    void aScriptThatFailsDegradesWithItsReason() {
        here = new DatumStatus(HoldingState.FAILED, 2, Optional.of("exit code 3"), false, ImmutableSortedMap.of());

        assertThat(report().problems())
                .extracting(Problem::message)
                .contains("the script of ip/10.0.0.1 failed here 2 times: exit code 3");
    }

    @ParameterizedTest
    @CsvSource({"unit, app.service, the unit's journal", "run, worker, the output of the job"})
    void aJobThatFailsIsNotCalledAScript(String key, String value, String remedy) {
        systems = new AgreedSpecReader(SELF)
                .read("""
                        {"servers": {"flip": {"ip": "127.0.0.1", "port": 1, "systems": ["ip"]}},
                         "cluster": {"system": {"ip": {"%s": "%s", "data": ["10.0.0.1"]}}}}
                        """.formatted(key, value))
                .systems()
                .values()
                .asList();
        here = new DatumStatus(HoldingState.FAILED, 2, Optional.of("it has ended"), false, ImmutableSortedMap.of());

        assertThat(report().problems())
                .anySatisfy(it -> {
                    assertThat(it.message()).isEqualTo("job ip/10.0.0.1 failed here 2 times: it has ended");
                    assertThat(it.remedy()).contains(remedy);
                })
                .noneMatch(it -> it.remedy().contains("script"));
    }

    @Test
    void everyServerTellsWhichServerIsNotGivenADatum() {
        exclusions = ImmutableSortedSet.of(new Exclusion(OTHER, "ip", "group"));

        assertThat(report().problems())
                .extracting(Problem::message)
                .containsExactly("ip/10.0.0.1 is not assigned to flip1, because it failed there");
    }

    @Test
    void anAddressThatAnotherMachineUsesDegrades() {
        rivals = ImmutableSortedMap.of(new DatumName("ip", "10.0.0.1"), "02:00:00:00:00:11");

        assertThat(report().problems())
                .extracting(Problem::message)
                .containsExactly("ip/10.0.0.1 is also claimed by 02:00:00:00:00:11");
    }

    @Test
    void aDiskThatCannotBeWrittenDegrades() {
        diskTrouble = Optional.of("the disk is full");

        assertThat(report().health()).isEqualTo(Health.DEGRADED);
        assertThat(report().disk().trouble()).isEqualTo("the disk is full");
    }

    @Test
    void aServerWithoutALeaseIsDegraded() {
        leased = false;

        assertThat(report().problems()).extracting(Problem::message).containsExactly("flip has no lease");
    }

    @Test
    void tooFewVotersAreNoQuorum() {
        reached = 1;

        assertThat(report().health()).isEqualTo(Health.CRITICAL);
        assertThat(report().problems())
                .extracting(Problem::message)
                .containsExactly("no quorum: 1 of 2 voters reached, 2 needed");
    }

    @Test
    void aClusterThatIsNotFormedHasNoQuorumAndTheReportSaysWhatItWaitsFor() {
        formed = false;
        waitingFor = Optional.of("no answer yet from flip1");

        assertThat(report().health()).isEqualTo(Health.CRITICAL);
        assertThat(report().problems())
                .extracting(Problem::message)
                .containsExactly("waiting: no answer yet from flip1");
    }

    private void failStep(HoldingState earlier, HoldingState job) {
        systems = StepsCommandsTest.WITH_STEPS.systems().values().asList();
        outage = NodeStatus.Outage.CERTAIN;
        here = new DatumStatus(
                earlier == HoldingState.ALIVE ? HoldingState.ACQUIRING : earlier,
                2,
                Optional.of("exit code 3"),
                false,
                ImmutableSortedMap.of(Step.DRIVER, earlier, Step.SCRIPTS, earlier, Step.JOB, job));
    }

    @Test
    void aDatumWhoseJobFailsIsStillOnItsServer() {
        failStep(HoldingState.ALIVE, HoldingState.FAILED);
        exclusions = ImmutableSortedSet.of(new Exclusion(SELF, "ip", "group"));

        assertThat(report().problems())
                .extracting(Problem::message)
                .containsExactly(
                        "the job of ip/10.0.0.1 failed here 2 times: exit code 3",
                        "ip/10.0.0.1 is on flip, but its job fails",
                        "ip/10.0.0.1 failed on flip, but no other server can take it");
    }

    @Test
    void aServiceOfScriptsIsSaidToWaitForTheEndOfThePause() {
        systems = StepsCommandsTest.WITH_STEPS.systems().values().asList();
        outage = NodeStatus.Outage.CERTAIN;
        here = new DatumStatus(HoldingState.DOWN, 0, Optional.empty(), false, ImmutableSortedMap.of());
        orders = List.of(new Order(Order.Kind.PAUSE, "", "", "", new Order.Metadata("ann", 0, 0, "")));

        Problem problem = report().problems().get(0);

        assertThat(problem.message()).isEqualTo("ip/10.0.0.1 has no owner: flip is paused");
        assertThat(problem.remedy()).contains("runs no `alive` script", "stop it there", "`flip resume`");
    }

    @Test
    void aMoveThatWaitsForAStepNamesItsServer() {
        failStep(HoldingState.RELEASING, HoldingState.DOWN);
        intended = ImmutableList.of(OTHER);
        releasing = ImmutableList.of(SELF);

        Problem problem = report().problems().get(0);

        assertThat(problem.message())
                .contains("is waiting to move from flip to flip1: the `down` script fails on flip");
        assertThat(problem.remedy()).contains("Run `flip status` on flip").doesNotContain("kill -9");
        assertThat(problem.fields()).containsKey("partial");
    }

    private void becomes(ServerId server, Fitness fitness, String... systems) {
        HealthCondition condition = HealthCondition.of(fitness, REASON);
        conditions.put(
                server,
                new ServerConditions(
                        ImmutableSortedMap.copyOf(Maps.toMap(List.of(systems), it -> condition)),
                        ImmutableSortedSet.of(),
                        ImmutableSortedSet.of()));
    }

    /** The codes in their order. Those of effects begin with a dash. */
    private String tree() {
        return report().problems().stream()
                .map(it -> (it.isEffect() ? "-" : "") + it.code().label())
                .collect(Collectors.joining(" "));
    }

    private String fault() {
        return report().systems()
                .values()
                .iterator()
                .next()
                .data()
                .values()
                .iterator()
                .next()
                .fault();
    }

    @ParameterizedTest
    @CsvSource({
        "UNFIT, CRITICAL, unfit, unfit -owner_unfit unfit",
        "AVOIDED, DEGRADED, '', unfit unfit",
        "FALLING, DEGRADED, '', unfit unfit"
    })
    void anAddressOnAnUnfitServerIsNotServed(Fitness fitness, Health health, String fault, String tree) {
        becomes(SELF, fitness, "ip");
        becomes(OTHER, Fitness.UNFIT, "ip");

        assertThat(report().health()).isEqualTo(health);
        assertThat(fault()).isEqualTo(fault);
        assertThat(tree()).isEqualTo(tree);
    }

    @Test
    void anAddressThatAnswersNoPingIsNotServed() {
        DatumName address = new DatumName("ip", "10.0.0.1");
        silences = List.of(new AddressPings.Silence(address, SELF, ImmutableList.of(OTHER)));

        assertThat(report().health()).isEqualTo(Health.CRITICAL);
        assertThat(fault()).isEqualTo("no_answer");
        assertThat(report().problems().get(0).line())
                .contains("ip/10.0.0.1 is on flip, but no longer answers the pings of flip1", "\"ping_check\": false");

        silences = List.of(new AddressPings.Silence(address, OTHER, ImmutableList.of(SELF)));
        assertThat(report().health()).as("after it has moved").isEqualTo(Health.HEALTHY);
    }

    @Test
    void aPulledCableComesFirstAndTheRestFollowsFromIt() {
        ownProblems = List.of(Problem.of(ProblemCode.NO_CARRIER, "no carrier"));
        reached = 1;
        suspected = true;
        here = new DatumStatus(HoldingState.DOWN, 0, Optional.empty(), false, ImmutableSortedMap.of());

        assertThat(tree()).isEqualTo("no_carrier -no_quorum -server_suspected -not_held");
        assertThat(report().health()).isEqualTo(Health.CRITICAL);
    }

    @Test
    void oneCarrierIsOneProblemForAllSystemsAndHidesNoOther() {
        becomes(OTHER, Fitness.UNFIT, "ip", "mail", "web");
        diskTrouble = Optional.of("the disk is full");

        assertThat(tree()).isEqualTo("disk_failed unfit -unfit -unfit");
    }

    @Test
    void anotherVersionIsShownAndIsNoProblem() {
        StatusReport before = report();
        versions = Map.of(OTHER, "2");

        assertThat(before.servers().values()).extracting(it -> it.version()).containsExactlyInAnyOrder("1", "");
        assertThat(report().servers().values()).extracting(it -> it.version()).containsExactlyInAnyOrder("1", "2");
        assertThat(report().problems()).isEqualTo(before.problems());
        assertThat(report().warnings()).isEqualTo(before.warnings());
    }

    @Test
    void aServerThatLongMessagesDoNotReachIsDownForThatReason() {
        otherState = AgreedState.DOWN;
        brokenPaths = ImmutableSetMultimap.of(OTHER, SELF);

        assertThat(tree()).isEqualTo("path_lost -server_down");
        assertThat(report().problems().get(0).line()).contains("do not reach flip1", "TCP", "MTU");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOldDataDirIsToBeEmptiedOnlyIfAQuorumCanLetItInAgain(boolean hasQuorum) {
        otherState = AgreedState.DOWN;
        staleStates = List.of(new StaleState(OTHER, SELF, hasQuorum));

        assertThat(tree()).isEqualTo("data_dir_stale -server_down");
        assertThat(report().problems().get(0).remedy().contains("empty")).isEqualTo(hasQuorum);
    }

    @Test
    void aSilentServerIsNoEffectOfTheLostQuorum() {
        reached = 1;
        suspected = true;

        assertThat(tree()).isEqualTo("no_quorum server_suspected");
    }

    @Test
    void aPortWithoutACarrierIsSilentForThatReason() {
        becomes(SELF, Fitness.UNFIT, "mail");
        ownProblems = List.of(Problem.of(ProblemCode.LINK_SILENT, "nobody hears this host"));

        assertThat(tree()).as("whatever a check prints").isEqualTo("unfit link_silent");

        hostDefects = List.of(new HostFacts.Defect("mail", HostFacts.Kind.NO_CARRIER, REASON));
        assertThat(tree()).isEqualTo("unfit -link_silent");
    }

    @ParameterizedTest
    @CsvSource({"DRIVER_FAILED, driver_not_ready -unfit", "NO_INTERFACE, unfit driver_not_ready"})
    void anUnfitServerIsAnEffectOfItsDriverOnlyIfThatIsTheDefect(HostFacts.Kind defect, String tree) {
        drivers = Map.of("d", new DriverReport("gone", 1, 0, "", false, "it has ended"));
        layers = Map.of("mail", new LayersReport("d", false, "", false));
        becomes(SELF, Fitness.UNFIT, "mail");
        hostDefects = List.of(new HostFacts.Defect("mail", defect, REASON));

        assertThat(tree()).isEqualTo(tree);
    }

    @ParameterizedTest
    @CsvSource({
        "UNFIT, true, UNKNOWN, true",
        "AVOIDED, true, UNKNOWN, true",
        "UNFIT, false, UNKNOWN, false",
        "UNFIT, true, STANDBY, false"
    })
    void theRemedyForAFailedCheckNamesTheRoleCheckUnlessTheSystemHasOne(
            Fitness fitness, boolean checkFails, ServiceRole role, boolean isNamed) {
        reports(
                OTHER,
                HealthCondition.of(fitness, "no container")
                        .with(HealthCondition.Flag.CHECK_FAILS, checkFails)
                        .withRole(role));

        assertThat(tree()).isEqualTo("unfit");
        assertThat(report().problems().get(0).remedy().contains("\"role\": true"))
                .isEqualTo(isNamed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', quoteCharacter = '~', textBlock = """
        'run': 'worker'                                           # true
        'run': 'worker', 'driver': 'ip_driver'                    # true
        'alive': 'up', 'down': 'down'                             # true
        'alive': 'up', 'down': 'down', 'when_all_fail': 'release' # true
        'alive': 'ip_up', 'down': 'ip_down'                       # false
        'run': 'worker', 'type': 'replicate'                      # false
        """)
    void aHealthCheckOfAServiceThatRunsOnlyOnItsOwnerBelongsInCheck(String keys, boolean isOnlyOnOwner) {
        String file = """
                {'servers': {'flip': {'ip': '127.0.0.1', 'port': 1, 'systems': ['ip']},
                             'flip1': {'ip': '127.0.0.1', 'port': 2, 'systems': ['ip']}},
                 'cluster': {'system': {'ip': {%s, 'data': ['10.0.0.1'], 'health': [{'tcp': '127.0.0.1:80'}]}}}}
                """.formatted(keys).replace('\'', '"');
        systems = new AgreedSpecReader(SELF).read(file).systems().values().asList();
        reports(OTHER, HealthCondition.of(Fitness.UNFIT, "refused").with(HealthCondition.Flag.CHECK_FAILS, true));

        String remedy = report().problems().get(0).remedy();

        assertThat(remedy.contains("move it from `health` to `check`")).isEqualTo(isOnlyOnOwner);
        assertThat(remedy.contains("\"role\"")).isNotEqualTo(isOnlyOnOwner);
    }

    @Test
    void aRouteThatCannotBeSetIsKnownByItsFlag() {
        reports(OTHER, HealthCondition.of(Fitness.FIT, "no gateway").with(HealthCondition.Flag.UNSET_ROUTE, true));

        assertThat(tree()).isEqualTo("address_unroutable");
        assertThat(report().problems().get(0).line()).startsWith("no gateway. Correct `routes`");
    }

    @Test
    void anOwnerThatFailsAllItsChecksIsCriticalWhateverTheirPenalty() {
        HealthCondition dead = HealthCondition.of(new Grade(2), new Grade(2), "no haproxy")
                .with(HealthCondition.Flag.ALL_CHECKS_FAIL, true);
        reports(SELF, dead);
        reports(OTHER, dead);

        assertThat(report().health()).isEqualTo(StatusReport.Health.CRITICAL);
        assertThat(tree()).contains("owner_unfit");
    }

    @Test
    void aDeadServiceOnTheOwnerIsCriticalEvenIfNoViewCanSaySo() {
        unagreed = Optional.of(new ServerConditions(
                ImmutableSortedMap.of("ip", HealthCondition.of(Fitness.UNFIT, "no haproxy")),
                ImmutableSortedSet.of(),
                ImmutableSortedSet.of()));

        assertThat(report().health()).isEqualTo(Health.CRITICAL);
        assertThat(fault()).isEqualTo("unfit");
    }

    @Test
    void aStandbyThatIsWorseThanTheOwnerIsNoRedundancy() {
        systems = new AgreedSpecReader(SELF).read("""
                        {"servers": {"flip": {"ip": "127.0.0.1", "port": 1, "systems": ["ip"]},
                                     "flip1": {"ip": "127.0.0.1", "port": 2, "systems": ["ip"]}},
                         "cluster": {"system": {"ip": {"alive": "up", "down": "down", "data": ["10.0.0.1"]}}}}
                        """).systems().values().asList();
        witnessIs(WitnessStatus.State.READY, List.of(), List.of());
        HealthCondition noPing = HealthCondition.of(new Grade(100), new Grade(100), "no ping");

        reports(OTHER, noPing);
        assertThat(report().failuresTolerated()).isZero();

        reports(SELF, noPing);
        assertThat(report().failuresTolerated()).as("the router has failed").isOne();
    }

    @Test
    void anAgentThatHasDiedIsNotTakenForAReboot() {
        otherState = AgreedState.OUT;
        suspected = true;
        assertThat(assess().diagnosis().stopped()).containsExactly(OTHER);

        hasAgentDied = true;
        assertThat(assess().diagnosis().stopped()).isEmpty();
        assertThat(report().problems())
                .extracting(Problem::message)
                .containsExactly("flip1 is down: its agent died or hangs");
    }

    @Test
    void aServerThatFailsAllItsChecksCannotStandInWhateverTheirPenalty() {
        systems = new AgreedSpecReader(SELF).read("""
                        {"servers": {"flip": {"ip": "127.0.0.1", "port": 1, "systems": ["ip"]}},
                         "cluster": {"system": {"ip": {"alive": "up", "down": "down", "data": ["10.0.0.1"]}}}}
                        """).systems().values().asList();
        HealthCondition avoided = HealthCondition.of(new Grade(2), new Grade(2), "no haproxy");

        reports(SELF, avoided);
        assertThat(Readiness.obstacle(report())).isEmpty();

        reports(SELF, avoided.with(HealthCondition.Flag.ALL_CHECKS_FAIL, true));
        assertThat(Readiness.obstacle(report())).get().asString().contains("is not healthy for system ip: no haproxy");
    }

    @Test
    void aRebootedServerIsReadyWhileItsTurnLastsOnlyForTheFailbackDelay() {
        systems = new AgreedSpecReader(SELF).read("""
                        {"servers": {"flip": {"ip": "127.0.0.1", "port": 1, "systems": ["ip"]},
                                     "flip1": {"ip": "127.0.0.1", "port": 2, "systems": ["ip"]}},
                         "cluster": {"system": {"ip": {"alive": "up", "down": "down", "data": ["10.0.0.1"]}}}}
                        """).systems().values().asList();
        DataGroup group = systems.get(0).groups().get(0);
        DataGroup onOther = new DataGroup(
                group.name(), group.data(), group.preferred(), ImmutableList.of(OTHER), ImmutableList.of());
        systems = ImmutableList.of(systems.get(0).with(ImmutableList.of(onOther)));
        orders = List.of(new Order(Order.Kind.REBOOT, "flip", "", "", new Order.Metadata("ann", 0, 0, "")));
        assertThat(Readiness.obstacle(report())).contains("flip is drained");

        reports(SELF, HealthCondition.of(Fitness.FIT, "").withReady(false));

        assertThat(Readiness.obstacle(report())).isEmpty();
    }

    @Test
    void noPromotionIsAdvisedUntilTheLastPrimaryIsKnownToBeAReplica() {
        systems = new AgreedSpecReader(SELF).read("""
                        {"servers": {"flip": {"ip": "127.0.0.1", "port": 1, "systems": ["ip"]}},
                         "cluster": {"system": {"ip": {"alive": "ip_up", "down": "ip_down", "data": ["10.0.0.1"],
                           "health": [{"command": "/bin/primary -q", "role": true}, {"command": "/bin/ready -q"}]}}}}
                        """).systems().values().asList();
        PrimaryHistory.Entry selfWasLast =
                new PrimaryHistory.Entry(ImmutableSortedSet.of(), ImmutableSortedSet.of(0), ImmutableSortedSet.of());
        owners = Owners.DEFAULT.with(PrimaryHistory.of(9, ImmutableSortedMap.of("ip", selfWasLast)));
        intended = ImmutableList.of();
        outage = NodeStatus.Outage.CERTAIN;
        HealthCondition replica = HealthCondition.FIT.withRole(ServiceRole.STANDBY);

        reports(SELF, replica.with(HealthCondition.Flag.REPLICA_UNCONFIRMED, true));
        assertThat(report().problems()).anyMatch(it -> it.line().contains("The last primary, flip, may still run"));

        reports(SELF, replica);
        assertThat(report().problems()).anyMatch(it -> it.line().contains("back or promote a replica"));
    }

    @Test
    void aStaleServerThatFailsItsCheckIsToldToBeRebuilt() {
        systems = new AgreedSpecReader(SELF).read("""
                        {"servers": {"flip": {"ip": "127.0.0.1", "port": 1, "systems": ["ip"]}},
                         "cluster": {"system": {"ip": {"alive": "ip_up", "down": "ip_down", "data": ["10.0.0.1"],
                           "health": [{"command": "/bin/primary -q", "role": true}, {"command": "/bin/ready -q"}]}}}}
                        """).systems().values().asList();
        reports(
                SELF,
                HealthCondition.of(Fitness.UNFIT, "has not streamed")
                        .withRole(ServiceRole.STANDBY)
                        .with(HealthCondition.Flag.CHECK_FAILS, true));
        assertThat(report().problems()).noneMatch(it -> it.line().contains("stale"));

        PrimaryHistory.Entry selfIsStale =
                new PrimaryHistory.Entry(ImmutableSortedSet.of(0), ImmutableSortedSet.of(), ImmutableSortedSet.of());
        owners = Owners.DEFAULT.with(PrimaryHistory.of(9, ImmutableSortedMap.of("ip", selfIsStale)));

        assertThat(report().problems())
                .anySatisfy(it -> assertThat(it.line()).contains("has not streamed", "also stale", "rebuilt"));
    }

    private void reports(ServerId server, HealthCondition condition) {
        conditions.put(
                server,
                new ServerConditions(
                        ImmutableSortedMap.of("ip", condition), ImmutableSortedSet.of(), ImmutableSortedSet.of()));
    }

    @Test
    void anOwnerWithoutARouteIsSilentForThatReason() {
        HealthCondition condition =
                HealthCondition.of(Fitness.AVOIDED, "no route").withFlags(List.of(HealthCondition.Flag.NO_ROUTE));
        reports(SELF, condition);
        silences = List.of(new AddressPings.Silence(new DatumName("ip", "10.0.0.1"), SELF, ImmutableList.of(OTHER)));

        assertThat(tree()).isEqualTo("unfit -no_answer");
        assertThat(report().problems()).allMatch(it -> it.remedy().contains("address or route"));
    }

    private void witnessIs(
            WitnessStatus.State state, List<ServerId> notReadyOn, List<ServerId> winner, ServerId... yielded) {
        witness = Optional.of(new WitnessStatus(
                new Witness.Store(ImmutableList.of("witness_s3")),
                state,
                "HTTP 403",
                ImmutableSortedSet.copyOf(notReadyOn),
                winner.stream().findFirst(),
                ImmutableSortedSet.copyOf(yielded),
                isAddressInUse,
                slowAnswer,
                rejectedRecord,
                recovery));
    }

    @Test
    void aSlowWitnessIsAWarningThatNamesTheTimeoutThatWouldDo() {
        slowAnswer = Duration.ofMillis(2010);
        witnessIs(WitnessStatus.State.READY, List.of(), List.of());

        assertThat(report().warnings()).singleElement().satisfies(it -> {
            assertThat(it.message()).contains("needs 2010 ms");
            assertThat(it.remedy()).contains("ping_timeout to 6100");
        });
    }

    private String witnessState() {
        return Objects.requireNonNull(report().witness()).state();
    }

    @Test
    void aPairToleratesAFailureOnlyAfterItsTestAndRaisesNoAlarmBefore() {
        generationAge = Duration.ofSeconds(1);
        told = ImmutableSet.of(Header.Flag.WITNESS_NOT_READY);
        witnessIs(WitnessStatus.State.UNTESTED, List.of(OTHER), List.of());
        assertThat(report().health()).isEqualTo(Health.HEALTHY);
        assertThat(report().failuresTolerated()).isZero();
        assertThat(witnessState()).isEqualTo(WitnessReport.UNTESTED);
        assertThat(report().servers().values()).allMatch(it -> it.problems().isEmpty());

        witnessIs(WitnessStatus.State.READY, List.of(), List.of());
        assertThat(report().failuresTolerated()).isOne();
        assertThat(witnessState()).isEqualTo(WitnessReport.READY);
    }

    @Test
    void aWitnessThatEitherServerCannotUseIsOneProblem() {
        witnessIs(WitnessStatus.State.UNREACHED, List.of(OTHER), List.of());
        assertThat(report().problems())
                .extracting(Problem::message)
                .containsExactly("flip cannot use the witness: HTTP 403");

        witnessIs(WitnessStatus.State.UNTESTED, List.of(OTHER), List.of());
        assertThat(tree()).isEqualTo("witness_unreached");
        assertThat(report().problems().get(0).fields()).containsEntry("server", "flip1");

        witnessIs(WitnessStatus.State.SPLIT, List.of(OTHER), List.of());
        assertThat(tree()).isEqualTo("witness_split");
        assertThat(report().health()).isEqualTo(Health.DEGRADED);
        assertThat(report().failuresTolerated()).isZero();
    }

    @Test
    void aWinnerIsNamedAndIsNoFault() {
        witnessIs(WitnessStatus.State.READY, List.of(), List.of(SELF), OTHER);

        assertThat(report().health()).isEqualTo(Health.HEALTHY);
        assertThat(report().warnings()).extracting(Problem::message).containsExactly("flip has the casting vote");
        assertThat(report().failuresTolerated()).isZero();
        assertThat(witnessState()).isEqualTo(WitnessReport.DECIDED);
    }

    @Test
    void aMissingQuorumNamesTheServerThatMustReturn() {
        reached = 1;
        suspected = true;

        witnessIs(WitnessStatus.State.READY, List.of(OTHER), List.of(OTHER));
        assertThat(tree()).isEqualTo("no_quorum server_suspected");
        assertThat(report().problems().get(0).line())
                .contains("flip1 has the casting vote, but is unreachable", "Start flip1");

        witnessIs(WitnessStatus.State.READY, List.of(), List.of(), SELF);
        assertThat(report().problems().get(0).line()).contains("flip has given the casting vote to flip1");

        witnessIs(WitnessStatus.State.READY, List.of(), List.of(), SELF, OTHER);
        assertThat(report().problems().get(0).line()).contains("both servers have given up", "flip recover");
    }

    @Test
    void aServerThatMayHaveBeenDeclaredLostSaysWhyItWaits() {
        reached = 1;
        suspected = true;

        recovery = WitnessStatus.Recovery.CHECKING;
        witnessIs(WitnessStatus.State.UNTESTED, List.of(), List.of());
        assertThat(report().problems().get(0).line()).contains("first asks the witness", "within 15 s");

        recovery = WitnessStatus.Recovery.FOUND;
        witnessIs(WitnessStatus.State.UNTESTED, List.of(), List.of());
        assertThat(report().problems().get(0).line()).contains("a new cluster without flip,", "Start flip1");
    }

    @Test
    void aWinnerThatAnswersAndDoesNotCountHasLostItsDisk() {
        reached = 1;

        witnessIs(WitnessStatus.State.READY, List.of(), List.of(OTHER));

        assertThat(report().problems().get(0).line()).contains("a different data_dir", "flip recover --lost flip1");
        assertThat(report().warnings()).isEmpty();

        inOtherCluster = true;
        assertThat(report().problems()).noneMatch(it -> it.line().contains("flip recover --lost"));
    }

    @Test
    void aStandbyThatHearsTheOwnerAdvisesAgainstARecovery() {
        reached = 1;
        suspected = true;
        isAddressInUse = true;

        witnessIs(WitnessStatus.State.READY, List.of(), List.of());

        assertThat(report().problems().get(0).line()).contains("another host answers", "Do not run `flip recover`");
    }

    @Test
    void nobodyIsToldToStartAnAgentThatAnswers() {
        otherState = AgreedState.OUT;

        assertThat(report().problems().get(0).line()).contains("is joining", "Its agent is running");
    }

    @Test
    void anUnconfirmedWinIsNoProblemOfItsServer() {
        told = ImmutableSet.of(Header.Flag.CASTING_VOTE, Header.Flag.VOTE_UNCONFIRMED);

        assertThat(report().servers().values()).allMatch(it -> it.problems().isEmpty());
    }
}
