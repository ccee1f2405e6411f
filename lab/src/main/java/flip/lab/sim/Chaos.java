package flip.lab.sim;

import com.google.common.collect.ImmutableSet;
import flip.lab.check.Hold;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.systems.Node;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Causes faults, drawn from one stream of random numbers, until it is told to stop. */
final class Chaos {
    /** One in this many new configurations adds or removes a server, if there are non-voters. */
    private static final int ROSTER_SHARE = 3;

    /** Most time by which the hosts of one switch differ in the change of their carrier. */
    private static final long CARRIER_SKEW_NANOS = 10_000_000;

    /** An agent needs over 200 ms to notice that its helper hangs, so a much shorter guard cannot cover that fault. */
    private static final Duration MIN_GUARD_FOR_HUNG_HELPER = Duration.ofMillis(375);

    private final Cluster cluster;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final RandomGenerator failureKinds;

    /** Stream of its own, because it was added later. So most older seeds still give the same runs. */
    private final RandomGenerator rosters;

    private final Scenario plan;
    private final List<Fault> events;
    private final EnumMap<Fault, Long> counts = new EnumMap<>(Fault.class);
    private final TreeMap<ServerId, Long> suspendedAt = new TreeMap<>();
    private final Operator operator;
    private final RandomCommands orders;
    private boolean mayLoseMajority;
    private boolean keepsStoppedServersOff;
    private int era;

    /** Length of all standstills so far. */
    private long standstillNanos;

    Chaos(Cluster cluster, Scenario plan) {
        this.cluster = cluster;
        this.plan = plan;
        simulation = cluster.simulation();
        random = simulation.random("chaos");
        failureKinds = simulation.random("kinds of failed checks");
        rosters = simulation.random("rosters");
        operator = new Operator(cluster, simulation.random("operator"));
        orders = new RandomCommands(cluster, plan.simConfig().servers(), simulation.random("orders"), this::later);
        events = plan.faults().stream().filter(Fault::isEvent).toList();
    }

    /** Allows so many lost disks that chosen views are lost, too. Only for controls. */
    void mayLoseMajority(boolean may) {
        mayLoseMajority = may;
    }

    /** Length of a span: the longest L + g that was ever in force. */
    private long spanNanos() {
        return cluster.longestBinding().toNanos();
    }

    private long spans(double least, double most) {
        return Math.round(spanNanos() * (least + (most - least) * random.nextDouble()));
    }

    private boolean has(Fault fault) {
        boolean has = plan.faults().contains(fault);
        if (has) {
            counts.merge(fault, 1L, Long::sum);
        }
        return has;
    }

    /** Starts the faults. */
    void begin() {
        long timeout = cluster.simConfig().timing().pingTimeout().toNanos();
        double loss = has(Fault.LOSS) ? 0.3 * random.nextDouble() : 0;
        double twice = has(Fault.DUPLICATION) ? 0.3 * random.nextDouble() : 0;
        long jitter = has(Fault.JITTER) ? random.nextLong(timeout / 8) : 50_000;
        double late = has(Fault.LATENESS) ? 0.05 * random.nextDouble() : 0;
        long delay = 50_000 + random.nextLong(timeout / 40);
        cluster.network().networkConditions(new NetworkConditions(delay, jitter, loss, twice, late, 3 * spanNanos()));
        double failing = has(Fault.SCRIPT_FAILURE) ? 0.3 * random.nextDouble() : 0;
        double hanging = has(Fault.SCRIPT_HANG) ? 0.1 * random.nextDouble() : 0;
        double slow = has(Fault.SLOW_SCRIPT) ? 0.2 * random.nextDouble() : 0;
        ScriptBehavior scriptBehavior =
                ScriptBehavior.good(cluster.guard().toNanos()).withFaults(failing, hanging, slow);
        if (has(Fault.FENCE)) {
            for (SimHost host : cluster.hosts()) {
                host.fences().faults(random.nextInt(3) / 2.0, random.nextDouble());
            }
        }
        cluster.witness().faults(has(Fault.WITNESS) ? 0.3 * random.nextDouble() : 0);
        boolean late1 = has(Fault.LATE_TIMERS);
        boolean slowly = has(Fault.SLOW_DRIVER);
        for (SimHost host : cluster.hosts()) {
            host.scripts().scriptBehavior(scriptBehavior);
            if (has(Fault.LINGER)) {
                host.scripts().refuseSomeLingering();
            }
            long most = slowly ? spans(0, 3) : 0;
            host.drivers().all().forEach(it -> it.scriptBehavior(slowly ? 0.2 : 0, most, false));
            host.lateness(late1 ? cluster.guard().toNanos() / 50 : 20_000);
            host.disk().latency(Math.round(cluster.guard().toNanos() / 10.0 * random.nextDouble()));
        }
        next();
    }

