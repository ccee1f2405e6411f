package flip.systems.health;

import com.google.common.collect.Streams;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Grade;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.systems.catalog.HealthCheck;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Health of this server for one system: the findings of its checks, its host and its links. Role checks count only for
 * its role.
 */
public final class SystemHealth {

    /** State of each configured check, by {@link HealthCheck#id}. */
    private final Map<Long, CheckState> checks = new LinkedHashMap<>();

    private final ReplicaDetector replica = new ReplicaDetector();
    private final SwitchoverTimer switchover = new SwitchoverTimer();

    private HealthCondition host = HealthCondition.FIT;
    private HealthCondition link = HealthCondition.FIT;

    private Routing routing = Routing.COMPLETE;
    private Routing confirmedRouting = Routing.COMPLETE;
    private Moment hostFitUntil = Moment.NEVER;
    private Moment linkFitUntil = Moment.NEVER;

    private ServiceRole role = ServiceRole.UNKNOWN;
    private boolean ignoresChecks;

    /**
     * Takes the checks in force. Unchanged ones keep their state.
     *
     * @param isStarting whether this server has not acted on a view yet, or is new to the system and has to prove its
     *     health. Otherwise a healthy server keeps its data until a new check has its first result
     */
    public void configure(List<HealthCheck> configured, boolean isStarting) {
        // A server that is not known to serve counts as failed until its new checks pass, or others would release data
        // to it.
        boolean unproven = isStarting || ignoresChecks || sum().now().isFailed();
        checks.keySet().retainAll(configured.stream().map(HealthCheck::id).toList());
        for (HealthCheck check : configured) {
            Fitness initial = unproven && check.failure() == Fitness.UNFIT ? Fitness.RISING : Fitness.FALLING;
            String name = check.nameAmong(configured);
            checks.computeIfAbsent(check.id(), id -> new CheckState(check, name, initial, !unproven))
                    .setName(name);
        }
        if (isStarting) {
            role = ServiceRole.STANDBY;
        }
        updateRole();
    }

    /** Updates the role. It stays as it is while a new role check has no result, so that a reload moves nothing. */
    private void updateRole() {
        if (roleChecks().findAny().isEmpty()) {
            role = ServiceRole.UNKNOWN;
        } else if (roleChecks().anyMatch(CheckState::isFailing)) {
            role = ServiceRole.STANDBY;
        } else if (roleChecks().allMatch(CheckState::isPassing)) {
            role = ServiceRole.PRIMARY;
        }
    }

    public ServiceRole role() {
        return role;
    }

    /** Returns why this server is a replica; empty if it is not one. */
    String standbyReason() {
        return roleChecks()
                .filter(it -> role == ServiceRole.STANDBY && !it.isPassing())
                .map(it -> it.condition().reason())
                .findFirst()
                .orElse("");
    }

    private Stream<CheckState> roleChecks() {
        return checks.values().stream().filter(CheckState::isRoleCheck);
    }

    /** Takes the result of a try. Returns whether that may change the fitness. */
    public boolean probed(Moment now, long check, Optional<String> failure, boolean isSlow) {
        CheckState state = checks.get(check);
        if (state == null) {
            return false; // The check was removed while it ran.
        }
        HealthCondition before = state.condition();
        boolean wasUnproven = state.isUnproven();
        boolean wasDead = state.isDead(now);
        boolean wasLiveReplica = replica.isLiveReplica();
        state.tried(now, failure, isSlow);
        updateRole();
        replica.tried(state, checks.values());
        boolean isNewlyOverdue = switchover.tried(moment -> roleChecks().allMatch(it -> it.hasPassedSince(moment)));
        return isNewlyOverdue
                || replica.isLiveReplica() != wasLiveReplica
                || !state.condition().equals(before)
                || state.isUnproven() != wasUnproven
                || state.isDead(now) != wasDead;
    }

    /** See {@link SwitchoverTimer#update}. */
    public void otherPrimariesSeen(Moment now, Set<ServerId> others, boolean isHolding) {
        switchover.update(now, others, isHolding);
    }

    /** Sets whether only host and link count. The checks keep their state meanwhile. */
    void ignoreChecks(boolean ignore) {
        ignoresChecks = ignore;
    }

    void linkChecked(Moment now, HealthCondition finding) {
        if (link.fitness() == Fitness.FIT) {
            linkFitUntil = now.minus(Link.DETECTION_TIME);
        }
        link = finding;
    }

    /** Takes the verdict about the host. */
    public void hostChecked(Moment now, Fitness fitness, String reason, Routing routing) {
        if (host.fitness().isBetterThan(Fitness.UNFIT)) {
            hostFitUntil = now;
        }
        host = HealthCondition.of(fitness, reason);
        confirmedRouting = fitness == Fitness.FALLING ? confirmedRouting : routing;
        this.routing = routing;
    }

    /** Returns whether the host has its interfaces, carriers and routes. */
    public boolean isConnected() {
        return routing != Routing.MISSING && host.fitness().isBetterThan(Fitness.UNFIT);
    }

