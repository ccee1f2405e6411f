package flip.agent.script;

import flip.agent.os.Account;
import flip.agent.os.Sandbox;
import flip.agent.os.Threads;
import flip.agent.process.HostProcesses;
import flip.agent.process.ProcessTree;
import flip.agent.script.ScriptResolver.Found;
import flip.systems.event.RunOutcome;
import flip.systems.reconciler.ScriptEnvironment;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.commons.exec.CommandLine;

/**
 * Run of a script, from the search for its file to the end of all processes that it started. One thread does all the
 * work. Others only send signals, and report the end of the process.
 */
final class ScriptExecution implements Runnable {

    /** Progress of the run. */
    private enum Stage {
        WAITING,
        /** The file of the script is being searched. No process runs, and none has to. */
        STARTING,
        /** The kernel has started the process, or is about to, which cannot be taken back. */
        STARTED,
        OVER
    }

    /** Reason why a run is ended early. */
    private enum AbortReason {
        NONE,
        TIME_LIMIT,
        CANCELLED
    }

    /**
     * What only some runs need.
     *
     * @param beforeLaunch called when the script has been found, and is about to start
     * @param mayLeaveDaemons whether children that outlive the script may go on printing
     */
    record Extras(Runnable beforeLaunch, boolean mayLeaveDaemons) {
        static final Extras NONE = new Extras(() -> {}, false);
    }

    /**
     * Variable that marks the processes of a run, even after their parents have gone. A process that clears it is left
     * to the service manager.
     */
    static final String MARK_VARIABLE = "FLIP_RUN";

    /** Time for a run that was ended before its start to notice that. */
    private static final Duration START_MARGIN = Duration.ofSeconds(1);

    private final ScriptRun run;
    private final Consumer<String> sink;
    private final Extras extras;
    private final ScriptResolver folders;
    private final PipePool pipes;
    private final ProcessThreads threads;
    private final HostProcesses processes;
    private final String mark;
    private final BiConsumer<ScriptExecution, String> onStuck;
    private final CompletableFuture<RunOutcome> outcome = new CompletableFuture<>();

    // The fields below are guarded by this.
    private Stage stage = Stage.WAITING;

    /** Ends the process. Empty before there is one. */
    private Optional<Termination> termination = Optional.empty();

    private AbortReason abortReason = AbortReason.NONE;

    /** Longest time between TERM and KILL. */
    private Duration grace;

    /** Fires when the time of the run is over. */
    private Future<?> timeoutTask = CompletableFuture.completedFuture(null);

    private long startedNanos = System.nanoTime();

    /** True once the thread of this run has finished its work. */
    private boolean done;

    /**
     * Makes a run that waits.
     *
     * @param grace time between TERM and KILL, unless the caller that ends the run gives a shorter one
     * @param mark text that no other run has; it finds everything that this run started
     * @param onStuck called with the reason when the thread of this run hangs for good
     */
    ScriptExecution(
            ScriptRun run,
            Consumer<String> sink,
            Extras extras,
            ScriptResolver folders,
            PipePool pipes,
            ProcessThreads threads,
            HostProcesses processes,
            Duration grace,
            String mark,
            BiConsumer<ScriptExecution, String> onStuck) {
        this.run = run;
        this.sink = sink;
        this.extras = extras;
        this.folders = folders;
        this.pipes = pipes;
        this.threads = threads;
        this.processes = processes;
        this.grace = grace;
        this.mark = mark;
        this.onStuck = onStuck;
    }

    ScriptRun request() {
        return run;
    }

    CompletableFuture<RunOutcome> outcome() {
        return outcome;
    }

    @Override
    public void run() {
        synchronized (this) {
            if (stage != Stage.WAITING) {
                return;
            }
            stage = Stage.STARTING;
            startedNanos = System.nanoTime();
        }
        scheduleStartTimeout();
        RunOutcome ended;
        try {
            ended = lookUpAndRun();
        } catch (RuntimeException | Error e) {
            // A bug in the agent or the sink, or too little memory. Nothing may be left running,
            // and the caller gets an outcome.
            killByMark();
            finish();
            outcome.completeExceptionally(e);
            return;
        }
        finish();
        outcome.complete(ended);
    }

    /**
     * Starts the time limit. The lock must not be held: while the agent ends, the timeout runs at once, and completes
     * the outcome.
     */
    private void scheduleStartTimeout() {
        Future<?> limit = threads.schedule(run.timeLimit(), this::onTimeout);
        synchronized (this) {
            if (isOver()) {
                limit.cancel(false);
            } else {
                timeoutTask = limit;
            }
        }
    }

