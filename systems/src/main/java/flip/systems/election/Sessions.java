package flip.systems.election;

import com.google.common.collect.Range;
import com.google.common.collect.TreeMultiset;
import flip.membership.protocol.Moment;
import flip.systems.election.ClientEvent.Refusal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The connections of programs on this server: their requests, permits and timeouts. */
final class Sessions {
    private static final class Session {
        final long connection;
        final TreeMap<Long, Participant> participants = new TreeMap<>();

        /** The ttl of each candidate. A connection without one may be silent for ever. */
        final TreeMultiset<Duration> ttls = TreeMultiset.create();

        long lastRef = -1;
        Moment heardAt = Moment.NEVER;
        Moment permittedAt = Moment.NEVER;

        /** Since when the connection has a lock, and is refused permits. */
        Moment refusedSince = Moment.FOREVER;

        boolean hasPinged;

        /** Set from a refused ping, or a silence as long as a permit, until the next permit. */
        boolean suspended;

        Moment suspendAt = Moment.FOREVER;

        /** Kept, because each step asks all sessions for it. */
        Moment expiresAt = Moment.FOREVER;

        Session(long connection) {
            this.connection = connection;
        }

        void updateExpiry() {
            suspendAt = hasPinged && !suspended ? heardAt.plus(ElectionLimits.PERMIT) : Moment.FOREVER;
            expiresAt = ttls.isEmpty()
                    ? Moment.FOREVER
                    : Moment.earlier(heardAt, refusedSince)
                            .plus(ttls.elementSet().first());
        }
    }

    private final LocalLocks locks;
    private final ElectionWorld world;
    private final Map<Long, Session> sessions = new LinkedHashMap<>();

    /** Pings by connection that came before the open question to the node. Empty if none is open. */
    private final Map<Long, Long> askedPings = new LinkedHashMap<>();

    /** Pings that came later. E1: the node's answer may be older than they are, so they need the next one. */
    private final Map<Long, Long> newPings = new LinkedHashMap<>();

    Sessions(LocalLocks locks, ElectionWorld world) {
        this.locks = locks;
        this.world = world;
    }

    void connected(long connection) {
        sessions.put(connection, new Session(connection));
    }

    void requested(Moment now, long connection, ClientRequest request, int maxRefs) {
        Session session = sessions.get(connection);
        if (session == null) {
            return;
        }

        if (request instanceof ClientRequest.Ping ping) {
            session.hasPinged = true;
            newPings.put(connection, ping.n());
            askNode();
        } else if (request instanceof ClientRequest.Join join) {
            add(session, new Participant(connection, join.ref(), join.path(), Optional.of(join), now), maxRefs);
        } else if (request instanceof ClientRequest.Watch watch) {
            add(session, new Participant(connection, watch.ref(), watch.path(), Optional.empty(), now), maxRefs);
        } else if (request instanceof ClientRequest.Leave leave) {
            leave(now, session, leave.ref());
        }
        session.heardAt = now;
        session.updateExpiry();
    }

    private void add(Session session, Participant participant, int maxRefs) {
        Optional<ClientEvent> refusal =
                participant.candidacy.flatMap(Sessions::validate).or(() -> admit(session, participant, maxRefs));
        if (refusal.isPresent()) {
            world.reply(session.connection, refusal.get());
            return;
        }
        session.lastRef = participant.ref;
        participant.suspended = session.suspended;
        session.participants.put(participant.ref, participant);
        participant.candidacy.ifPresent(join -> session.ttls.add(join.ttl()));
        locks.add(participant.joinedAt, participant);
    }

    private static Optional<ClientEvent> validate(ClientRequest.Join join) {
        if (!ElectionLimits.fits(join.id(), ElectionLimits.MAX_ID_BYTES)) {
            return refuse(join.ref(), Refusal.BAD_ID, ElectionLimits.MAX_ID_BYTES);
        }
        if (!ElectionLimits.fits(join.value(), ElectionLimits.MAX_VALUE_BYTES)) {
            return refuse(join.ref(), Refusal.BAD_VALUE, ElectionLimits.MAX_VALUE_BYTES);
        }
        if (!Range.closed(ElectionLimits.MIN_TTL, ElectionLimits.MAX_TTL).contains(join.ttl())) {
            return refuse(join.ref(), Refusal.BAD_TTL, ElectionLimits.MAX_TTL.toSeconds());
        }
        return Optional.empty();
    }

    private Optional<ClientEvent> admit(Session session, Participant participant, int maxRefs) {
        if (!ElectionLimits.isPath(participant.path)) {
            return refuse(participant.ref, Refusal.BAD_PATH, ElectionLimits.MAX_PATH_LENGTH);
        }
        if (participant.ref <= session.lastRef) {
            return refuse(participant.ref, Refusal.STALE_REF, session.lastRef);
        }
        return locks.hasRoom(maxRefs) ? Optional.empty() : refuse(participant.ref, Refusal.TOO_MANY_REFS, maxRefs);
    }

