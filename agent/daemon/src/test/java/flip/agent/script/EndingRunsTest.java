package flip.agent.script;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.process.HostProcesses;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ends runs on a host where a search through all processes takes long. */
class EndingRunsTest {
    private static final Duration SHORT = Duration.ofMillis(200);

    private final CountDownLatch looks = new CountDownLatch(1);
    private final CountDownLatch looked = new CountDownLatch(1);
    private final TestScripts scripts;
    private final ScriptRunner runner;

    EndingRunsTest(@TempDir Path place) throws IOException {
        scripts = new TestScripts(place);
        runner = new ScriptRunner(
                new ScriptResolver(List.of(scripts.folder)),
                scripts.scratch,
                SHORT,
                new ProcessThreads("flip-test"),
                new HostProcesses(ScriptExecution.MARK_VARIABLE, Assertions::fail, this::slowly));
    }

    private Map<String, List<ProcessHandle>> slowly() {
        looks.countDown();
        Uninterruptibles.awaitUninterruptibly(looked);
        return Map.of();
    }

    @BeforeEach
    void write() throws IOException {
        scripts.with("deaf", "trap '' TERM", "echo $$ >script", "while :; do sleep 1; done")
                .with("tidy", "trap 'touch told; exit 0' TERM", "touch ready", "sleep 60 & wait");
    }

    @AfterEach
    void close() {
        looked.countDown();
        runner.close();
        scripts.close();
    }

    private CompletableFuture<RunOutcome> cancelled(String script, String ready) {
        ScriptRun run = scripts.asked(script, TestScripts.LONG);
        CompletableFuture<RunOutcome> outcome = runner.run(run, line -> {});
        await().atMost(30, SECONDS).until(() -> scripts.has(ready));
        runner.cancel(run.id(), TestScripts.LONG);
        return outcome;
    }

    @Test
    void aScriptIsKilledBeforeWhatItMayHaveLeftIsLookedFor() {
        CompletableFuture<RunOutcome> outcome = cancelled("deaf", "script");

        await().atMost(30, SECONDS).until(() -> looks.getCount() == 0);
        await().atMost(30, SECONDS).until(() -> !scripts.isAlive("script"));

        assertThat(outcome).isNotDone();
        looked.countDown();
        assertThat(TestScripts.ended(outcome)).isInstanceOf(RunOutcome.Cancelled.class);
    }

    @Test
    void theEndOfOneRunHoldsUpThatOfNoOther() {
        CompletableFuture<RunOutcome> slow = cancelled("deaf", "script");
        await().atMost(30, SECONDS).until(() -> looks.getCount() == 0);

        CompletableFuture<RunOutcome> other = cancelled("tidy", "ready");

        await().atMost(30, SECONDS).until(() -> scripts.has("told"));
        assertThat(List.of(slow, other)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void aChildWithAnEnvironmentOfItsOwnIsEndedWithItsParent() throws IOException {
        scripts.with(
                "clears",
                "env -i PATH=\"$PATH\" setsid sh -c 'echo $$ >child; exec sleep 60' &",
                "while [ ! -s child ]; do sleep 0.05; done",
                "sleep 60");

        assertThat(scripts.run("clears", Duration.ofSeconds(1))).matches(TestScripts::isTimedOut);
        assertThat(scripts.isAlive("child")).isFalse();
    }

    @Test
    void aRunnerThatIsClosedLeavesNoScriptBehindThoughNothingWasDoneInTime() throws IOException {
        AtomicBoolean out = new AtomicBoolean();
        ProcessThreads threads = TestScripts.threadsUnless(out);
        CompletableFuture<RunOutcome> outcome;
        try (ScriptRunner busy = new ScriptRunner(
                new ScriptResolver(List.of(scripts.folder)),
                scripts.scratch,
                SHORT,
                threads,
                ScriptRunner.hostProcesses())) {
            outcome = busy.run(scripts.asked("deaf", TestScripts.LONG), line -> {});
            await().atMost(30, SECONDS).until(() -> scripts.has("script"));
            out.set(true);
            for (int i = 0; i < 10; i++) { // More than it has threads: the last holds up its timer.
                Future<?> _ = threads.schedule(Duration.ZERO, () -> Uninterruptibles.awaitUninterruptibly(looked));
            }
        }

        assertThat(TestScripts.ended(outcome)).isInstanceOf(RunOutcome.Cancelled.class);
        await().atMost(30, SECONDS).until(() -> !scripts.isAlive("script"));
    }
}
