package flip.lab.sim;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Multimaps;
import com.google.common.primitives.Longs;
import flip.lab.check.Availability;
import flip.lab.check.KnownOutage;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.Constraint;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds out for each path of the elections whether it has a leader, and whether it could have one (I21). */
final class PathObserver {

    private static final Duration MAX_TTL = Duration.ofMinutes(2);

    private final Cluster cluster;
    private final Simulation simulation;
    private final QuorumObserver quorum;
    private final Optional<SimElections> elections;
    private final Map<String, SimProgram.Entry> leaders = new TreeMap<>();

    /** Moment at which each server last lacked a quorum, or had a fault. */
    private final Map<ServerId, Long> troubledAt = new TreeMap<>();

    /** Moment at which the situation of {@link KnownOutage#ALL_AGENTS_RESTART} ends. */
    private long restartEndsAt = Disturbances.NEVER;

    private long electorPausedAt = Disturbances.NEVER;
    private long excusedAt;
    private long electedAt = Disturbances.NEVER;
    private long ttlUnknownAt = Disturbances.NEVER;
    private long leaderCount;

    /** Whether a server was removed, or went missing before its elector had written a file. */
    private boolean hasUnknownPast;

    PathObserver(Cluster cluster, QuorumObserver quorum, Optional<SimElections> elections) {
        this.cluster = cluster;
        this.quorum = quorum;
        this.elections = elections;
        simulation = cluster.simulation();
    }

    /** Returns the state of each path with a candidate. */
    Map<String, Availability.Observation> observe(long disturbedUntil, Duration bound) {
        return elections.map(it -> observe(it, disturbedUntil, bound)).orElse(ImmutableMap.of());
    }

    private Map<String, Availability.Observation> observe(SimElections all, long disturbedUntil, Duration bound) {
        long now = simulation.nowNanos();
        if (cluster.hosts().stream().flatMap(it -> all.elector(it).stream()).anyMatch(SimElector::isPausedAlone)) {
            electorPausedAt = now;
        }
        Optional<KnownOutage> restart =
                Optional.of(KnownOutage.ALL_AGENTS_RESTART).filter(it -> hasRestarted(all, bound));
        excusedAt = restart.isPresent() ? now : excusedAt;
        Map<String, Collection<SimProgram.Entry>> byPath =
                Multimaps.index(all.candidates(), SimProgram.Entry::path).asMap();
        leaders.clear();
        Map<String, Availability.Observation> observations = new TreeMap<>();
        byPath.forEach((path, candidates) -> {
            Optional<SimProgram.Entry> leader = candidates.stream()
                    .filter(it -> it.isSelected() && !it.program().isPaused())
                    .findFirst();
            leader.ifPresent(it -> leaders.put(path, it));
            List<SimHost> able = candidates.stream()
                    .map(SimProgram.Entry::program)
                    .filter(it -> !it.isPaused())
                    .map(SimProgram::host)
                    .filter(this::couldLead)
                    .toList();
            long matureAt = able.stream()
                            .filter(it -> quorum.excuse(it).isEmpty())
                            .mapToLong(SimHost::startedAtNanos)
                            .min()
                            .orElse(Disturbances.NEVER)
                    + quorum.document().configuration().timing().mature().toNanos();
            observations.put(
                    path,
                    new Availability.Observation(
                            leader.isPresent(),
                            !able.isEmpty(),
                            Duration.ofNanos(
                                    Longs.max(disturbedUntil, all.disturbedAtNanos(path), electorPausedAt, matureAt)),
                            bound.plus(successorDelay(all.longestTtl())),
                            quorum.excuse(able)
                                    .or(() -> quorum.blockage(cluster.servers()))
                                    .or(() -> restart)));
        });
        return observations;
    }

    /** The wait for a leader that has vanished, as docs/guides/elections.md promises it. */
    static Duration successorDelay(Duration ttl) {
        return ttl.multipliedBy(102).dividedBy(100).plusMillis(500);
    }

    private boolean couldLead(SimHost host) {
        return host.works()
                && quorum.isListed(host)
                && quorum.document().revision().constraints().stream()
                        .noneMatch(it -> it.kind() == Constraint.Kind.DRAIN
                                && it.server().equals(host.id().value()));
    }

    /** Returns whether all voters have lately been in trouble together, while a server or its disk was missing. */
    private boolean hasRestarted(SimElections all, Duration bound) {
        long now = simulation.nowNanos();
        boolean isAnyMissing = false;
        for (SimHost host : cluster.hosts()) {
            boolean isMissing = quorum.excuse(host).isPresent();
            troubledAt.merge(host.id(), isMissing ? now : host.disturbedAtNanos(), Math::max);
            isAnyMissing |= isMissing;
            hasUnknownPast |= !quorum.isListed(host)
                    || (quorum.isFormed() && all.savedTtl(host).isEmpty() && isMissing);
        }
        long steadySince = quorum.document().configuration().roster().voters().stream()
                .mapToLong(it -> troubledAt.getOrDefault(it, now))
                .min()
                .orElseThrow();
        if (cluster.checks().oneLeader().count() > leaderCount) {
            leaderCount = cluster.checks().oneLeader().count();
            electedAt = now;
        }
        long recovery =
                bound.plus(quorum.document().configuration().timing().mature()).toNanos();
        boolean isTtlUnknown = quorum.isFormed() && (isAnyMissing || hasUnknownPast || all.hasLostFile());
        ttlUnknownAt = isTtlUnknown ? now : ttlUnknownAt;
        // The wait is over when somebody has been elected after the trouble, or when all servers are back.
        if (electedAt > steadySince + cluster.longestBinding().toNanos() || now - ttlUnknownAt > recovery) {
            restartEndsAt = Disturbances.NEVER;
        } else if (isTtlUnknown && now - steadySince < recovery) {
            restartEndsAt = now + successorDelay(MAX_TTL).toNanos();
        }
        return now < restartEndsAt;
    }

    /** Leader that a system follows, at the last observation. */
    Optional<SimProgram.Entry> leaderOf(SystemSpec spec) {
        return spec.supervision().follow().map(leaders::get);
    }

    /** Time since the last moment of {@link KnownOutage#ALL_AGENTS_RESTART}. */
    Duration sinceRestart() {
        return Duration.ofNanos(simulation.nowNanos() - excusedAt);
    }
}
