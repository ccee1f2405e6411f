package flip.agent;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import flip.agent.admin.StatusReport.DriverReport;
import flip.agent.cli.common.Interfaces;
import flip.agent.driver.DriverRegistry;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Catalog;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import java.net.InetAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks, every few seconds, which of the configured addresses are on this host, and which of their
 * interfaces are missing or have no carrier. A person, or the configuration of the network, may
 * have put an address here that belongs to another server.
 */
final class HostLook implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(5);

    /** Pause before another look at what is missing: it may only be restarting. */
    private static final Duration SECOND_LOOK = Duration.ofSeconds(1);

    /** Looks in a row that leave out what only the status shows, while nobody asks for that. */
    private static final int SKIPPED_LOOKS = 2;

    private static final String UNREADABLE = "the addresses of this host cannot be listed: {}";
    private static final Logger log = LoggerFactory.getLogger(HostLook.class);

    /**
     * Result of a look.
     *
     * @param present data whose address is on its interface here, whoever put it there
     * @param absent data whose address is not
     * @param lacking why this host cannot hold a system, by its name, as a sentence
     */
    record Found(
            ImmutableSet<DatumName> present,
            ImmutableSet<DatumName> absent,
            ImmutableMap<String, String> lacking) {}

    private final ServerId self;
    private final InetAddress own;
    private final Consumer<Found> found;
    private final ScheduledExecutorService executor = executor("flip-look");
    private final ScheduledExecutorService toolExecutor = executor("flip-tools");
    private final DriverRegistry drivers;
    private Future<?> next = CompletableFuture.completedFuture(null);

    /** Whether a failure has asked for the next look. */
    private boolean soon;

    /** Whether a look at the carriers waits already. Links may change by the thousand. */
    private final AtomicBoolean linksChanged = new AtomicBoolean();

    private final Function<String, Optional<String>> whyNotRun;

    /** Look at the scripts and drivers. A file system that hangs must not hold up the others. */
    private Future<?> tools = CompletableFuture.completedFuture(null);

    private volatile ImmutableList<String> toolProblems = ImmutableList.of();
    private final AtomicInteger looksToSkip = new AtomicInteger();

    private volatile Catalog catalog;

    /** Interfaces that matter here, and those that had a carrier, at the last look. */
    private ImmutableSet<String> interfaces = ImmutableSet.of();

    private ImmutableSet<String> connected = ImmutableSet.of();

    /** What was missing at the last look, with the reason, by system. */
    private ImmutableMap<String, String> missedBefore;

    private volatile ImmutableMap<String, String> lacking;
    private volatile ImmutableList<String> problems = ImmutableList.of();

    /**
     * Look that has not begun.
     *
     * @param own address on which this agent listens
     * @param before result of the look at the start
     * @param drivers tell which of them do not start
     * @param whyNotRun tells why a script or driver cannot be started; empty if it can
     * @param found gets each result, on a thread of this object
     */
    HostLook(
            ServerId self,
            InetAddress own,
            Catalog file,
            Found before,
            DriverRegistry drivers,
            Function<String, Optional<String>> whyNotRun,
            Consumer<Found> found) {
        this.self = self;
        this.own = own;
        this.catalog = file;
        this.drivers = drivers;
        this.whyNotRun = whyNotRun;
        this.found = found;
        this.missedBefore = before.lacking();
        this.lacking = before.lacking();
    }

    /** Begins to look. Whoever gets the results must be ready for them. */
    void begin() {
        lookAfter(Duration.ZERO);
    }

    /** Looks at once if a carrier came or went. */
    void linksChange() {
        if (linksChanged.compareAndSet(false, true)) {
            executor.execute(this::lookAtCarriers);
        }
    }

    /** Looks once, at the start. */
    static Found now(Catalog catalog, ServerId self, InetAddress own) {
        try {
            return new Found(
                    ImmutableSet.of(),
                    ImmutableSet.of(),
                    ImmutableMap.copyOf(LocalNetwork.read(catalog, self, own).missing()));
        } catch (SocketException e) {
            log.warn(UNREADABLE, e.getMessage());
            return new Found(ImmutableSet.of(), ImmutableSet.of(), ImmutableMap.of());
        }
    }

    /** Takes the catalog that is in force now. */
    void use(Catalog inForce) {
        catalog = inForce;
    }

    /** Sentences about the systems that this host cannot hold, and about its addresses. */
    List<String> troubles() {
        looksToSkip.set(0);
        return ImmutableList.<String>builder()
                .addAll(lacking.values())
                .addAll(problems)
                .addAll(toolProblems)
                .build();
    }

    /**
     * Looks soon, because something has failed here. Not at once: two failures in a row would take
     * a driver that restarts for one that does not start.
     */
    synchronized void soon() {
        if (!soon) {
            soon = true;
            lookAfter(SECOND_LOOK);
        }
    }

    private synchronized void lookAfter(Duration pause) {
        next.cancel(false);
        next = executor.schedule(this::look, pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void lookAtCarriers() {
        linksChanged.set(false);
        if (!connected.equals(connected(interfaces))) {
            look();
        }
    }

    private static ImmutableSet<String> connected(ImmutableSet<String> interfaces) {
        return interfaces.stream()
                .filter(Interfaces::hasCarrier)
                .collect(ImmutableSet.toImmutableSet());
    }

    private void look() {
        synchronized (this) {
            soon = false;
        }
        Duration pause = PERIOD;
        try {
            LocalNetwork network = LocalNetwork.read(catalog, self, own);
            interfaces = network.interfaces();
            connected = connected(interfaces);
            if (looksToSkip.getAndDecrement() <= 0) {
                looksToSkip.set(SKIPPED_LOOKS);
                problems = network.problems();
                lookAtTools();
            }
            Map<String, String> missing = network.missing();
            missing.putAll(missingDrivers());
            lacking = lacking(missing, network.systemsElsewhere());
            pause = missing.keySet().equals(missedBefore.keySet()) ? PERIOD : SECOND_LOOK;
            missedBefore = ImmutableMap.copyOf(missing);
            found.accept(new Found(network.present(), network.absent(), lacking));
        } catch (SocketException e) {
            log.warn(UNREADABLE, e.getMessage());
        }
        synchronized (this) {
            lookAfter(soon ? SECOND_LOOK : pause);
        }
    }

    /**
     * What counts as missing. For a system with an address here, that is what was missing before,
     * too. For one whose addresses are elsewhere, it is also what came back since. So a switch that
     * fails moves no address: the others are known to be no better before the owner gives up.
     */
    private ImmutableMap<String, String> lacking(
            Map<String, String> missing, Set<String> elsewhere) {
        Map<String, String> all = new TreeMap<>(missedBefore);
        all.putAll(missing);
        Set<String> twice = Sets.intersection(missing.keySet(), missedBefore.keySet());
        return ImmutableMap.copyOf(Maps.filterKeys(all, Sets.union(twice, elsewhere)::contains));
    }

    private void lookAtTools() {
        if (tools.isDone()) {
            Catalog present = catalog;
            tools = toolExecutor.submit(() -> toolProblems = toolProblems(present));
        }
    }

    /** A `down` that cannot start leaves an address here that belongs to another server. */
    private ImmutableList<String> toolProblems(Catalog present) {
        List<String> problems = new ArrayList<>();
        for (SystemSpec spec : present.systems().values()) {
            for (String tool :
                    ImmutableSet.of(spec.tool().name(Verb.ALIVE), spec.tool().name(Verb.DOWN))) {
                Optional<String> why =
                        spec.servers().contains(self) ? whyNotRun.apply(tool) : Optional.empty();
                why.map(
                                it ->
                                        "system %s needs %s, which cannot be started: %s"
                                                .formatted(spec.name(), tool, it))
                        .ifPresent(problems::add);
            }
        }
        return ImmutableList.copyOf(problems);
    }

    private Map<String, String> missingDrivers() {
        Map<String, DriverReport> states = drivers.reports();
        Map<String, String> missing = new TreeMap<>();
        for (SystemSpec spec : catalog.systems().values()) {
            DriverReport state = states.get(spec.tool().name(Verb.ALIVE));
            if (state != null
                    && spec.servers().contains(self)
                    && !state.state().equals(DriverReport.READY)
                    && !state.trouble().isEmpty()) {
                missing.put(
                        spec.name(),
                        "this host holds nothing of system %s, because driver %s is not ready"
                                .formatted(spec.name(), spec.tool().name(Verb.ALIVE)));
            }
        }
        return missing;
    }

    @Override
    public void close() {
        executor.shutdownNow();
        toolExecutor.shutdownNow();
    }

    private static ScheduledExecutorService executor(String name) {
        return new ScheduledThreadPoolExecutor(
                1,
                new ThreadFactoryBuilder().setNameFormat(name).setDaemon(true).build(),
                new ThreadPoolExecutor.DiscardPolicy());
    }
}
