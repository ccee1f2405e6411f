package flip.agent.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.api.EventCode;
import flip.agent.api.EventRecord;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import flip.systems.diagnosis.Severity;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MetricsExporterTest {
    private final JsonObject status = JsonParser.parseString(
                    Reports.of(StatusReport.Health.HEALTHY).toJson())
            .getAsJsonObject();
    private final AtomicInteger reads = new AtomicInteger();
    private final MoveCounter moves = new MoveCounter();
    private final MetricsExporter exporter = new MetricsExporter(this::read, moves, () -> 200, Duration.ofHours(1));

    @Test
    void theAcceptHeaderChoosesTheFormat() {
        assertThat(exporter.scrape("*/*").contentType()).startsWith("text/plain");
        assertThat(scrape("application/openmetrics-text;version=1.0.0,*/*;q=0.1"))
                .endsWith("# EOF\n");
    }

    @Test
    void scrapesShareOneAnswer() {
        assertThat(scrape("")).contains("flip_health{state=\"healthy\"} 1").isEqualTo(scrape(""));
        assertThat(reads).hasValue(1);
    }

    @Test
    void ownersAreBoundedButAllDataAreCounted() {
        String data = IntStream.range(0, StatusMetrics.MAX_OWNERS + 5)
                .mapToObj(i -> "d" + i + ": {held: [a], here: alive, fault: '', lingering: {}}")
                .collect(Collectors.joining(","));
        status.add("systems", JsonParser.parseString("{ip: {data: {" + data + "}}}"));

        assertThat(scrape("").lines())
                .contains("flip_datum_owners_omitted 5.0", "flip_data_held{system=\"ip\"} 1005.0")
                .filteredOn(line -> line.startsWith("flip_datum_owner{"))
                .hasSize(StatusMetrics.MAX_OWNERS);
    }

    @Test
    void aMoveWithoutAKnownDowntimeIsCountedApart() {
        status.add("systems", JsonParser.parseString("{ip: {data: {}}}"));

        for (Map<String, String> fields : List.of(Map.of("system", "ip"), Map.of("system", "ip", "gap_ms", "1500"))) {
            moves.accept(
                    new EventRecord(1, "2026-01-01T00:00:00Z", EventCode.FAILOVER_ENDED, Severity.NOTICE, "", fields));
        }

        assertThat(scrape(""))
                .contains("flip_unmeasured_moves_total{system=\"ip\"} 1.0")
                .contains("flip_unowned_seconds_total{system=\"ip\"} 1.5");
    }

    @Test
    void roleAndPenaltyAreThoseOfThisServer() {
        status.getAsJsonObject("servers")
                .getAsJsonObject(status.get("server").getAsString())
                .add("checks", JsonParser.parseString("{db: {role: primary}, web: {role: '', penalty: 30}}"));

        assertThat(scrape(""))
                .contains("flip_primary{system=\"db\"} 1", "flip_penalty{system=\"web\"} 30")
                .contains("flip_primary{system=\"web\"} 0");
    }

    @Test
    void dataThatStayOnAnUnfitServerAreCounted() {
        String data = """
                {data: {x: {held: [a], here: alive, fault: %s, lingering: {}},
                        y: {held: [], here: down, fault: '', lingering: {}}}}
                """;
        status.add(
                "systems",
                JsonParser.parseString(
                        "{web: " + data.formatted("unfit") + ", db: " + data.formatted("no_answer") + "}"));

        assertThat(scrape("")).contains("flip_data_unfit{system=\"web\"} 1", "flip_data_unfit{system=\"db\"} 0");
    }

    @Test
    void aWitnessHasOneSeriesForEachState() {
        status.add("witness", JsonParser.parseString("{state: split}"));

        assertThat(scrape(""))
                .contains("flip_witness_state{state=\"split\"} 1", "flip_witness_state{state=\"ready\"} 0");
    }

    @Test
    void aDisableCountsAsAnOverride() {
        status.add("orders", JsonParser.parseString("[{kind: disable, system: ip, group: x}]"));

        assertThat(scrape("")).contains("flip_orders{kind=\"disable\"} 1");
    }

    @Test
    void wrongTokensHaveACounter() {
        assertThat(scrape("").lines()).contains("flip_http_wrong_tokens_total 200.0");
    }

    private StatusReport read() {
        reads.incrementAndGet();
        return StatusReport.fromJson(status.toString());
    }

    private String scrape(String accept) {
        return StandardCharsets.UTF_8.decode(exporter.scrape(accept).body()).toString();
    }
}
