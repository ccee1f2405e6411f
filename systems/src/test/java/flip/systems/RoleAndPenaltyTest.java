package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.Notice;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Order;
import flip.systems.catalog.Program;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.placement.DocumentDraft;
import flip.systems.placement.Obstacles;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A datum whose checks have a role or a penalty. Its home is a, and c does not carry it. */
class RoleAndPenaltyTest {
    private static final Duration A_MOMENT = Duration.ofMillis(200);
    private static final Duration A_WHILE = Duration.ofSeconds(10);
    private static final HealthCheck ROLE = check("primary", Fitness.UNFIT).with(true, 0);
    private static final HealthCheck LIGHT = check("light", Fitness.AVOIDED).with(false, 10);
    private static final HealthCheck MEDIUM = check("medium", Fitness.AVOIDED).with(false, 20);
    private static final HealthCheck HEAVY = check("heavy", Fitness.AVOIDED).with(false, 25);

    private final Map<String, ClusterSpec> documents = new HashMap<>();
    private ClusterSpec file = Given.documented();
    private NodeCluster all = new NodeCluster(file, this::read);
    private boolean releases;
    private FailbackPolicy failback = FailbackPolicy.IMMEDIATE;
    private Duration mature = Duration.ZERO;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theDatumFollowsEachPrimaryAtOnceAndStandbysAreFit(boolean releasesWhenAllFail) {
        releases = releasesWhenAllFail;
        failback = FailbackPolicy.MANUAL;
        start(ROLE);

        for (String server : List.of("b", "a", "b", "a", "b", "a")) {
            assertThat(all.table()).isEmpty();
            pass(server, ROLE);
            assertOn(server);
            fail(server, ROLE);
            assertThat(all.testNode(server).node().healthProblems().values()).isEmpty();
        }

        assertThat(all.testNode("c").notices)
                .extracting(Notice::sentence)
                .noneMatch(it -> it.matches(".*(healthy for|cannot serve|deprioritized|failback).*"))
                .contains("b is a primary of system ip", "b is a replica of system ip: process primary: no");
    }

    @Test
    void anUnfitPrimaryDoesNotLoseTheDatumToAStandby() {
        start(ROLE);
        fail("a", ROLE);
        pass("b", ROLE);

        tell("b", new Event.Checked("ip", Fitness.UNFIT, "no carrier"));

        assertOn("b");
    }

    @Test
    void aFormerPrimaryThatComesBackLeavesTheDatumToTheNewOne() {
        start(ROLE);
        pass("a", ROLE);
        crash("a");
        all.passes(A_WHILE);
        pass("b", ROLE);

        all.testNode("a").starts(file, this::read);
        pass("a", ROLE);
        all.passes(A_WHILE);

        assertOn("b");
        assertThat(acquisitions("b")).isOne();
        fail("b", ROLE);
        assertThat(all.table()).as("a is stale").isEmpty();
        pass("b", ROLE);
        assertOn("b");
        assertThat(all.mostHolders).containsEntry("x", 1);
    }

    @Test
    void aPrimaryWhoseServiceHasStoppedIsNotCalledAReplica() {
        HealthCheck ready = check("ready", Fitness.UNFIT);
        start(ROLE, ready);
        pass("a", ready);
        pass("a", ROLE);
        pass("b", ready);
        fail("b", ROLE);

        fail("a", ready);
        fail("a", ROLE);

        SystemSpec spec = spec(ROLE, ready);
        View view = all.testNode("c").status().view();
        assertThat(Obstacles.of(spec, view, Given.id("a"), spec.groups().get(0)))
                .contains("failing its health check");
        assertThat(Obstacles.of(spec, view, Given.id("b"), spec.groups().get(0)))
                .contains("a replica");
    }

    @Test
    void aRestartedPrimaryWaitsForItsFirstResult() {
        start(ROLE);
        pass("a", ROLE);

        crash("a");
        all.testNode("a").starts(file, this::read);
        all.passes(A_WHILE);

        assertThat(acquisitions("a") + acquisitions("b")).isOne();
        pass("a", ROLE);
        assertOn("a");
    }

