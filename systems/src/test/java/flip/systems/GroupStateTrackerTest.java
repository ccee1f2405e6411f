package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Roster;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Program;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import flip.systems.event.RunOutcome;
import flip.systems.reconciler.GroupStateTracker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** States for the hook {@code notify}. The servers a and b carry the system, a is the home, and c only votes. */
class GroupStateTrackerTest {
    private static final Duration A_WHILE = Duration.ofSeconds(5);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final HealthCheck CHECK = new HealthCheck(
            HealthCheck.Kind.PROCESS, ImmutableList.of("web"), false, SECOND, SECOND, 2, 2, Fitness.UNFIT);

    private final List<ClusterSpec> versions = new ArrayList<>();
    private NodeCluster all = new NodeCluster(Given.documented(), this::read);
    private ImmutableList<HealthCheck> checks = ImmutableList.of();
    private FailbackPolicy failback = FailbackPolicy.IMMEDIATE;

    @Test
    void eachServerBeginsAsAStandbyAndAnArbiterHasNoState() {
        start(Given.group("g", "x", "y"));

        assertThat(told("a")).containsExactly("standby", "owner");
        assertThat(told("b")).containsExactly("standby");
        assertThat(told("c")).isEmpty();
    }

    @Test
    void aServerThatStartsWithoutAQuorumIsAStandby() {
        all = new NodeCluster(configure(Given.group("x")), this::read);

        all.testNode("a").starts(versions.get(0), this::read);
        all.passes(Duration.ofMinutes(1));

        assertThat(told("a")).containsExactly("standby");
    }

    @Test
    void theFirstStateWaitsForTheFirstResultOfTheChecks() {
        checks = ImmutableList.of(CHECK);
        start(Given.group("x"));
        assertThat(told("b")).isEmpty();

        tell("b", new Event.Probed("ip", CHECK.id(), Optional.of("no")));
        tell("b", new Event.Probed("ip", CHECK.id(), Optional.empty()));
        assertThat(told("b")).containsExactly("unfit");

        tell("b", new Event.Probed("ip", CHECK.id(), Optional.empty()));
        assertThat(told("b")).startsWith("standby");
    }

    @Test
    void anOwnerThatIsCutOffIsUnfitAtOnceAndAStandbyWhenItIsBack() {
        failback = FailbackPolicy.MANUAL;
        formed(Given.group("g", "x", "y"));

        all.cut("a");
        all.until(() -> all.testNode("b").held.size() == 2);
        assertThat(told("a")).containsExactly("unfit");

        all.passes(A_WHILE);
        all.heal();
        all.passes(A_WHILE.multipliedBy(3));
        assertThat(told("a")).containsExactly("standby");
        assertThat(told("b")).containsExactly("owner");
    }

    @Test
    void anOwnerThatTheGatewayLetsGoOnIsNeverUnfit() {
        formedBesideGateway();

        all.testNode("a").dies();
        all.until(() -> all.testNode("b").held.isEmpty());
        all.passes(A_WHILE.multipliedBy(3));

        assertThat(all.testNode("b").held).containsExactly("x", "y");
        assertThat(all.testNode("b").states).containsExactly("ip/x owner");
    }

    @Test
    void anOwnerThatTheGatewayDoesNotAnswerIsUnfitBeforeItsPeerTakesOver() {
        formedBesideGateway();

        all.cut("b");
        all.until(() -> all.testNode("a").held.size() == 2);

        assertThat(all.testNode("b").states).containsExactly("ip/y unfit");
    }

    @Test
    void aStandbyIsUnfitOnlyAfterALongCut() {
        formed(Given.group("x"));

        cutFor("b", GroupStateTracker.CUT_OFF_DELAY.dividedBy(2));
        assertThat(told("b")).isEmpty();

        cutFor("b", GroupStateTracker.CUT_OFF_DELAY.multipliedBy(2));
        assertThat(told("b")).containsExactly("unfit", "standby");
        assertThat(told("a")).isEmpty();
    }

    @Test
    void aServerThatRecoversIsAStandbyBeforeItIsTheOwnerAgain() {
        formed(Given.group("x"));

        become("a", Fitness.UNFIT);
        become("a", Fitness.FIT);

        assertThat(told("a")).containsExactly("unfit", "standby", "owner");
        assertThat(told("b")).containsExactly("owner", "standby");
    }

    @Test
    void anUnfitServerThatKeepsItsDataStaysTheOwner() {
        formed(Given.group("x"));

        become("b", Fitness.UNFIT);
        become("a", Fitness.UNFIT);

        assertThat(told("a")).isEmpty();
        assertThat(told("b")).containsExactly("unfit");
    }

    @Test
    void anAvoidedServerIsAStandby() {
        formed(Given.group("x"));

        become("a", Fitness.AVOIDED);

        assertThat(told("a")).containsExactly("standby");
    }

