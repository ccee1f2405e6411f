package flip.lab.check;

import flip.membership.Notice;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * I10: when a view with X down is chosen, that incarnation of X has no lease that a running agent could use. Under
 * {@code stop}, it holds nothing. The same is true when its last will is sent.
 */
final class LeaseIsOver implements Invariant {
    private record Disk(ServerId server, long identity) {}

    private final GroundTruth truth;
    private View latest = View.NONE;

    /** Highest incarnation that a last will of each disk has named. */
    private final Map<Disk, Long> willed = new LinkedHashMap<>();

    LeaseIsOver(GroundTruth truth) {
        this.truth = truth;
    }

    /**
     * A higher incarnation proves that all lower ones hold nothing. If a {@code down} failed, a view has ended the
     * incarnation that acquired the datum, and says the same. The server may not know the latest view, in which a later
     * incarnation is up (seed 167). But that acquired nothing, because a server acts only on views that it knows.
     */
    @Override
    public void onNotice(ServerId server, Notice notice) {
        if (notice instanceof Notice.IncarnationStarted) {
            for (Hold hold : truth.holds().byServer(server)) {
                boolean isOver = latest.isFormed()
                        && latest.stateOf(server)
                                .map(state -> state.hasEnded(hold.incarnation()))
                                .orElse(true);
                if (!isOver || !hold.hasFailed()) {
                    throw new Violation("I10", hold + " is held, and " + notice.sentence());
                }
            }
        }
    }

    /** A last will proves the same for all incarnations below the one that it names, and for ever. */
    @Override
    public void onLastWill(ServerId server, Incarnation incarnation) {
        willed.merge(new Disk(server, incarnation.identity()), incarnation.number(), Math::max);
        for (Hold hold : truth.holds().byServer(server)) {
            if (incarnation.isAfter(hold.incarnation())) {
                throw new Violation(
                        "I10", hold + " is held, and a last will names incarnation " + incarnation.number());
            }
        }
    }

    @Override
    public void running(ServerId server, Run run, NodeStatus status) {
        if (run.verb() != Verb.DOWN && isSaidOver(server, status.incarnation())) {
            throw new Violation(
                    "I10",
                    server
                            + " starts "
                            + run.verb().word()
                            + " of "
                            + new DatumName(run.system(), run.datum())
                            + " in incarnation "
                            + status.incarnation().number()
                            + ", after its last will");
        }
    }

    private boolean isSaidOver(ServerId server, Incarnation incarnation) {
        return willed.getOrDefault(new Disk(server, incarnation.identity()), 0L) > incarnation.number();
    }

    @Override
    public void chosen(ChosenView choice) {
        View view = choice.view();
        if (choice.anew()) {
            latest = view; // A server that was paused may write an older view later.
        }
        if (!choice.anew() || choice.before().isEmpty()) {
            return;
        }
        View before = choice.before().get();
        for (ServerId server : view.serverStates().keySet()) {
            ServerState now = view.serverStates().get(server);
            ServerState then = before.serverStates().get(server);
            if (now != null
                    && then != null
                    && then.state() == ServerState.State.UP
                    && now.hasEnded(then.incarnation())) {
                check(server, then, view);
            }
        }
    }

    private void check(ServerId server, ServerState over, View view) {
        Optional<NodeStatus> status = truth.status(server);
        // A host that slept may still show a lease that is over. Its agent compares the clocks
        // before it does anything. After a last will, the driver has released everything and ended.
        // So in both cases the lease is of no use.
        if (status.isPresent()
                && !isSaidOver(server, over.incarnation())
                && !(truth.hasSlept(server)
                        && truth.elapsed().compareTo(truth.leaseEnd(server).granted()) >= 0)
                && status.get().leased()
                && status.get().incarnation().equals(over.incarnation())) {
            throw new Violation(
                    "I10",
                    "incarnation "
                            + over.incarnation().number()
                            + " of "
                            + server
                            + " is over in view "
                            + view.epoch()
                            + " and has a lease for "
                            + status.get().leaseLeft().toMillis()
                            + " ms");
        }
        for (Hold hold : truth.holds().byServer(server)) {
            boolean stops = truth.system(hold.datum().system())
                    .filter(it -> it.policy() == SystemSpec.NoQuorumPolicy.STOP)
                    .isPresent();
            // The scripts of a system with its own guard may outlast the vote. OneOwner judges them (I25).
            boolean hasMoreTime =
                    !hold.isDriven() && !truth.ownGuard(hold.datum().system()).isZero();
            if (stops
                    && !hasMoreTime
                    && hold.incarnation().identity() == over.identity()
                    && !hold.incarnation().isAfter(over.incarnation())
                    && !OneOwner.isExcused(truth, hold)) {
                throw new Violation("I10", hold + " is held, and its incarnation over in view " + view.epoch());
            }
        }
    }
}
