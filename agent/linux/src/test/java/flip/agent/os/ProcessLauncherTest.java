package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessLauncherTest {
    @Test
    void aCommandGetsItsArgumentsUnchanged() {
        String argument = "a \"b\" 'c' ${HOME}";

        assertThat(ProcessLauncher.run(List.of("sh", "-c", "echo \"$0\" >&2; exit 3", argument)))
                .isEqualTo(new ProcessLauncher.Result(3, argument + "\n"));
    }

    @Test
    void aMissingProgramIsNamed() {
        ProcessLauncher.Result result = ProcessLauncher.run(List.of("no-such-program"));

        assertThat(result.code()).isEqualTo(ProcessLauncher.NOT_STARTED);
        assertThat(result.output()).startsWith("cannot run no-such-program: ");
    }

    @Test
    void theOutputIsBounded() {
        assertThat(ProcessLauncher.run(List.of("seq", "200000")).output()).hasSize(ProcessLauncher.MAX_OUTPUT_BYTES);
    }

    @Test
    void aCommandThatIgnoresTermIsKilledAfterTheTimeout() {
        ProcessLauncher.Result result =
                ProcessLauncher.run(List.of("sh", "-c", "trap '' TERM; exec sleep 59.123"), Duration.ofMillis(500));

        assertThat(result.code()).isEqualTo(ProcessLauncher.TIMED_OUT);
        await().until(() -> !isSleeping());
    }

    /** A health check interrupts each try that is late, so its programs would pile up. */
    @Test
    void anInterruptEndsTheProgram() {
        Thread waiting = new Thread(() -> ProcessLauncher.run(List.of("sleep", "59.123")));
        waiting.start();
        await().until(ProcessLauncherTest::isSleeping);

        waiting.interrupt();

        await().until(() -> !isSleeping());
    }

    private static boolean isSleeping() {
        return ProcessHandle.current()
                .children()
                .anyMatch(it -> it.info().commandLine().orElse("").endsWith("sleep 59.123"));
    }
}
