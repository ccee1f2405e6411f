package flip.systems.election;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The paths in which programs of this server take part, and the locks that they have.
 *
 * <p>Only the first candidate of each path is entered with the coordinator, under a <em>ticket</em>. Each change of
 * that candidate draws a new ticket. So a grant that was on its way finds no taker, and the coordinator frees it on the
 * next claim.
 */
final class LocalLocks {
    private static final class PathState {
        final String name;
        final Set<Participant> participants = new LinkedHashSet<>();

        @Nullable
        Participant entered;

        long ticket;

        /** Set while the ticket has the lock. Its connection may be closed by now. */
        Optional<Leader> lock = Optional.empty();

        Optional<Leader> leader = Optional.empty();
        long knownToken = Leader.UNKNOWN;

        PathState(String name) {
            this.name = name;
        }
    }

    /** Lock of a closed connection, whose last permit may still be valid. */
    private record Orphan(Moment freeAt, PathState path) {}

    private final ServerId self;
    private final ElectionWorld world;
    private final Map<String, PathState> paths = new TreeMap<>();
    private final Map<Long, PathState> waitingTickets = new TreeMap<>();
    private final Queue<Orphan> orphans = new PriorityQueue<>(Comparator.comparing(Orphan::freeAt));

    /** The connection of each leader. */
    private final Multiset<Long> leaders = TreeMultiset.create();

    /** Empty until this server reports in the present term. */
    private Optional<Channel> coordinator = Optional.empty();

    private boolean eligible;
    private long lastTicket;
    private int refs;

    LocalLocks(ServerId self, ElectionWorld world) {
        this.self = self;
        this.world = world;
    }

    /**
     * Returns whether there is room for one more participant. Orphans and unsent updates have room of their own, so a
     * program that restarts is not refused.
     */
    boolean hasRoom(int maxRefs) {
        return refs < maxRefs
                && paths.size() < 2 * maxRefs
                && coordinator.map(Channel::backlog).orElse(0) < 2 * maxRefs;
    }

    void add(Moment now, Participant participant) {
        boolean isNew = !paths.containsKey(participant.path);
        PathState path = paths.computeIfAbsent(participant.path, PathState::new);
        path.participants.add(participant);
        refs++;
        sendLeader(path, participant);
        if (enterFirst(path) || isNew) {
            claim(now, path);
        }
    }

    /** Removes a participant. If it has the lock, that stays until {@code freeAt}. */
    void remove(Moment now, Participant participant, Moment freeAt, EndReason reason) {
        PathState path = Objects.requireNonNull(paths.get(participant.path));
        path.participants.remove(participant);
        refs--;
        if (participant == path.entered && path.lock.isPresent()) {
            leaders.remove(participant.connection);
            orphans.add(new Orphan(freeAt, path));
            // A program that joins now must not take its own predecessor for the leader.
            path.leader = Optional.empty();
            path.knownToken = Leader.UNKNOWN;
            world.deposed(path.name, path.lock.get(), reason);
        } else {
            update(now, path);
        }
    }

    /** Frees the locks whose leader is gone, and can have no permit any more. */
    void freeOrphans(Moment now) {
        while (!wakeAt().isAfter(now)) {
            PathState path = orphans.remove().path();
            path.lock = Optional.empty();
            update(now, path);
        }
    }

    /** Enters candidates, or withdraws those that wait. A lock would be of no use where there are no permits. */
    void setEligible(Moment now, boolean isEligible) {
        if (eligible != isEligible) {
            eligible = isEligible;
            List.copyOf(paths.values()).forEach(path -> update(now, path));
        }
    }

    void setSuspended(Moment now, Participant participant, boolean suspended) {
        participant.suspended = suspended;
        update(now, Objects.requireNonNull(paths.get(participant.path)));
    }

    void endTerm() {
        coordinator = Optional.empty();
    }

    /** Forgets the locks of an incarnation that has ended. The next term waits for their permits. */
    void dropOrphans() {
        orphans.forEach(orphan -> paths.remove(orphan.path().name));
        orphans.clear();
    }