    private void next() {
        if (events.isEmpty()) {
            return;
        }
        double wait = -Math.log(1 - random.nextDouble()) * plan.pace();
        later(Math.round(wait * spanNanos()), () -> {
            happen(events.get(random.nextInt(events.size())));
            next();
        });
    }

    /** Does that after a while, if there are still faults then. */
    private void after(long nanos, Runnable act) {
        int mine = era;
        simulation.after(nanos, () -> {
            if (mine == era) {
                act.run();
            }
        });
    }

    /** Does the same, but the time of a standstill does not count. */
    private void later(long nanos, Runnable act) {
        long before = standstillNanos;
        after(nanos, () -> {
            if (before == standstillNanos) {
                act.run();
            } else {
                later(standstillNanos - before, act);
            }
        });
    }

    /** Runs the cluster for a time in which no fault begins. Only brief pauses and the stalls of disks end. */
    void standStill(Duration length) {
        simulation.trace().log(simulation.nowNanos(), "!", () -> "the faults stand still");
        NetworkConditions conditions = cluster.network().networkConditions();
        // Loss and jitter would stretch the bound of I21 beyond this time.
        cluster.network().networkConditions(NetworkConditions.HEALTHY);
        standstillNanos += length.toNanos();
        cluster.run(length);
        cluster.network().networkConditions(conditions);
    }

    /** Lets a server that leaves stay off for a while, until the faults end. Otherwise it restarts at once. */
    void keepStoppedServersOff() {
        keepsStoppedServersOff = true;
    }

    private void leave(SimHost host) {
        if (keepsStoppedServersOff) {
            cluster.restartsByItself(host.id(), false);
            later(spans(0, 8), () -> {
                cluster.restartsByItself(host.id(), true);
                cluster.startUnlessOff(host);
            });
        }
        // A second signal ends the wait for lingering connections.
        host.deliver(host.node().filter(Node::isStopWaiting).isPresent() ? new Event.LeaveAtOnce() : new Event.Leave());
    }

    private void happen(Fault fault) {
        counts.merge(fault, 1L, Long::sum);
        SimHost host = cluster.hosts().get(random.nextInt(cluster.hosts().size()));
        log(fault, host);
        switch (fault) {
            case ONE_WAY -> oneWay(host.id(), other(host).id());
            case PARTITION -> partition(sides());
            case TOTAL_PARTITION -> total();
            case ISOLATION -> isolate(host.id());
            case CRASH -> crash(host, spans(0, random.nextInt(4) == 0 ? 12 : 2));
            case MASS_CRASH -> massCrash();
            case LOST_DISK -> loseDisk(host);
            case KILL -> kill(host, true);
            case BARE_KILL -> kill(host, false);
            case DRIVER_KILL -> host.drivers().any(random).kill();
            case DRIVER_END -> host.drivers().any(random).isEnded();
            case DOUBLE_KILL -> {
                kill(host, random.nextBoolean());
                host.failScriptHelper();
                host.drivers().all().forEach(Driver::kill);
            }
            case SCRIPT_HELPER -> failScriptHelper(host);
            case LEAVE -> leave(host);
            case PAUSE -> pause(host);
            case SUSPEND -> suspend(host);
            case DISK_STALL -> host.disk().stall(spans(0, random.nextInt(4) == 0 ? 12 : 3));
            case LOST_QUORUM -> operator.loseQuorum();
            case ORDERS -> orders.giveTwo(!operator.isBusy());
            case RECONFIGURE -> reconfigure(host);
            case DRIFT -> host.clock().drift(simulation.nowNanos(), Clock.anyRate(random));
            case FORGERY -> forge();
            case NO_INTERFACE -> become(host, Fitness.UNFIT);
            case UNFIT -> failChecks(host);
            case PROMOTION -> host.health().repair(any(cluster.simConfig().systems()), random.nextBoolean());
            case STEPS -> failStep(host);
            case FLAPPING_CARRIER -> flapCarrier(host);
            case LOST_ROUTE -> loseRoute(host);
            case WITNESS -> cutWitness(host);
            case STRAY_DATUM -> reportStray(host);
            default -> throw new AssertionError(fault + " is no event");
        }
    }

