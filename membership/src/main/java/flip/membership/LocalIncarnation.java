package flip.membership;

import com.google.common.collect.Comparators;
import flip.membership.lease.LeaseHolder;
import flip.membership.protocol.Change;
import flip.membership.protocol.Header;
import flip.membership.protocol.Header.Wants;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ReleaseProgress;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.Optional;

/**
 * The incarnation of this server, and the steps from one to the next.
 *
 * <p>A new number is first made durable. It is used only once everything has been released, or once a view has this
 * server down and only failed releases are left (R7). A message with a higher number therefore proves that all earlier
 * incarnations of the identity have ended, and the voters need not wait for their leases.
 */
final class LocalIncarnation {
    private enum Phase {
        /** The server releases everything, at its start or at the end of an incarnation, and may acquire nothing. */
        RELEASING,
        /** The next incarnation waits for the disk. */
        PERSISTING,
        ACTIVE
    }

    /**
     * Time after which a release of everything counts as slow. The server then asks for {@link Change.Leaving}, so that
     * the groups which it has released can move without waiting for the rest. A quicker release is not worth that extra
     * view.
     */
    private static final Duration SLOW_RELEASE = Duration.ofMillis(50);

    private final LocalServer self;
    private final Moment startedAt;
    private final Duration foreignClusterWait;
    private final LeaseHolder leaseHolder;

    /** Whether there was a lease at the last event. */
    private boolean hadLease;

    private Phase phase = Phase.RELEASING;
    private long number;
    private long settled = MemberStatus.NOT_SETTLED;
    private ReleaseProgress releaseProgress = ReleaseProgress.NONE;
    private Moment releaseSlowAt = Moment.FOREVER;

    /** Whether this incarnation asks for {@link Change.Leaving}. */
    private boolean asksToLeave;

    /**
     * Until this moment a server that is shutting down keeps serving, while it waits for a view that moves its data;
     * {@link Moment#NEVER} at all other times.
     */
    private Moment handoverUntil = Moment.NEVER;

    private boolean mature;
    private boolean needed;

    /** Moment from which the server can take data over quickly, because its drivers run. */
    private Moment readyAt = Moment.NEVER;

    private boolean leaving;
    private Moment releasedAt = Moment.FOREVER;
    private Moment departBy = Moment.FOREVER;

    /**
     * Moment by which the voters have heard the exclusions of this incarnation. If the server came up earlier, others
     * would release data that it then could not take over.
     */
    private Moment exclusionsKnownAt = Moment.NEVER;

    /**
     * Incarnation number that is reserved for the end of this one. The last will and a graceful stop use it, so neither
     * needs a working disk.
     */
    private long finalNumber;

    /** Highest incarnation that a last will of this server names. */
    private long lastWillIssued;

    /** Whether the headers have {@link Header.Flag#DRIVER_FAILED}. */
    private boolean hasDriverFailed;

    LocalIncarnation(LocalServer self, Moment now) {
        this.self = self;
        startedAt = now;
        foreignClusterWait = self.foreignClusterWait();
        leaseHolder = new LeaseHolder(self);
    }

    /** Present incarnation; its number is 0 before the start sweep is over. */
    Incarnation incarnation() {
        return new Incarnation(self.stateTracker().current().identity(), number);
    }

    /** Latest incarnation of a server, of this one too, with that identity. */
    Incarnation incarnationOf(ServerId server, long identity) {
        return server.equals(self.id())
                ? incarnation()
                : self.members().identity(server, identity).incarnation();
    }

    /** State in which a server, this one too, asks the quorum to have it. */
    Wants wantsOf(ServerId server, long identity) {
        return server.equals(self.id())
                ? wants()
                : self.members().identity(server, identity).wants();
    }

