package flip.agent.control.status;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.ApiJson;
import flip.agent.api.ElectionReport;
import flip.agent.api.Problem;
import flip.membership.protocol.Timing;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionStallsTest {
    private static final Timing WAN =
            new Timing(Duration.ofSeconds(5), Duration.ofSeconds(15), Duration.ofSeconds(3), Duration.ZERO, 3);

    @Test
    void onlyAWaitThatOutlastsAFailoverIsAProblem() {
        assertThat(find("{wait_reason: '', awaited_ms: {a: 22000, b: 24000}}"))
                .extracting(Problem::message)
                .containsExactly("elections have waited 24 s for b");
    }

    @Test
    void aServerWithoutAQuorumBlamesNoOther() {
        assertThat(find("{wait_reason: no_quorum, awaited_ms: {b: 24000}}")).isEmpty();
    }

    @Test
    void unknownPermitsAreAProblemOnlyForACandidateThatWaitsForThem() {
        String report = """
                {wait_reason: '%s', awaited_ms: {}, unknown_permits_ms: 120000, cluster_locks: [{path: '/led'}],
                 paths: [{path: '/led', candidates: 1}, {path: '/free', candidates: %d, watchers: 1}]}
                """;

        assertThat(find(report.formatted("", 0))).isEmpty();
        assertThat(find(report.formatted("drained", 1))).isEmpty();
        assertThat(find(report.formatted("", 1)))
                .map(Problem::message)
                .singleElement()
                .asString()
                .startsWith("a candidate waits for /free, which gets no new leader for 120 s");
    }

    private static List<Problem> find(String report) {
        return ElectionStalls.find(ApiJson.read(report, ElectionReport.class), WAN);
    }
}
