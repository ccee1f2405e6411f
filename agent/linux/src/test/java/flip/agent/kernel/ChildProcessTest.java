package flip.agent.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ChildProcessTest {
    private final Kernel kernel = NativeKernel.load();
    private final Kernel.Pipe pipe = kernel.pipe();

    ChildProcessTest() throws IOException {}

    @AfterEach
    void closePipe() {
        kernel.close(pipe.readEnd());
        kernel.close(pipe.writeEnd());
    }

    /** The JVM has its jars open, and not with O_CLOEXEC. */
    @Test
    void aChildInheritsOnlyTheChosenDescriptors() throws IOException {
        assertThat(awaitStatus(shell("ls -m /proc/$$/fd; exit 3"))).isEqualTo(3 << 8);

        assertThat(kernel.read(pipe.readEnd()).orElseThrow()).asString(UTF_8).isEqualTo("0, 1, 2\n");
    }

    @Test
    void aChildOutlivesADeadlineButNotAKill() throws IOException {
        ChildProcess child = shell("exec sleep 60");
        assertThat(child.await(kernel.now())).isEmpty();

        child.kill();

        assertThat(awaitStatus(child)).isEqualTo(Kernel.SIGKILL);
        assertThat(child.hasEnded()).isTrue();
    }

    @Test
    void aMissingProgramIsNamed() {
        assertThat(ChildProcess.find("no-such-program")).isEmpty();
        assertThatIOException()
                .isThrownBy(() -> ChildProcess.start(kernel, List.of("/no/program"), List.of()))
                .withMessage("cannot start /no/program: No such file or directory");
    }

    /** Without a UTF-8 locale, that is every folder on the PATH whose name is not ASCII. */
    @Test
    void aPathThatCannotBeEncodedIsSkipped() {
        assertThat(ChildProcess.find("\ud800")).isEmpty();
    }

    private ChildProcess shell(String script) throws IOException {
        return ChildProcess.start(
                kernel,
                List.of(ChildProcess.find("sh").orElseThrow().toString(), "-c", script),
                List.of(pipe.readEnd(), pipe.writeEnd(), pipe.writeEnd()));
    }

    private int awaitStatus(ChildProcess child) throws IOException {
        return child.await(kernel.now().plus(Duration.ofSeconds(30))).orElseThrow();
    }
}
