package flip.systems.election;

import com.google.common.collect.Range;
import com.google.common.collect.TreeMultiset;
import flip.membership.protocol.Moment;
import flip.systems.election.ClientEvent.Refusal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The connections of programs on this server: their requests, permits and timeouts. */
final class Sessions {
    /** Silence after which the candidates of a connection are passed over for grants. It equals four missed pings. */
    private static final Duration SUSPEND_TIMEOUT = Duration.ofSeconds(1);

    private static final class Session {
        final long connection;
        final Peer peer;
        final TreeMap<Long, Participant> participants = new TreeMap<>();

        /** The ttl of each candidate. A connection without one may be silent for ever. */
        final TreeMultiset<Duration> ttls = TreeMultiset.create();

        long lastRef = -1;
        Moment heardAt = Moment.NEVER;
        Moment permittedAt = Moment.NEVER;

        /** Since when the connection has a lock, and is refused permits. */
        Moment refusedSince = Moment.FOREVER;

        boolean hasPinged;

        /** Set from a refused ping, or a silence, until the next permit. */
        boolean suspended;

        Moment suspendAt = Moment.FOREVER;

        /** This moment is cached, because each step reads it from all sessions. */
        Moment expiresAt = Moment.FOREVER;

        Session(long connection, Peer peer) {
            this.connection = connection;
            this.peer = peer;
        }

