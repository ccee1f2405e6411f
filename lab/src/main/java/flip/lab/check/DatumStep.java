package flip.lab.check;

import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.event.Run;

/** One step of a datum: what its driver, its scripts or its job put on a host. */
public record DatumStep(DatumName datum, Step step) implements Comparable<DatumStep> {
    /** Returns the step that a run acquires or releases. */
    public static DatumStep of(Run run) {
        return new DatumStep(
                new DatumName(run.system(), run.datum()), run.resourceAgent().step());
    }

    @Override
    public int compareTo(DatumStep other) {
        int byDatum = datum.compareTo(other.datum);
        return byDatum != 0 ? byDatum : step.compareTo(other.step);
    }

    @Override
    public String toString() {
        return datum + " " + step;
    }
}
