package flip.lab.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** All figures of a part, as one Markdown table with flip's beside the other contender's. */
final class SamplesTable {
    private static final String HEAD = """
            | measure | contender | n | best | median | worst | unit | RATIO | of the worst |
            | --- | --- | --: | --: | --: | --: | --- | --: | --: |
            """;

    /** Pairs for the comparison: slow timings with slow ones, fast ones with fast ones. */
    private static final Map<String, String> PAIRS = Map.of(
            "flip 250/1000/375", "keepalived advert_int 1",
            "flip 500/3000/375", "keepalived advert_int 1",
            "flip 100/150/50", "keepalived advert_int 0.1");

    private final List<Samples> rows = new ArrayList<>();
    private final String ratioHeading;
    private final Map<String, String> pairs;

    /** Compares flip with keepalived. */
    SamplesTable() {
        this("flip / keepalived", PAIRS);
    }

    /** Divides the figures of each key of {@code pairs} by those of its value. */
    SamplesTable(String ratioHeading, Map<String, String> pairs) {
        this.ratioHeading = ratioHeading;
        this.pairs = pairs;
    }

    /** Adds figures. They join those of the same measure and contender. */
    void add(Samples figures) {
        for (int row = 0; row < rows.size(); row++) {
            if (rows.get(row).isLike(figures)) {
                rows.set(row, rows.get(row).and(figures));
                return;
            }
        }
        rows.add(figures);
    }

    List<Samples> rows() {
        return List.copyOf(rows);
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Table as Markdown. The rows of one measure stand together, in the order of the first measurement. */
    String markdown() {
        StringBuilder text = new StringBuilder(HEAD.replace("RATIO", ratioHeading));
        rows.stream()
                .map(Samples::measure)
                .distinct()
                .flatMap(measure -> rows.stream().filter(row -> row.measure().equals(measure)))
                .map(row -> row.row(ratio(row, Samples::median), ratio(row, Samples::highest)))
                .forEach(row -> text.append(row).append('\n'));
        return text.toString();
    }

    private String ratio(Samples row, ToDoubleFunction<Samples> of) {
        return rows.stream()
                .filter(other -> other.measure().equals(row.measure()))
                .filter(other -> compared(row.contender()).equals(Optional.of(other.contender())))
                .filter(other -> of.applyAsDouble(other) > 0)
                .map(other -> of.applyAsDouble(row) / of.applyAsDouble(other))
                .map(ratio -> String.format(Locale.ROOT, "%.2f", ratio))
                .findFirst()
                .orElse("");
    }

    /** Name of the contender for the comparison. Beyond program and timings, both names must be equal. */
    private Optional<String> compared(String contender) {
        return pairs.entrySet().stream()
                .filter(pair -> contender.startsWith(pair.getKey()))
                .map(pair -> pair.getValue() + contender.substring(pair.getKey().length()))
                .findFirst();
    }
}
