package flip.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.EventCode;
import flip.agent.api.EventRecord;
import flip.agent.api.Failover;
import flip.agent.api.FakeAgent;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.agent.http.AdminServer;
import flip.systems.diagnosis.Severity;
import flip.systems.failover.Stage;
import flip.systems.placement.MoveCause;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code flip why} and {@code flip events} after a crash and its failback. */
class FailoverCommandsTest {
    private static final String START = "2026-12-25T03:00:00Z";
    private static final String END = "2026-12-25T03:00:01.900Z";

    @TempDir
    private Path folder;

    private static final class History implements FakeAgent {
        @Override
        public StatusReport status() {
            return Reports.of(StatusReport.Health.HEALTHY);
        }

        @Override
        public List<Failover> failovers() {
            return List.of(
                    failover(1, MoveCause.SERVER_DOWN, "a is down"), failover(2, MoveCause.FAILBACK, "b came up"));
        }

        @Override
        public List<EventRecord> events(long afterId) {
            Map<String, String> fields = Map.of("failover", "1", "system", "ip", "datum", "10.0.0.1", "from", "a");
            return afterId > 0
                    ? List.of()
                    : List.of(
                            new EventRecord(1, START, EventCode.VOTED, Severity.DEBUG, "vote yes", Map.of()),
                            new EventRecord(2, END, EventCode.FAILOVER_ENDED, Severity.NOTICE, "moved", fields));
        }

        private static Failover failover(long id, MoveCause cause, String reason) {
            List<Failover.Step> steps = List.of(
                    new Failover.Step(Stage.LAST_HEARD, START, "a", false),
                    new Failover.Step(Stage.ACQUIRED, END, "b", true));
            return new Failover(
                    id,
                    "ip",
                    List.of("10.0.0.1", "10.0.0.2/24"),
                    2,
                    List.of("a"),
                    List.of("b"),
                    cause,
                    false,
                    reason,
                    START,
                    END,
                    1900L,
                    true,
                    false,
                    true,
                    steps,
                    "Lower ping_timeout.");
        }
    }

    @Test
    void whyMarksEstimatesAndNamesTheSetting() throws IOException {
        assertThat(run("why --id 1"))
                .containsSubsequence(
                        "10.0.0.1 and 1 more moved from a to b",
                        "up to 1.9 s",
                        "+0.000 s  a was last heard",
                        "\n~ ",
                        "+1.900 s  b acquired",
                        "`flip why` on b",
                        "Lower ping_timeout.");
    }

    @Test
    void whyTellsTheFailureAndPointsToItsFailback() throws IOException {
        assertThat(run("why")).startsWith("Failover 1:").containsIgnoringWhitespaces("flip why --id 2");
    }

    @ParameterizedTest
    @CsvSource({
        "events 10.0.0.2, moved",
        "events 10.0.0.20, no event matches",
        "events --server a --system ip, moved",
        "events --server flip2, no event matches",
        "events --server c, there is no server c",
        "events --system db, there is no system db",
        "events --until 2026-12-25T03:00:01Z, no event matches",
        "events --until 2026-12-25T03:00:01Z --details, vote yes",
        "events --since 1h --until 2h, swap them",
        "why --server c, failovers 1 to 2"
    })
    void optionsSelect(String command, String expected) throws IOException {
        assertThat(run(command)).contains(expected).hasLineCount(1);
    }

    private String run(String command) throws IOException {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        try (AdminServer server = AdminServer.bind(folder.resolve("flip.sock"), new History())) {
            Commands.run((command + " -s " + server.socket()).split(" ", -1), (config, id) -> 0, out, out);
        }
        return text.toString();
    }
}
