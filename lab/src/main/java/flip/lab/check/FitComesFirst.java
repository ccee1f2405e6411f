package flip.lab.check;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import flip.membership.protocol.Grade;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Candidates;
import flip.systems.placement.Move;
import flip.systems.placement.Placement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * I13: each move has a reason, and no group stays without one. The checker reads two chosen views in a row. It does not
 * run the rules of placement.
 *
 * <ul>
 *   <li>A group has an owner whenever a server can hold it, and each new owner can hold it.
 *   <li>No owner stays beside a server that is surely better, except in a hold-down. No new owner is worse than another
 *       candidate. An unstable server counts only beside a former owner that is failing.
 *   <li>A group leaves an owner that can hold it only for a server that is surely better, to go home, or to return from
 *       a drill or from a drain that was given up.
 *   <li>A server that has its turn to reboot can hold a group only if no other server would serve as well.
 *   <li>During a pause, a group keeps its owners instead, unless an order, the configuration or a role moves it.
 *   <li>Where {@code alive} is the user's own, an unhealthy server can hold a group only if it had the group last, if
 *       the group has never had an owner, or if a new move names that server. A last owner that has lost its disk
 *       counts only if the system has no other server.
 *   <li>A view whose placement is due has the owners of the one before.
 * </ul>
 */
final class FitComesFirst implements Invariant {
    private final GroundTruth truth;
    private final NoStalePrimary stalePrimaries;

    /** The tracker of the latest view, by the id of the cluster. */
    private final Map<Long, LastOwnerTracker> trackers = new TreeMap<>();

    FitComesFirst(GroundTruth truth, NoStalePrimary stalePrimaries) {
        this.truth = truth;
        this.stalePrimaries = stalePrimaries;
    }

    @Override
    public void chosen(ChosenView choice) {
        View view = choice.view();
        if (!choice.anew() || choice.before().isEmpty()) {
            return;
        }
        View before = choice.before().get();
        ClusterSpec document = truth.document(view.configVersion());
        ClusterSpec former = truth.document(before.configVersion());
        Map<DatumName, Move> previous = Maps.uniqueIndex(Move.ofAll(former, before), Move::datum);
        Set<ServerId> reinstalled = Maps.filterEntries(
                        before.serverStates(),
                        it -> view.stateOf(it.getKey())
                                .filter(now -> now.identity() != it.getValue().identity())
                                .isPresent())
                .keySet();
        LastOwnerTracker lastOwners = new LastOwnerTracker(
                Optional.ofNullable(trackers.get(view.clusterId())), former, document, reinstalled);
        trackers.put(view.clusterId(), lastOwners);
        for (SystemSpec spec : document.systems().values()) {
            Map<String, ImmutableList<ServerId>> owners = Placement.of(spec, view);
            for (DataGroup group : spec.groups()) {
                Optional<Move> was = group.data().stream()
                        .flatMap(it -> Stream.ofNullable(previous.get(new DatumName(spec.name(), it.id()))))
                        .findFirst();
                boolean isFailback = document.revision().hasFailbackSince(former.revision(), spec.name());
                boolean isOrdered = document.revision()
                                .failbacksSince(former.revision(), spec.name())
                                .covers(group.name())
                        || was.flatMap(it -> Objects.requireNonNull(
                                                former.systems().get(spec.name()))
                                        .groupOf(it.datum().datum()))
                                .filter(it -> !it.move().equals(group.move())
                                        || !it.preferenceList().stream()
                                                .findFirst()
                                                .equals(group.preferenceList().stream()
                                                        .findFirst()))
                                .isPresent();
                boolean hasDrillEnded =
                        group.move().filter(it -> it.kind() == Order.Kind.DRILL).isEmpty()
                                && former.revision().orders().stream()
                                        .anyMatch(it -> it.kind() == Order.Kind.DRILL
                                                && it.concerns(spec.name(), group.name()));
                List<ServerId> from = was.map(Move::to).orElse(ImmutableList.of());
                List<ServerId> to = Objects.requireNonNull(owners.get(group.name()));
                boolean isDrainAborted = former.revision().orders().stream()
                        .anyMatch(it -> it.kind() == Order.Kind.DRAIN_STEP
                                && it.concerns(spec.name(), group.name())
                                && to.contains(new ServerId(it.server())));
                LastOwnerTracker.Exemptions exemptions = lastOwners.follow(spec, group, was, to);
                if (document.revision().isPaused() && !view.owners().isDue() && mayStayInPause(spec, group, from)) {
                    if (ImmutableSet.copyOf(from).equals(ImmutableSet.copyOf(to))) {
                        continue;
                    }
                    if (!isOrdered) {
                        throw new Violation(
                                "I13",
                                "%s/%s goes from %s to %s during a pause: %s"
                                        .formatted(spec.name(), group.name(), from, to, view));
                    }
                }
                new Transition(
                                spec,
                                group,
                                before,
                                view,
                                stalePrimaries.ruledOut(view, spec.name()),
                                exemptions,
                                isOrdered,
                                isFailback,
                                hasDrillEnded || isDrainAborted)
                        .fault(from, to)
                        .ifPresent(fault -> {
                            throw new Violation(
                                    "I13",
                                    "%s/%s goes from %s to %s, but %s: %s"
                                            .formatted(spec.name(), group.name(), from, to, fault, view));
                        });
            }
        }
    }

    private static boolean mayStayInPause(SystemSpec spec, DataGroup group, List<ServerId> owners) {
        return !spec.isFollower()
                && !spec.hasRoleCheck()
                && !owners.isEmpty()
                && (owners.size() == 1 || spec.kind() == SystemSpec.Kind.REPLICATE)
                && spec.servers().containsAll(owners)
                && owners.stream().noneMatch(it -> ConfirmedChangesSurvive.isForbidden(spec, group, it));
    }

