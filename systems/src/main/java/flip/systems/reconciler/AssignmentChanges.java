package flip.systems.reconciler;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Sets;
import flip.membership.Notice;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.Order;
import flip.systems.catalog.Revision;
import flip.systems.catalog.SystemSpec;
import flip.systems.health.HoldDown;
import flip.systems.placement.Leadership;
import flip.systems.placement.Obstacles;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.placement.Reassignment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Makes the notices for what a new plan changes, above all for the groups that it moves. A group that is no longer
 * configured gets none, because it has lost its owner on purpose.
 */
final class AssignmentChanges {

    private AssignmentChanges() {}

    private record Move(String system, ImmutableList<ServerId> from, ImmutableList<ServerId> to, String cause) {}

    /** All that the cause of a move depends on, unless an exclusion or a failback names the group. */
    private record Circumstances(
            String system, List<ServerId> from, List<ServerId> to, List<Order> formerOrders, List<Order> orders) {}

    static List<Action> between(Plan before, Plan after) {
        // Thousands of groups move for the same cause, and working it out for each would delay the takeover.
        Map<Circumstances, Move> alike = new LinkedHashMap<>();
        boolean isAnyExcluded = !before.view().exclusions().isEmpty()
                || !after.view().exclusions().isEmpty();
        Set<String> uniform = isAnyExcluded
                ? ImmutableSet.of()
                : ImmutableSet.copyOf(Sets.filter(
                        after.systemNames(),
                        it -> after.revision()
                                .failbacksSince(before.revision(), it)
                                .groups()
                                .isEmpty()));
        ListMultimap<Move, PlacedGroup> moves =
                MultimapBuilder.linkedHashKeys().arrayListValues().build();
        for (PlacedGroup placed : after.groups().values()) {
            PlacedGroup former = before.groups().get(placed.name());
            ImmutableList<ServerId> previous = former == null ? ImmutableList.of() : former.owners();
            if (!placed.owners().equals(previous)) {
                String system = placed.spec().name();
                Supplier<Move> move =
                        () -> new Move(system, previous, placed.owners(), cause(before, after, placed, previous));
                List<Order> formerOrders =
                        former == null ? List.of() : former.group().orders();
                Circumstances key = new Circumstances(
                        system,
                        previous,
                        placed.owners(),
                        formerOrders,
                        placed.group().orders());
                moves.put(
                        uniform.contains(system) && former != null
                                ? alike.computeIfAbsent(key, _ -> move.get())
                                : move.get(),
                        placed);
            }
        }
        List<Action> changes = fitnessChanges(before, after);
        // The first plan after a start brings no new revision, so it is not reported as one.
        if (before.view().isFormed()
                && isRevised(before, after)
                && !after.revision().summary().isEmpty()) {
            changes.add(
                    0,
                    new Action.Publish(new Notice.Revised(
                            after.view().configVersion().version(),
                            after.revision().sentence(),
                            after.revision().isPaused())));
        }
        for (Move move : moves.keySet()) {
            changes.add(new Action.Publish(new Notice.Assigned(
                    move.system,
                    moves.get(move).stream().map(it -> it.group().name()).collect(ImmutableList.toImmutableList()),
                    moves.get(move).stream().map(PlacedGroup::label).collect(ImmutableList.toImmutableList()),
                    move.from,
                    move.to,
                    move.cause)));
        }
        return changes;
    }

    private static List<Action> fitnessChanges(Plan before, Plan plan) {
        View after = plan.view();
        List<Action> changes = new ArrayList<>();
        for (SystemSpec spec : plan.systems().values()) {
            Map<ServerId, HealthCondition> former =
                    Obstacles.conditions(before.systems().getOrDefault(spec.name(), spec), before.view());
            Maps.filterKeys(Obstacles.conditions(spec, after), after::isUp).forEach((server, health) -> {
                HealthCondition was = former.getOrDefault(server, HealthCondition.FIT);
                if (!health.word().equals(was.word())
                        || health.role() != was.role()
                        || health.penalty() != was.penalty()
                        || !health.reason().equals(was.reason())) {
                    changes.add(new Action.Publish(fitness(server, spec.name(), health, plan)));
                }
                if (health.has(Flag.HOLD_DOWN) && !was.has(Flag.HOLD_DOWN)) {
                    changes.add(new Action.Publish(
                            new Notice.Generic(Notice.Code.HELD_DOWN, HoldDown.sentence(server, spec.name()))
                                    .with("server", server)
                                    .with("system", spec.name())));
                }
            });
        }
        after.conditions()
                .forEach((server, present) ->
                        Sets.difference(
                                        present.fenced(),
                                        before.view().conditionsOf(server).fenced())
                                .stream()
                                .filter(fence -> !fence.isOfGuards() && !fence.isOfSuccess())
                                .forEach(fence -> changes.add(new Action.Publish(fenceEnded(server, fence)))));
        return changes;
    }