    private RunOutcome lookUpAndRun() {
        Found found = folders.find(run.script());
        if (!(found instanceof Found.Script script)) {
            return new RunOutcome.NotStarted(((Found.Missing) found).reason());
        }
        try {
            return execute(
                    script.file(),
                    run.user().isPresent()
                            ? Optional.of(Account.forLaunch(run.user().get().toString()))
                            : Optional.empty());
        } catch (IOException e) {
            return new RunOutcome.NotStarted(StartFailure.reason(e));
        }
    }

    private RunOutcome execute(Path file, Optional<Account> account) {
        OutputLines lines = new OutputLines(sink);
        Optional<OutputPipe> output = open();
        try {
            ScriptExecutor executor = new ScriptExecutor(
                    prepared -> launch(prepared, output, account), () -> output.ifPresent(pipe -> pipe.readTo(lines)));
            CommandLine command = new CommandLine(file.toFile());

            int exitCode = executor.execute(command, environment());
            lines.end();
            RunOutcome ended = ended(exitCode, lines.last());
            if (extras.mayLeaveDaemons()) {
                output.ifPresent(this::keepOpenForChildren);
            }
            return ended;
        } catch (LaunchRefusedException e) {
            return isOver()
                    ? new RunOutcome.Cancelled(Duration.ZERO)
                    : new RunOutcome.Unleased(
                            Duration.ZERO, "script " + run.script() + " is not started: the lease is over");
        } catch (IOException | IllegalArgumentException e) {
            return new RunOutcome.NotStarted(StartFailure.sentence(file, run.workingDirectory(), e));
        } finally {
            output.ifPresent(OutputPipe::close);
        }
    }

    /** Returns the pipe for what the run prints. The script matters more than its output. */
    private Optional<OutputPipe> open() {
        try {
            return Optional.of(new OutputPipe(pipes.take()));
        } catch (IOException e) {
            sink.accept("(what this run prints is lost: %s)".formatted(e.getMessage()));
            return Optional.empty();
        }
    }

    private void keepOpenForChildren(OutputPipe pipe) {
        try {
            pipe.keepOpenForChildren();
        } catch (IOException | OutOfMemoryError e) { // The host may be out of processes or threads.
            sink.accept("(a child in the background may die when it prints: %s)".formatted(e.getMessage()));
        }
    }

    private Map<String, String> environment() {
        Map<String, String> all = new HashMap<>(run.environment());
        all.put(MARK_VARIABLE, mark);
        return all;
    }

    private Process launch(ProcessBuilder prepared, Optional<OutputPipe> output, Optional<Account> account)
            throws IOException {
        prepared.command().addAll(run.arguments()); // Commons Exec would trim them.
        if (account.isPresent()) {
            prepared.command(account.get().command(prepared.command()));
            prepared.environment().putAll(account.get().environment());
            processes.include(account.get());
            // For `>/dev/stderr`, which opens the pipe again. Its folder keeps other users out.
            output.ifPresent(pipe -> pipe.writingEnd().setWritable(true, false));
        }
        prepared.directory(run.workingDirectory().toFile())
                .redirectOutput(output.map(OutputPipe::writingEnd)
                        .filter(File::exists) // Hosts clean folders for temporary files.
                        .orElseGet(() -> new File("/dev/null")));
        if (!run.input().isEmpty()) {
            prepared.redirectInput(ProcessBuilder.Redirect.PIPE);
        }
        if (mayLaunch(run.leaseLeft().get())) {
            extras.beforeLaunch().run();
        }
        beginLaunch(prepared.environment());
        Process process = prepared.start();
        // Runs on another thread than the reader, because the output of the script may fill the
        // pipe.
        output.ifPresent(pipe -> Threads.onExit(process, pipe::end));
        started(process);
        if (!run.input().isEmpty()) {
            writeInput(process);
        }
        return process;
    }