    private record Transition(
            SystemSpec spec,
            DataGroup group,
            View before,
            View view,
            Set<ServerId> stale,
            LastOwnerTracker.Exemptions exemptions,
            boolean isOrdered,
            boolean isFailback,
            boolean isReturning) {
        Optional<String> fault(List<ServerId> from, List<ServerId> to) {
            if (view.owners().isDue()) {
                return Optional.of("its proposer lacked the document").filter(it -> !from.equals(to));
            }
            List<ServerId> able = able();
            if (able.isEmpty()) {
                return Optional.of("no server can hold it")
                        .filter(why -> !to.stream()
                                .allMatch(it -> from.contains(it)
                                        && isUsable(it)
                                        && health(it).role() == ServiceRole.UNKNOWN));
            }
            if (to.isEmpty() || !able.containsAll(to)) {
                return Optional.of(able + " can hold it");
            }
            for (ServerId owner : to) {
                List<ServerId> rivals = rivals(able, from.contains(owner) ? List.of(owner) : from);
                HealthCondition health = health(owner);
                Grade limit = from.contains(owner) ? health.best() : health.worst();
                if (!(from.contains(owner) && health.has(Flag.HOLD_DOWN))
                        && rivals.stream().anyMatch(it -> health(it).worst().isBetterThan(limit))) {
                    return Optional.of("another server is fitter");
                }
            }
            boolean isReplicated = spec.kind() == SystemSpec.Kind.REPLICATE;
            return from.stream()
                    .filter(owner -> able.contains(owner) && !to.contains(owner) && (isReplicated || from.size() == 1))
                    .filter(owner -> rivals(able, List.of(owner)).stream()
                            .noneMatch(it -> health(it)
                                    .worst()
                                    .isBetterThan(health(owner).best())))
                    .filter(owner -> !(exemptions.named().containsAll(to)
                            && health(owner).best().isFailed()))
                    .filter(owner -> isReplicated || !(isReturning || goesHome(owner, to.get(0))))
                    .map(owner -> "no rule takes it from " + owner)
                    .findFirst();
        }

        /** Servers with which these former owners are compared. */
        private List<ServerId> rivals(List<ServerId> able, List<ServerId> owners) {
            boolean isSteady = owners.stream()
                    .anyMatch(it -> able.contains(it) && !health(it).isFailing());
            return able.stream()
                    .filter(it -> !isSteady
                            || isFailback
                            || isFirstStart(it)
                            || !health(it).isUnstable())
                    .toList();
        }

        private boolean isFirstStart(ServerId server) {
            return before.generation() == 1
                    && before.stateOf(server)
                            .filter(it -> it.incarnation().number() == 0)
                            .isPresent();
        }

        private boolean goesHome(ServerId owner, ServerId home) {
            List<ServerId> order = Placement.candidates(spec, group);
            HealthCondition health = health(home);
            boolean isAutomatic = health.worst().isOk()
                    && !spec.supervision().ownership().failback().isManual();
            boolean isDue = isFirstStart(home)
                    || (health.ready() && (isAutomatic || before.isExcluded(home, spec.name(), group.name())));
            return order.indexOf(home) < order.indexOf(owner)
                    && !health.worst().isFailed()
                    && !health(owner).best().isBetterThan(health.worst())
                    && (isOrdered || (isDue && !needsRole()));
        }

        private List<ServerId> able() {
            List<ServerId> usable = spec.servers().stream()
                    .filter(it -> isUsable(it) && (!needsRole() || health(it).role() == ServiceRole.PRIMARY))
                    .filter(it -> !stale.contains(it))
                    .filter(it -> !health(it).now().isFailed()
                            || exemptions.mayBeUnhealthy().contains(it))
                    .toList();
            List<ServerId> allowed = usable.stream()
                    .filter(it -> !hasTurnToReboot(it) || isLastResort(it, usable))
                    .toList();
            List<ServerId> included = allowed.stream()
                    .filter(it -> !view.isExcluded(it, spec.name(), group.name()))
                    .toList();
            return included.isEmpty() ? allowed : included;
        }

        private boolean hasTurnToReboot(ServerId server) {
            return !spec.isFollower()
                    && group.orders().stream()
                            .anyMatch(it -> it.kind() == Order.Kind.REBOOT && it.drains(server.value()));
        }

        /** Returns whether no other server would serve as well as this one. */
        private boolean isLastResort(ServerId server, List<ServerId> usable) {
            HealthCondition own = Candidates.comparedHealth(spec, view, server);
            return usable.stream()
                    .filter(it -> !it.equals(server) && !view.isExcluded(it, spec.name(), group.name()))
                    .map(it -> Candidates.comparedHealth(spec, view, it))
                    .allMatch(it -> !own.isOutOfService()
                            && (it.isOutOfService() || own.worst().isBetterThan(it.best())));
        }

        private boolean needsRole() {
            return spec.isFollower() || spec.hasRoleCheck();
        }

        private boolean isUsable(ServerId server) {
            return view.isAvailable(server)
                    && !ConfirmedChangesSurvive.isForbidden(spec, group, server)
                    && !(spec.supervision().ownership().releasesWhenAllFail()
                            && health(server).now().isFailed());
        }

        private HealthCondition health(ServerId server) {
            HealthCondition health = Candidates.comparedHealth(spec, view, server);
            // A failback ends the wait after a recovery.
            return isFailback && health.has(Flag.RECOVERED) ? health.withGrades(health.now(), health.now()) : health;
        }
    }
}
