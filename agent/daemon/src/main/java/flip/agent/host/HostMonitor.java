package flip.agent.host;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.api.Problem;
import flip.agent.driver.DriverStatus;
import flip.agent.os.Account;
import flip.agent.os.Interfaces;
import flip.agent.os.NetworkCapability;
import flip.agent.os.Threads;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.RunAs;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.event.Event;
import flip.systems.health.HostFacts;
import flip.systems.health.HostFacts.Defect;
import flip.systems.health.HostFacts.Kind;
import flip.systems.health.HostFitness;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scans this host every few seconds, and reports facts: interfaces, carriers, routes, drivers and privileges.
 * {@link HostFitness} judges them. A scan also tells which of the configured addresses are here. A person, or the
 * configuration of the network, may have put one here that belongs to another server. Thread-safe.
 */
public final class HostMonitor implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(5);

    /** Pause before the scan after a failure or a change. More of them often follow. */
    private static final Duration SETTLE_DELAY = Duration.ofSeconds(1);

    /** Regular scans in a row that are left out while the address watch reports no change. */
    private static final int MAX_SKIPPED_POLLS = 5;

    /** Scans after a change. Some findings need two in a row, and the first may come too early. */
    private static final int POLLS_AFTER_CHANGE = 3;

    private static final String UNREADABLE = "the addresses of this host cannot be listed: {}";
    private static final Logger log = LoggerFactory.getLogger(HostMonitor.class);

    /**
     * Result of a scan.
     *
     * @param startedNanos when the scan began, by {@link System#nanoTime}
     * @param present data whose address is on its interface here, whoever put it there
     * @param absent data whose address is not
     * @param probed interfaces that need link probes
     */
    public record Scan(
            long startedNanos,
            HostFacts facts,
            ImmutableSet<DatumName> present,
            ImmutableSet<DatumName> absent,
            ImmutableList<ProbedInterface> probed) {}

    /** Gets the results, on the thread of the monitor. */
    public interface Listener {
        void scanned(Scan scan);

        /** Called at once for each cluster spec, and before each {@link #scanned}. */
        void validated(Event.Validated result);
    }

    /**
     * Facts that other parts of the agent supply.
     *
     * @param drivers tells the state of each driver, by its name
     * @param whyNotRun tells why a script or driver cannot be started; empty if it can
     * @param watchRuns tells whether the address watch would report a change
     */
    public record Sources(
            Supplier<Map<String, DriverStatus>> drivers,
            Function<String, Optional<String>> whyNotRun,
            BooleanSupplier watchRuns) {}

    private final ServerId self;
    private final Supplier<InetAddress> own;
    private final Sources sources;
    private final Listener listener;
    private final List<NetworkCapability> missingCapabilities = NetworkCapability.missing();
    private final ScheduledExecutorService executor = Threads.scheduler("flip-host-scan");

    /** Checks the scripts and drivers. A file system that hangs must not hold up the scans. */
    private final ScheduledExecutorService programExecutor = Threads.scheduler("flip-tools");

    /** Whether a check of the carriers is queued. Links may change by the thousand. */
    private final AtomicBoolean linksChanged = new AtomicBoolean();

    /** Polls that must still scan, because something has changed; guarded by this. */
    private int forcedPolls = POLLS_AFTER_CHANGE;

    /** Polls in a row that were not due to scan; guarded by this. */
    private int skippedPolls;

    private volatile ClusterSpec clusterSpec;
    private volatile ImmutableSet<DatumName> outdated = ImmutableSet.of();
    private volatile ImmutableList<Problem> problems = ImmutableList.of();
    private volatile ImmutableList<Problem> programProblems = ImmutableList.of();

    /** The next poll; guarded by this. */
    private Optional<ScheduledFuture<?>> next = Optional.empty();

    /** Time from which a scan answers {@link #scanSoon}; guarded by this. */
    private OptionalLong settledNanos = OptionalLong.empty();

    // Only on the executor.
    private Future<?> programCheck = CompletableFuture.completedFuture(null);

    /** Users that were found. A lookup may wait for a directory server, so it is not repeated. */
    private final Set<RunAs> usableUsers = new HashSet<>();

    /** Interfaces that matter here, and those that had a carrier, at the last scan. */
    private ImmutableSet<String> interfaces = ImmutableSet.of();

    private ImmutableSet<String> connected = ImmutableSet.of();

    /** Whether the last scan lacked an interface, a carrier or a driver. */
    private boolean hasDefects;

    /**
     * Makes a monitor that waits for its first request for a scan.
     *
     * @param own tells the address on which this agent listens
     * @param file counts until {@link #use} names the cluster spec in force
     */
    public HostMonitor(ServerId self, Supplier<InetAddress> own, ClusterSpec file, Sources sources, Listener listener) {
        this.self = self;
        this.own = own;
        this.clusterSpec = file;
        this.sources = sources;
        this.listener = listener;
    }

    /** Scans only the interfaces, on the calling thread. This is for the start. */
    public static Scan scanOnce(ClusterSpec clusterSpec, ServerId self, InetAddress own) {
        long started = System.nanoTime();
        try {
            LocalNetwork network = LocalNetwork.read(clusterSpec, self, own);
            return new Scan(
                    started,
                    interfaceFacts(clusterSpec, network),
                    ImmutableSet.of(),
                    ImmutableSet.of(),
                    network.probed(clusterSpec.configuration().roster(), self));
        } catch (SocketException e) {
            log.warn(UNREADABLE, e.getMessage());
            HostFacts none = new HostFacts(clusterSpec.configuration().version(), false, true, ImmutableList.of());
            return new Scan(started, none, ImmutableSet.of(), ImmutableSet.of(), ImmutableList.of());
        }
    }

    private static HostFacts interfaceFacts(ClusterSpec spec, LocalNetwork network) {
        // The defects are read first. A cable that is pulled between the two reads then counts as a cut, not as a
        // defect.
        ImmutableList<Defect> defects = network.defects();
        return new HostFacts(spec.configuration().version(), network.isCutOff(), network.canServe(), defects);
    }

    /** Takes a new cluster spec, and scans soon: this host may have one of its addresses already. */
    public void use(ClusterSpec inForce) {
        clusterSpec = inForce;
        executor.execute(this::validateNow);
        scanSoon();
    }

    /** Sets the data that are held with former settings. */
    public void setOutdated(ImmutableSet<DatumName> names) {
        outdated = names;
    }

    /** Problems of the addresses and scripts of this host, as of the last scan. */
    public List<Problem> problems() {
        return ImmutableList.<Problem>builder()
                .addAll(problems)
                .addAll(programProblems)
                .build();
    }

    /** Makes each of the next polls scan, because the host may have changed, or somebody reads the status. */
    public synchronized void resetBackoff() {
        forcedPolls = POLLS_AFTER_CHANGE;
        skippedPolls = 0;
    }

    /** Scans at once if a carrier came or went. */
    public void linksChanged() {
        resetBackoff();
        if (linksChanged.compareAndSet(false, true)) {
            executor.execute(this::compareCarriers);
        }
    }

    /** Scans once after a pause. The future completes when the listener has got the result, or the scan has failed. */
    public CompletableFuture<Void> scanAfter(Duration pause) {
        resetBackoff();
        return CompletableFuture.runAsync(this::scan, task -> {
            var _ = executor.schedule(task, pause.toNanos(), TimeUnit.NANOSECONDS);
        });
    }

    /**
     * Looks in about a second whether an address is on any interface, because a script may leave the work to a daemon.
     * There is no answer if the addresses cannot be listed.
     */
    public void lookFor(InetAddress address, Consumer<Boolean> answer) {
        Runnable look = () -> {
            try {
                answer.accept(NetworkInterface.getByInetAddress(address) != null);
            } catch (SocketException e) {
                log.warn(UNREADABLE, e.getMessage());
            }
        };
        var _ = executor.schedule(look, SETTLE_DELAY.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Scans in about a second, because something has failed or changed here. An earlier scan does not count. */
    public synchronized void scanSoon() {
        if (settledNanos.isEmpty()) {
            settledNanos = OptionalLong.of(System.nanoTime() + SETTLE_DELAY.toNanos());
        }
        scanWithin(SETTLE_DELAY);
    }

    /** Scans after this pause at the latest, and regularly from then on. */
    public void scanWithin(Duration pause) {
        resetBackoff();
        pollWithin(pause);
    }

    private synchronized void pollWithin(Duration pause) {
        if (next.isEmpty() || next.get().getDelay(TimeUnit.NANOSECONDS) > pause.toNanos()) {
            cancelPoll();
            next = Optional.of(executor.schedule(this::poll, pause.toNanos(), TimeUnit.NANOSECONDS));
        }
    }

    private synchronized void cancelPoll() {
        next.ifPresent(it -> it.cancel(false));
        next = Optional.empty();
    }

    /** Notes the start of a poll. Returns whether it comes too early for {@link #scanSoon}. */
    private synchronized boolean beginPoll() {
        cancelPoll();
        if (settledNanos.isPresent() && System.nanoTime() - settledNanos.getAsLong() >= 0) {
            settledNanos = OptionalLong.empty();
        }
        return settledNanos.isPresent();
    }

    /** Counts a poll. Returns whether it must scan even if the host is in order. */
    private synchronized boolean countPoll() {
        if (forcedPolls > 0) {
            forcedPolls--;
            return true;
        }
        skippedPolls = skippedPolls == MAX_SKIPPED_POLLS ? 0 : skippedPolls + 1;
        return skippedPolls == 0;
    }

    private void poll() {
        boolean isEarly = beginPoll();
        try {
            if (countPoll() || hasDefects || !sources.watchRuns().getAsBoolean()) {
                scan();
            }
        } finally { // The polls must go on after an exception.
            if (isEarly) {
                scanWithin(SETTLE_DELAY);
            } else {
                pollWithin(PERIOD);
            }
        }
    }

    private void compareCarriers() {
        linksChanged.set(false);
        if (!connected.equals(connected(interfaces))) {
            scanWithin(Duration.ZERO);
        }
    }

    private static ImmutableSet<String> connected(ImmutableSet<String> interfaces) {
        return interfaces.stream().filter(Interfaces::hasCarrier).collect(ImmutableSet.toImmutableSet());
    }

    private void scan() {
        long started = System.nanoTime();
        ClusterSpec spec = clusterSpec;
        LocalNetwork network;
        try {
            network = LocalNetwork.read(spec, self, own.get());
        } catch (SocketException e) {
            log.warn(UNREADABLE, e.getMessage());
            resetBackoff();
            return;
        }
        // The carriers are read before the facts, so that a later change of a carrier causes another scan.
        interfaces = network.interfaces();
        connected = connected(interfaces);
        HostFacts ofInterfaces = interfaceFacts(spec, network);
        validate(spec, ofInterfaces);
        MissingPrivileges privileges = new MissingPrivileges(self, missingCapabilities, network.systems());
        problems = ImmutableList.<Problem>builder()
                .addAll(privileges.problems())
                .addAll(network.problems(outdated))
                .build();
        if (programCheck.isDone()) {
            programCheck = programExecutor.submit(() -> programProblems = findProgramProblems(spec));
        }
        Map<String, DriverStatus> drivers = sources.drivers().get();
        List<Defect> failedDrivers = failedDrivers(spec, self, drivers);
        hasDefects = !ofInterfaces.defects().isEmpty() || !failedDrivers.isEmpty();
        ImmutableList<Defect> defects = ImmutableList.<Defect>builder()
                .addAll(ofInterfaces.defects())
                .addAll(failedDrivers)
                .addAll(missingKernelLeases(spec, drivers))
                .addAll(privileges.defects())
                .build();
        listener.scanned(new Scan(
                started,
                new HostFacts(ofInterfaces.revision(), ofInterfaces.cutOff(), ofInterfaces.canServe(), defects),
                network.present(),
                network.absent(),
                network.probed(spec.configuration().roster(), self)));
    }

    /** Checks a new cluster spec at once, because held data wait for that. */
    private void validateNow() {
        ClusterSpec spec = clusterSpec;
        try {
            validate(spec, interfaceFacts(spec, LocalNetwork.read(spec, self, own.get())));
        } catch (SocketException e) {
            log.warn(UNREADABLE, e.getMessage());
        }
    }

    private void validate(ClusterSpec spec, HostFacts facts) {
        Set<String> unusable = new TreeSet<>(facts.disconnected().keySet());
        for (SystemSpec system : spec.systems().values()) {
            if (system.servers().contains(self)
                    && !system.supervision()
                            .execution()
                            .user()
                            .map(this::isUsable)
                            .orElse(true)) {
                unusable.add(system.name());
            }
        }
        listener.validated(new Event.Validated(facts.revision(), ImmutableSortedSet.copyOf(unusable)));
    }

    private boolean isUsable(RunAs user) {
        if (!usableUsers.contains(user) && Account.launchError(user.toString()).isEmpty()) {
            usableUsers.add(user);
        }
        return usableUsers.contains(user);
    }

    static List<Defect> failedDrivers(ClusterSpec clusterSpec, ServerId self, Map<String, DriverStatus> states) {
        List<Defect> defects = new ArrayList<>();
        for (SystemSpec spec : clusterSpec.systems().values()) {
            for (String driver : spec.driverNames()) {
                DriverStatus state = states.get(driver);
                if (state != null
                        && spec.servers().contains(self)
                        && !state.isReady()
                        // On a busy host, a JVM needs seconds to start.
                        && !state.startingNormally()
                        && !state.problem().isEmpty()) {
                    String reason = "%s holds nothing of system %s, because driver %s is not ready"
                            .formatted(self, spec.name(), driver);
                    defects.add(new Defect(spec.name(), Kind.DRIVER_FAILED, reason));
                }
            }
        }
        return defects;
    }

    private List<Defect> missingKernelLeases(ClusterSpec inForce, Map<String, DriverStatus> states) {
        List<Defect> defects = new ArrayList<>();
        for (SystemSpec spec : inForce.systems().values()) {
            DriverStatus state = states.get(spec.firstStep().name(Verb.ALIVE));
            // Replicated data have no order of servers: they would only lose a copy.
            if (state != null
                    && spec.kind() != SystemSpec.Kind.REPLICATE
                    && spec.servers().contains(self)
                    && (!state.isReady() || state.lacksKernelLeases())
                    && spec.hasKernelLease()) {
                defects.add(new Defect(
                        spec.name(),
                        state.isReady() ? Kind.NO_KERNEL_LEASE : Kind.KERNEL_LEASE_UNKNOWN,
                        self + " has no kernel lease; its log says why"));
            }
        }
        return defects;
    }

    /** A `down` that cannot start leaves an address here that belongs to another server. */
    private ImmutableList<Problem> findProgramProblems(ClusterSpec present) {
        List<Problem> problems = new ArrayList<>();
        for (SystemSpec spec : present.systems().values()) {
            for (String resourceAgent : spec.resourceAgentNames()) {
                Optional<String> why =
                        spec.servers().contains(self) ? sources.whyNotRun().apply(resourceAgent) : Optional.empty();
                why.map(it -> "system %s needs %s, which cannot be started: %s"
                                .formatted(spec.name(), resourceAgent, it))
                        .map(it -> Problem.of(ProblemCode.PROGRAM_MISSING, it))
                        .ifPresent(it -> problems.add(it.with("system", spec.name())));
            }
        }
        return ImmutableList.copyOf(problems);
    }

    @Override
    public void close() {
        executor.shutdownNow();
        programExecutor.shutdownNow();
    }
}
