package flip.agent.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ArgumentsTest {
    /** A datum must not begin with a hyphen, and must not come to do so. */
    @Test
    void blanksAroundAnArgumentStay() {
        List<String> lines = new ArrayList<>();
        ScriptRun run = new ScriptRun(
                1,
                "/bin/echo",
                List.of(" -x "),
                Map.of(),
                Path.of("/"),
                Duration.ofSeconds(20),
                false,
                ScriptRun.NO_LEASE);

        try (ScriptRunner runner = new ScriptRunner(new ScriptResolver(List.of()))) {
            runner.run(run, lines::add).join();
        }

        assertThat(lines).containsExactly(" -x ");
    }
}
