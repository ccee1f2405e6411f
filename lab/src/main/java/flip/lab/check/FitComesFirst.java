package flip.lab.check;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.NodeStatus;
import flip.systems.ReleaseReason;
import flip.systems.Run;
import flip.systems.ScriptEnvironment;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Leadership;
import flip.systems.placement.Placement;
import flip.systems.placement.Primaries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * I13: while a fit server is there, no datum is acquired by one that is known to be unfit for it, or released for such
 * a one. Under {@code keep}, no datum is released for nobody. A standby by its role gets nothing, and among avoided
 * servers the least penalty wins. The owner of a hold-down counts as fit. No failback goes to a server that the view
 * shows as failing, unless two reports have crossed.
 */
final class FitComesFirst implements Invariant {
    /** Time that a report may take to get into a view, with a lost packet or two. */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(1);

    private final GroundTruth truth;

    /** The views on which each server may have based a report that is still on its way, oldest first. */
    private final Map<ServerId, List<Installed>> installed = new TreeMap<>();

    private record Installed(Duration at, View view) {}

    FitComesFirst(GroundTruth truth) {
        this.truth = truth;
    }

    @Override
    public void started(ServerId server) {
        installed.remove(server);
    }

    @Override
    public void installed(ServerId server, NodeStatus status) {
        recentViews(server).add(new Installed(truth.elapsed(), status.view()));
    }

    private List<Installed> recentViews(ServerId server) {
        List<Installed> views = installed.computeIfAbsent(server, it -> new ArrayList<>());
        while (views.size() > 1 && truth.elapsed().minus(views.get(1).at()).compareTo(REPORT_DELAY) > 0) {
            views.remove(0);
        }
        return views;
    }

    @Override
    public void chosen(ChosenView choice) {
        View view = choice.view();
        Optional<View> before = choice.before().filter(it -> it.configVersion().equals(view.configVersion()));
        if (before.isEmpty() || !choice.anew() || view.conditions().isEmpty()) {
            return;
        }
        for (SystemSpec spec : truth.document(view.configVersion()).systems().values()) {
            List<ServerId> failing = spec.servers().stream()
                    .filter(it -> isFailing(view.fitness(it, spec.name())))
                    .toList();
            if (!failing.isEmpty()
                    && spec.kind() != SystemSpec.Kind.REPLICATE
                    && !spec.isFollower()
                    && !spec.hasRoleCheck()) {
                checkFailbacks(before.get(), view, spec, failing);
            }
        }
    }

    private static boolean isFailing(Fitness fitness) {
        return fitness.compareTo(Fitness.FALLING) >= 0;
    }

    private void checkFailbacks(View before, View view, SystemSpec spec, List<ServerId> failing) {
        Map<String, ImmutableList<ServerId>> former = Placement.of(spec, before);
        Map<String, ImmutableList<ServerId>> present = Placement.of(spec, view);
        for (DataGroup group : spec.groups()) {
            List<ServerId> from = Objects.requireNonNull(former.get(group.name()));
            List<ServerId> to = Objects.requireNonNull(present.get(group.name()));
            boolean couldStay = from.stream()
                    .anyMatch(it -> view.isAvailable(it)
                            && Placement.isAble(spec, view, it, group)
                            && view.fitness(it, spec.name()).isBetterThan(Fitness.UNFIT));
            // An avoided owner of shards may hand over to a failing server that serves others. That is no failback.
            boolean isFailback =
                    from.stream().allMatch(it -> view.fitness(it, spec.name()).isBetterThan(Fitness.AVOIDED))
                            || to.stream().anyMatch(it -> !before.isAvailable(it) || stoodBy(before, spec, former, it));
            if (couldStay
                    && isFailback
                    && !from.equals(to)
                    && to.stream().anyMatch(failing::contains)
                    && !isHeldDown(view, spec, to)
                    && !haveReportsCrossed(spec, to)) {
                throw new Violation(
                        "I13",
                        "%s/%s goes from %s to %s, which is failing, in view %d: %s after %s"
                                .formatted(
                                        spec.name(),
                                        group.name(),
                                        from,
                                        to,
                                        view.epoch(),
                                        conditions(view, spec),
                                        conditions(before, spec)));
            }
        }
    }

