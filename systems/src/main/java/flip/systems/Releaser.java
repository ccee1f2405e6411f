package flip.systems;

import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.NodeStatus.HoldingState;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.placement.PlacedGroup;
import java.util.List;

/** Releases data that this server holds and must not hold. {@code down} runs until it succeeds. */
final class Releaser {
    private final ServerId self;
    private final DesiredState desiredState;
    private final Holdings holdings;
    private final Rollbacks rollbacks;
    private final ActiveRuns runs;
    private final List<Action> actions;

    Releaser(
            ServerId self,
            DesiredState desiredState,
            Holdings holdings,
            Rollbacks rollbacks,
            ActiveRuns runs,
            List<Action> actions) {
        this.self = self;
        this.desiredState = desiredState;
        this.holdings = holdings;
        this.rollbacks = rollbacks;
        this.runs = runs;
        this.actions = actions;
    }

    /** Marks all data for release that must not be held now. */
    void release(Moment now, MembershipSnapshot snapshot, boolean all) {
        boolean leased = snapshot.isLeased(now);
        for (Holding holding : holdings.all()) {
            if (holding.isAliveOrStarting() && (all || mustRelease(holding, snapshot, leased))) {
                release(now, holding);
                if (!leased) {
                    // A group that was incomplete when the lease ended is not kept by half.
                    desiredState
                            .plan()
                            .find(holding.name())
                            .ifPresent(placed -> release(now, placed));
                }
            }
        }
    }

    private boolean mustRelease(Holding holding, MembershipSnapshot snapshot, boolean leased) {
        if (desiredState.view().isFormed() && !snapshot.isUp(self)) {
            return true;
        }
        // I3, I10: the lease has ended, and g later a voter may vote this server down.
        if (!leased
                && (holding.state() == HoldingState.ACQUIRING
                        || desiredState.policy(holding.configuredDatum())
                                == SystemSpec.NoQuorumPolicy.STOP)) {
            return true;
        }
        if (desiredState.isPlanMissing() || desiredState.isPaused()) {
            return false;
        }
        return !desiredState.isGivenHere(holding.name())
                || (leased
                        && desiredState.isOutdated(holding.configuredDatum())
                        && rollbacks.mayUpdate(holding.name()));
    }

    /** Marks the held data of a group for release. */
    void release(Moment now, PlacedGroup placed) {
        for (ConfiguredDatum configuredDatum : placed.configuredData()) {
            holdings.find(configuredDatum.name())
                    .filter(Holding::isAliveOrStarting)
                    .ifPresent(holding -> release(now, holding));
        }
    }

    private void release(Moment now, Holding holding) {
        holdings.release(now, holding);
        if (holding.isRunning()) {
            actions.add(runs.cancel(holding));
        }
    }

    /**
     * I3, I10: hurries the releases that began under the lease which has just ended. They do not
     * wait for their next retry, and get no more time than releases that begin now. Data that an
     * earlier incarnation left are not urgent, because they had no lease here.
     */
    void hurry(Moment now) {
        for (Holding holding : holdings.toBeReleased()) {
            if (holding.isAcquiredHere() && isUrgent(holding, false)) {
                holding.hurry(now);
                if (holding.isRunning()) {
                    runs.hurry(holding).ifPresent(actions::add);
                }
            }
        }
    }

    /** Starts every {@code down} that is due and has a free run. */
    void start(Moment now, MembershipSnapshot snapshot, boolean all) {
        boolean entitled = snapshot.isLeased(now) && snapshot.isUp(self);
        if (desiredState.isPaused() && entitled && !all) {
            return; // I3: nobody takes over while this server has a lease, and has not settled.
        }

        for (Holding holding : holdings.toBeReleased()) {
            if (!holding.isDownDue(now)) {
                continue; // First, because thousands may wait for their ends.
            }
            boolean urgent = isUrgent(holding, snapshot.isLeased(now));
            ConfiguredDatum datum = holding.configuredDatum();
            if (urgent || runs.isRoomFor(Verb.DOWN, datum.spec())) {
                long run = runs.start(Verb.DOWN, datum, urgent, now, snapshot, actions);
                holdings.startDown(holding, run);
            }
        }
    }

    /**
     * I3: returns whether the datum must be released within g. Then it does not wait for a free
     * run.
     */
    private boolean isUrgent(Holding holding, boolean leased) {
        return !leased
                && holding.state() != HoldingState.UNKNOWN
                && desiredState.policy(holding.configuredDatum()) == SystemSpec.NoQuorumPolicy.STOP;
    }
}
