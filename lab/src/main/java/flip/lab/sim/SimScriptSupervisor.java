package flip.lab.sim;

import com.google.common.collect.Maps;
import flip.membership.protocol.Moment;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.placement.Plan;
import flip.systems.reconciler.ScriptEnvironment;
import flip.systems.scripts.HelperWatchdog;
import flip.systems.scripts.ItemOrder;
import flip.systems.scripts.ItemReport;
import flip.systems.scripts.ItemRequest;
import flip.systems.scripts.ScriptRouter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The scripts' side of one agent process: the pipes and timers around the product's {@link ScriptRouter} and
 * {@link HelperWatchdog}. A helper that works answers at once, so the watchdog runs only while one hangs.
 */
final class SimScriptSupervisor {
    /** Time between two looks at a helper that hangs. The watchdog has a longer period, and ignores the others. */
    private static final long WATCH_NANOS = 5_000_000;

    private final SimHost host;
    private final Simulation simulation;
    private final SimLauncher.Host processes;
    private final Supplier<Duration> guard;
    private final Consumer<Event> node;
    private final SimFormerHelper former;
    private final SimLauncher launcher;
    private final ScriptRouter<SimScript> router;
    private final HelperWatchdog watchdog;

    /** What the agent has yet to take in, because it is paused. */
    private final Deque<Runnable> tasks = new ArrayDeque<>();

    private Optional<SimHelperProcess> helper = Optional.empty();
    private Moment leaseUntil = Moment.NEVER;
    private boolean isGone;

    /**
     * Makes the supervisor of an agent that is just starting.
     *
     * @param left the helper that an earlier agent has left behind
     */
    SimScriptSupervisor(
            SimHost host,
            Simulation simulation,
            SimLauncher.Host processes,
            Supplier<Duration> guard,
            Optional<SimHelperProcess> left) {
        this.host = host;
        this.simulation = simulation;
        this.processes = processes;
        this.guard = guard;
        node = host.toThisProcess();
        former = new SimFormerHelper(left);
        launcher = new SimLauncher(processes, () -> !isLeaseOver(), this::execute);
        router = new ScriptRouter<>(launcher, former, host::now, this::order, (_, _, _) -> {});
        watchdog = new HelperWatchdog(router);
        former.whenGone(this::startHelper);
    }

    // What the node asks for.

    void use(Plan plan) {
        router.use(Maps.transformValues(plan.systems(), it -> it.policy() == SystemSpec.NoQuorumPolicy.STOP));
    }

    /** Takes the end of the lease, on the clock of the host. */
    void renew(Moment until) {
        if (!until.equals(leaseUntil)) {
            leaseUntil = until;
            watchdog.renewed(isLeaseOver());
            helper.ifPresent(this::sendRenewal);
        }
    }

    void run(Run run) {
        router.run(new ItemRequest<>(
                new DatumName(run.system(), run.datum()),
                new SimScript(run.id(), run, false),
                run.verb() == Verb.ALIVE ? Optional.of(new SimScript(run.id(), run, true)) : Optional.empty(),
                run.environment().containsKey(ScriptEnvironment.LEASE_MILLIS),
                outcome -> tell(new Event.RunEnded(run.id(), outcome)),
                reason -> tell(new Event.Lost(run.system(), run.datum(), Step.SCRIPTS, reason))));
    }

    /** Ends a run early, and returns whether it was that of a script. */
    boolean cancel(long run, Duration grace) {
        return router.cancel(run, grace);
    }

    void forget(DatumName datum) {
        processes.started.remove(datum);
        router.forget(datum);
    }

    /** The node hears of it after the router has returned, as it does from another thread. */
    private void tell(Event event) {
        simulation.after(0, () -> node.accept(event));
    }

    // The helper.

    private void startHelper() {
        SimHelperProcess started =
                new SimHelperProcess(simulation, host.clock(), processes, host.helperLatenessNanos(), this::report);
        helper = Optional.of(started);
        watchdog.greeted(host.now());
        sendRenewal(started);
        router.helperReady();
    }

    private void sendRenewal(SimHelperProcess to) {
        to.renew(leaseUntil, guard.get().dividedBy(4));
    }

    private void order(ItemOrder<SimScript> order) {
        helper.orElseThrow().take(order);
        watchdog.ordered(host.now());
    }

    private void report(ItemReport report) {
        later(0, () -> {
            watchdog.reported(report, isLeaseOver());
            router.handle(report);
            watchdog.heard(host.now());
        });
    }

    /** Lets the helper hang until the agent notices that, which then has another one after this time. */
    void hangHelper(long restartNanos) {
        helper.filter(SimHelperProcess::works).ifPresent(it -> {
            it.hang();
            later(0, () -> {
                watchdog.heard(host.now());
                watch(it, restartNanos);
            });
        });
    }

    private void watch(SimHelperProcess hung, long restartNanos) {
        if (helper.equals(Optional.of(hung))) {
            host.disturb(); // The fault lasts until the agent has noticed it.
            watchdog.poll(host.now());
            if (watchdog.isHung(host.now(), isLeaseOver())) {
                killHelper(restartNanos);
            } else {
                later(WATCH_NANOS, () -> watch(hung, restartNanos));
            }
        }
    }

    /** Kills the helper. The agent has another one after this time. */
    void killHelper(long restartNanos) {
        helper.ifPresent(it -> {
            it.kill();
            later(0, () -> {
                if (helper.equals(Optional.of(it))) {
                    helper = Optional.empty();
                    host.disturb();
                    router.helperFailed("the script helper has ended", (_, gone) -> later(0, gone));
                    later(restartNanos, this::startHelper);
                }
            });
        });
    }

    /** Notes that the helper of the former agent has taken a step. */
    void formerHelperStepped() {
        execute(former::poll);
    }

    // The agent's process.

    private void later(long nanos, Runnable task) {
        simulation.after(nanos, () -> execute(task));
    }

    private void execute(Runnable task) {
        if (!isGone) {
            tasks.add(task);
            resume();
        }
    }

    /** Takes in what has waited, unless the agent is paused. */
    void resume() {
        while (!host.isPaused() && !tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /** Ends the process. Returns its helper, which lives on. */
    Optional<SimHelperProcess> end() {
        isGone = true;
        tasks.clear();
        return helper;
    }

    private boolean isLeaseOver() {
        return !leaseUntil.isAfter(host.clock().at(simulation.nowNanos()));
    }

    Optional<SimHelperProcess> helper() {
        return helper;
    }

    /** Returns the runs that the agent has started itself, and whose end it has not taken in yet. */
    List<Run> ownRuns() {
        return launcher.runs();
    }
}
