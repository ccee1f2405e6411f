package flip.systems.election;

import com.google.common.collect.Maps;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Grants the locks of one term. It never takes a lock back, because the holder may still have a valid permit. Only the
 * holder's server frees it (E3).
 *
 * <p>It learns of earlier locks from the reports of all members. Each member reports those that it holds. A member with
 * a complete {@link LockTable} also reports those of incarnations that have ended, which stay <em>reserved</em> until
 * their permits have expired. If no table is complete, any path may still have a leader, so nothing is granted until
 * the longest possible permit has expired. During either wait, the former leader may resume its lock. This is close to
 * the grace period of Chubby (Burrows 2006, §2.8).
 */
final class Coordinator {
    private static final Duration VIEW_RETRY_DELAY = Duration.ofSeconds(5);

    /**
     * Time between two checks whether all permits longer than {@code max_ttl} have ended, while the document says that
     * there may be some.
     */
    private static final Duration PERMIT_CHECK_INTERVAL = Duration.ofSeconds(1);

    /** Shortest time between two requests to resign, for one path. */
    private static final Duration RESIGN_INTERVAL = Duration.ofMinutes(1);

    /** Most records that may wait for one member, which bounds the memory while that member acknowledges nothing. */
    private static final int MAX_BACKLOG = 4 * ElectionLimits.MAX_REFS_PER_CLUSTER;

    /** One server's part in a path. */
    private static final class Claimant {
        final ServerId server;
        long ticket;
        Candidacy candidacy = Candidacy.NONE;
        long formerToken = Leader.VACANT;
        boolean canServe;
        Moment waitingSince = Moment.FOREVER;

        /** Token of the leader that the server will know once it has received all queued updates. */
        long knownToken = Leader.UNKNOWN;

        Claimant(ServerId server) {
            this.server = server;
        }
    }

    private record Reservation(LockRecord lock, Moment until) {}

    private static final class Lock {
        final Map<ServerId, Claimant> claimants = new TreeMap<>();

        @Nullable
        Claimant holder;

        long token = Leader.VACANT;

        /** Empty until the holder's server has announced its leader. */
        Optional<Leader> leader = Optional.empty();

        Optional<Reservation> reservation = Optional.empty();

        /** Record that the members were sent last, without the time of a reservation. */
        Optional<LockRecord> published = Optional.empty();

        void assign(@Nullable Claimant newHolder, long newToken) {
            holder = newHolder;
            token = newToken;
            leader = Optional.empty();
        }

        Stream<Claimant> waiting() {
            return claimants.values().stream().filter(it -> it.ticket != 0 && it != holder);
        }

        /** The candidates that may have a valid permit. */
        Stream<Candidacy> leaders() {
            return Stream.concat(
                    Stream.ofNullable(holder).map(it -> it.candidacy),
                    reservation.stream().map(it -> it.lock().candidacy()));
        }

        Optional<LockRecord> record(Duration reservedFor) {
            return holder == null
                    ? reservation.map(it -> it.lock().with(false, reservedFor))
                    : Optional.of(new LockRecord(holder.server, token, holder.candidacy, true, reservedFor));
        }
    }

    private record Expiry(Moment at, String path) {}

    private final Term term;
    private final Function<ServerId, Channel> channels;
    private final ElectionWorld world;
    private final long maxGrantsPerEpoch;
    private final Moment startedAt;
    private final Set<ServerId> unreported;
    private final Map<String, Lock> locks = new LinkedHashMap<>();

    /** Paths that may need a grant, a record or an announcement. */
    private final Set<String> dirty = new LinkedHashSet<>();

    /** Paths whose grant waits until all replicas have its record, oldest first. */
    private final Set<String> replicating = new LinkedHashSet<>();

    private final Queue<Expiry> expiries = new PriorityQueue<>(Comparator.comparing(Expiry::at));

    /** Paths whose leader is to be asked to resign, each with the earliest moment. */
    private final Map<String, Moment> resignations = new TreeMap<>();

