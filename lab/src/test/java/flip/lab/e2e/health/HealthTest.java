package flip.lab.e2e.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.WebServers;
import flip.lab.e2e.WebServers.Trouble;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A service fails on a host that lives on. bin/bench health measures how long that takes. */
@NeedsNamespaces
class HealthTest {
    private static final List<String> HOSTS = List.of("flip", "flip1", "flip2");
    private static final Map<Trouble, String> REASONS = Map.of(
            Trouble.STOPPED,
            "http http://127.0.0.1/: Connection refused",
            Trouble.KILLED,
            "http http://127.0.0.1/: Connection refused",
            Trouble.HUNG,
            "http http://127.0.0.1/: no answer within 500 ms",
            Trouble.CABLE,
            "flip has no carrier on interface eth0",
            Trouble.GATEWAY,
            "ping 10.90.0.254: no answer");

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void eachFaultMovesTheAddressUntilNoServerIsFit() {
        long begun = System.nanoTime();
        fixture.cluster(HOSTS, List.of(ClusterExtension.FIRST), hosts -> WebServers.file(hosts, Duration.ofMillis(500)))
                .with("ip", "{'failback': 'manual'}");
        WebServers web = new WebServers(fixture.lab());
        fixture.agents().startAll();
        fixture.awaitStatus("flip2", status -> status.problems().isEmpty());
        List<String> order = new ArrayList<>(List.of("flip1", "flip"));
        fixture.ask("flip1", "failback"); // Its first check may have come after that of flip.
        web.awaitAnswer("flip1");

        for (Trouble trouble : Trouble.values()) {
            boolean isCheck = trouble != Trouble.CABLE;
            String problem = order.get(0) + (isCheck ? " fails its health check" : " is unhealthy")
                    + ", so it cannot serve system ip: " + REASONS.get(trouble);
            web.cause(trouble, order.get(0));
            web.awaitAnswer(order.get(1));
            fixture.awaitProblem("flip2", problem);
            assertThat(fixture.ask("flip2", "why", "ip", ClusterExtension.FIRST))
                    .contains(REASONS.get(trouble));
            assertThat(fixture.ask(order.get(1), "events", "--details"))
                    .containsSubsequence(
                            problem,
                            "from %1$s to %2$s, because %1$s is ".formatted(order.get(0), order.get(1))
                                    + (isCheck ? "failing its health check" : "unhealthy"),
                            "alive of ip/192.168.0.1 took");
            web.mend(trouble, order.get(0));
            fixture.awaitStatus("flip2", status -> status.problems().isEmpty());
            Collections.reverse(order);
        }
        web.cause(Trouble.KILLED, "flip1");
        web.cause(Trouble.KILLED, "flip");

        fixture.assertNothingMovesFor(Duration.ofSeconds(3));
        fixture.awaitProblem("flip2", "flip fails its health check");
        fixture.assertNeverOnTwoSince(begun);
        assertThat(fixture.ask("flip", "events", "--details"))
                .containsSubsequence("waits for up to 5 s (flap damping)", "waits for up to 10 s (flap damping)");
    }

    @Test
    @Tag("extras")
    void aServiceWithOnlyAPenaltyThatIsDeadEverywhereIsCritical() {
        fixture.documented(Timings.TOLERANT).with("ip", "{'health': [{'process': 'no-such-proxy', 'penalty': 2}]}");

        fixture.agents().startAll();

        fixture.awaitProblem("flip2", "it is on flip, which fails all its health checks");
        fixture.awaitProblem("flip2", "it is on flip1, which fails all its health checks");
        fixture.awaitStatus(
                "flip2", status -> status.json().get("failures_tolerated").getAsInt() == 0);
    }

    /** The second fault leaves a thousand groups away from their first server, so the view lists them. */
    @Test
    @Tag("long")
    @RunsAlone("5,000 addresses keep both processors busy")
    void failedChecksMoveThousandsOfAddresses() {
        String[] addresses = IntStream.range(0, 5000)
                .mapToObj(it -> "10.77." + it / 250 + "." + (it % 250 + 1))
                .toArray(String[]::new);
        // Three such agents starve each other on two processors. No lease may end for that.
        Timings timings = new Timings(Duration.ofSeconds(1), Duration.ofSeconds(10), Duration.ofSeconds(2));
        ClusterFile file = fixture.cluster(HOSTS, List.of(addresses[0]), hosts -> ClusterFile.bare(timings));
        for (String host : HOSTS) {
            file.server(fixture.host(host), true);
            run(host, "ip link add up0 up type veth peer name up1 && ip link set up1 up");
        }
        file.addresses(addresses);
        file.driver("ip_driver")
                .policy("stop")
                .with("ip", "{'kernel_lease': true, 'failback': 'manual', 'health': [{'interface': 'up0'}]}");
        fixture.agents().startAll();
        awaitHolders(addresses.length, HOSTS);

        run("flip", "ip link set up1 down");
        awaitHolders(addresses.length, List.of("flip1", "flip2"));

        run("flip", "ip link set up1 up");
        fixture.awaitLogLine(Pattern.compile("flip waits for the failback"), "flip2");
        run("flip1", "ip link set up1 down");
        awaitHolders(addresses.length, List.of("flip", "flip2"));
    }

