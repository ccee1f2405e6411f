package flip.systems.reconciler;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.view;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import flip.membership.protocol.Server;
import flip.systems.Given;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The cost of one run does not depend on the number of data. A node that checks thousands of data each time answers no
 * ping meanwhile, and loses its lease.
 */
class ManyDataTest {
    private static final List<Server> SERVERS = List.of(server("a"), server("b"), server("c"));
    private static final Splitter WORDS = Splitter.on(' ');
    private static final int FEW = 100;
    private static final int MANY = 4 * FEW;

    /**
     * Most growth of the cost: twice the growth of the data. A full check after each run would take four times as much.
     */
    private static final int MAX_COUNT = 2 * MANY / FEW;

    /** Makes the owner of so many data, and another server that has settled for that epoch. */
    private static ReconcilerFixture stage(int data, long settled) {
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", settled);
        stage.says("c", 1);
        String[] ids = IntStream.range(0, data).mapToObj(Integer::toString).toArray(String[]::new);
        ClusterSpec clusterSpec = clusterSpec(SERVERS, spec(List.of("a"), ids));
        stage.installs(view(1, clusterSpec, "a", "b", "c"), clusterSpec);
        return stage;
    }

    /** Number of comparisons until nothing is left to do. */
    private static long comparisons(int data, BiFunction<ReconcilerFixture, String, List<String>> aliveEnds) {
        ReconcilerFixture stage = stage(data, 1);
        Queue<String> todo = new ArrayDeque<>(stage.reconcile());
        int ended = 0;
        while (!todo.isEmpty()) {
            List<String> words = WORDS.splitToList(todo.remove());
            if (words.get(0).equals("alive")) {
                todo.addAll(aliveEnds.apply(stage, words.get(1)));
                ended++;
            } else if (words.get(0).equals("down")) {
                todo.addAll(stage.releases(words.get(1)));
            }
        }
        assertThat(ended).isEqualTo(data);
        return stage.comparisons;
    }

    /** Number of comparisons for an event that brings no news, while all data wait for a release. */
    private static long idleComparisons(int data) {
        ReconcilerFixture stage = stage(data, 0);
        assertThat(stage.reconcile()).containsExactly("settle 1");
        long before = stage.comparisons;
        assertThat(stage.reconcile()).isEmpty();
        return stage.comparisons - before;
    }

    /** Every packet is such an event. A full check after each would keep the others waiting. */
    @Test
    void anEventWithoutNewsCostsTheSameForAnyNumberOfData() {
        assertThat(idleComparisons(MANY)).isEqualTo(idleComparisons(FEW));
    }

    /** At a first start, each server waits for the others while it releases what they own. */
    @Test
    void aReportOfProgressChecksNoWaitingGroup() {
        String[] ids = IntStream.range(0, MANY).mapToObj(Integer::toString).toArray(String[]::new);
        ClusterSpec clusterSpec = clusterSpec(SERVERS, spec(List.of("a", "b"), ids));
        ReconcilerFixture stage = ReconcilerFixture.onForeignHost("a", clusterSpec);
        stage.reconcile();
        stage.startsIncarnation(1);
        stage.leasedUntil(stage.now().plus(Duration.ofHours(1)));
        stage.says("b", 0);
        stage.says("c", 1);
        stage.installs(view(1, clusterSpec, "a", "b", "c"), clusterSpec);
        stage.reconcile();
        long before = stage.comparisons;

        stage.passes(Duration.ofMillis(100));
        stage.reconcile();

        assertThat(stage.progress.epoch()).isEqualTo(1);
        assertThat(stage.comparisons - before).isLessThan(FEW);
    }

    /** The agent passes the ends of a batch on together, and only then reconciles. */
    @Test
    void aGroupIsCheckedOnceWhenManyOfItsDataAreLost() {
        assertThat(comparisonsAfterLosing(FEW)).isEqualTo(comparisonsAfterLosing(1));
    }

    private static long comparisonsAfterLosing(int lost) {
        String[] ids = IntStream.range(0, FEW).mapToObj(Integer::toString).toArray(String[]::new);
        SystemSpec spec = spec(SystemSpec.Kind.SHARD, List.of("a"), List.of(Given.group("g", ids)));
        ClusterSpec clusterSpec = clusterSpec(SERVERS, Given.driven(Given.parallel(spec, FEW), "ip_driver"));
        ReconcilerFixture stage = ReconcilerFixture.of("a");
        stage.says("b", 1);
        stage.says("c", 1);
        stage.installs(view(1, clusterSpec, "a", "b", "c"), clusterSpec);
        stage.reconcile();
        List.of(ids).forEach(stage::acquires);
        long before = stage.comparisons;
        for (String id : List.of(ids).subList(0, lost)) {
            stage.reconciler.reported(stage.now(), new Event.Lost("ip", id, Step.DRIVER, "its lease has ended"));
        }
        assertThat(stage.reconcile()).hasSize(lost);
        return stage.comparisons - before;
    }

    @Test
    void theCostOfAnAliveDoesNotDependOnTheNumberOfData() {
        long few = comparisons(FEW, ReconcilerFixture::acquires);

        assertThat(few).isGreaterThan(FEW);
        assertThat(comparisons(MANY, ReconcilerFixture::acquires)).isLessThan(few * MAX_COUNT);
    }

    @Test
    void theCostOfAFailureDoesNotDependOnTheNumberOfData() {
        long few = comparisons(FEW, ReconcilerFixture::failsToAcquire);

        assertThat(few).isGreaterThan(FEW);
        assertThat(comparisons(MANY, ReconcilerFixture::failsToAcquire)).isLessThan(few * MAX_COUNT);
    }
}