    private static Notice fitness(ServerId server, String system, HealthCondition health, Plan plan) {
        boolean unfit = health.fitness() == Fitness.UNFIT;
        String sentence = health.sentence(server, system) + (unfit ? stays(server, system, plan) : "");
        return new Notice.Generic(unfit ? Notice.Code.SERVER_UNFIT : Notice.Code.SERVER_FIT, sentence)
                .with("server", server)
                .with("system", system)
                .with("fitness", health.word())
                .with("reason", health.reason());
    }

    private static Notice fenceEnded(ServerId by, Fence fence) {
        String sentence = "%s reports that system %s no longer has to wait for the fencing of %s"
                .formatted(by, fence.system(), fence.server());
        return new Notice.Generic(Notice.Code.FENCE_ENDED, sentence)
                .with("server", fence.server())
                .with("system", fence.system())
                .with("by", by);
    }

    /** Reason why a group moves, as a part of a sentence; empty for the first plan. */
    private static String cause(Plan before, Plan after, PlacedGroup placed, List<ServerId> previous) {
        if (!before.view().isFormed()) {
            return "";
        }
        if (placed.group().isDisabled()) {
            return "an operator has disabled it";
        }
        PlacedGroup former = before.groups().get(placed.name());
        if (former != null && former.group().isDisabled()) {
            return "it is no longer disabled";
        }
        Optional<String> path = placed.spec().supervision().ownership().follow();
        if (path.isPresent() && !placed.owners().isEmpty()) {
            ServerId owner = placed.owners().get(0);
            return "the leader of "
                    + path.get()
                    + (Leadership.lacksLock(placed.spec(), after.view(), owner)
                            ? " is not known yet"
                            : " is on " + owner);
        }
        Optional<Reassignment> move = previous.stream()
                .filter(it -> !placed.owners().contains(it))
                .map(it -> new Reassignment(before.view(), after.view(), placed, it))
                .findFirst();
        boolean isVoluntary = previous.size() == 1
                && placed.owners().size() == 1
                && move.filter(Reassignment::isVoluntary).isPresent();
        boolean isPreferred = isVoluntary && !move.orElseThrow().isSuccessorHealthier();
        String rule = isVoluntary
                ? ", and " + (isPreferred ? "is preferred" : placed.owners().get(0) + " is healthier")
                : "";
        return move.filter(it -> !isPreferred)
                .flatMap(it -> departure(after, it))
                .or(() -> arrival(before, placed, previous))
                .map(why -> why + rule)
                .orElseGet(() -> isRevised(before, after)
                        ? order(before, after, placed)
                        : "the addresses and jobs of missing servers are being redistributed");
    }

    /** Says what has happened to the former owner, if that is why the group has moved. */
    private static Optional<String> departure(Plan after, Reassignment move) {
        return switch (move.cause()) {
            case FAILBACK, REBALANCE -> Optional.empty();
            default -> obstacle(after, move.from(), move.placed()).map(why -> move.from() + " is " + why);
        };
    }

    /** Says what has kept the group away from a new owner until now. */
    private static Optional<String> arrival(Plan before, PlacedGroup placed, List<ServerId> previous) {
        return placed.owners().stream()
                .filter(it -> !previous.contains(it))
                .flatMap(it -> obstacle(before, it, placed)
                        .map(why -> it + (before.view().isUp(it) ? " is no longer " + why : " came up"))
                        .stream())
                .findFirst();
    }

    /** Says which override or change of the configuration has moved a group. */
    private static String order(Plan before, Plan after, PlacedGroup placed) {
        Optional<Order> move = placed.group().move();
        Optional<Order> former = Optional.ofNullable(before.groups().get(placed.name()))
                .flatMap(it -> it.group().move());
        Revision.Failbacks failbacks =
                after.revision().failbacksSince(before.revision(), placed.spec().name());
        if (failbacks.covers(placed.group().name())) {
            return "an operator requested the failback";
        }
        if (move.equals(former)) {
            return "the configuration or an override changed";
        }
        if (former.filter(it -> it.kind() == Order.Kind.DRILL).isPresent()) {
            return "a drill has ended";
        }
        return move.map(it -> it.kind() == Order.Kind.DRILL ? "a drill has begun" : "an operator requested the move")
                .orElse("an operator's move has ended");
    }

    private static boolean isRevised(Plan before, Plan after) {
        return !before.view().configVersion().equals(after.view().configVersion());
    }

    private static Optional<String> obstacle(Plan plan, ServerId server, PlacedGroup placed) {
        return Optional.ofNullable(plan.groups().get(placed.name()))
                .flatMap(it -> Obstacles.of(it.spec(), plan.view(), server, it.group()));
    }

    private static String stays(ServerId server, String system, Plan plan) {
        return plan.owners(system).contains(server)
                ? "; it keeps what it holds as long as no other server is known to be healthy"
                : "";
    }
}
