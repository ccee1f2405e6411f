package flip.agent.helper.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.kernel.Kernel;
import flip.agent.kernel.NativeKernel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

@EnabledIfSystemProperty(named = "user.name", matches = "root")
class JobSweeperTest {
    @Test
    void anotherUserWhoKeepsStartingMarkedProcessesDoesNotHoldTheSweepUp() throws IOException {
        Kernel kernel = NativeKernel.load();
        String owner = "test" + ProcessHandle.current().pid();
        // Each process ends when it is killed, or when its input does.
        String loop = "while FLIP_JOB=flip-job-%s-1-1 sh -c 'echo; read -r never'; [ $? = 137 ]; do :; done";
        List<Process> loops = new ArrayList<>();
        try {
            while (loops.size() < 16) {
                loops.add(new ProcessBuilder("setpriv", "--reuid=4242", "sh", "-c", loop.formatted(owner))
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start());
                assertThat(loops.getLast().getInputStream().read()).isEqualTo('\n');
            }

            boolean isSwept = JobSweeper.of(owner).sweep(kernel, kernel.now().plus(Duration.ofSeconds(30)));

            assertThat(isSwept).isTrue();
            for (Process each : loops) {
                assertThat(each.getInputStream().read()).as("a second start").isEqualTo('\n');
            }
        } finally {
            loops.forEach(Process::destroy);
        }
    }
}
