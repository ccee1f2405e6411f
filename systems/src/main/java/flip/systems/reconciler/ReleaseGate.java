package flip.systems.reconciler;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.MemberStatus;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.placement.PlanHistory;
import org.jspecify.annotations.Nullable;

/**
 * The check that tells the {@link Acquirer} which servers still have to release a group before this server may acquire
 * it (R11).
 *
 * <p>A server that the view shows as down needs no check, because its lease had expired before that view could be
 * chosen (I10). A system for which that is not enough also waits in {@link Guards} or {@link Fences}. A server that is
 * up, however, keeps its lease, and may take any time to release what a new plan has taken from it. The gate therefore
 * waits for that server's own word, which comes in the headers of its messages. The server must have <em>settled</em>
 * the plan's epoch, meaning that it holds nothing outside that plan, or must have reported this particular group as
 * released. Having settled an earlier epoch is enough if no plan from then on gave it the group.
 *
 * <p>Every server that is up is asked, and not only the previous owner. Suppose that an address moves from A to B, and
 * on to C while A is still releasing it. B never acquired it and has nothing to release, so if C asked only B, both A
 * and C would hold the address (I3). Replicated groups pass at once, because they are meant to be on several servers.
 */
final class ReleaseGate {
    private final ServerId self;
    private final PlanHistory history;

    ReleaseGate(ServerId self, PlanHistory history) {
        this.self = self;
        this.history = history;
    }

    /**
     * Servers that must still release the group; empty when this server may acquire it.
     *
     * @param placed group of that plan
     * @param plan plan of the newest known view
     * @param members what the other members last said
     */
    ImmutableSortedSet<ServerId> awaited(
            PlacedGroup placed, Plan plan, ImmutableSortedMap<ServerId, MemberStatus> members) {
        if (placed.spec().kind() == SystemSpec.Kind.REPLICATE) {
            return ImmutableSortedSet.of();
        }
        ImmutableSortedSet.Builder<ServerId> awaited = ImmutableSortedSet.naturalOrder();
        plan.view().serverStates().forEach((other, serverState) -> {
            if (isAsked(other, serverState) && !hasReleased(other, serverState, members.get(other), placed, plan)) {
                awaited.add(other);
            }
        });
        return awaited.build();
    }

    /**
     * Returns whether this server must wait for another one. That applies to every server that is up, even outside the
     * system, because a new configuration may only just have removed it from the system.
     */
    private boolean isAsked(ServerId other, ServerState serverState) {
        return !other.equals(self) && serverState.state() == ServerState.State.UP;
    }

    private boolean hasReleased(
            ServerId other, ServerState serverState, @Nullable MemberStatus member, PlacedGroup placed, Plan plan) {
        if (member == null || member.settled() < 0) {
            return false;
        }
        // Only the incarnation that is up in the view counts. An earlier one may have reported a release, and the
        // present one may have acquired the group since (R11).
        if (!serverState.isUp(member.incarnation())) {
            return false;
        }
        // The server holds nothing outside the plan of exactly this epoch. A later epoch proves nothing, because its
        // plan may give the group back to that server (R11, I3).
        if (member.settled() == plan.epoch()) {
            return true;
        }
        // Or it has released this group, and is still busy with others.
        if (member.releaseProgress().hasReleased(plan.epoch(), plan.indexOf(placed))) {
            return true;
        }
        // Or it held nothing outside an earlier plan, and no plan since has given it the group.
        return member.settled() < plan.epoch() && history.neverAssigned(other, placed, member.settled());
    }
}
