package flip.agent.cli.elect;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.TextColors;
import flip.agent.os.Signals;
import flip.agent.os.Threads;
import flip.client.Election;
import flip.client.ElectionListener;
import flip.client.ElectionOptions;
import flip.client.Leader;
import flip.client.WaitReason;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Waits until it leads a path, and then runs one command under the permit. */
final class Candidate implements ElectionListener {
    /** These are passed on. The numbers are those of asm-generic/signal.h. */
    private static final Map<String, Integer> SIGNALS =
            Map.of("HUP", 1, "INT", 2, "USR1", 10, "USR2", 12, "TERM", 15, "WINCH", 28);

    /** These end the wait, with the exit code of a shell. They also cancel the hold. */
    private static final Set<String> STOP_SIGNALS = Set.of("HUP", "INT", "TERM");

    /** A terminal sends these to the whole process group. */
    private static final Set<String> GROUP_SIGNALS = Set.of("INT", "WINCH");

    /** Time from a loss by which the command has been killed, even on a busy host. */
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(2);

    private final String path;
    private final @Nullable WaitLimit waitLimit;
    private final Duration hold;
    private final PrintWriter err;
    private final CompletableFuture<Election> election = new CompletableFuture<>();

    /** Empty if a signal came first. */
    private final CompletableFuture<OptionalLong> token = new CompletableFuture<>();

    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private final CompletableFuture<Boolean> lost = new CompletableFuture<>();

    private volatile int stopCode;
    private volatile boolean commandEnded;

    /** Without a limit, it waits for ever. */
    Candidate(String path, @Nullable WaitLimit waitLimit, Duration hold, PrintWriter err) {
        this.path = path;
        this.waitLimit = waitLimit;
        this.hold = hold;
        this.err = err;
    }

    /** Returns the exit code of the command. */
    int run(ElectionOptions options, List<String> command) throws CliException, InterruptedException {
        try {
            JobDriver driver = JobDriver.start(line -> ElectCommand.report(err, line));
            SIGNALS.forEach((name, number) -> Signals.on(name, () -> onSignal(name, number, driver)));
            Election joined = Election.join(path, options, this);
            election.complete(joined);
            if (givesUp(joined)) {
                return ExitCode.OTHER_LEADER; // Without a message, which cron would mail.
            }
            OptionalLong won = token.join();
            long wonAtNanos = System.nanoTime();
            OptionalInt exitCode = won.isEmpty()
                    ? OptionalInt.of(stopCode)
                    : driver.run(command, Map.of("FLIP_TOKEN", String.valueOf(won.getAsLong())), joined::remaining);
            commandEnded = true;
            if (exitCode.isPresent()) {
                keepLock(hold.minusNanos(System.nanoTime() - wonAtNanos));
            }
            // E1: not after a failure. Leaving frees the lock at once, so the command must be gone.
            joined.close();
            return exitCode.orElseThrow(
                    () -> new CliException(
                            ExitCode.DESELECTED,
                            "lost the lead of "
                                    + path
                                    + ", and stopped the command: the agent, its quorum or this process was away, or the server is drained"));
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void selected(long won) {
        token.complete(OptionalLong.of(won));
    }

    @Override
    public void deselected() {
        election.join().close(); // Or the client would join again.
        lost.complete(true);
        Future<?> unused = Threads.schedule(KILL_TIMEOUT, () -> {
            if (!commandEnded) {
                ElectCommand.report(
                        err,
                        "lost the lead of "
                                + path
                                + ", but THE COMMAND STILL RUNS: kill it. It may have changed its user");
            }
        });
    }

    @Override
    public void changed(Leader leader) {
        // Only for a person: cron would mail this line.
        if (!token.isDone() && TextColors.isTerminal(2)) {
            ElectCommand.report(err, Watcher.describe(path, leader));
        }
    }

    @Override
    public void waiting(WaitReason reason) {
        ElectCommand.report(err, "waiting: " + reason);
    }

    /** Applies the limit of the wait. Leaves the election unless this candidate goes on. */
    private boolean givesUp(Election joined) throws CliException, InterruptedException {
        boolean givesUp = true;
        try {
            givesUp = waitLimit != null && waitLimit.losesToAnother(joined, token);
            return givesUp;
        } finally {
            if (givesUp) {
                commandEnded = true;
                joined.close();
            }
        }
    }

    private void keepLock(Duration time) {
        if (!time.isNegative()
                && WaitLimit.completesWithin(CompletableFuture.anyOf(stopped, lost), time)
                && lost.isDone()) {
            ElectCommand.report(err, "lost the lead of " + path + " before the end of --hold; the command had ended");
        }
    }

    private void onSignal(String name, int number, JobDriver driver) {
        if (STOP_SIGNALS.contains(name)) {
            stopCode = 128 + number;
            token.complete(OptionalLong.empty());
            stopped.complete(true);
        }
        if (token.getNow(OptionalLong.empty()).isPresent()) {
            driver.signal(number, GROUP_SIGNALS.contains(name));
        }
    }
}
