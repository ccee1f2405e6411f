package flip.lab.sim;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Multimaps;
import com.google.common.primitives.Longs;
import flip.lab.check.Availability;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds out for each path of the elections whether it has a leader, and whether it could have one (I21). */
final class PathObserver {
    /** The wait after a recovery, as docs/guides/elections.md promises it. */
    private static final Duration MAX_TTL = Duration.ofMinutes(2);

    private final Cluster cluster;
    private final Simulation simulation;
    private final QuorumObserver quorum;
    private final Optional<SimElections> elections;
    private final Map<String, SimProgram.Entry> leaders = new TreeMap<>();

    private long electorPausedAt = Disturbances.NEVER;
    private Duration longestPermit = Duration.ZERO;

    /** Moment at which the longest permit last got shorter. An outage from before is not held to the new bound. */
    private long shortenedAt = Disturbances.NEVER;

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
        Duration agreed = agreedLongestPermit();
        shortenedAt = agreed.compareTo(longestPermit) < 0 ? now : shortenedAt;
        longestPermit = agreed;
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
            List<SimHost> quorate =
                    able.stream().filter(it -> quorum.excuse(it).isEmpty()).toList();
            long matureAt = quorate.stream()
                            .mapToLong(SimHost::startedAtNanos)
                            .min()
                            .orElse(Disturbances.NEVER)
                    + quorum.document().configuration().timing().mature().toNanos();
            observations.put(
                    path,
                    new Availability.Observation(
                            leader.isPresent(),
                            !able.isEmpty(),
                            Duration.ofNanos(Longs.max(
                                    disturbedUntil,
                                    all.disturbedAtNanos(path),
                                    electorPausedAt,
                                    matureAt,
                                    shortenedAt)),
                            bound.plus(successorDelay(longestPermit)),
                            quorum.excuse(able)
                                    .or(() -> quorum.failingReleaseExcuse(quorate))
                                    .or(() -> quorum.blockage(cluster.servers()))));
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
                && quorum.document().revision().orders().stream()
                        .noneMatch(it -> it.isWholeDrain()
                                && it.server().equals(host.id().value()));
    }

    private Duration agreedLongestPermit() {
        View view = cluster.checks().chosenViews().highest().orElse(View.NONE);
        ClusterSpec document = quorum.document();
        return view.isRecovered() && document.revision().formerPermits().clusterId() != view.clusterId()
                ? MAX_TTL
                : document.longestPermit();
    }

    /** Leader that a system follows, at the last observation. */
    Optional<SimProgram.Entry> leaderOf(SystemSpec spec) {
        return spec.supervision().ownership().follow().map(leaders::get);
    }

    /** Returns whether a leader has to resume its lock on a restarted agent, while the simulator pauses an elector. */
    boolean isResumeDelayed(SimProgram.Entry leader) {
        return leader.isResuming() && electorPausedAt == simulation.nowNanos();
    }

    /** Longest permit that the cluster had to reckon with, at the last observation. */
    Duration longestPermit() {
        return longestPermit;
    }
}
