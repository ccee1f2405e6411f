package flip.membership;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.UnreleasedData;
import java.time.Duration;

/** Flags by which this server reports its own problems in each header. */
final class LocalFlags {
    /** Time between two test writes. */
    private static final Duration DISK_TEST_PERIOD = Duration.ofSeconds(10);

    private final LocalServer self;
    private final LocalIncarnation local;
    private boolean dataMissing;
    private boolean outdatedSettings;
    private OverdueGroups overdueGroups = OverdueGroups.NONE;
    private UnreleasedData unreleased = UnreleasedData.NONE;

    /** Moment of the last update at which no write was pending. */
    private Moment writtenAt = Moment.NEVER;

    private Moment testedAt = Moment.NEVER;
    private ImmutableSet<Header.Flag> periodicFlags = ImmutableSet.of();

    LocalFlags(LocalServer self, LocalIncarnation local) {
        this.self = self;
        this.local = local;
    }

    void outdatedSettings(boolean outdated) {
        outdatedSettings = outdated;
    }

    /** Returns whether a write had been pending for a long time at the last update. */
    boolean isDiskFailing() {
        return periodicFlags.contains(Header.Flag.DISK);
    }

    UnreleasedData unreleased() {
        return unreleased;
    }

    void setUnreleased(UnreleasedData data) {
        unreleased = data;
    }

    OverdueGroups overdueGroups() {
        return overdueGroups;
    }

    void dataMissing(boolean missing, OverdueGroups overdue) {
        overdueGroups = overdue;
        dataMissing = missing;
    }

    /**
     * Returns the flags for the next message. Missing data are reported at once, because other servers read that flag
     * together with the settled epoch of the same header. The flags for relays and for the disk are those of the last
     * {@link #update}.
     */
    ImmutableSet<Header.Flag> latest() {
        ImmutableSet<Header.Flag> all = dataMissing ? with(Header.Flag.DATA_MISSING, periodicFlags) : periodicFlags;
        all = outdatedSettings ? with(Header.Flag.OUTDATED_SETTINGS, all) : all;
        all = local.hasDriverFailed() ? with(Header.Flag.DRIVER_FAILED, all) : all;
        return local.asksToLeave() ? with(Header.Flag.LEAVING, all) : all;
    }

    private static ImmutableSet<Header.Flag> with(Header.Flag one, ImmutableSet<Header.Flag> rest) {
        return ImmutableSet.<Header.Flag>builder().add(one).addAll(rest).build();
    }

    /**
     * Checks whether a member is reached only through relays, and whether the disk is slow or failing. That is done
     * once in a probe period, because doing it for each message would be too slow.
     */
    void update(Moment now) {
        ImmutableSet.Builder<Header.Flag> flags = ImmutableSet.builder();
        // Eight times L, so that a few lost packets set no flag.
        Duration limit = Duration.ofNanos(8 * self.pingTimeout().toNanos());
        for (Member member : self.members().all()) {
            if (self.isReached(now, member.id()) && member.isDetour(now, limit)) {
                flags.add(Header.Flag.DETOUR);
            }
        }
        if (!self.stateTracker().hasPendingWrites() || writtenAt.equals(Moment.NEVER)) {
            writtenAt = now;
        }
        if (now.since(writtenAt).compareTo(DISK_TEST_PERIOD) >= 0) {
            flags.add(Header.Flag.DISK);
        } else if (self.writeLatency().isSlow()) {
            flags.add(Header.Flag.SLOW_DISK);
        }
        periodicFlags = flags.build();
        testDisk(now);
    }

    /** Rewrites the state periodically, because only a write shows that the disk is full. */
    private void testDisk(Moment now) {
        if (!self.stateTracker().hasPendingWrites() && now.since(testedAt).compareTo(DISK_TEST_PERIOD) >= 0) {
            testedAt = now;
            self.stateTracker().rewrite();
        }
    }
}
