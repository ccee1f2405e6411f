package flip.agent.cli.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import flip.agent.api.ApiJson;
import flip.agent.api.EventCode;
import flip.agent.api.EventRecord;
import flip.agent.api.FakeAgent;
import flip.agent.cli.Commands;
import flip.agent.http.AdminServer;
import flip.systems.diagnosis.Severity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventsCommandTest {
    private static final EventRecord OLD = event(1, Duration.ofHours(2), "web1 is unfit");
    private static final EventRecord RECENT = event(2, Duration.ofMinutes(5), "web1 is \"fit\"");
    private static final EventRecord LATER = event(3, Duration.ZERO, "web2 is down");

    @TempDir
    private Path folder;

    /** Agent that has one more event once it has said that there is none. */
    private static final class Telling implements FakeAgent {
        private final AtomicInteger asked = new AtomicInteger();

        @Override
        public List<EventRecord> events(long afterId) {
            List<EventRecord> all = asked.incrementAndGet() > 2 ? List.of(OLD, RECENT, LATER) : List.of(OLD, RECENT);
            return all.stream().filter(it -> it.id() > afterId).toList();
        }
    }

    private static EventRecord event(long id, Duration age, String text) {
        return new EventRecord(
                id, Instant.now().minus(age).toString(), EventCode.SERVER_UNFIT, Severity.WARNING, text, Map.of());
    }

    @Test
    void sinceLeavesOutWhatIsOlder() throws IOException {
        assertThat(lines("--since", "1h")).singleElement().asString().endsWith(RECENT.message());
    }

    @Test
    void jsonHasOneEventInEachLine() throws IOException {
        assertThat(lines("--json"))
                .map(line -> ApiJson.read(line, EventRecord.class))
                .containsExactly(OLD, RECENT);
    }

    @Test
    void followShowsLaterEventsOnceAndEndsWithItsReader() throws IOException {
        assertThat(lines("--follow", "--json"))
                .map(line -> ApiJson.read(line, EventRecord.class))
                .containsExactly(OLD, RECENT, LATER);
    }

    @Test
    void aCodeOfANewerAgentIsNamedAndLeftOut() throws IOException {
        String later = ApiJson.writeLine(LATER).replace("server_unfit", "of_tomorrow");
        byte[] events = ("[" + ApiJson.writeLine(RECENT) + "," + later + "]").getBytes(UTF_8);
        HttpServer agent = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        agent.createContext("/v1/events", exchange -> {
            byte[] body = exchange.getRequestURI().getQuery().equals("after=3") ? "[]".getBytes(UTF_8) : events;
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        String[] words = {
            "events", "-u", "http://localhost:" + agent.getAddress().getPort()
        };

        agent.start();
        try {
            assertThat(Commands.run(words, (config, id) -> 0, out, out))
                    .as("%s", text)
                    .isZero();
        } finally {
            agent.stop(0);
        }

        assertThat(text.toString()).contains(RECENT.message(), "its of_tomorrow events are left out");
    }

    /** Runs the command for a reader that leaves after the last event. */
    private List<String> lines(String... options) throws IOException {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text) {
            @Override
            public boolean checkError() {
                return text.toString().contains(LATER.message());
            }
        };
        try (AdminServer server = AdminServer.bind(folder.resolve("flip.sock"), new Telling())) {
            List<String> words = new ArrayList<>(List.of("events", "-s", "" + server.socket()));
            words.addAll(List.of(options));
            Commands.run(words.toArray(String[]::new), (config, id) -> 0, out, out);
        }
        return text.toString().lines().toList();
    }

    @Test
    void aTerminalGetsTheDateOnceAndNoLineOfMoreThanItsWidth() {
        EventRecord moved = event(
                1,
                Duration.ZERO,
                "ip/10.0.0.50 moved from web1 to web2, because web1 is unfit; no owner for up to 1.2 s");
        EventsCommand command = new EventsCommand();

        assertThat(command.text(moved, 80).lines())
                .hasSize(3)
                .startsWith(TimeText.day(moved.time()))
                .allMatch(it -> it.length() <= 80);
        assertThat(command.text(moved, 80).lines()).hasSize(2);
    }
}
