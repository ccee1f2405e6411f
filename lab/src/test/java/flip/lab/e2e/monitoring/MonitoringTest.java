package flip.lab.e2e.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.PrometheusServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus and rsyslog watch one cluster through its failures. */
@NeedsNamespaces
class MonitoringTest {
    private static final String SYSLOG_PROBLEMS = "sum(flip_problems{code='syslog_unreachable'})";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theRulesAreValidUseKnownMetricsAndHaveRunbookEntries() throws IOException {
        Command.run("promtool", "check", "rules", "--lint-fatal", PrometheusServer.RULES.toString());

        String rules = Files.readString(PrometheusServer.RULES);
        String runbook = read("docs/on-call/problems.md");
        assertThat(matches("`(flip_\\w+)`", read("docs/reference/metrics.md")))
                .containsAll(matches("(flip_\\w+)", rules));
        assertThat(matches("alert: (\\w+)", rules)).isNotEmpty().allSatisfy(alert -> {
            assertThat(rules).contains("problems.md#" + alert.toLowerCase(Locale.ROOT) + "\n");
            assertThat(runbook).contains("### " + alert + "\n");
        });
    }

    @Test
    void dataOfUnknownOwnerRaiseTheAlertOnlyBesideAQuorum(@TempDir Path folder) throws IOException {
        Path test = Files.writeString(folder.resolve("test.yml"), """
            rule_files: [%s]
            tests:
              - interval: 1m
                input_series:
                  - {series: 'flip_data_unowned{job="j",instance="a",system="ip"}', values: 0x5}
                  - {series: 'flip_data_unknown{job="j",instance="a",system="ip"}', values: 1x5}
                  - {series: 'flip_quorum_needed{job="j",instance="a"}', values: 2x5}
                  - {series: 'flip_quorum_reached{job="j",instance="a"}', values: 1 1 1 2 2 2}
                promql_expr_test:
                  - {eval_time: 2m, expr: 'count(ALERTS{alertname="FlipDataUnowned"})', exp_samples: []}
                  - {eval_time: 5m, expr: 'count(ALERTS{alertname="FlipDataUnowned"})', exp_samples: [{value: 1}]}
            """.formatted(PrometheusServer.RULES));

        Command.run("promtool", "test", "rules", test.toString());
    }

    @Test
    void onlyAWitnessThatStaysAwayRaisesItsAlert(@TempDir Path folder) throws IOException {
        Path test = Files.writeString(folder.resolve("test.yml"), """
            rule_files: [%s]
            tests:
              - interval: 1m
                input_series:
                  - {series: 'flip_problems{job="j",instance="a",code="witness_decided"}', values: 1x7}
                  - {series: 'flip_problems{job="j",instance="a",code="witness_unreached"}', values: 0 1 0 0 1 1 1 1}
                promql_expr_test:
                  - {eval_time: 3m, expr: 'count(ALERTS{alertname="FlipWitnessFailed"})', exp_samples: []}
                  - eval_time: 7m
                    expr: 'count(ALERTS{alertname="FlipWitnessFailed",alertstate="firing"})'
                    exp_samples: [{value: 1}]
            """.formatted(PrometheusServer.RULES));

        Command.run("promtool", "test", "rules", test.toString());
    }

    @Test
    void anAgentServesValidMetrics() throws IOException {
        fixture.singleServer();

        fixture.agents().startAll();

        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        await().atMost(ClusterExtension.TIMEOUT)
                .untilAsserted(() -> assertThat(metrics())
                        .containsPattern("flip_datum_owner\\{datum=.192.168.0.1.,server=.flip.,system=.ip.} 1"));
        Command.feed(metrics(), "promtool", "check", "metrics");
    }

    @Test
    @Tag("extras")
    void eachFailureShowsInAlertsAndSyslog() throws IOException {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        PrometheusServer prometheus =
                new PrometheusServer(fixture.lab().hosts(), fixture.agents().folder());
        startAgents(file);

        // The cluster works without its syslog server, which gets the first lines later.
        fixture.awaitAllUp();
        prometheus.awaitData(SYSLOG_PROBLEMS + " == 3");
        prometheus.awaitAlerts("FlipProblem");
        Daemon rsyslog = startRsyslog();
        awaitSyslog("imuxsock daemon.notice flip ");
        awaitSyslog("imudp local3.info flip - data_dir is");
        awaitSyslog("imtcp local7.notice flip agent_started {\"time\":");

        // A healthy cluster.
        prometheus.awaitData("sum(flip_health{state='healthy'}) == 3");
        prometheus.awaitAlerts();
        assertMetricsAreValid();
        dashboardQueries().forEach(prometheus::awaitData);

        // A lost standby.
        fixture.crash("flip1");
        prometheus.awaitAlerts("FlipNoStandby", "FlipAgentDown", "FlipProblem");
        prometheus.awaitData("count(flip_datum_owner{datum='192.168.0.1',server='flip'}) == 2");
        prometheus.awaitData("flip_moves_total{cause='server_down'} > 0");
        prometheus.awaitData("flip_unowned_seconds_total > 1");
        for (String timed : List.of("script_duration", "check_duration", "fsync_duration", "loop_lag")) {
            prometheus.awaitData("flip_" + timed + "_seconds_sum > 0");
        }
        awaitSyslog("imuxsock daemon.warning flip ");
        awaitSyslog("imtcp local7.warning flip server_down {");
        assertMasksHeld();

        // Addresses that stay on an unfit server, here because of a pause.
        fixture.ask("flip", "pause");
        Files.createFile(path("unfit"));
        prometheus.awaitData("ALERTS{alertname='FlipOwnerUnfit',alertstate='firing'}");

        // Addresses on nobody, while the syslog server is dead again.
        rsyslog.kill();
        Command.attempt("", ClusterExtension.TIMEOUT, fixture.command("flip", "resume"));
        fixture.awaitTable(ClusterExtension.NOBODY_HAS_ANY);
        prometheus.awaitAlerts("FlipDataUnowned", "FlipNoStandby", "FlipAgentDown", "FlipProblem");

        // A lost quorum.
        fixture.crash("flip2");
        prometheus.awaitData("ALERTS{alertname='FlipQuorumLost',alertstate='firing'}");
        prometheus.awaitData(SYSLOG_PROBLEMS + " == 1");
    }

