package flip.agent.script;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs of scripts that are ended early. */
class CancelledScriptTest {
    private static final Duration SHORT = Duration.ofSeconds(1);

    private final TestScripts scripts;

    CancelledScriptTest(@TempDir Path place) throws IOException {
        scripts = new TestScripts(place);
    }

    @AfterEach
    void close() {
        scripts.close();
    }

    @Test
    void aRunThatIsCancelledMayHaveAShorterGraceThanTheRunner() throws IOException {
        Duration grace = Duration.ofMillis(50);
        scripts.with("deaf", "trap '' TERM", "touch ready", "while :; do sleep 1; done");
        ScriptResolver folders = new ScriptResolver(List.of(scripts.folder));
        try (ScriptRunner patient = new ScriptRunner(
                folders,
                scripts.scratch,
                TestScripts.LONG,
                new ProcessThreads("flip-test"),
                ScriptRunner.hostProcesses())) {
            ScriptRun deaf = scripts.asked("deaf", TestScripts.LONG);
            CompletableFuture<RunOutcome> run = patient.run(deaf, line -> {});
            await().atMost(30, SECONDS).until(() -> scripts.has("ready"));
            long begin = System.nanoTime();

            patient.cancel(deaf.id(), grace);

            assertThat(TestScripts.ended(run)).isInstanceOf(RunOutcome.Cancelled.class);
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isBetween(grace, TestScripts.LONG.dividedBy(2));
        }
    }

    /** Its lease may end while it is being ended for another reason. */
    @Test
    void aGraceThatHasBegunIsShortenedAndNeverMadeLonger() throws IOException {
        scripts.with("deaf", "trap ': >termed' TERM", "while :; do sleep 0.1; done");
        ScriptResolver folders = new ScriptResolver(List.of(scripts.folder));
        try (ScriptRunner patient = new ScriptRunner(
                folders,
                scripts.scratch,
                TestScripts.LONG,
                new ProcessThreads("flip-test"),
                ScriptRunner.hostProcesses())) {
            ScriptRun deaf = scripts.asked("deaf", SHORT);
            CompletableFuture<RunOutcome> run = patient.run(deaf, line -> {});
            await().atMost(30, SECONDS).until(() -> scripts.has("termed"));

            patient.cancel(deaf.id(), Duration.ofMillis(50));
            patient.cancel(deaf.id(), TestScripts.LONG);

            assertThat(TestScripts.ended(run)).matches(TestScripts::isTimedOut);
            assertThat(run.join().took()).isLessThan(TestScripts.LONG.dividedBy(2));
        }
    }

    @Test
    void cancelEndsARun() throws IOException {
        scripts.with("long", "echo $$ >script", "sleep 60 & wait");
        ScriptRun run = scripts.asked("long", TestScripts.LONG);
        CompletableFuture<RunOutcome> outcome = scripts.start(run);
        await().atMost(20, SECONDS).until(() -> scripts.has("script"));

        assertThat(scripts.runner.cancel(run.id(), TestScripts.LONG)).isTrue();

        assertThat(TestScripts.ended(outcome)).isInstanceOf(RunOutcome.Cancelled.class);
        assertThat(scripts.runner.cancel(run.id(), TestScripts.LONG)).isFalse();
    }

    @Test
    void aRunThatWaitsIsCancelledWithoutEverStarting() throws IOException {
        scripts.with("block", "while [ ! -e go ]; do sleep 0.1; done").with("mark", ": >marked");
        List<CompletableFuture<RunOutcome>> blocks = new ArrayList<>();
        for (int i = 0; i < ScriptRunner.MAX_CONCURRENT; i++) {
            blocks.add(scripts.start(scripts.asked("block", TestScripts.LONG)));
        }
        ScriptRun last = scripts.asked("mark", TestScripts.LONG);
        CompletableFuture<RunOutcome> waiting = scripts.start(last);

        scripts.runner.cancel(last.id(), TestScripts.LONG);

        assertThat(TestScripts.ended(waiting)).isEqualTo(new RunOutcome.Cancelled(Duration.ZERO));
        Files.createFile(scripts.folder.resolve("go"));
        assertThat(blocks.stream().map(TestScripts::ended)).allMatch(RunOutcome.Succeeded.class::isInstance);
        assertThat(scripts.has("marked")).isFalse();
    }
}
