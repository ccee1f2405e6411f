package flip.agent.script;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ends a run before its process has started, on a slow host. */
class ScriptExecutionTest {
    private final TestScripts scripts;
    private final CountDownLatch held = new CountDownLatch(1);
    private final CountDownLatch goOn = new CountDownLatch(1);
    private final AtomicReference<Duration> leaseLeft = new AtomicReference<>(TestScripts.LONG);
    private final Queue<String> givenUp = new ConcurrentLinkedQueue<>();
    private final ProcessThreads threads = new ProcessThreads("flip-test");
    private final PipePool pipes;

    ScriptExecutionTest(@TempDir Path place) throws IOException {
        scripts = new TestScripts(place);
        pipes = new PipePool(scripts.scratch);
    }

    @BeforeEach
    void script() throws IOException {
        scripts.with("mark", ": >marked");
    }

    @AfterEach
    void close() {
        goOn.countDown();
        threads.shutdown();
        pipes.delete();
        scripts.close();
    }

    /** The owner of the folder is asked for before the script is looked up: there it is held. */
    private boolean slowly(int owner) {
        held.countDown();
        Uninterruptibles.awaitUninterruptibly(goOn);
        return true;
    }

    private ScriptExecution execution(Duration timeLimit) {
        return execution(scripts.asked("mark", timeLimit));
    }

    private ScriptExecution execution(ScriptRun run) {
        return new ScriptExecution(
                run,
                line -> {},
                ScriptExecution.Extras.NONE,
                new ScriptResolver(List.of(scripts.folder), this::slowly),
                pipes,
                threads,
                ScriptRunner.hostProcesses(),
                Duration.ofMillis(50),
                "ExecutionTest",
                (execution, why) -> givenUp.add(why));
    }

    private Thread begun(ScriptExecution execution) throws InterruptedException {
        Thread thread = new Thread(execution);
        thread.setDaemon(true);
        thread.start();
        assertThat(held.await(30, SECONDS)).isTrue();
        return thread;
    }

    private void letGoOn(Thread thread) throws InterruptedException {
        goOn.countDown();
        thread.join(30_000);
        assertThat(thread.isAlive()).isFalse();
    }

    @Test
    void aRunStarts() throws Exception {
        ScriptExecution execution = execution(TestScripts.LONG);
        Thread thread = begun(execution);

        letGoOn(thread);

        assertThat(TestScripts.ended(execution.outcome())).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(scripts.has("marked")).isTrue();
    }

    /** I4: the lease may have ended meanwhile. */
    @Test
    void aRunThatIsCancelledBeforeItsStartNeverStarts() throws Exception {
        ScriptExecution execution = execution(TestScripts.LONG);
        Thread thread = begun(execution);

        execution.cancel(TestScripts.LONG);

        assertThat(TestScripts.ended(execution.outcome())).isEqualTo(new RunOutcome.Cancelled(Duration.ZERO));
        letGoOn(thread);
        assertThat(scripts.has("marked")).isFalse();
    }

    /** I4: this process, or the whole host, stood still, and its node has not noticed yet. */
    @Test
    void aRunWithoutALeaseAtItsStartDoesNotStart() throws Exception {
        ScriptExecution execution = execution(scripts.leased("mark", leaseLeft::get));
        Thread thread = begun(execution);

        leaseLeft.set(Duration.ZERO);
        letGoOn(thread);

        assertThat(TestScripts.ended(execution.outcome()))
                .isEqualTo(new RunOutcome.Unleased(Duration.ZERO, "script mark is not started: the lease is over"));
        assertThat(scripts.has("marked")).isFalse();
    }

    @Test
    void aRunWithARenewedLeaseGetsTheRestOfIt() throws Exception {
        scripts.with("mark", "echo $FLIP_LEASE_MS $FLIP_DATUM >marked");
        leaseLeft.set(Duration.ofMillis(-1));
        ScriptExecution execution = execution(scripts.leased("mark", leaseLeft::get));
        Thread thread = begun(execution);

        leaseLeft.set(Duration.ofMillis(1234));
        letGoOn(thread);

        assertThat(TestScripts.ended(execution.outcome())).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(scripts.folder.resolve("marked")).hasContent("1234 10.0.0.5");
    }

    @Test
    void aRunWithoutALeaseVariableGetsNone() throws Exception {
        scripts.with("mark", "echo ${FLIP_LEASE_MS-untold} >marked");
        ScriptExecution execution = execution(TestScripts.LONG);
        Thread thread = begun(execution);

        letGoOn(thread);

        assertThat(TestScripts.ended(execution.outcome())).isInstanceOf(RunOutcome.Succeeded.class);
        assertThat(scripts.folder.resolve("marked")).hasContent("untold");
    }

    @Test
    void aRunThatCannotStartInTimeIsGivenUp() throws Exception {
        ScriptExecution execution = execution(Duration.ofMillis(50));
        Thread thread = begun(execution);

        assertThat(TestScripts.ended(execution.outcome()))
                .isInstanceOf(RunOutcome.NotStarted.class)
                .asString()
                .contains("script mark was not started within 50 ms");
        await().atMost(30, SECONDS).until(() -> !givenUp.isEmpty());
        assertThat(givenUp).singleElement().asString().contains("was not started");
        letGoOn(thread);
        assertThat(scripts.has("marked")).isFalse();
    }

    @Test
    void aRunThatStartsALittleLateIsNotGivenUp() throws Exception {
        ScriptExecution execution = execution(TestScripts.LONG);
        Thread thread = begun(execution);
        execution.cancel(TestScripts.LONG);
        TestScripts.ended(execution.outcome());

        letGoOn(thread);

        // Nothing of it is left that could still say so but what is due within a second.
        CountDownLatch after = new CountDownLatch(1);
        assertThat(threads.schedule(Duration.ofMillis(1500), after::countDown)).isNotNull();
        assertThat(after.await(30, SECONDS)).isTrue();
        assertThat(givenUp).isEmpty();
    }
}
