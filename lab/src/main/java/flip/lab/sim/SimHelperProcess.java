package flip.lab.sim;

import flip.membership.protocol.Moment;
import flip.systems.event.Run;
import flip.systems.scripts.HeldItems;
import flip.systems.scripts.ItemOrder;
import flip.systems.scripts.ItemReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The process of a script helper: the pipes and timers around the product's {@link HeldItems}. */
final class SimHelperProcess {
    private enum State {
        WORKS,
        HANGS,
        GONE
    }

    private final Simulation simulation;
    private final Clock clock;
    private final SimLauncher launcher;
    private final HeldItems<SimScript> items;
    private final long latenessNanos;

    private State state = State.WORKS;

    /** The end of the lease, on the clock of the host. */
    private Moment leaseUntil = Moment.NEVER;

    private long checkAtNanos = Long.MAX_VALUE;

    /** Only after the agent's end: who hears of each step that the helper takes. */
    private Optional<Runnable> successor = Optional.empty();

    /**
     * Starts a helper that holds nothing.
     *
     * @param latenessNanos the delay of its timers
     */
    SimHelperProcess(
            Simulation simulation, Clock clock, SimLauncher.Host host, long latenessNanos, Consumer<ItemReport> agent) {
        this.simulation = simulation;
        this.clock = clock;
        this.latenessNanos = latenessNanos;
        launcher = new SimLauncher(host, () -> leaseUntil.isAfter(now()), this::execute);
        items = new HeldItems<>(new HeldItems.Context<>(launcher, this::now, () -> leaseUntil.since(now()), agent));
    }

    void renew(Moment until, Duration grace) {
        if (works()) {
            leaseUntil = until;
            items.renewed(grace);
            planCheck();
        }
    }

    /** Notes a sleep that only the time of day shows. The helper's lease ends by that clock, too. */
    void slept(Duration length) {
        leaseUntil = leaseUntil.minus(length);
        checkAt(simulation.nowNanos());
    }

    void take(ItemOrder<SimScript> order) {
        execute(() -> items.handle(order));
    }

    /** Closes the helper's input. The listener is called after each step that the helper takes from now on. */
    void agentGone(Runnable listener) {
        successor = Optional.of(listener);
        if (works()) {
            items.agentGone();
            check();
        }
    }

    /** Sends SIGTERM to a helper whose agent is gone. */
    void terminate() {
        execute(items::stopRetrying);
    }

    /** The lease is checked only after all orders of this moment, as if they had come with one read. */
    private void execute(Runnable task) {
        if (works()) {
            task.run();
            checkAt(simulation.nowNanos());
        }
    }

    private void checkAt(long atNanos) {
        if (atNanos < checkAtNanos) {
            checkAtNanos = atNanos;
            simulation.at(atNanos, () -> {
                if (checkAtNanos == atNanos) {
                    checkAtNanos = Long.MAX_VALUE;
                    clock.whenAwake(this::check);
                }
            });
        }
    }

    private void check() {
        if (!works()) {
            return;
        }
        if (items.isLeaseOver()) {
            items.release();
        }
        if (successor.isPresent() && items.isFinished()) {
            state = State.GONE;
        }
        planCheck();
        successor.ifPresent(Runnable::run);
    }

    private void planCheck() {
        items.nextCheck().ifPresent(wait -> checkAt(clock.whenNanos(now().plus(wait)) + latenessNanos));
    }

    private Moment now() {
        return clock.at(simulation.nowNanos());
    }

    /** Lets the process stand still for good. Its scripts go on. */
    void hang() {
        state = works() ? State.HANGS : state;
    }

    /** Kills the process, and the scripts that it is running. */
    void kill() {
        state = State.GONE;
        launcher.killScripts();
    }

    boolean works() {
        return state == State.WORKS;
    }

    boolean hangs() {
        return state == State.HANGS;
    }

    HeldItems<SimScript> items() {
        return items;
    }

    List<Run> runs() {
        return launcher.runs();
    }
}
