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

    private static List<Problem> find(String report) {
        return ElectionStalls.find(ApiJson.read(report, ElectionReport.class), WAN);
    }
}
