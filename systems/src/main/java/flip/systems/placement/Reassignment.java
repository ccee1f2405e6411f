package flip.systems.placement;

import flip.membership.protocol.Grade;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.systems.catalog.SystemSpec;

/**
 * A group that a view has taken away from a server, and the one place that works out why.
 *
 * <p>{@link PlacementRules} knows the reason when it moves a group, but only the proposer of a view runs the rules, and
 * the view carries only their result. Every server therefore derives the reason from the two views, which contain all
 * the facts on which the rules have acted.
 *
 * @param before view in which the server had the group
 * @param after view in which it no longer has it
 * @param placed the group, with its owners in {@code after}
 * @param from the former owner
 */
public record Reassignment(View before, View after, PlacedGroup placed, ServerId from) {
    /** What this server has observed of a former owner. The views say "out" both after a stop and after a failure. */
    public enum Observed {
        NOTHING,
        /** It has stopped answering, or has restarted without a clean stop. */
        ABSENCE,
        /** Its driver has sent the last will and its agent has not been heard since, or that driver has failed. */
        LAST_WILL
    }

    /** Returns the cause as far as the views show it. */
    public MoveCause cause() {
        return cause(Observed.NOTHING);
    }

    /** Returns the cause. If several apply, as in the drain of an unhealthy server, the first of them counts. */
    public MoveCause cause(Observed observed) {
        SystemSpec spec = placed.spec();
        if (!after.isAvailable(from)) {
            if (observed == Observed.LAST_WILL) {
                return MoveCause.AGENT_FAILED;
            }
            // A server that was cut off may ask to leave once it is heard again, which is a failure and not a stop.
            return isVotedDown() || observed == Observed.ABSENCE ? MoveCause.SERVER_DOWN : MoveCause.SERVER_LEFT;
        }
        if (placed.group().blockingOrder(from).isPresent() || !spec.servers().contains(from)) {
            return MoveCause.ORDER;
        }
        if (Leadership.lacksLock(spec, after, from) || Primaries.lacksRole(spec, after, from)) {
            return MoveCause.LEADER_CHANGED;
        }
        if (hasDatumFailed()) {
            return MoveCause.DATUM_FAILED;
        }
        if (isOwnerUnfit() || isSuccessorHealthier()) {
            return MoveCause.UNHEALTHY;
        }
        if (!before.configVersion().equals(after.configVersion())) {
            return MoveCause.ORDER;
        }
        if (spec.isFollower()) {
            return MoveCause.LEADER_CHANGED; // The new leader has reported before the former one.
        }
        boolean isBack = placed.owners().stream()
                .anyMatch(to -> Obstacles.of(spec, before, to, placed.group()).isPresent());
        return isBack ? MoveCause.FAILBACK : MoveCause.REBALANCE;
    }

    /** Returns whether the former owner is drained of the group. */
    public boolean isDrain() {
        return !placed.group().isDisabled()
                && placed.group().blockingOrder(from).isPresent();
    }

    /** Returns whether a quorum has declared the former owner down. */
    public boolean isVotedDown() {
        return after.stateOf(from)
                .filter(it -> it.state() == ServerState.State.DOWN)
                .isPresent();
    }

    /** Returns whether the former owner has given up on the group after its own failed attempts. */
    public boolean hasDatumFailed() {
        return after.isExcluded(from, placed.spec().name(), placed.group().name());
    }

    /** Returns whether the former owner cannot serve the system at all. */
    public boolean isOwnerUnfit() {
        return health(after, from).now().isFailed();
    }

    /** Returns whether a new owner has a better grade than the former one. */
    public boolean isSuccessorHealthier() {
        Grade grade = health(after, from).now();
        return placed.owners().stream().anyMatch(to -> health(after, to).now().isBetterThan(grade));
    }

    /** Returns whether the former owner could have kept the group, so that a comparison of servers has moved it. */
    public boolean isVoluntary() {
        return after.isAvailable(from)
                && placed.spec().servers().contains(from)
                && Candidates.isEligible(placed.spec(), after, from, placed.group());
    }

    /**
     * Returns whether the group has moved only because a health check has just failed. A lasting minor failure does not
     * count, because its server merely gives way to one that has recovered.
     */
    public boolean isForFailedCheck() {
        HealthCondition health = health(after, from);
        return isVoluntary()
                && health.has(Flag.CHECK_FAILS)
                && (health.isOutOfService() || health(before, from).best().isBetterThan(health.best()));
    }

    private HealthCondition health(View view, ServerId server) {
        return Candidates.health(placed.spec(), view, server);
    }
}
