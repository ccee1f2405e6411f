package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A socket below a folder such as /tmp, which a reboot empties. */
class SocketFileTest {
    private static final Path DATA_DIR = Path.of("/var/lib/flip");

    @TempDir
    private Path shared;

    @BeforeEach
    void share() throws IOException {
        Files.setAttribute(shared, "unix:mode", 01777);
    }

    @Test
    void theAgentMakesItsFoldersAndUsesThemAgain() throws IOException {
        Path socket = shared.resolve("flip/run/flip.sock");

        SocketFile.prepare(socket, DATA_DIR);
        SocketFile.prepare(socket, DATA_DIR);

        assertThat(socket.getParent()).isEmptyDirectory();
    }

    /** Its owner could put a link in the place of the socket, and have root change any mode. */
    @ParameterizedTest
    @ValueSource(strings = {"flip.sock", "run/flip.sock"})
    void aFolderOfAnotherUserIsRefused(String rest) throws IOException {
        Path foreign = givenAway(Files.createDirectory(shared.resolve("flip")));

        assertThatThrownBy(() -> SocketFile.prepare(foreign.resolve(rest), DATA_DIR))
                .hasMessageContaining(foreign + " is a link, or belongs to another user");
        assertThat(foreign).isEmptyDirectory();
    }

    /** A user can move a link of root there, and choose where it leads. */
    @Test
    void aLinkIsRefusedWhoeverOwnsIt() throws IOException {
        Path victim = Files.createDirectory(shared.resolve("victim"));
        Path link = Files.createSymbolicLink(shared.resolve("flip"), victim);

        assertThatThrownBy(() -> SocketFile.prepare(link.resolve("run/flip.sock"), DATA_DIR))
                .hasMessageContaining(link + " is a link");
        assertThat(victim).isEmptyDirectory();
    }

    /** An agent without any socket would not start, and its cluster would lose a server. */
    @Test
    void theWayToDataDirIsNotRefused() throws IOException {
        Path data = Files.createDirectory(shared.resolve("data"));
        Path socket = Files.createSymbolicLink(shared.resolve("link"), data).resolve("run/s");

        SocketFile.prepare(socket, socket);

        assertThat(data.resolve("run")).isDirectory();
    }

    /** On most hosts, /var/run is one. */
    @Test
    void aLinkInAPrivateFolderIsFollowed() throws IOException {
        Files.setAttribute(shared, "unix:mode", 0755);
        Path run = Files.createDirectory(shared.resolve("run"));
        Path link = Files.createSymbolicLink(shared.resolve("link"), run);

        SocketFile.prepare(link.resolve("flip/flip.sock"), DATA_DIR);

        assertThat(run.resolve("flip")).isDirectory();
    }

    @Test
    void nothingIsDeletedInAFolderThatOnlyLooksLeftOver() throws IOException {
        Path socket = shared.resolve("flip.sock");
        Path file = Files.createFile(SocketFile.privatePath(socket));
        givenAway(file.resolveSibling(""));

        assertThatThrownBy(() -> SocketFile.privatePath(socket)).isInstanceOf(IOException.class);
        assertThat(file).exists();
    }

    private static Path givenAway(Path file) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root gives files away");
        return Files.setAttribute(file, "unix:uid", 4242);
    }
}
