package flip.membership;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import java.time.Duration;

/** Flags of this server that it tells the others. */
final class LocalFlags {
    /** Time between two writes that only show whether the disk still takes one. */
    private static final Duration TRIAL_PERIOD = Duration.ofSeconds(10);

    private final LocalServer self;
    private final LocalIncarnation local;
    private boolean dataMissing;
    private boolean outdatedSettings;
    private OverdueGroups overdueGroups = OverdueGroups.NONE;

    /** Moment of the last look at which no write was pending. */
    private Moment writtenAt = Moment.NEVER;

    private Moment triedAt = Moment.NEVER;
    private ImmutableSet<Header.Flag> others = ImmutableSet.of();

    LocalFlags(LocalServer self, LocalIncarnation local) {
        this.self = self;
        this.local = local;
    }

    void outdatedSettings(boolean outdated) {
        outdatedSettings = outdated;
    }

    /** Returns whether a write had been pending for a long time at the last look. */
    boolean isDiskFailing() {
        return others.contains(Header.Flag.DISK);
    }

    OverdueGroups overdueGroups() {
        return overdueGroups;
    }

    void dataMissing(boolean missing, OverdueGroups overdue) {
        overdueGroups = overdue;
        dataMissing = missing;
    }

    /**
     * Flags that the next message tells. Missing data are told at once, because others combine them with the settled
     * epoch. The rest is as of the last look.
     */
    ImmutableSet<Header.Flag> latest() {
        ImmutableSet<Header.Flag> all = dataMissing ? with(Header.Flag.DATA_MISSING, others) : others;
        all = outdatedSettings ? with(Header.Flag.OUTDATED_SETTINGS, all) : all;
        return local.asksToLeave() ? with(Header.Flag.LEAVING, all) : all;
    }

    private static ImmutableSet<Header.Flag> with(Header.Flag one, ImmutableSet<Header.Flag> rest) {
        return ImmutableSet.<Header.Flag>builder().add(one).addAll(rest).build();
    }

    /** Looks for flags, once in a probe period. For each message it would take too long. */
    void update(Moment now) {
        ImmutableSet.Builder<Header.Flag> flags = ImmutableSet.builder();
        // Eight times L, so that a few lost packets set no flag.
        Duration limit = Duration.ofNanos(8 * self.pingTimeout().toNanos());
        for (Member member : self.members().all()) {
            if (self.isReached(now, member.id()) && member.isDetour(now, limit)) {
                flags.add(Header.Flag.DETOUR);
            }
        }
        if (!self.stateTracker().isBehind() || writtenAt.equals(Moment.NEVER)) {
            writtenAt = now;
        }
        if (now.since(writtenAt).compareTo(TRIAL_PERIOD) >= 0) {
            flags.add(Header.Flag.DISK);
        } else if (self.writeLatency().isSlow()) {
            flags.add(Header.Flag.SLOW_DISK);
        }
        others = flags.build();
        tryDisk(now);
    }

    /** Has the state written again from time to time. A full disk is noticed only by a write. */
    private void tryDisk(Moment now) {
        if (!self.stateTracker().isBehind() && now.since(triedAt).compareTo(TRIAL_PERIOD) >= 0) {
            triedAt = now;
            self.stateTracker().rewrite();
        }
    }
}
