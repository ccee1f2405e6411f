package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.WebServers.Trouble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A service fails on a host that lives on. bin/bench health measures how long that takes. */
@NeedsNamespaces
class HealthTest {
    private static final List<String> HOSTS = List.of("flip", "flip1", "flip2");
    private static final Map<Trouble, String> REASONS =
            Map.of(
                    Trouble.STOPPED,
                    "http http://127.0.0.1/: Connection refused",
                    Trouble.KILLED,
                    "http http://127.0.0.1/: Connection refused",
                    Trouble.HUNG,
                    "http http://127.0.0.1/: no answer within 500 ms",
                    Trouble.CABLE,
                    "this host has no carrier on interface eth0",
                    Trouble.GATEWAY,
                    "ping 10.90.0.254: no answer");

    @RegisterExtension private final Scene scene = new Scene();

    @Test
    void eachFaultMovesTheAddressUntilNoServerIsFit() {
        long begun = System.nanoTime();
        scene.cluster(
                        HOSTS,
                        List.of(Scene.FIRST),
                        hosts -> WebServers.file(hosts, Duration.ofMillis(500)))
                .with("ip", "{'failback': 'manual'}");
        WebServers web = new WebServers(scene.lab());
        scene.agents().startAll();
        scene.awaitStatus("flip2", status -> status.problems().isEmpty());
        List<String> order = new ArrayList<>(List.of("flip1", "flip"));
        scene.ask("flip1", "failback"); // Its first check may have come after that of flip.
        web.awaitAnswer("flip1");

        for (Trouble trouble : Trouble.values()) {
            web.cause(trouble, order.get(0));
            web.awaitAnswer(order.get(1));
            scene.awaitProblem("flip2", order.get(0) + " is unfit for ip: " + REASONS.get(trouble));
            web.mend(trouble, order.get(0));
            scene.awaitStatus(
                    "flip2",
                    status ->
                            status.problems().stream().allMatch(it -> it.contains("is held back")));
            Collections.reverse(order);
        }
        web.cause(Trouble.KILLED, "flip1");
        web.cause(Trouble.KILLED, "flip");

        scene.assertNothingMovesFor(Duration.ofSeconds(3));
        scene.awaitProblem("flip2", "flip is unfit");
        scene.assertNeverOnTwoSince(begun);
        assertThat(scene.ask("flip", "events", "--since", "1h"))
                .containsSubsequence(
                        "flip1 is unfit for ip: http",
                        "before to flip1, because flip1 is unfit",
                        "alive of ip/192.168.0.1 took",
                        "is held back for 5 s",
                        "is held back for 10 s");
    }

    @Test
    void aCrashIsFencedEverybodyIsToldAndTheFailbackWaits() {
        ClusterFile file = scene.documented(Timings.DOCUMENTED).policy("stop");
        String hook =
                scene.script(
                        "hook",
                        "#!/bin/sh\necho \"$1 from $FLIP_PREVIOUS_OWNER to $FLIP_OWNER.\"\n",
                        "rwxr-xr-x");
        file.with(
                "ip", "{'failback': 'manual', 'fence': '%1$s', 'change': '%1$s'}".formatted(hook));
        scene.agents().startAll();
        scene.awaitAllUp();

        scene.crash("flip1");
        scene.awaitTable(Scene.FLIP_HAS_BOTH);
        scene.bootAndStart("flip1");
        scene.awaitStatus(
                "flip1",
                status -> status.warnings().toString().contains("flip1 waits for the failback"));
        scene.awaitTable(Scene.FLIP_HAS_BOTH);
        scene.ask("flip1", "failback");

        scene.awaitTable(Scene.ALL_UP);
        assertThat(scene.ask("flip", "events"))
                .containsSubsequence(
                        "because flip1 is down",
                        "fence says: flip1",
                        "alive of ip/192.168.0.1",
                        "change says: 192.168.0.1 from flip1 to flip.");
        assertThat(scene.ask("flip1", "events", "--json"))
                .containsSubsequence(
                        "the agent starts",
                        "the agent starts",
                        "change says: 192.168.0.1 from  to flip.");
    }

    @Test
    void aDatumWhoseCheckFailsTwiceGoesElsewhere() {
        ClusterFile file = scene.documented(Timings.DOCUMENTED).policy("stop");
        file.with(
                "ip",
                "{'check_interval': 200, 'check': ['/bin/sh', '-c', 'echo gone; [ $FLIP_SERVER = flip ]']}");

        scene.agents().startAll();

        scene.awaitProblem("flip2", "is not given to flip1, because it failed there");
        scene.awaitTable(Scene.FLIP_HAS_BOTH);
        assertThat(scene.ask("flip1", "events"))
                .containsSubsequence(
                        "gone (exit code 1); it is started again",
                        "gone (exit code 1); another server");
    }

    @Test
    void aCheckThatPrintsWithoutEndHasFailed() {
        scene.documented(Timings.DOCUMENTED)
                .with(
                        "ip",
                        "{'health': [{'command': '/usr/bin/yes y', 'timeout': 100, 'then': 'avoid'}]}");

        scene.agents().startAll();

        scene.awaitProblem("flip2", "flip is avoided for ip: command /usr/bin/yes y: no");
    }

    @Test
    void theExamplePluginIsBuiltAsDocumentedAndKeepsDataAway() throws IOException {
        scene.documented(Timings.DOCUMENTED).with("ip", "{'health': [{'plugin': 'free_space'}]}");
        Path folder = scene.agents().folder();
        String documented =
                Files.readString(Repository.root().resolve("docs/plugins.md"))
                        .split("```(sh)?", 3)[1];
        Command.run(
                "sh",
                "-ec",
                "PATH=%s/bin:$PATH; cd %s; cp -r %s/examples ."
                                .formatted(
                                        System.getProperty("java.home"), folder, Repository.root())
                        + documented
                                .replace("/usr/lib/flip/lib", Repository.root() + "/agent/target")
                                .replace("/etc/flip", folder.toString()));

        Daemon fit = scene.agents().start("flip");
        scene.agents().start("flip2");
        scene.agents()
                .startAfter(
                        "flip1", "export FLIP_JAVA_OPTIONS=-Dfree_space.megabytes=999999999999");

        scene.awaitProblem("flip2", "flip1 is unfit for ip: plugin free_space: only");
        scene.awaitTable(Scene.FLIP_HAS_BOTH);
        assertThat(
                        fit.awaitLine(
                                Pattern.compile("free_space: 192.168.0.1 is here"), Scene.PATIENCE))
                .isTrue();
        assertThat(fit.lines())
                .anyMatch(it -> it.matches("free_space: 192.168.0.1 goes from .* to .flip."));
    }
}
