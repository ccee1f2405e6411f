package flip.agent.control.command;

import flip.agent.config.value.Tiebreaker;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import java.util.ArrayList;
import java.util.List;

/** Warns of the failures that a cluster will no longer tolerate after a change of its configuration. */
final class RedundancyLosses {
    private RedundancyLosses() {}

    /** Returns a warning for each kind of failure that a new configuration no longer tolerates. */
    static List<String> between(ClusterSpec before, ClusterSpec next) {
        List<String> losses = new ArrayList<>();
        int spare = spareVoters(next);
        if (spare < spareVoters(before)) {
            losses.add("after this change, the quorum tolerates %d failed %s instead of %d"
                    .formatted(spare, spare == 1 ? "voter" : "voters", spareVoters(before)));
        }
        if (next.configuration().witness() instanceof Witness.Gateway
                && !(before.configuration().witness() instanceof Witness.Gateway)) {
            losses.add(Tiebreaker.GATEWAY_RISK);
        }
        for (SystemSpec spec : next.systems().values()) {
            SystemSpec former = before.systems().get(spec.name());
            if (former != null && former.servers().size() > 1 && spec.servers().size() <= 1) {
                losses.add("after this change, system " + spec.name() + " has no standby");
            }
        }
        return losses;
    }

    private static int spareVoters(ClusterSpec spec) {
        int witnesses = spec.configuration().witness().equals(Witness.NONE) ? 0 : 1;
        return spec.configuration().roster().voters().size()
                + witnesses
                - spec.configuration().quorum();
    }
}
