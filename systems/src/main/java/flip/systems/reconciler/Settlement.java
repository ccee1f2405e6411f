package flip.systems.reconciler;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import flip.membership.MemberStatus;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.placement.Move;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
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

    /**
     * Returns those of the data that are known to be held: by this server, or by owners that report no missing data
     * under this plan.
     */
    public ImmutableSet<DatumName> held(Set<DatumName> names, ImmutableSortedMap<ServerId, MemberStatus> members) {
        if (desiredState.isPlanMissing()) {
            return ImmutableSet.of();
        }
        Set<ServerId> complete = complete(members);
        return names.stream()
                .filter(name -> isHeld(name, desiredState.plan().owners(name), complete))
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Returns whether the plan has the moves that give a datum an owner, and the new owners have those data. */
    public boolean hasArrived(List<Move> moves, ImmutableSortedMap<ServerId, MemberStatus> members) {
        Set<ServerId> complete = complete(members);
        return moves.stream()
                .filter(it -> !it.to().isEmpty())
                .allMatch(it -> !desiredState.isPlanMissing()
                        && it.isReflectedIn(desiredState.plan().owners(it.datum()))
                        && (it.gainers().isEmpty() || isHeld(it.datum(), it.gainers(), complete)));
    }

    private Set<ServerId> complete(ImmutableSortedMap<ServerId, MemberStatus> members) {
        return Maps.filterValues(members, member -> isComplete(member)).keySet();
    }

    private boolean isComplete(MemberStatus member) {
        return Math.max(member.settled(), member.releaseProgress().epoch())
                        == desiredState.view().epoch()
                && !member.flags().contains(Header.Flag.DATA_MISSING);
    }

    private boolean isHeld(DatumName name, List<ServerId> owners, Set<ServerId> complete) {
        return !owners.isEmpty()
                && owners.stream()
                        .allMatch(owner -> owner.equals(desiredState.self())
                                ? holdings.state(name) == HoldingState.ALIVE
                                : complete.contains(owner));
    }
}
