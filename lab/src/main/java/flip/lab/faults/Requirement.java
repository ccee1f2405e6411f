package flip.lab.faults;

import java.util.Locale;

/**
 * Limit for one measure of a cell.
 *
 * @param measure the measure
 * @param of whether the limit is for the worst run, the median, or the sum of all runs
 * @param limit highest value that is allowed
 */
record Requirement(Metric measure, Of of, double limit) {
    /** Value that a limit is for. */
    enum Of {
        WORST,
        MEDIAN,
        SUM
    }

    static Requirement worst(Metric measure, double limit) {
        return new Requirement(measure, Of.WORST, limit);
    }

    static Requirement median(Metric measure, double limit) {
        return new Requirement(measure, Of.MEDIAN, limit);
    }

    static Requirement sum(Metric measure, double limit) {
        return new Requirement(measure, Of.SUM, limit);
    }

    boolean isMetBy(Values values) {
        return found(values) <= limit;
    }

    private double found(Values values) {
        return switch (of) {
            case WORST -> values.worst();
            case MEDIAN -> values.median();
            case SUM -> values.sum();
        };
    }

    /** Sentence that says how the limit was broken. */
    String violation(Values values) {
        String what = switch (of) {
            case WORST -> "";
            case MEDIAN -> "median of ";
            case SUM -> "sum of ";
        };
        return String.format(
                Locale.ROOT,
                "%s\"%s\" is %s, more than %s %s",
                what,
                measure.words(),
                Values.number(found(values)),
                Values.number(limit),
                measure.unit());
    }
}