    private void log(Fault fault, SimHost host) {
        simulation.trace().log(simulation.nowNanos(), "!", () -> fault + " " + host.id());
        simulation.trace().count(simulation.nowNanos(), fault.name().hashCode());
    }

    private SimHost other(SimHost than) {
        List<SimHost> others = new ArrayList<>(cluster.hosts());
        others.remove(than);
        return others.get(random.nextInt(others.size()));
    }

    private void cutWitness(SimHost host) {
        for (SimHost each : random.nextBoolean() ? List.of(host) : cluster.hosts()) {
            cluster.witness().cut(each.id(), true);
            later(spans(0.1, 8), () -> cluster.witness().cut(each.id(), false));
        }
    }

    private void oneWay(ServerId from, ServerId to) {
        cluster.cut(from, to, true);
        later(spans(0.1, 6), () -> cluster.cut(from, to, false));
    }

    private List<ServerId> sides() {
        return cluster.servers().stream().filter(id -> random.nextBoolean()).toList();
    }

    private void partition(List<ServerId> side) {
        List<ServerId> rest =
                cluster.servers().stream().filter(id -> !side.contains(id)).toList();
        cluster.part(side, rest, true);
        later(spans(0.1, 6), () -> cluster.part(side, rest, false));
    }

    private void total() {
        allCut(true);
        later(spans(0.1, 4), () -> allCut(false));
    }

    private void allCut(boolean cut) {
        for (ServerId from : cluster.servers()) {
            for (ServerId to : cluster.servers()) {
                cluster.cut(from, to, cut);
            }
        }
    }

    private void isolate(ServerId host) {
        int kind = random.nextInt(3);
        boolean deaf = kind != 0;
        boolean mute = kind != 1;
        long length = spans(0.1, 8);
        for (ServerId peer : cluster.servers()) {
            if (deaf) {
                cluster.cut(peer, host, true);
                later(length, () -> cluster.cut(peer, host, false));
            }
            if (mute) {
                cluster.cut(host, peer, true);
                later(length, () -> cluster.cut(host, peer, false));
            }
        }
    }

    private void crash(SimHost host, long restartNanos) {
        if (host.isRunning()) {
            host.crash();
            later(restartNanos, () -> cluster.startUnlessOff(host));
        }
    }

    private void massCrash() {
        long within = spans(0, 0.5);
        for (SimHost host : cluster.hosts()) {
            later(random.nextLong(within + 1), () -> crash(host, spans(0, 1)));
        }
    }

    private void loseDisk(SimHost host) {
        if (host.isRunning() && !operator.needs(host.id()) && (mayLoseMajority || isSpare(host))) {
            host.crash();
            host.loseDisk();
            operator.renewFile(host);
            later(spans(0, 3), () -> cluster.startUnlessOff(host));
        }
    }

    /** Whether the chosen views can be found out without the disk of that server. */
    private boolean isSpare(SimHost host) {
        return survives(
                cluster.hosts().stream().filter(other -> !other.equals(host)).toList());
    }

    /** Whether these servers can find out what was chosen, and go on from there. */
    boolean survives(List<SimHost> hosts) {
        Map<ServerId, Long> identities = new TreeMap<>();
        long generation = Long.MAX_VALUE;
        long clusterId =
                cluster.checks().chosenViews().highest().map(View::clusterId).orElse(0L);
        for (SimHost host : hosts) {
            Optional<PersistentState> persistentState = host.disk().persistentState();
            if (persistentState.isPresent() && persistentState.get().knownView().clusterId() == clusterId) {
                identities.put(host.id(), persistentState.get().identity());
                generation =
                        Math.min(generation, persistentState.get().knownView().generation());
            }
        }
        return clusterId != 0
                && cluster.checks().chosenViews().canGoOn(identities, clusterId, generation)
                && !identities.isEmpty()
                && areEnoughForComers(identities);
    }