    /** Moment at which the leader of each followed path was asked last. It outlasts the term. */
    private final Map<String, Moment> askedAt;

    /** When the permits of unknown locks have expired, according to the members that have a complete table. */
    private Moment reportedPermitsEndAt = Moment.FOREVER;

    /** When the longest permit that the document allows would expire, if it was issued just before this term. */
    private Moment formerPermitsEndAt = Moment.FOREVER;

    /** Empty while this server lacks the document of its newest view. */
    private Optional<TtlBounds> bounds = Optional.empty();

    private Moment checkPermitsAt = Moment.FOREVER;
    private boolean synced;

    /**
     * Set while a leader that this coordinator does not know of may still have a valid permit. Its path is unknown too,
     * so granting any lock could make a second leader (E1).
     */
    private boolean awaitsUnknownPermits = true;

    private long epoch;
    private long grantsInEpoch;
    private Moment requestViewAt = Moment.FOREVER;

    Coordinator(
            Moment now,
            Term term,
            Function<ServerId, Channel> channels,
            ElectionWorld world,
            long maxGrantsPerEpoch,
            Map<String, Moment> askedAt) {
        this.term = term;
        this.channels = channels;
        this.world = world;
        this.maxGrantsPerEpoch = maxGrantsPerEpoch;
        this.askedAt = askedAt;
        startedAt = now;
        unreported = new TreeSet<>(term.members());
    }

    void receive(Moment now, ServerId from, Update update) {
        switch (update) {
            case Update.Reported report -> reported(now, from, report);
            case Update.Store store -> {
                if (unreported.contains(from)) {
                    store.lock()
                            .ifPresent(
                                    lock -> reserve(store.path(), new Reservation(lock, now.plus(lock.reservedFor()))));
                }
            }
            case Update.Claim claim -> claim(now, from, claim);
            case Update.Withdraw withdraw -> withdraw(from, withdraw.path());
            case Update.Announce announce -> setLeader(from, announce.path(), announce.leader());
            // Only a coordinator sends these.
            case Update.Synced _, Update.Grant _, Update.Deny _, Update.Resign _ -> {}
        }
    }

    private void reported(Moment now, ServerId from, Update.Reported report) {
        if (unreported.remove(from)) {
            report.unknownPermitsFor()
                    .ifPresent(it -> reportedPermitsEndAt = Moment.earlier(reportedPermitsEndAt, now.plus(it)));
        }
    }

    /**
     * Notes a reservation that a member has reported. If there are several for one path, the highest token wins,
     * because the later grant proves that the earlier lock has ended, even if a member has missed that.
     */
    private void reserve(String path, Reservation reported) {
        Lock lock = locks.computeIfAbsent(path, it -> new Lock());
        Comparator<Reservation> order =
                Comparator.<Reservation>comparingLong(it -> it.lock().token()).thenComparing(Reservation::until);
        lock.reservation =
                Stream.concat(lock.reservation.stream(), Stream.of(reported)).max(order);
        expiries.add(new Expiry(reported.until(), path));
        dirty.add(path);
    }

    private void claim(Moment now, ServerId from, Update.Claim claim) {
        Lock lock = locks.computeIfAbsent(claim.path(), path -> new Lock());
        Claimant claimant = lock.claimants.computeIfAbsent(from, Claimant::new);
        boolean isHolder = claimant == lock.holder;
        if (claim.token() != Leader.VACANT && !(isHolder && claim.token() == lock.token)) {
            assign(claim.path(), lock, claimant, claim.token());
        } else if (claim.token() == Leader.VACANT && isHolder && claimant.ticket != claim.ticket()) {
            assign(claim.path(), lock, null, Leader.VACANT);
        }
        claimant.ticket = claim.ticket();
        claimant.candidacy = claim.candidacy();
        claimant.formerToken = claim.formerToken();
        claimant.canServe = claim.canServe();
        claimant.waitingSince = now.minus(claim.waited());
        // A later claim may have crossed an announcement on the way, so the leader that it names may be out of date. It
        // counts only in the report, or if the server says that it knows none.
        if (unreported.contains(from) || claim.knownToken() == Leader.UNKNOWN) {
            claimant.knownToken = claim.knownToken();
        }
        dirty.add(claim.path());
    }

