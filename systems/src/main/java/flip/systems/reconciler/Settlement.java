package flip.systems.reconciler;

import flip.membership.MemberStatus;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ReleaseProgress;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.BitSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Tracks the latest epoch that this server has <em>settled</em>, meaning that it holds nothing outside the plan of that
 * epoch. The next owners wait for that report before they acquire, or an address could have two owners (R11, I3). An
 * address that only lingers here does not count as held, and neither does a leftover whose {@code down} has failed
 * ({@link Holding#isStuck}).
 *
 * <p>If the release takes long, the server also reports which groups are still pending, so that the others can move.
 */
public final class Settlement {
    /** Delay before a report of the pending groups. Most releases are over by then, and need none. */
    private static final Duration REPORT_DELAY = Duration.ofMillis(20);

    /** Further delay for each group of the plan, because each report makes its receivers check all groups. */
    private static final Duration REPORT_DELAY_PER_GROUP = Duration.ofNanos(100_000);

    private final DesiredState desiredState;
    private final Holdings holdings;
    private long epoch = MemberStatus.NOT_SETTLED;

    /** Incarnation that has settled for {@link #epoch}. */
    private long incarnation;

    private ReleaseProgress reported = ReleaseProgress.NONE;
    private Moment reportAt = Moment.FOREVER;

    /** Data that were added to the configuration while this server held one that was removed from it. */
    private final Set<DatumName> replacements = new TreeSet<>();

    Settlement(DesiredState desiredState, Holdings holdings) {
        this.desiredState = desiredState;
        this.holdings = holdings;
    }

    /** Epoch up to which this server has released what it no longer owns. */
    public long epoch() {
        return epoch;
    }

    /** Checks whether the server has settled for the installed view. Returns whether that is new. */
    boolean update(MembershipSnapshot snapshot) {
        long viewEpoch = desiredState.view().epoch();
        boolean known =
                epoch == viewEpoch && incarnation == snapshot.incarnation().number();
        if (known || !isSettled(snapshot)) {
            return false;
        }
        if (snapshot.isUp(desiredState.self())) {
            holdings.noForeign();
        }
        epoch = viewEpoch;
        incarnation = snapshot.incarnation().number();
        return true;
    }

    /**
     * Takes a plan that is about to come into force. A new datum may be a removed one in another spelling, so new data
     * count as pending for as long as a removed one is still held here.
     */
    void planned(Plan next) {
        Plan before = desiredState.plan();
        if (before.view().configVersion().equals(next.view().configVersion())) {
            return;
        }
        if (holdings.all().stream()
                .noneMatch(it -> it.isHeld() && next.find(it.name()).isEmpty())) {
            replacements.clear();
            return;
        }
        next.groups().values().stream()
                .flatMap(placed -> placed.configuredData().stream())
                .map(ConfiguredDatum::name)
                .filter(name -> before.find(name).isEmpty())
                .forEach(replacements::add);
    }

    /** Returns a report if one is due, and has news. It is called after {@link #update}. */
    Optional<ReleaseProgress> progress(Moment now, MembershipSnapshot snapshot) {
        Plan plan = desiredState.plan();
        if (!snapshot.isUp(desiredState.self()) || desiredState.isPlanMissing() || epoch == plan.epoch()) {
            reportAt = Moment.FOREVER;
            return Optional.empty();
        }
        if (reportAt.isAfter(now)) {
            Duration delay = REPORT_DELAY.plus(
                    REPORT_DELAY_PER_GROUP.multipliedBy(plan.groups().size()));
            reportAt = Moment.earlier(reportAt, now.plus(delay));
            return Optional.empty();
        }
        reportAt = Moment.FOREVER;
        ReleaseProgress before = reported;
        reported = ReleaseProgress.of(plan.epoch(), pendingGroups(plan));
        return Optional.of(reported).filter(it -> !it.equals(before));
    }

    private BitSet pendingGroups(Plan plan) {
        BitSet pending = new BitSet();
        Consumer<PlacedGroup> mark = placed -> pending.set(plan.indexOf(placed));
        boolean holdsRemoved = false;
        for (Holding holding : holdings.all()) {
            if (isInsideThePlan(holding)) {
                continue;
            }
            // The group for which the job runs must wait, even if the job's datum has left that group.
            if (holding.isGroupJob()) {
                Optional.ofNullable(plan.groups().get(holding.group())).ifPresent(mark);
            }
            Optional<PlacedGroup> placed = plan.find(holding.name());
            if (placed.isPresent()) {
                mark.accept(placed.get());
            } else {
                holdsRemoved = true;
                // The datum may now belong to another system, whose group must wait for this release.
                plan.groupsWith(holding.name().datum()).forEach(mark);
            }
        }
        if (holdsRemoved) {
            replacements.forEach(name -> plan.find(name).ifPresent(mark));
        }
        return pending;
    }

    /** Moment at which a report is due. */
    Moment wakeAt() {
        return reportAt;
    }

    private boolean isSettled(MembershipSnapshot snapshot) {
        return snapshot.incarnation().number() != 0
                && desiredState.view().isFormed()
                && !desiredState.isPlanMissing()
                // Data that are being released are checked first, because they are the most likely to be outside the
                // plan.
                && holdings.toBeReleased().stream().allMatch(this::isInsideThePlan)
                && holdings.all().stream().allMatch(this::isInsideThePlan);
    }

    private boolean isInsideThePlan(Holding holding) {
        return !holding.isOwned()
                || holding.isStuck()
                || (desiredState.isAssignedHere(holding.name()) && !desiredState.isRegrouped(holding));
    }
}
