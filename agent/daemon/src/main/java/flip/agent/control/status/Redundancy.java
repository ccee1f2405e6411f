package flip.agent.control.status;

import flip.agent.config.Guarantees;
import flip.membership.WitnessStatus;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Header;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Candidates;
import flip.systems.status.NodeStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Counts the servers that a cluster can lose. */
public final class Redundancy {
    private Redundancy() {}

    /** Returns how many more servers may fail, whichever they are, and leave a quorum and a server for each datum. */
    static int failuresTolerated(NodeStatus status, Collection<SystemSpec> systems) {
        if (!status.view().isFormed()) {
            return 0;
        }
        if (status.servers().values().stream()
                .anyMatch(it -> it.isUp() && it.flags().contains(Header.Flag.OUTDATED_SETTINGS))) {
            return 0; // The next owner would have only the settings that do not work.
        }
        long voters = status.servers().entrySet().stream()
                .filter(it -> status.view().voters().contains(it.getKey()) && canVote(it.getValue()))
                .count();
        // W7: a witness counts only after its test, and while either voter can still win.
        long witnesses = status.witness().filter(WitnessStatus::isReady).isPresent() ? 1 : 0;
        long spare = voters + witnesses - status.quorum();
        for (SystemSpec spec : systems) {
            List<ServerId> working = spec.servers().stream()
                    .filter(id -> isWorking(id, spec, status))
                    .toList();
            for (DataGroup group : spec.groups()) {
                long able = working.stream()
                        .filter(id -> Candidates.isEligible(spec, status.view(), id, group))
                        .count();
                spare = Math.min(spare, able - 1);
            }
        }
        return (int) Math.max(0, spare);
    }

    private static boolean canVote(NodeStatus.ServerStatus server) {
        return server.reached() && !server.inOtherCluster() && !server.flags().contains(Header.Flag.DISK);
    }

    private static boolean isWorking(ServerId id, SystemSpec spec, NodeStatus status) {
        NodeStatus.ServerStatus server = status.servers().get(id);
        HealthCondition health = Candidates.health(spec, status.view(), id);
        return status.view().isAvailable(id)
                && server != null
                && !server.suspected()
                && !server.flags().contains(Header.Flag.DISK)
                && !health.isOutOfService()
                && !(health.fitness() == Fitness.AVOIDED && health.has(HealthCondition.Flag.NO_ROUTE));
    }

    /** Returns a warning for each kind of failure that a new configuration no longer tolerates. */
    public static List<String> losses(ClusterSpec before, ClusterSpec next) {
        List<String> losses = new ArrayList<>();
        int spare = spareVoters(next);
        if (spare < spareVoters(before)) {
            losses.add("after this change, the quorum tolerates %d failed %s instead of %d"
                    .formatted(spare, spare == 1 ? "voter" : "voters", spareVoters(before)));
        }
        if (next.configuration().witness() instanceof Witness.Gateway
                && !(before.configuration().witness() instanceof Witness.Gateway)) {
            losses.add(Guarantees.GATEWAY_RISK);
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
