package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
                    "flip has no carrier on interface eth0",
                    Trouble.GATEWAY,
                    "ping 10.90.0.254: no answer");

    /** Plugin that holds a datum as a folder, named after server and datum. */
    private static final String MARKS =
            """
        import java.io.File;
        import java.util.*;
        public class Marks implements flip.plugin.Plugin.Driver {
            public String name() { return "marks"; }
            public Optional<String> alive(String datum, Map<String, String> variables) {
                mark(datum, variables).mkdir();
                return Optional.empty();
            }
            public Optional<String> down(String datum, Map<String, String> variables) {
                mark(datum, variables).delete();
                return Optional.empty();
            }
            File mark(String datum, Map<String, String> variables) {
                return new File("%s", variables.get("FLIP_SERVER") + "-" + datum);
            }
        }
        """;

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
            assertThat(scene.ask("flip2", "explain", "ip", Scene.FIRST))
                    .contains(REASONS.get(trouble));
            assertThat(scene.ask(order.get(1), "events"))
                    .containsSubsequence(
                            order.get(0) + " is unfit for ip: " + REASONS.get(trouble),
                            "before to %1$s, because %1$s is unfit".formatted(order.get(0)),
                            "alive of ip/192.168.0.1 took");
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
        assertThat(scene.ask("flip", "events"))
                .containsSubsequence("is held back for 5 s", "is held back for 10 s");
    }

    @Test
    void aCrashIsFencedEverybodyIsToldAndTheFailbackWaits() {
        ClusterFile file = scene.documented(Timings.TOLERANT).policy("stop");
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
        ClusterFile file = scene.documented(Timings.TOLERANT).policy("stop");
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
        scene.documented(Timings.TOLERANT)
                .with(
                        "ip",
                        "{'health': [{'command': '/usr/bin/yes y', 'timeout': 1000, 'then': 'avoid'}]}");

        scene.agents().startAll();

        scene.awaitProblem("flip2", "flip is avoided for ip: command /usr/bin/yes y: no");
    }

    /** The first try of the hung check lasts for longer than this test waits. */
    @Test
    void checksThatHangForkOrPrintWithoutEndHoldUpNothingElse() throws IOException {
        ClusterFile file = scene.documented(Timings.TOLERANT).policy("stop");
        Path trouble = scene.agents().folder().resolve("trouble");
        file.with(
                "ip",
                """
                {'health': [
                {'command': ['/bin/sh', '-c', 'sleep 600 & sleep 600'], 'interval': '5 min'},
                {'command': '/usr/bin/yes y', 'timeout': 100, 'then': 'avoid'},
                {'file': '%s', 'exists': false, 'interval': 200}]}
                """
                        .formatted(trouble));
        scene.agents().startAll();
        scene.awaitAllUp();

        scene.assertNothingMovesFor(Duration.ofSeconds(3));
        Files.createFile(trouble);

        scene.awaitProblem("flip2", "flip is unfit for ip: file");
    }

    @Test
    void aPluginHoldsDataAndReleaseCleansUpAfterAKilledAgent() throws IOException {
        scene.documented(Timings.TOLERANT).driver("plugin/marks").policy("stop");
        Path folder = scene.agents().folder();
        Files.writeString(folder.resolve("Marks.java"), MARKS.formatted(folder));
        build(
                """
                mkdir -p build/META-INF/services plugins
                echo Marks >build/META-INF/services/flip.plugin.Plugin
                javac -cp /usr/lib/flip/lib/flip.jar -d build Marks.java
                jar -cf plugins/marks.jar -C build .
                """);
        scene.agents().startAll();
        Path first = folder.resolve("flip1-" + Scene.FIRST);
        await().atMost(Scene.TIMEOUT).until(() -> Files.exists(first));

        scene.agents().agent("flip1").kill();
        int released = scene.agents().release("flip1");

        assertThat(released).isZero();
        assertThat(first).doesNotExist();
        await().atMost(Scene.TIMEOUT)
                .until(() -> Files.exists(folder.resolve("flip-" + Scene.FIRST)));
    }

    /** Runs commands that were written for an installed flip, in the folder of the agents. */
    private void build(String commands) {
        Path folder = scene.agents().folder();
        Command.run(
                "sh",
                "-ec",
                "PATH=%s/bin:$PATH; cd %s; cp -r %s/examples .\n"
                                .formatted(
                                        System.getProperty("java.home"), folder, Repository.root())
                        + commands.replace("/usr/lib/flip/lib", Repository.root() + "/agent/target")
                                .replace("/etc/flip", folder.toString()));
    }

    @Test
    void theExamplePluginIsBuiltAsDocumentedAndKeepsDataAway() throws IOException {
        scene.documented(Timings.TOLERANT).with("ip", "{'health': [{'plugin': 'free_space'}]}");
        build(
                Files.readString(Repository.root().resolve("docs/reference/plugins.md"))
                        .split("```(sh)?", 3)[1]);

        Daemon fit = scene.agents().start("flip");
        scene.agents().start("flip2");
        scene.agents()
                .startAfter(
                        "flip1", "export FLIP_JAVA_OPTIONS=-Dfree_space.megabytes=999999999999");

        scene.awaitProblem("flip2", "flip1 is unfit for ip: plugin free_space: only");
        scene.awaitTable(Scene.FLIP_HAS_BOTH);
        assertThat(fit.awaitLine(Pattern.compile("free_space: 192.168.0.1 is here"), Scene.TIMEOUT))
                .isTrue();
        assertThat(fit.lines())
                .anyMatch(it -> it.matches("free_space: 192.168.0.1 goes from .* to .flip."));
    }
}
