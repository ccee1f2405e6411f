package flip.lab.sim;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import flip.lab.check.Hold;
import flip.lab.check.Violation;
import flip.membership.Notice;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.failover.Delay;
import flip.systems.failover.Downtime;
import flip.systems.failover.FailoverRecord;
import flip.systems.failover.Stage;
import flip.systems.placement.MoveCause;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The checker of what flip says about the past (I28). It compares the agents' records with the simulated world:
 *
 * <ul>
 *   <li>A downtime that is given as an upper bound is at least as long as the real outage.
 *   <li>If too few voters were running for most of a long outage, the record blames the quorum.
 *   <li>A server that is said to be down for some time has not been dead for longer, unless the status says "at least".
 * </ul>
 */
final class DowntimeMonitor implements SimHost.Listener {
    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(100);

    /** Spans, which are L + g, without a quorum after which that must be the explanation. */
    private static final int QUORUM_SPANS = 10;

    /**
     * A time in which no server served a datum.
     *
     * @param quorumlessBefore the value of {@link #quorumless} at its start
     */
    private record Outage(Duration start, Duration quorumlessBefore, Optional<Duration> end) {}

    private final Cluster cluster;

    /** The latest outage of each datum that has ever been served. */
    private final Map<DatumName, Outage> outages = new TreeMap<>();

    private final Map<DatumName, Set<ServerId>> servedBy = new TreeMap<>();

    /** When each server first recorded each of its open failovers. */
    private final Table<ServerId, Long, Duration> openedAt = TreeBasedTable.create();

    /** Since when a server has held a datum whose service is dead there. */
    private final Table<DatumName, ServerId, Duration> deadSince = TreeBasedTable.create();

    /** That moment for the owner that gave the datum up last, if its service was still dead then. */
    private final Map<DatumName, Duration> deadBeforeOutage = new TreeMap<>();

    private final Map<ServerId, Duration> stoppedAt = new TreeMap<>();

    /** Total time for which too few voters were running, even with the witness. */
    private Duration quorumless = Duration.ZERO;

    private boolean isJudging = true;

    DowntimeMonitor(Cluster cluster) {
        this.cluster = cluster;
        cluster.holds().onServiceChange(this::serviceChanged);
        cluster.holds().all().forEach(it -> serviceChanged(it.datum()));
        cluster.hosts().forEach(it -> it.listen(this));
        cluster.simulation().after(0, this::sample);
    }

    void stopJudging() {
        isJudging = false;
    }

    private void sample() {
        if (!isJudging) {
            return;
        }
        if (lacksQuorum(cluster.checks().chosenViews().highest().orElse(View.NONE))) {
            quorumless = quorumless.plus(SAMPLE_PERIOD);
        }
        servedBy.forEach((datum, servers) -> servers.forEach(server -> {
            if (isServiceDead(server, datum)) {
                deadSince.row(datum).putIfAbsent(server, cluster.elapsed());
            } else {
                deadSince.remove(datum, server);
            }
        }));
        cluster.simulation().after(SAMPLE_PERIOD.toNanos(), this::sample);
    }

    private boolean isServiceDead(ServerId server, DatumName datum) {
        SimHost host = cluster.host(server);
        Optional<SystemSpec> spec = host.node().map(it -> it.plan().systems().get(datum.system()));
        return spec.filter(host.health()::isOutOfService).isPresent();
    }

    private boolean lacksQuorum(View view) {
        List<ServerId> running = view.voters().stream()
                .filter(it -> cluster.host(it).isRunning())
                .toList();
        boolean hasWitness = !cluster.simConfig().witness().equals(Witness.NONE);
        return running.size() < view.quorum()
                && (!hasWitness
                        || (!cluster.witness().isClaimed(view)
                                && running.stream().noneMatch(cluster.witness()::isReachedBy)));
    }

    private void serviceChanged(DatumName datum) {
        Set<ServerId> serving = new TreeSet<>();
        cluster.holds().of(datum).stream().filter(Hold::isServing).forEach(it -> serving.add(it.server()));
        Set<ServerId> before = servedBy.getOrDefault(datum, ImmutableSet.of());
        servedBy.put(datum, serving);
        if (serving.isEmpty() && !before.isEmpty()) {
            outages.put(datum, new Outage(cluster.elapsed(), quorumless, Optional.empty()));
            deadBeforeOutage.compute(
                    datum, (key, old) -> deadSince.get(datum, before.iterator().next()));
        } else if (!serving.isEmpty() && before.isEmpty()) {
            outages.computeIfPresent(
                    datum, (key, it) -> new Outage(it.start(), it.quorumlessBefore(), Optional.of(cluster.elapsed())));
        }
        deadSince.row(datum).keySet().retainAll(serving);
    }

