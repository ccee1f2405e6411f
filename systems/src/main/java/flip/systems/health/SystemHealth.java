package flip.systems.health;

import com.google.common.collect.Streams;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServiceRole;
import flip.systems.catalog.HealthCheck;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Health of this server for one system: the worst of its checks, its host and flap damping. Role checks count only for
 * its role.
 */
public final class SystemHealth {
    /** Start of the reason of a server that flap damping keeps away. */
    public static final String HELD_BACK = "it failed again, and is held back for ";

    /** State of each configured check, by {@link HealthCheck#id}. */
    private final Map<Long, CheckState> checks = new LinkedHashMap<>();

    private final FlapDamping damping = new FlapDamping();
    private HealthCondition host = HealthCondition.FIT;
    private HealthCondition link = HealthCondition.FIT;

    /** The verdict about the host, as it came. A missing route leaves it fit. */
    private HealthCondition hostVerdict = HealthCondition.FIT;

    private Routing routing = Routing.COMPLETE;
    private Moment hostFitUntil = Moment.NEVER;
    private Moment linkFitUntil = Moment.NEVER;
    private HealthCondition pause = HealthCondition.FIT;
    private Moment pauseEndsAt = Moment.FOREVER;

    /** The findings when they last got worse; fit once they have improved. */
    private HealthCondition failure = HealthCondition.FIT;

    private int lastWeight;
    private ServiceRole role = ServiceRole.UNKNOWN;
    private boolean ignoresChecks;

    /**
     * Takes the checks in force. Unchanged ones keep their state.
     *
     * @param isStarting whether this server has not acted on a view yet. Otherwise a new check takes no data from a fit
     *     server before its first result
     */
    public void configure(List<HealthCheck> configured, boolean isStarting) {
        // No server may release data for one whose service is not known to run.
        boolean unproven = isStarting || ignoresChecks || worst().fitness().compareTo(Fitness.RISING) >= 0;
        checks.keySet().retainAll(configured.stream().map(HealthCheck::id).toList());
        for (HealthCheck check : configured) {
            Fitness initial = unproven && check.failure() == Fitness.UNFIT ? Fitness.RISING : Fitness.FALLING;
            checks.computeIfAbsent(check.id(), id -> new CheckState(check, initial, !unproven));
        }
        if (isStarting) {
            role = ServiceRole.STANDBY;
        }
        updateRole();
    }

    /** While a new role check has no result, the role stays. So a reload moves nothing. */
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

    /** Why this server is a standby; empty if it is none. */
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
    public boolean probed(Moment now, long check, Optional<String> failure) {
        CheckState state = checks.get(check);
        if (state == null) {
            return false; // The check was removed while it ran.
        }
        HealthCondition before = state.condition();
        boolean wasUnproven = state.isUnproven();
        state.tried(now, failure);
        updateRole();
        return !state.condition().equals(before) || state.isUnproven() != wasUnproven;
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
        if (hostVerdict.fitness().isBetterThan(Fitness.UNFIT)) {
            hostFitUntil = now;
        }
        hostVerdict = new HealthCondition(fitness, reason, false);
        host = hostVerdict;
        this.routing = routing;
    }

    Routing routing() {
        return routing;
    }

    /** Lets a fit condition name a configured route that cannot be set. That is a fault even if all servers have it. */
    HealthCondition withUnsetRoute(HealthCondition own) {
        return own.fitness() == Fitness.FIT && own.reason().isEmpty() && routing == Routing.INCOMPLETE
                ? new HealthCondition(Fitness.FIT, hostVerdict.reason(), own.standby(), own.penalty(), own.role())
                : own;
    }

    /** Sets whether a missing route counts. It does not where no server has one: flip may not see how they route. */
    void weighRoute(boolean counts) {
        host = counts && routing != Routing.COMPLETE && hostVerdict.fitness() == Fitness.FIT
                ? new HealthCondition(Fitness.AVOIDED, hostVerdict.reason(), false)
                : hostVerdict;
    }

    /** Returns whether the host has its interfaces, carriers and routes. */
    public boolean isConnected() {
        return routing != Routing.MISSING && host.fitness().isBetterThan(Fitness.UNFIT);
    }

