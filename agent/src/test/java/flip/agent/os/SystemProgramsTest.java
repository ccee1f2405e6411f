package flip.agent.os;

import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Test;

class SystemProgramsTest {
    /** A health check interrupts each try that is late, so its programs would pile up. */
    @Test
    void anInterruptEndsTheProgram() {
        Thread waiting = new Thread(() -> SystemPrograms.run(List.of("sleep", "59.123")));
        waiting.start();
        await().until(SystemProgramsTest::isSleeping);

        waiting.interrupt();

        await().until(() -> !isSleeping());
    }

    private static boolean isSleeping() {
        return ProcessHandle.current()
                .children()
                .anyMatch(it -> it.info().commandLine().orElse("").endsWith("sleep 59.123"));
    }
}
