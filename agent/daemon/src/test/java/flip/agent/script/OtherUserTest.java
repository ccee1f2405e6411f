package flip.agent.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.agent.os.ProcFs;
import flip.systems.catalog.RunAs;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@EnabledIfSystemProperty(named = "user.name", matches = "root")
class OtherUserTest {
    @Test
    void aCancelledScriptOfAnotherUserDiesWithItsDaemon(@TempDir Path folder) throws IOException {
        try (TestScripts scripts = new TestScripts(folder)) {
            CompletableFuture<RunOutcome> run =
                    scripts.start(shell("nobody", "trap '' TERM; (setsid sleep 600 & echo $!); id -un; sleep 600"));
            await().atMost(TestScripts.LONG).until(() -> scripts.printed.contains("nobody"));
            ProcessHandle daemon =
                    ProcessHandle.of(Long.parseLong(scripts.printed.remove())).orElseThrow();

            scripts.runner.cancel(1, Duration.ZERO);

            assertThat(TestScripts.ended(run)).isInstanceOf(RunOutcome.Cancelled.class);
            await().atMost(TestScripts.LONG).until(() -> !ProcFs.canStillAct(daemon));
        }
    }

    @Test
    void aScriptOfAnUnknownUserDoesNotRunAsRoot(@TempDir Path folder) throws IOException {
        try (TestScripts scripts = new TestScripts(folder)) {
            RunOutcome outcome = TestScripts.ended(scripts.start(shell("flip-unknown", "id")));

            assertThat(outcome.reason()).contains("no such user");
            assertThat(scripts.printed).isEmpty();
        }
    }

    private static ScriptRun shell(String user, String text) {
        return new ScriptRun(
                1,
                "/bin/sh",
                List.of("-c", text),
                Map.of(),
                Path.of("/"),
                TestScripts.LONG,
                false,
                ScriptRun.NO_LEASE,
                RunAs.parse(user));
    }
}