    @Test
    void aServerWhoseStepFailsIsUnfitAndNeverTheOwner() {
        formed(Given.group("g", "x", "y"));
        all.testNode("b").runOutcomes.put("alive y", new RunOutcome.NotStarted("no"));

        become("a", Fitness.AVOIDED);
        all.until(() -> !all.testNode("b").states.isEmpty());

        assertThat(told("b")).containsExactly("unfit");
    }

    @Test
    void ownerAndStandbyAreStoppedOnceBeforeTheirNodesEnd() {
        formed(Given.group("x"));

        tell("b", new Event.Leave());
        tell("a", new Event.Leave());
        all.until(() -> !all.testNode("a").nodeExits.isEmpty());

        assertThat(told("a")).containsExactly("stopped");
        assertThat(told("b")).containsExactly("stopped");
    }

    @Test
    void dataThatComeAndGoChangeNoStateEvenIfTheGroupIsRenamed() {
        formed(Given.group("x", "x", "y"));

        change(Given.group("x", "x", "y", "z"));
        change(Given.group("y", "y", "z"));

        assertThat(all.table()).containsExactly("y a", "z a");
        assertThat(told("a")).isEmpty();
        assertThat(told("b")).isEmpty();
    }

    @Test
    void eachGroupHasItsOwnStateAndOneThatIsRemovedIsStopped() {
        formed(Given.preferring("x", "a"));

        change(Given.preferring("x", "a"), Given.preferring("y", "b"));
        change(Given.preferring("y", "b"));

        assertThat(all.testNode("a").states).containsExactly("ip/y standby", "ip/x stopped");
        assertThat(all.testNode("b").states).containsExactly("ip/y standby", "ip/y owner", "ip/x stopped");
    }

    private ClusterSpec configure(DataGroup... groups) {
        Supervision usual = Supervision.of(checks, false, failback, Program.NONE);
        Supervision supervision = new Supervision(
                usual.health(),
                usual.ownership(),
                usual.verification(),
                usual.job(),
                new Supervision.Hooks(Program.NONE, new Program(ImmutableList.of("tell"))),
                usual.fence(),
                usual.execution(),
                usual.linger());
        ClusterSpec next = Given.clusterSpec(
                versions.size(),
                List.of(Given.server("a"), Given.server("b"), Given.server("c")),
                Given.stopping(Given.spec(SystemSpec.Kind.SHARD, List.of("a", "b"), List.of(groups)))
                        .with(supervision));
        versions.add(next);
        return next;
    }

    private ClusterSpec read(String text) {
        return versions.get(Integer.parseInt(text.substring("configuration ".length())));
    }

    private void start(DataGroup... groups) {
        all = new NodeCluster(configure(groups), this::read);
        all.allStart();
        all.passes(A_WHILE.multipliedBy(2));
    }

    private void formed(DataGroup... groups) {
        start(groups);
        all.testNode("a").states.clear();
        all.testNode("b").states.clear();
    }

    /** Forms a pair in which each server has a group. */
    private void formedBesideGateway() {
        SystemSpec system = configure(Given.preferring("x", "a"), Given.preferring("y", "b"))
                .systems()
                .values()
                .asList()
                .get(0);
        Timing timing = new Timing(Duration.ofMillis(250), SECOND, Given.TIMING.guard(), Duration.ZERO, 3);
        Roster roster = Roster.of(List.of(Given.server("a"), Given.server("b")));
        ClusterSpec pair = new ClusterSpec(
                new ClusterConfig(0, 7, 2, roster, timing, "configuration 0").with(new Witness.Gateway("192.0.2.254")),
                ImmutableSortedMap.of(system.name(), system));
        versions.set(0, pair);
        all = new NodeCluster(pair, this::read);
        all.allStart();
        all.passes(A_WHILE.multipliedBy(2));
        assertThat(all.table()).containsExactly("x a", "y b");
        all.testNode("b").states.clear();
    }

    private void change(DataGroup... groups) {
        all.testNode("a").proposes(configure(groups).configuration().text());
        all.passes(A_WHILE);
    }

    private void cutFor(String server, Duration time) {
        all.cut(server);
        all.passes(time);
        all.heal();
        all.passes(A_WHILE.multipliedBy(3));
    }

    private void become(String server, Fitness fitness) {
        tell(server, new Event.Checked("ip", fitness, "the reason"));
    }

    private void tell(String server, Event event) {
        all.testNode(server).step(event);
        all.passes(A_WHILE);
    }

    /** Takes the states since the last call. */
    private List<String> told(String server) {
        List<String> states = all.testNode(server).states.stream()
                .map(it -> it.substring(it.indexOf(' ') + 1))
                .toList();
        all.testNode(server).states.clear();
        return states;
    }
}
