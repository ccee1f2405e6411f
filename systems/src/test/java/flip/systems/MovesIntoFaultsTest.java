package flip.systems;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.FailbackPolicy;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Order;
import flip.systems.catalog.Program;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.health.Routing;
import flip.systems.placement.DocumentDraft;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An address goes to no server that cannot serve it, and does not go to and fro. Its home is a, and c only votes. */
class MovesIntoFaultsTest {
    private static final int STEP_MILLIS = 50;
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Map<String, ClusterSpec> documents = new HashMap<>();
    private final Set<String> stopped = new TreeSet<>();

    /** When in each interval a server tries its check. */
    private final Map<String, Integer> phases = new TreeMap<>(Map.of("a", 0, "b", 500));

    /** Owners so far, without the first. */
    private final List<String> moves = new ArrayList<>();

    private final Map<String, Long> heldAt = new TreeMap<>();
    private Predicate<String> works = server -> !stopped.contains(server);
    private ClusterSpec file = Given.documented();
    private NodeCluster all = new NodeCluster(file, this::read);
    private HealthCheck check = check(Fitness.UNFIT);
    private boolean isOverloaded;
    private String owner = "a";
    private long millis;

    private static HealthCheck check(Fitness failure) {
        return new HealthCheck(HealthCheck.Kind.TCP, ImmutableList.of("x:1"), true, SECOND, SECOND, 2, 3, failure);
    }

    private ClusterSpec read(String text) {
        return Objects.requireNonNull(documents.get(text));
    }

    private void start(boolean releasesWhenAllFail) {
        file = DocumentDraft.first(Given.clusterSpec(
                Stream.of("a", "b", "c").map(Given::server).toList(),
                Given.stopping(Given.spec(List.of("a", "b"), "x"))
                        .with(Supervision.of(
                                ImmutableList.of(check),
                                releasesWhenAllFail,
                                FailbackPolicy.IMMEDIATE,
                                Program.NONE))));
        all = new NodeCluster(file, this::read);
        all.allStart();
        run(20_000);
        assertThat(owner).isEqualTo("a");
        moves.clear();
    }

    private void run(long length) {
        for (long end = millis + length; millis < end; millis += STEP_MILLIS) {
            phases.forEach((server, phase) -> {
                if (millis % check.interval().toMillis() == phase) {
                    all.testNode(server)
                            .step(new Event.Probed(
                                    "ip",
                                    check.id(),
                                    works.test(server) ? Optional.empty() : Optional.of("refused"),
                                    isOverloaded));
                }
            });
            all.passes(Duration.ofMillis(STEP_MILLIS));
            for (String line : all.table()) {
                String holder = line.substring(2);
                heldAt.put(holder, millis);
                if (!holder.equals(owner)) {
                    owner = holder;
                    moves.add(holder);
                }
            }
        }
    }

    private void crash(String server) {
        all.testNode(server).dies();
        all.testNode(server).held.clear();
    }

    private void restart(String server) {
        all.testNode(server).starts(file, this::read);
    }

    private void setRoute(String server, boolean present) {
        all.testNode(server)
                .step(new Event.Checked(
                        "ip", Fitness.FIT, present ? "" : "no route", present ? Routing.COMPLETE : Routing.MISSING));
    }

    @Test
    void aServerThatRebootsWithoutARouteLeavesTheAddressWhereItWorks() {
        start(false);
        crash("a");
        run(5000);

        restart("a");
        setRoute("a", false);
        run(20_000);
        assertThat(moves).containsExactly("b");

        setRoute("a", true);
        run(2000);
        assertThat(moves).containsExactly("b", "a");
    }

    @Test
    void ifNoServerHasARouteAllAreFitAndTheAddressReturns() {
        start(false);
        setRoute("b", false);
        setRoute("a", false);
        run(5000);
        crash("a");
        run(5000);

        restart("a");
        setRoute("a", false);
        run(10_000);

        assertThat(moves).containsExactly("b", "a");
        assertThat(Stream.of("a", "b").map(it -> all.testNode("c").node().view().fitness(Given.id(it), "ip")))
                .containsOnly(Fitness.FIT);
    }

