package flip.agent.runtime;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSet;
import flip.agent.config.host.UnitRequirements;
import flip.agent.config.value.Settings;
import flip.agent.driver.DriverRegistry;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.wire.Wire;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.LastWillMessages;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import flip.systems.reconciler.DriverLease;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the node's runs to the drivers, and renews the leases of what they hold. Only on the event loop. */
final class DriverAdapter implements NodeAdapter {
    /** Timers may fire early by this much. */
    private static final Duration SLACK = Duration.ofMillis(2);

    /** Shortest time limit for an answer of a driver. A busy host may delay it by that much. */
    private static final Duration MIN_ANSWER_TIMEOUT = Duration.ofMillis(100);

    private static final Logger log = LoggerFactory.getLogger("flip.drivers");

    private final DriverRegistry drivers;
    private final ServerId self;
    private final AgentClock clock;
    private final Supplier<Moment> quorumLease;
    private final Predicate<DatumName> isSuspended;
    private final Consumer<Event> events;

    /** The {@code down} of each datum whose connections a driver may have kept. */
    private final Map<DatumName, Run> suspensions = new TreeMap<>();

    /** For each step, the driver that acquired its data here last, and the end of its lease. */
    private final Map<SystemStep, Held> acquired = new LinkedHashMap<>();

    private ClusterSpec clusterSpec;

    /** Result of the last pass over all systems; empty if they have changed since. */
    private Optional<Renewal> lastRenewal = Optional.empty();

    /** Nothing is due before {@code nextAt}, unless the quorum's lease changes. */
    private record Renewal(Moment leaseUntil, Moment nextAt) {}

    private record SystemStep(String system, Step step) {}

    private record Held(String driver, Moment until) {
        /**
         * Tells whether there was a lease that has ended: the event loop paused, and others may have taken over. The
         * driver then releases the data. If it paused, too, it does so before it serves again. Only a lease of the
         * quorum, or a new {@code alive}, starts another lease.
         */
        boolean isOver(Moment now) {
            return !until.equals(Moment.NEVER) && !until.isAfter(now);
        }
    }

    /**
     * Makes the adapter.
     *
     * @param settings with the cluster spec of the file, until {@link #use} names the one in force
     * @param quorumLease end of the lease that the quorum has granted
     * @param isSuspended tells whether the connections of a datum may outlive its release
     * @param events gets the news of drivers, on any thread
     */
    DriverAdapter(
            DriverRegistry drivers,
            Settings settings,
            AgentClock clock,
            Supplier<Moment> quorumLease,
            Predicate<DatumName> isSuspended,
            Consumer<Event> events) {
        this.isSuspended = isSuspended;
        this.events = events;
        this.drivers = drivers;
        this.self = settings.self();
        this.clusterSpec = settings.clusterSpec();
        this.clock = clock;
        this.quorumLease = quorumLease;
        use(clusterSpec);
    }

    @Override
    public void use(ClusterSpec inForce) {
        clusterSpec = inForce;
        lastRenewal = Optional.empty();
        drivers.use(clusterSpec.driversOf(self), answerLimit());
        drivers.setLingering(clusterSpec.systems().values().stream()
                .filter(it -> it.lingers() && it.servers().contains(self))
                .flatMap(it -> it.driverNames().stream())
                .collect(ImmutableSet.toImmutableSet()));
        drivers.setJobGuard(clusterSpec.configuration().timing().guard());
        UnitRequirements.systems(clusterSpec, self).forEach(it -> drivers.setUnitGuard(it.name(), it.writtenGuard()));
    }

    @Override
    public void start() {
        drivers.setListener(events);
    }

    @Override
    public void stepped(Event event) {
        if (event instanceof Event.DriverEnded ended) {
            drivers.acknowledgeExit(ended.driver());
        }
        if (!suspensions.isEmpty()) {
            List.copyOf(suspensions.keySet()).forEach(this::checkSuspension);
        }
        renew();
    }

    /**
     * How long a driver may stay silent before it counts as hung: (L - G) / 2, at least 100 ms. When this server
     * freezes, at least L - G of its lease is left. So a hang is noticed before the lease ends, unless L - G is so
     * short that the 100 ms apply.
     */
    private Duration answerLimit() {
        Timing timing = clusterSpec.configuration().timing();
        Duration half = timing.pingTimeout().minus(timing.gossipInterval()).dividedBy(2);
        return Comparators.max(half, MIN_ANSWER_TIMEOUT);
    }

