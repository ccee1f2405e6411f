package flip.lab.check;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.reconciler.HoldingState;
import flip.systems.status.NodeStatus;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * I6: within a bound after the last fault, everything is as it should be.
 *
 * <ul>
 *   <li>Every server that a quorum reaches both ways is up in its present incarnation, with a lease.
 *   <li>Every other server is down.
 *   <li>Every datum that some server may have is alive: on exactly one server if sharded, on all if replicated.
 *   <li>Its owner holds each of its steps, and runs the job of its group.
 *   <li>Nobody has yet to release anything.
 *   <li>Every order with {@code --for} has expired.
 *   <li>Whoever is excluded from a group is up, and another server has it.
 *   <li>Every primary beside the owner is stale.
 * </ul>
 */
public final class NoLoss {
    private static final ImmutableSet<HoldingState> TO_BE_RELEASED =
            ImmutableSet.of(HoldingState.RELEASING, HoldingState.LINGERING, HoldingState.UNKNOWN);

    private final GroundTruth truth;
    private final ChosenViews chosenViews;
    private final NoStalePrimary stalePrimaries;

    NoLoss(GroundTruth truth, ChosenViews chosenViews, NoStalePrimary stalePrimaries) {
        this.truth = truth;
        this.chosenViews = chosenViews;
        this.stalePrimaries = stalePrimaries;
    }

    /** First thing that is still wrong, if these servers reach each other both ways; empty when all is well. */
    public Optional<String> missing(Collection<ServerId> connected) {
        Optional<View> highest = chosenViews.highest();
        if (highest.isEmpty()) {
            return Optional.of("no cluster is formed");
        }
        View view = highest.get();
        if (view.owners().isDue()) {
            return Optional.of("a placement is still due");
        }
        for (Order order : truth.document(view.configVersion()).revision().orders()) {
            if (order.note().expires()) {
                return Optional.of("not expired: " + order);
            }
        }
        for (ServerId server : truth.servers()) {
            Optional<String> lacks =
                    connected.contains(server) && isNamed(server, view) ? inside(server, view) : outside(server, view);
            if (lacks.isPresent()) {
                return lacks.map(what -> server + " " + what);
            }
        }
        return connected.stream()
                .filter(server -> isNamed(server, view))
                .flatMap(server -> truth.status(server).stream())
                .findFirst()
                .flatMap(status -> needlessExclusion(view, status)
                        .or(() -> needlessCondition(view, status))
                        .or(() -> misplaced(status, connected))
                        .or(() -> stalePrimaries.unmarkedPrimary(view)));
    }

    /** Whether the configuration in force names that server. A removed one must not be up. */
    private boolean isNamed(ServerId server, View view) {
        return truth.document(view.configVersion())
                .configuration()
                .roster()
                .find(server)
                .isPresent();
    }

    /**
     * Whether another server has the group. Nobody would ever end the exclusion of a server that is out. A replicated
     * group is on all servers, so another try takes it from nobody.
     */
    private static boolean isServedElsewhere(
            ServerId server, String name, Predicate<String> groups, NodeStatus status) {
        NodeStatus.SystemStatus system = status.systems().get(name);
        return status.view().isUp(server)
                && system != null
                && system.kind() != SystemSpec.Kind.REPLICATE
                && Maps.filterKeys(system.groups(), groups::test).values().stream()
                        .anyMatch(it -> !it.owners().isEmpty() && !it.owners().contains(server));
    }

    private static Optional<String> needlessExclusion(View view, NodeStatus status) {
        return view.exclusions().stream()
                .filter(it -> !isServedElsewhere(it.server(), it.system(), it.group()::equals, status))
                .map(it -> "still excluded: " + it)
                .findFirst();
    }

    private Optional<String> needlessCondition(View view, NodeStatus status) {
        for (ServerId server : view.conditions().keySet()) {
            ServerConditions conditions = view.conditionsOf(server);
            if (!conditions.failed().stream().allMatch(it -> isServedElsewhere(server, it, group -> true, status))
                    || !conditions.health().keySet().stream().allMatch(it -> isLasting(view, server, it))) {
                return Optional.of(server + " still reports " + conditions);
            }
        }
        return Optional.empty();
    }

    /** A role and a penalty may last, but each wait must end. */
    private boolean isLasting(View view, ServerId server, String system) {
        SystemSpec spec = truth.document(view.configVersion()).systems().get(system);
        HealthCondition health = view.health(server, system);
        return spec != null
                && health.ready()
                && health.now().equals(health.next())
                && health.with(Flag.CHECK_FAILS, false)
                                .with(Flag.ALL_CHECKS_FAIL, false)
                                // A replica with a failing check is not live.
                                .with(
                                        Flag.REPLICA_UNCONFIRMED,
                                        health.has(Flag.REPLICA_UNCONFIRMED) && health.penalty() == 0)
                                .flagBits()
                        == 0
                && (health.penalty() > 0 || (health.now().isOk() && (spec.isFollower() || spec.hasRoleCheck())));
    }

    /** Throws if anything is wrong now. */
    public void require(Collection<ServerId> connected, String bound) {
        missing(connected).ifPresent(what -> {
            throw new Violation(
                    "I6",
                    what
                            + ", "
                            + bound
                            + " after the last fault, with "
                            + connected
                            + " connected; "
                            + chosenViews.highest().map(View::toString).orElse(""));
        });
    }

