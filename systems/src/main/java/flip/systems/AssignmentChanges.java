package flip.systems;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Sets;
import flip.membership.Notice;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.health.HoldDown;
import flip.systems.placement.Leadership;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Placement;
import flip.systems.placement.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Notices for the groups that a new plan gives to other servers than the plan before. There is none for a group that is
 * not configured any more: it has no owner because an operator wants that.
 */
final class AssignmentChanges {

    private AssignmentChanges() {}

    private record Move(String system, ImmutableList<ServerId> from, ImmutableList<ServerId> to, String cause) {}

    static List<Action> between(Plan before, Plan after) {
        ListMultimap<Move, PlacedGroup> moves =
                MultimapBuilder.linkedHashKeys().arrayListValues().build();
        for (PlacedGroup placed : after.groups().values()) {
            PlacedGroup former = before.groups().get(placed.name());
            ImmutableList<ServerId> previous = former == null ? ImmutableList.of() : former.owners();
            if (!placed.owners().equals(previous)) {
                moves.put(
                        new Move(
                                placed.spec().name(),
                                previous,
                                placed.owners(),
                                cause(before, after, placed, previous)),
                        placed);
            }
        }
        List<Action> changes = fitnessChanges(before.view(), after);
        // The first plan after a start has an old revision.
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

    private static List<Action> fitnessChanges(View before, Plan plan) {
        View after = plan.view();
        List<Action> changes = new ArrayList<>();
        for (ServerId server : Sets.filter(after.serverStates().keySet(), after::isUp)) {
            ServerConditions former = before.conditionsOf(server);
            ServerConditions present = after.conditionsOf(server);
            for (String system :
                    Sets.union(former.health().keySet(), present.health().keySet())) {
                HealthCondition was = former.healthOf(system);
                HealthCondition health = present.healthOf(system);
                if (health.fitness() != was.fitness()
                        || health.role() != was.role()
                        || health.penalty() != was.penalty()
                        || !health.reason().equals(was.reason())) {
                    changes.add(new Action.Publish(fitness(server, system, health, plan)));
                }
                if (isHeldDown(health) && !isHeldDown(was)) {
                    changes.add(
                            new Action.Publish(new Notice.Told(Notice.Code.HELD_DOWN, HoldDown.sentence(server, system))
                                    .with("server", server)
                                    .with("system", system)));
                }
            }
            for (Fence fence : Sets.difference(present.fenced(), former.fenced())) {
                changes.add(new Action.Publish(fenceEnded(server, fence)));
            }
        }
        return changes;
    }

    private static boolean isHeldDown(HealthCondition health) {
        return health.has(HealthCondition.Flag.HOLD_DOWN_OWNER);
    }

    private static Notice fitness(ServerId server, String system, HealthCondition health, Plan plan) {
        boolean unfit = health.fitness() == Fitness.UNFIT;
        String sentence = health.sentence(server, system) + (unfit ? stays(server, system, plan) : "");
        return new Notice.Told(unfit ? Notice.Code.SERVER_UNFIT : Notice.Code.SERVER_FIT, sentence)
                .with("server", server)
                .with("system", system)
                .with("fitness", Ascii.toLowerCase(health.fitness().name()))
                .with("reason", health.reason());
    }

    private static Notice fenceEnded(ServerId by, Fence fence) {
        String sentence = "%s says that %s need not wait for a fence of %s any more"
                .formatted(by, fence.system(), fence.server());
        return new Notice.Told(Notice.Code.FENCE_ENDED, sentence)
                .with("server", fence.server())
                .with("system", fence.system())
                .with("by", by);
    }

    /** Why a group moves, as a part of a sentence; empty for the first plan. */
    private static String cause(Plan before, Plan after, PlacedGroup placed, List<ServerId> previous) {
        if (!before.view().isFormed()) {
            return "";
        }
        Optional<String> path = placed.spec().supervision().follow();
        if (path.isPresent() && !placed.owners().isEmpty()) {
            ServerId owner = placed.owners().get(0);
            return "the leader of "
                    + path.get()
                    + (Leadership.lacksLock(placed.spec(), after.view(), owner)
                            ? " is not known yet"
                            : " is on " + owner);
        }
        Stream<String> left = previous.stream()
                .filter(it -> !placed.owners().contains(it))
                .flatMap(it -> obstacle(after, it, placed).map(why -> it + " is " + why).stream());
        Stream<String> came = placed.owners().stream()
                .filter(it -> !previous.contains(it))
                .flatMap(it -> obstacle(before, it, placed)
                        .map(why -> it + (before.view().isUp(it) ? " is no longer " + why : " came up"))
                        .stream());
        return Stream.concat(left, came)
                .findFirst()
                .orElse(
                        isRevised(before, after)
                                ? "the orders or the configuration changed"
                                : "the share of missing servers is dealt anew");
    }

    private static boolean isRevised(Plan before, Plan after) {
        return !before.view().configVersion().equals(after.view().configVersion());
    }

    private static Optional<String> obstacle(Plan plan, ServerId server, PlacedGroup placed) {
        PlacedGroup there = plan.groups().getOrDefault(placed.name(), placed);
        return Placement.obstacle(there.spec(), plan.view(), server, there.group());
    }

    private static String stays(ServerId server, String system, Plan plan) {
        return plan.owners(system).contains(server)
                ? "; it keeps what it has while no other server is known to be fit"
                : "";
    }
}
