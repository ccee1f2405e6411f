package flip.lab.faults;

import flip.lab.e2e.Timings;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Results of one cell, as a section of the page. */
final class ScenarioSection {
    private static final double A_TENTH = 0.1;

    private final FaultScenario scenario;
    private final Map<Setup, Map<Metric, Values>> values = new EnumMap<>(Setup.class);
    private final Map<Setup, Integer> runs = new EnumMap<>(Setup.class);
    private final List<String> failures = new ArrayList<>();

    ScenarioSection(FaultScenario scenario) {
        this.scenario = scenario;
    }

    void add(Setup setup, RunMetrics measured) {
        runs.merge(setup, 1, Integer::sum);
        Map<Metric, Values> of = values.computeIfAbsent(setup, each -> new EnumMap<>(Metric.class));
        measured.values()
                .forEach((measure, value) ->
                        of.computeIfAbsent(measure, each -> new Values()).add(value));
    }

    void failed(Setup setup, int run, String why) {
        failures.add(setup.words() + ", run " + run + ": " + why);
    }

    boolean isEmpty() {
        return values.isEmpty();
    }

    /** All broken requirements and failed runs. For other programs than flip, only failed runs. */
    List<String> violations() {
        List<String> violations = new ArrayList<>(failures);
        values.forEach((setup, of) -> scenario.requirements(setup).stream()
                .filter(requirement -> of.containsKey(requirement.measure()))
                .filter(requirement -> !requirement.isMetBy(found(of, requirement.measure())))
                .map(requirement -> setup.words() + ": " + requirement.violation(found(of, requirement.measure())))
                .forEach(violations::add));
        if (scenario.moreStableThanOthers() && values.containsKey(Setup.KEEPALIVED)) {
            double most = movesARun(Setup.KEEPALIVED) * A_TENTH;
            values.keySet().stream()
                    .filter(Setup::isFlip)
                    .filter(setup -> movesARun(setup) > 0 && movesARun(setup) >= most)
                    .map(setup -> setup.words() + ": not fewer than a tenth of keepalived's moves")
                    .forEach(violations::add);
        }
        return violations;
    }

    /** Median and worst value of a measure; empty if it was never measured. */
    String words(Setup setup, Metric measure) {
        return found(values.getOrDefault(setup, Map.of()), measure).words();
    }

    private double movesARun(Setup setup) {
        Values moves = found(values.getOrDefault(setup, Map.of()), Metric.MOVES);
        return moves.sum() / Math.max(1, runs.getOrDefault(setup, 0));
    }

    /** Values of one measure; none if it was never measured. */
    private static Values found(Map<Metric, Values> of, Metric measure) {
        return of.getOrDefault(measure, new Values());
    }

    /**
     * Text of the section, without its heading.
     *
     * @param day day of the measurement
     * @param processors number of processor cores
     * @param atATime number of cells that were measured at the same time
     */
    String markdown(LocalDate day, int processors, int atATime) {
        StringBuilder text = new StringBuilder(scenario.about()).append("\n\n");
        text.append(scenario.size()).append("; ").append(scenario.timings());
        if (values.containsKey(Setup.KEEPALIVED)) {
            text.append("; keepalived with `advert_int ")
                    .append(scenario.timings().equals(Timings.LAN) ? "1`" : "0.1`");
        }
        text.append(". Measured ")
                .append(day)
                .append(" on ")
                .append(processors)
                .append(" cores")
                .append(atATime == 1 ? "" : ", " + atATime + " cells at a time")
                .append(".\n\n");
        text.append(table()).append('\n');
        explanations().forEach(each -> text.append(each).append("\n\n"));
        List<String> violations = violations();
        if (violations.isEmpty()) {
            text.append("No violation.\n");
        } else {
            text.append("Violations:\n\n");
            violations.forEach(each -> text.append("- ").append(each).append('\n'));
        }
        return text.toString();
    }

    private String table() {
        StringBuilder text = new StringBuilder("| | n |");
        StringBuilder line = new StringBuilder("| --- | --: |");
        for (Metric measure : Metric.values()) {
            text.append(' ').append(measure.words());
            text.append(measure.unit().isEmpty() ? "" : ", " + measure.unit()).append(" |");
            line.append(" --: |");
        }
        text.append('\n').append(line).append('\n');
        values.forEach((setup, of) -> {
            text.append("| ").append(setup.words());
            text.append(" | ").append(runs.get(setup)).append(" |");
            for (Metric measure : Metric.values()) {
                Values found = found(of, measure);
                text.append(' ').append(found.words()).append(" |");
            }
            text.append('\n');
        });
        return text.toString();
    }

    /** Reasons for addresses on two servers, where that is allowed. */
    private Set<String> explanations() {
        Set<String> explanations = new LinkedHashSet<>();
        values.forEach((setup, of) -> {
            if (setup.isFlip() && isOnTwo(of)) {
                explanations.add(scenario.allowed().apply(setup).why());
            }
        });
        explanations.remove("");
        return explanations;
    }

    private static boolean isOnTwo(Map<Metric, Values> of) {
        return found(of, Metric.PLUMBED).sum() > 0
                || found(of, Metric.ANSWERING).sum() > 0;
    }
}
