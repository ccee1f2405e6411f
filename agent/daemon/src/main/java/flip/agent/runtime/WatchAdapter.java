package flip.agent.runtime;

import flip.agent.config.value.Settings;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.host.AddressWatch;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Datum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Event;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tells the address watch which addresses this server holds, from the end of each {@code alive} to the begin of
 * {@code down}, and until when it may announce them. That is the end of the quorum's lease. After that another server
 * may have the addresses, and its clients must not be drawn away. Only on the event loop.
 */
final class WatchAdapter implements NodeAdapter {
    /** Variable that tells an {@code alive} script that the watch announces its address. */
    static final String ANNOUNCED = "FLIP_ANNOUNCED";

    /**
     * A lease that grew by less is not passed on. This must stay well below the time for which the watch awaits an
     * answer, or it could remove an address before the lease is really over.
     */
    private static final Duration MIN_RENEWAL = Duration.ofMillis(50);

    private final AddressWatch watch;
    private final ServerId self;
    private final AgentClock clock;
    private final Supplier<Moment> quorumLease;
    private final Consumer<Event> events;
    private final Executor loop;
    private final Map<Long, Run> alives = new TreeMap<>();

    /**
     * Addresses from the end of {@code alive} to the begin of {@code down}, with the scripts or driver that hold each.
     */
    private final Map<DatumName, ResourceAgent> held = new TreeMap<>();

    /** Config of each address that is held or being acquired. Some of its keys can change meanwhile. */
    private final Map<DatumName, String> configs = new TreeMap<>();

    /** Addresses whose old connections are being passed to their former owner, or held for it. */
    private final Set<DatumName> passing = new TreeSet<>();

    private ClusterSpec clusterSpec;
    private Moment announceUntil = Moment.NEVER;

    /**
     * Makes the adapter. Nothing is held yet.
     *
     * @param settings with the cluster spec of the file, until {@link #use} names the one in force
     * @param quorumLease end of the lease that the quorum has granted
     * @param events gets the news of the watch, on any thread
     * @param loop runs a task on the event loop
     */
    WatchAdapter(
            AddressWatch watch,
            Settings settings,
            AgentClock clock,
            Supplier<Moment> quorumLease,
            Consumer<Event> events,
            Executor loop) {
        this.loop = loop;
        this.events = events;
        this.watch = watch;
        this.self = settings.self();
        this.clock = clock;
        this.quorumLease = quorumLease;
        this.clusterSpec = settings.clusterSpec();
        use(clusterSpec);
    }

    @Override
    public void use(ClusterSpec inForce) {
        ClusterSpec before = clusterSpec;
        clusterSpec = inForce;
        // A drain or a move is a new revision with the same settings.
        if (!configs.isEmpty()
                && !before.configuration().file().equals(inForce.configuration().file())) {
            updateInPlace(before);
        }
        watch.setWanted(WatchedAddresses.isAnyOf(clusterSpec, self));
        watch.shareNeighbours(WatchedAddresses.withSharedNeighbours(clusterSpec));
    }

    private void updateInPlace(ClusterSpec before) {
        Map<DatumName, Datum> formerData = before.data();
        clusterSpec.data().forEach((name, datum) -> {
            Datum former = formerData.get(name);
            if (former != null
                    && !former.equals(datum)
                    && former.worksLike(datum)
                    && configs.replace(name, former.configJson(), datum.configJson())
                    && held.containsKey(name)) {
                watch(name, whilePassing(name, datum.configJson()));
            }
        });
        configs.forEach((name, config) -> {
            if (yields(before, name) != yields(clusterSpec, name)) {
                watch(name, whilePassing(name, config));
            }
        });
    }

    private void watch(DatumName name, String config) {
        watch.watch(name.system(), name.datum(), config, yields(clusterSpec, name));
    }

