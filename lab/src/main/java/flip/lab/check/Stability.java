package flip.lab.check;

import com.google.common.collect.ImmutableSet;
import flip.membership.Notice;
import flip.membership.protocol.Change;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Vote;
import flip.systems.event.Run;
import flip.systems.status.NodeStatus;
import java.util.Collection;

/**
 * I8: once a cluster has converged, nothing happens without faults. No server is voted down, no view is chosen, and no
 * script runs.
 */
public final class Stability implements Invariant {
    private ImmutableSet<ServerId> quiet = ImmutableSet.of();

    Stability() {}

    /** Notes that these servers have converged, and that no more faults come. */
    public void expectStable(Collection<ServerId> servers) {
        quiet = ImmutableSet.copyOf(servers);
    }

    /** There may be faults again. */
    public void allowChanges() {
        quiet = ImmutableSet.of();
    }

    @Override
    public void onNotice(ServerId server, Notice notice) {
        if (!quiet.contains(server)) {
            return;
        }
        if (notice instanceof Notice.Suspected suspected && quiet.contains(suspected.server())) {
            throw new Violation("I8", server + " in the calm: " + notice.sentence());
        }
        if (notice instanceof Notice.Voted voted
                && voted.change() instanceof Change.Down
                && voted.vote() instanceof Vote.Agreed) {
            throw new Violation("I8", server + " votes in the calm: " + voted);
        }
    }

    @Override
    public void chosen(ChosenView choice) {
        if (!quiet.isEmpty() && choice.anew()) {
            throw new Violation("I8", "a view is chosen in the calm: " + choice.view());
        }
    }

    @Override
    public void running(ServerId server, Run run, NodeStatus status) {
        if (quiet.contains(server)) {
            throw new Violation("I8", server + " starts " + run.verb() + " of " + run.datum() + " in the calm");
        }
    }
}