    @Test
    void aNewOrChangedRoleCheckLeavesTheDatumOnThePrimary() {
        start();

        for (HealthCheck check : List.of(ROLE, check("other", Fitness.UNFIT).with(true, 0))) {
            configure(check);
            fail("b", check);
            pass("a", check);
        }

        assertOn("a");
        assertThat(acquisitions("a")).isOne();
    }

    @Test
    void aServerAcquiresNothingBeforeANewRoleCheckHasPassed() {
        start();
        configure(ROLE);

        fail("a", ROLE);

        assertThat(all.table()).isEmpty();
        pass("b", ROLE);
        assertOn("b");
    }

    @Test
    void theLeastSumOfPenaltiesWins() {
        startWithPenalties();

        fail("b", LIGHT);
        fail("a", HEAVY);
        assertOn("b");
        fail("b", MEDIUM);
        assertOn("a");
        tell("a", new Event.Checked("ip", Fitness.AVOIDED, "a cause without a penalty"));
        assertOn("b");
    }

    @Test
    void aTieMovesNothing() {
        startWithPenalties();
        fail("b", LIGHT);
        fail("a", HEAVY);
        fail("a", LIGHT);

        fail("b", HEAVY);
        all.passes(A_WHILE);

        assertOn("b");
        assertThat(acquisitions("b")).isOne();
    }

    @Test
    void aCheckThatFailsAgainRightAfterItsRecoveryBringsNothingBack() {
        startWithPenalties();
        fail("b", MEDIUM);
        fail("a", LIGHT);

        for (int i = 0; i < 3; i++) {
            fail("a", HEAVY);
            pass("a", HEAVY);
        }

        assertOn("b");
        assertThat(acquisitions("b")).isOne();
        all.passes(A_WHILE);
        assertOn("a");
    }

    @Test
    void aCheckThatFlapsBesideALastingFailureIsDampedForAMinuteAtMost() {
        flapBesideALastingFailure();

        assertThat(acquisitions("b")).isEqualTo(2);
        assertThat(all.until(() -> all.table().equals(List.of("x a"))))
                .isBetween(Duration.ofSeconds(55), Duration.ofMinutes(1));
    }

    @Test
    void aServerThatHasFlappedTakesOverWhenTheOwnerGetsWorse() {
        flapBesideALastingFailure();

        fail("b", MEDIUM);

        assertOn("a");
    }

    @Test
    void aFailbackEndsTheDampingBesideALastingFailure() {
        flapBesideALastingFailure();

        ClusterSpec next = new DocumentDraft(file, all.testNode("c").node().view())
                .add(new Order(Order.Kind.FAILBACK, "", "", "", new Order.Metadata("test", 1, 0, "")))
                .build("test", "a failback");
        documents.put(next.configuration().text(), next);
        all.testNode("c").proposes(next.configuration().text());
        all.passes(A_MOMENT);

        assertOn("a");
    }

    @Test
    void aServerThatHasPausedLeavesTheDatumToALastingFailure() {
        mature = A_WHILE.minusSeconds(1);
        startWithPenalties();
        fail("b", LIGHT);
        all.passes(A_WHILE.multipliedBy(2));

        all.testNode("a").pauses(Duration.ofSeconds(3));
        all.passes(A_WHILE.dividedBy(2));

        assertOn("b");
        all.passes(A_WHILE);
        assertOn("a");
    }

    @Test
    void theDelayOfTheFailbackKeepsNothingOnAFailure() {
        failback = new FailbackPolicy.Automatic(Duration.ofMinutes(5));
        startWithPenalties();
        fail("b", LIGHT);
        all.passes(A_WHILE.multipliedBy(2));
        fail("a", HEAVY);

        pass("a", HEAVY);
        all.passes(A_WHILE);

        assertOn("a");
    }

