package flip.agent.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import flip.agent.cli.Main;
import flip.agent.cli.common.CliException;
import flip.client.Election;
import flip.client.ElectionListener;
import flip.client.ElectionOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevServerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private final List<Process> agents = new ArrayList<>();

    @AfterEach
    void killAgents() throws InterruptedException {
        for (Process agent : agents) {
            agent.destroyForcibly().waitFor();
        }
    }

    @Test
    @Tag("extras")
    void aProgramLeadsAgainWithAHigherTokenAfterTheAgentWasKilled() throws Exception {
        Path socket = folder.resolve("socket");
        long startMillis = System.currentTimeMillis();
        Process first = start(socket);
        assertRefused(socket, "another `flip agent --dev` runs there");

        try (Election election = Election.join(
                "/a",
                ElectionOptions.defaults().withSocket(socket).withTtl(Duration.ofSeconds(2)),
                new ElectionListener() {})) {
            long token = await().atMost(TIMEOUT).until(() -> election.token().orElse(0), it -> it > 0);
            assertThat(token).as("a new cluster begins at the clock").isGreaterThan(startMillis * 1_000_000);
            first.destroyForcibly().waitFor();
            await().atMost(TIMEOUT).until(() -> !election.isSelected());
            Process second = start(socket);
            await().atMost(TIMEOUT).until(() -> election.token().orElse(0) > token);

            second.destroy();
            assertThat(second.onExit()).succeedsWithin(TIMEOUT);
            assertThat(second.exitValue()).isZero();
            assertThat(socket).doesNotExist();
        }
    }

    @Test
    void aSocketThatCannotBeMadeIsRefusedBeforeTheStart() throws IOException {
        assertRefused(Files.createFile(folder.resolve("file")), "a file is in the way");
        assertRefused(folder.resolve("x".repeat(90)), "longer than 86 bytes");
        assertThat(folder.toFile().list()).containsExactly("file");
    }

    @Test
    void aFolderThatAnotherUserMayHavePreparedIsRefused() throws IOException {
        Files.setPosixFilePermissions(
                Files.createDirectory(folder.resolve("open.dev")), PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.createSymbolicLink(folder.resolve("link.dev"), folder);

        assertRefused(folder.resolve("open"), "other users can change it");
        assertRefused(folder.resolve("link"), "is a link");
    }

    private static void assertRefused(Path socket, String reason) {
        assertThatThrownBy(
                        () -> new DevServer(socket).run((config, id) -> 0, "15s", new PrintWriter(Writer.nullWriter())))
                .isInstanceOf(CliException.class)
                .hasMessageContainingAll(socket.toString(), reason, "FLIP_ELECT_SOCKET");
    }

    private Process start(Path socket) throws IOException {
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "agent",
                "--dev");
        builder.environment().put("FLIP_ELECT_SOCKET", socket.toString());
        Process agent = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        agents.add(agent);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(output).content().contains("export FLIP_ELECT_SOCKET=" + socket));
        return agent;
    }
}
