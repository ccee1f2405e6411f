package flip.agent.helper.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import flip.agent.helper.io.LineChannel;
import flip.agent.helper.io.Log;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.agent.os.Sandbox;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** One job, from its {@code alive} until it is released. It sends the answers and reports about itself. */
final class Job {

    enum Phase {
        LAUNCHING,
        RUNNING,
        /** Its processes get TERM, and KILL at the deadline. */
        ENDING,
        /** No process is left. */
        GONE
    }

    /**
     * The words of an {@code alive}.
     *
     * @param name "SYSTEM DATUM"
     * @param wantsExitCode whether the line {@code exit CODE} is sent when the job ends by itself
     */
    record Request(String id, String system, String name, JobSpec spec, boolean wantsExitCode) {}

    private final Kernel kernel;
    private final LineChannel agent;
    private final Request request;
    private final CompletableFuture<JobLauncher.Launched> launch;
    private final JobOutput output;
    private final List<String> downRequests = new ArrayList<>();
    private Phase phase = Phase.LAUNCHING;
    private int outputFd = Kernel.CLOSED;
    private Duration urgentGrace;
    private Moment killAt = Moment.FOREVER;
    private boolean termDue;

    /** Whether the job's lease has ended. A later lease does not reset this. */
    private boolean unleased;

    Job(
            Kernel kernel,
            LineChannel agent,
            Request request,
            CompletableFuture<JobLauncher.Launched> launch,
            Duration urgentGrace,
            RateLimit logRate) {
        this.kernel = kernel;
        this.agent = agent;
        this.request = request;
        this.launch = launch;
        this.urgentGrace = urgentGrace;
        output = new JobOutput(Log.toStandardError(kernel, request.name()), logRate);
    }

    static String unleasedAnswer(String system) {
        return "unleased the lease of " + system + " has ended";
    }

    String system() {
        return request.system();
    }

    Phase phase() {
        return phase;
    }

    boolean isUnleased() {
        return unleased;
    }

    Moment killAt() {
        return killAt;
    }

    int outputFd() {
        return outputFd;
    }

    boolean hasProcesses() {
        return phase == Phase.RUNNING || phase == Phase.ENDING;
    }

    /** Returns the processes. Call this only after the launch has succeeded. */
    JobProcesses processes() {
        return launch.join().processes();
    }

    /** I3: a running job never gets more time, as other servers may not know of a longer guard yet. */
    void limitUrgentGrace(Duration limit) {
        if (limit.compareTo(urgentGrace) < 0) {
            urgentGrace = limit;
        }
    }

    void down(String id) {
        downRequests.add(id);
    }

    /** Takes the steps that need no search for processes. */
    void advance(Moment now, boolean leased) throws ErrnoException {
        unleased |= !leased;
        if (phase == Phase.LAUNCHING && launch.isDone()) {
            agent.send(request.id(), finishLaunch());
        }
        if (!hasProcesses()) {
            return;
        }
        boolean exited = processes().reap();
        termDue |= exited; // It may have started a child at the last moment.
        if (phase == Phase.RUNNING && (exited || isUnwanted())) {
            phase = Phase.ENDING;
            termDue = true;
            // A job that has ended during a stall has had no signal from flip, and must stay stopped in a pause. The
            // exit code of `flip elect` must still tell that the lease was lost.
            if (exited && downRequests.isEmpty() && !(unleased && request.wantsExitCode())) {
                reportExit(processes().status().orElseThrow());
            }
        }
        if (!now.isBefore(killAt)) {
            processes().killGroup();
        } else if (phase == Phase.ENDING) {
            killAt = Moment.earlier(
                    killAt, now.plus(unleased ? urgentGrace : request.spec().grace()));
        }
    }

    /** Signals the processes of an ending job. The arguments are for {@link JobProcesses#refresh}. */
    void signalProcesses(List<Orphan> orphans, boolean onlyJob) {
        JobProcesses processes = processes();
        processes.refresh(orphans, onlyJob);
        if (processes.closeIfEmpty()) {
            phase = Phase.GONE;
            return;
        }
        if (termDue) {
            termDue = false;
            processes.terminate();
        }
        if (!kernel.now().isBefore(killAt)) {
            processes.killGroup();
            processes.killOthers();
        }
    }

    /** Answers each {@code down} if the job is over, and returns whether it is. One that ended by itself stays held. */
    boolean release() throws ErrnoException {
        if (phase != Phase.GONE || !(isUnwanted() || launch.isCompletedExceptionally())) {
            return false;
        }
        forwardOutput();
        closeOutput();
        for (String id : downRequests) {
            agent.send(id, "ok");
        }
        return true;
    }

    /** Reads output once. That empties a pipe of the usual size. */
    void forwardOutput() throws ErrnoException {
        Optional<byte[]> bytes = outputFd == Kernel.CLOSED ? Optional.empty() : kernel.read(outputFd);
        if (bytes.isEmpty()) {
            return;
        }
        if (bytes.get().length == 0) {
            closeOutput();
        }
        output.accept(bytes.get(), kernel.now());
    }

    private boolean isUnwanted() {
        return unleased || !downRequests.isEmpty();
    }

    /** Opens the gate, unless it is too late. Returns the answer to {@code alive}. */
    private String finishLaunch() {
        JobLauncher.Launched launched;
        try {
            launched = launch.join();
        } catch (CompletionException e) {
            phase = Phase.GONE;
            return "failed " + Objects.requireNonNullElse(e.getCause(), e).getMessage();
        }
        phase = Phase.RUNNING;
        outputFd = launched.output();
        try {
            if (isUnwanted()) {
                return unleased ? unleasedAnswer(system()) : "failed the job was stopped before its start";
            }
            kernel.write(launched.gate(), (processes().mark() + "\n").getBytes(UTF_8));
            return "ok " + processes().first().pid();
        } catch (ErrnoException e) {
            return "failed the job was killed at its start: " + e.getMessage();
        } finally {
            kernel.close(launched.gate());
        }
    }

    private void reportExit(int waitStatus) throws ErrnoException {
        forwardOutput();
        int signal = waitStatus & 0x7f; // WTERMSIG of wait(2)
        if (request.wantsExitCode()) {
            agent.send("exit " + (signal == 0 ? waitStatus >> 8 : 128 + signal));
        }
        String how = signal == 0 ? "with exit code " + (waitStatus >> 8) : "by signal " + signal;
        String said = output.lastLine().isEmpty()
                ? ""
                : ", and last said: " + Sandbox.current().explain(output.lastLine());
        agent.send(
                request.spec().restartsAfter(waitStatus) ? "failed" : "finished",
                request.name(),
                "the job ended",
                how + said);
    }

    private void closeOutput() {
        if (outputFd != Kernel.CLOSED) {
            kernel.close(outputFd);
            outputFd = Kernel.CLOSED;
        }
    }
}
