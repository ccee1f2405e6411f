package flip.systems.command;

import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Step;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.command.Risk.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Finds the checks, users and steps that a system loses. A check or a step that gives way to another one has been
 * edited or replaced, which is everyday work, so it counts as removed only if the system has fewer of them afterwards.
 */
final class RemovedSettings {
    /** Ways to recognize a health check in a later list, from the surest to any replacement. */
    private static final List<BiPredicate<HealthCheck, HealthCheck>> MATCHERS = List.of(
            HealthCheck::equals,
            (was, now) -> was.kind() == now.kind() && was.words().equals(now.words()),
            RemovedSettings::hasSameTarget,
            (was, now) -> was.kind() == now.kind(),
            (_, _) -> true);

    private RemovedSettings() {}

    static List<Risk> between(SystemSpec was, SystemSpec now) {
        Supervision before = was.supervision();
        Supervision after = now.supervision();
        List<Risk> risks = ofHealthChecks(was.name(), before.health(), after.health());
        if (before.verification().hasCheck() && !after.verification().hasCheck()) {
            risks.add(new Risk(Kind.CHECK_REMOVED, was.name()));
        }
        if (before.execution().user().isPresent() && after.execution().user().isEmpty()) {
            risks.add(new Risk(Kind.USER_REMOVED, was.name()));
        }
        if (now.steps().size() < was.steps().size()) {
            was.steps().stream()
                    .map(ResourceAgent::step)
                    .filter(it -> !now.has(it))
                    .forEach(it -> risks.add(new Risk(Kind.STEP_REMOVED, was.name(), key(it, was))));
        }
        return risks;
    }

    private static List<Risk> ofHealthChecks(String system, List<HealthCheck> before, List<HealthCheck> after) {
        List<Risk> risks = new ArrayList<>();
        List<HealthCheck> missing = new ArrayList<>(before);
        List<HealthCheck> unmatched = new ArrayList<>(after);
        for (BiPredicate<HealthCheck, HealthCheck> matcher : MATCHERS) {
            for (HealthCheck was : List.copyOf(missing)) {
                Optional<HealthCheck> match =
                        unmatched.stream().filter(it -> matcher.test(was, it)).findFirst();
                match.ifPresent(now -> {
                    missing.remove(was);
                    unmatched.remove(now);
                    if (hasSameTarget(was, now)
                            && was.user().isPresent()
                            && now.user().isEmpty()) {
                        risks.add(new Risk(Kind.HEALTH_CHECK_USER_REMOVED, system, was.nameAmong(before)));
                    }
                });
            }
        }
        missing.forEach(it -> risks.add(new Risk(Kind.HEALTH_CHECK_REMOVED, system, it.nameAmong(before))));
        return risks;
    }

    private static boolean hasSameTarget(HealthCheck was, HealthCheck now) {
        return was.kind() == now.kind() && was.target().equals(now.target());
    }

    /** The setting by which a system has this step. */
    private static String key(Step step, SystemSpec system) {
        return switch (step) {
            case DRIVER -> "driver";
            case SCRIPTS -> "alive";
            case JOB -> system.unit().isPresent() ? "unit" : "run";
        };
    }
}
