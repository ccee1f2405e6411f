package flip.systems.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Owners;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.catalog.ResourceAgent;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Views in a row, each with one letter for a, b and c: H is healthy, D deprioritized, U unhealthy, and a dot is a
 * server that is down. The item x prefers them in that order.
 */
class LastOwnersTest {
    private static final List<String> NAMES = List.of("a", "b", "c");

    private ClusterSpec document = document(0, "start_copy", NAMES, "x");
    private View view = Given.view(1, document);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UUU                 | a  | a new item starts anywhere
            ... ... .UU         | b  | it is new until it has had an owner
            HUU UUU             | a  | the owner keeps it
            HUU .UU             | '' | no unhealthy standby starts it
            HUU .UU ... .U.     | '' | not even after a power failure
            UHU U.U UUU         | b  | the last owner takes it back, and not the preferred server
            HUU .UU .UH         | c  | a standby that recovers starts it
            HUD .UD             | c  | so does a deprioritized one
            HHU .HU ..U U.U     | '' | an earlier owner does not count
            """)
    void onlyTheLastOwnerHasAnItemWhileUnhealthy(String views, String owner, String story) {
        follow(views);

        assertThat(owners("x")).as(story).isEqualTo(owner);
    }

    @Test
    void anAddressWithFlipsOwnScriptsGoesToAnUnhealthyServer() {
        document = document(0, "ip_up", NAMES, "x");

        follow("HUU .UU");

        assertThat(owners("x")).isEqualTo("b");
    }

    @ParameterizedTest
    @CsvSource({"HUU .UU", "HUU UUU"})
    void aMoveOverridesTheRule(String views) {
        follow(views);

        order(it -> it.add(order(Order.Kind.MOVE, "c")));

        assertThat(owners("x")).isEqualTo("c");
    }

    @Test
    void aMoveTakesNothingFromAHealthyOwnerToAnUnhealthyServer() {
        follow("HUU");

        assertThatThrownBy(() -> order(it -> it.add(order(Order.Kind.MOVE, "c"))))
                .hasMessageContaining("c cannot take");
    }

    @Test
    void aMoveFromBeforeTheFailureOverridesNothing() {
        follow("HHU");
        order(it -> it.add(order(Order.Kind.MOVE, "b")));

        follow("HUU .UU");

        assertThat(owners("x")).isEmpty();
    }

    @Test
    void aDrainThatWouldLeaveNoOwnerIsRefused() {
        follow("UUU");

        assertThatThrownBy(() -> order(it -> it.add(new Order(Order.Kind.DRAIN, "a", "", "", note()))))
                .hasMessageContaining("no other server is ready");
    }

    @Test
    void aServerThatOnlyHadThePlanDuringAPauseIsNotTheLastOwner() {
        follow("HHU");
        order(it -> it.add(new Order(Order.Kind.PAUSE, "", "", "", note())));

        follow("UHU UHU UUU");
        order(it -> it.removeIf(any -> true));

        assertThat(owners("x")).isEqualTo("a");
    }

    @Test
    void theRecordOutlastsANewItemAndTheRemovalOfTheLastOwner() {
        follow("HUU .UU");

        place(document(1, "start_copy", List.of("b", "c"), "new", "x"), ".UU");
        follow(".UU");

        assertThat(owners("x")).isEmpty();
        assertThat(owners("new")).isNotEmpty();
    }

    /** The records are kept by index, and the new item gets the index that x had. */
    @Test
    void aNewItemDoesNotInheritTheRecordOfAnother() {
        follow("HUU .UU");

        place(document(1, "start_copy", NAMES, "new", "x"), ".UU");

        assertThat(owners("new")).isNotEmpty();
        assertThat(owners("x")).isEmpty();
    }

    @Test
    void aLastOwnerThatIsReinstalledDuringAPauseIsLikeAnyOtherServer() {
        follow("HUU");
        order(it -> it.add(new Order(Order.Kind.PAUSE, "", "", "", note())));
        follow(".UU");

        admitWithNewDisk("a");
        follow("UUU UUU");
        order(it -> it.removeIf(any -> true));

        assertThat(owners("x")).isEmpty();
    }

    @Test
    void theOnlyServerOfASystemTakesItBackEvenWithANewDisk() {
        document = document(0, "start_copy", List.of("a"), "x");
        follow("HHH .HH");

        admitWithNewDisk("a");
        follow("UHH");

        assertThat(owners("x")).isEqualTo("a");
    }

    /** That version gives the item to b, and copies the record that names a. */
    @Test
    void aRecordThatVersionTwoHasCopiedNoLongerCounts() {
        follow("HUU .UU");
        view = facts(document, ".UU").with(Owners.DEFAULT.with(view.owners().lastOwners()));

        follow("UUU");

        assertThat(owners("x")).isEqualTo("b");
    }

    private void admitWithNewDisk(String server) {
        view = Given.with(view, server, new ServerState(new Incarnation(99, 0), ServerState.State.OUT, true))
                .with(view.exclusions(), view.conditions())
                .with(view.owners());
    }

    private void follow(String views) {
        Stream.of(views.split(" ")).forEach(it -> place(document, it));
    }

    private void order(UnaryOperator<DocumentDraft> change) {
        ClusterSpec next = change.apply(new DocumentDraft(document, view)).build("test", "an order");
        String[] up = NAMES.stream().filter(it -> view.isUp(Given.id(it))).toArray(String[]::new);
        place(next, Given.view(view.epoch() + 1, next, up).with(ImmutableSortedSet.of(), view.conditions()));
    }

    private Order order(Order.Kind kind, String server) {
        return new Order(kind, server, "ip", "x", note());
    }

    private Order.Metadata note() {
        return new Order.Metadata("test", view.epoch(), 0, "");
    }

    private void place(ClusterSpec next, String letters) {
        place(next, facts(next, letters));
    }

    private void place(ClusterSpec next, View facts) {
        view = facts.with(PlacementRules.place(document, view, next, facts));
        document = next;
    }

    private View facts(ClusterSpec under, String letters) {
        Map<ServerId, ServerConditions> conditions = new TreeMap<>();
        for (int at = 0; at < NAMES.size(); at++) {
            if (letters.charAt(at) != '.') {
                Fitness fitness = switch (letters.charAt(at)) {
                    case 'H' -> Fitness.FIT;
                    case 'D' -> Fitness.AVOIDED;
                    default -> Fitness.UNFIT;
                };
                conditions.put(
                        Given.id(NAMES.get(at)),
                        new ServerConditions(
                                ImmutableSortedMap.of("ip", HealthCondition.of(fitness, "as given")),
                                ImmutableSortedSet.of(),
                                ImmutableSortedSet.of()));
            }
        }
        String[] up = conditions.keySet().stream().map(ServerId::value).toArray(String[]::new);
        return Given.view(view.epoch() + 1, under, up).with(ImmutableSortedSet.of(), conditions);
    }

    private String owners(String item) {
        return new Plan(document, view, Given.id("a"))
                .owners(new DatumName("ip", item)).stream().map(ServerId::value).collect(Collectors.joining());
    }

    private static ClusterSpec document(int version, String alive, List<String> carriers, String... items) {
        return Given.clusterSpec(
                version,
                NAMES.stream().map(Given::server).toList(),
                Given.withSteps(Given.spec(carriers, items), new ResourceAgent.Scripts(alive, "down")));
    }
}