    /** Starts each agent with another way to syslog. */
    private void startAgents(ClusterFile file) {
        file.with("ip", "{when_all_fail: release, health: [{file: '%s', exists: false}]}".formatted(path("unfit")));
        file.json().add("admin", PrometheusServer.admin());
        String host = "host: '" + fixture.lab().hosts().client().ip() + "'";
        start("flip", file, "socket: '" + path("log") + "', facility: daemon, mask: {warning: true, notice: true}");
        start("flip1", file, host + ", facility: local3, mask: {notice: false, info: true, debug: true}");
        start("flip2", file, host + ", protocol: tcp, format: json");
    }

    private void start(String server, ClusterFile file, String log) {
        ClusterFile own = file.copy();
        own.json().add("log", JsonParser.parseString("{driver: syslog, " + log + "}"));
        fixture.agents().start(server, server, own);
    }

    private Daemon startRsyslog() throws IOException {
        Files.writeString(path("rsyslog.conf"), """
                module(load="imuxsock" SysSock.Name="FOLDER/log")
                module(load="imudp")
                module(load="imtcp")
                input(type="imudp" port="514")
                input(type="imtcp" port="514")
                template(name="line" type="string" string="%inputname% %pri-text% %programname% %msgid% %msg%\\n")
                action(type="omfile" file="FOLDER/syslog" template="line")
                """.replace(
                        "FOLDER", fixture.agents().folder().toString()));
        Files.createFile(path("syslog"));
        return Daemon.start(
                fixture.lab().hosts().client(),
                List.of(
                        "/usr/sbin/rsyslogd",
                        "-n",
                        "-iNONE",
                        "-f",
                        path("rsyslog.conf").toString()),
                Map.of(),
                path("rsyslog.log"));
    }

    private void awaitSyslog(String text) {
        await().atMost(ClusterExtension.TIMEOUT)
                .untilAsserted(() -> assertThat(path("syslog")).content().contains(text));
    }

    private void assertMasksHeld() throws IOException {
        String lines = Files.readString(path("syslog"));
        assertThat(matches("imuxsock (\\S+) flip", lines)).containsOnly("daemon.warning", "daemon.notice");
        assertThat(matches("imudp (\\S+) flip", lines)).containsOnly("local3.info", "local3.debug");
        assertThat(matches("imtcp (\\S+) flip", lines)).contains("local7.info").doesNotContain("local7.debug");
    }

    private String metrics() {
        return Command.run(
                "curl",
                "-fsS",
                "--unix-socket",
                fixture.agents().socket("flip").toString(),
                "http://localhost/metrics");
    }

    private void assertMetricsAreValid() throws IOException {
        String metrics = metrics();
        Command.feed(metrics, "promtool", "check", "metrics");
        assertThat(matches("# TYPE (flip_\\w+)", metrics))
                .containsAll(matches("(flip_\\w+)", Files.readString(PrometheusServer.RULES)));
    }

    private static List<String> dashboardQueries() throws IOException {
        JsonObject dashboard =
                JsonParser.parseString(read("packaging/grafana-dashboard.json")).getAsJsonObject();
        List<String> queries = new ArrayList<>();
        for (JsonElement panel : dashboard.getAsJsonArray("panels")) {
            for (JsonElement target : panel.getAsJsonObject().getAsJsonArray("targets")) {
                String query = target.getAsJsonObject().get("expr").getAsString();
                queries.add(query.replace("$job", "flip-lab").replace("$__rate_interval", "1m"));
            }
        }
        assertThat(queries).isNotEmpty();
        return queries;
    }

    private Path path(String name) {
        return fixture.agents().folder().resolve(name);
    }

    private static String read(String file) throws IOException {
        return Files.readString(Repository.root().resolve(file));
    }

    private static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(it -> it.group(1))
                .toList();
    }
}