    private String run(String host, String command) {
        return fixture.host(host).namespace().run("sh", "-c", command);
    }

    /** Waits until exactly these servers share that many addresses. */
    private void awaitHolders(int count, List<String> holders) {
        Awaitility.await()
                .atMost(ClusterExtension.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    Map<String, List<String>> held = Maps.toMap(
                            HOSTS,
                            it -> run(it, "ip -o addr show to 10.77.0.0/16 | awk '{ print $4 }'")
                                    .lines()
                                    .toList());
                    assertThat(Maps.filterValues(held, it -> !it.isEmpty()).keySet())
                            .containsExactlyElementsOf(holders);
                    assertThat(Iterables.concat(held.values())).hasSize(count).doesNotHaveDuplicates();
                });
    }

    @Test
    void aCrashIsFencedEverybodyIsToldAndTheFailbackWaits() {
        ClusterFile file = fixture.documented(Timings.TOLERANT)
                .driver("ip_driver")
                .policy("stop")
                .with("ip", "{'kernel_lease': true}");
        String hook = fixture.script(
                "hook", "#!/bin/sh\necho \"$1 from $FLIP_PREVIOUS_OWNER to $FLIP_OWNER.\"\n", "rwxr-xr-x");
        file.with(
                "ip",
                "{'failback': 'manual', 'fence': '%1$s', 'fence_timeout': '1 min', 'change': '%1$s'}".formatted(hook));
        fixture.agents().startAll();
        fixture.awaitAllUp();

        fixture.crash("flip1");
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        fixture.bootAndStart("flip1");
        fixture.awaitStatus("flip1", status -> status.warnings().toString().contains("flip1 waits for the failback"));
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        fixture.ask("flip1", "failback");

        fixture.awaitTable(ClusterExtension.ALL_UP);
        assertThat(fixture.ask("flip", "events", "--details"))
                // A hook logs on its own thread, so its output may overtake the notices that led to it.
                .containsSubsequence("because flip1 is down", "alive of ip/192.168.0.1")
                .containsSubsequence("fence says: flip1", "alive of ip/192.168.0.1")
                .containsSubsequence("fence says: flip1", "change says: 192.168.0.1 from flip1 to flip.");
        assertThat(fixture.ask("flip1", "events", "--details", "--json"))
                .containsSubsequence("the agent starts", "the agent starts", "change says: 192.168.0.1 from  to flip.");
    }

    @Test
    @Tag("extras")
    void aDatumWhoseCheckFailsTwiceGoesElsewhere() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        file.with("ip", "{'check_interval': 200, 'check': ['/bin/sh', '-c', 'echo gone; [ $FLIP_SERVER = flip ]']}");

        fixture.agents().startAll();

        fixture.awaitProblem("flip2", "is not assigned to flip1, because it failed there");
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        assertThat(fixture.ask("flip1", "events", "--details"))
                .containsSubsequence("gone (exit code 1); it is started again", "gone (exit code 1); another server");
    }

    @Test
    @Tag("extras")
    void aCheckThatPrintsWithoutEndHasFailed() {
        fixture.singleServer()
                .with("ip", "{'health': [{'command': '/usr/bin/yes y', 'timeout': 1000, 'then': 'avoid'}]}");

        fixture.agents().startAll();

        fixture.awaitProblem("flip", "flip is deprioritized for system ip: command /usr/bin/yes: no");
    }

    /** The first try of the hung check lasts for longer than this test waits. */
    @Test
    @Tag("extras")
    void checksThatHangForkOrPrintWithoutEndHoldUpNothingElse() throws IOException {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        Path trouble = fixture.agents().folder().resolve("trouble");
        file.with("ip", """
                {'health': [
                {'command': ['/bin/sh', '-c', 'sleep 600 & sleep 600'], 'interval': '5 min'},
                {'command': '/usr/bin/yes y', 'timeout': 100, 'then': 'avoid'},
                {'file': '%s', 'exists': false, 'interval': 200}]}
                """.formatted(trouble));
        fixture.agents().startAll();
        // The server that is up first may get both addresses. Nothing moves between servers whose checks have no
        // result.
        fixture.awaitStatus(
                "flip2", status -> HOSTS.stream().map(status::stateOf).allMatch("up"::equals));
        fixture.awaitTimeline(
                timeline -> !timeline.holders(ClusterExtension.FIRST).isEmpty()
                        && !timeline.holders(ClusterExtension.SECOND).isEmpty());

        fixture.assertNothingMovesFor(Duration.ofSeconds(3));
        Files.createFile(trouble);

        fixture.awaitProblem("flip2", "flip fails its health check, so it cannot serve system ip: file");
    }

    /** Nothing listens at the target. So the reason shows that the process for https has run, and has asked. */
    @Test
    @Tag("extras")
    void anHttpsCheckRunsBesideThePortOfJmx() {
        fixture.singleServer().with("ip", "{'health': [{'http': 'https://127.0.0.1:1/'}]}");
        String jmx = " -Dcom.sun.management.jmxremote.";

        fixture.agents()
                .startAfter(
                        "flip",
                        "export FLIP_JAVA_OPTIONS='" + jmx + "port=9010" + jmx + "authenticate=false" + jmx
                                + "ssl=false -Djava.rmi.server.hostname=127.0.0.1'");

        fixture.awaitProblem(
                "flip",
                "flip fails its health check, so it cannot serve system ip: http https://127.0.0.1:1/:"
                        + " Connection refused");
    }

    /** Runs commands that were written for an installed flip, in the folder of the agents. */
    private void build(String commands) {
        Path folder = fixture.agents().folder();
        Command.run(
                "sh",
                "-ec",
                "PATH=%s/bin:$PATH; cd %s; cp -r %s/examples .\n"
                                .formatted(System.getProperty("java.home"), folder, Repository.root())
                        + commands.replace("/usr/lib/flip/lib", Repository.root() + "/agent/target")
                                .replace("/etc/flip", folder.toString()));
    }

    @Test
    @Tag("extras")
    void theExamplePluginIsBuiltAsDocumentedAndKeepsDataAway() throws IOException {
        fixture.documented(Timings.TOLERANT).with("ip", "{'health': [{'plugin': 'free_space'}]}");
        build(Files.readString(Repository.root().resolve("docs/reference/plugins.md"))
                .split("```(sh)?", 3)[1]);

        Daemon fit = fixture.agents().start("flip");
        fixture.agents().start("flip2");
        fixture.agents().startAfter("flip1", "export FLIP_JAVA_OPTIONS=-Dfree_space.megabytes=999999999999");

        fixture.awaitProblem(
                "flip2", "flip1 fails its health check, so it cannot serve system ip: plugin free_space: only");
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        assertThat(fit.awaitLine(Pattern.compile("free_space: 192.168.0.1 is here"), ClusterExtension.TIMEOUT))
                .isTrue();
        assertThat(fit.lines()).anyMatch(it -> it.matches("free_space: 192.168.0.1 goes from .* to .flip."));
    }

    @Test
    @Tag("extras")
    void aThousandChecksShareFewThreadsAndOneThatHangsDelaysNoOther() throws IOException {
        ClusterFile file = fixture.cluster(
                List.of("one"), List.of(ClusterExtension.FIRST), hosts -> ClusterFile.bare(Timings.TOLERANT));
        Path flags = Files.createDirectory(fixture.agents().folder().resolve("maintenance"));
        JsonArray systems = new JsonArray();
        for (int i = 0; i < 1000; i++) {
            // Equal checks share their tries, so each has a file of its own.
            String check = i == 0
                    ? "{http: 'http://127.0.0.1:81/', timeout: '1 h'}"
                    : "{file: '%s', exists: false}".formatted(flags.resolve("s" + i));
            file.system("s" + i, "/bin/true", "/bin/true");
            file.with("s" + i, "{health: [" + check + "]}");
            systems.add("s" + i);
        }
        file.server(fixture.host("one"), false).add("systems", systems);
        try (ServerSocket deaf = fixture.host("one").namespace().call(() -> new ServerSocket(81))) {
            Path threads =
                    Path.of("/proc", Long.toString(fixture.agents().start("one").pid()), "task");
            deaf.setSoTimeout((int) ClusterExtension.TIMEOUT.toMillis());
            try (Socket hung = deaf.accept()) {
                fixture.awaitStatus("one", status -> status.stateOf("one").equals("up"));

                for (int i = 1; i < 1000; i++) {
                    Files.createFile(flags.resolve("s" + i));
                }

                fixture.awaitStatus("one", status -> countUnfitSystems(status) == 999);
                assertThat(hung.getInputStream().read()).isEqualTo('G');
                // The threads of a burst, as on a busy machine, end after a minute.
                await().atMost(Duration.ofMinutes(2))
                        .until(() -> Objects.requireNonNull(threads.toFile().list()).length < 150);
            }
        }
    }

    private static long countUnfitSystems(AgentStatus status) {
        JsonObject server = status.json().getAsJsonObject("servers").getAsJsonObject(status.server());
        return server.getAsJsonObject("checks").asMap().values().stream()
                .map(check -> check.getAsJsonObject().get("fitness").getAsString())
                .filter("unfit"::equals)
                .count();
    }
}
