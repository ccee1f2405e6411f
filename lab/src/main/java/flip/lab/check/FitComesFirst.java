package flip.lab.check;

import flip.membership.protocol.Fitness;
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
import flip.systems.placement.Primaries;
import java.util.List;
import java.util.Objects;

/**
 * I13: while a fit server is there, no datum is acquired by one that is known to be unfit for it, or released for such
 * a one. Under {@code keep}, no datum is released for nobody. A standby by its role gets nothing, and among avoided
 * servers the least penalty wins.
 */
final class FitComesFirst implements Invariant {
    private final GroundTruth truth;

    FitComesFirst(GroundTruth truth) {
        this.truth = truth;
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
