package flip.agent.driver;

import com.google.common.collect.Comparators;
import flip.agent.api.EventCode;
import flip.agent.driver.ResidentProgram.Demand;
import flip.agent.driver.ResidentProgram.Directive;
import flip.agent.helper.io.Log;
import flip.agent.os.Threads;
import flip.agent.script.Deadline;
import flip.agent.script.ProcessThreads;
import flip.agent.script.StartFailure;
import flip.agent.telemetry.Events;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The keeper of one resident program, which is a long-running child process of the agent such as a driver or the
 * address watch. It starts the process, replaces it when it hangs, and starts another when it has ended, with a growing
 * delay if it keeps failing.
 *
 * <p>The supervisor handles what all such programs have in common: the life cycle of the process (see {@link Phase}),
 * and the {@code hello} with which it must begin. The rest of the protocol belongs to the {@link ResidentProgram},
 * which decides whether a process is needed, what to send to it, and when it counts as hung. To replace a process, the
 * supervisor closes its input, so that it can release what it holds, and kills it if it does not exit in time. When
 * there is no time for that, it kills the process at once.
 *
 * <p>Calls come from the agent, from a timer, and from the threads that read the process's output. The supervisor's
 * monitor guards both its own state and the program, so other code must reach the program through {@link #update} or
 * {@link #query}.
 */
public final class Supervisor<P extends ResidentProgram> implements DriverProcess.Listener {
    private static final long VERSION = 1;

    /** Most time for a hello, as a multiple of the time that the first process gets. */
    private static final int MAX_HELLO_FACTOR = 16;

    /** Most lines in a second that no protocol has. A process that writes more is replaced. */
    private static final int MAX_UNKNOWN_LINES = 1000;

    /** Number of reported waits for each line in the log. The first line is the third. */
    private static final int WAITS_PER_LINE = 20;

    private static final String INTERNAL_ERROR = Log.INTERNAL_ERROR + ": ";

    /** A bug in the helper. The message has the start of its stack trace. */
    private static final class RemoteFailure extends Exception {
        private static final long serialVersionUID = 1;

        RemoteFailure(String program, String trace) {
            super(program + ": " + trace, null, false, false);
        }
    }

    /** State of the process. */
    public enum Phase {
        /** No process runs. */
        GONE,
        /** The process has not said hello. */
        STARTING,
        /** The process has said hello, and is not ready for all requests. */
        GREETED,
        READY,
        /** The input of the process is closed. */
        ENDING
    }

    private final String name;
    private final P program;
    private final Callable<DriverProcess> starter;
    private final DriverTimeouts timeouts;
    private final ProcessThreads threads;
    private final Deadline nextStep;
    private final DriverLog output;

    // The fields below, and the program, are guarded by this.
    private final RateLimit unknownLines =
            new RateLimit(Duration.ofSeconds(1).dividedBy(MAX_UNKNOWN_LINES), MAX_UNKNOWN_LINES);
    private final RestartBackoff backoff = new RestartBackoff();
    private Optional<DriverProcess> process = Optional.empty();
    private Phase phase = Phase.GONE;

    /**
     * Time by which the process should have said hello. A process that waits for a former one says so again and again,
     * and has no limit while it does.
     */
    private long helloNanos;

    /**
     * Time that the next process gets for its hello. It doubles after each miss, or a slow program would never start.
     */
    private Duration helloTimeout;

    /** How often the process has said that it waits. */
    private int waits;

    /** Whether a thread is trying to start a process. */
    private boolean isLaunching;

    private boolean closed;

    /** Whether the last process was never ready, and no other has been since. */
    private boolean startFailed;

    /** Whether the process was killed because the next one is needed at once. */
    private boolean urgent;

    /** Reason why no process is ready, or why the last one was ended. */
    private String problem = "";

    /** Standard error of the process. */
    private FirstError firstError = new FirstError();

    /** Abilities of the process, as in its hello, or as it has changed them since. */
    private String capabilities = "";

    /** Time of the last hello or end of a process. */
    private Optional<Long> changedNanos = Optional.empty();

    private Optional<Long> readyNanos = Optional.empty();
    private long goneNanos = System.nanoTime();

    /**
     * Makes a supervisor. No process starts yet.
     *
     * @param name name of the program, for sentences
     * @param starter tries to start a process; it may be slow, and has a thread of its own
     */
    public Supervisor(
            String name, P program, Callable<DriverProcess> starter, DriverTimeouts timeouts, ProcessThreads threads) {
        this.name = name;
        this.program = program;
        this.starter = starter;
        this.threads = threads;
        output = new DriverLog(name);
        this.timeouts = timeouts;
        helloTimeout = timeouts.hello();
        nextStep = new Deadline(threads, this::step);
    }

    /** Calls the program, and does what follows from that. */
    public synchronized void update(Consumer<P> call) {
        call.accept(program);
        step();
    }

    /** Calls the program for a result, and does what follows from that. */
    public synchronized <T> T query(Function<P, T> call) {
        T result = call.apply(program);
        step();
        return result;
    }

    /** Closes the input of the process for good, so that it ends by itself. */
    public synchronized Optional<DriverProcess> close(Consumer<P> last) {
        closed = true;
        phase = Phase.ENDING;
        last.accept(program);
        process.ifPresent(DriverProcess::closeInput);
        return process;
    }

    /** Waits for a living process that has said hello. Gives up when a start fails. */
    synchronized Optional<DriverProcess> awaitHello() throws InterruptedException {
        long deadline = System.nanoTime() + 2 * timeouts.hello().toNanos();
        while (!closed && !startFailed && deadline - System.nanoTime() > 0) {
            if ((phase == Phase.GREETED || phase == Phase.READY)
                    && process.orElseThrow().isAlive()) {
                return process;
            }
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        return Optional.empty();
    }

    /** Returns the state for the operator. */
    synchronized DriverStatus report(boolean will) {
        return new DriverStatus(
                phase,
                Duration.ofNanos(changedNanos.map(at -> System.nanoTime() - at).orElse(0L)),
                process.map(DriverProcess::pid).orElse(0L),
                capabilities,
                will,
                problem,
                (phase == Phase.STARTING || phase == Phase.GREETED) && !startFailed && waits <= 1);
    }

    /** Does everything that is due, and sets the timer for the rest. */
    private synchronized void step() {
        if (closed) {
            return;
        }
        long now = System.nanoTime();
        if (phase == Phase.STARTING && now - helloNanos >= 0) {
            end(
                    (waits == 0
                                    ? "%s has not said hello within %d ms: check that it is the right program"
                                    : "%s waited for its former process, and has said nothing for" + " %d ms")
                            .formatted(
                                    name,
                                    waits == 0
                                            ? helloTimeout.toMillis()
                                            : 2 * timeouts.hello().toMillis()),
                    false);
            helloTimeout = Comparators.min(
                    helloTimeout.multipliedBy(2), timeouts.hello().multipliedBy(MAX_HELLO_FACTOR));
        }
        program.due(now, problem).forEach(directive -> execute(directive, now));
        Demand need = program.demand();
        if (process.isPresent()) {
            process.get().flush();
            endIfNeeded(need);
        }
        long due = program.dueNanos();
        boolean starts = process.isEmpty() && !isLaunching && need.compareTo(Demand.RUN) >= 0;
        long startNanos = goneNanos + backoff.delay(need != Demand.RUN).toNanos();
        if (phase == Phase.STARTING) {
            due = earlier(due, helloNanos);
        } else if (starts && startNanos - now > 0) {
            due = earlier(due, startNanos);
        }
        nextStep.set(due);
        if (starts && startNanos - now <= 0) {
            isLaunching = true;
            Future<?> _ = threads.schedule(Duration.ZERO, this::startProcess);
        }
    }

    private static long earlier(long nanos, long others) {
        return nanos - others < 0 ? nanos : others;
    }

    private void execute(Directive directive, long now) {
        if (phase == Phase.ENDING) {
            return; // An earlier directive has ended the process.
        }
        if (directive instanceof Directive.Send line) {
            if (process.isPresent() && !process.get().send(line.line())) {
                replace("does not read its input", false);
            }
        } else if (directive instanceof Directive.Replace replace) {
            replace(replace.fault(), replace.atOnce());
        } else {
            phase = Phase.READY;
            startFailed = false;
            problem = "";
            readyNanos = Optional.of(now);
        }
    }

    // The end of a process.

    private void replace(String fault, boolean atOnce) {
        end("%s %s, so flip stops it".formatted(name, fault), atOnce);
    }

    /** Ends the process. It may release everything first, unless there is no time for that. */
    private void end(String reason, boolean atOnce) {
        problem = reason;
        phase = Phase.ENDING;
        program.onExit(reason);
        Optional<DriverProcess> which = process;
        which.ifPresent(DriverProcess::closeInput);
        if (atOnce) {
            kill();
        } else {
            Future<?> _ = threads.schedule(timeouts.exit(), () -> which.ifPresent(DriverProcess::kill));
        }
    }

    private void kill() {
        urgent = true;
        process.ifPresent(DriverProcess::kill);
    }

    private void endIfNeeded(Demand need) {
        if (need == Demand.NONE && phase != Phase.ENDING) {
            end(name + " is no longer needed, so flip stops it", false);
        } else if (need == Demand.RUN_NOW && phase == Phase.ENDING && !urgent) {
            kill();
        }
    }

    @Override
    public synchronized void onOutputClosed(DriverProcess which) {
        if (isCurrent(which)) {
            program.onOutputClosed();
            step();
        }
    }

    @Override
    public synchronized void ended(DriverProcess which, int exitCode) {
        if (!isCurrent(which)) {
            return;
        }
        if (phase != Phase.ENDING) {
            problem = "%s has ended, with exit code %d%s".formatted(name, exitCode, cause(exitCode));
            program.onExit(problem);
        }
        process = Optional.empty();
        capabilities = "";
        changedNanos = Optional.of(System.nanoTime());
        onProcessGone();
    }

    /**
     * Returns the end of the sentence about an exit. If a signal ended a ready process, its last error is not the
     * cause.
     */
    private String cause(int exitCode) {
        String line = "";
        if (phase != Phase.READY) {
            line = firstError.ofStart();
        } else if (exitCode < DriverProcess.SIGNALLED) {
            line = firstError.ofCrash(new Moment(System.nanoTime()));
        }
        return line.isEmpty() ? "" : ": " + DriverMessage.shown(line);
    }

    /** No process runs. The next one is started after a pause, if one is needed. */
    private void onProcessGone() {
        phase = Phase.GONE;
        goneNanos = System.nanoTime();
        backoff.ended(Duration.ofNanos(readyNanos.map(at -> goneNanos - at).orElse(0L)));
        if (urgent) {
            backoff.reset();
        }
        startFailed = readyNanos.isEmpty();
        notifyAll();
        readyNanos = Optional.empty();
        urgent = false;
        step();
    }

    private boolean isCurrent(DriverProcess which) {
        return process.isPresent() && process.get() == which;
    }

    // The start of a process.

    private void startProcess() {
        DriverProcess next;
        try {
            next = starter.call();
        } catch (Exception | Error e) { // Tried again, as after any failure.
            onStartFailed(e);
            return;
        }
        started(next);
    }

    private synchronized void started(DriverProcess which) {
        try {
            which.begin(name, this);
        } catch (RuntimeException | Error e) { // Nobody would know of its end.
            which.kill();
            onStartFailed(e);
            return;
        }
        isLaunching = false;
        process = Optional.of(which);
        firstError = new FirstError();
        if (closed) {
            which.closeInput();
            return;
        }
        phase = Phase.STARTING;
        if (!startFailed) { // Otherwise the status keeps the cause.
            problem = name + " has not said hello";
        }
        waits = 0;
        helloNanos = System.nanoTime() + helloTimeout.toNanos();
        step();
    }

    private synchronized void onStartFailed(Throwable why) {
        isLaunching = false;
        problem = "%s is not started: %s".formatted(name, StartFailure.reason(why));
        program.onExit(problem);
        onProcessGone();
    }

    // The output of a process, on threads of its own.

    @Override
    public void onLine(DriverProcess from, String line) {
        DriverMessage message = DriverMessage.of(line); // Without the lock: a line may be long.
        if (!handleMessage(from, message)) {
            output.logUnexpected(line);
            countUnknownLine(from);
        }
    }

    /** Returns whether the message was understood. */
    private synchronized boolean handleMessage(DriverProcess from, DriverMessage message) {
        if (!isCurrent(from) || phase == Phase.ENDING) {
            return true;
        }
        long now = System.nanoTime();
        boolean understood = true;
        if (phase != Phase.STARTING) {
            understood = program.onMessage(message, now);
            if (understood && message instanceof DriverMessage.KernelLeaseChanged changed) {
                capabilities = changed.applyTo(capabilities);
            }
        } else if (message instanceof DriverMessage.Hello said) {
            onHello(from, said, now);
        } else if (message instanceof DriverMessage.Waiting former) {
            onWaiting(from, former.process(), now);
        } else {
            understood = false;
        }
        step();
        return understood;
    }

    private void onWaiting(DriverProcess from, long former, long now) {
        helloNanos = now + 2 * timeouts.hello().toNanos(); // Each such line may be a little late.
        problem = "%s waits for its former process %d, which has the lock %s: kill -9 it if it hangs"
                .formatted(name, former, from.lock().map(Path::toString).orElse(""));
        if (++waits % WAITS_PER_LINE == 3) {
            Events.of(EventCode.DRIVER_LOCK_FAILED).with("driver", name).publish("{}", problem);
        }
    }

    private void onHello(DriverProcess from, DriverMessage.Hello said, long now) {
        if (said.version() != VERSION) {
            end(
                    "%s speaks version %d of the protocol, and this flip version %d"
                            .formatted(name, said.version(), VERSION),
                    false);
            return;
        }
        capabilities = DriverMessage.shown(said.words());
        output.logHello(from.pid(), capabilities);
        phase = Phase.GREETED;

        changedNanos = Optional.of(now);
        program.onProcess(from);
        program.onHello(said.words(), now);
        notifyAll();
    }

    private synchronized void countUnknownLine(DriverProcess which) {
        if (isCurrent(which) && phase != Phase.ENDING && !unknownLines.tryAcquire(new Moment(System.nanoTime()))) {
            replace("sends more than %d invalid lines a second".formatted(MAX_UNKNOWN_LINES), false);
            step();
        }
    }

    @Override
    public void onErrorLine(String line) {
        if (line.startsWith(INTERNAL_ERROR)) {
            Threads.report(new RemoteFailure(name, line.substring(INTERNAL_ERROR.length())));
        } else if (noteErrorLine(line)) {
            output.logErrorLine(line);
        }
    }

    /**
     * Notes a line on standard error, and returns whether it belongs in the log. A program that fails at each start
     * complains each time, and the log has that once.
     */
    private synchronized boolean noteErrorLine(String line) {
        firstError.accept(line, new Moment(System.nanoTime()));
        return phase == Phase.READY || phase == Phase.ENDING || !backoff.isRepeated();
    }
}
