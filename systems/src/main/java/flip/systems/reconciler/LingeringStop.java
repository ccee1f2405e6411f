package flip.systems.reconciler;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import flip.membership.MemberStatus;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DataGroupName;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The wait of a stopping server for the connections of its {@link LingeringAddresses} (docs/internals/lifecycle.md, "A
 * stop with linger").
 *
 * <p>During the wait the server only asks for a view in which it is leaving, so its data move as in a drain. For the
 * membership it is otherwise an ordinary standby, with a lease, a vote, and the right to claim at a witness. The stop
 * proper, with its time limits and the yield of the casting vote, begins when the wait is over. Had the server yielded
 * before, a crash of its successor in those minutes would leave nobody who can serve.
 *
 * <p>Safety does not depend on this class, because the wait may end at any moment. It only decides whether waiting is
 * still of use, and makes sure that it never prolongs an outage which the restart of this server would end.
 */
final class LingeringStop {
    private final DesiredState desiredState;
    private final Holdings holdings;
    private boolean isWaiting;

    /** Moment by which a view must have taken this server's data away, as in any stop. */
    private Moment handoverUntil = Moment.NEVER;

    private Moment until = Moment.NEVER;

    /** The groups that this server could hold, and that had a healthy owner when the stop began. */
    private ImmutableList<DataGroupName> served = ImmutableList.of();

    /** One of them that has lost its owner since. */
    private Optional<PlacedGroup> unserved = Optional.empty();

    LingeringStop(DesiredState desiredState, Holdings holdings) {
        this.desiredState = desiredState;
        this.holdings = holdings;
    }

    /** Begins the wait if this server has an address with {@code linger}. {@link #whyEnd} may end it at once. */
    void begin(Moment now) {
        Duration longest = holdings.all().stream()
                .filter(Holding::isHeld)
                .map(it -> desiredState.spec(it.configuredDatum()).supervision().linger())
                .reduce(Duration.ZERO, Comparators::max);
        Plan plan = desiredState.plan();
        isWaiting = !longest.isZero();
        handoverUntil = now.plus(plan.timing().pingTimeout());
        until = now.plus(longest);
        if (isWaiting) {
            served = plan.groups().values().stream()
                    .filter(it -> it.spec().servers().contains(desiredState.self()) && hasFitOwner(it))
                    .map(PlacedGroup::name)
                    .collect(ImmutableList.toImmutableList());
        }
    }

    /** Takes the plan that has just come into force. */
    void planned(Plan plan) {
        unserved = served.stream()
                .flatMap(name -> Optional.ofNullable(plan.groups().get(name)).stream())
                .filter(it -> !it.group().isDisabled() && !hasFitOwner(it))
                .findFirst();
    }

    private boolean hasFitOwner(PlacedGroup placed) {
        return placed.owners().stream().anyMatch(owner -> isFit(owner, placed));
    }

    private boolean isFit(ServerId server, PlacedGroup placed) {
        return desiredState.view().fitness(server, placed.spec().name()) != Fitness.UNFIT;
    }

    /** Returns why the wait must end now; empty if it may go on. */
    Optional<String> whyEnd(Moment now, MembershipSnapshot snapshot) {
        ServerId self = desiredState.self();
        if (!snapshot.isLeased(now) || !snapshot.isUp(self)) {
            return Optional.of("this server has lost its lease");
        } else if (!until.isAfter(now)) {
            return Optional.of("the time limit is over");
        } else if (!handoverUntil.isAfter(now) && desiredState.view().isAvailable(self)) {
            return Optional.of("the voters have not agreed to the stop of this server in time");
        } else if (unserved.isPresent()) {
            return Optional.of("this server is stopping, and no other one can serve " + unserved.get());
        }
        Map<ServerId, MemberStatus> members = snapshot.members().get();
        boolean isOfUse = holdings.all().stream()
                .filter(it -> it.state() == HoldingState.LINGERING || (it.isHeld() && isUndisturbed(it)))
                .flatMap(it -> desiredState.plan().find(it.name()).stream())
                .anyMatch(placed -> placed.spec().lingers() && hasSuccessor(placed, members));
        return isOfUse ? Optional.empty() : Optional.of("this server is stopping, and no successor serves the address");
    }

    /** Returns whether an address that is still owned here may yet begin to linger. */
    private boolean isUndisturbed(Holding holding) {
        return holding.isAcquiredHere() && holding.downFailures() == 0 && !desiredState.isPaused();
    }

    /** Returns whether another server serves the group, or could if the plan has not moved it yet. */
    private boolean hasSuccessor(PlacedGroup placed, Map<ServerId, MemberStatus> members) {
        List<ServerId> candidates =
                placed.owners().contains(desiredState.self()) ? placed.spec().servers() : placed.owners();
        return candidates.stream()
                .filter(it -> !it.equals(desiredState.self()))
                .filter(it -> desiredState.view().isAvailable(it) && isFit(it, placed))
                .flatMap(it -> Stream.ofNullable(members.get(it)))
                .anyMatch(it -> goesOn(it, placed));
    }

    /**
     * The flags arrive before any view does. So when both servers of a pair stop, each hears of the other's stop before
     * it could yield to it (W4).
     */
    private boolean goesOn(MemberStatus successor, PlacedGroup placed) {
        Plan plan = desiredState.plan();
        return !successor.flags().contains(Header.Flag.STOPPING)
                && !successor.flags().contains(Header.Flag.LEAVING)
                && !successor
                        .overdueGroups()
                        .contains(plan.view().configVersion().version(), plan.indexOf(placed));
    }

    void end() {
        isWaiting = false;
        served = ImmutableList.of();
    }

    boolean isWaiting() {
        return isWaiting;
    }

    /** Returns whether the stop is so young that this server may still serve its data until others are ready. */
    boolean isHandingOver(Moment now) {
        return now.isBefore(handoverUntil);
    }

    /** Next moment at which {@link #whyEnd} may have another answer without any event. */
    Moment wakeAt() {
        if (!isWaiting) {
            return Moment.FOREVER;
        }
        return desiredState.view().isAvailable(desiredState.self()) ? Moment.earlier(handoverUntil, until) : until;
    }
}