    /** Publishes a notice if the lease has begun or ended since the last event. */
    void reportLease(Moment now, Effects effects) {
        boolean hasLease = now.isBefore(leaseUntil());
        if (hasLease != hadLease) {
            if (hasLease) {
                effects.note(
                        new Notice.Generic(Notice.Code.LEASE_HELD, "lease held: enough voters answer this server"));
            } else if (leaseHolder.isUp(incarnation())) {
                effects.note(new Notice.Generic(
                        Notice.Code.LEASE_LOST, "no lease: this server cannot reach enough voters to renew it"));
            } else {
                effects.note(new Notice.Generic(
                        Notice.Code.LEASE_ENDED, "no lease: the cluster does not count this server as up"));
            }
        }
        hadLease = hasLease;
    }

    LeaseHolder leaseHolder() {
        return leaseHolder;
    }

    /** End of the lease; {@link Moment#NEVER} without one. */
    Moment leaseUntil() {
        return leaseHolder.until(incarnation());
    }

    /**
     * State in which this server asks the quorum to have it. The server comes up only when it has the configuration in
     * force. A server that is up stays up while it fetches a newer one.
     */
    Wants wants() {
        View known = self.knownView();
        boolean serves = self.knownConfigs().whyUnusable(known, self.id()).isEmpty()
                && (known.isUp(self.id(), incarnation())
                        || self.knownConfigs().inForce(known).isPresent());
        return mature && !leaving && serves ? Wants.UP : Wants.OUT;
    }

    /** Highest epoch for which this incarnation has settled. */
    long settled() {
        return settled;
    }

    boolean isActive() {
        return phase == Phase.ACTIVE;
    }

    /** Returns whether this server has run for long enough to be given data. */
    boolean isMature(Moment now) {
        return !now.isBefore(matureAt());
    }

    /** Returns whether {@link #markMature} was called for this incarnation. */
    boolean isMarkedMature() {
        return mature;
    }

    Moment matureAt() {
        Duration wait = needed ? Duration.ZERO : self.timing().mature();
        Moment aged = startedAt.plus(Comparators.max(wait, foreignClusterWait));
        // The servers of a new cluster come up together, and take nothing from each other.
        Moment ready = self.knownView().isFormed() ? readyAt : Moment.NEVER;
        return Moment.later(Moment.later(aged, ready), exclusionsKnownAt);
    }

    void setReadyAt(Moment moment) {
        readyAt = moment;
    }

    /**
     * Lets this server come up without waiting for {@code mature}, because no other server can hold some group or lock.
     */
    void skipMaturity() {
        needed = true;
        readyAt = Moment.NEVER;
    }

    /**
     * Notes that the server has run for long enough to be given data, or is needed at once.
     *
     * @return whether that is news
     */
    boolean markMature() {
        boolean news = !mature;
        mature = true;
        return news;
    }

    /** Notes that this server has no exclusions to report, and so need not wait before it comes up. */
    void noExclusions() {
        exclusionsKnownAt = Moment.NEVER;
    }

    /**
     * Begins a graceful stop. A server with data first asks for a view in which it is leaving, and goes on serving for
     * at most {@code ping_timeout}. If it released its data first, they would be unserved during the vote.
     */
    void leave(Moment now, boolean hasData, Effects effects) {
        leaving = true;
        if (hasData && isActive() && self.reachesQuorum(now)) {
            asksToLeave = true;
            handoverUntil = now.plus(self.pingTimeout());
        } else {
            releaseAll(effects);
        }
    }

    void askToLeave() {
        asksToLeave = true;
    }

    boolean isStopping() {
        return leaving;
    }

    /** Returns whether this server stops, and waits for the plan to take its data away. */
    boolean isHandingOver() {
        return !handoverUntil.equals(Moment.NEVER);
    }

    /** Begins to release everything, for a shutdown. */
    void releaseAll(Effects effects) {
        beginRelease();
        effects.add(new Effect.ReleaseAll());
    }

    void settled(long epoch) {
        settled = Math.max(settled, epoch);
        releaseProgress = ReleaseProgress.NONE;
    }

    ReleaseProgress releaseProgress() {
        return releaseProgress;
    }