    /**
     * Whether these servers are enough for the quorum of all seats. The quorum grows with each voter that is let in.
     * Such a voter may have lost its disk meanwhile, so the present quorum does not suffice.
     */
    private boolean areEnoughForComers(Map<ServerId, Long> identities) {
        View highest = cluster.checks().chosenViews().highest().orElseThrow();
        Set<ServerId> seats = cluster.simConfig().voters();
        long voting = identities.entrySet().stream()
                .filter(entry -> seats.contains(entry.getKey()))
                .filter(entry -> votes(highest, entry.getKey(), entry.getValue()))
                .count();
        return highest.voters().equals(seats) || voting >= cluster.simConfig().quorum();
    }

    private static boolean votes(View view, ServerId server, long identity) {
        ServerState serverState = view.serverStates().get(server);
        return serverState != null && serverState.voter() && serverState.identity() == identity;
    }

    /** Lets a foreign host claim something that is held. All servers hear that. */
    private void forge() {
        List<Hold> all = cluster.holds().all();
        if (!all.isEmpty()) {
            DatumName datumName = all.get(random.nextInt(all.size())).datum();
            cluster.servers().forEach(server -> cluster.segment().forge(server, datumName));
        }
    }

    private void become(SimHost host, Fitness fitness) {
        String system = any(cluster.simConfig().systems()).name();
        host.health().hostBecomes(system, fitness);
        later(spans(0.1, 8), () -> host.health().hostBecomes(system, Fitness.FIT));
    }

    private void failChecks(SimHost host) {
        SystemSpec system = any(cluster.simConfig().systems());
        for (SimHost each : random.nextBoolean() ? List.of(host) : cluster.hosts()) {
            if (system.supervision().health().isEmpty() || random.nextInt(4) == 0) {
                become(each, any(List.of(Fitness.values())));
            } else {
                HealthCheck check = any(system.supervision().health());
                if (failureKinds.nextBoolean()) {
                    each.health().kill(system.name(), check);
                } else {
                    each.health().fail(system.name(), check);
                }
                later(spans(0.1, 8), () -> each.health().recover(system.name(), check));
            }
        }
        cluster.holds().byServer(host.id()).stream()
                .map(Hold::datum)
                .limit(random.nextInt(2))
                .toList()
                .forEach(it -> host.deliver(new Event.Failed(it.system(), it.datum(), Step.SCRIPTS, "gone")));
    }

    /** A cable fails for one host. A switch fails for all, within some milliseconds. */
    private void flapCarrier(SimHost host) {
        String system = any(cluster.simConfig().systems()).name();
        List<SimHost> hosts = random.nextBoolean() ? List.of(host) : cluster.hosts();
        long at = 0;
        for (int left = 2 * (1 + random.nextInt(3)); left > 0; left--) {
            boolean present = left % 2 == 1;
            for (SimHost each : hosts) {
                later(
                        at + random.nextLong(CARRIER_SKEW_NANOS),
                        () -> each.health().monitor().setCarrier(system, present));
            }
            at += CARRIER_SKEW_NANOS + (random.nextBoolean() ? random.nextLong(20 * CARRIER_SKEW_NANOS) : spans(0, 3));
        }
    }

    private void loseRoute(SimHost host) {
        String system = any(cluster.simConfig().systems()).name();
        for (SimHost each : random.nextBoolean() ? List.of(host) : cluster.hosts()) {
            each.health().monitor().setRoute(system, false);
            later(
                    random.nextLong(3 * SimHostMonitor.PERIOD.toNanos()),
                    () -> each.health().monitor().setRoute(system, true));
        }
    }

    private void failStep(SimHost host) {
        List<Hold> holds = cluster.holds().byServer(host.id());
        if (!holds.isEmpty()) {
            Hold hold = any(holds);
            host.scripts().noteFailure(hold.datum());
            host.deliver(RandomSteps.failure(hold, random));
        }
    }