    private void assign(String path, Lock lock, @Nullable Claimant holder, long token) {
        lock.assign(holder, token);
        replicating.remove(path);
        dirty.add(path);
    }

    private void setLeader(ServerId from, String path, Optional<Leader> leader) {
        Lock lock = locks.get(path);
        if (lock != null
                && lock.holder != null
                && lock.holder.server.equals(from)
                && lock.token == Leader.tokenOf(leader)) {
            lock.leader = leader;
            dirty.add(path);
        }
    }

    private void withdraw(ServerId from, String path) {
        Lock lock = locks.get(path);
        if (lock == null) {
            return; // The withdrawal has replaced a claim that was never sent.
        }
        channels.apply(from).cancel(path);
        if (lock.claimants.remove(from) == lock.holder) {
            assign(path, lock, null, Leader.VACANT);
        }
        dirty.add(path);
        if (isUnused(lock)) {
            locks.remove(path);
            dirty.remove(path);
        }
    }

    private static boolean isUnused(Lock lock) {
        return lock.claimants.isEmpty() && lock.reservation.isEmpty() && lock.published.isEmpty();
    }

    /** Grants free locks, and announces leaders. The view is the newest known one, and the bounds are its own. */
    void advance(Moment now, View view, Optional<TtlBounds> knownBounds) {
        setBounds(now, knownBounds);
        if (view.epoch() != epoch) {
            if (grantsInEpoch == maxGrantsPerEpoch) {
                dirty.addAll(locks.keySet());
            }
            epoch = view.epoch();
            grantsInEpoch = 0;
            requestViewAt = Moment.FOREVER;
        }
        if (mayDecide()) {
            expire(now);
            decideAll(now);
            sendGrants();
            askToResign(now);
            checkLongerPermits(now, view);
        }
        if (!requestViewAt.isAfter(now)) {
            requestViewAt = now.plus(VIEW_RETRY_DELAY);
            world.requestView();
        }
    }

    /**
     * Returns whether enough is known to grant locks. A member that has not reported may hold any lock, and without the
     * document it is unknown how long earlier permits last. A grant could then make a second leader (E1).
     */
    private boolean mayDecide() {
        return unreported.isEmpty() && bounds.isPresent();
    }

    private void setBounds(Moment now, Optional<TtlBounds> next) {
        if (next.equals(bounds)) {
            return;
        }
        bounds = next;
        next.ifPresent(it -> {
            // An incarnation that ended before this term has had no lease since, and so has issued no permit (I10). The
            // wait can therefore count from the start of the term.
            formerPermitsEndAt =
                    Moment.earlier(formerPermitsEndAt, startedAt.plus(ElectionLimits.lockDelay(it.longestPermit())));
            checkPermitsAt = it.longestPermit().equals(it.maxTtl()) ? Moment.FOREVER : now;
            dirty.addAll(locks.keySet());
        });
    }

    private boolean admits(Candidacy candidacy) {
        return bounds.orElseThrow().admits(candidacy);
    }

    /**
     * Reports when all permits longer than {@code max_ttl} have ended, so that the document can forget the former
     * bound. The finding stays true, because no coordinator grants a longer lock under this document (E1).
     */
    private void checkLongerPermits(Moment now, View view) {
        if (checkPermitsAt.isAfter(now)) {
            return;
        }
        checkPermitsAt = now.plus(PERMIT_CHECK_INTERVAL);
        if (!awaitsUnknownPermits
                && locks.values().stream().flatMap(Lock::leaders).allMatch(this::admits)) {
            world.longerPermitsEnded(view);
        }
    }

