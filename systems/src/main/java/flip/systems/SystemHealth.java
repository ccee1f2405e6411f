package flip.systems;

import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Moment;
import flip.systems.catalog.HealthCheck;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Health of this server for one system: the worst of its checks, its host and flap damping. */
final class SystemHealth {
    /** State of each configured check, by {@link HealthCheck#id}. */
    private final Map<Long, CheckState> checks = new LinkedHashMap<>();

    private final FlapDamping damping = new FlapDamping();
    private HealthCondition host = HealthCondition.FIT;
    private HealthCondition link = HealthCondition.FIT;
    private HealthCondition penalty = HealthCondition.FIT;
    private Moment penaltyEndsAt = Moment.FOREVER;
    private boolean hasFailed;
    private boolean ignoresChecks;

    /**
     * Takes the checks in force. Unchanged ones keep their state.
     *
     * @param isStarting whether this server has not acted on a view yet. Otherwise a new check
     *     takes no data from a fit server before its first result
     */
    void configure(List<HealthCheck> configured, boolean isStarting) {
        // No server may release data for one whose service is not known to run.
        boolean unproven =
                isStarting || ignoresChecks || worst().fitness().compareTo(Fitness.RISING) >= 0;
        checks.keySet().retainAll(configured.stream().map(HealthCheck::id).toList());
        for (HealthCheck check : configured) {
            Fitness initial =
                    unproven && check.failure() == Fitness.UNFIT ? Fitness.RISING : Fitness.FALLING;
            checks.computeIfAbsent(check.id(), id -> new CheckState(check, initial));
        }
    }

    /** Takes the result of a try. Returns whether the check's condition has changed. */
    boolean probed(Event.Probed result) {
        CheckState state = checks.get(result.check());
        if (state == null) {
            return false; // The check was removed while it ran.
        }
        HealthCondition before = state.condition();
        state.tried(result.failure());
        return !state.condition().equals(before);
    }

    /** Sets whether only host and link count. The checks keep their state meanwhile. */
    void ignoreChecks(boolean ignore) {
        ignoresChecks = ignore;
    }

    void linkChecked(HealthCondition finding) {
        link = finding;
    }

    void hostChecked(Event.Checked finding) {
        host = new HealthCondition(finding.fitness(), finding.reason(), false);
    }

    /**
     * Applies flap damping, and returns the worst finding.
     *
     * @param isOwner whether this server has kept its data. Then a penalty would only move them
     */
    HealthCondition update(Moment now, BooleanSupplier isOwner) {
        if (findings()
                .anyMatch(it -> it.fitness() == Fitness.UNFIT || it.fitness() == Fitness.AVOIDED)) {
            hasFailed = true;
            endPenalty();
        } else if (hasFailed && findings().allMatch(it -> it.fitness() == Fitness.FIT)) {
            hasFailed = false;
            Duration pause = damping.recovered(now);
            if (!pause.isZero() && !isOwner.getAsBoolean()) {
                penalty =
                        new HealthCondition(
                                Fitness.AVOIDED,
                                "it failed again, and is held back for " + pause.toSeconds() + " s",
                                false);
                penaltyEndsAt = now.plus(pause);
            }
        } else if (!penaltyEndsAt.isAfter(now)) {
            endPenalty();
        }
        return worst();
    }

    void endPenalty() {
        penalty = HealthCondition.FIT;
        penaltyEndsAt = Moment.FOREVER;
    }

    /** Moment at which {@link #update} is due. */
    Moment wakeAt() {
        return penaltyEndsAt;
    }

    /** All reasons why this server is not fit. */
    Stream<HealthCondition> problems() {
        return Stream.concat(findings(), Stream.of(penalty))
                .filter(it -> it.fitness() != Fitness.FIT);
    }

    HealthCondition worst() {
        return problems()
                .max(Comparator.comparing(HealthCondition::fitness))
                .orElse(HealthCondition.FIT);
    }

    private Stream<HealthCondition> findings() {
        return Stream.concat(
                Stream.of(host, link),
                ignoresChecks
                        ? Stream.empty()
                        : checks.values().stream().map(CheckState::condition));
    }
}
