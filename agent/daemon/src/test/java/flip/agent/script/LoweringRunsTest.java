package flip.agent.script;

import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Releases, beside as many hung runs as may run at a time. */
class LoweringRunsTest {
    private final TestScripts scripts;

    LoweringRunsTest(@TempDir Path place) throws IOException {
        scripts = new TestScripts(place);
        scripts.with("hang", "exec sleep 600").with("down", "exit 0");
    }

    @AfterEach
    void close() {
        scripts.close();
    }

    @Test
    void aReleaseDoesNotWaitForHungRuns() {
        List<CompletableFuture<RunOutcome>> hanging = new ArrayList<>();
        for (int i = 0; i <= ScriptRunner.MAX_CONCURRENT; i++) {
            hanging.add(scripts.start(scripts.asked("hang", Duration.ofHours(1))));
            hanging.add(scripts.start(scripts.lowering("hang")));
        }

        RunOutcome lowered = TestScripts.ended(scripts.start(scripts.lowering("down")));

        assertThat(lowered).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(hanging).noneMatch(CompletableFuture::isDone);
    }
}