    private static Optional<ClientEvent> refuse(long ref, Refusal refusal, long bound) {
        return Optional.of(new ClientEvent.Refused(ref, refusal, bound));
    }

    private void leave(Moment now, Session session, long ref) {
        Participant participant = session.participants.remove(ref);
        if (participant == null) {
            world.reply(session.connection, new ClientEvent.Refused(ref, Refusal.UNKNOWN_REF, 0));
            return;
        }
        participant.candidacy.ifPresent(join -> session.ttls.remove(join.ttl()));
        locks.remove(now, participant, now, EndReason.LEFT);
        world.reply(session.connection, new ClientEvent.Left(ref));
    }

    private void askNode() {
        if (askedPings.isEmpty() && !newPings.isEmpty()) {
            askedPings.putAll(newPings);
            newPings.clear();
            world.askNode();
        }
    }

    /** Answers the pings that came before the node was asked. */
    void nodeAnswered(Moment now, NodeState node) {
        askedPings.forEach((connection, n) -> {
            Session session = sessions.get(connection);
            if (session != null) {
                answer(now, session, n, node);
            }
        });
        askedPings.clear();
        askNode();
    }

    private void answer(Moment now, Session session, long n, NodeState node) {
        boolean leads = locks.leads(session.connection);
        // E3: a leader needs only the lease. So does a watcher. Other candidates learn why they
        // wait.
        boolean needsOnlyLease = leads || session.ttls.isEmpty();
        Optional<ClientEvent.WaitReason> reason =
                needsOnlyLease && node.leased() ? Optional.empty() : node.waitReason();
        if (reason.isEmpty()) {
            session.permittedAt = now;
            world.reply(session.connection, new ClientEvent.Permit(n));
        } else {
            world.reply(session.connection, new ClientEvent.Wait(n, reason.get()));
        }
        setSuspended(now, session, reason.isPresent());
        session.refusedSince = leads && reason.isPresent() ? Moment.earlier(session.refusedSince, now) : Moment.FOREVER;
        session.updateExpiry();
    }

    /**
     * Passes over candidates without a fresh permit. They keep their places and locks. A paused one would block its
     * path for its ttl. A refused one would lead for the rest of an old permit, and then lose (E3).
     */
    private void setSuspended(Moment now, Session session, boolean suspended) {
        if (session.suspended != suspended) {
            session.suspended = suspended;
            session.participants.values().forEach(it -> locks.setSuspended(now, it, suspended));
            session.updateExpiry();
        }
    }

    /** Closes the connections whose ttl is over, and notices those that have paused. */
    void expire(Moment now) {
        for (Session session : List.copyOf(sessions.values())) {
            if (!session.expiresAt.isAfter(now)) {
                close(
                        now,
                        session.connection,
                        session.refusedSince.isBefore(session.heardAt) ? EndReason.NO_LEASE : EndReason.SILENT);
            } else if (!session.suspendAt.isAfter(now)) {
                setSuspended(now, session, true);
            }
        }
    }

    /** Closes the connections that pass a test. */
    void closeIf(Moment now, Predicate<Long> test, EndReason reason) {
        sessions.keySet().stream().filter(test).toList().forEach(connection -> close(now, connection, reason));
    }

    private void close(Moment now, long connection, EndReason reason) {
        remove(now, connection, reason);
        world.close(connection, reason);
    }

    /** Forgets a connection that has ended. A leader that was refused permits ends its connection for that reason. */
    void disconnected(Moment now, long connection) {
        Session session = sessions.get(connection);
        boolean wasRefused = session != null && !session.refusedSince.isAfter(now);
        remove(now, connection, wasRefused ? EndReason.NO_LEASE : EndReason.DISCONNECTED);
    }

    private void remove(Moment now, long connection, EndReason reason) {
        Session session = sessions.remove(connection);
        if (session == null) {
            return;
        }
        newPings.remove(connection);
        // E1: the program may not know of the end yet, and lead until its permit is over.
        Moment freeAt = session.permittedAt.plus(ElectionLimits.LOCK_DELAY);
        session.participants.descendingMap().values().forEach(it -> locks.remove(now, it, freeAt, reason));
    }

    Optional<Duration> ttl(long connection) {
        return Optional.ofNullable(sessions.get(connection))
                .flatMap(session -> session.ttls.stream().findFirst());
    }

    int size() {
        return sessions.size();
    }

    Moment wakeAt() {
        Moment wake = Moment.FOREVER;
        for (Session session : sessions.values()) {
            wake = Moment.earlier(wake, Moment.earlier(session.suspendAt, session.expiresAt));
        }
        return wake;
    }
}
