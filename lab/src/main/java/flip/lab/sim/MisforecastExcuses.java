package flip.lab.sim;

import com.google.common.collect.Sets;
import flip.lab.check.KnownMisforecast;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.systems.catalog.SystemSpec;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Recognizes the {@link KnownMisforecast}s, from what the simulator has done to the cluster. */
final class MisforecastExcuses {
    private final Cluster cluster;

    /** The voters that have not reached the witness at any time since an agent last started. */
    private final Set<ServerId> cutSinceStart = new TreeSet<>();

    /** Whether the last order was given during a pause, which leaves the data where the plan no longer has them. */
    private boolean hasOrderInPause;

    MisforecastExcuses(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Notes that an order is about to be given. */
    void orderComes() {
        hasOrderInPause = isPaused();
    }

    /** Notes that an agent starts. */
    void agentStarts() {
        cutSinceStart.addAll(cluster.simConfig().voters());
        witnessChanged();
    }

    /** Notes that the witness has failed or recovered for some servers. */
    void witnessChanged() {
        cutSinceStart.removeIf(cluster.witness()::isReachedBy);
    }

    /** Returns the systems of which this server's forecasts may be wrong now, whatever it is asked. */
    Map<String, KnownMisforecast> forAnyQuestion(ServerId asked) {
        SimConfig config = cluster.simConfig();
        long running = config.voters().stream()
                .filter(it -> cluster.host(it).isRunning())
                .count();
        Map<String, KnownMisforecast> excuses = new TreeMap<>();
        if (config.timing().pingPerInterval() == 0
                && !config.voters().contains(asked)
                && (isPaused() || 2 * running <= config.voters().size())) {
            config.systems().stream()
                    .filter(spec -> spec.servers().stream()
                            .anyMatch(
                                    it -> !it.equals(asked) && !config.voters().contains(it)))
                    .forEach(spec -> excuses.put(spec.name(), KnownMisforecast.NON_VOTERS_NEVER_TALK));
        }
        return excuses;
    }

    /** Returns the systems whose forecast for a crash may be wrong. Call this before the crash. */
    Map<String, KnownMisforecast> forCrash(ServerId asked, Set<ServerId> victims) {
        Set<ServerId> voters = new TreeSet<>(cluster.simConfig().voters());
        Set<ServerId> survivors = Sets.difference(voters, victims);
        Map<String, KnownMisforecast> excuses = forAnyQuestion(asked);
        boolean isPairRunning = !cluster.simConfig().witness().equals(Witness.NONE)
                && voters.stream().allMatch(it -> cluster.host(it).isRunning());
        if (isPairRunning && survivors.size() == 1) {
            SimHost survivor = cluster.host(survivors.iterator().next());
            for (SystemSpec spec : cluster.simConfig().systems()) {
                find(asked, survivor, spec).ifPresent(it -> excuses.put(spec.name(), it));
            }
        }
        return excuses;
    }

    private Optional<KnownMisforecast> find(ServerId asked, SimHost survivor, SystemSpec spec) {
        if (!cluster.witness().isReachedBy(survivor.id())) {
            return Optional.empty();
        }
        boolean hasStore = cluster.simConfig().witness() instanceof Witness.Store;
        if (hasStore && !cutSinceStart.isEmpty() && !asked.equals(survivor.id())) {
            return Optional.of(KnownMisforecast.WITNESS_TEST_UNFINISHED);
        }
        // The plan of a system that follows a role changes even during a pause.
        boolean mayStayReleased = spec.policy() == SystemSpec.NoQuorumPolicy.STOP
                && (spec.supervision().fence().isPresent()
                        || spec.hasOwnAlive()
                        || hasOrderInPause
                        || spec.followsRole());
        return Optional.of(KnownMisforecast.LATE_CLAIM_IN_PAUSE)
                .filter(_ -> mayStayReleased && isPaused() && mayClaimLate(survivor, hasStore));
    }

    private boolean isPaused() {
        return cluster.hosts().stream()
                .filter(SimHost::isRunning)
                .flatMap(it -> cluster.proposer().inForce(it).stream())
                .anyMatch(it -> it.revision().isPaused());
    }

    /** A healthy owner asks a store in time. With a gateway, even a healthy owner may have to come second (W2). */
    private boolean mayClaimLate(SimHost survivor, boolean hasStore) {
        return !hasStore
                || hasOrderInPause
                || cluster.simConfig().systems().stream().anyMatch(survivor.health()::failsCheck)
                || cluster.holds().all().stream().noneMatch(it -> it.server().equals(survivor.id()));
    }
}
