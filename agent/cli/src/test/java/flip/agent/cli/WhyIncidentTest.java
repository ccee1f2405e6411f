package flip.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.ApiJson;
import flip.agent.api.Failover;
import flip.agent.api.FakeAgent;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.agent.http.AdminServer;
import flip.agent.runtime.TrackedCluster;
import flip.systems.catalog.Order;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code flip why} makes of the journal of an arbiter that has seen several servers fail. */
@Tag("slow")
class WhyIncidentTest {
    private static final Duration FOR_GOOD = Duration.ofHours(1);

    @TempDir
    private Path folder;

    private final TrackedCluster cluster = TrackedCluster.racks();

    private record Agent(List<Failover> failovers) implements FakeAgent {
        @Override
        public StatusReport status() {
            return Reports.of(StatusReport.Health.HEALTHY);
        }
    }

    @Test
    void theLossOfARackIsOneStoryThatEndsWithTheSlowestMove() throws IOException {
        cluster.server("b1").aliveTime = Duration.ofMillis(700);

        crash(FOR_GOOD, "a1", "a2");

        String story = run("why");
        assertThat(story)
                .startsWith("Cause: a1 and a2 went down.\nAffected: 4 addresses and 2 jobs.\nDowntime: up to ")
                .contains(" s for the slowest of them.")
                .containsPattern("jobs +2 +a1, a2 +b1 \\(1\\), b2 \\(1\\)")
                .containsPattern("pool +4 +a1, a2 +b1 \\(2\\), b2 \\(2\\)")
                .containsSubsequence("The slowest move:\nFailover ", " was last heard", "b1 acquired it")
                .doesNotContain("--id");
    }

    @Test
    void aFailbackDoesNotHideTheFailure() throws IOException {
        crash(Duration.ofSeconds(8), "a1", "a2");
        cluster.runFor(20);

        String failure = run("why");
        String id = failure.replaceFirst("(?s).*--id\\s+(\\d+)`.*", "$1");

        // A job that moves twice, because its preferred server is the second to return, counts once.
        assertThat(failure)
                .startsWith("Cause: a1 and a2 went down.\nAffected: 4 addresses and 2 jobs.")
                .containsIgnoringWhitespaces("Moved as planned since then: 4 addresses and 2 jobs.");
        assertThat(run("why --id " + id))
                .doesNotStartWith("Cause: a1 and a2 went down.")
                .contains("Affected: 4 addresses and 2 jobs.", "Failover " + id + ":")
                .doesNotContain("since then");
    }

    @Test
    void aLaterFailureIsAnotherStory() throws IOException {
        crash(FOR_GOOD, "a1");
        crash(FOR_GOOD, "a2");

        assertThat(run("why")).startsWith("Cause: a2 went down.");
        assertThat(run("why --id 1")).startsWith("Cause: a1 went down.\nAffected: 2 addresses and 1 job.");
    }

    @Test
    void whatHasNotArrivedIsCountedAndShown() throws IOException {
        cluster.server("b1").aliveTime = Duration.ofSeconds(20);

        crash(FOR_GOOD, "a1", "a2");

        assertThat(run("why"))
                .contains("Downtime: still going on for 3 of them.", "should move", "Result: no owner yet.")
                .doesNotContain("slowest");
    }

    @Test
    void theFailoversThatWereNotMeasuredAreCounted() throws IOException {
        crash(FOR_GOOD, "a1", "a2");
        List<Failover> failovers = new ArrayList<>(journal());
        String unmeasured = ApiJson.write(failovers.get(0)).replaceFirst("(\"gap_ms\": ?)\\d+", "$1null");
        failovers.set(0, ApiJson.read(unmeasured, Failover.class));

        assertThat(run("why", failovers))
                .containsIgnoringWhitespaces("unknown, because this server could not measure it for 1 job");
    }

