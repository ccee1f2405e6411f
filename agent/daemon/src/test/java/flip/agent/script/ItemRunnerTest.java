package flip.agent.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ItemRunnerTest {
    private static final DatumName ITEM = new DatumName("workers", "mail");

    private final TestScripts scripts;
    private final StartedScripts started;

    ItemRunnerTest(@TempDir Path folder) throws IOException {
        scripts = new TestScripts(folder);
        started = new StartedScripts(folder, "boot", Runnable::run);
    }

    @AfterEach
    void close() {
        scripts.close();
    }

    @Test
    void anItemCountsAsStartedFromBeforeItsAliveUntilADownSucceeds() throws IOException {
        scripts.with("up", "ls ../started-scripts | wc -l", "exit 1")
                .with("stuck", "exit 1")
                .with("down", "true");

        run(scripts.asked("up", TestScripts.LONG));
        run(scripts.lowering("stuck"));
        assertThat(scripts.printed).containsExactly("1");
        assertThat(started.contains(ITEM)).isTrue();

        run(scripts.lowering("down"));
        assertThat(started.contains(ITEM)).isFalse();
    }

    @Test
    void anAliveThatCannotStartChangesNothing() throws IOException {
        scripts.withText("up", "rwxr-xr-x", "#!/no/such/shell\n");

        assertThat(run(scripts.asked("up", TestScripts.LONG))).isInstanceOf(RunOutcome.NotStarted.class);
        assertThat(started.contains(ITEM)).isFalse();

        started.add(ITEM);
        run(scripts.asked("up", TestScripts.LONG));
        assertThat(started.contains(ITEM)).isTrue();
    }

    @Test
    void aChildInTheBackgroundMayPrintAnyAmountAfterItsRunnerHasGone() throws IOException {
        scripts.with(
                "up",
                "(while [ ! -e go ]; do [ -e up ] || exit; sleep 0.05; done",
                "head -c 1000000 /dev/zero && echo late >&2 && : >survived) &");

        assertThat(run(scripts.asked("up", TestScripts.LONG))).isInstanceOf(RunOutcome.Succeeded.class);
        scripts.close();
        Files.createFile(scripts.folder.resolve("go"));

        await().until(() -> scripts.has("survived"));
    }

    private RunOutcome run(ScriptRun run) {
        return TestScripts.ended(
                new ItemRunner(scripts.runner, started).run(ITEM, run, scripts.printed::add, () -> {}));
    }
}
