package flip.lab.faults.twin;

import static flip.lab.faults.twin.Finding.Kind.OUTAGE;

import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import flip.lab.check.KnownOutage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The known outages behind a finding. Each one covers only the time that its situation lasted.
 *
 * @param causes the known outages that cover a part of the finding
 * @param isComplete whether the rest would be no finding
 */
record Excuse(List<KnownOutage> causes, boolean isComplete) {
    /** Looks for the excuse of a finding. A pure function. Two owners and a silent outage never have one. */
    static Excuse of(Outcome outcome, Finding finding) {
        Situations situations = new Situations(outcome);
        Map<KnownOutage, RangeSet<Duration>> known = switch (finding.kind()) {
            case OUTAGE -> situations.ofOutages();
            case DISRUPTION -> situations.ofDisruptions();
            case SILENT_OUTAGE, TWO_OWNERS -> Map.of();
        };
        List<KnownOutage> causes = new ArrayList<>();
        RangeSet<Duration> rest = TreeRangeSet.create(finding.times());
        known.forEach((outage, times) -> {
            if (times.asRanges().stream().anyMatch(rest::intersects)) {
                causes.add(outage);
                rest.removeAll(times);
            }
        });
        return new Excuse(
                List.copyOf(causes),
                finding.kind() == OUTAGE ? Times.total(rest).compareTo(Judge.MIN_OUTAGE) < 0 : rest.isEmpty());
    }
}
