package flip.agent.control.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flip.agent.config.value.Settings;
import flip.agent.control.command.CommandExecutor;
import flip.agent.disk.StateFile;
import flip.agent.runtime.RunningNode;
import flip.agent.runtime.SingleNodeFixture;
import flip.systems.catalog.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file that is read again while one node ends and the next one starts. */
class ConfigReloaderTest {
    private final SingleNodeFixture one;
    private Optional<ConfigReconciler> configReconciler = Optional.empty();

    ConfigReloaderTest(@TempDir Path folder) {
        one = new SingleNodeFixture(folder);
    }

    private ConfigReloader reload(Settings started) {
        CommandExecutor executor = one.commandExecutor(started);
        configReconciler = Optional.of(executor.configReconciler());
        return executor.configReloader();
    }

    @AfterEach
    void end() {
        configReconciler.ifPresent(ConfigReconciler::close);
    }

    @Test
    void aFileReadWhileANodeEndsIsProposedByTheNext() throws Exception {
        Settings started = one.settings(1);
        ConfigReloader configReloader = reload(started);

        one.live(started, running -> {
            configReconciler.orElseThrow().nodeStarted();
            awaitVersion(running, 1);
            assertThat(running.stopAndFinishDisk()).isTrue();
            one.settings(2);
            configReloader.run();
        });
        assertNextProposes(2, started);
    }

    /** The node leaves its cluster, and the next node knows nothing of its proposal. */
    @Test
    void aProposalOfANodeThatEndedIsMadeAgainByTheNext() throws Exception {
        Settings started = one.settings(1);
        ConfigReloader configReloader = reload(started);

        one.live(started, running -> {
            configReconciler.orElseThrow().nodeStarted();
            awaitVersion(running, 1);
            one.settings(2);
            configReloader.run();
            awaitVersion(running, 2);
        });
        try (StateFile file = StateFile.open(started.dataDir())) {
            file.setAside("this server starts afresh in another cluster", Optional.empty());
        }
        assertNextProposes(2, started);
    }

    /** All servers would give up their addresses for it. */
    @Test
    void aFileWithAnInterfaceThatThisHostLacksIsRefused() throws Exception {
        Settings started = one.settings(1);
        ConfigReloader configReloader = reload(started);
        String text = """
                {"version": 2, "id": "a", "key": "a key of sixteen or more",
                 "servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["ip"]}},
                 "cluster": {"system": {"ip": {"driver": "ip_driver",
                   "config": {"interface": "nosuch0"}, "data": ["10.0.0.7"]}}}}
                """;
        Files.writeString(
                one.file(),
                text.replace("\"port\": 1", "\"port\": " + started.server().port()));

        one.live(started, running -> {
            awaitVersion(running, 1);
            assertThatThrownBy(() -> configReloader.reloadAndWait(false))
                    .hasMessageContaining("uses the interface nosuch0, which a does not have");
        });
    }

    @Test
    void aNewAlertHookIsNamedUntilAReloadPutsItToUse() throws Exception {
        Settings started = one.settings(1);
        ConfigReloader configReloader = reload(started);
        List<Program> hooks = new ArrayList<>();
        configReloader.setAlertListener(hooks::add);
        Files.writeString(one.file(), Files.readString(one.file()).replaceFirst("\\{", "{\"alert\": \"/bin/true\","));
        one.live(started, running -> {
            configReconciler.orElseThrow().nodeStarted();
            awaitVersion(running, 1);
            assertThat(configReloader.problems()).anyMatch(it -> it.line().contains("does not use the `alert`"));

            ConfigReloader.Result result = configReloader.reloadAndWait(false);

            assertThat(result.takenIn()).containsExactly("alert");
            assertThat(result.restartNeeded()).isEmpty();
            assertThat(hooks).extracting(Program::name).containsExactly("/bin/true");
            assertThat(configReloader.problems()).noneMatch(it -> it.line().contains("does not use the `alert`"));

            Files.writeString(
                    one.file(),
                    Files.readString(one.file()).replace("\"alert\": \"/bin/true", "\"alert\": \"alert_mial"));
            assertThatThrownBy(() -> configReloader.reloadAndWait(false)).hasMessageContaining("alert_mial");
            assertThat(hooks).hasSize(1);
        });
    }

    private void assertNextProposes(long version, Settings started) throws Exception {
        one.live(started, running -> {
            configReconciler.orElseThrow().nodeStarted();
            awaitVersion(running, version);
        });

        assertThat(one.broken()).isEmpty();
    }

    private static void awaitVersion(RunningNode running, long version) {
        await().atMost(Duration.ofSeconds(SingleNodeFixture.BOUND_SECONDS)).until(() -> version(running) == version);
    }

    private static long version(RunningNode running) {
        return CompletableFuture.supplyAsync(
                        () -> running.loop().view().isFormed()
                                ? running.loop().view().configVersion().version()
                                : -1,
                        running.loop()::execute)
                .join();
    }
}