    /**
     * Returns whether the failing server has only just learned that others have the data, if at all. It then reports on
     * the plan before, in which it had data, or in which no server was up. The plan has no other memory, so the data
     * move once more.
     */
    private boolean haveReportsCrossed(SystemSpec spec, List<ServerId> to) {
        return to.stream()
                .allMatch(server -> recentViews(server).stream()
                        .map(Installed::view)
                        .anyMatch(view -> spec.servers().stream().noneMatch(view::isAvailable)
                                || Placement.of(spec, view).values().stream().anyMatch(it -> it.contains(server))));
    }

    /** A server that has just got its first data is still marked as a standby. */
    private static boolean stoodBy(
            View view, SystemSpec spec, Map<String, ImmutableList<ServerId>> placement, ServerId server) {
        return view.isStandby(server, spec.name())
                && placement.values().stream().noneMatch(it -> it.contains(server));
    }

    private static Map<ServerId, String> conditions(View view, SystemSpec spec) {
        return Maps.toMap(
                spec.servers(),
                it -> view.isAvailable(it)
                        ? view.fitness(it, spec.name()).word() + (view.isStandby(it, spec.name()) ? " standby" : "")
                        : "away");
    }

    private static boolean isHeldDown(View view, SystemSpec spec, List<ServerId> owners) {
        return owners.stream().anyMatch(it -> view.health(it, spec.name()).has(HealthCondition.Flag.HOLD_DOWN_OWNER));
    }

    @Override
    public void running(ServerId server, Run run, NodeStatus status) {
        if (ReleaseReason.CLEANUP.word().equals(run.environment().get(ScriptEnvironment.REASON))) {
            return; // A start sweep may run before any plan is in force.
        }
        long version = status.view().configVersion().version();
        NodeStatus.SystemStatus system = status.systems().get(run.system());
        if (system == null || !status.view().isFormed() || version != status.configurationVersion()) {
            return;
        }
        for (SystemSpec spec :
                truth.document(status.view().configVersion()).systems().values()) {
            if (spec.name().equals(run.system())) {
                spec.groups().stream()
                        .filter(group -> group.find(run.datum()).isPresent())
                        .forEach(group -> check(
                                status.view(),
                                spec,
                                group,
                                Objects.requireNonNull(system.groups().get(group.name()))
                                        .owners()));
            }
        }
    }

    private static void check(View view, SystemSpec spec, DataGroup data, List<ServerId> owners) {
        String group = data.name();
        if (spec.hasRoleCheck()
                && owners.stream().anyMatch(it -> view.health(it, spec.name()).role() == ServiceRole.STANDBY)) {
            throw new Violation("I13", spec.name() + "/" + group + " goes to a standby in " + view);
        }
        if (isHeldDown(view, spec, owners)) {
            return;
        }
        List<ServerId> up = spec.servers().stream()
                .filter(it ->
                        view.isAvailable(it) && data.blockingConstraint(it).isEmpty())
                .filter(it -> !Primaries.lacksRole(spec, view, it))
                .toList();
        List<ServerId> able = up.stream()
                .filter(it -> !Leadership.lacksLock(spec, view, it))
                .filter(it -> !view.isExcluded(it, spec.name(), group))
                .filter(it -> view.fitness(it, spec.name()) != Fitness.UNFIT)
                .toList();
        boolean anyFit = able.stream()
                .anyMatch(it -> view.fitness(it, spec.name()) == Fitness.WAITING
                        || view.fitness(it, spec.name()) == Fitness.FIT);
        boolean kept = !up.isEmpty() && !spec.supervision().releasesWhenAllFail();
        int least = able.stream()
                .mapToInt(it -> view.health(it, spec.name()).penalty())
                .filter(it -> it > 0)
                .min()
                .orElse(Integer.MAX_VALUE);
        boolean outweighed =
                owners.stream().anyMatch(it -> view.health(it, spec.name()).penalty() > least);
        if (outweighed || (owners.isEmpty() ? anyFit || kept : anyFit && !able.containsAll(owners))) {
            throw new Violation("I13", spec.name() + "/" + group + " goes to " + owners + " in " + view);
        }
    }
}