    void setReleaseProgress(ReleaseProgress progress) {
        releaseProgress = progress;
    }

    /**
     * Returns whether the release of everything has just lasted longer than {@link #SLOW_RELEASE}, so that this server
     * now asks for {@link Change.Leaving}. It is called after every event.
     */
    boolean detectSlowRelease(Moment now) {
        if (!isReleasing() || asksToLeave || !self.knownView().isUp(self.id(), incarnation())) {
            return false;
        }
        releaseSlowAt = Moment.earlier(releaseSlowAt, now.plus(SLOW_RELEASE));
        asksToLeave = !now.isBefore(releaseSlowAt);
        return asksToLeave;
    }

    boolean asksToLeave() {
        return asksToLeave;
    }

    boolean hasDriverFailed() {
        return hasDriverFailed;
    }

    /** Returns whether an incarnation, of this server too, asks for {@link Change.Leaving}. */
    boolean isLeaving(ServerId server, Incarnation incarnation) {
        boolean asks = server.equals(self.id())
                ? asksToLeave
                : self.members()
                        .identity(server, incarnation.identity())
                        .flags()
                        .contains(Header.Flag.LEAVING);
        return asks && incarnationOf(server, incarnation.identity()).equals(incarnation);
    }

    /** Ends this incarnation if there is a reason. It is called after every event. */
    void update(Moment now, Effects effects) {
        if (hasDriverFailed && isActive() && self.knownView().isUp(self.id(), incarnation())) {
            hasDriverFailed = false;
        }
        if (isHandingOver()) {
            if (!Moment.earlier(handoverUntil, leaseUntil()).isAfter(now)
                    || endReason().isPresent()) {
                releaseAll(effects);
            }
        } else if (isActive() && !leaving) {
            endReason().ifPresent(why -> end(why, effects));
        }
    }

    /**
     * Ends this incarnation if a last will was issued for it, because the driver may have sent that. The others then
     * take over at once, so an agent that has only hung must not acquire anything again under its old lease (R17).
     */
    void lastWillMayBeSent(Moment now, Effects effects) {
        if (lastWillIssued > number) {
            // A driver also exits when its agent has hung beyond the lease, and then it is not to blame.
            hasDriverFailed |= isActive() && !leaving && now.isBefore(leaseUntil());
            leaseHolder.forfeit();
            if (isActive()) {
                end("a driver has ended, and may have told the other servers to take over", effects);
            }
        }
    }

    /** Ends this incarnation, and requests the release of everything. */
    void end(String why, Effects effects) {
        beginRelease();
        leaseHolder.lapse();
        effects.note(new Notice.Generic(Notice.Code.ALL_RELEASED, "this server releases everything: " + why));
        effects.add(new Effect.ReleaseAll());
    }

    /**
     * Returns why this incarnation must end; empty if it may go on.
     *
     * <p>It ends if a quorum has voted it down or may have, because an incarnation that was down never comes up again
     * (I11). It also ends if this server cannot use the configuration in force. It could not tell what it may hold, and
     * would keep data that the others acquire (I3).
     */
    private Optional<String> endReason() {
        Optional<ServerState> serverState = self.serverState();
        boolean over = serverState
                .filter(it ->
                        it.state() != ServerState.State.UP && it.incarnation().number() >= number)
                .isPresent();
        if (over) {
            return Optional.of("a quorum has declared it down");
        }
        if (self.proposedDowns().has(self.id(), incarnation())) {
            return Optional.of("a quorum may have declared it down");
        }
        return self.knownView().isUp(self.id(), incarnation())
                ? self.knownConfigs().whyUnusable(self.knownView(), self.id())
                : Optional.empty();
    }

    /**
     * Begins to release everything, because this incarnation has ended or is about to. The number of the next one is
     * written meanwhile, so that nothing has to wait for the disk afterwards.
     */
    void beginRelease() {
        phase = Phase.RELEASING;
        handoverUntil = Moment.NEVER;
        if (number > 0) {
            reserve();
        }
    }