    /** Ends with a in a pause of 160 s. */
    private void flapBesideALastingFailure() {
        startWithPenalties();
        fail("b", LIGHT);
        all.passes(A_WHILE.multipliedBy(2));
        for (int i = 0; i < 7; i++) {
            fail("a", HEAVY);
            assertOn("b");
            pass("a", HEAVY);
            all.passes(Duration.ofSeconds(2));
        }
        assertOn("b");
    }

    @Test
    void oneMissedPingOfTheStandbyDoesNotOutweighADeadServiceWithASmallPenalty() {
        HealthCheck ping = new HealthCheck(
                        HealthCheck.Kind.PING,
                        ImmutableList.of("gateway"),
                        true,
                        Duration.ofSeconds(30),
                        A_MOMENT,
                        2,
                        3,
                        Fitness.AVOIDED)
                .with(false, 50);
        start(LIGHT, ping);
        for (String server : List.of("a", "b")) {
            pass(server, LIGHT);
            pass(server, ping);
        }
        fail("b", ping);
        assertOn("a");

        fail("a", LIGHT);

        assertOn("b");
    }

    @Test
    void aLastingReasonReplacesTheFirstOne() {
        start(ROLE);
        tell("a", new Event.Probed("ip", ROLE.id(), Optional.of("refused")));

        for (int i = 0; i < 10; i++) {
            assertThat(reason("a")).endsWith("refused");
            fail("a", ROLE);
        }

        assertThat(reason("a")).isEqualTo("process primary: no");
    }

    private static HealthCheck check(String name, Fitness failure) {
        return new HealthCheck(
                HealthCheck.Kind.PROCESS, ImmutableList.of(name), true, A_MOMENT, A_MOMENT, 1, 1, failure);
    }

    private SystemSpec spec(HealthCheck... checks) {
        return Given.stopping(Given.spec(List.of("a", "b"), "x"))
                .with(Supervision.of(ImmutableList.copyOf(checks), releases, failback, Program.NONE));
    }

    private void startWithPenalties() {
        start(LIGHT, MEDIUM, HEAVY);
        for (HealthCheck check : List.of(LIGHT, MEDIUM, HEAVY)) {
            pass("a", check);
            pass("b", check);
        }
    }

    private void pass(String server, HealthCheck check) {
        tell(server, new Event.Probed("ip", check.id(), Optional.empty()));
    }

    private void fail(String server, HealthCheck check) {
        tell(server, new Event.Probed("ip", check.id(), Optional.of("no")));
    }

    private void crash(String server) {
        all.testNode(server).dies();
        all.testNode(server).held.clear();
    }

    private String reason(String server) {
        return all.testNode("c").node().view().health(Given.id(server), "ip").reason();
    }

    private void assertOn(String server) {
        assertThat(all.table()).containsExactly("x " + server);
    }

    private void start(HealthCheck... checks) {
        file = document(checks);
        all = new NodeCluster(file, this::read);
        all.allStart();
        all.passes(A_WHILE);
    }

    private void configure(HealthCheck check) {
        ClusterSpec next = document(check);
        all.testNode("b").proposes(next.configuration().text());
        all.passes(A_WHILE);
        assertThat(all.testNode("a").node().plan().systems()).isEqualTo(next.systems());
    }

    private ClusterSpec document(HealthCheck... checks) {
        ClusterSpec next = Given.withMature(
                Given.clusterSpec(
                        documents.size(),
                        Stream.of("a", "b", "c").map(Given::server).toList(),
                        spec(checks)),
                mature);
        documents.put(next.configuration().text(), next);
        return next;
    }

    private ClusterSpec read(String text) {
        return Objects.requireNonNull(documents.get(text));
    }

    private void tell(String server, Event event) {
        all.testNode(server).step(event);
        all.passes(A_MOMENT);
    }

    private long acquisitions(String server) {
        return all.testNode(server).runs.stream()
                .filter(it -> it.verb() == Verb.ALIVE)
                .count();
    }
}
