package flip.agent.election;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import flip.agent.api.ApiJson;
import flip.agent.api.ElectionReport;
import flip.agent.api.ElectionReport.LockReport;
import flip.systems.election.Candidacy;
import flip.systems.election.ElectionStatus;
import flip.systems.election.LockRecord;
import flip.systems.election.Peer;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ElectionReporterTest {
    private static final long SECRET = 987_654_321;
    private static final LockRecord RESERVED = new LockRecord(
            NodeStates.B,
            7,
            new Candidacy("x", new Peer("ann", 42), Duration.ofSeconds(10), SECRET),
            false,
            Duration.ofSeconds(9));

    @Test
    void theTimesRunOnAfterTheSnapshot() {
        ElectionReport report = report(1, Duration.ofSeconds(4));

        assertThat(report.unknownPermitsMs()).isEqualTo(116_000);
        assertThat(report.lock("/0000"))
                .contains(new LockReport("/0000", "b", "x", "7", 10_000, "ann", 42, false, 5000));
        assertThat(report(1, Duration.ofHours(1)).unknownPermitsMs()).isZero();
    }

    @Test
    void noReportHasTheSecret() {
        assertThat(ApiJson.write(report(1, Duration.ZERO))).contains("ann").doesNotContain(Long.toString(SECRET));
    }

    @Test
    void theLocksComeInPages() {
        ElectionReport report = report(1001, Duration.ZERO);

        assertThat(report.page("").clusterLocks()).hasSize(1000);
        assertThat(report.page("/0999").clusterLocks()).map(LockReport::path).containsExactly("/1000");
        assertThat(report.page("/0999-gone").clusterLocks())
                .map(LockReport::path)
                .containsExactly("/1000");
        assertThat(report.abridged().clusterLocks()).isEmpty();
        assertThat(report.abridged().clusterLockCount()).isEqualTo(1001);
    }

    private static ElectionReport report(int count, Duration age) {
        ImmutableSortedMap.Builder<String, LockRecord> locks = ImmutableSortedMap.naturalOrder();
        for (int i = 0; i < count; i++) {
            locks.put("/%04d".formatted(i), RESERVED);
        }
        ElectionStatus status = new ElectionStatus(
                Optional.of(NodeStates.A),
                ImmutableSortedMap.of(),
                Optional.empty(),
                0,
                1000,
                ImmutableList.of(),
                Duration.ofMinutes(2),
                locks.buildOrThrow(),
                ImmutableList.of());
        return new ElectionReporter().report("", status, age);
    }
}
