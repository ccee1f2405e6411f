package flip.agent.control.command;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import flip.agent.api.CommandException;
import flip.agent.api.ElectionReport;
import flip.agent.api.ElectionReport.LockReport;
import flip.agent.api.StatusReport;
import flip.agent.config.edit.ConfigDifferences;
import flip.agent.runtime.ClusterAccess;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.command.Handover;
import flip.systems.command.RollingDrain;
import flip.systems.election.ElectionLimits;
import flip.systems.placement.Leadership;
import flip.systems.placement.Move;
import flip.systems.placement.Placement;
import flip.systems.reconciler.FormerOwner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Waits until the servers have carried out an agreed change. */
final class HandoverMonitor {
    /** Time between two reports of how many connections are left. The client prints a line for each. */
    private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(5);

    private final ClusterAccess cluster;
    private final Duration baseTimeout;

    /**
     * Makes the monitor.
     *
     * @param baseTimeout time for the servers to hear of a change, without that of their scripts
     */
    HandoverMonitor(ClusterAccess cluster, Duration baseTimeout) {
        this.cluster = cluster;
        this.baseTimeout = baseTimeout;
    }

    Duration timeout(Handover handover) {
        return baseTimeout.plus(handover.timeout());
    }

    /**
     * Refuses to take data from a server on which only their former settings work. No other server has those settings.
     */
    void requireCurrentSettings(Handover handover) {
        if (handover.document().revision().isPaused()) {
            return; // In a pause, new settings have not been tried yet.
        }
        Set<ServerId> outdated = cluster.outdated();
        for (Move move : handover.moves()) {
            if (move.isHandover() && outdated.contains(move.from().get(0))) {
                throw new CommandException(
                        CommandException.REFUSED,
                        ("%s could be left without an owner: %s still runs it with the old settings,"
                                        + " and %s has only the new ones. Correct the configuration first; `flip"
                                        + " status` on %2$s shows what has failed")
                                .formatted(
                                        move.datum(),
                                        move.from().get(0),
                                        move.to().get(0)));
            }
        }
    }

    /**
     * Waits until the data are held by their new owners.
     *
     * @param isPlanned whether the plan has the moves already. After a failback it has them only when the servers have
     *     ended their waits
     * @param progress gets a sentence on what is awaited
     * @return why the data have not arrived; empty if they have
     */
    Optional<String> awaitData(Handover ordered, boolean isPlanned, Consumer<String> progress) {
        // A failback asks the servers to try again, so it waits for what had failed, too.
        Handover handover = isPlanned ? ordered.withoutBrokenCopies() : ordered;
        Duration timeout = timeout(handover);
        String what = MoveText.of(handover.moves(), "to move", "to go").orElse("the servers");
        progress.accept("waiting up to %d s for %s".formatted(timeout.toSeconds(), what));
        return cluster.await(new Arrival(handover, isPlanned, false), baseTimeout)
                .or(() -> cluster.await(new Arrival(handover, true, true), handover.timeout()))
                .orElseGet(() -> End.failed("timed out after %d s waiting for %s".formatted(timeout.toSeconds(), what)))
                .failure();
    }

    /** End of a wait. The failure is empty after a success. */
    private record End(Optional<String> failure) {
        static final End SUCCESS = new End(Optional.empty());

        static End failed(String why) {
            return new End(Optional.of(why));
        }
    }

    /** Tells whether the data have arrived, or never will. */
    private final class Arrival implements Supplier<Optional<End>> {
        private final Handover handover;
        private final boolean isPlanned;

        /**
         * Whether the wait fails without a lease. At first it does not, because a lease may be missing for a moment.
         */
        private final boolean needsLease;

        /** The plan of a view is computed only once. */
        private OptionalLong checkedEpoch = OptionalLong.empty();

        Arrival(Handover handover, boolean isPlanned, boolean needsLease) {
            this.handover = handover;
            this.isPlanned = isPlanned;
            this.needsLease = needsLease;
        }

        @Override
        public Optional<End> get() {
            if (cluster.hasArrived(handover.moves())) {
                return Optional.of(End.SUCCESS);
            }
            return cluster.lastAgreed().flatMap(this::permanentFailure).map(End::failed);
        }

        private Optional<String> permanentFailure(Agreed now) {
            if (isPlanned && !checkedEpoch.equals(OptionalLong.of(now.view().epoch()))) {
                checkedEpoch = OptionalLong.of(now.view().epoch());
                Optional<String> failure = failure(handover, now);
                if (failure.isPresent()) {
                    return failure;
                }
            }
            return needsLease && !now.isLeased() ? Optional.of("this server has lost its quorum") : Optional.empty();
        }
    }

    private static Optional<String> failure(Handover handover, Agreed now) {
        if (now.clusterSpec().revision().isPaused()) {
            return Optional.of("flip was paused in the meantime");
        }
        Optional<Move> failed = handover.failed(now.view());
        if (failed.isPresent()) {
            return failed.map(it ->
                    it.to().get(0) + " has failed to acquire " + it.datum().datum());
        }
        return handover.diverted(now.clusterSpec(), now.view())
                .map(it -> it.datum().datum() + " no longer goes to "
                        + it.gainers().get(0));
    }