    /** Tells whether an address is held here, and the watch may remove it while this agent hangs. */
    private boolean yields(ClusterSpec inForce, DatumName name) {
        SystemSpec spec = inForce.systems().get(name.system());
        ResourceAgent holder = held.get(name);
        return spec != null && holder != null && WatchedAddresses.isYieldedByWatch(spec.conflict(), holder);
    }

    /** Notes whether the packets of old connections are being passed to the former owner of an address. */
    void setPassing(DatumName name, boolean isPassing) {
        boolean hasChanged = isPassing ? passing.add(name) : passing.remove(name);
        String config = configs.get(name);
        if (hasChanged
                && config != null
                && held.containsKey(name)
                && !WatchedAddresses.withoutTickle(config).equals(config)) {
            watch(name, whilePassing(name, config));
        }
    }

    /** A tickle ACK would make conntrack take an old connection for one of this host, which would then reset it. */
    private String whilePassing(DatumName name, String config) {
        return passing.contains(name) ? WatchedAddresses.withoutTickle(config) : config;
    }

    @Override
    public void runStarted(Run run) {
        if (run.verb() != Verb.ALIVE) {
            DatumName name = new DatumName(run.system(), run.datum());
            ResourceAgent holder = held.get(name);
            if (holder != null && holder.step() == run.step()) {
                held.remove(name);
            }
            if (!held.containsKey(name)) {
                configs.remove(name);
                watch.unwatch(run.system(), run.datum());
            }
        } else if (isWatched(run)) {
            alives.put(run.id(), run);
            configs.putIfAbsent(new DatumName(run.system(), run.datum()), run.configJson());
        }
    }

    @Override
    public void start() {
        watch.setEventListener(events);
        watch.setNodeLoop(loop);
    }

    @Override
    public void viewChanged() {
        watch.announceAll(); // By now, addresses that have moved away are no longer watched.
    }

    @Override
    public void stepped(Event event) {
        renew();
    }

    private String configOf(Run run) {
        SystemSpec spec = clusterSpec.systems().get(run.system());
        DatumName name = new DatumName(run.system(), run.datum());
        String config = whilePassing(name, configs.getOrDefault(name, run.configJson()));
        return spec == null ? config : WatchedAddresses.configForWatch(spec, config);
    }

    private boolean isWatched(Run run) {
        return Optional.ofNullable(clusterSpec.systems().get(run.system()))
                .filter(spec -> !spec.isLaterStep(run.step()))
                .map(SystemSpec::kind)
                .filter(kind -> WatchedAddresses.isWatched(kind, run.datum(), run.settings()))
                .isPresent();
    }

    /**
     * Has the watch announce the address that a script is about to add.
     *
     * @return the run; with {@code FLIP_ANNOUNCED=1} if the script need not announce
     */
    Run beforeScript(Run run) {
        return alives.containsKey(run.id()) && watch.expect(run.system(), run.datum(), configOf(run))
                ? run.withVariable(ANNOUNCED, "1")
                : run;
    }

    @Override
    public void runEnded(long id, RunOutcome runOutcome) {
        Run run = alives.remove(id);
        if (run != null && runOutcome instanceof RunOutcome.Succeeded) {
            DatumName name = new DatumName(run.system(), run.datum());
            held.put(name, run.resourceAgent());
            watch(name, configOf(run));
        } else if (run != null) {
            watch.cancelExpected(run.system(), run.datum());
            DatumName name = new DatumName(run.system(), run.datum());
            if (!held.containsKey(name)) {
                configs.remove(name);
            }
        }
    }

    /** Tells whether an address is held here. */
    boolean holds(DatumName name) {
        return held.containsKey(name);
    }

    /** Passes on the lease if it has grown, and something is held or about to be. */
    void renew() {
        if (held.isEmpty() && alives.isEmpty()) {
            return;
        }
        Moment now = clock.now();
        Moment until = quorumLease.get();
        if (until.isAfter(now) && until.since(announceUntil).compareTo(MIN_RENEWAL) > 0) {
            announceUntil = until;
            watch.renew(until.since(now));
        }
    }
}
