package flip.lab.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Values of one measure for one contender, in one unit. */
record Samples(String measure, String contender, String unit, List<Double> values) {
    Samples {
        if (values.isEmpty()) {
            throw new IllegalArgumentException(measure + " of " + contender + " has no value");
        }
        values = List.copyOf(values);
    }

    double median() {
        double[] sorted = sorted();
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    double lowest() {
        return sorted()[0];
    }

    double highest() {
        return sorted()[values.size() - 1];
    }

    private double[] sorted() {
        double[] sorted = values.stream().mapToDouble(Double::doubleValue).toArray();
        Arrays.sort(sorted);
        return sorted;
    }

    /** Creates figures with a single length of time. */
    static Samples millis(String measure, String contender, long nanos) {
        return new Samples(measure, contender, "ms", List.of(nanos / 1e6));
    }

    boolean isLike(Samples other) {
        return measure.equals(other.measure) && contender.equals(other.contender);
    }

    /** Returns these values, followed by later ones of the same measure and contender. */
    Samples and(Samples later) {
        if (!isLike(later)) {
            throw new IllegalArgumentException(later + " is not like " + this);
        }
        List<Double> both = new ArrayList<>(values);
        both.addAll(later.values);
        return new Samples(measure, contender, unit, both);
    }

    /** Row of a Markdown table. The last two cells are empty if there is nothing to compare. */
    String row(String medianRatio, String worstRatio) {
        return String.format(
                Locale.ROOT,
                "| %s | %s | %d | %s | %s | %s | %s | %s | %s |",
                measure,
                contender,
                values.size(),
                number(lowest()),
                number(median()),
                number(highest()),
                unit,
                medianRatio,
                worstRatio);
    }

    /** Two rows of a Markdown table, of which the first compares flip with its peer. */
    static String rows(Samples flip, Samples peer) {
        return flip.row(ratio(flip.median(), peer.median()), ratio(flip.highest(), peer.highest()))
                + "\n"
                + peer.row("", "")
                + "\n";
    }

    private static String ratio(double ours, double theirs) {
        return String.format(Locale.ROOT, "%.2f", ours / theirs);
    }

    String medianWithUnit() {
        return (number(median()) + " " + unit).strip();
    }

    /** Short text for the progress of the bench. */
    @Override
    public String toString() {
        return measure
                + " "
                + values.stream().map(Samples::number).collect(Collectors.joining(", "))
                + (unit.isEmpty() ? "" : " " + unit);
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, Math.abs(value) >= 100 ? "%.0f" : "%.2f", value);
    }
}