    private void expire(Moment now) {
        if (awaitsUnknownPermits && !unknownPermitsEndAt().isAfter(now)) {
            awaitsUnknownPermits = false;
            dirty.addAll(locks.keySet());
        }
        while (!expiries.isEmpty() && !expiries.element().at().isAfter(now)) {
            String path = expiries.remove().path();
            Lock lock = locks.get(path);
            if (lock != null
                    && lock.reservation.filter(it -> !it.until().isAfter(now)).isPresent()) {
                lock.reservation = Optional.empty();
                dirty.add(path);
            }
        }
    }

    /** End of all unknown permits. Each of the two bounds is safe by itself, so the earlier one counts. */
    private Moment unknownPermitsEndAt() {
        return Moment.earlier(reportedPermitsEndAt, formerPermitsEndAt);
    }

    private void decideAll(Moment now) {
        if (dirty.isEmpty() && synced) {
            return;
        }
        if (term.replicas().stream().anyMatch(it -> channels.apply(it).size() > MAX_BACKLOG)) {
            return;
        }
        for (String path : dirty) {
            Lock lock = Objects.requireNonNull(locks.get(path));
            decide(now, path, lock);
            if (isUnused(lock)) {
                locks.remove(path);
            }
        }
        dirty.clear();
        if (!synced) {
            publish(new Update.Synced(ElectionLimits.remaining(now, unknownPermitsEndAt())));
            synced = true;
        }
    }

    private void decide(Moment now, String path, Lock lock) {
        // The reservation ends only when the holder's server has confirmed the resumed lock. From then on, that server
        // keeps the lock until the permits of the earlier connection have expired, too.
        boolean endsReservation = lock.leader.isPresent() && lock.reservation.isPresent();
        if (endsReservation) {
            lock.reservation = Optional.empty();
        }
        for (Claimant claimant : lock.waiting().toList()) {
            if (claimant.formerToken != Leader.VACANT) {
                resume(path, lock, claimant);
            }
        }
        grant(now, path, lock);
        if (endsReservation || !lock.published.equals(lock.record(Duration.ZERO))) {
            lock.published = lock.record(Duration.ZERO);
            Moment reservedUntil = lock.reservation.map(Reservation::until).orElse(now);
            publish(new Update.Store(path, lock.record(ElectionLimits.remaining(now, reservedUntil))));
        }
        announce(path, lock);
        planResignation(path, lock);
    }

    /**
     * Lets a candidate resume its lock, or denies that. While earlier locks are unknown, there is no record to check,
     * and the coordinator trusts the candidate. That is safe, because the candidate accepts the answer only while its
     * former permit is valid, and until then nobody else can have got the lock (E1).
     */
    private void resume(String path, Lock lock, Claimant claimant) {
        boolean isOwn = lock.reservation
                .map(Reservation::lock)
                .map(it -> it.token() == claimant.formerToken && it.candidacy().isResumedBy(claimant.candidacy))
                .orElse(awaitsUnknownPermits);
        if (isOwn && lock.holder == null && admits(claimant.candidacy)) {
            lock.assign(claimant, claimant.formerToken);
            replicating.add(path);
        } else {
            channels.apply(claimant.server).put(path, new Update.Deny(claimant.ticket));
            claimant.ticket = 0;
        }
        claimant.knownToken = Leader.UNKNOWN;
    }

    private void grant(Moment now, String path, Lock lock) {
        if (lock.holder != null || mayHaveLeader(lock) || grantsInEpoch == maxGrantsPerEpoch) {
            return;
        }
        // The ttl is checked here, too, because a server may not know yet that max_ttl was lowered. A longer permit
        // would outlast the wait of a later coordinator (E1). A server that can hold the data which follow the path
        // comes first, because any other leader would be asked to resign.
        Optional<Claimant> first = lock.waiting()
                .filter(it -> admits(it.candidacy))
                .min(Comparator.comparing((Claimant it) -> !it.canServe).thenComparing(it -> it.waitingSince));
        if (first.isEmpty()) {
            return;
        }
        Claimant winner = first.get();
        // The token begins with the epoch, so the coordinator of any later term issues higher ones (E2).
        lock.assign(winner, Math.multiplyExact(epoch, ElectionLimits.TOKENS_PER_EPOCH) + ++grantsInEpoch);
        winner.knownToken = Leader.UNKNOWN;
        replicating.add(path);
        if (grantsInEpoch == maxGrantsPerEpoch / 2 + 1) {
            requestViewAt = now;
        }
    }

