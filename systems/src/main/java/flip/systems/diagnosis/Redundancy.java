package flip.systems.diagnosis;

import com.google.common.collect.Iterables;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Header;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.witness.WitnessStatus;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Candidates;
import flip.systems.status.NodeStatus;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Counts the servers that a cluster can lose. */
final class Redundancy {
    private Redundancy() {}

    /** Returns how many more servers may fail, whichever they are, and leave a quorum and a server for each datum. */
    static int failuresTolerated(NodeStatus status, Collection<SystemSpec> systems) {
        if (!status.view().isFormed()) {
            return 0;
        }
        if (status.servers().values().stream()
                .anyMatch(it -> it.isUp() && it.flags().contains(Header.Flag.OUTDATED_SETTINGS))) {
            return 0; // An owner still runs on its old settings, and a successor would get the new ones, which may
            // fail.
        }
        // With linger, a server that is leaving may go on voting for minutes, but may be gone at any moment.
        long voters = status.servers().entrySet().stream()
                .filter(it -> !it.getValue().isUp() || status.view().isAvailable(it.getKey()))
                .filter(it -> status.view().voters().contains(it.getKey())
                        && it.getValue().canVote())
                .count();
        // W7: a witness cannot make up for a crash before both servers have tested it, or once one of them has the
        // casting vote, because the other one can then no longer get it.
        long witnesses = status.witness().filter(WitnessStatus::isReady).isPresent() ? 1 : 0;
        long spare = voters + witnesses - status.quorum();
        for (SystemSpec spec : systems) {
            List<ServerId> working = spec.servers().stream()
                    .filter(id -> isWorking(id, spec, status))
                    .toList();
            Map<List<ServerId>, Long> counts = new LinkedHashMap<>(); // Thousands of groups have the same servers.
            for (DataGroup group : Iterables.filter(spec.groups(), it -> !it.isDisabled())) {
                List<ServerId> eligible = working.stream()
                        .filter(id -> Candidates.isEligible(spec, status.view(), id, group))
                        .toList();
                spare = Math.min(spare, counts.computeIfAbsent(eligible, it -> countBest(spec, status.view(), it)) - 1);
            }
        }
        return (int) Math.max(0, spare);
    }

    /**
     * Returns whether a drain takes a group's last standby away. Servers that are down count as standbys here, because
     * otherwise each reboot of one would turn an old drain into an error.
     */
    static boolean leavesNoStandby(Order drain, Collection<SystemSpec> systems) {
        ServerId drained = new ServerId(drain.server());
        return systems.stream()
                .filter(spec -> spec.servers().contains(drained))
                .anyMatch(spec -> spec.groups().stream()
                        .filter(group -> !group.isDisabled() && drain.concerns(spec.name(), group.name()))
                        .anyMatch(group -> spec.servers().stream()
                                        .filter(it -> !group.isBarredFrom(it))
                                        .count()
                                < 2));
    }

    /**
     * Counts the servers that are as healthy as the best one. A standby with a penalty does not count, because the
     * penalty may stand for a dead switch port.
     */
    private static long countBest(SystemSpec spec, View view, List<ServerId> servers) {
        return servers.stream()
                .filter(it -> servers.stream().noneMatch(other -> Candidates.isSurelyBetter(spec, view, other, it)))
                .count();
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
}
