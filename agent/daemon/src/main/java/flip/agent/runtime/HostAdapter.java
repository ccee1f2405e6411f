package flip.agent.runtime;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import flip.agent.api.Problem;
import flip.agent.config.value.Settings;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.host.AddressWatch;
import flip.agent.host.HostMonitor;
import flip.agent.os.IpAddress;
import flip.agent.os.Threads;
import flip.membership.protocol.Moment;
import flip.systems.Node;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.event.Event;
import flip.systems.event.RunOutcome;
import flip.systems.health.HostFacts;
import flip.systems.health.HostFitness;
import flip.systems.health.InterfaceWait;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Passes the scans of this host to the core: the facts to {@link HostFitness}, and its verdicts to the node. It also
 * reports addresses that are here and should not be, or the other way round, and has the links probed.
 */
final class HostAdapter implements NodeAdapter, AutoCloseable {
    /** Time for which status tells of an address that was missing. */
    private static final Duration WARNING_RETENTION = Duration.ofMinutes(1);

    private static final String IN_USE_BEFORE =
            " is already on this host and stays there, and flip will take it over when the cluster is formed";

    private static final String REMOVED =
            " was missing from this host for several seconds: either another program removes it, or this agent stalled";

    private static final String PUT_BACK =
            " is assigned to another server, but another program keeps adding it to this host";

    /** A network manager removes the addresses of an interface one after the other. */
    private static final Duration SCAN_DELAY = Duration.ofMillis(50);

    /** Longest time for which a removed address, or the start of a driver, waits for a scan. */
    private static final Duration SCAN_TIMEOUT = Duration.ofMillis(500);

    private final Node node;
    private final NodeInput input;
    private final AgentClock clock;
    private final AddressWatch watch;
    private final Predicate<DatumName> isHeld;
    private final LinkProber linkProber;
    private final HostMonitor monitor;
    private final HostMonitor.Scan firstScan;
    private final HostFitness fitness = new HostFitness();

    /** What the node was told last. Only on the event loop. */
    private Event.CarrierChanged carrier = new Event.CarrierChanged(false, false);

    private final InterfaceWait interfaceWait = new InterfaceWait();

    /** Systems that wait for their interface, as the node was told last. Only on the event loop. */
    private ImmutableSortedSet<String> awaited = ImmutableSortedSet.of();

    /** Removals that wait for the next scan. Only on the event loop. */
    private final List<Event.Removed> removals = new ArrayList<>();

    private boolean isScanning;

    /** Drivers whose start waits for a scan before the node hears of it. Only on the event loop. */
    private final Set<String> unscannedStarts = new HashSet<>();

    /** Defects of the last scan. Only on the event loop. */
    private List<HostFacts.Defect> defects = List.of();

    /** Held addresses that were not here at the last scan. Only on the event loop. */
    private ImmutableSet<DatumName> gone = ImmutableSet.of();

    /** When addresses were gone at two scans in a row. */
    private final Map<DatumName, Long> removedNanos = new ConcurrentSkipListMap<>();

    /** Addresses of this host at the last scan, whoever put them there. */
    private volatile ImmutableSet<DatumName> present = ImmutableSet.of();

    private final MisplacedAddresses misplaced;

    /**
     * Scans the interfaces once, and opens the sockets for link probes. That may block.
     *
     * @param own tells the address on which this agent listens
     * @param isHeld tells whether an address is held here
     */
    HostAdapter(
            Settings settings,
            Supplier<InetAddress> own,
            Node node,
            NodeInput input,
            AgentClock clock,
            NodeServices services,
            LinkProber linkProber,
            Predicate<DatumName> isHeld) {
        this.node = node;
        this.input = input;
        this.clock = clock;
        this.watch = services.watch();
        this.isHeld = isHeld;
        this.linkProber = linkProber;
        misplaced = new MisplacedAddresses(node::isStranded);
        firstScan = HostMonitor.scanOnce(settings.clusterSpec(), settings.self(), own.get());
        linkProber.open(firstScan.probed());
        HostMonitor.Sources sources =
                new HostMonitor.Sources(services.drivers()::reports, services.scripts()::whyNotRun, watch::isReady);
        monitor = new HostMonitor(settings.self(), own, settings.clusterSpec(), sources, new ScanListener());
    }

    @Override
    public void start() {
        // The first scan counts before this server comes up. Otherwise others would release data for it that it cannot
        // hold.
        evaluate(firstScan.facts());
        watch.setLinkListener(monitor::linksChanged);
        monitor.scanWithin(Duration.ZERO);
    }

    @Override
    public void use(ClusterSpec inForce) {
        monitor.use(inForce);
    }

    @Override
    public void runEnded(long id, RunOutcome outcome) {
        misplaced.runEnded(System.nanoTime());
        if (!(outcome instanceof RunOutcome.Succeeded)) {
            monitor.scanSoon();
        }
    }

    @Override
    public void viewChanged() {
        monitor.resetBackoff();
    }

    @Override
    public void stepped(Event event) {
        if (event instanceof Event.DriverEnded ended) {
            unscannedStarts.remove(ended.driver());
            monitor.resetBackoff();
        } else if (event instanceof Event.DriverReady) {
            monitor.scanSoon();
        }
    }

    private void evaluate(HostFacts facts) {
        Moment now = clock.now();
        defects = facts.defects();
        fitness.scanned(now, facts).forEach((system, it) -> input.submit(new Event.Checked(system, it)));
        Event.CarrierChanged found = new Event.CarrierChanged(facts.isCarrierMissing(), facts.isUnplugged());
        if (!found.equals(carrier)) {
            carrier = found;
            input.submit(found);
        }
        ImmutableSortedSet<String> before = awaited;
        awaited = interfaceWait.scanned(now, facts);
        if (!awaited.equals(before)) {
            input.submit(new Event.InterfacesAwaited(awaited));
        }
        Moment rescanAt = Moment.earlier(fitness.rescanAt(), interfaceWait.rescanAt());
        if (rescanAt.isBefore(Moment.FOREVER)) {
            monitor.scanWithin(rescanAt.since(now));
        }
    }