    private void reportStray(SimHost host) {
        SystemSpec system = any(cluster.simConfig().systems());
        String datum = any(any(system.groups()).data()).id();
        simulation.disturbances().disturb(new DatumName(system.name(), datum), Duration.ZERO);
        host.deliver(new Event.Found(system.name(), datum));
        host.deliver(new Event.Removed(system.name(), datum));
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private void kill(SimHost host, boolean release) {
        if (!host.isRunning()) {
            return;
        }
        host.kill();
        long wait = Math.round(cluster.simConfig().timing().pingTimeout().toNanos() * 0.4);
        if (release) {
            simulation.after(random.nextLong(wait), host::release);
            later(wait + spans(0, 2), () -> cluster.startUnlessOff(host));
        } else {
            later(spans(0, 2), () -> cluster.startUnlessOff(host));
        }
    }

    private void failScriptHelper(SimHost host) {
        boolean hangs = random.nextBoolean() && cluster.guard().compareTo(MIN_GUARD_FOR_HUNG_HELPER) >= 0;
        host.makeHelpersPunctual();
        host.failScriptHelper(hangs, spans(0, 3));
    }

    private void pause(SimHost host) {
        if (host.isPaused() || !host.isRunning()) {
            return;
        }
        long length = spans(0.01, random.nextInt(3) == 0 ? 5 : 1);
        boolean counts = length > cluster.guard().toNanos() / 10;
        host.pause(counts);
        resumeLater(host, length, counts);
    }

    /** A pause that is too brief to excuse a late release must stay so, also in a standstill. */
    private void resumeLater(SimHost host, long nanos, boolean counts) {
        if (counts) {
            later(nanos, host::resume);
        } else {
            after(nanos, host::resume);
        }
    }

    /** Puts a host to sleep. A pause that is too short to be noticed takes only a part of the guard. */
    private void suspend(SimHost host) {
        if (host.isPaused() || !host.isRunning()) {
            return;
        }
        long guard = cluster.guard().toNanos();
        Long last = suspendedAt.put(host.id(), simulation.nowNanos());
        boolean fresh = last == null || simulation.nowNanos() - last > 2 * spanNanos();
        Sleep kind = random.nextBoolean() ? Sleep.SUSPENDED : Sleep.PAUSED;
        boolean brief = random.nextBoolean() && (kind == Sleep.SUSPENDED || fresh);
        long most = kind == Sleep.SUSPENDED ? guard / 2 : guard / 4;
        long length = brief ? 1 + random.nextLong(most) : guard / 2 + 1 + spans(0, 4);
        boolean counts = length > guard / 4;
        host.sleep(kind, counts);
        resumeLater(host, length, counts);
    }

    private void reconfigure(SimHost host) {
        if (host.isRunning() && cluster.checks().chosenViews().highest().isPresent()) {
            SimConfig usual = plan.faults().contains(Fault.STEPS) && random.nextInt(3) != 0
                    ? RandomSteps.change(cluster.simConfig(), random)
                    : ConfigChange.of(cluster.simConfig(), random);
            SimConfig next = rosters.nextInt(ROSTER_SHARE) == 0
                    ? ConfigChange.ofRoster(
                                    cluster.simConfig(), plan.simConfig().servers(), rosters)
                            .orElse(usual)
                    : usual;
            // An agent refuses a file that does not name its server.
            (next.has(host.id()) ? Optional.of(host) : cluster.anyOf(next))
                    .ifPresent(it -> cluster.offerEitherWay(it, next));
        }
    }

    /** Ends all faults, except for servers that are left out on purpose. */
    void end() {
        era++;
        simulation.trace().log(simulation.nowNanos(), "!", () -> "calm");
        cluster.network().mendAll();
        cluster.witness().cutAll(false);
        cluster.witness().faults(0);
        cluster.network().networkConditions(NetworkConditions.HEALTHY);
        ScriptBehavior scriptBehavior = ScriptBehavior.good(cluster.guard().toNanos());
        for (SimHost host : cluster.hosts()) {
            host.scripts().scriptBehavior(scriptBehavior);
            host.drivers().all().forEach(Driver::hurry);
            host.lateness(20_000);
            host.disk().latency(Math.min(2_000_000, cluster.guard().toNanos() / 20));
            host.disk().stallEnds();
            cluster.restartsByItself(host.id(), true);
            host.health().recoverAll();
            host.fences().faults(0, 0);
            host.resume();
            if (host.scriptHelper().filter(SimHelperProcess::hangs).isPresent()) {
                host.failScriptHelper();
            }
        }
    }

    Operator operator() {
        return operator;
    }

    RandomCommands orders() {
        return orders;
    }

    ImmutableSet<Fault> faults() {
        return plan.faults();
    }

    /** How often each fault happened. For a lasting condition: in how many phases. */
    Map<Fault, Long> counts() {
        return counts;
    }
}
