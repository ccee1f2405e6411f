package flip.agent.helper.scripts;

import flip.agent.api.EventCode;
import flip.agent.api.Problem;
import flip.agent.config.value.ScriptsDirs;
import flip.agent.driver.DriverProcess;
import flip.agent.driver.DriverStarter;
import flip.agent.driver.DriverTimeouts;
import flip.agent.driver.Supervisor;
import flip.agent.os.Threads;
import flip.agent.script.ItemRunner;
import flip.agent.script.ProcessThreads;
import flip.agent.script.ScriptResolver;
import flip.agent.script.ScriptRun;
import flip.agent.script.ScriptRunner;
import flip.agent.script.StartedScripts;
import flip.agent.telemetry.Events;
import flip.systems.catalog.DatumName;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.scripts.ItemRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * Runs the agent's {@code alive} and {@code down} scripts, in the script helper where an item needs one, and keeps that
 * helper running. Any thread may call its methods, and only {@link #isStarted} and {@link #close} block.
 */
public final class ScriptSupervisor implements AutoCloseable {
    /** The name of the helper in events, and of its lock file. No configuration can give a driver this name. */
    static final String NAME = "flip/scripts";

    static final String TITLE = "the script helper";

    /** Time without a helper after which the status reports that. A replacement takes a second or two. */
    private static final Duration MAX_ABSENCE = Duration.ofSeconds(30);

    /** Time for which a stopping agent waits for the helper. */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(2);

    private final StartedScripts started;
    private final ProcessThreads threads;
    private final Supervisor<HelperProgram> supervisor;

    /**
     * Makes a supervisor whose helper starts when {@link #use} asks for one.
     *
     * @param runner runs the scripts that stay in the agent
     * @param dirs the folders of that runner
     */
    public static ScriptSupervisor of(ScriptRunner runner, ScriptsDirs dirs, Path dataDir) {
        DriverStarter starter = new DriverStarter(NAME, new ScriptResolver(List.of()), dataDir);
        return new ScriptSupervisor(runner, dirs, dataDir, () -> starter.startHelper("scripts"));
    }

    /** Like {@link #of}, with another way to start the helper. */
    public ScriptSupervisor(ScriptRunner runner, ScriptsDirs dirs, Path dataDir, Callable<DriverProcess> starter) {
        started = StartedScripts.in(dataDir);
        threads = runner.threads();
        FormerHelper former = FormerHelper.in(dataDir);
        HelperProgram program = new HelperProgram(
                new HelperRequest.Setup(ScriptRunner.newMarkPrefix(), dataDir.toAbsolutePath(), dirs),
                new ItemRunner(runner, started),
                former,
                this::inBackground,
                this::guarded);
        supervisor = new Supervisor<>(TITLE, program, starter, DriverTimeouts.DEFAULT, threads);
        Threads.reportIfFails(former.whenGone().thenRun(() -> supervisor.update(_ -> {})));
    }

    private void inBackground(Runnable task) {
        var _ = threads.schedule(Duration.ZERO, task);
    }

    /** The task gets another thread, because the runner may report an outcome while it holds its own monitor. */
    private void guarded(Runnable task) {
        inBackground(() -> supervisor.update(_ -> task.run()));
    }

    /**
     * Takes the configuration in force.
     *
     * @param needsLease for each system, whether its items have to stop when the lease ends
     * @param isHelperWanted whether this server may get the scripts of such a system
     */
    public void use(Map<String, Boolean> needsLease, boolean isHelperWanted) {
        supervisor.update(program -> {
            program.setWanted(isHelperWanted);
            program.router().use(needsLease);
        });
    }

    /**
     * Takes a new end of the lease.
     *
     * @param grace the time that an {@code alive} gets to end by itself when the lease is over
     */
    public void renew(Supplier<Duration> leaseLeft, Duration grace) {
        HelperRequest.Renew renewal = new HelperRequest.Renew(SharedLease.of(leaseLeft), grace);
        supervisor.update(program -> program.renew(renewal));
    }

    public void run(ItemRequest<ScriptRun> request) {
        supervisor.update(program -> program.router().run(request));
    }

    /** Ends a run early, after this grace, and returns whether there was such a run. */
    public boolean cancel(long run, Duration grace) {
        return supervisor.query(program -> program.router().cancel(run, grace));
    }

    /**
     * Returns whether any of flip's processes has started the item, and none has stopped it. This waits for the disk.
     */
    public boolean isStarted(DatumName item) {
        return started.contains(item);
    }

    /** Takes an item for stopped although its {@code down} has not succeeded. */
    public void forget(DatumName item) {
        started.removeAsync(item);
        supervisor.update(program -> program.router().forget(item));
    }

    /** Returns a warning if a helper is wanted and stays away. */
    public List<Problem> problems() {
        return problems(MAX_ABSENCE);
    }

    List<Problem> problems(Duration maxAbsence) {
        return supervisor.query(program -> program.whyAwayFor(maxAbsence)).stream()
                .map(reason -> Problem.of(
                        ProblemCode.SCRIPT_HELPER_MISSING,
                        "if this agent hung, nothing would run its down scripts: " + reason))
                .toList();
    }

    /** Returns whether a helper takes requests. */
    boolean isHelperReady() {
        return supervisor.query(HelperProgram::isReady);
    }

    /** Closes the helper's input, at which it releases what is still held, and exits. */
    @Override
    public void close() {
        boolean hasItems = supervisor.query(program -> program.router().hasItemsWithHelper());
        Optional<DriverProcess> helper = supervisor.close(_ -> {});
        try {
            if (helper.isEmpty() || helper.get().awaitEnd(END_TIMEOUT.toMillis())) {
                return;
            }
            if (hasItems) {
                Events.of(EventCode.DRIVER_LINGERS)
                        .with("pid", helper.get().pid())
                        .publish(
                                "{}, process {}, is still running down, and will exit when it is done",
                                TITLE,
                                helper.get().pid());
            } else {
                helper.get().kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
