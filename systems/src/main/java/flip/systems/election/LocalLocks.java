package flip.systems.election;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultiset;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import java.time.Duration;
import java.util.Collection;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The paths in which programs of this server take part, and the locks that they have.
 *
 * <p>Only the first candidate of each path is registered with the coordinator, under a number called its
 * <em>ticket</em>. Whenever that candidate changes, it gets a new ticket. A grant that crosses such a change therefore
 * names an old ticket and is ignored, and the coordinator frees that lock when it sees the new one.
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

        /** Set once the leader is asked to resign. */
        Optional<Resignation> resignation = Optional.empty();

        Optional<Leader> leader = Optional.empty();
        long knownToken = Leader.UNKNOWN;

        PathState(String name) {
            this.name = name;
        }
    }

    private record Resignation(ResignReason reason, Moment graceEndsAt) {}

    /**
     * The lock of a closed connection, which is kept because its last permit may still be valid. It may belong to an
     * incarnation that has ended.
     */
    private record Orphan(Moment freeAt, PathState path, Participant owner, Leader leader, EndReason reason) {}

    private final ServerId self;
    private final ElectionWorld world;
    private final Map<String, PathState> paths = new TreeMap<>();
    private final Map<Long, PathState> waitingTickets = new TreeMap<>();
    private final Queue<Orphan> orphans = new PriorityQueue<>(Comparator.comparing(Orphan::freeAt));

    /** The paths that each open connection leads. */
    private final Multimap<Long, PathState> leaders = LinkedHashMultimap.create();

    /** Candidates whose former lock is known to be gone. {@link Sessions} removes them. */
    private final Set<Participant> denied = new LinkedHashSet<>();

    private final Set<Participant> resuming = new LinkedHashSet<>();

    /** Empty until this server reports in the present term. */
    private Optional<Channel> coordinator = Optional.empty();

    private boolean eligible;
    private boolean drained;
    private Duration maxTtl = ElectionLimits.MAX_TTL;
    private ImmutableSet<String> unservedPaths = ImmutableSet.of();
    private long lastTicket;
    private int refs;

    /** The user of each participant and orphan. */
    private final Multiset<String> users = TreeMultiset.create();

    LocalLocks(ServerId self, ElectionWorld world) {
        this.self = self;
        this.world = world;
    }

    /**
     * Returns whether there is room for one more participant of that user. The first {@code maxRefs} are open to all.
     * Beyond those, each user has a share of a reserve, so that one user cannot lock the others out.
     */
    boolean hasRoom(String user, int maxRefs) {
        int share = ElectionLimits.userShare(maxRefs);
        return isBelow(maxRefs) || (users.count(user) < share && isBelow(maxRefs + ElectionLimits.USER_SHARES * share));
    }

    /** Users that have participants here, and get no further one. */
    ImmutableList<String> usersWithoutRoom(int maxRefs) {
        return users.elementSet().stream().filter(it -> !hasRoom(it, maxRefs)).collect(ImmutableList.toImmutableList());
    }

    /**
     * Returns whether the limits allow another participant. Orphans and unsent updates have extra room, so that a
     * program which restarts is not refused because of its own leftovers.
     */
    private boolean isBelow(int maxRefs) {
        return refs < maxRefs
                && paths.size() < 2 * maxRefs
                && coordinator.map(Channel::backlog).orElse(0) < 2 * maxRefs;
    }

    void add(Moment now, Participant participant) {
        boolean isNew = !paths.containsKey(participant.path);
        PathState path = paths.computeIfAbsent(participant.path, PathState::new);
        path.participants.add(participant);
        refs++;
        users.add(participant.peer.user());
        if (participant.formerToken() != Leader.VACANT) {
            resuming.add(participant);
        }
        if (previousConnection(participant)
                .filter(it -> !path.participants.contains(it))
                .isPresent()) {
            path.entered = participant;
            select(now, path, participant.formerToken());
            claim(now, path);
            return;
        }
        sendLeader(path, participant);
        if (path.lock.isPresent()) {
            denyResumes(path);
        }
        if (enterFirst(path) || isNew) {
            claim(now, path);
        }
    }

    /**
     * Returns the leader on this server that is the same candidate on an earlier connection, as its token and secret
     * prove.
     */
    Optional<Participant> previousConnection(Participant participant) {
        return Optional.ofNullable(paths.get(participant.path))
                .filter(path -> path.lock.isPresent() && path.lock.get().token() == participant.formerToken())
                .map(path -> path.entered)
                .filter(it -> it.candidacy().isResumedBy(participant.candidacy()));
    }

    /**
     * Removes a participant. If it has the lock and does not leave, the lock stays until its permits are over.
     *
     * @param permittedAt when its connection got the last permit
     * @param leaves whether the program has said that its work has ended
     */
    void remove(Moment now, Participant participant, Moment permittedAt, boolean leaves, EndReason reason) {
        PathState path = Objects.requireNonNull(paths.get(participant.path));
        path.participants.remove(participant);
        resuming.remove(participant);
        denied.remove(participant);
        refs--;
        if (participant == path.entered && path.lock.isPresent()) {
            leaders.remove(participant.connection, path);
            orphan(now, path, participant, permittedAt, leaves, reason);
        } else {
            users.remove(participant.peer.user());
            update(now, path);
        }
    }

    private void orphan(
            Moment now, PathState path, Participant owner, Moment permittedAt, boolean leaves, EndReason reason) {
        // The program may not know yet that its connection has ended, and lead until its permit expires. Freeing the
        // lock sooner could give the path two leaders (E1).
        Moment freeAt = leaves
                ? now
                : Moment.later(permittedAt, owner.resumedAt)
                        .plus(ElectionLimits.lockDelay(owner.candidacy().ttl()));
        // A leader may resume only in order to leave at once. The cause is then whatever ended its earlier connection.
        EndReason cause = path.resignation
                .map(it -> it.reason().endReason())
                .or(() -> owner.formerEnd.filter(it -> permittedAt.isBefore(owner.resumedAt)))
                .orElse(reason);
        orphans.add(new Orphan(freeAt, path, owner, path.lock.orElseThrow(), cause));
        // A program that joins now must not take its own predecessor for the leader.
        path.leader = Optional.empty();
        path.knownToken = Leader.UNKNOWN;
        if (freeAt.isAfter(now) && owner.join.orElseThrow().exclusive()) {
            world.awaitExit(owner.connection, freeAt.since(now));
        }
    }

    /** Frees the locks whose leader is gone, and can have no permit any more. */
    void freeOrphans(Moment now) {
        while (!wakeAt().isAfter(now)) {
            free(now, orphans.remove());
        }
    }

    /** Frees the locks of a closed connection whose process has exited, unless another process may act on them. */
    void exited(Moment now, long connection) {
        takeOrphans(it -> it.owner().connection == connection
                        && it.owner().join.orElseThrow().exclusive())
                .forEach(orphan -> free(now, orphan));
    }

    private List<Orphan> takeOrphans(Predicate<Orphan> test) {
        List<Orphan> taken = orphans.stream().filter(test).toList();
        orphans.removeIf(test);
        return taken;
    }

    private void free(Moment now, Orphan orphan) {
        PathState path = orphan.path();
        users.remove(orphan.owner().peer.user());
        world.deposed(path.name, orphan.leader(), orphan.reason());
        if (isPresent(path)) {
            path.lock = Optional.empty();
            path.resignation = Optional.empty();
            update(now, path);
        }
    }

    /** Returns whether the path belongs to this incarnation. */
    private boolean isPresent(PathState path) {
        return paths.get(path.name) == path;
    }

    /**
     * Registers or withdraws the waiting candidates as this server becomes able or unable to issue permits, without
     * which a lock would be of no use. Also asks the leaders of a drained server to resign.
     */
    void nodeChanged(Moment now, NodeState node) {
        if (eligible != node.waitReason().isEmpty()) {
            eligible = !eligible;
            updateAll(now);
        }
        if (drained != node.drained()) {
            drained = !drained;
            if (drained) {
                leaders.values().forEach(path -> askToResign(now, path, ResignReason.DRAINED));
            }
        }
        if (!unservedPaths.equals(node.unservedPaths())) {
            Set<String> changed = Sets.symmetricDifference(unservedPaths, node.unservedPaths());
            unservedPaths = node.unservedPaths();
            changed.stream().map(paths::get).filter(Objects::nonNull).forEach(path -> claim(now, path));
        }
    }

    /** Asks each leader with a longer ttl to resign. */
    void setMaxTtl(Moment now, Duration ttl) {
        maxTtl = ttl;
        leaders.values().forEach(path -> resignIfTooLong(now, path));
    }

    Duration maxTtl() {
        return maxTtl;
    }

    /**
     * Returns whether a participant must be refused because its ttl is above {@code max_ttl}. A leader is asked to
     * resign instead, and a candidate that resumes is left to the coordinator.
     */
    boolean mustRefuse(Participant participant) {
        PathState path = paths.get(participant.path);
        boolean leads = path != null && path.lock.isPresent() && path.entered == participant;
        return isTooLong(participant) && !leads && participant.formerToken() == Leader.VACANT;
    }

    private boolean isTooLong(Participant participant) {
        return participant.candidacy().ttl().compareTo(maxTtl) > 0;
    }

    private void resignIfTooLong(Moment now, PathState path) {
        if (isTooLong(Objects.requireNonNull(path.entered))) {
            askToResign(now, path, ResignReason.MAX_TTL);
        }
    }

    void setSuspended(Moment now, Participant participant, boolean suspended) {
        participant.suspended = suspended;
        update(now, Objects.requireNonNull(paths.get(participant.path)));
    }

    void endTerm() {
        coordinator = Optional.empty();
    }

    /** Forgets the locks of an incarnation that has ended. The next coordinator reserves them. */
    void endIncarnation() {
        orphans.forEach(orphan -> paths.remove(orphan.path().name, orphan.path()));
    }

    /** Tells the coordinator of a new term everything. From now on each change is sent to it. */
    void report(Moment now, Channel channel) {
        coordinator = Optional.of(channel);
        paths.values().forEach(path -> claim(now, path));
    }

    /** Takes an update of the coordinator. */
    void receive(Moment now, Update update) {
        switch (update) {
            case Update.Announce announce -> {
                PathState path = paths.get(announce.path());
                if (path != null && path.lock.isEmpty()) {
                    setLeader(path, announce.leader());
                }
            }
            case Update.Grant grant -> {
                PathState path = waitingTickets.remove(grant.ticket());
                if (path != null) {
                    select(now, path, grant.token());
                    send(path, new Update.Announce(path.name, path.lock));
                }
            }
            case Update.Deny deny -> {
                PathState path = waitingTickets.remove(deny.ticket());
                if (path != null) {
                    denied.add(Objects.requireNonNull(path.entered));
                }
            }
            case Update.Resign resign -> {
                PathState path = paths.get(resign.path());
                if (path != null && Leader.tokenOf(path.lock) == resign.token() && hasLeader(path.name)) {
                    askToResign(now, path, ResignReason.UNFIT);
                }
            }
            // These are for the table, or for a coordinator.
            case Update.Store _, Update.Synced _, Update.Claim _, Update.Withdraw _, Update.Reported _ -> {}
        }
    }

    private void select(Moment now, PathState path, long token) {
        Participant winner = Objects.requireNonNull(path.entered);
        ClientRequest.Join join = winner.join.orElseThrow();
        Leader leader = new Leader(join.id(), join.value(), self, token);
        path.lock = Optional.of(leader);
        leaders.put(winner.connection, path);
        setLeader(path, path.lock);
        world.reply(winner.connection, new ClientEvent.Selected(winner.ref, token));
        if (resuming.remove(winner)) {
            winner.resumedAt = now;
            List<Orphan> former = takeOrphans(
                    it -> it.path().name.equals(path.name) && it.leader().token() == token);
            for (Orphan orphan : former) {
                users.remove(orphan.owner().peer.user());
                winner.formerEnd = Optional.of(orphan.reason());
            }
            if (former.stream().noneMatch(it -> isPresent(it.path()))) {
                world.resumed(path.name, leader);
            }
        } else {
            world.elected(path.name, leader);
        }
        denyResumes(path);
        if (drained || path.resignation.isPresent()) {
            askToResign(now, path, ResignReason.DRAINED);
        }
        resignIfTooLong(now, path);
    }

    private void denyResumes(PathState path) {
        path.participants.stream().filter(resuming::contains).forEach(denied::add);
    }

    /** Asks the leader to resign. A second request changes neither the reason nor the end of the grace. */
    private void askToResign(Moment now, PathState path, ResignReason reason) {
        Participant leader = Objects.requireNonNull(path.entered);
        Resignation resignation = path.resignation.orElseGet(
                () -> new Resignation(reason, now.plus(leader.join.orElseThrow().grace())));
        path.resignation = Optional.of(resignation);
        if (!leader.askedToResign) {
            leader.askedToResign = true;
            world.reply(leader.connection, new ClientEvent.Resign(leader.ref, resignation.reason()));
        }
    }

    private void updateAll(Moment now) {
        List.copyOf(paths.values()).forEach(path -> update(now, path));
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

    /**
     * Registers the first eligible candidate under a new ticket, if that is another one than before. Returns whether it
     * is.
     */
    private boolean enterFirst(PathState path) {
        if (path.lock.isPresent()) {
            return false;
        }
        // A leader that resumes has the lock already, so it goes first, also on a drained server.
        Participant first = firstOf(path, resuming::contains)
                .or(() -> firstOf(path, it -> eligible && !it.suspended))
                .orElse(null);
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

    private Optional<Participant> firstOf(PathState path, Predicate<Participant> test) {
        return path.participants.stream()
                .filter(Participant::isCandidate)
                .filter(test)
                .findFirst();
    }

    private void claim(Moment now, PathState path) {
        Participant entered = path.entered;
        send(
                path,
                new Update.Claim(
                        path.name,
                        path.ticket,
                        entered == null ? Candidacy.NONE : entered.candidacy(),
                        Leader.tokenOf(path.lock),
                        entered == null || path.lock.isPresent() ? Leader.VACANT : entered.formerToken(),
                        !unservedPaths.contains(path.name),
                        entered == null ? Duration.ZERO : now.since(entered.joinedAt),
                        path.knownToken));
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
        return leaders.containsKey(connection);
    }

    /** Returns whether a leader of the connection was asked to resign, and its grace is over. */
    boolean isOverdue(Moment now, long connection) {
        return leaders.get(connection).stream()
                .anyMatch(path -> path.resignation.isPresent()
                        && !path.resignation.get().graceEndsAt().isAfter(now));
    }

    /** Returns whether a program that is still connected has the lock of the path. */
    boolean hasLeader(String name) {
        PathState path = paths.get(name);
        return path != null && path.lock.isPresent() && path.participants.contains(path.entered);
    }

    /** Returns whether a candidate waits to resume a lock. */
    boolean isResuming() {
        return !resuming.isEmpty();
    }

    Collection<Participant> denied() {
        return denied;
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
