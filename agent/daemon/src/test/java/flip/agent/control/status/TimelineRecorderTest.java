package flip.agent.control.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.sun.management.ThreadMXBean;
import flip.agent.config.AgreedSpecReader;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Guard;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.forecast.AssumedViews;
import flip.systems.placement.DocumentDraft;
import flip.systems.reconciler.OldConnections;
import flip.systems.status.AddressPings;
import flip.systems.status.NodeStatus;
import flip.systems.status.NodeStatus.Outage;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What b records of the job x, which belongs on a. */
class TimelineRecorderTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");
    private static final String TEXT = """
            {"servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["job"]},
                         "b": {"ip": "127.0.0.1", "port": 2, "systems": ["job"]},
                         "c": {"ip": "127.0.0.1", "port": 3}},
             "cluster": {"system": {"job": {"alive": "up", "down": "down", "data": ["x"]}}}}
            """;
    private static final ClusterSpec PLAIN = new AgreedSpecReader(B).read(TEXT);

    private final TimelineRecorder recorder = new TimelineRecorder();
    private ClusterSpec document = PLAIN;
    private List<AddressPings.Silence> silences = List.of();
    private Duration silent = Duration.ZERO;

    @Test
    void anOutageAndADisabledTimeStayWhatTheyWere() {
        sample(1, Outage.NONE, A);
        sample(2, Outage.NONE, A);
        sample(3, Outage.CERTAIN);
        document = new DocumentDraft(PLAIN, AssumedViews.allUp(PLAIN))
                .add(Order.disable("job", "x", new Order.Metadata("ann", 0, 0, "")))
                .build("b", "");
        sample(4, Outage.NONE);
        document = PLAIN;
        sample(5, Outage.NONE, A);

        assertThat(periods()).containsExactly("1 HELD a", "3 NO_OWNER", "4 DISABLED", "5 HELD a");
    }

    @Test
    void aHolderThatDoesNotAnswerPingsDoesNotServe() {
        silences = List.of(new AddressPings.Silence(new DatumName("job", "x"), A, ImmutableList.of(B)));
        sample(1, Outage.NONE, A);
        silences = List.of();
        sample(2, Outage.NONE, A);

        assertThat(periods()).containsExactly("1 UNSERVED a", "2 HELD a");
    }

    @Test
    void aCrashedHolderHasHeldOnlyUntilItWasLastHeard() {
        sample(1, Outage.NONE, A);
        sample(2, Outage.NONE, A);
        sample(3, Outage.NONE, A);
        silent = Duration.ofSeconds(2);
        sample(4, Outage.POSSIBLE);

        assertThat(periods()).containsExactly("1 HELD a", "2 UNKNOWN");
    }

    @Test
    void nothingIsKnownOfTheTimeInWhichTheAgentHasStalled() {
        sample(1, Outage.NONE, A);
        sample(2, Outage.NONE, A);
        sample(60, Outage.NONE, A);

        assertThat(periods()).containsExactly("1 HELD a", "2 UNKNOWN", "60 HELD a");
    }

    @Test
    void flappingPushesTheOldestPeriodsOut() {
        for (int second = 1; second <= 2 * TimelineRecorder.MAX_PERIODS; second++) {
            sample(second, Outage.NONE, second % 2 == 0 ? A : B);
        }

        assertThat(periods()).hasSize(TimelineRecorder.MAX_PERIODS).endsWith("400 HELD a");
    }

    /** Each browser asks up to five times a second, and there may be thousands of data with a long past. */
    @Test
    void theTimelinesAreMadeAnewOnlyAfterAChange() {
        sample(1, Outage.NONE, A);
        var first = recorder.timelines();

        sample(2, Outage.NONE, A);

        assertThat(recorder.timelines()).isSameAs(first);
        sample(3, Outage.NONE, B);
        assertThat(periods()).containsExactly("1 HELD a", "3 HELD b");
    }

    @Test
    void anIdleSampleDoesNoWorkForEachDatum() {
        String data =
                IntStream.range(0, 2000).mapToObj(it -> ", \"d" + it + "\"").collect(Collectors.joining());
        document = new AgreedSpecReader(B).read(TEXT.replace("[\"x\"", "[\"x\"" + data));
        sample(1, Outage.NONE, A);
        sample(2, Outage.NONE, A);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        sample(3, Outage.NONE, A);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(40_000);
    }

    private List<String> periods() {
        return recorder.timelines().getFirst().periods().stream()
                .map(it -> (Instant.parse(it.since()).getEpochSecond() + " " + it.state() + " " + it.server()).strip())
                .toList();
    }

    private void sample(int second, Outage outage, ServerId... holders) {
        NodeStatus.GroupStatus group = new NodeStatus.GroupStatus(
                ImmutableList.of(A),
                ImmutableList.copyOf(holders),
                ImmutableList.of(),
                ImmutableSortedMap.of(),
                ImmutableSortedSet.of(),
                Optional.empty(),
                outage);
        NodeStatus.SystemStatus system = new NodeStatus.SystemStatus(
                SystemSpec.Kind.SHARD,
                SystemSpec.NoQuorumPolicy.STOP,
                Guard.NONE,
                false,
                ImmutableSortedMap.of("x", group));
        NodeStatus.ServerStatus ofA = new NodeStatus.ServerStatus(
                NodeStatus.AgreedState.UP,
                Duration.ZERO,
                true,
                1,
                true,
                silent.isZero(),
                silent,
                Duration.ZERO,
                true,
                ImmutableSet.of(),
                1,
                Duration.ZERO,
                !silent.isZero(),
                false,
                false,
                false,
                Optional.empty());
        NodeStatus status = new NodeStatus(
                B,
                Incarnation.NONE,
                NodeStatus.Phase.RUNNING,
                AssumedViews.allUp(document),
                1,
                2,
                3,
                3,
                true,
                Duration.ZERO,
                1,
                ImmutableSortedMap.of(A, ofA),
                ImmutableSortedMap.of("job", system),
                Optional.empty(),
                0,
                0,
                ImmutableSortedMap.of(),
                Optional.empty(),
                ImmutableList.of(),
                OldConnections.NONE,
                ImmutableList.of());
        recorder.record(Instant.ofEpochSecond(second), status, document, silences);
    }
}