    @Test
    void aMoveThatStillWaitsDoesNotSwallowALaterFailure() throws IOException {
        cluster.server("b1").aliveTime = Duration.ofSeconds(25);
        cluster.server("b2").aliveTime = Duration.ofSeconds(25);
        crash(FOR_GOOD, "a1");
        cluster.runFor(8);

        crash(FOR_GOOD, "a2");

        assertThat(run("why")).startsWith("Cause: a2 went down.");
    }

    @Test
    void aDrainIsOneStoryToo() throws IOException {
        cluster.order(Order.Kind.DRAIN, "a1");

        assertThat(run("why")).startsWith("Cause: a1 is drained.\nAffected: 2 addresses and 1 job.");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 12})
    void theStepsOfADrainAreOneStory(int aliveSeconds) throws IOException {
        Duration alive = Duration.ofSeconds(aliveSeconds).plusMillis(30);
        List.of("b1", "b2").forEach(it -> cluster.server(it).aliveTime = alive);

        drainInSteps(Duration.ofSeconds(aliveSeconds + 1));

        assertThat(run("why"))
                .startsWith("Cause: a1 and a2 are drained.\nAffected: 4 addresses.")
                .containsPattern("pool +4 +a1, a2 +b1 \\(2\\), b2 \\(2\\)");
    }

    @Test
    void theEndOfADrainIsAnotherStory() throws IOException {
        drainInSteps(Duration.ofSeconds(1));

        cluster.undo(Order.Kind.DRAIN_STEP);

        assertThat(run("why")).doesNotContain("are drained").containsPattern("pool +4 +b1, b2 +a1 \\(2\\), a2 \\(2\\)");
    }

    /** Moves the addresses of a1 and a2 away, one after the other. */
    private void drainInSteps(Duration timeOfStep) {
        for (String address : List.of("10.0.0.1", "10.0.0.2", "10.0.0.5", "10.0.0.6")) {
            cluster.drainStep(List.of("a1", "a2"), "pool", address, timeOfStep);
        }
    }

    @Test
    void aFilterNarrowsTheStoryAndTheJsonStaysOneFailover() throws IOException {
        crash(FOR_GOOD, "a1", "a2");

        assertThat(run("why --system pool")).contains("Affected: 4 addresses.").doesNotContain("jobs");
        assertThat(ApiJson.read(run("why --json"), Failover.class))
                .isEqualTo(journal().get(journal().size() - 1));
    }

    @Test
    void aStoryWhoseBeginningIsForgottenSaysSo() throws IOException {
        crash(FOR_GOOD, "a1", "a2");
        cluster.server("c").failovers.pollFirstEntry();

        assertThat(run("why")).contains("More may have moved");
    }

    @Test
    void theFailoverOfAPairHasNoSummary() throws IOException {
        TrackedCluster pair = TrackedCluster.pair();
        pair.server("a").crashFor(FOR_GOOD);
        pair.runFor(6);

        String text = run("why", List.copyOf(pair.server("b").failovers.values()));

        assertThat(text.replaceAll("\\d{4}-.* s  ", "")).isEqualTo("""
                Failover 1: s/d0 moved from a to b, because a is down.
                Result: no owner for up to 1.5 s.

                  a was last heard
                ~ a lost the right to hold it
                  a was suspected
                  a quorum agreed on the move
                  b acquired it

                ~ marks a time that is estimated from the lease, or from when a report arrived.
                Most of the downtime is ping_timeout (1000 ms) plus guard (250 ms). Lower values
                  make a failover faster, but need a steady network.
                """);
    }

    private void crash(Duration time, String... servers) {
        List.of(servers).forEach(it -> cluster.server(it).crashFor(time));
        cluster.runFor(6);
    }

    private List<Failover> journal() {
        return List.copyOf(cluster.server("c").failovers.values());
    }

    private String run(String command) throws IOException {
        return run(command, journal());
    }

    private String run(String command, List<Failover> journal) throws IOException {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        try (AdminServer server = AdminServer.bind(folder.resolve("flip.sock"), new Agent(journal))) {
            Commands.run((command + " -s " + server.socket()).split(" ", -1), (config, id) -> 0, out, out);
        }
        return text.toString();
    }
}
