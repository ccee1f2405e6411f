package flip.systems.election;

import com.google.common.collect.Maps;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Grants the locks of one term. It learns of earlier locks from the reports of all members, so nothing is stored. It
 * never takes a lock back: only the holder's server frees it (E3).
 */
final class Coordinator {
    private static final Duration VIEW_RETRY_DELAY = Duration.ofSeconds(5);

    /** One server's part in a path. */
    private static final class Claimant {
        final ServerId server;
        long ticket;
        Moment waitingSince = Moment.FOREVER;

        /** Token of the leader that the server will know after all updates so far. */
        long knownToken = Leader.UNKNOWN;

        Claimant(ServerId server) {
            this.server = server;
        }
    }

    private static final class Lock {
        final Map<ServerId, Claimant> claimants = new TreeMap<>();

        @Nullable
        Claimant holder;

        long token = Leader.VACANT;

        /** Empty until the holder's server has announced its leader. */
        Optional<Leader> leader = Optional.empty();

        void assign(@Nullable Claimant newHolder, long newToken) {
            holder = newHolder;
            token = newToken;
            leader = Optional.empty();
        }
    }

    private final Function<ServerId, Channel> channels;
    private final ElectionWorld world;
    private final long maxGrantsPerEpoch;
    private final Moment startedAt;
    private final Set<ServerId> unreported;
    private final Map<String, Lock> locks = new LinkedHashMap<>();

    /** Paths that may need a grant or an announcement. */
    private final Set<String> dirty = new LinkedHashSet<>();

    /** E1: a server that is gone may have given a permit just before the view that ended it. */
    private boolean awaitsFormerPermits = true;

    private long epoch;
    private long grantsInEpoch;
    private Moment requestViewAt = Moment.FOREVER;

    Coordinator(
            Moment now, Term term, Function<ServerId, Channel> channels, ElectionWorld world, long maxGrantsPerEpoch) {
        this.channels = channels;
        this.world = world;
        this.maxGrantsPerEpoch = maxGrantsPerEpoch;
        startedAt = now;
        unreported = new TreeSet<>(term.members());
    }

    void receive(Moment now, ServerId from, Update update) {
        if (update instanceof Update.Reported) {
            unreported.remove(from);
        } else if (update instanceof Update.Claim claim) {
            claim(now, from, claim);
        } else if (update instanceof Update.Withdraw withdraw) {
            withdraw(from, withdraw.path());
        } else if (update instanceof Update.Announce announce) {
            setLeader(announce.path(), announce.leader());
        }
    }

    private void claim(Moment now, ServerId from, Update.Claim claim) {
        Lock lock = locks.computeIfAbsent(claim.path(), path -> new Lock());
        Claimant claimant = lock.claimants.computeIfAbsent(from, Claimant::new);
        if (claim.token() != Leader.VACANT) {
            lock.assign(claimant, claim.token());
        } else if (claimant == lock.holder && claimant.ticket != claim.ticket()) {
            lock.assign(null, Leader.VACANT);
        }
        claimant.ticket = claim.ticket();
        claimant.waitingSince = now.minus(claim.waited());
        // After the report, a claim may have crossed an announcement.
        if (unreported.contains(from) || claim.knownToken() == Leader.UNKNOWN) {
            claimant.knownToken = claim.knownToken();
        }
        dirty.add(claim.path());
    }

    private void setLeader(String path, Optional<Leader> leader) {
        Lock lock = locks.get(path);
        if (lock != null && lock.token == Leader.tokenOf(leader)) {
            lock.leader = leader;
            dirty.add(path);
        }
    }

    private void withdraw(ServerId from, String path) {
        Lock lock = locks.get(path);
        if (lock == null) {
            return; // The withdrawal took the place of the first claim.
        }
        channels.apply(from).cancel(path);
        if (lock.claimants.remove(from) == lock.holder) {
            lock.assign(null, Leader.VACANT);
            dirty.add(path);
        }
        if (lock.claimants.isEmpty()) {
            locks.remove(path);
            dirty.remove(path);
        }
    }

    /** Grants free locks, and announces leaders. The epoch is that of the newest known view. */
    void advance(Moment now, long knownEpoch) {
        if (knownEpoch != epoch) {
            if (grantsInEpoch == maxGrantsPerEpoch) {
                dirty.addAll(locks.keySet());
            }
            epoch = knownEpoch;
            grantsInEpoch = 0;
            requestViewAt = Moment.FOREVER;
        }
        if (awaitsFormerPermits && !formerPermitsEndAt().isAfter(now)) {
            awaitsFormerPermits = false;
            dirty.addAll(locks.keySet());
        }
        // E1: a member that has not reported may have any lock.
        if (unreported.isEmpty()) {
            for (String path : dirty) {
                Lock lock = Objects.requireNonNull(locks.get(path));
                grant(now, path, lock);
                announce(path, lock);
            }
            dirty.clear();
        }
        if (!requestViewAt.isAfter(now)) {
            requestViewAt = now.plus(VIEW_RETRY_DELAY);
            world.requestView();
        }
    }

    private void grant(Moment now, String path, Lock lock) {
        if (lock.holder != null || awaitsFormerPermits || grantsInEpoch == maxGrantsPerEpoch) {
            return;
        }
        Optional<Claimant> first = lock.claimants.values().stream()
                .filter(it -> it.ticket != 0)
                .min(Comparator.comparing(it -> it.waitingSince));
        if (first.isEmpty()) {
            return;
        }
        Claimant winner = first.get();
        // E2: each later term has only higher epochs.
        lock.assign(winner, Math.multiplyExact(epoch, ElectionLimits.TOKENS_PER_EPOCH) + ++grantsInEpoch);
        winner.knownToken = Leader.UNKNOWN;
        channels.apply(winner.server).put(path, new Update.Grant(winner.ticket, lock.token));
        if (grantsInEpoch == maxGrantsPerEpoch / 2 + 1) {
            requestViewAt = now;
        }
    }

    private void announce(String path, Lock lock) {
        if (lock.holder != null && lock.leader.isEmpty()) {
            return;
        }
        for (Claimant claimant : lock.claimants.values()) {
            if (claimant != lock.holder && claimant.knownToken != lock.token) {
                claimant.knownToken = lock.token;
                channels.apply(claimant.server).put(path, new Update.Announce(path, lock.leader));
            }
        }
    }

    private Moment formerPermitsEndAt() {
        return startedAt.plus(ElectionLimits.LOCK_DELAY);
    }

    Moment wakeAt() {
        return awaitsFormerPermits ? formerPermitsEndAt() : requestViewAt;
    }

    /** Members whose report is missing, and for how long. */
    Map<ServerId, Duration> unreported(Moment now) {
        return Maps.toMap(unreported, server -> now.since(startedAt));
    }
}
