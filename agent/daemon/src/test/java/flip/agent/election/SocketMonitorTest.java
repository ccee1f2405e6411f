package flip.agent.election;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.api.Problem;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketMonitorTest {
    private final List<ServerSocketChannel> channels = new ArrayList<>();
    private final Path dataDir;
    private final Path socket;
    private final SocketMonitor monitor;

    SocketMonitorTest(@TempDir Path folder) throws IOException {
        dataDir = folder.resolve("data");
        socket = dataDir.resolve("run/socket");
        monitor = new SocketMonitor(socket, dataDir, Optional.empty(), channels::add);
    }

    @AfterEach
    void close() throws IOException {
        monitor.close();
        for (ServerSocketChannel channel : channels) {
            channel.close();
        }
    }

    @Test
    void aDeletedFolderComesBackOnce() throws IOException {
        Files.delete(socket);
        Files.delete(dataDir.resolve("run"));

        monitor.check();
        monitor.check();

        assertThat(socket).exists();
        assertThat(channels).hasSize(2);
        assertThat(monitor.problem()).isEmpty();
    }

    @Test
    void theSocketOfAnotherAgentIsAProblemUntilThatEnds() throws IOException {
        Files.delete(socket);
        ElectionSocket other = ElectionSocket.open(socket, dataDir, Optional.empty());

        monitor.check();
        assertThat(message()).endsWith("another agent uses it");
        other.channel().close();
        monitor.check();

        assertThat(channels).hasSize(2);
        assertThat(monitor.problem()).isEmpty();
    }

    @Test
    void otherPermissionsAreAProblemOnlyInARestoredSocket() throws IOException {
        openToGroup();
        monitor.check();
        assertThat(monitor.problem()).isEmpty();

        Files.delete(socket);
        monitor.check();
        monitor.check();
        assertThat(message()).contains("without its former owner, group or mode");

        openToGroup();
        monitor.check();
        assertThat(monitor.problem()).isEmpty();
    }

    @Test
    void aDeletedDataDirIsNotMadeAgain() throws IOException {
        Files.move(dataDir, dataDir.resolveSibling("moved"));

        monitor.check();

        assertThat(dataDir).doesNotExist();
        assertThat(message()).endsWith(dataDir + " does not exist");
    }

    @Test
    void aLateCheckLeavesNoSocketBehind() throws IOException {
        monitor.close();

        monitor.check();

        assertThat(socket).doesNotExist();
    }

    private void openToGroup() throws IOException {
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-rw----"));
    }

    private String message() {
        return monitor.problem().map(Problem::message).orElseThrow();
    }
}
