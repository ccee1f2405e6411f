package flip.systems.election;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * One server's part in the leader elections that flip offers to other programs. Like the node, it is a state machine
 * without a clock or I/O: it takes {@link ElectionEvent}s, and acts through an {@link ElectionWorld}. It is not
 * thread-safe, and the agent runs it on the thread {@code flip-elect}.
 *
 * <p>A program leads a path while it has two things. The <em>lock</em> says that no other candidate has the path. It is
 * granted by the {@link Coordinator}, which runs on one server of the cluster, and is kept in {@link LocalLocks}. The
 * <em>permit</em> says that the program's server is still part of the cluster. {@link Sessions} issues one only while
 * this server has a lease, and it lasts for the candidate's ttl.
 *
 * <p>The permit exists because a lock cannot be taken back from a server that is cut off. Such a server loses its lease
 * and issues no more permits, so its leaders have stopped one ttl after it is declared down. That view begins a new
 * {@link Term}, whose coordinator learns of the lost server's locks from the {@link LockTable}s of the others, and
 * reserves them for that long before it grants them again (E1). A leader that reconnects in time, for example after a
 * restart of its agent, resumes its lock.
 *
 * <p>Elections only read the node's state, so no failover ever waits for them (E4). The full rules and the invariants
 * E1 to E4 are in docs/internals/elections.md.
 */
public final class Elector {
    /**
     * Delay between the start of a term and this server's report. It lets the failover of addresses go first, and gives
     * the coordinator time to learn of the view.
     */
    private static final Duration REPORT_DELAY = Duration.ofMillis(100);

    private final ServerId self;
    private final ElectionWorld world;
    private final long maxGrantsPerEpoch;
    private final Transport transport;
    private final LocalLocks locks;
    private final Sessions sessions;
    private final LockTable table;

    /** Moment at which a coordinator on this server last asked the leader of a path to resign. */
    private final Map<String, Moment> askedToResignAt = new TreeMap<>();

    private NodeState node = NodeState.NONE;
    private Term term = Term.NONE;
    private Moment reportAt = Moment.FOREVER;
    private boolean hasAskedToComeUp;

    /** Set from {@link #assumeNoEarlierPermits} until a coordinator may grant a lock. */
    private boolean isBeforeFirstGrant;

    private Optional<OwnCoordinator> own = Optional.empty();
    private ImmutableSortedSet<String> followedLocks = ImmutableSortedSet.of();

    /** The coordinator on this server, with the channels to and from it, which need no network. */
    private record OwnCoordinator(Coordinator coordinator, Channel inbound, Channel outbound) {}

    /** Makes the elector of a process. */
    public Elector(ServerId self, ElectionWorld world) {
        this(self, world, ElectionLimits.TOKENS_PER_EPOCH - 1);
    }

    /** Makes an elector whose tokens run out sooner, for tests. */
    public Elector(ServerId self, ElectionWorld world, long maxGrantsPerEpoch) {
        this.self = self;
        this.world = world;
        this.maxGrantsPerEpoch = maxGrantsPerEpoch;
        transport = new Transport(self, world);
        locks = new LocalLocks(self, world);
        sessions = new Sessions(locks, world);
        table = new LockTable(self);
    }

    /**
     * Skips the wait of a new cluster for unknown permits. A path could then have two leaders (E1), unless the caller
     * knows that no program has a permit, so this is only for development and tests. Call it before the first event.
     */
    public void assumeNoEarlierPermits() {
        isBeforeFirstGrant = true;
    }

    /** Takes one event. The moment is read from a monotonic clock, after the event has come. */
    public void step(Moment now, ElectionEvent event) {
        handle(now, event);
        do {
            own.ifPresent(it -> coordinate(now, it));
            sessions.removeDenied(now);
            locks.freeOrphans(now);
        } while (own.isPresent() && !own.get().inbound().isEmpty());
        transport.flush(now);
        publishFollowedLocks();
        boolean asksToComeUp = locks.isResuming() && !node.mature();
        if (asksToComeUp && !hasAskedToComeUp) {
            world.leaderReturned();
        }
        hasAskedToComeUp = asksToComeUp;
    }

    private void handle(Moment now, ElectionEvent event) {
        switch (event) {
            case ElectionEvent.Requested line -> sessions.requested(now, line.connection(), line.request(), maxRefs());
            case ElectionEvent.NodeAnswered answer -> {
                nodeChanged(now, answer.state());
                sessions.nodeAnswered(now, node);
            }
            case ElectionEvent.NodeChanged change -> nodeChanged(now, change.state());
            case ElectionEvent.Received received -> receive(now, received.packet());
            case ElectionEvent.Connected connected -> sessions.connected(connected.connection(), connected.peer());
            case ElectionEvent.Disconnected gone -> sessions.disconnected(now, gone.connection());
            case ElectionEvent.Exited exit -> locks.exited(now, exit.connection());
            case ElectionEvent.Ticked _ -> tick(now);
        }
    }

