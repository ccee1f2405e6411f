package flip.agent.helper.scripts;

import flip.agent.os.Threads;
import flip.agent.script.ItemRunner;
import flip.agent.script.ScriptRun;
import flip.systems.catalog.DatumName;
import flip.systems.event.RunOutcome;
import flip.systems.scripts.ScriptLauncher;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Runs real scripts for the core, and brings its callbacks from the threads of the runs to where they are safe.
 *
 * @param forProgress runs the callbacks for the start and the output of a script, in order
 * @param forOutcome runs the callback for its end
 */
record ItemLauncher(ItemRunner runner, Executor forProgress, Executor forOutcome) implements ScriptLauncher<ScriptRun> {
    @Override
    public void launch(
            DatumName item, ScriptRun run, Consumer<String> output, Runnable launched, Consumer<RunOutcome> ended) {
        Threads.reportIfFails(runner.run(
                        item,
                        run,
                        line -> forProgress.execute(() -> output.accept(line)),
                        () -> forProgress.execute(launched))
                .thenAcceptAsync(ended, forOutcome));
    }

    @Override
    public void cancel(long run, Duration grace) {
        runner.cancel(run, grace);
    }

    @Override
    public String markOf(long run) {
        return runner.markOf(run);
    }
}
