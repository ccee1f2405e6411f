package flip.systems.reconciler;

import flip.membership.protocol.Moment;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Verb;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The former owner's side of a failover that was caused by a mere stall (docs/internals/handover.md, "Stalls").
 *
 * <p>A server that loses its lease releases its addresses, but the driver keeps their connections, silenced. If the
 * system has {@code linger}, this class lets that suspension outlast the incarnation and the move of the address, while
 * the new owner holds the clients' packets ({@link FormerOwners}). If this server is back in time, the suspension
 * becomes an ordinary lingering ({@link LingeringAddresses}).
 *
 * <p>A suspended address is not held (I29), so nothing waits for anything here.
 */
final class KeptConnections {
    /**
     * Time for which both owners keep the connections. It counts from the end of the former owner's lease, and not from
     * the start of its silence, because a server that has stalled needs about another lease to come up again.
     */
    static final Duration MAX_STALL = Duration.ofSeconds(5);

    private final DesiredState desiredState;
    private final Holdings holdings;
    private final ActiveRuns runs;
    private final LingeringAddresses lingering;
    private final LastWillTracker lastWill;
    private final List<Action> actions;
    private final Map<DatumName, Suspension> suspensions = new TreeMap<>();

    /** End of the latest lease. The membership forgets it when the incarnation ends. */
    private Moment leaseEnd = Moment.NEVER;

    /** Latest moment at which this server was without a lease. */
    private Moment unleasedAt = Moment.NEVER;

    /** Addresses whose time is over. Their connections are lost if it turns out that another server has them. */
    private final Set<DatumName> expired = new TreeSet<>();

    private boolean isClosed;

    private record Suspension(Holding holding, Moment until) {}

    KeptConnections(
            DesiredState desiredState,
            Holdings holdings,
            ActiveRuns runs,
            LingeringAddresses lingering,
            LastWillTracker lastWill,
            List<Action> actions) {
        this.desiredState = desiredState;
        this.holdings = holdings;
        this.runs = runs;
        this.lingering = lingering;
        this.lastWill = lastWill;
        this.actions = actions;
    }

    /** Returns whether the connections of an address can outlive a stall. The driver cannot suspend those of IPv6. */
    static boolean covers(PlacedGroup placed, DatumName name) {
        return placed.spec().lingers() && !name.datum().contains(":");
    }

    /** Notes the lease, and gives up the suspensions whose time is over. It is called after every event. */
    void update(Moment now, Moment leaseUntil) {
        leaseEnd = Moment.later(leaseEnd, leaseUntil);
        if (!leaseUntil.isAfter(now)) {
            unleasedAt = now;
        }
        suspensions.forEach((name, it) -> noteIfExpired(now, name, it.until()));
        suspensions.values().removeIf(it -> !it.until().isAfter(now));
        for (DatumName name : List.copyOf(expired)) {
            if (holdings.state(name) == HoldingState.ALIVE
                    || desiredState.plan().find(name).isEmpty()) {
                expired.remove(name);
            } else if (desiredState.isOwnedElsewhere(name)) {
                expired.remove(name);
                lingering.missed(name, MAX_STALL);
            }
        }
    }

    /** An address that has failed while the lease went on was not released for a stall. */
    private void noteIfExpired(Moment now, DatumName name, Moment until) {
        if (!until.isAfter(now) && !unleasedAt.plus(MAX_STALL).isBefore(until)) {
            expired.add(name);
        }
    }

    /**
     * Decides whether the {@code down} that starts now keeps the connections.
     *
     * @param mayBeStall whether a lost lease or the end of the incarnation may be the reason for it
     */
    void releasing(Moment now, Holding holding, boolean mayBeStall) {
        DatumName name = holding.name();
        Moment until = Moment.earlier(leaseEnd, now).plus(MAX_STALL);
        suspensions.remove(name);
        if (mayBeStall && !isClosed && !holding.wasReassigned() && isCovered(holding)) {
            noteIfExpired(now, name, until);
            if (until.isAfter(now)) {
                suspensions.put(name, new Suspension(holding, until));
            }
        }
    }

    /** Only the active configuration counts, so that the state file needs no room for an older one. */
    private boolean isCovered(Holding holding) {
        return desiredState
                .plan()
                .find(holding.name())
                .filter(placed -> covers(placed, holding.name()))
                .filter(placed -> placed.configurationText()
                        .equals(holding.configuredDatum().configurationText()))
                .isPresent();
    }

    void planned(Plan before, Plan plan) {
        if (!plan.view().configVersion().equals(before.view().configVersion())) {
            suspensions.clear();
        }
    }

    /** Forgets the suspensions of a driver whose process has ended, because they have ended with it. */
    void driverEnded(String driver) {
        suspensions
                .values()
                .removeIf(it -> it.holding().resourceAgent().name(Verb.ALIVE).equals(driver));
    }

    /** Ends all suspensions, and begins no more, because the node is about to end. */
    void close() {
        isClosed = true;
        suspensions.clear();
    }

    /** Starts {@code linger} where that is possible. The caller has checked that this server may hold data (I29). */
    void startLingering(Moment leaseUntil) {
        for (Suspension suspension : List.copyOf(suspensions.values())) {
            Holding former = suspension.holding();
            if (mayLinger(former)) {
                suspensions.remove(former.name());
                Holding holding = holdings.resume(former, leaseUntil);
                lingering.requested(holding);
                holdings.startDown(holding, runs.startLinger(holding, actions));
            }
        }
    }

    private boolean mayLinger(Holding former) {
        DatumName name = former.name();
        return !holdings.isHeld(name)
                && lingering.isAllowed(former)
                // The owner passes packets only to the server that had the address just before.
                && desiredState.history().previousOwners(name).contains(desiredState.self())
                // The driver may be about to send the will of the former incarnation (R18).
                && lastWill.allows(former.resourceAgent())
                && runs.isRoomFor(Verb.LINGER, former.configuredDatum().spec(), former.position());
    }

    boolean contains(DatumName name) {
        return suspensions.containsKey(name);
    }

    /** Returns the addresses that the state file must go on listing, because they may linger at any moment (I24). */
    Stream<ConfiguredDatum> data() {
        return suspensions.values().stream().map(it -> it.holding().configuredDatum());
    }

    /** Moment at which the first suspension ends. */
    Moment wakeAt() {
        return suspensions.isEmpty()
                ? Moment.FOREVER
                : suspensions.values().stream().map(Suspension::until).reduce(Moment.FOREVER, Moment::earlier);
    }
}