    private void nodeChanged(Moment now, NodeState next) {
        NodeState former = node;
        node = next;
        boolean sameIncarnation = next.incarnation().equals(former.incarnation());
        if (!sameIncarnation || !next.view().equals(former.view())) {
            Term nextTerm = next.isUp(self) ? Term.of(next.view()) : Term.NONE;
            if (!nextTerm.equals(term)) {
                startTerm(now, nextTerm);
            }
        }
        if (former.isUp(self) && !(sameIncarnation && next.isUp(self))) {
            // The locks end with the incarnation, because the coordinator may give them to others once their permits
            // have expired. A leader has to reconnect and resume its lock before it gets another permit (E1).
            sessions.closeAll(now, EndReason.NOT_UP);
            locks.endIncarnation();
        }
        if (!next.maxTtl(self).equals(locks.maxTtl())) {
            sessions.setMaxTtl(now, next.maxTtl(self));
        }
        locks.nodeChanged(now, next);
    }

    private void startTerm(Moment now, Term next) {
        term = next;
        transport.startTerm(next);
        locks.endTerm();
        table.startTerm(now, next);
        reportAt = next.coordinator().isPresent() ? now.plus(REPORT_DELAY) : Moment.FOREVER;
        own = next.coordinator().filter(self::equals).map(it -> newCoordinator(now));
    }

    private OwnCoordinator newCoordinator(Moment now) {
        Channel outbound = new Channel(term, self, self);
        Function<ServerId, Channel> channels = server -> server.equals(self) ? outbound : transport.channel(server);
        return new OwnCoordinator(
                new Coordinator(now, term, channels, world, maxGrantsPerEpoch, askedToResignAt),
                new Channel(term, self, self),
                outbound);
    }

    private void receive(Moment now, Packet packet) {
        for (Update update : transport.receive(now, packet)) {
            if (own.isPresent()) {
                own.get().coordinator().receive(now, packet.from(), update);
            } else {
                apply(now, update);
            }
        }
    }

    /** Takes an update of the coordinator. */
    private void apply(Moment now, Update update) {
        if (update instanceof Update.Store store) {
            table.store(now, store);
        } else if (update instanceof Update.Synced synced) {
            table.synced(now, synced);
            isBeforeFirstGrant = false;
        } else {
            locks.receive(now, update);
        }
    }

    private void tick(Moment now) {
        sessions.expire(now);
        if (!reportAt.isAfter(now)) {
            reportAt = Moment.FOREVER;
            report(
                    now,
                    own.map(OwnCoordinator::inbound)
                            .orElseGet(
                                    () -> transport.channel(term.coordinator().orElseThrow())));
        }
    }

    private void report(Moment now, Channel coordinator) {
        locks.report(now, coordinator);
        table.report(now, coordinator);
        coordinator.put(
                new Update.Reported(isBeforeFirstGrant ? Optional.of(Duration.ZERO) : table.unknownPermitsBound(now)));
    }

    private void coordinate(Moment now, OwnCoordinator local) {
        local.inbound().drain(update -> local.coordinator().receive(now, self, update));
        local.coordinator().advance(now, node.view(), node.ttlBounds());
        local.outbound().drain(update -> apply(now, update));
    }

    private void publishFollowedLocks() {
        if (node.followedPaths().isEmpty() && followedLocks.isEmpty()) {
            return;
        }
        Set<String> held = Sets.filter(node.followedPaths(), locks::hasLeader);
        if (!followedLocks.equals(held)) {
            followedLocks = ImmutableSortedSet.copyOf(held);
            world.followedLocksChanged(followedLocks);
        }
    }

    private int maxRefs() {
        return ElectionLimits.maxRefs(node.servers().size());
    }

    /** Moment at which {@link ElectionEvent.Ticked} is due; {@link Moment#FOREVER} if there is none. */
    public Moment wakeAt() {
        Moment wake = Moment.earlier(reportAt, transport.wakeAt());
        wake = Moment.earlier(wake, Moment.earlier(sessions.wakeAt(), locks.wakeAt()));
        return own.isPresent() ? Moment.earlier(wake, own.get().coordinator().wakeAt()) : wake;
    }

    /** Returns the smallest ttl of a connection, or the default if it has no candidate. */
    public Duration ttl(long connection) {
        return sessions.ttl(connection).orElse(ElectionLimits.DEFAULT_TTL);
    }

    /** Copies the state for operators. That takes longer with more paths. */
    public ElectionStatus status(Moment now) {
        Map<ServerId, Duration> awaited = new TreeMap<>(transport.unacknowledged(now));
        own.ifPresent(it -> awaited.putAll(it.coordinator().unreported(now)));
        return new ElectionStatus(
                term.coordinator(),
                ImmutableSortedMap.copyOf(awaited),
                node.waitReason(),
                sessions.size(),
                maxRefs(),
                locks.usersWithoutRoom(maxRefs()),
                table.unknownPermitsFor(now),
                table.locks(now),
                locks.status());
    }
}