    /**
     * Passes the news of a driver or the watch to the node. A removed address first causes a scan, because its
     * interface may have lost its own address, too. Any thread may call this.
     */
    void submit(Event event) {
        if (event instanceof Event.Removed removal) {
            input.execute(() -> {
                removals.add(removal);
                scanForRemovals();
            });
        } else if (event instanceof Event.DriverStarted started) {
            input.execute(() -> scanBefore(started));
        } else {
            input.submit(event);
        }
    }

    /**
     * The node asks for data as soon as its drivers have started, and only a scan tells it whether they have kernel
     * leases. Without this order, a server that lacks them would get an address and give it back a second later.
     */
    private void scanBefore(Event.DriverStarted started) {
        unscannedStarts.add(started.driver());
        afterScan(Duration.ZERO, () -> {
            if (unscannedStarts.remove(started.driver())) {
                input.submit(started);
            }
        });
    }

    /** Runs a task on the event loop once the result of a new scan is queued for the node, or is overdue. */
    private void afterScan(Duration pause, Runnable task) {
        Threads.reportIfFails(monitor.scanAfter(pause)
                .completeOnTimeout(null, SCAN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((done, fault) -> input.execute(task)));
    }

    private void scanForRemovals() {
        if (isScanning || removals.isEmpty()) {
            return;
        }
        isScanning = true;
        List<Event.Removed> batch = List.copyOf(removals);
        removals.clear();
        afterScan(SCAN_DELAY, () -> {
            batch.forEach(input::submit);
            isScanning = false;
            scanForRemovals();
        });
    }

    /** Reports held addresses that are missing at two scans in a row. Without a watch, nothing else notices that. */
    private void findRemoved(ImmutableSet<DatumName> absent) {
        // Addresses with former settings may be on their former interfaces.
        ImmutableSet<DatumName> outdated =
                absent.stream().filter(node::isOutdated).collect(ImmutableSet.toImmutableSet());
        monitor.setOutdated(outdated);
        ImmutableSet<DatumName> before = gone;
        gone = Sets.difference(absent, outdated).stream()
                .filter(isHeld)
                .filter(it -> !awaited.contains(it.system()))
                .collect(ImmutableSet.toImmutableSet());
        for (DatumName name : Sets.intersection(before, gone)) {
            removedNanos.put(name, System.nanoTime());
            input.submit(new Event.Removed(name.system(), name.datum()));
        }
        removedNanos.values().removeIf(at -> System.nanoTime() - at > WARNING_RETENTION.toNanos());
    }

    /** Tells the node in about a second whether an address is on any interface of this host. */
    void lookForAddress(String system, String datum) {
        IpAddress.ofDatum(datum)
                .ifPresent(address -> monitor.lookFor(
                        address.inetAddress(), isHere -> input.submit(new Event.AddressSought(system, datum, isHere))));
    }

    /** Tells the node whether another machine has a datum. Only an address that the watch knows can be asked for. */
    void probeAddress(String system, String datum, String configJson) {
        Consumer<Optional<String>> answer = hardware -> input.submit(new Event.AddressProbed(system, datum, hardware));
        boolean isWatched = node.plan()
                .configured(new DatumName(system, datum))
                .filter(it -> WatchedAddresses.isWatched(
                        it.spec().kind(), datum, it.datum().settings()))
                .isPresent();
        if (isWatched) {
            watch.probe(system, datum, configJson, answer);
        } else {
            answer.accept(Optional.empty());
        }
    }

    /** What the last scan has found missing on this host. Only on the event loop. */
    List<HostFacts.Defect> defects() {
        return defects;
    }

    /** Keeps the scans frequent for a while. Any thread may call this. */
    void resetBackoff() {
        monitor.resetBackoff();
    }

    /**
     * Problems of this host. Any thread may call this.
     *
     * @param formed whether this server is in a cluster
     */
    List<Problem> problems(boolean formed) {
        List<Problem> problems = new ArrayList<>(monitor.problems());
        misplaced.returning().forEach(name -> problems.add(problem(ProblemCode.ADDRESS_MISPLACED, name, PUT_BACK)));
        removedNanos.keySet().forEach(name -> problems.add(problem(ProblemCode.ADDRESS_REMOVED, name, REMOVED)));
        if (!formed) {
            present.forEach(name -> problems.add(problem(ProblemCode.ADDRESS_IN_USE, name, IN_USE_BEFORE)));
        }
        return problems;
    }

    private static Problem problem(ProblemCode code, DatumName name, String predicate) {
        return Problem.of(code, name + predicate).withDatum(name);
    }

    /** Ends the scans and the probes. That may block, so not on the event loop. */
    @Override
    public void close() {
        monitor.close();
        linkProber.close();
    }

    private final class ScanListener implements HostMonitor.Listener {
        @Override
        public void scanned(HostMonitor.Scan scan) {
            input.execute(() -> {
                present = scan.present();
                misplaced
                        .scanned(scan.startedNanos(), System.nanoTime(), present)
                        .forEach(name -> input.submit(new Event.Found(name.system(), name.datum())));
                if (misplaced.needsAnotherScan()) {
                    monitor.scanSoon();
                }
                evaluate(scan.facts());
                findRemoved(scan.absent());
            });
            linkProber.update(scan.probed()); // This comes last, because it may block.
        }

        @Override
        public void validated(Event.Validated result) {
            input.submit(result);
        }
    }
}