    @Test
    void aRouteThatNoServerCanSetDoesNotHideAnOwnerWithoutAnyRoute() {
        start(false);
        Stream.of("b", "a")
                .forEach(
                        it -> all.testNode(it).step(new Event.Checked("ip", Fitness.FIT, "unset", Routing.INCOMPLETE)));
        run(5000);
        assertThat(all.testNode("b").node().isConnected("ip")).isTrue();

        setRoute("a", false);
        run(5000);

        assertThat(moves).containsExactly("b");
    }

    @Test
    void aRouteThatNoServerCanSetIsNamedAndMovesNothingUntilOneCan() {
        String reason = "this host cannot set the route to the moon";
        start(false);

        Stream.of("b", "a")
                .forEach(it -> all.testNode(it).step(new Event.Checked("ip", Fitness.FIT, reason, Routing.INCOMPLETE)));
        run(5000);
        assertThat(moves).isEmpty();
        assertThat(all.testNode("c").node().view().health(Given.id("a"), "ip").reason())
                .isEqualTo(reason);

        setRoute("b", true);
        run(5000);
        assertThat(moves).containsExactly("b");
    }

    @Test
    void aServerThatReturnsFromACutWhileItsCheckBeginsToFailTakesNothing() {
        start(false);
        all.cut("a");
        run(10_000);

        stopped.add("a");
        run(100);
        all.heal();
        run(10_000);

        assertThat(moves).containsExactly("b");
    }

    @Test
    void aServerThatRestartsMustPassRiseTries() {
        start(false);
        crash("a");
        run(5000);

        restart("a");
        run(500);
        phases.remove("a");
        run(10_000);
        assertThat(moves).as("after one good try").containsExactly("b");
        assertThat(all.testNode("c").node().view().health(Given.id("a"), "ip").word())
                .as("that is no fault")
                .isEqualTo("waiting");

        crash("b");
        run(5000);
        assertThat(moves).as("when the owner is lost").containsExactly("b", "a");
    }

    @ParameterizedTest
    @CsvSource({
        "UNFIT, 0",
        "UNFIT, 100",
        "UNFIT, 300",
        "UNFIT, 600",
        "UNFIT, 900",
        "AVOIDED, 0",
        "AVOIDED, 300",
        "AVOIDED, 600",
        "AVOIDED, 900"
    })
    void servicesThatRecoverHalfASecondApartMoveNothing(Fitness failure, int offset) {
        check = check(failure);
        start(false);
        phases.put("b", 200);
        stopped.addAll(List.of("a", "b"));
        run(10_000 + offset);

        stopped.remove("b");
        run(500);
        stopped.remove("a");
        run(10_000);

        assertThat(moves).isEmpty();
    }

    @Test
    void anOwnerThatDoesNotRecoverIsReplacedOneSecondLater() {
        start(false);
        stopped.addAll(List.of("a", "b"));
        run(10_000);

        stopped.remove("b");
        run(2700);

        assertThat(moves).containsExactly("b");
    }

    /** This is what the import makes of a check with a weight and {@code interval 10}. */
    private HealthCheck rareCheckWithPenalty() {
        Duration interval = Duration.ofSeconds(10);
        return new HealthCheck(HealthCheck.Kind.TCP, check.words(), true, interval, interval, 1, 1, Fitness.AVOIDED)
                .with(false, 20);
    }

    @Test
    void theAddressFollowsAServiceThatMovesWithinThreeSecondsHoweverRareItsCheck() {
        check = rareCheckWithPenalty();
        stopped.add("b");
        start(true);

        for (String next : List.of("b", "a", "b")) {
            stopped.remove(next);
            stopped.add(owner);
            run(4000);
            assertThat(owner).isEqualTo(next);
            run(16_000);
        }

        assertThat(moves).containsExactly("b", "a", "b");
    }

    @Test
    void servicesWithAPenaltyThatRecoverWithinThreeSecondsMoveNothing() {
        check = rareCheckWithPenalty();
        phases.putAll(Map.of("a", 2500, "b", 0));
        stopped.add("b");
        start(true);
        stopped.add("a");
        run(20_000);

        stopped.clear();
        run(20_000);

        assertThat(moves).isEmpty();
    }