    boolean isReleasing() {
        return phase == Phase.RELEASING;
    }

    /**
     * Notes that nothing is held, so that the next incarnation can start as soon as its number is durable. A server
     * that is shutting down then waits up to {@code ping_timeout} for a view in which it is out.
     */
    void released(Moment now) {
        reserve();
        phase = Phase.PERSISTING;
        releasedAt = leaving ? now : Moment.FOREVER;
        departBy = leaving ? now.plus(self.pingTimeout()) : Moment.FOREVER;
    }

    /** Returns the next moment at which a wait of this class ends, such as that for {@code mature} or for the exit. */
    Moment wakeAt(Moment now) {
        Moment departure = departBy.isAfter(now) ? departBy : Moment.FOREVER;
        if (handoverUntil.isAfter(now)) {
            departure = Moment.earlier(departure, handoverUntil);
        }
        if (releaseSlowAt.isAfter(now)) {
            departure = Moment.earlier(departure, releaseSlowAt);
        }
        return isMature(now) ? departure : Moment.earlier(departure, matureAt());
    }

    /**
     * Returns whether this server may exit: it is shutting down, holds nothing, and the view no longer has it up or it
     * has waited long enough for that.
     */
    boolean mayDepart(Moment now) {
        return leaving && !isReleasing() && !(self.knownView().isUp(self.id()) && now.isBefore(departBy));
    }

    /** Moment at which a server that is shutting down had released everything; {@link Moment#FOREVER} until then. */
    Moment releasedAt() {
        return releasedAt;
    }

    /**
     * Notes that a last will is handed to a driver, and returns the incarnation that it names. That number is already
     * durable, so any later incarnation that holds data is above it, and a will that arrives late cannot end it (R16).
     * Empty if no such number is durable yet, or if this server is not up or is shutting down.
     */
    Optional<Long> issueLastWill() {
        long named = self.stateTracker().durable().incarnation();
        boolean up = isActive() && self.knownView().isUp(self.id(), incarnation());
        if (!up || leaving || named <= number) {
            return Optional.empty();
        }
        lastWillIssued = Math.max(lastWillIssued, named);
        return Optional.of(named);
    }

    /**
     * Reserves the number of the next incarnation. If the server goes on, that must be above the number in its last
     * will, or a will that arrives late would end an incarnation that holds data (R16). A server that is shutting down
     * can use the will's number, because both say the same, and so it needs no working disk.
     */
    private void reserve() {
        long over = Math.max(
                number, self.serverState().map(it -> it.incarnation().number()).orElse(0L));
        if (!leaving) {
            over = Math.max(over, finalNumber);
        }
        boolean reserved = number > 0 && self.stateTracker().current().incarnation() > over;
        if (!reserved) {
            self.stateTracker()
                    .incarnation(Math.max(self.stateTracker().current().incarnation(), over) + 1);
        }
    }

    /**
     * Starts the next incarnation if nothing is held and its number is durable. Returns whether it started. The number
     * for its end is reserved at once.
     */
    boolean tryStart(Moment now, long installedEpoch) {
        long next = self.stateTracker().current().incarnation();
        if (phase != Phase.PERSISTING || self.stateTracker().durable().incarnation() != next) {
            return false;
        }
        phase = Phase.ACTIVE;
        number = next;
        leaseHolder.begin();
        settled = installedEpoch;
        releaseProgress = ReleaseProgress.NONE;
        asksToLeave = false;
        releaseSlowAt = Moment.FOREVER;
        // The server may have to wait for its drivers again, if one of them ended with the last incarnation.
        mature &= isMature(now);
        if (!self.exclusionRequests().isEmpty(self.id())) {
            mature = false;
            exclusionsKnownAt = now.plus(self.pingTimeout());
        }
        if (!leaving) {
            reserve();
            finalNumber = self.stateTracker().current().incarnation();
        }
        return true;
    }
}