    /** Tells the coordinator of a new term everything. From now on it hears of each change. */
    void report(Moment now, Channel channel) {
        coordinator = Optional.of(channel);
        paths.values().forEach(path -> claim(now, path));
        channel.put("", new Update.Reported()); // No path is empty, so nothing replaces this.
    }

    /** Takes an update of the coordinator. */
    void receive(Update update) {
        if (update instanceof Update.Announce announce) {
            PathState path = paths.get(announce.path());
            if (path != null && path.lock.isEmpty()) {
                setLeader(path, announce.leader());
            }
        } else if (update instanceof Update.Grant grant) {
            PathState path = waitingTickets.remove(grant.ticket());
            if (path != null) {
                select(path, Objects.requireNonNull(path.entered), grant.token());
            }
        }
    }

    private void select(PathState path, Participant winner, long token) {
        ClientRequest.Join join = winner.candidacy.orElseThrow();
        Leader leader = new Leader(join.id(), join.value(), self, token);
        path.lock = Optional.of(leader);
        leaders.add(winner.connection);
        setLeader(path, path.lock);
        world.reply(winner.connection, new ClientEvent.Selected(winner.ref, token));
        send(path, new Update.Announce(path.name, path.lock));
        world.elected(path.name, leader);
    }

    private void update(Moment now, PathState path) {
        if (path.participants.isEmpty() && path.lock.isEmpty()) {
            paths.remove(path.name);
            waitingTickets.remove(path.ticket);
            send(path, new Update.Withdraw(path.name));
        } else if (enterFirst(path)) {
            claim(now, path);
        }
    }

    /** Returns whether the path has got another ticket. */
    private boolean enterFirst(PathState path) {
        if (path.lock.isPresent()) {
            return false;
        }
        Participant first = eligible
                ? path.participants.stream()
                        .filter(it -> it.isCandidate() && !it.suspended)
                        .findFirst()
                        .orElse(null)
                : null;
        if (first == path.entered) {
            return false;
        }
        path.entered = first;
        waitingTickets.remove(path.ticket);
        path.ticket = first == null ? 0 : ++lastTicket;
        if (first != null) {
            waitingTickets.put(path.ticket, path);
        }
        return true;
    }

    private void claim(Moment now, PathState path) {
        Duration waited = path.entered == null ? Duration.ZERO : now.since(path.entered.joinedAt);
        send(path, new Update.Claim(path.name, path.ticket, Leader.tokenOf(path.lock), waited, path.knownToken));
        if (path.lock.isPresent()) {
            send(path, new Update.Announce(path.name, path.lock));
        }
    }

    private void send(PathState path, Update update) {
        coordinator.ifPresent(channel -> channel.put(path.name, update));
    }

    private void setLeader(PathState path, Optional<Leader> leader) {
        path.leader = leader;
        path.knownToken = Leader.tokenOf(leader);
        path.participants.forEach(participant -> sendLeader(path, participant));
    }

    private void sendLeader(PathState path, Participant to) {
        if (to.knownToken != path.knownToken) {
            to.knownToken = path.knownToken;
            world.reply(to.connection, new ClientEvent.Changed(to.ref, path.leader));
        }
    }

    /** Returns whether a candidate of the connection has a lock. */
    boolean leads(long connection) {
        return leaders.contains(connection);
    }

    /** Returns whether a program that is still connected has the lock of the path. */
    boolean hasLeader(String name) {
        PathState path = paths.get(name);
        return path != null && path.lock.isPresent() && path.participants.contains(path.entered);
    }

    Moment wakeAt() {
        return orphans.isEmpty() ? Moment.FOREVER : orphans.element().freeAt();
    }

    ImmutableList<ElectionStatus.PathStatus> status() {
        return paths.values().stream().map(LocalLocks::statusOf).collect(ImmutableList.toImmutableList());
    }

    private static ElectionStatus.PathStatus statusOf(PathState path) {
        int candidates = (int)
                path.participants.stream().filter(Participant::isCandidate).count();
        return new ElectionStatus.PathStatus(
                path.name, path.leader, path.lock.isPresent(), candidates, path.participants.size() - candidates);
    }
}