        void updateExpiry() {
            suspendAt = hasPinged && !suspended ? heardAt.plus(SUSPEND_TIMEOUT) : Moment.FOREVER;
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

    /**
     * Pings that came after the node was asked. They need the next answer, because a permit counts from its ping, and
     * an older answer could show a lease that had ended by then (E1).
     */
    private final Map<Long, Long> newPings = new LinkedHashMap<>();

    Sessions(LocalLocks locks, ElectionWorld world) {
        this.locks = locks;
        this.world = world;
    }

    void connected(long connection, Peer peer) {
        sessions.put(connection, new Session(connection, peer));
    }

    void requested(Moment now, long connection, ClientRequest request, int maxRefs) {
        Session session = sessions.get(connection);
        if (session == null) {
            return;
        }

        switch (request) {
            case ClientRequest.Ping ping -> {
                session.hasPinged = true;
                newPings.put(connection, ping.n());
                askNode();
            }
            case ClientRequest.Join join ->
                add(
                        session,
                        new Participant(connection, join.ref(), join.path(), Optional.of(join), session.peer, now),
                        maxRefs);
            case ClientRequest.Watch watch ->
                add(
                        session,
                        new Participant(connection, watch.ref(), watch.path(), Optional.empty(), session.peer, now),
                        maxRefs);
            case ClientRequest.Leave leave -> leave(now, session, leave.ref());
        }
        session.heardAt = now;
        session.updateExpiry();
    }

    private void add(Session session, Participant participant, int maxRefs) {
        Optional<ClientEvent> refusal =
                participant.join.flatMap(this::validate).or(() -> admit(session, participant, maxRefs));
        if (refusal.isPresent()) {
            world.reply(session.connection, refusal.get());
            return;
        }
        session.lastRef = participant.ref;
        participant.suspended = session.suspended;
        session.participants.put(participant.ref, participant);
        participant.join.ifPresent(join -> session.ttls.add(join.ttl()));
        // This candidate may be resuming before its earlier connection is known to have ended, so that one is closed
        // here.
        locks.previousConnection(participant)
                .filter(it -> it.connection != session.connection && sessions.containsKey(it.connection))
                .ifPresent(it -> close(participant.joinedAt, it.connection, EndReason.DISCONNECTED));
        locks.add(participant.joinedAt, participant);
    }

    private Optional<ClientEvent> validate(ClientRequest.Join join) {
        if (!ElectionLimits.fits(join.id(), ElectionLimits.MAX_ID_BYTES)) {
            return refuse(join.ref(), Refusal.BAD_ID, ElectionLimits.MAX_ID_BYTES);
        }
        if (!ElectionLimits.fits(join.value(), ElectionLimits.MAX_VALUE_BYTES)) {
            return refuse(join.ref(), Refusal.BAD_VALUE, ElectionLimits.MAX_VALUE_BYTES);
        }
        if (!Range.closed(ElectionLimits.MIN_TTL, ElectionLimits.MAX_TTL).contains(join.ttl())) {
            return Optional.of(badTtl(join.ref()));
        }
        if (!Range.closed(Duration.ZERO, ElectionLimits.MAX_GRACE).contains(join.grace())) {
            return refuse(join.ref(), Refusal.BAD_GRACE, ElectionLimits.MAX_GRACE.toSeconds());
        }
        return join.token() != Leader.VACANT && join.secret() == 0
                ? refuse(join.ref(), Refusal.LOST, 0)
                : Optional.empty();
    }

    private Optional<ClientEvent> admit(Session session, Participant participant, int maxRefs) {
        if (!ElectionLimits.isPath(participant.path)) {
            return refuse(participant.ref, Refusal.BAD_PATH, ElectionLimits.MAX_PATH_LENGTH);
        }
        if (participant.ref <= session.lastRef) {
            return refuse(participant.ref, Refusal.STALE_REF, session.lastRef);
        }
        if (locks.mustRefuse(participant)) {
            return Optional.of(badTtl(participant.ref));
        }
        return locks.hasRoom(participant.peer.user(), maxRefs)
                ? Optional.empty()
                : refuse(participant.ref, Refusal.TOO_MANY_REFS, maxRefs);
    }

    private static Optional<ClientEvent> refuse(long ref, Refusal refusal, long bound) {
        return Optional.of(new ClientEvent.Refused(ref, refusal, bound));
    }

    private ClientEvent badTtl(long ref) {
        return new ClientEvent.Refused(ref, Refusal.BAD_TTL, locks.maxTtl().toMillis());
    }

    /**
     * Applies a new {@code max_ttl}. No ttl is shortened, because a client counts its permit by its own ttl. Candidates
     * with a longer one are refused instead, and such leaders are asked to resign.
     */
    void setMaxTtl(Moment now, Duration maxTtl) {
        locks.setMaxTtl(now, maxTtl);
        for (Session session : sessions.values()) {
            for (Participant participant : List.copyOf(session.participants.values())) {
                if (locks.mustRefuse(participant)) {
                    end(now, session, participant, badTtl(participant.ref));
                }
            }
        }
    }

    private void leave(Moment now, Session session, long ref) {
        Participant participant = session.participants.get(ref);
        if (participant == null) {
            world.reply(session.connection, new ClientEvent.Refused(ref, Refusal.UNKNOWN_REF, 0));
            return;
        }
        end(now, session, participant, new ClientEvent.Left(ref));
    }

    /** Ends the candidates that cannot resume their locks. */
    void removeDenied(Moment now) {
        while (!locks.denied().isEmpty()) {
            Participant participant = locks.denied().iterator().next();
            Session session = Objects.requireNonNull(sessions.get(participant.connection));
            end(now, session, participant, new ClientEvent.Refused(participant.ref, Refusal.LOST, 0));
        }
    }

    private void end(Moment now, Session session, Participant participant, ClientEvent lastEvent) {
        session.participants.remove(participant.ref);
        participant.join.ifPresent(join -> session.ttls.remove(join.ttl()));
        session.updateExpiry();
        locks.remove(now, participant, session.permittedAt, true, reasonOr(now, session, EndReason.LEFT));
        world.reply(session.connection, lastEvent);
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
        // A leader keeps its permits for as long as this server has a lease, even during the grace of a drain (E3), and
        // so does a connection that only watches. Other candidates are told why they cannot compete.
        boolean needsOnlyLease = leads || session.ttls.isEmpty();
        Optional<ClientEvent.WaitReason> reason =
                needsOnlyLease && node.leased() ? Optional.empty() : node.waitReason();
        if (locks.isOverdue(now, session.connection)) {
            reason = Optional.of(ClientEvent.WaitReason.RESIGNED);
        }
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
     * Passes over the candidates of a connection that has no fresh permit, without taking their places or locks. If a
     * stalled candidate got a lock, it would block the path for its ttl. One whose ping was refused would lead only for
     * the rest of an old permit, and then lose the lock (E3).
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

    void closeAll(Moment now, EndReason reason) {
        List.copyOf(sessions.keySet()).forEach(connection -> close(now, connection, reason));
    }

    private void close(Moment now, long connection, EndReason reason) {
        remove(now, connection, reason);
        world.close(connection, reason);
    }

    /** Forgets a connection that has ended. */
    void disconnected(Moment now, long connection) {
        Session session = sessions.get(connection);
        if (session != null) {
            remove(now, connection, reasonOr(now, session, EndReason.DISCONNECTED));
        }
    }

    /**
     * Returns the reason to report for the end of a leader. If it was being refused permits, that is why it has left or
     * disconnected.
     */
    private static EndReason reasonOr(Moment now, Session session, EndReason usual) {
        return session.refusedSince.isAfter(now) ? usual : EndReason.NO_LEASE;
    }

    private void remove(Moment now, long connection, EndReason reason) {
        Session session = sessions.remove(connection);
        if (session == null) {
            return;
        }
        newPings.remove(connection);
        session.participants
                .descendingMap()
                .values()
                .forEach(it -> locks.remove(now, it, session.permittedAt, false, reason));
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
