package flip.systems.election;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * This server's copy of all locks of the cluster.
 *
 * <p>A coordinator grants a lock only after all <em>replicas</em> of its term have the record. So the table of a
 * replica stays <em>complete</em> while it is a replica in one incarnation. It cannot skip a term with grants, because
 * those also wait for its report. One complete table tells a later coordinator which locks the lost servers had. The
 * tables of other servers are only shown to operators.
 */
final class LockTable {
    private record Entry(LockRecord lock, Moment reservedUntil, long term) {}

    private final ServerId self;
    private final Map<String, Entry> entries = new TreeMap<>();
    private Term term = Term.NONE;
    private boolean complete;

    /** Whether the coordinator of this term has sent all records. */
    private boolean synced;

    /** Until then, a permit may be valid whose lock is in no record. */
    private Moment unknownPermitsEndAt = Moment.NEVER;

    LockTable(ServerId self) {
        this.self = self;
    }

    void startTerm(Moment now, Term next) {
        if (!next.continues(term, self)) {
            entries.clear();
        }
        complete &= next.continues(term, self) && next.replicas().contains(self);
        synced = false;
        entries.replaceAll((path, entry) ->
                entry.lock().held() && !next.continues(term, entry.lock().server()) ? reserve(now, entry) : entry);
        term = next;
    }

    /**
     * Reserves the lock of a server that has ended. E1: the server has had no lease since the view that ended it (I10),
     * so its last permit was given before now.
     */
    private static Entry reserve(Moment now, Entry entry) {
        Duration delay = ElectionLimits.lockDelay(entry.lock().candidacy().ttl());
        return new Entry(entry.lock().with(false, delay), now.plus(delay), entry.term());
    }

    void store(Moment now, Update.Store store) {
        store.lock()
                .ifPresentOrElse(
                        lock -> entries.put(store.path(), new Entry(lock, now.plus(lock.reservedFor()), term.id())),
                        () -> entries.remove(store.path()));
    }

    void synced(Moment now, Update.Synced sync) {
        entries.values().removeIf(it -> it.term() != term.id());
        unknownPermitsEndAt = now.plus(sync.unknownPermitsFor());
        complete = term.replicas().contains(self);
        synced = true;
    }

    /** Tells the coordinator of the reserved locks. The others are reported by their own servers. */
    void report(Moment now, Channel channel) {
        if (complete) {
            locks(now).forEach((path, lock) -> {
                if (!lock.reservedFor().isZero()) {
                    channel.put(new Update.Store(path, Optional.of(lock)));
                }
            });
        }
    }

    /** Time for which a permit may be valid that this table lacks; empty unless the table is complete. */
    Optional<Duration> unknownPermitsBound(Moment now) {
        return complete ? Optional.of(ElectionLimits.remaining(now, unknownPermitsEndAt)) : Optional.empty();
    }

    /** Time for which the coordinator of this term grants nothing; zero if it has not said so. */
    Duration unknownPermitsFor(Moment now) {
        return synced ? ElectionLimits.remaining(now, unknownPermitsEndAt) : Duration.ZERO;
    }

    /** Returns the locks that are held or reserved, by path. */
    ImmutableSortedMap<String, LockRecord> locks(Moment now) {
        Map<String, LockRecord> present = Maps.transformValues(
                entries, it -> it.lock().with(it.lock().held(), ElectionLimits.remaining(now, it.reservedUntil())));
        return ImmutableSortedMap.copyOf(
                Maps.filterValues(present, it -> it.held() || !it.reservedFor().isZero()));
    }
}
