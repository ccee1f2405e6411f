package flip.lab.sim;

import flip.membership.protocol.Fence;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Runs of the {@code fence} program on one host. A run that succeeds resets its target. */
final class SimFences {
    private static final long USUAL_NANOS = 20_000_000;

    private final SimHost host;
    private final Simulation simulation;
    private final SimEnvironment environment;
    private final RandomGenerator random;

    /** Number of the run of each due fence. */
    private final Map<Fence, Long> running = new TreeMap<>();

    private long runs;
    private long delayedUntilNanos;
    private double failureRate;
    private double slowRate;

    SimFences(SimHost host, Simulation simulation, SimEnvironment environment) {
        this.host = host;
        this.simulation = simulation;
        this.environment = environment;
        random = simulation.random("fences " + host.id());
    }

    /** Sets the shares of the runs that fail, and that take up to their whole timeout. */
    void faults(double failing, double slow) {
        failureRate = failing;
        slowRate = slow;
    }

    /** Starts the fences that are due after a step, and kills all others. */
    void stepped(Core core) {
        List<Fence> due = core.dueFences();
        running.keySet().retainAll(due);
        for (Fence fence : due) {
            running.computeIfAbsent(
                    fence,
                    it -> start(it, Objects.requireNonNull(core.plan().systems().get(it.system()))));
        }
    }

    /** Whether the simulator has made a run slow, or has let it fail and the retry is not due yet. */
    boolean isDelayed() {
        return simulation.nowNanos() < delayedUntilNanos;
    }

    void stop() {
        running.clear();
    }

    private long start(Fence fence, SystemSpec spec) {
        long run = ++runs;
        boolean succeeds = random.nextDouble() >= failureRate;
        long longest = random.nextDouble() < slowRate ? spec.timeout().toNanos() : USUAL_NANOS;
        long takes = 1 + random.nextLong(longest);
        if (!succeeds || takes > USUAL_NANOS) {
            Duration delay = (succeeds ? Duration.ZERO : spec.retryDelay()).plusNanos(takes);
            simulation.disturbances().disturb(spec.name(), delay);
            delayedUntilNanos = Math.max(delayedUntilNanos, simulation.nowNanos() + delay.toNanos());
        }
        simulation.after(takes, () -> host.clock().whenAwake(() -> end(fence, run, succeeds)));
        return run;
    }

    private void end(Fence fence, long run, boolean succeeds) {
        if (running.getOrDefault(fence, 0L) != run) {
            return;
        }
        simulation.trace().log(simulation.nowNanos(), host.id(), () -> fence + (succeeds ? " succeeds" : " fails"));
        if (succeeds) {
            environment.fenced(fence);
        }
        host.deliver(new Event.FenceEnded(fence, succeeds));
    }
}