    /** Returns whether a program may lead with a permit of an incarnation that has ended. */
    private boolean mayHaveLeader(Lock lock) {
        return lock.reservation.isPresent() || awaitsUnknownPermits;
    }

    private void publish(Update update) {
        for (ServerId member : term.members()) {
            Channel channel = channels.apply(member);
            if (!synced || term.replicas().contains(member) || channel.size() < MAX_BACKLOG) {
                channel.put(update);
            }
        }
    }

    /**
     * Sends each grant once all replicas have its record. Otherwise, if the holder's server were lost, a later
     * coordinator might not learn of the lock, and would grant it again while its leader has a permit (E1).
     */
    private void sendGrants() {
        for (Iterator<String> paths = replicating.iterator(); paths.hasNext(); ) {
            String path = paths.next();
            if (term.replicas().stream().anyMatch(it -> channels.apply(it).lacksRecord(path))) {
                return;
            }
            Lock lock = Objects.requireNonNull(locks.get(path));
            Claimant holder = Objects.requireNonNull(lock.holder);
            channels.apply(holder.server).put(path, new Update.Grant(holder.ticket, lock.token));
            paths.remove();
        }
    }

    private void announce(String path, Lock lock) {
        if (lock.leader.isEmpty() && (lock.holder != null || mayHaveLeader(lock))) {
            return;
        }
        for (Claimant claimant : lock.claimants.values()) {
            if (claimant != lock.holder && claimant.knownToken != lock.token) {
                claimant.knownToken = lock.token;
                channels.apply(claimant.server).put(path, new Update.Announce(path, lock.leader));
            }
        }
    }

    private void planResignation(String path, Lock lock) {
        if (isMisplaced(lock)) {
            Moment allowedAt = askedAt.getOrDefault(path, Moment.NEVER).plus(RESIGN_INTERVAL);
            resignations.put(path, allowedAt);
        } else {
            resignations.remove(path);
        }
    }

    private static boolean isMisplaced(Lock lock) {
        return lock.holder != null
                && lock.leader.isPresent()
                && !lock.holder.canServe
                && lock.waiting().anyMatch(it -> it.canServe);
    }

    private void askToResign(Moment now) {
        for (String path : List.copyOf(
                Maps.filterValues(resignations, at -> !at.isAfter(now)).keySet())) {
            resignations.remove(path);
            Lock lock = locks.get(path);
            if (lock != null && isMisplaced(lock)) {
                askedAt.values().removeIf(at -> at.plus(RESIGN_INTERVAL).isBefore(now));
                askedAt.put(path, now);
                channels.apply(Objects.requireNonNull(lock.holder).server)
                        .put(path, new Update.Resign(path, lock.token));
            }
        }
    }

    Moment wakeAt() {
        if (!mayDecide()) {
            return requestViewAt;
        }
        Moment wake = Moment.earlier(requestViewAt, awaitsUnknownPermits ? unknownPermitsEndAt() : Moment.FOREVER);
        wake = Moment.earlier(wake, checkPermitsAt);
        wake = expiries.isEmpty()
                ? wake
                : Moment.earlier(wake, expiries.element().at());
        return resignations.values().stream().reduce(wake, Moment::earlier);
    }

    /** Members whose report is missing, and for how long. */
    Map<ServerId, Duration> unreported(Moment now) {
        return Maps.toMap(unreported, server -> now.since(startedAt));
    }
}
