package flip.agent.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.ApiJson;
import flip.agent.api.Failover;
import flip.agent.api.StatusReport;
import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** This server is a. */
class AlertPolicyTest {
    private static final StatusReport HEALTHY =
            ApiJson.read("{server: a, health: healthy, problems: []}", StatusReport.class);

    private final List<Failover> failovers = new ArrayList<>(List.of(failover(1, "server_down", "b", "a")));
    private final AlertPolicy policy = new AlertPolicy(failovers);
    private Moment now = new Moment(0);

    private static StatusReport without(String state, String verdict) {
        return ApiJson.read("""
                {server: a, health: %s, servers: {b: {state: %s}},
                 problems: [{code: server_down, severity: error, message: 'b is down', fields: {server: b}}]}
                """.formatted(verdict, state), StatusReport.class);
    }

    private static Failover failover(int id, String cause, String from, String to) {
        return ApiJson.read("""
                {id: %d, system: ip, data: [x], count: 1, from: [%s], to: [%s], cause: %s, reason: why, steps: [],
                 started_at: '2027-01-01T00:00:00Z', ended_at: then, gap_ms: 1, advice: none}
                """.formatted(id, from, to, cause), Failover.class);
    }

    /** Returns the subjects of so many seconds. */
    private List<String> during(int seconds, StatusReport report) {
        List<String> subjects = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            policy.check(now, report, failovers, true).ifPresent(subjects::add);
            now = now.plus(Duration.ofSeconds(1));
        }
        return subjects;
    }

    @Test
    void aVerdictThatAlternatesBetweenTwoBadOnesIsTold() {
        assertThat(during(20, without("down", "degraded"))).isEmpty();

        assertThat(during(20, without("down", "critical"))).hasSize(1);
    }

    @Test
    void aNewVerdictIsToldOnceWhenItHasLasted() {
        assertThat(during(100, HEALTHY)).isEmpty();
        assertThat(during(30, without("down", "degraded"))).isEmpty();
        assertThat(during(100, HEALTHY)).isEmpty();

        assertThat(during(31, without("down", "degraded"))).containsExactly("flip on a: degraded: b is down");
        assertThat(during(1000, without("down", "degraded"))).isEmpty();
        assertThat(during(100, HEALTHY)).containsExactly("flip on a: healthy again");
    }

    @Test
    void aProperStopIsNoReasonForTenMinutesUnlessItIsCritical() {
        assertThat(during(300, without("out", "degraded"))).isEmpty();
        assertThat(during(10, without("up", "degraded")))
                .as("its service starts")
                .isEmpty();
        assertThat(during(100, HEALTHY)).isEmpty();

        assertThat(during(600, without("out", "degraded"))).isEmpty();
        assertThat(during(1, without("out", "degraded"))).hasSize(1);
        assertThat(during(31, without("out", "critical"))).hasSize(1);
    }

    @Test
    void onlyTheNewOwnerTellsOfAMoveAndOnlyOfAnUnplannedOne() {
        failovers.addAll(List.of(
                failover(2, "order", "b", "a"),
                failover(3, "unhealthy", "a", "b"),
                failover(4, "lease_lost", "a", "a")));
        assertThat(during(10, HEALTHY)).isEmpty();

        failovers.add(failover(5, "unhealthy", "b", "a"));

        assertThat(policy.check(now, HEALTHY, failovers, false)).isEmpty();
        assertThat(during(10, HEALTHY)).containsExactly("flip on a: ip/x moved from b to a, because why");
    }

    @Test
    void whatTheRateLimitHoldsBackIsToldLater() {
        List<String> subjects = new ArrayList<>();
        for (int id = 2; id < 22; id++) {
            failovers.add(failover(id, "unhealthy", "b", "a"));
            subjects.addAll(during(1, HEALTHY));
        }

        assertThat(subjects).hasSize(AlertPolicy.BURST);
        assertThat(during(360, HEALTHY)).singleElement().asString().endsWith("(the last of 10 moves)");
    }
}
