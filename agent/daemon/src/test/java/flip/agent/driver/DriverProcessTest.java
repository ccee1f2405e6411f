package flip.agent.driver;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** One process of a driver. */
class DriverProcessTest {
    @Test
    void aKillEndsTheChildrenOfChildren() throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", "(sleep 60; :) & wait").start();
        List<ProcessHandle> family = await().until(() -> shell.descendants().toList(), it -> it.size() == 2);

        new DriverProcess(shell, Optional.empty()).kill();

        // An ended process has no program, even if nobody has asked for its exit code yet.
        await().until(() -> family.stream().noneMatch(it -> Files.exists(Path.of("/proc/" + it.pid() + "/exe"))));
    }
}
