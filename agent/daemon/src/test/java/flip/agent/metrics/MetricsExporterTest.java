package flip.agent.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.api.Reports;
import flip.agent.api.StatusReport;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MetricsExporterTest {
    private final JsonObject status = JsonParser.parseString(
                    Reports.of(StatusReport.Health.HEALTHY).toJson())
            .getAsJsonObject();
    private final AtomicInteger reads = new AtomicInteger();
    private final MetricsExporter exporter =
            new MetricsExporter(this::read, new MoveCounter(), () -> 200, Duration.ofHours(1));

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