    private Optional<String> inside(ServerId server, View view) {
        Optional<NodeStatus> found = truth.status(server);
        if (found.isEmpty()) {
            return Optional.of("does not run");
        }
        NodeStatus status = found.get();
        if (!status.view().equals(view)) {
            return Optional.of("acts on view " + status.view().epoch() + " of " + view.epoch());
        }
        if (!view.isUp(server, status.incarnation())) {
            return Optional.of("is not up with incarnation "
                    + status.incarnation().number()
                    + status.waitingFor().map(it -> ": " + it).orElse(""));
        }
        if (!status.leased()) {
            return Optional.of("has no lease");
        }
        if (status.configurationVersion() != view.configVersion().version()) {
            return Optional.of("acts on configuration " + status.configurationVersion());
        }
        return status.systems().values().stream()
                .flatMap(system -> system.groups().values().stream())
                .flatMap(lot -> lot.data().entrySet().stream())
                .filter(datum -> TO_BE_RELEASED.contains(datum.getValue().state()))
                .map(datum -> "has yet to release " + datum.getKey())
                .findFirst();
    }

    private Optional<String> outside(ServerId server, View view) {
        return view.isUp(server) ? Optional.of("is cut off and still up") : Optional.empty();
    }

    private Optional<String> misplaced(NodeStatus status, Collection<ServerId> connected) {
        for (Map.Entry<String, NodeStatus.SystemStatus> system :
                status.systems().entrySet()) {
            boolean stops = system.getValue().policy() == SystemSpec.NoQuorumPolicy.STOP;
            for (NodeStatus.GroupStatus lot : system.getValue().groups().values()) {
                for (String datum : lot.data().keySet()) {
                    Optional<String> wrong =
                            misplaced(new DatumName(system.getKey(), datum), lot.owners(), stops, connected);
                    if (wrong.isPresent()) {
                        return wrong;
                    }
                }
            }
        }
        return superfluous(status, connected);
    }

    private Optional<String> misplaced(
            DatumName datumName, List<ServerId> intended, boolean stops, Collection<ServerId> connected) {
        TreeSet<ServerId> holders = new TreeSet<>();
        for (Hold hold : truth.holds().of(datumName)) {
            // Under freeze, a server that is cut off keeps its data.
            if (stops || connected.contains(hold.server())) {
                holders.add(hold.server());
            }
        }
        if (!holders.equals(new TreeSet<>(intended))) {
            return Optional.of(datumName + " is held by " + holders + ", and meant for " + intended);
        }
        for (ServerId holder : holders) {
            Optional<String> lacks = incomplete(holder, datumName);
            if (lacks.isPresent()) {
                return lacks.map(what -> datumName + " " + what + " on " + holder);
            }
        }
        return Optional.empty();
    }

    private Optional<String> incomplete(ServerId server, DatumName datum) {
        Optional<NodeStatus> status = truth.status(server);
        Optional<NodeStatus.DatumStatus> alive = status.flatMap(it -> findAlive(it, datum));
        if (alive.isEmpty()) {
            return Optional.of("is not alive yet");
        }
        if (alive.get().outdated() && truth.hasFailed(server, datum.system())) {
            return Optional.empty(); // It was rolled back to former steps.
        }
        SystemSpec spec = Objects.requireNonNull(
                truth.document(status.orElseThrow().view().configVersion())
                        .systems()
                        .get(datum.system()));
        Predicate<DatumName> inGroup = PlannedGroup.movesWith(status.orElseThrow(), datum);
        List<Step> held = truth.holds().byServer(server).stream()
                .filter(it -> it.datum().equals(datum) || (it.step() == Step.JOB && inGroup.test(it.datum())))
                .map(Hold::step)
                .toList();
        return spec.steps().stream()
                .map(ResourceAgent::step)
                .filter(step -> !held.contains(step))
                .map(step -> "lacks its step " + step)
                .findFirst();
    }

    private static Optional<NodeStatus.DatumStatus> findAlive(NodeStatus status, DatumName datumName) {
        return Stream.ofNullable(status.systems().get(datumName.system()))
                .flatMap(system -> system.groups().values().stream())
                .flatMap(lot -> Optional.ofNullable(lot.data().get(datumName.datum())).stream())
                .filter(datum -> datum.state() == HoldingState.ALIVE)
                .findFirst();
    }

    private Optional<String> superfluous(NodeStatus status, Collection<ServerId> connected) {
        for (ServerId server : connected) {
            if (!truth.holds().lingering(server).isEmpty()) {
                return Optional.of(truth.holds().lingering(server).values() + " still lingers");
            }
        }
        for (Hold hold : truth.holds().all()) {
            NodeStatus.SystemStatus system = status.systems().get(hold.datum().system());
            boolean known = system != null
                    && system.groups().values().stream()
                            .anyMatch(lot -> lot.data().containsKey(hold.datum().datum()));
            if (!known && connected.contains(hold.server())) {
                return Optional.of(hold + " is in no configuration any more");
            }
        }
        return Optional.empty();
    }
}
