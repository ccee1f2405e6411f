package flip.systems;

import static flip.systems.Given.documented;
import static flip.systems.Given.driven;
import static flip.systems.Given.stopping;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Header;
import flip.membership.protocol.Timing;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Last will of a server that sends very many messages during one lease. */
class LongLeaseTest {
    /** Half a replay window, and the messages of one step. */
    private static final long FEW = 512 + 20;

    private static final Timing TIMING =
            new Timing(Duration.ofMillis(20), Duration.ofSeconds(20), Duration.ofSeconds(3), Duration.ZERO, 3);

    private static ClusterSpec clusterSpec() {
        ClusterConfig file = documented().configuration();
        SystemSpec ip = driven(stopping(Given.ip(documented())), "d");
        return new ClusterSpec(
                new ClusterConfig(1, 38, file.quorum(), file.roster(), TIMING, "configuration 1"),
                ImmutableSortedMap.of(ip.name(), ip));
    }

    @Test
    void noLastWillGetsTooOldForTheReplayWindow() {
        NodeCluster all = new NodeCluster(clusterSpec(), text -> {
            throw new IllegalArgumentException("there is no other");
        });
        NodeCluster.TestNode owner = all.testNode("flip1");
        all.allStart();
        all.until(() -> all.table().equals(List.of("192.168.0.1 flip1", "192.168.0.2 flip")));
        owner.step(new Event.DriverReady("d"));
        all.until(() -> !owner.lastWills.isEmpty());
        int before = owner.lastWills.size();

        all.passes(TIMING.pingTimeout().dividedBy(2));

        assertThat(owner.lastWills).hasSizeGreaterThan(before + 1);
        List<Long> sequenceNumbers = owner.lastWills.stream()
                .map(lastWill -> lastWill.messages().values().iterator().next().header())
                .map(Header::sequenceNumber)
                .toList();
        for (int at = 1; at < sequenceNumbers.size(); at++) {
            assertThat(sequenceNumbers.get(at) - sequenceNumbers.get(at - 1)).isLessThan(FEW);
        }
    }
}
