package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Prometheus on the client's host. It scrapes all servers, and has the shipped rules without their delays. */
final class PrometheusServer {
    static final Path RULES = Repository.root().resolve("packaging/prometheus-rules.yml");
    static final int AGENT_PORT = 2280;

    private final Host host;

    /** Starts the server. It ends with the hosts. */
    PrometheusServer(Hosts hosts, Path folder) throws IOException {
        host = hosts.client();
        Files.writeString(
                folder.resolve("rules.yml"),
                Files.readString(RULES)
                        .replaceAll("for: \\w+", "for: 0s")
                        .replaceAll("interval: \\w+", "interval: 500ms"));
        List<String> targets = hosts.servers().stream()
                .map(it -> "'" + it.ip() + ":" + AGENT_PORT + "'")
                .toList();
        Path config = Files.writeString(folder.resolve("prometheus.yml"), """
                        rule_files: [rules.yml]
                        scrape_configs:
                          - {job_name: flip-lab, scrape_interval: 1s, static_configs: [{targets: %s}]}
                        """.formatted(targets));
        Daemon.start(
                host,
                List.of("prometheus", "--config.file=" + config, "--storage.tsdb.path=" + folder.resolve("tsdb")),
                Map.of(),
                folder.resolve("prometheus.log"));
    }

    /** Returns the section {@code admin} of an agent that this server can scrape. */
    static JsonElement admin() {
        return JsonParser.parseString("{http: {ip: '0.0.0.0', port: " + AGENT_PORT + "}}");
    }

    /** Waits until a query returns a series. */
    void awaitData(String query) {
        awaitResult(query, series -> assertThat(series).as(query).isNotEmpty());
    }

    /** Waits until exactly these alerts fire. */
    void awaitAlerts(String... names) {
        awaitResult(
                "count by (alertname) (ALERTS{alertstate='firing'})",
                series -> assertThat(series)
                        .map(it -> it.getAsJsonObject().getAsJsonObject("metric"))
                        .map(labels -> labels.get("alertname").getAsString())
                        .containsExactlyInAnyOrder(names));
    }

    private void awaitResult(String query, Consumer<List<JsonElement>> assertion) {
        await().atMost(ClusterExtension.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .untilAsserted(() -> assertion.accept(query(query)));
    }

    private List<JsonElement> query(String query) {
        List<String> command = List.of(
                "curl",
                "-sS",
                "--noproxy",
                "*",
                "--data-urlencode",
                "query=" + query,
                "http://127.0.0.1:9090/api/v1/query");
        String answer = Command.attempt(
                        "",
                        ClusterExtension.TIMEOUT,
                        host.namespace().inside(command).toArray(String[]::new))
                .output();
        assertThat(answer).as(query).startsWith("{\"status\":\"success\"");
        return JsonParser.parseString(answer)
                .getAsJsonObject()
                .getAsJsonObject("data")
                .getAsJsonArray("result")
                .asList();
    }
}
