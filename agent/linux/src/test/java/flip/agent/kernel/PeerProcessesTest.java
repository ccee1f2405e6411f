package flip.agent.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.jna.NativeLibrary;
import com.sun.security.auth.module.UnixSystem;
import flip.agent.os.JnaLoader;
import flip.agent.os.ProcFs;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerProcessesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final PeerProcesses processes;
    private final List<Process> started = new ArrayList<>();

    PeerProcessesTest() throws IOException {
        processes = PeerProcesses.load();
    }

    @AfterEach
    void stop() {
        started.forEach(Process::destroyForcibly);
    }

    @Test
    void theKernelNamesThePeer(@TempDir Path folder) throws IOException {
        UnixDomainSocketAddress address = UnixDomainSocketAddress.of(folder.resolve("socket"));
        try (ServerSocketChannel server =
                ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address)) {
            SocketChannel.open(address).close();

            try (SocketChannel accepted = server.accept()) {
                assertThat(processes.credentials(accepted))
                        .isEqualTo(new PeerProcesses.Credentials(
                                (int) ProcessHandle.current().pid(), new UnixSystem().getUid()));
            }
        }
    }

    @Test
    void aProcessHasExitedOnlyAfterItsEnd() throws Exception {
        Process process = start("sleep", "600");
        assertThat(processes.hasExited((int) process.pid())).isFalse();

        process.destroyForcibly().waitFor();

        assertThat(processes.hasExited((int) process.pid())).isTrue();
    }

    @Test
    void aZombieHasExited() throws IOException {
        Process parent = start("sh", "-c", "sleep 600 & echo $!; exec sleep 600");
        int child = Integer.parseInt(parent.inputReader().readLine());
        await().atMost(TIMEOUT).until(() -> stat(parent.pid()).contains("(sleep)"));

        ProcessHandle.of(child).orElseThrow().destroyForcibly();

        await().atMost(TIMEOUT).until(() -> processes.hasExited(child));
        assertThat(stat(child)).contains(") Z ");
    }

    @Test
    void aProcessOutlivesItsMainThread() throws IOException {
        Process process = start(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                WithoutMainThread.class.getName());

        await().atMost(TIMEOUT).until(() -> stat(process.pid()).contains(") Z "));

        assertThat(processes.hasExited((int) process.pid())).isFalse();
    }

    @Test
    void aProcessOfAnotherPidNamespaceIsUnknown() {
        assertThatThrownBy(() -> processes.hasExited(0)).isInstanceOf(IOException.class);
    }

    private Process start(String... command) throws IOException {
        Process process = new ProcessBuilder(command).start();
        started.add(process);
        return process;
    }

    private static String stat(long pid) {
        return ProcFs.text(ProcFs.ALL.resolve(pid + "/stat"));
    }

    /** Ends the first thread of its process. That thread only waits for Java's, and gets the signals of the process. */
    static final class WithoutMainThread {
        private static final int SIGUSR1 = 10;

        private WithoutMainThread() {}

        public static void main(String[] arguments) throws IOException {
            JnaLoader.load();
            NativeLibrary libc = NativeLibrary.getProcess();
            libc.getFunction("signal").invokeVoid(new Object[] {SIGUSR1, libc.getFunction("pthread_exit")});
            libc.getFunction("kill")
                    .invokeVoid(new Object[] {(int) ProcessHandle.current().pid(), SIGUSR1});
            System.in.readAllBytes();
        }
    }
}
