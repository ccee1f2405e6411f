package flip.agent.control;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.api.CommandException;
import flip.agent.config.ConfigDifferences;
import flip.agent.runtime.ClusterAccess;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.ServerId;
import flip.systems.Handover;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Move;
import flip.systems.placement.Placement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Waits until the servers have carried out an agreed change. */
final class HandoverMonitor {
    private static final Duration POLL_PERIOD = Duration.ofMillis(20);

    /** Time between two looks at the other servers. Each costs as much as {@code flip status}. */
    private static final Duration STATUS_PERIOD = Duration.ofMillis(100);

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

    /** Refuses to take data from a server on which only their former settings work. No other server has those. */
    void requireCurrentSettings(List<Move> moves) {
        Set<ServerId> outdated = cluster.outdated();
        for (Move move : moves) {
            if (move.isHandover() && outdated.contains(move.from().get(0))) {
                throw new CommandException(
                        CommandException.REFUSED,
                        ("%s could end up on no server: %s still runs on former settings, and %s has only the new ones."
                                        + " Correct the configuration first; `flip status` on %2$s says what has failed")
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
     * @param progress is told again and again what the wait is for
     * @return why the data have not arrived; empty if they have
     */
    Optional<String> awaitData(Handover handover, boolean isPlanned, Consumer<String> progress) {
        Stopwatch watch = Stopwatch.createStarted();
        Duration timeout = timeout(handover);
        String what = MoveText.of(handover.moves(), handover.document(), "to move", "to go")
                .orElse("the servers");
        long checkedEpoch = -1;
        while (!cluster.hasArrived(handover.moves())) {
            Optional<Agreed> now = cluster.agreed();
            boolean isLate = watch.elapsed().compareTo(baseTimeout) > 0;
            if (now.isPresent() && (isPlanned || isLate) && now.get().view().epoch() != checkedEpoch) {
                checkedEpoch = now.get().view().epoch();
                Optional<String> failure = failure(handover, now.get());
                if (failure.isPresent()) {
                    return failure;
                }
            }
            if (isLate && now.isPresent() && !now.get().isLeased()) {
                return Optional.of("this server has lost its quorum");
            }
            if (watch.elapsed().compareTo(timeout) > 0) {
                return Optional.of("%d s were not enough for %s".formatted(timeout.toSeconds(), what));
            }
            progress.accept("waiting up to %d s for %s".formatted(timeout.toSeconds(), what));
            Uninterruptibles.sleepUninterruptibly(isLate ? STATUS_PERIOD : POLL_PERIOD);
        }
        return Optional.empty();
    }

    private static Optional<String> failure(Handover handover, Agreed now) {
        if (now.clusterSpec().revision().isPaused()) {
            return Optional.of("flip was paused meanwhile");
        }
        Optional<Move> failed = handover.failed(now.view());
        if (failed.isPresent()) {
            return failed.map(it ->
                    it.to().get(0) + " has failed to acquire " + it.datum().datum());
        }
        return handover.diverted(now.clusterSpec(), now.view())
                .map(it -> it.datum().datum() + " no longer goes to " + it.to().get(0));
    }

    /**
     * Waits until no server that is up acts on an earlier view.
     *
     * @param releaseTimeout extra time for releases that no new owner has waited for
     * @return who still does; empty if nobody
     */
    Optional<String> awaitServers(long epoch, Duration releaseTimeout, Consumer<String> progress) {
        Stopwatch watch = Stopwatch.createStarted();
        Duration timeout = baseTimeout.plus(releaseTimeout);
        while (true) {
            String behind = ConfigDifferences.sentence(Lists.transform(cluster.behind(epoch), ServerId::value));
            if (behind.isEmpty()) {
                return Optional.empty();
            }
            if (watch.elapsed().compareTo(timeout) > 0) {
                return Optional.of(behind + " may still act on the former configuration");
            }
            progress.accept("waiting up to %d s for %s".formatted(timeout.toSeconds(), behind));
            Uninterruptibles.sleepUninterruptibly(STATUS_PERIOD);
        }
    }

    /** Waits until all data are held as the plan says. Returns why they are not; empty if they are. */
    Optional<String> awaitAll(Duration acquireTimeout, Consumer<String> progress) {
        Stopwatch watch = Stopwatch.createStarted();
        Duration timeout = baseTimeout.plus(acquireTimeout);
        while (cluster.agreed()
                .filter(it -> cluster.hasArrived(Move.ofAll(it.clusterSpec(), it.view())))
                .isEmpty()) {
            if (watch.elapsed().compareTo(timeout) > 0) {
                return Optional.of("not everything has arrived yet");
            }
            progress.accept("waiting up to %d s for earlier moves".formatted(timeout.toSeconds()));
            Uninterruptibles.sleepUninterruptibly(STATUS_PERIOD);
        }
        return Optional.empty();
    }

    /** Waits until the data that have lost their leader belong to the next one. Returns those that do not. */
    Optional<String> awaitLeaders(Handover handover, Consumer<String> progress) {
        Stopwatch watch = Stopwatch.createStarted();
        for (SystemSpec spec : handover.leaderless()) {
            String path = spec.supervision().follow().orElseThrow();
            while (cluster.agreed()
                    .filter(it ->
                            Placement.of(spec, it.view()).values().stream().noneMatch(List::isEmpty))
                    .isEmpty()) {
                if (watch.elapsed().compareTo(baseTimeout) > 0) {
                    return Optional.of("system %s is on no server, because %s has no leader on a fit one"
                            .formatted(spec.name(), path));
                }
                progress.accept(
                        "waiting up to %d s for the next leader of %s".formatted(baseTimeout.toSeconds(), path));
                Uninterruptibles.sleepUninterruptibly(STATUS_PERIOD);
            }
        }
        return Optional.empty();
    }
}