    /** Judges a failover that a server has just recorded. */
    void recorded(SimHost host, FailoverRecord failover) {
        Duration opened = openedAt.row(host.id()).computeIfAbsent(failover.id(), it -> cluster.elapsed());
        if (failover.state() != FailoverRecord.State.OPEN) {
            openedAt.remove(host.id(), failover.id());
        }
        if (!isJudging || failover.downtime().isEmpty()) {
            return;
        }
        for (String id : failover.data()) {
            DatumName datum = new DatumName(failover.system().name(), id);
            Outage outage = outages.get(datum);
            // A former owner with "freeze" may serve until after the takeover, and then the latest outage is an old
            // one.
            if (outage != null && outage.end().orElse(cluster.elapsed()).compareTo(opened) >= 0) {
                requireBound(host, failover, datum, outage);
                requireQuorumBlamed(host, failover, datum, outage);
            }
        }
    }

    private void requireBound(SimHost host, FailoverRecord failover, DatumName datum, Outage outage) {
        Downtime downtime = failover.downtime().orElseThrow();
        boolean countsService = failover.cause() == MoveCause.UNHEALTHY
                && failover.steps().stream().anyMatch(it -> it.stage() == Stage.LAST_SERVED);
        Duration start = countsService ? deadBeforeOutage.getOrDefault(datum, outage.start()) : outage.start();
        Duration real = outage.end().orElse(cluster.elapsed()).minus(start);
        // The figure comes from the clock of this server or of the new owner, which may have stood still unnoticed.
        Duration unnoticed = Stream.concat(
                        Stream.of(host), failover.to().stream().map(cluster::host))
                .map(it -> it.sleptUnnoticedSince(start))
                .max(Duration::compareTo)
                .orElseThrow();
        if (downtime.isUpperBound() && isTooShort(downtime.length().plus(unnoticed), real)) {
            throw new Violation(
                    "I28",
                    "%s says that %s was away for up to %d ms in failover %d (%s), but it was away for %d ms"
                            .formatted(
                                    host.id(),
                                    datum,
                                    downtime.length().toMillis(),
                                    failover.id(),
                                    failover.cause(),
                                    real.toMillis()));
        }
    }

    private void requireQuorumBlamed(SimHost host, FailoverRecord failover, DatumName datum, Outage outage) {
        Duration lacked = quorumless.minus(outage.quorumlessBefore());
        // A server that did not run all the time may not have noticed.
        boolean wasWatching = host.resumedAtNanos() < outage.start().toNanos();
        if (wasWatching
                && failover.delay() != Delay.QUORUM
                && lacked.compareTo(cluster.longestBinding().multipliedBy(QUORUM_SPANS)) > 0
                && lacked.multipliedBy(4)
                                .compareTo(failover.downtime()
                                        .orElseThrow()
                                        .length()
                                        .multipliedBy(3))
                        > 0) {
            throw new Violation(
                    "I28",
                    "%s blames %s for the outage of %s in failover %d, but there was no quorum for %d ms"
                            .formatted(host.id(), failover.delay(), datum, failover.id(), lacked.toMillis()));
        }
    }

    @Override
    public void noticed(SimHost host, List<Notice> notices) {
        // The clock of an agent stands still while its host is suspended.
        if (isJudging && host.slept().isZero() && notices.stream().anyMatch(Notice.Installed.class::isInstance)) {
            host.status().orElseThrow().servers().forEach((id, server) -> requireDownFor(host, id, server));
        }
    }

    private void requireDownFor(SimHost host, ServerId id, NodeStatus.ServerStatus server) {
        Duration stopped = stoppedAt.get(id);
        if (server.state() != NodeStatus.AgreedState.DOWN
                || !server.sinceExact()
                || stopped == null
                || cluster.host(id).isRunning()) {
            return;
        }
        Duration dead = cluster.elapsed().minus(stopped);
        if (isTooShort(server.since(), dead)) {
            throw new Violation(
                    "I28",
                    "%s says that %s has been down for %d ms, but it has been dead for %d ms"
                            .formatted(host.id(), id, server.since().toMillis(), dead.toMillis()));
        }
    }

    /** Allows for the drift of the agent's clock. */
    private static boolean isTooShort(Duration said, Duration real) {
        return said.toNanos() < real.toNanos() * (1 - Clock.MAX_DRIFT);
    }

    @Override
    public void stepped(SimHost host) {}

    @Override
    public void stopped(SimHost host) {
        stoppedAt.put(host.id(), cluster.elapsed());
    }

    @Override
    public void crashed(SimHost host) {}
}
