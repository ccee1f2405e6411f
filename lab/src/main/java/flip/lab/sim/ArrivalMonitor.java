package flip.lab.sim;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import flip.lab.check.DatumStep;
import flip.lab.check.Hold;
import flip.lab.check.Violation;
import flip.membership.Notice;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.placement.Move;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The checker of the commands' waits (I31): when a drain or a move reports that an item has arrived, it really has.
 *
 * <p>Every agent waits for every move that it sees, as if a command on its server had ordered it, and asks
 * {@link Node#hasArrived} after each step. The new owner may have lost the item again while its message was on the way,
 * so it is enough that it has served the item at some time since the view before the move.
 *
 * <p>A server may keep or restore the former settings of an item if the new ones cannot work. The item is then served
 * by its {@link FormerSteps}, and has arrived all the same.
 */
final class ArrivalMonitor implements SimHost.Listener {
    /** The wait for one group, whose move was ordered in a view that was first installed at {@code since}. */
    private record Wait(PlacedGroup placed, List<Move> moves, Duration since) {}

    /** The value of {@link #servedUntil} while the service lasts. */
    private static final Duration STILL = Duration.ofNanos(Long.MAX_VALUE);

    private final Cluster cluster;
    private final ListMultimap<ServerId, Wait> waits =
            MultimapBuilder.treeKeys().arrayListValues().build();
    private final FormerSteps formerSteps;
    private final Map<ServerId, Plan> plans = new TreeMap<>();
    private final Table<DatumStep, ServerId, Duration> servedUntil = TreeBasedTable.create();

    /** When the first server acted on each view, by cluster id and epoch. */
    private final Table<Long, Long, Duration> installedAt = TreeBasedTable.create();

    private boolean isJudging = true;

    ArrivalMonitor(Cluster cluster) {
        this.cluster = cluster;
        formerSteps = new FormerSteps(cluster);
        cluster.holds().onServiceChange(this::serviceChanged);
        cluster.holds().all().forEach(it -> serviceChanged(it.datum()));
        cluster.hosts().forEach(it -> it.listen(this));
    }

    void stopJudging() {
        isJudging = false;
    }

    private void serviceChanged(DatumName datum) {
        for (Step step : Step.values()) {
            servedUntil
                    .row(new DatumStep(datum, step))
                    .replaceAll((_, until) -> until.equals(STILL) ? cluster.elapsed() : until);
        }
        cluster.holds().of(datum).stream()
                .filter(Hold::isServing)
                .forEach(it -> servedUntil.put(it.datumStep(), it.server(), STILL));
    }

    @Override
    public void noticed(SimHost host, List<Notice> notices) {
        Plan plan = host.node().orElseThrow().plan();
        Plan before = plans.put(host.id(), plan);
        if (plan == before) {
            return;
        }
        installedAt.row(plan.view().clusterId()).putIfAbsent(plan.epoch(), cluster.elapsed());
        if (before == null || !before.view().isFormed()) {
            return;
        }
        if (!before.view().configVersion().equals(plan.view().configVersion())) {
            formerSteps.configured(host.id(), before, plan);
        }
        Duration since = Objects.requireNonNull(installedAt.get(before.view().clusterId(), before.epoch()));
        waits.get(host.id()).removeIf(it -> !isStillOrdered(it, plan));
        for (PlacedGroup placed : plan.groups().values()) {
            List<Move> moves = placed.configuredData().stream()
                    .map(it -> new Move(it.name(), before.owners(it.name()), placed.owners()))
                    .filter(it -> !it.gainers().isEmpty())
                    .toList();
            if (!moves.isEmpty()) {
                waits.get(host.id()).removeIf(it -> it.placed().name().equals(placed.name()));
                waits.put(host.id(), new Wait(placed, moves, since));
            }
        }
    }

    /** A command gives up once its item goes elsewhere. */
    private static boolean isStillOrdered(Wait wait, Plan plan) {
        PlacedGroup former = wait.placed();
        PlacedGroup placed = plan.groups().get(former.name());
        return placed != null
                && placed.group().data().equals(former.group().data())
                && placed.spec().steps().equals(former.spec().steps())
                && wait.moves().stream().allMatch(it -> it.isReflectedIn(placed.owners()));
    }

    @Override
    public void stepped(SimHost host) {
        formerSteps.update(host.id(), host.node().orElseThrow().plan());
        if (isJudging) {
            waits.get(host.id()).removeIf(wait -> hasEnded(host, wait));
        }
    }

    private boolean hasEnded(SimHost host, Wait wait) {
        if (!host.node().orElseThrow().hasArrived(wait.moves())) {
            return false;
        }
        for (Move move : wait.moves()) {
            for (ServerId gainer : move.gainers()) {
                if (!hasServed(gainer, move, wait)) {
                    throw new Violation(
                            "I31",
                            "%s says that %s has arrived on %s, which has not served it since the move"
                                    .formatted(host.id(), move.datum(), gainer));
                }
            }
        }
        return true;
    }

    private boolean hasServed(ServerId server, Move move, Wait wait) {
        Stream<List<Step>> former = formerSteps.since(wait.since(), server, move.datum());
        return Stream.concat(Stream.of(FormerSteps.steps(wait.placed())), former)
                .anyMatch(steps -> steps.stream().allMatch(it -> hasServed(server, move, it, wait)));
    }

    private boolean hasServed(ServerId server, Move move, Step step, Wait wait) {
        // A group has one job for all its data.
        return wait.placed().configuredData().stream()
                .map(ConfiguredDatum::name)
                .filter(it -> step == Step.JOB || it.equals(move.datum()))
                .map(it -> servedUntil.get(new DatumStep(it, step), server))
                .anyMatch(until -> until != null && until.compareTo(wait.since()) >= 0);
    }

    @Override
    public void stopped(SimHost host) {
        waits.removeAll(host.id());
        plans.remove(host.id());
        formerSteps.stopped(host.id());
    }

    @Override
    public void crashed(SimHost host) {}
}
