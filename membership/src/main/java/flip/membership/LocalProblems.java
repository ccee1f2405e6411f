package flip.membership;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import java.time.Duration;

/** Problems of this server that it tells the others. */
final class LocalProblems {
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
    private ImmutableSet<Header.Problem> others = ImmutableSet.of();

    LocalProblems(LocalServer self, LocalIncarnation local) {
        this.self = self;
        this.local = local;
    }

    void outdatedSettings(boolean outdated) {
        outdatedSettings = outdated;
    }

    /** Returns whether a write had been pending for a long time at the last look. */
    boolean isDiskFailing() {
        return others.contains(Header.Problem.DISK);
    }

    OverdueGroups overdueGroups() {
        return overdueGroups;
    }

    void dataMissing(boolean missing, OverdueGroups overdue) {
        overdueGroups = overdue;
        dataMissing = missing;
    }

    /**
     * Problems that the next message tells. Missing data are told at once, because others combine them with the settled
     * epoch. The rest is as of the last look.
     */
    ImmutableSet<Header.Problem> latest() {
        ImmutableSet<Header.Problem> all = dataMissing ? with(Header.Problem.DATA_MISSING, others) : others;
        all = outdatedSettings ? with(Header.Problem.OUTDATED_SETTINGS, all) : all;
        return local.asksToLeave() ? with(Header.Problem.LEAVING, all) : all;
    }

    private static ImmutableSet<Header.Problem> with(Header.Problem one, ImmutableSet<Header.Problem> rest) {
        return ImmutableSet.<Header.Problem>builder().add(one).addAll(rest).build();
    }

    /** Looks for problems, once in a probe period. For each message it would take too long. */
    void update(Moment now) {
        ImmutableSet.Builder<Header.Problem> problems = ImmutableSet.builder();
        // Eight times L, so that a few lost packets are no problem.
        Duration limit = Duration.ofNanos(8 * self.pingTimeout().toNanos());
        for (Member member : self.members().all()) {
            if (self.isReached(now, member.id()) && member.isDetour(now, limit)) {
                problems.add(Header.Problem.DETOUR);
            }
        }
        if (!self.stateTracker().isBehind() || writtenAt.equals(Moment.NEVER)) {
            writtenAt = now;
        }
        if (now.since(writtenAt).compareTo(TRIAL_PERIOD) >= 0) {
            problems.add(Header.Problem.DISK);
        } else if (self.writeLatency().isSlow()) {
            problems.add(Header.Problem.SLOW_DISK);
        }
        others = problems.build();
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