    /** Returns whether the host, a link or a route speaks for a move, whatever the checks say. */
    boolean isHostFailing() {
        return host.fitness() == Fitness.UNFIT || link.fitness() == Fitness.UNFIT || !host.equals(hostVerdict);
    }

    /** Returns whether a check fails or has begun to, while host and links work. */
    boolean failsOnlyChecks() {
        return !isHostFailing() && serviceChecks().anyMatch(CheckState::isInTrouble);
    }

    /** Returns whether each check that passes has had {@code rise} good tries in a row. */
    boolean isProven() {
        return serviceChecks().noneMatch(CheckState::isUnproven);
    }

    /** Moment by which each server that has shared the last recovery has shown that. */
    Moment recoveredEverywhereAt() {
        return serviceChecks().map(CheckState::recoveredEverywhereAt).reduce(Moment.NEVER, Moment::later);
    }

    /** Moment until which this server was able to serve; empty unless it is unfit. */
    public Optional<Moment> lastServed() {
        return Streams.concat(
                        serviceChecks().flatMap(it -> it.lastServed().stream()),
                        Stream.of(hostFitUntil).filter(it -> host.fitness() == Fitness.UNFIT),
                        Stream.of(linkFitUntil).filter(it -> link.fitness() == Fitness.UNFIT))
                .reduce(Moment::earlier);
    }

    /**
     * Applies flap damping, and returns the worst finding.
     *
     * @param isOwner whether this server has kept its data. Then a pause would only move them
     */
    HealthCondition update(Moment now, BooleanSupplier isOwner) {
        HealthCondition found = sum(findings().filter(it -> it.weight() > 0).toList());
        if (found.weight() > lastWeight) {
            failure = found;
        }
        lastWeight = found.weight();

        if (found.weight() < failure.weight()
                && findings().allMatch(it -> it.fitness() == Fitness.FIT || it.penalty() > 0)) {
            Duration length = damping.recovered(now);
            if (!length.isZero() && !isOwner.getAsBoolean()) {
                // With a lower penalty, the data would return from another avoided server at once.
                String reason = HELD_BACK + length.toSeconds() + " s";
                pause = new HealthCondition(Fitness.AVOIDED, reason, false).withPenalty(failure.penalty());
                pauseEndsAt = now.plus(length);
            }
            failure = HealthCondition.FIT;
        }
        if (role == ServiceRole.STANDBY || found.weight() >= pause.weight() || !pauseEndsAt.isAfter(now)) {
            endPause();
        }
        return worst();
    }

    public void endPause() {
        pause = HealthCondition.FIT;
        pauseEndsAt = Moment.FOREVER;
    }

    /** Moment at which {@link #update} is due. */
    Moment wakeAt() {
        return pauseEndsAt;
    }

    /** All reasons why this server is not fit. */
    public Stream<HealthCondition> problems() {
        return Stream.concat(findings(), Stream.of(pause)).filter(it -> it.fitness() != Fitness.FIT);
    }

    /** Fitness by this server's own findings, whatever the others are doing. */
    public Fitness fitness() {
        return worst().fitness();
    }

    HealthCondition worst() {
        HealthCondition found =
                sum(findings().filter(it -> it.fitness() != Fitness.FIT).toList());
        return HealthCondition.BEST_FIRST.compare(found, pause) < 0 ? pause : found;
    }

    /** Returns the worst of these findings. If that has a penalty, the others add theirs. */
    private static HealthCondition sum(List<HealthCondition> findings) {
        HealthCondition worst =
                findings.stream().max(HealthCondition.BEST_FIRST).orElse(HealthCondition.FIT);
        return worst.penalty() == 0
                ? worst
                : worst.withPenalty(
                        findings.stream().mapToInt(HealthCondition::penalty).sum());
    }

    private Stream<HealthCondition> findings() {
        return Stream.concat(Stream.of(host, link), serviceChecks().map(CheckState::condition));
    }

    /** The checks that count for the fitness. */
    private Stream<CheckState> serviceChecks() {
        return checks.values().stream().filter(it -> !ignoresChecks && !it.isRoleCheck());
    }
}