    /**
     * Waits until no server that is up acts on an earlier view.
     *
     * @param releaseTimeout extra time for releases that no new owner has waited for
     * @return a sentence that names the servers that still do; empty if there are none
     */
    Optional<String> awaitServers(long epoch, Duration releaseTimeout, Consumer<String> progress) {
        Duration timeout = baseTimeout.plus(releaseTimeout);
        AtomicReference<String> behind = new AtomicReference<>("");
        boolean done = cluster.awaitTrue(
                () -> {
                    String servers =
                            ConfigDifferences.sentence(Lists.transform(cluster.behind(epoch), ServerId::value));
                    behind.set(servers);
                    if (servers.isEmpty()) {
                        return true;
                    }
                    progress.accept("waiting up to %d s for %s".formatted(timeout.toSeconds(), servers));
                    return false;
                },
                timeout);
        return done ? Optional.empty() : Optional.of(behind + " may still be using the previous configuration");
    }

    /**
     * Waits until all data are held as the plan says. Returns why they are not; empty if they are.
     *
     * @param before view in which the command began. Data that had failed by then may never arrive, and do not count
     */
    Optional<String> awaitAll(View before, Duration acquireTimeout, Consumer<String> progress) {
        return awaitAll(cluster::hasArrived, before, acquireTimeout, progress)
                ? Optional.empty()
                : Optional.of("some addresses or jobs have not reached their new servers yet");
    }

    /** Like {@link #awaitAll}, but also waits for data that restart in place because their settings have changed. */
    Optional<String> awaitAllAsConfigured(View before, Duration acquireTimeout, Consumer<String> progress) {
        return awaitAll(cluster::hasArrivedAsConfigured, before, acquireTimeout, progress)
                ? Optional.empty()
                : Optional.of("some addresses or jobs have not reached their new servers or restarted yet");
    }

    private boolean awaitAll(
            Predicate<List<Move>> arrival, View before, Duration acquireTimeout, Consumer<String> progress) {
        Duration timeout = baseTimeout.plus(acquireTimeout);
        progress.accept("waiting up to %d s for earlier moves".formatted(timeout.toSeconds()));
        Predicate<Agreed> haveArrived = now -> arrival.test(Move.ofAll(now.clusterSpec(), now.view()).stream()
                .filter(it -> !Handover.hasFailedSomewhere(it, now.clusterSpec(), before))
                .toList());
        return awaitAgreed(haveArrived, timeout);
    }

    /**
     * Waits until a drained server has finished the connections of the addresses that it has given up, or has reset
     * those that were left at the time limit.
     *
     * @param sinceMove for each system, the time since its last address began to move, if that is known
     * @param onLimit gets the time limit of each system that has reached it. A former owner does not tell the others
     *     why it has ended, so this goes by the time
     * @return why the drain has not succeeded after all; empty if it has
     */
    Optional<String> awaitConnections(
            String server,
            ClusterSpec document,
            Map<String, Stopwatch> sinceMove,
            Consumer<String> progress,
            Consumer<Duration> onLimit) {
        Duration linger = document.longestLinger();
        if (linger.isZero()) {
            return Optional.empty();
        }
        Set<DatumName> addresses = new TreeSet<>();
        Stopwatch watch = Stopwatch.createStarted();
        // The first count takes a moment, and most often finds nothing to wait for.
        cluster.awaitTrue(() -> lingeringOn(server).stream().allMatch(it -> it.connections() > 0), PROGRESS_PERIOD);
        List<FormerOwner> now = lingeringOn(server);
        while (!now.isEmpty()) {
            String connections = StatusReport.connections(
                    now.stream().mapToLong(FormerOwner::connections).sum());
            if (watch.elapsed().compareTo(linger.plus(baseTimeout)) > 0) {
                return Optional.of(server + " is still finishing " + connections);
            }
            now.forEach(it -> addresses.add(it.name()));
            progress.accept("waiting up to %d s while %s finishes %s"
                    .formatted(Math.max(1, linger.toSeconds() - watch.elapsed().toSeconds()), server, connections));
            Set<String> systems = systemsOf(now);
            cluster.awaitTrue(() -> !systemsOf(lingeringOn(server)).containsAll(systems), PROGRESS_PERIOD);
            now = lingeringOn(server);
            for (String ended : Sets.difference(systems, systemsOf(now))) {
                Stopwatch lingered = sinceMove.get(ended);
                SystemSpec spec = document.systems().get(ended);
                if (lingered != null
                        && spec != null
                        && spec.lingers()
                        && lingered.elapsed().compareTo(spec.supervision().linger()) >= 0) {
                    onLimit.accept(spec.supervision().linger());
                }
            }
        }
        return addresses.isEmpty() ? Optional.empty() : whyNotDrained(server, addresses);
    }

