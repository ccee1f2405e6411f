package flip.agent.host;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.api.Problem;
import flip.agent.api.ProblemCode;
import flip.agent.config.ResourceAgentReader;
import flip.agent.driver.DriverRegistry;
import flip.agent.driver.DriverStatus;
import flip.agent.os.Account;
import flip.agent.os.Interfaces;
import flip.agent.os.NetworkCapability;
import flip.agent.os.Threads;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.ServerId;
import flip.systems.Event;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.RunAs;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import java.net.InetAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks, every few seconds, which of the configured addresses are on this host, and which of their interfaces are
 * missing or have no carrier. A person, or the configuration of the network, may have put an address here that belongs
 * to another server.
 */
public final class HostMonitor implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(5);

    /** Pause before another look at what is missing: it may only be restarting. */
    private static final Duration RECHECK_DELAY = Duration.ofSeconds(1);

    /** The same for a lost carrier. In this time, the others say whether they lost theirs, too. */
    private static final Duration CARRIER_POLL_PERIOD = Duration.ofMillis(100);

    /** Looks in a row that are left out while the address watch reports no change. */
    private static final int SKIPPED_POLLS = 5;

    /** Looks after a change. Some findings need two in a row, and the first may come too early. */
    private static final int POLLS_AFTER_CHANGE = 3;

    private static final String UNREADABLE = "the addresses of this host cannot be listed: {}";
    private static final Logger log = LoggerFactory.getLogger(HostMonitor.class);

    /**
     * Result of a look.
     *
     * @param present data whose address is on its interface here, whoever put it there
     * @param absent data whose address is not
     * @param lacking why this host cannot hold a system, or should come last for it, by its name
     * @param probed interfaces that need link probes
     */
    public record Findings(
            ImmutableSet<DatumName> present,
            ImmutableSet<DatumName> absent,
            ImmutableMap<String, Event.Checked> lacking,
            ImmutableList<ProbedInterface> probed) {}

    private final ServerId self;
    private final InetAddress own;
    private final Consumer<Findings> found;
    private final ScheduledExecutorService executor = Threads.scheduler("flip-look");
    private final ScheduledExecutorService toolExecutor = Threads.scheduler("flip-tools");
    private final DriverRegistry drivers;
    private final List<NetworkCapability> missingCapabilities = NetworkCapability.missing();
    private Future<?> next = CompletableFuture.completedFuture(null);

    /** Whether a failure or a change has asked for the next look. */
    private boolean soon;

    /** Whether a look at the carriers waits already. Links may change by the thousand. */
    private final AtomicBoolean linksChanged = new AtomicBoolean();

    private final Function<String, Optional<String>> whyNotRun;

    /** Look at the scripts and drivers. A file system that hangs must not hold up the others. */
    private Future<?> resourceAgents = CompletableFuture.completedFuture(null);

    private volatile ImmutableList<Problem> toolProblems = ImmutableList.of();

    /** Looks that are still due. Below zero, it counts those that were left out. */
    private final AtomicInteger looksDue = new AtomicInteger(POLLS_AFTER_CHANGE);

    private volatile BooleanSupplier isWatched = () -> false;

    private volatile ClusterSpec clusterSpec;
    private volatile Consumer<Event> validationListener = event -> {};

    /** Data whose interface has had an address of its own, under this revision. */
    private final Set<DatumName> everRoutable = new TreeSet<>();

    /** Those of them that had no route at the last look. */
    private Set<DatumName> unroutable = Set.of();

    /** Users that were found. A lookup may wait for a directory server, so it is not repeated. */
    private final Set<RunAs> usableUsers = new HashSet<>();

    /** Revision of the last look. */
    private long scannedRevision;

    /** Interfaces that matter here, and those that had a carrier, at the last look. */
    private ImmutableSet<String> interfaces = ImmutableSet.of();

    private ImmutableSet<String> connected = ImmutableSet.of();

    /** Findings of the last look, by system. */
    private ImmutableMap<String, Event.Checked> lacking;

    /** Systems that lacked a kernel lease or a privilege at the last look. */
    private ImmutableSet<String> unprotected = ImmutableSet.of();

    private volatile ImmutableSet<DatumName> outdated = ImmutableSet.of();
    private volatile ImmutableList<Problem> problems = ImmutableList.of();

    /**
     * Look that has not begun.
     *
     * @param own address on which this agent listens
     * @param before result of the look at the start
     * @param drivers tell which of them do not start
     * @param whyNotRun tells why a script or driver cannot be started; empty if it can
     * @param found gets each result, on a thread of this object
     */
    public HostMonitor(
            ServerId self,
            InetAddress own,
            ClusterSpec file,
            Findings before,
            DriverRegistry drivers,
            Function<String, Optional<String>> whyNotRun,
            Consumer<Findings> found) {
        this.self = self;
        this.own = own;
        this.clusterSpec = file;
        this.scannedRevision = file.configuration().version();
        this.drivers = drivers;
        this.whyNotRun = whyNotRun;
        this.found = found;

        this.lacking = before.lacking();
    }

    /** Begins to look. Whoever gets the results must be ready for them. */
    public void start(BooleanSupplier watchRuns) {
        isWatched = watchRuns;
        lookAfter(Duration.ZERO);
    }

    /** Notes that the next looks may find something new, or that somebody wants to know. */
    public void changed() {
        looksDue.set(POLLS_AFTER_CHANGE);
    }

    /** Looks at once if a carrier came or went. */
    public void linksChange() {
        changed();
        if (linksChanged.compareAndSet(false, true)) {
            executor.execute(this::lookAtCarriers);
        }
    }

    /** Looks once, at the start. */
    public static Findings scanOnce(ClusterSpec clusterSpec, ServerId self, InetAddress own) {
        try {
            LocalNetwork network = LocalNetwork.read(clusterSpec, self, own);
            return new Findings(
                    ImmutableSet.of(),
                    ImmutableSet.of(),
                    unfit(network.missing()),
                    network.probed(clusterSpec.configuration().roster(), self));
        } catch (SocketException e) {
            log.warn(UNREADABLE, e.getMessage());
            return new Findings(ImmutableSet.of(), ImmutableSet.of(), ImmutableMap.of(), ImmutableList.of());
        }
    }

    private static ImmutableMap<String, Event.Checked> unfit(Map<String, String> missing) {
        ImmutableMap.Builder<String, Event.Checked> all = ImmutableMap.builder();
        missing.forEach((system, why) -> all.put(system, new Event.Checked(system, Fitness.UNFIT, why)));
        return all.buildOrThrow();
    }

    /** Takes a new cluster spec, and looks soon: this host may have one of its addresses already. */
    public void use(ClusterSpec inForce) {
        clusterSpec = inForce;
        executor.execute(this::validate);
        scheduleScan();
    }

    /** Sets who gets an {@link Event.Validated} for each cluster spec, and after each look. */
    public void setValidationListener(Consumer<Event> listener) {
        validationListener = listener;
    }

    /** Checks a new cluster spec at once, because held data wait for that. */
    private void validate() {
        try {
            readNetwork(clusterSpec);
        } catch (SocketException e) {
            log.warn(UNREADABLE, e.getMessage());
        }
    }

    private LocalNetwork readNetwork(ClusterSpec spec) throws SocketException {
        LocalNetwork network = LocalNetwork.read(spec, self, own);
        Set<String> unusable = new TreeSet<>(network.missing().keySet());
        for (SystemSpec system : spec.systems().values()) {
            if (system.servers().contains(self)
                    && !system.supervision().user().map(this::isUsable).orElse(true)) {
                unusable.add(system.name());
            }
        }
        validationListener.accept(
                new Event.Validated(spec.configuration().version(), ImmutableSortedSet.copyOf(unusable)));
        return network;
    }

    private boolean isUsable(RunAs user) {
        if (!usableUsers.contains(user) && Account.launchError(user.toString()).isEmpty()) {
            usableUsers.add(user);
        }
        return usableUsers.contains(user);
    }

    /** Sets the data that are held with former settings. */
    public void setOutdated(ImmutableSet<DatumName> names) {
        outdated = names;
    }

    /** Problems of the addresses and scripts of this host. */
    public List<Problem> problems() {
        changed();
        return ImmutableList.<Problem>builder()
                .addAll(problems)
                .addAll(toolProblems)
                .build();
    }

    /**
     * Looks soon, because something has failed or changed here. Not at once: two failures in a row would take a driver
     * that restarts for one that does not start.
     */
    public synchronized void scheduleScan() {
        changed();
        if (!soon) {
            soon = true;
            lookAfter(RECHECK_DELAY);
        }
    }

    private synchronized void lookAfter(Duration pause) {
        next.cancel(false);
        next = executor.schedule(this::lookIfDue, pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void lookAtCarriers() {
        linksChanged.set(false);
        if (!connected.equals(connected(interfaces))) {
            scan();
        }
    }

    private static ImmutableSet<String> connected(ImmutableSet<String> interfaces) {
        return interfaces.stream().filter(Interfaces::hasCarrier).collect(ImmutableSet.toImmutableSet());
    }

    private void lookIfDue() {
        synchronized (this) {
            int due = looksDue.getAndUpdate(it -> it == -SKIPPED_POLLS ? 0 : it - 1);
            if (due <= 0 && due > -SKIPPED_POLLS && lacking.isEmpty() && isWatched.getAsBoolean()) {
                lookAfter(PERIOD);
                return;
            }
        }
        scan();
    }

    private void scan() {
        synchronized (this) {
            soon = false;
        }
        Duration pause = PERIOD;
        try {
            ClusterSpec spec = clusterSpec;
            LocalNetwork network = readNetwork(spec);
            interfaces = network.interfaces();
            connected = connected(interfaces);
            MissingPrivileges privileges = new MissingPrivileges(missingCapabilities, network.systems());
            problems = ImmutableList.<Problem>builder()
                    .addAll(privileges.problems())
                    .addAll(network.problems(outdated))
                    .build();
            lookAtTools();
            Map<String, String> missing = network.missing();
            // A wrong setting reaches the servers less evenly than the failure of a switch.
            boolean cableLost = spec.configuration().version() == scannedRevision
                    && !lacking.keySet().containsAll(missing.keySet());
            if (spec.configuration().version() != scannedRevision) {
                everRoutable.clear();
            }
            scannedRevision = spec.configuration().version();
            missing.putAll(missingDrivers(clusterSpec, self, drivers.reports()));
            lacking = lacking(missing);
            Map<String, Event.Checked> findings = missingKernelLeases(spec);
            findings.putAll(privileges.findings(unprotected));
            unprotected = ImmutableSet.copyOf(findings.keySet());
            findings.putAll(lostRoutes(network));
            findings.putAll(lacking);
            if (!findings.values().stream().allMatch(it -> it.fitness().isDecided())) {
                pause = cableLost ? CARRIER_POLL_PERIOD : RECHECK_DELAY;
            }
            found.accept(new Findings(
                    network.present(),
                    network.absent(),
                    ImmutableMap.copyOf(findings),
                    network.probed(spec.configuration().roster(), self)));
        } catch (SocketException e) {
            log.warn(UNREADABLE, e.getMessage());
        }
        synchronized (this) {
            lookAfter(soon ? Comparators.min(RECHECK_DELAY, pause) : pause);
        }
    }

    /** A change counts at the second look. So a switch that fails, or comes back, moves no address. */
    private ImmutableMap<String, Event.Checked> lacking(Map<String, String> missing) {
        Map<String, Event.Checked> all = new TreeMap<>();
        lacking.forEach((system, before) -> {
            if (before.fitness() == Fitness.UNFIT) {
                all.put(
                        system,
                        new Event.Checked(system, Fitness.RISING, "its interface or driver has just come back"));
            }
        });
        missing.forEach((system, reason) -> all.put(
                system,
                new Event.Checked(system, lacking.containsKey(system) ? Fitness.UNFIT : Fitness.FALLING, reason)));
        return ImmutableMap.copyOf(all);
    }

    /**
     * Finds the systems whose held addresses have lost their route, as after an expired DHCP lease. This host comes
     * last until the route is back. An interface that never had one may be routed in a way that flip does not see.
     */
    private Map<String, Event.Checked> lostRoutes(LocalNetwork network) {
        network.besideOwnAddress().forEach(everRoutable::add);
        Set<DatumName> present = network.present();
        Set<DatumName> before = unroutable;
        Map<DatumName, String> lost =
                network.unroutable(it -> everRoutable.contains(it) && (present.contains(it) || before.contains(it)));
        unroutable = lost.keySet();
        Map<String, Event.Checked> findings = new TreeMap<>();
        lost.forEach((name, why) -> findings.putIfAbsent(
                name.system(),
                new Event.Checked(name.system(), before.contains(name) ? Fitness.AVOIDED : Fitness.FALLING, why)));
        return findings;
    }

    /**
     * Finds the systems for which this host comes last. That, too, counts at the second look, so nothing moves if all
     * servers lack kernel leases.
     */
    private Map<String, Event.Checked> missingKernelLeases(ClusterSpec inForce) {
        Map<String, DriverStatus> states = drivers.reports();
        Map<String, Event.Checked> findings = new TreeMap<>();
        for (SystemSpec spec : inForce.systems().values()) {
            DriverStatus state = states.get(spec.firstStep().name(Verb.ALIVE));
            // Replicated data have no order of servers: they would only lose a copy.
            if (state == null
                    || spec.kind() == SystemSpec.Kind.REPLICATE
                    || !spec.servers().contains(self)) {
                continue;
            }
            boolean known = unprotected.contains(spec.name());
            if ((state.isReady() ? state.lacksKernelLeases() : known) && ResourceAgentReader.hasKernelLease(spec)) {
                findings.put(
                        spec.name(),
                        new Event.Checked(
                                spec.name(),
                                known ? Fitness.AVOIDED : Fitness.FALLING,
                                "this host has no kernel lease; `flip doctor` there says why"));
            }
        }
        return findings;
    }

    private void lookAtTools() {
        if (resourceAgents.isDone()) {
            ClusterSpec present = clusterSpec;
            resourceAgents = toolExecutor.submit(() -> toolProblems = toolProblems(present));
        }
    }

    /** A `down` that cannot start leaves an address here that belongs to another server. */
    private ImmutableList<Problem> toolProblems(ClusterSpec present) {
        List<Problem> problems = new ArrayList<>();
        for (SystemSpec spec : present.systems().values()) {
            for (String resourceAgent : spec.toolNames()) {
                Optional<String> why =
                        spec.servers().contains(self) ? whyNotRun.apply(resourceAgent) : Optional.empty();
                why.map(it -> "system %s needs %s, which cannot be started: %s"
                                .formatted(spec.name(), resourceAgent, it))
                        .map(it -> Problem.of(ProblemCode.PROGRAM_MISSING, it))
                        .ifPresent(it -> problems.add(it.with("system", spec.name())));
            }
        }
        return ImmutableList.copyOf(problems);
    }

    static Map<String, String> missingDrivers(
            ClusterSpec clusterSpec, ServerId self, Map<String, DriverStatus> states) {
        Map<String, String> missing = new TreeMap<>();
        for (SystemSpec spec : clusterSpec.systems().values()) {
            for (String driver : spec.driverNames()) {
                DriverStatus state = states.get(driver);
                if (state != null
                        && spec.servers().contains(self)
                        && !state.isReady()
                        // On a busy host, a JVM needs more than two looks to start.
                        && !state.startingNormally()
                        && !state.problem().isEmpty()) {
                    missing.put(
                            spec.name(),
                            "this host holds nothing of system %s, because driver %s is not ready"
                                    .formatted(spec.name(), driver));
                }
            }
        }
        return missing;
    }

    @Override
    public void close() {
        executor.shutdownNow();
        toolExecutor.shutdownNow();
    }
}
