package flip.agent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.api.AdminCommand;
import flip.agent.api.ApiJson;
import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.api.ElectionReport;
import flip.agent.api.EventRecord;
import flip.agent.api.Explanation;
import flip.agent.api.Failover;
import flip.agent.api.IncidentReport;
import flip.agent.api.KeyReport;
import flip.agent.api.PlanPreview;
import flip.agent.api.RecoveryReport;
import flip.agent.api.StatusReport;
import flip.agent.api.Tokens;
import flip.agent.metrics.MetricsExporter;
import flip.agent.metrics.MoveCounter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The requests, answers and metrics of each release still mean the same. */
class ApiCompatibilityTest {
    /** For each file, how the commands read it and the agent writes it. */
    static Stream<Map.Entry<String, UnaryOperator<String>>> answers() {
        return Stream.of(
                Map.entry("status", it -> StatusReport.fromJson(it).toJson()),
                Map.entry("plan", it -> PlanPreview.fromJson(it).toJson()),
                Map.entry("recover", it -> RecoveryReport.fromJson(it).toJson()),
                Map.entry("elections", through(ElectionReport.class)),
                Map.entry("events", through(EventRecord[].class)),
                Map.entry("failovers", through(Failover[].class)),
                Map.entry("incidents", through(IncidentReport[].class)),
                Map.entry("explain", through(Explanation.class)),
                Map.entry("orders", through(CommandResponse.class)),
                Map.entry("keys", through(KeyReport.class)),
                Map.entry("tokens", through(Tokens.class)));
    }

    @ParameterizedTest
    @MethodSource("answers")
    void anAnswerIsReadAndWrittenWithoutLoss(Map.Entry<String, UnaryOperator<String>> answer) {
        String file = "api/" + answer.getKey() + ".json";
        for (Release release : Release.having(file)) {
            String frozen = release.text(file);

            JsonFacts.assertIncludes(answer.getValue().apply(frozen), frozen);
        }
    }

    @Test
    void aStatusOfALaterVersionIsRead() {
        JsonObject status = JsonParser.parseString(
                        Release.having("api/status.json").get(0).text("api/status.json"))
                .getAsJsonObject();
        status.addProperty("of_tomorrow", 1);
        status.getAsJsonArray("problems").get(0).getAsJsonObject().addProperty("code", "of_tomorrow");

        assertThat(StatusReport.fromJson(status.toString()).problems().get(0).message())
                .isNotEmpty();
    }

    /** An agent refuses a field that it does not know. So nothing may be added to these. */
    @Test
    void eachCommandIsReadAndWrittenAsBefore() {
        List<Class<?>> sampled = new ArrayList<>();
        for (Release release : Release.having("api/requests.jsonl")) {
            for (String body : release.lines("api/requests.jsonl")) {
                CommandRequest request = CommandRequest.of(body);
                sampled.add(request.command().getClass());

                assertThat(JsonParser.parseString(request.toJson())).isEqualTo(JsonParser.parseString(body));
            }
        }

        assertThat(sampled)
                .as("commands with a sample")
                .containsAll(kinds(AdminCommand.class).toList());
    }

    @Test
    void theSameStatusGivesTheSameMetrics() {
        for (Release release : Release.having("api/status.json")) {
            StatusReport status = StatusReport.fromJson(withLingering(release.text("api/status.json")));
            MoveCounter moves = new MoveCounter();
            Stream.of(ApiJson.read(release.text("api/events.json"), EventRecord[].class))
                    .forEach(moves);

            MetricsExporter exporter = new MetricsExporter(() -> status, moves, () -> 0, Duration.ofHours(1));

            release.assertKept(
                    "metrics.list",
                    StandardCharsets.UTF_8
                            .decode(exporter.scrape("").body())
                            .toString()
                            .lines()
                            .filter(it -> it.matches("(# TYPE )?flip_.*") && !it.contains("_bucket{"))
                            // Histograms count what this process has done.
                            .map(it -> it.replaceFirst("(_seconds_(count|sum)\\S*) .*", "$1"))
                            .toList());
        }
    }

    /** An agent makes its metrics from its own status, which has a member that the sample of 1.0 lacks. */
    private static String withLingering(String status) {
        return status.contains("\"lingering\":")
                ? status
                : status.replace("\"fault\":", "\"lingering\": {}, \"fault\":");
    }

    private static Stream<Class<?>> kinds(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(ApiCompatibilityTest::kinds)
                : Stream.of(type);
    }

    private static UnaryOperator<String> through(Class<?> type) {
        return json -> ApiJson.write(ApiJson.read(json, type));
    }
}