    /** Has a driver carry out a run, after it got a lease. The outcome, and a later loss, go to the callbacks. */
    void run(Run run, BiConsumer<Long, RunOutcome> ended, Consumer<Event> lost) {
        log.debug("{} {}: driver {} gets the request {}", run.system(), run.datum(), run.script(), run.verb());
        if (run.step() == Step.DRIVER) {
            DatumName name = new DatumName(run.system(), run.datum());
            if (run.verb() != Verb.LINGER) {
                checkSuspension(name);
            }
            if (run.verb() == Verb.DOWN && isSuspended.test(name)) {
                suspensions.put(name, run);
                drivers.suspend(run, outcome -> ended.accept(run.id(), outcome));
                return;
            }
            suspensions.remove(name); // This run resumes or ends them.
        }
        // The linger of a suspended address may be the first request under a new lease.
        if (run.verb() != Verb.DOWN) {
            Moment now = clock.now();
            SystemStep step = new SystemStep(run.system(), run.step());
            Held held = acquired.get(step);
            // A renewal for each of thousands of data would keep the driver busy.
            if (held == null || !held.driver().equals(run.script()) || held.isOver(now)) {
                acquired.put(step, renewed(run.system(), new Held(run.script(), Moment.NEVER), quorumLease.get(), now));
                lastRenewal = Optional.empty();
            }
        }
        drivers.run(
                run,
                runOutcome -> ended.accept(run.id(), runOutcome),
                reason -> lost.accept(new Event.Lost(run.system(), run.datum(), run.step(), reason)));
    }

    private void checkSuspension(DatumName name) {
        if (!isSuspended.test(name)) {
            Optional.ofNullable(suspensions.remove(name)).ifPresent(drivers::endSuspension);
        }
    }

    /**
     * Hands over a last will.
     *
     * @param addresses finds the addresses of a server
     * @param seal makes a datagram that another program may send
     */
    void handOver(
            LastWillMessages lastWill,
            Function<ServerId, List<InetSocketAddress>> addresses,
            UnaryOperator<byte[]> seal) {
        StringJoiner receivers = new StringJoiner(" ");
        for (Map.Entry<ServerId, Message> each : lastWill.messages().entrySet()) {
            addresses.apply(each.getKey()).stream()
                    // An address of one interface only is written differently on each system.
                    .filter(at -> at.getAddress().getHostAddress().indexOf('%') < 0)
                    .map(at -> receiver(at, seal.apply(Wire.encode(each.getValue()))))
                    .forEach(receivers::add);
        }
        if (receivers.length() > 0) {
            drivers.handOver(lastWill.driver(), receivers.toString());
        }
    }

    private static String receiver(InetSocketAddress at, byte[] datagram) {
        return "%s %d %s"
                .formatted(
                        at.getAddress().getHostAddress(),
                        at.getPort(),
                        HexFormat.of().formatHex(datagram));
    }

    @Override
    public Moment wakeAt() {
        Moment now = clock.now();
        Moment leaseUntil = quorumLease.get();
        return currentRenewal(leaseUntil, now).map(Renewal::nextAt).orElseGet(() -> nextRenewalAt(leaseUntil, now));
    }

    /** Returns the last renewal while nothing is due, so that most steps need no pass over thousands of systems. */
    private Optional<Renewal> currentRenewal(Moment leaseUntil, Moment now) {
        return lastRenewal.filter(
                it -> it.leaseUntil().equals(leaseUntil) && now.plus(SLACK).isBefore(it.nextAt()));
    }

    private Moment nextRenewalAt(Moment leaseUntil, Moment now) {
        Moment due = Moment.FOREVER;
        for (Map.Entry<SystemStep, Held> entry : acquired.entrySet()) {
            SystemSpec spec = clusterSpec.systems().get(entry.getKey().system());
            Held held = entry.getValue();
            if (spec != null && !held.isOver(now)) { // Only an alive starts a lease again that is over.
                DriverLease lease = lease(spec, leaseUntil, now);
                due = Moment.earlier(due, lease.own() ? ownRenewalAt(held) : lease.ownFrom());
            }
        }
        return due;
    }

    /** Renewal of a lease whose length the agent itself sets: when a third of it has passed. */
    private Moment ownRenewalAt(Held held) {
        Duration length = clusterSpec.configuration().timing().pingTimeout();
        return held.until().minus(length.multipliedBy(2).dividedBy(3));
    }

    private DriverLease lease(SystemSpec spec, Moment leaseUntil, Moment now) {
        ClusterConfig in = clusterSpec.configuration();
        return DriverLease.of(spec.policy(), in.timing(), leaseUntil, now);
    }

    /** Renews the leases that are due. */
    void renew() {
        Moment now = clock.now();
        Moment leaseUntil = quorumLease.get();
        if (currentRenewal(leaseUntil, now).isPresent()) {
            return;
        }
        for (Map.Entry<SystemStep, Held> each : acquired.entrySet()) {
            each.setValue(renewed(each.getKey().system(), each.getValue(), leaseUntil, now));
        }
        lastRenewal = Optional.of(new Renewal(leaseUntil, nextRenewalAt(leaseUntil, now)));
    }

    private Held renewed(String system, Held held, Moment leaseUntil, Moment now) {
        SystemSpec spec = clusterSpec.systems().get(system);
        if (spec == null) {
            return held; // The system was removed, and its data are about to be released.
        }
        DriverLease lease = lease(spec, leaseUntil, now);
        Moment until = lease.until();
        // A lease of the quorum is passed on at once. It may be shorter than the agent's own from
        // before a change to stop. A lease of the agent's own is renewed now and then.
        boolean due = lease.own() ? !ownRenewalAt(held).isAfter(now.plus(SLACK)) : !until.equals(held.until());
        if (!until.isAfter(now) || !due || (lease.own() && held.isOver(now))) {
            return held;
        }
        drivers.renew(held.driver(), system, until.nanos());
        return new Held(held.driver(), until);
    }
}
