package flip.systems.reconciler;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.systems.catalog.DatumName;
import flip.systems.reconciler.MembershipSnapshot.Release;
import flip.systems.reconciler.MembershipSnapshot.Rights;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Decides whether a reconciliation is needed, and how much of one. Checking thousands of data after every event would
 * delay the pings that renew the lease. So most events cause no check, the end of a run causes one of the affected
 * groups, and only a real change or a timer causes a full one.
 */
final class ReconcileTrigger {
    /** Pause between two checks for the news of other servers, for each waiting group and each of those servers. */
    private static final Duration PAUSE_PER_GROUP_AND_SERVER = Duration.ofNanos(20_000);

    /** A shorter pause is left out, so that a small cluster acts on each report at once. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(20);

    /** An address may be on no server for the length of a pause. */
    private static final Duration MAX_PAUSE = Duration.ofMillis(500);

    /** Data whose runs ended, or that were lost, since the last reconciliation. */
    private final NavigableSet<DatumName> ended = new TreeSet<>();

    private boolean changed = true;
    private Moment wakeAt;

    /** Whether nothing was left to do at the last reconciliation. */
    private boolean done;

    /** End of a lease that was too short for an {@code alive}. A later one allows another try. */
    private Moment shortLease = Moment.FOREVER;

    /** Whether something that a group may wait for has changed since the last full reconciliation. */
    private boolean hasNews;

    private Moment pausedUntil = Moment.NEVER;

    // Membership at the last reconciliation.
    private Rights rights = new Rights(false, false, Incarnation.NONE, 0);
    private ImmutableList<Release> releases = ImmutableList.of();

    ReconcileTrigger(Moment now) {
        wakeAt = now;
    }

    /** Notes that a run for a datum has ended, or that the datum was lost. */
    void ended(DatumName name) {
        ended.add(name);
    }

    /** Asks for a full reconciliation, because the plan or another condition has changed. */
    void change() {
        changed = true;
    }

    /**
     * Notes what the other servers have reported. While several of them release thousands of groups, their reports come
     * faster than a busy host can check all groups, and its pings would wait behind them until the lease is lost. So a
     * report may have to wait for its check, which can delay a handover, but never allow one.
     *
     * @param cost the number of groups that wait to be acquired or released, times that of the other servers
     */
    void readNews(Moment now, MembershipSnapshot snapshot, long cost) {
        hasNews = hasNews || (!done && isNews(snapshot));
        if (hasNews && !pausedUntil.isAfter(now)) {
            changed = true;
            Duration pause = Comparators.min(PAUSE_PER_GROUP_AND_SERVER.multipliedBy(cost), MAX_PAUSE);
            pausedUntil = pause.compareTo(MIN_PAUSE) < 0 ? Moment.NEVER : now.plus(pause);
        }
    }

    /** Lets the next report be checked at once. */
    void endPause() {
        pausedUntil = Moment.NEVER;
    }

    boolean isNeeded(Moment now, MembershipSnapshot snapshot) {
        return !ended.isEmpty() || isFullRunNeeded(now, snapshot);
    }

    /** Returns whether all data must be checked, and not only those of ended runs. */
    boolean isFullRunNeeded(Moment now, MembershipSnapshot snapshot) {
        return changed || !wakeAt.isAfter(now) || !snapshot.has(now, rights);
    }

    /** Returns whether something has changed that a group may wait for. */
    private boolean isNews(MembershipSnapshot snapshot) {
        return snapshot.leaseUntil().isAfter(shortLease) || !releases.equals(snapshot.releases());
    }

    /** Returns whether there was a lease at the last reconciliation. */
    boolean wasLeased() {
        return rights.leased();
    }

    /** Notes the beginning of a reconciliation, and returns the data of ended runs. */
    ImmutableSet<DatumName> begin(boolean isFull) {
        hasNews &= !isFull;
        ImmutableSet<DatumName> taken = ImmutableSet.copyOf(ended);
        ended.clear();
        changed = false;
        return taken;
    }

    /**
     * Notes the end of a reconciliation.
     *
     * @param isDone whether nothing is left to do
     * @param due next moment at which something is due
     * @param unleasedUntil end of a lease that was too short; {@link Moment#FOREVER} if none was
     */
    void done(Moment now, MembershipSnapshot snapshot, boolean isDone, Moment due, Moment unleasedUntil) {
        done = isDone;
        wakeAt = due;
        shortLease = unleasedUntil;
        releases = isDone ? ImmutableList.of() : snapshot.releases();
        rights = snapshot.rights(now);
    }

    Moment wakeAt() {
        return hasNews ? Moment.earlier(wakeAt, pausedUntil) : wakeAt;
    }
}
