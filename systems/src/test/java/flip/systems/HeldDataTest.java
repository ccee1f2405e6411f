package flip.systems;

import static flip.systems.Given.documented;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.command.Handover;
import flip.systems.event.RunOutcome;
import flip.systems.placement.DocumentDraft;
import flip.systems.placement.Move;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What each server knows about the data that others hold. */
class HeldDataTest {
    private static final ClusterSpecReader NONE = text -> {
        throw new IllegalArgumentException(text);
    };
    private static final DatumName GOOD = new DatumName("ip", "192.168.0.2");
    private static final DatumName BAD = new DatumName("ip", "192.168.0.1");

    private final NodeCluster all = new NodeCluster(documented(), NONE);

    /** Otherwise the next server would take it without asking who has it. */
    @Test
    void aDatumIsHeldOnlyOnceItsAliveHasSucceeded() {
        RunOutcome failed = new RunOutcome.Failed(Duration.ZERO, "exit code 1");
        all.testNode("flip1").runOutcomes.put("alive " + BAD.datum(), failed);
        all.testNode("flip").runOutcomes.put("alive " + BAD.datum(), failed);

        all.allStart();
        all.until(() -> {
            assertThat(held("flip")).doesNotContain(BAD);
            assertThat(held("flip2")).doesNotContain(BAD);
            return tries("flip") > 1 && tries("flip1") > 1;
        });
        all.testNode("flip").runOutcomes.clear();
        all.testNode("flip1").runOutcomes.clear();

        all.until(() -> held("flip2").equals(Set.of(GOOD, BAD)));
        assertThat(all.table()).hasSize(2);
    }

    /** Without a quorum, no view takes the datum away from its dead owner. */
    @Test
    void aDatumHasNotArrivedOnAnOwnerThatNoLongerAnswers() {
        all.allStart();
        all.until(() -> held("flip2").contains(GOOD));
        Node observer = all.testNode("flip2").node();
        List<Move> moves = List.of(new Move(GOOD, ids(), observer.plan().owners(GOOD)));

        all.testNode("flip").dies();
        all.testNode("flip1").dies();
        all.passes(Duration.ofSeconds(10));

        assertThat(observer.hasArrived(moves)).isFalse();
    }

    /** A command that waited for the whole list of owners would wait until its timeout. */
    @Test
    void aNewCopyHasArrivedAlthoughAnotherCopyHasGoneMeanwhile() {
        SystemSpec copies = Given.spec(SystemSpec.Kind.REPLICATE, List.of("a", "b", "c"), List.of(Given.group("x")));
        NodeCluster three = new NodeCluster(
                Given.clusterSpec(List.of(Given.server("a"), Given.server("b"), Given.server("c")), copies), NONE);
        DatumName name = new DatumName(copies.name(), "x");
        Move toA = new Move(name, ids("b", "c"), ids("a", "b", "c"));
        Move toC = new Move(name, ids("a", "b"), ids("a", "b", "c"));
        three.allStart();
        three.until(() -> three.testNode("b").node().hasArrived(List.of(toC)));
        Node b = three.testNode("b").node();

        three.testNode("c").dies();
        three.until(
                () -> b.plan().owners(name).size() == 2 && !b.held(Set.of(name)).isEmpty());

        assertThat(b.hasArrived(List.of(toA))).isTrue();
        assertThat(b.hasArrived(List.of(toC))).isFalse();
        Handover handover = new Handover(b.plan().clusterSpec(), b.view(), List.of(toA, toC));
        assertThat(handover.diverted(handover.document(), b.view())).contains(toC);
    }

    /** {@code flip enable} of a healthy datum would otherwise time out for as long as another one is broken. */
    @Test
    void aCopyHasArrivedAlthoughItsServerLacksAnotherDatum() {
        SystemSpec copies =
                Given.spec(SystemSpec.Kind.REPLICATE, List.of("a", "b"), List.of(Given.group("bad"), Given.group("x")));
        NodeCluster three = new NodeCluster(
                Given.clusterSpec(List.of(Given.server("a"), Given.server("b"), Given.server("c")), copies), NONE);
        RunOutcome failed = new RunOutcome.Failed(Duration.ZERO, "exit code 1");
        three.testNode("a").runOutcomes.put("alive bad", failed);
        three.testNode("b").runOutcomes.put("alive bad", failed);
        Move bad = new Move(new DatumName(copies.name(), "bad"), ids(), ids("a"));
        Move good = new Move(new DatumName(copies.name(), "x"), ids(), ids("a", "b"));
        three.allStart();
        three.passes(Duration.ofSeconds(60));
        Node c = three.testNode("c").node();

        Duration wait = three.until(() -> {
            assertThat(c.hasArrived(List.of(bad))).isFalse();
            return c.hasArrived(List.of(good));
        });

        assertThat(wait).isLessThan(Duration.ofSeconds(5));
        List<Move> undrained = Stream.of(bad, good)
                .map(it -> new Move(it.datum(), ids("b"), ids("a", "b")))
                .toList();
        assertThat(new Handover(c.plan().clusterSpec(), c.view(), undrained)
                        .withoutBrokenCopies()
                        .moves())
                .extracting(Move::datum)
                .containsExactly(good.datum());
    }

    /** A server lists a datum that it lacks only after some time, so its silence about a new one proves nothing. */
    @Test
    void aFailingCopyHasNotArrivedMerelyBecauseItIsNotOverdueYet() {
        SystemSpec copies =
                Given.spec(SystemSpec.Kind.REPLICATE, List.of("a"), List.of(Given.group("new"), Given.group("old")));
        ClusterSpec file = Given.clusterSpec(List.of(Given.server("a"), Given.server("b"), Given.server("c")), copies);
        Map<String, ClusterSpec> documents = new TreeMap<>();
        NodeCluster three = new NodeCluster(file, text -> Objects.requireNonNull(documents.get(text)));
        RunOutcome failed = new RunOutcome.Failed(Duration.ZERO, "exit code 1");
        three.testNode("a").runOutcomes.putAll(Map.of("alive new", failed, "alive old", failed));
        List<Move> enabled = List.of(new Move(new DatumName(copies.name(), "new"), ids(), ids("a")));
        three.allStart();
        three.passes(Duration.ofSeconds(20));
        Node c = three.testNode("c").node();
        Order disable = Order.disable(copies.name(), "new", new Order.Metadata("test", 1, 0, ""));

        for (UnaryOperator<DocumentDraft> change :
                List.<UnaryOperator<DocumentDraft>>of(it -> it.add(disable), it -> it.removeIf(disable::equals))) {
            ClusterSpec next = change.apply(new DocumentDraft(c.plan().clusterSpec(), c.view()))
                    .build("test", "a change");
            documents.put(next.configuration().text(), next);
            three.testNode("c").proposes(next.configuration().text());
            Moment end = three.now().plus(Duration.ofSeconds(10));
            three.until(() -> {
                assertThat(c.hasArrived(enabled)).isFalse();
                return three.now().isAfter(end);
            });
            assertThat(c.plan().clusterSpec()).isEqualTo(next);
        }
    }

    private static ImmutableList<ServerId> ids(String... names) {
        return Stream.of(names).map(Given::id).collect(ImmutableList.toImmutableList());
    }

    private Set<DatumName> held(String server) {
        return all.testNode(server).node().held(Set.of(GOOD, BAD));
    }

    private long tries(String server) {
        return all.testNode(server).runs.stream()
                .filter(run -> run.verb() == Verb.ALIVE && run.datum().equals(BAD.datum()))
                .count();
    }
}