    /** Returns whether a later scan has confirmed that no route leads out of an interface. */
    public boolean isRouteConfirmedMissing() {
        return confirmedRouting == Routing.MISSING;
    }

    /** Returns whether the host or a link is unfit, whatever the checks say. */
    boolean isHostFailing() {
        return host.fitness() == Fitness.UNFIT || link.fitness() == Fitness.UNFIT;
    }

    /** Returns whether a check shows that its service is dead, and not just overloaded. */
    boolean isServiceDead(Moment now) {
        return serviceChecks().anyMatch(it -> it.isDead(now));
    }

    /** Returns whether the server is unhealthy only because of checks that have not passed since that moment. */
    boolean isStartingSince(Moment moment) {
        return sum().now().isFailed()
                && !host.now().isFailed()
                && serviceChecks().noneMatch(it -> it.condition().now().isFailed() && it.hasPassedSince(moment));
    }

    /** Returns whether each check that passes has had {@code rise} good tries in a row. */
    boolean isProven() {
        return serviceChecks().noneMatch(CheckState::isUnproven);
    }

    /** Moment until which this server was able to serve; empty unless it is unfit. */
    public Optional<Moment> lastServed() {
        Optional<Moment> unfitSince = Streams.concat(
                        serviceChecks().filter(CheckState::isFailing).flatMap(it -> it.lastServed().stream()),
                        Stream.of(hostFitUntil).filter(it -> host.fitness() == Fitness.UNFIT),
                        Stream.of(linkFitUntil).filter(it -> link.fitness() == Fitness.UNFIT))
                .reduce(Moment::earlier);
        // A check that has not reached its `fall` yet may have begun to fail before whatever made the server unfit.
        return unfitSince.map(
                at -> serviceChecks().flatMap(it -> it.lastServed().stream()).reduce(at, Moment::earlier));
    }

    /** Returns the weight of the confirmed failures, in which a drop shows that something has recovered. */
    int severity() {
        Grade failed = serviceChecks()
                .filter(CheckState::isFailing)
                .map(it -> it.condition().now())
                .reduce(host.now().plus(link.now()), Grade::plus);
        return failed.weight() + (failed.isFailed() || confirmedRouting == Routing.COMPLETE ? 0 : 1);
    }

    /** Returns the grades, the flags, and the reason of the worst finding. */
    HealthCondition report(Moment now) {
        HealthCondition found = sum();
        Grade next = found.now().isFailed()
                ? found.next()
                : serviceChecks().map(it -> it.next(now)).reduce(host.next().plus(link.next()), Grade::plus);
        return found.withGrades(found.now(), next)
                .withFlags(routing.flags())
                .with(Flag.RECOVERED, found.next().isBetterThan(next) && found.fitness() != Fitness.FALLING)
                .with(Flag.CHECK_FAILS, !isHostFailing() && serviceChecks().anyMatch(CheckState::hasUnrecoveredFailure))
                .with(
                        Flag.ADVISORY_PENDING,
                        found.now().isBetterThan(next)
                                && !next.isFailed()
                                && serviceChecks()
                                        .allMatch(it -> it.check().isAdvisory()
                                                || it.next(now).isOk()))
                .with(Flag.ALL_CHECKS_FAIL, failsAllChecks())
                .with(Flag.SWITCHOVER_OVERDUE, switchover.isOverdue())
                .with(Flag.REPLICA_UNCONFIRMED, role == ServiceRole.STANDBY && !replica.isLiveReplica());
    }

    private boolean failsAllChecks() {
        return serviceChecks().anyMatch(it -> !it.check().isAdvisory())
                && checks.values().stream().allMatch(it -> it.check().isAdvisory() || it.isFailing());
    }

    /** Moment at which the {@link #report} changes by itself. */
    Moment wakeAt(Moment now) {
        return serviceChecks()
                .map(CheckState::recoveredEverywhereAt)
                .filter(now::isBefore)
                .reduce(Moment.FOREVER, Moment::earlier);
    }

    /** All reasons why this server is not fit. */
    public Stream<HealthCondition> problems() {
        return findings().filter(it -> it.fitness() != Fitness.FIT);
    }

    /** Fitness by this server's own findings, whatever the others are doing. */
    public Fitness fitness() {
        return sum().fitness();
    }

    private HealthCondition sum() {
        List<HealthCondition> found = problems().toList();
        return HealthCondition.of(
                found.stream().map(HealthCondition::now).reduce(Grade.OK, Grade::plus),
                found.stream().map(HealthCondition::next).reduce(Grade.OK, Grade::plus),
                found.stream()
                        .max(Comparator.comparing(HealthCondition::fitness).thenComparing(HealthCondition::worst))
                        .map(HealthCondition::reason)
                        .orElse(routing == Routing.COMPLETE ? "" : host.reason()));
    }

    private Stream<HealthCondition> findings() {
        return Stream.concat(Stream.of(host, link), serviceChecks().map(CheckState::condition));
    }

    /** The checks that count for the fitness. */
    private Stream<CheckState> serviceChecks() {
        return checks.values().stream().filter(it -> !ignoresChecks && !it.isRoleCheck());
    }
}