    /** The check fails wherever the address is, and passes 2 s after it has left. */
    private void overload() {
        isOverloaded = true;
        works = server -> millis - heldAt.getOrDefault(server, 0L) > 2000;
    }

    private void runUntilHoldDown() {
        overload();
        for (int i = 0; i < 60 && !isHeldDown(); i++) {
            run(1000);
        }
        assertThat(isHeldDown()).isTrue();
        run(8000);
        moves.clear();
    }

    private boolean isHeldDown() {
        return all.testNode("c").node().view().health(Given.id(owner), "ip").has(HealthCondition.Flag.HOLD_DOWN);
    }

    @Test
    void anAddressThatMakesEachOwnerFailMovesOnceAMinute() {
        start(false);

        overload();
        run(60_000);
        assertThat(moves).hasSize(4);
        run(600_000);

        assertThat(moves).hasSize(14);
        assertThat(all.mostHolders).containsEntry("x", 1);
    }

    @Test
    void underReleaseNothingWaits() {
        start(true);

        overload();
        run(60_000);

        assertThat(moves).hasSizeGreaterThan(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"crash", "cut", "stop", "carrier", "route", "drain", "move", "failback", "dead"})
    void onlyASlowCheckWaitsForTheEndOfAHoldDown(String fault) {
        start(false);
        runUntilHoldDown();
        String other = owner.equals("a") ? "b" : "a";

        switch (fault) {
            case "crash" -> crash(owner);
            case "dead" -> isOverloaded = false;
            case "cut" -> all.cut(owner);
            case "stop" -> all.testNode(owner).step(new Event.Leave());
            case "carrier" -> all.testNode(owner).step(new Event.Checked("ip", Fitness.UNFIT, "no carrier"));
            case "route" -> setRoute(owner, false);
            case "drain" -> order(Order.Kind.DRAIN, owner, "", "");
            case "move" -> order(Order.Kind.MOVE, other, "ip", "x");
            default -> order(Order.Kind.FAILBACK, "", "", "");
        }
        run(3000);

        assertThat(moves).startsWith(other);
    }

    private void order(Order.Kind kind, String server, String system, String group) {
        ClusterSpec next = new DocumentDraft(file, all.testNode("c").node().view())
                .add(new Order(kind, server, system, group, new Order.Metadata("test", 1, 0, "")))
                .build("test", "an order");
        documents.put(next.configuration().text(), next);
        all.testNode("c").proposes(next.configuration().text());
    }

    @Test
    void lostCarriersBeginNoHoldDown() {
        start(false);

        for (int i = 0; i < 6; i++) {
            String failing = owner;
            all.testNode(failing).step(new Event.Checked("ip", Fitness.UNFIT, "no carrier"));
            run(500);
            assertThat(owner).isNotEqualTo(failing);
            assertThat(isHeldDown()).isFalse();
            all.testNode(failing).step(new Event.Checked("ip", Fitness.FIT, ""));
            run(500);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"AVOIDED", "UNFIT"})
    void aNewCheckThatFailsEverywhereMovesNothing(Fitness failure) {
        start(false);
        check = new HealthCheck(HealthCheck.Kind.TCP, ImmutableList.of("x:2"), true, SECOND, SECOND, 2, 3, failure);
        stopped.addAll(List.of("a", "b"));
        ClusterSpec next = Given.clusterSpec(
                1,
                file.configuration().roster().servers(),
                Given.ip(file)
                        .with(Supervision.of(ImmutableList.of(check), false, FailbackPolicy.IMMEDIATE, Program.NONE)));
        documents.put(next.configuration().text(), next);

        all.testNode("a").proposes(next.configuration().text());
        all.until(() -> all.testNode("a").node().plan().view().configVersion().version() == 1);
        all.testNode("b").diskStalled = true;
        all.testNode("a").step(new Event.Probed("ip", check.id(), Optional.of("refused")));
        all.passes(Duration.ofMillis(100));
        all.testNode("b").diskRecovers();
        run(10_000);

        assertThat(all.testNode("c").node().view().fitness(Given.id("a"), "ip")).isEqualTo(failure);
        assertThat(all.testNode("a").runs)
                .filteredOn(it -> it.verb() == Verb.DOWN)
                .isEmpty();
    }
}
