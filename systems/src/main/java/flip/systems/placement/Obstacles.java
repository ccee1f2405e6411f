package flip.systems.placement;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Tells people what keeps data away from a server. No decision depends on this. */
public final class Obstacles {
    private Obstacles() {}

    /**
     * Returns the condition of each server of a system, as the status and the log show it. A healthy server is shown as
     * waiting if only an operator's command would bring a group back to it. An owner that is not ready is shown as
     * ready if no further group would return to it.
     */
    public static ImmutableMap<ServerId, HealthCondition> conditions(SystemSpec spec, View view) {
        // Finding the waits visits each group, and they change only what is shown in these two cases.
        boolean matters = spec.supervision().ownership().failback().isManual()
                || spec.servers().stream()
                        .anyMatch(it -> !Candidates.health(spec, view, it).ready());
        Waits waits = matters ? waits(spec, view) : new Waits(ImmutableSet.of(), ImmutableMap.of());
        return Maps.toMap(
                spec.servers(),
                it -> shown(
                        spec,
                        Candidates.health(spec, view, it),
                        waits.holders().contains(it),
                        Optional.ofNullable(waits.passedOver().get(it))
                                .map(group -> isMovedTo(it, group) ? "run `flip move` again" : "run `flip failback`")));
    }

    /**
     * Returns a group that an operator has moved to this server, and that has not returned to it. Only another
     * {@code flip move} ends that wait, because {@code flip failback} would undo the move.
     */
    public static Optional<DataGroup> awaitedMove(SystemSpec spec, View view, ServerId server) {
        return Optional.ofNullable(waits(spec, view).passedOver().get(server)).filter(it -> isMovedTo(server, it));
    }

    /**
     * The servers of a system that have groups, and those that wait for one.
     *
     * @param passedOver for each server, a group for which it comes before the owner. One that was moved there is named
     *     first
     */
    private record Waits(Set<ServerId> holders, Map<ServerId, DataGroup> passedOver) {}

    private static Waits waits(SystemSpec spec, View view) {
        Set<ServerId> holders = new TreeSet<>();
        Map<ServerId, DataGroup> passedOver = new TreeMap<>();
        boolean mayWait = view.owners().systems().containsKey(spec.name())
                || spec.servers().stream()
                        .anyMatch(it -> !view.health(it, spec.name()).ready());
        if (mayWait && !spec.followsRole()) {
            Placement placement = new Placement(spec, view);
            for (int at = 0; at < spec.groups().size(); at++) {
                DataGroup group = spec.groups().get(at);
                List<ServerId> owners = placement.owners(at);
                holders.addAll(owners);
                if (owners.size() == 1 && spec.kind() != SystemSpec.Kind.REPLICATE) {
                    ServerId first = Placement.first(
                            spec,
                            group,
                            it -> owners.contains(it)
                                    || (view.isAvailable(it) && Candidates.isEligible(spec, view, it, group)));
                    if (!owners.contains(first) && (isMovedTo(first, group) || !isAtHomeAnywhere(spec))) {
                        passedOver.merge(first, group, (earlier, later) -> isMovedTo(first, earlier) ? earlier : later);
                    }
                }
            }
        }
        return new Waits(holders, passedOver);
    }

    private static boolean isMovedTo(ServerId server, DataGroup group) {
        return group.movedTo().filter(server::equals).isPresent();
    }

    /**
     * Returns whether it makes no difference which server has the only group of a system. Nothing can be out of
     * balance, the operator has named no preferred server, and has asked for the group to stay where it is.
     */
    private static boolean isAtHomeAnywhere(SystemSpec spec) {
        return spec.supervision().ownership().failback().isManual()
                && spec.groups().size() == 1
                && spec.groups().get(0).preferred().isEmpty();
    }

    private static HealthCondition shown(
            SystemSpec spec, HealthCondition report, boolean isHolder, Optional<String> remedy) {
        HealthCondition health = spec.isFollower() ? report.withRole(ServiceRole.UNKNOWN) : report;
        if (health.fitness() != Fitness.FIT || health.role() == ServiceRole.STANDBY) {
            return health;
        }
        if (remedy.isPresent() && spec.supervision().ownership().failback().isManual()) {
            return health.withReady(false).withReason((health.ready() ? "" : health.reason() + "; ") + remedy.get());
        }
        if (!health.ready()) {
            return isHolder && remedy.isEmpty() ? health.withReady(true).withReason("") : health;
        }
        // A server that lacks a route is fit only if no other has one. flip may then just be unable to see their
        // routing, so the reason is not shown.
        return health.has(Flag.NO_ROUTE) ? health.withReason("") : health;
    }

    /** Returns the other server that has the first group of a system, if a failback would bring it to this server. */
    public static Optional<ServerId> standInFor(SystemSpec spec, View view, ServerId server) {
        return new Placement(spec, view)
                .owners(0).stream()
                        .findFirst()
                        .filter(it -> !it.equals(server)
                                && Placement.first(spec, spec.groups().get(0), any -> true)
                                        .equals(server));
    }

    /**
     * Says why a server does not get the group, in words that follow "X is"; empty if no report or order keeps it away.
     */
    public static Optional<String> of(SystemSpec spec, View view, ServerId server, DataGroup group) {
        if (!view.isUp(server)) {
            return view.stateOf(server)
                    .map(it -> it.state() == ServerState.State.DOWN ? "down" : "offline (its agent has left)");
        }
        if (!view.isAvailable(server)) {
            return Optional.of("leaving the cluster");
        }
        if (group.blockingOrder(server).isPresent()) {
            return Optional.of("drained");
        }
        if (Leadership.rulesOut(spec, view, server)) {
            return spec.supervision().ownership().follow().map(path -> "not the leader of " + path);
        }
        HealthCondition health = Candidates.health(spec, view, server);
        if (Primaries.rulesOut(spec, view, server)) {
            // A primary whose service has stopped fails the role check too.
            return Optional.of(health.failsCheck() ? "failing its health check" : "a replica");
        }
        if (Primaries.stale(spec, view).contains(server)) {
            return Optional.of("stale (it may lack the latest writes)");
        }
        if (health.failsCheck()) {
            return Optional.of("failing its health check");
        }
        if (!health.now().isOk()) {
            return Optional.of(health.now().isFailed() ? "unhealthy" : "deprioritized");
        }
        if (view.isExcluded(server, spec.name(), group.name())) {
            return Optional.of("excluded after a failure");
        }
        int index = Collections.binarySearch(spec.groups(), group);
        List<ServerId> owners = new Placement(spec, view).owners(index);
        return owners.contains(server) ? Optional.empty() : ofStandby(spec, view, health, owners);
    }

    private static Optional<String> ofStandby(
            SystemSpec spec, View view, HealthCondition health, List<ServerId> owners) {
        if (health.fitness() == Fitness.FALLING) {
            return Optional.of("showing the first signs of a fault");
        }
        if (spec.hasSinglePrimary() && health.role() == ServiceRole.PRIMARY) {
            return Optional.of("a second primary");
        }
        if (owners.stream().anyMatch(it -> view.health(it, spec.name()).has(Flag.HOLD_DOWN))) {
            return Optional.of("waiting for the failover rate limit to end");
        }
        if (!health.ready()) {
            return Optional.of("waiting for the failback");
        }
        return health.has(Flag.RECOVERED) ? Optional.of("waiting to confirm its recovery") : Optional.empty();
    }
}