    private static Set<String> systemsOf(List<FormerOwner> lingering) {
        return lingering.stream().map(it -> it.name().system()).collect(Collectors.toSet());
    }

    List<FormerOwner> lingeringOn(String server) {
        return cluster.lingering().stream()
                .filter(it -> it.server().value().equals(server))
                .toList();
    }

    /** The lingering also ends if the drain is cancelled, or if the new owner or this server fails. */
    private Optional<String> whyNotDrained(String server, Set<DatumName> addresses) {
        Optional<Agreed> agreed = cluster.await(() -> cluster.lastAgreed().filter(Agreed::isLeased), baseTimeout);
        if (agreed.isEmpty()) {
            return Optional.of("this server has lost its quorum");
        }
        for (Move move : Move.ofAll(agreed.get().clusterSpec(), agreed.get().view())) {
            if (addresses.contains(move.datum()) && move.to().isEmpty()) {
                return Optional.of(move.datum().datum() + " has lost its new owner, and is on no server now");
            } else if (addresses.contains(move.datum()) && move.to().contains(new ServerId(server))) {
                return Optional.of(move.datum().datum() + " has come back to " + server);
            }
        }
        return Optional.empty();
    }

    /**
     * Waits until a drained server has no lock. Only that server knows the grace of a leader, so the longest counts.
     *
     * @return why a lock may still be there; empty if none is
     */
    Optional<String> awaitResignations(String server, Supplier<ElectionReport> elections, Consumer<String> progress) {
        List<LockReport> locks = elections.get().locksOn(server);
        if (locks.isEmpty()) {
            return Optional.empty();
        }
        Duration lastPermit = locks.stream().map(HandoverMonitor::lockDelay).reduce(Duration.ZERO, Comparators::max);
        Duration timeout = baseTimeout.plus(ElectionLimits.MAX_GRACE).plus(lastPermit);
        progress.accept("waiting for %s to stop: at most the grace period, and then %d s"
                .formatted(ElectionReport.leaders(locks), lastPermit.toSeconds() + 1));
        return cluster.await(() -> endOfResignations(server, elections.get()), timeout)
                .orElseGet(
                        () -> End.failed("it still holds an election lock after %d s".formatted(timeout.toSeconds())))
                .failure();
    }

    private Optional<End> endOfResignations(String server, ElectionReport elections) {
        // A server that is not up has an empty table, which proves nothing.
        if (elections.coordinator().isEmpty() || elections.lacksQuorum()) {
            return Optional.of(End.failed("its leaders may still be running: this server has lost its quorum, or its"
                    + " agent is stopping"));
        }
        if (elections.locksOn(server).isEmpty()) {
            return Optional.of(End.SUCCESS);
        }
        return cluster.lastAgreed()
                .filter(it -> RollingDrain.isCancelled(it.clusterSpec(), server))
                .map(it -> End.failed("the drain ended before its leaders had stopped"));
    }

    private static Duration lockDelay(LockReport lock) {
        return ElectionLimits.lockDelay(Duration.ofMillis(lock.ttlMs()));
    }

    /**
     * Waits until the data that have lost their leader belong to the next one. Returns a sentence about the first
     * system that has no owner. The lock of a removed server is free only after its ttl.
     */
    Optional<String> awaitLeaders(Handover handover, ElectionReport elections, Consumer<String> progress) {
        Set<ServerId> servers = handover.document().configuration().roster().ids();
        Stopwatch watch = Stopwatch.createStarted();
        for (SystemSpec spec : handover.leaderless()) {
            String path = spec.supervision().ownership().follow().orElseThrow();
            Duration timeout = baseTimeout.plus(elections
                    .lock(path)
                    .filter(it -> !servers.contains(new ServerId(it.server())))
                    .map(HandoverMonitor::lockDelay)
                    .orElse(Duration.ZERO));
            progress.accept("waiting up to %d s for the next leader of %s".formatted(timeout.toSeconds(), path));
            // The data leave a drained server a moment after its lock.
            Set<ServerId> formerOwners = handover.moves().stream()
                    .filter(it -> it.unassigns(spec))
                    .flatMap(it -> it.from().stream())
                    .collect(Collectors.toSet());
            Predicate<Agreed> isPlaced = it -> Placement.of(spec, it.view()).values().stream()
                    .noneMatch(owners -> owners.isEmpty() || formerOwners.containsAll(owners));
            if (!awaitAgreed(isPlaced, timeout.minus(watch.elapsed()))) {
                boolean isStarting = cluster.lastAgreed()
                        .filter(it -> Leadership.isStarting(spec, it.view()))
                        .isPresent();
                return Optional.of("system " + spec.name() + " has no owner, because "
                        + (isStarting
                                ? "the new leader of " + path + " has not passed its checks yet"
                                : path + " has no leader on a healthy server"));
            }
        }
        return Optional.empty();
    }

    private boolean awaitAgreed(Predicate<Agreed> wanted, Duration timeout) {
        return cluster.await(() -> cluster.lastAgreed().filter(wanted), timeout).isPresent();
    }
}
