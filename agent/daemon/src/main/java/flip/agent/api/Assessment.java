package flip.agent.api;

import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.reconciler.OldConnections;
import java.time.Duration;
import java.util.function.Function;

/**
 * The state of the cluster at one moment, both as the API shows it and as the core has judged it.
 *
 * @param texts puts any finding of the diagnosis into words, including those that the report leaves out
 */
public record Assessment(
        StatusReport report, Diagnosis diagnosis, Function<Finding, Problem> texts, OldConnections oldConnections) {
    /** Returns this assessment as it stands some time later, as {@link StatusReport#aged} describes. */
    public Assessment aged(Duration age, Duration maxAge, Duration leaseLeft) {
        StatusReport later = report.aged(age, maxAge, leaseLeft);
        if (age.compareTo(maxAge) <= 0) {
            return new Assessment(later, diagnosis, texts, oldConnections);
        }
        Finding stall = Finding.of(ProblemCode.NODE_STALLED, diagnosis.self());
        return new Assessment(
                later,
                diagnosis.with(stall),
                it -> it.equals(stall) ? later.problems().get(0) : texts.apply(it),
                OldConnections.NONE);
    }
}