    /** The time limit runs already, so a script that does not read cannot hold this thread. */
    private void writeInput(Process process) {
        try (OutputStream input = process.getOutputStream()) {
            input.write(run.input().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            sink.accept("(this run has not read its input: %s)".formatted(e.getMessage()));
        }
    }

    /** Thrown when a run was ended before it had a process, or when its lease has ended. */
    private static final class LaunchRefusedException extends IOException {
        private static final long serialVersionUID = 1;
    }

    /**
     * Marks the point after which only a signal ends the run. A run that was ended before, or whose lease has ended, is
     * not started. This process may have paused, so nobody may have ended the run yet (I4).
     */
    private synchronized void beginLaunch(Map<String, String> environment) throws LaunchRefusedException {
        Duration left = run.leaseLeft().get();
        if (!mayLaunch(left)) {
            throw new LaunchRefusedException();
        }
        environment.computeIfPresent(ScriptEnvironment.LEASE_MILLIS, (name, asked) -> Long.toString(left.toMillis()));
        stage = Stage.STARTED;
    }

    private boolean mayLaunch(Duration leaseLeft) {
        return !isOver() && leaseLeft.isPositive();
    }

    private synchronized void started(Process process) {
        Termination begun = new Termination(tree(Set.of(process.toHandle())), threads, this::giveUp);
        termination = Optional.of(begun);
        timeoutTask.cancel(false);
        if (abortReason == AbortReason.NONE) {
            timeoutTask = threads.schedule(run.timeLimit(), this::onTimeout);
        } else {
            begun.begin(grace);
        }
    }

    /** Ends a run that cannot start, because the host is out of threads. */
    void refuse(String reason) {
        finish();
        outcome.complete(new RunOutcome.NotStarted(reason));
    }

    /** Ends the run, whether it has started or not. Waits for nothing. */
    void cancel(Duration longest) {
        Future<?> _ = threads.schedule(Duration.ZERO, () -> end(AbortReason.CANCELLED, longest));
    }

    /** Ends the run on this thread, without the grace. */
    void endAtOnce() {
        end(AbortReason.CANCELLED, Duration.ZERO);
        kill();
    }

    private void onTimeout() {
        end(AbortReason.TIME_LIMIT, grace());
    }

    private void end(AbortReason why, Duration longest) {
        boolean hasThread;
        synchronized (this) {
            if (isOver()) {
                return;
            }
            abortReason = abortReason == AbortReason.NONE ? why : abortReason;
            grace = longest.compareTo(grace) < 0 ? longest : grace;
            timeoutTask.cancel(false);
            if (stage == Stage.STARTED) {
                termination.ifPresent(it -> it.begin(grace));
                return;
            }
            hasThread = stage == Stage.STARTING;
            stage = Stage.OVER;
        }
        outcome.complete(
                why == AbortReason.TIME_LIMIT
                        ? new RunOutcome.NotStarted(("script %s was not started within %d ms: its directory, or the"
                                        + " one for temporary files, does not respond")
                                .formatted(run.script(), run.timeLimit().toMillis()))
                        : new RunOutcome.Cancelled(Duration.ZERO));
        if (hasThread) {
            Future<?> _ = threads.schedule(START_MARGIN, this::abandonIfStuck);
        }
    }

    /** Gives up a run whose script file could not be searched in time. That search may never end. */
    private void abandonIfStuck() {
        boolean isDone;
        synchronized (this) {
            isDone = done;
        }
        if (!isDone) {
            onStuck.accept(
                    this, "was not started, and its directory, or the one for temporary files, still does not respond");
        }
    }

    /** Ends everything that the run started, at once. */
    synchronized void kill() {
        timeoutTask.cancel(false);
        termination.ifPresent(Termination::kill);
    }

    /**
     * Kills all processes with the mark of this run. A JDK that is out of threads may start a process, and not return
     * it.
     */
    private void killByMark() {
        kill();
        finish();
        tree(Set.of()).kill();
    }

    /** Stops waiting for a process that survives KILL in a call that the kernel does not end. */
    private void giveUp() {
        if (!isOver() && outcome.complete(abortedOutcome())) {
            onStuck.accept(this, "survived SIGKILL, because it is stuck in a system call");
        }
    }

    /** Returns whether the script, or a process that it has started, is still there after its KILL. */
    boolean hasSurvivors() {
        Optional<Termination> begun;
        synchronized (this) {
            begun = termination;
        }
        return begun.filter(Termination::hasSurvivors).isPresent();
    }

    private RunOutcome ended(int exitCode, String lastLine) {
        synchronized (this) {
            if (abortReason == AbortReason.NONE) {
                finish();
                Duration took = took();
                String reason = "exit code " + exitCode;
                return exitCode == 0
                        ? new RunOutcome.Succeeded(took)
                        : new RunOutcome.Failed(
                                took,
                                lastLine.isBlank()
                                        ? reason
                                        : Sandbox.current().explain(lastLine) + " (" + reason + ")");
            }
        }
        termination.orElseThrow().awaitRest(grace());
        return abortedOutcome();
    }

    private synchronized Duration grace() {
        return grace;
    }

    private ProcessTree tree(Set<ProcessHandle> root) {
        return new ProcessTree(root, () -> processes.marked(mark));
    }

    private synchronized RunOutcome abortedOutcome() {
        return switch (abortReason) {
            case TIME_LIMIT ->
                new RunOutcome.Failed(
                        took(), "not over within " + run.timeLimit().toMillis() + " ms, and ended");
            case CANCELLED -> new RunOutcome.Cancelled(took());
            case NONE -> throw new AssertionError("run " + run.id() + " was not cut short");
        };
    }

    private Duration took() {
        return Duration.ofNanos(System.nanoTime() - startedNanos);
    }

    private synchronized boolean isOver() {
        return stage == Stage.OVER;
    }

    private synchronized void finish() {
        termination.ifPresent(Termination::finish);
        stage = Stage.OVER;
        done = true;
        timeoutTask.cancel(false);
    }
}
