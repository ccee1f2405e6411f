package flip.agent.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableSortedSet;
import com.sun.net.httpserver.HttpServer;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.value.Settings;
import flip.agent.hooks.HookContext;
import flip.agent.hooks.ProgramRunner;
import flip.agent.plugins.Plugins;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.View;
import flip.systems.command.NewCheck;
import flip.systems.event.Event;
import flip.systems.placement.Plan;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two systems with one script. Its interval is so long that each check has only its first try. */
class HealthChecksTest {
    private static final String FILE = """
        {"id": "a", "key": "correct horse battery", "scripts_dir": ".", "data_dir": ".", "version": %d,
         "servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["one", "two"]}},
         "cluster": {"system": {
           "one": {"alive": "log", "down": "log", "data": ["1"], "health": [%s], "config": {%s}},
           "two": {"alive": "log", "down": "log", "data": ["2"], "health": [%s], "config": {%s}}}}}
        """;

    @TempDir
    private Path folder;

    private final Queue<Event.Probed> results = new ConcurrentLinkedQueue<>();
    private final AtomicReference<Plan> plan = new AtomicReference<>();
    private List<String> configs = List.of("", "");
    private int version;
    private HookContext context;
    private HealthChecks checks;

    @BeforeEach
    void open() throws IOException {
        Path script = Files.writeString(
                folder.resolve("log"), "#!/bin/sh\necho \"$FLIP_SERVER/${FLIP_SYSTEM-}${FLIP_CONFIG_port-}\" >>runs\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        Settings settings = configure("", "");
        ProgramRunner programs = ProgramRunner.ofFile(settings, folder.resolve("flip.json"));
        context = new HookContext(
                settings.self(),
                Runnable::run,
                event -> results.add((Event.Probed) event),
                plan::get,
                programs,
                Plugins.load(folder.resolve("plugins")));
        checks = new HealthChecks(context);
    }

    @AfterEach
    void close() {
        checks.stop();
        context.programs().close();
    }

    @Test
    void equalChecksRunOnceWhateverTheirResultsCost() throws IOException {
        configure(check("log web", 1), check("log web", 2));

        checks.use(context.plan());

        awaitPassed("one", "two");
        assertThat(runs()).containsExactly("a/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "log $FLIP_DATUM"})
    void aCommandThatIsToldItsDatumRunsForEachSystem(String command) throws IOException {
        configure(check(command, 1), check(command, 1));

        checks.use(context.plan());

        awaitPassed("one", "two");
        assertThat(runs()).containsExactlyInAnyOrder("a/one", "a/two");
    }

    @ParameterizedTest
    @CsvSource({"80, a/80", "81, a/one80 a/two81"})
    void aCommandIsSharedOnlyIfTheKeysOfTheUserAreEqual(int port, String runs) throws IOException {
        configs = List.of("\"port\": 80, \"interface\": \"eth0\"", "\"interface\": \"eth1\", \"port\": " + port);
        configure(check("log web", 1), check("log web", 1));

        checks.use(context.plan());

        awaitPassed("one", "two");
        assertThat(runs()).containsExactlyInAnyOrder(runs.split(" ", -1));
    }

    @Test
    void aSystemThatJoinsGetsTheLastGoodResult() throws IOException {
        configure(check("log web", 1), "");
        checks.use(context.plan());
        awaitPassed("one");

        configure(check("log web", 1), check("log web", 1));
        checks.use(context.plan());

        awaitPassed("one", "two");
        assertThat(runs()).containsExactly("a/one");
    }

    @Test
    void aTrialRunsEqualChecksOnceAndAsTheyWillRun() throws IOException, InterruptedException {
        Settings before = configure("", "");
        Settings next = configure(check("log web", 1), check("log web", 2));

        assertThat(HealthChecks.tryOnce(context, NewCheck.between(before.clusterSpec(), next.clusterSpec())))
                .isEmpty();
        assertThat(runs()).containsExactly("a/");
    }

    @ParameterizedTest
    @CsvSource({"exit 1, false", "exec sleep 60, true"})
    void aTimeoutIsToldApartFromAQuickFailure(String command, boolean isSlow) throws IOException {
        Files.writeString(folder.resolve("log"), "#!/bin/sh\n" + command + "\n");
        configure("{\"command\": [\"log\"], \"timeout\": \"%s\"}".formatted(isSlow ? "200 ms" : "1 min"), "");

        checks.use(context.plan());

        await().until(() -> !results.isEmpty());
        assertThat(results.element().failure()).isPresent();
        assertThat(results.element().isSlow()).isEqualTo(isSlow);
    }

    @ParameterizedTest
    @CsvSource({"429, true", "503, true", "500, false"})
    void aServiceThatAsksForPatienceCountsAsSlowExceptInARoleCheck(int status, boolean isSlow) throws IOException {
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });
        service.start();
        try {
            String check = "{\"http\": \"http://localhost:%d/\", \"timeout\": \"1 min\", \"role\": %b}";
            int port = service.getAddress().getPort();
            configure(check.formatted(port, false), check.formatted(port, true));

            checks.use(context.plan());

            await().until(() -> results.size() >= 2);
            assertThat(results)
                    .allMatch(it -> it.failure().equals(Optional.of("status " + status)))
                    .extracting(Event.Probed::system, Event.Probed::isSlow)
                    .containsOnly(tuple("one", isSlow), tuple("two", false));
        } finally {
            service.stop(0);
        }
    }

    private static String check(String command, int penalty) {
        return "{\"command\": [\"%s\"], \"interval\": \"10 min\", \"penalty\": %d}"
                .formatted(command.replace(" ", "\", \""), penalty);
    }

    private Settings configure(String ofOne, String ofTwo) throws IOException {
        Path file = Files.writeString(
                folder.resolve("flip.json"), FILE.formatted(++version, ofOne, configs.get(0), ofTwo, configs.get(1)));
        ReadResult read = ConfigurationFile.read(file, new LocalIdSource.Anyone(), false);
        assertThat(read).isInstanceOf(ReadResult.Accepted.class);
        Settings settings = ((ReadResult.Accepted) read).settings();
        View view = new View(
                1, 1, version, new ConfigVersion(version, 0), Duration.ZERO, 1, Map.of(), ImmutableSortedSet.of());
        plan.set(new Plan(settings.clusterSpec(), view, settings.self()));
        return settings;
    }

    private void awaitPassed(String... systems) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(results).map(Event.Probed::system).containsExactlyInAnyOrder(systems));
        assertThat(results).allMatch(it -> it.failure().isEmpty());
    }

    private List<String> runs() throws IOException {
        return Files.readAllLines(folder.resolve("runs"));
    }
}
