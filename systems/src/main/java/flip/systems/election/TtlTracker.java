package flip.systems.election;

import com.google.common.collect.Comparators;
import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps the longest ttl of this server on its disk, and bounds the permits that were given before this process began.
 * The coordinator needs that bound when nobody has a complete {@link LockTable}, as after a restart of all agents.
 *
 * <p>No server knows the permits of a lost disk, a removed server or a replaced cluster. Each of these changes the
 * {@link SavedTtl#basis}. Then the longest possible ttl counts.
 */
final class TtlTracker {
    /** Pause before a shorter ttl is saved, or a failed write is repeated. So candidates cannot wear the disk out. */
    private static final Duration SAVE_DELAY = Duration.ofSeconds(1);

    private final ElectionWorld world;
    private final Moment startedAt;

    /** Content of the file; empty if there was never a file. */
    private Optional<SavedTtl> saved;

    private Optional<SavedTtl> saving = Optional.empty();

    /** The disk has at least this ttl, however a write ends. */
    private Duration durable;

    private Optional<Long> basis = Optional.empty();
    private Duration formerTtl = Duration.ZERO;
    private Moment formerPermitsEndAt = Moment.NEVER;
    private Moment saveAt = Moment.FOREVER;
    private boolean failing;

    TtlTracker(Moment now, Optional<SavedTtl> saved, ElectionWorld world) {
        this.world = world;
        this.saved = saved;
        startedAt = now;
        durable = saved.filter(it -> !it.equals(SavedTtl.UNKNOWN))
                .map(SavedTtl::ttl)
                .orElse(Duration.ZERO);
    }

    /** Takes the basis of a view in which this server is up. */
    void setBasis(Moment now, long next) {
        if (basis.isEmpty() && saved.isPresent() && saved.get().basis() == next) {
            assumePermits(startedAt, saved.get().ttl());
        } else if (!basis.equals(Optional.of(next))) {
            assumePermits(now, ElectionLimits.MAX_TTL);
        }
        basis = Optional.of(next);
    }

    private void assumePermits(Moment givenAt, Duration ttl) {
        if (!ttl.isZero()) {
            formerTtl = ttl;
            formerPermitsEndAt = givenAt.plus(ElectionLimits.lockDelay(ttl));
        }
    }

    /** Notes that each valid permit belongs to a lock that a server holds now. */
    void forgetFormerPermits() {
        formerPermitsEndAt = Moment.NEVER;
    }

    Moment formerPermitsEndAt() {
        return formerPermitsEndAt;
    }

    /**
     * Saves the longest ttl if it has changed.
     *
     * @param needed longest ttl of this server's candidates and locks
     * @param mayCreate whether the first file may be written. Its absence shows that a cluster is new
     */
    void update(Moment now, Duration needed, boolean mayCreate) {
        if (basis.isEmpty() || saving.isPresent() || (saved.isEmpty() && !mayCreate)) {
            return;
        }
        if (!formerPermitsEndAt.isAfter(now)) {
            formerPermitsEndAt = Moment.NEVER;
            formerTtl = Duration.ZERO;
        }
        SavedTtl wanted = new SavedTtl(basis.get(), Comparators.max(needed, formerTtl));
        if (saved.equals(Optional.of(wanted))) {
            saveAt = Moment.FOREVER;
            return;
        }
        boolean onlyShortens = saved.isPresent()
                && saved.get().basis() == wanted.basis()
                && wanted.ttl().compareTo(durable) < 0;
        saveAt = Moment.earlier(saveAt, onlyShortens || failing ? now.plus(SAVE_DELAY) : now);
        if (!saveAt.isAfter(now)) {
            saveAt = Moment.FOREVER;
            saving = Optional.of(wanted);
            saved = Optional.of(SavedTtl.UNKNOWN);
            durable = Comparators.min(durable, wanted.ttl());
            world.saveTtl(wanted);
        }
    }

    void saveEnded(boolean succeeded) {
        failing = !succeeded;
        if (succeeded) {
            saved = saving;
            durable = saving.orElseThrow().ttl();
        }
        saving = Optional.empty();
    }

    /** Longest ttl for which this server may give permits. */
    Duration durable() {
        return durable;
    }

    /** Returns whether this server has never had a file, and so has never given a permit. */
    boolean isNew() {
        return saved.isEmpty();
    }

    Moment wakeAt() {
        if (saving.isPresent() || saved.isEmpty()) {
            return Moment.FOREVER;
        }
        return formerTtl.isZero() ? saveAt : Moment.earlier(saveAt, formerPermitsEndAt);
    }
}
