package flip.systems.diagnosis;

import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.Moment;
import flip.systems.catalog.DatumName;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The addresses and jobs that are not served, and those of them that the operator has heard of. A {@link ProblemId}
 * names only the system, so one address that stays broken would otherwise hide the outages of all the others in it.
 */
final class OutageExtent {
    /** Since when each datum has not been served. */
    private final Map<DatumName, Moment> unservedSince = new TreeMap<>();

    /** The data that an alert has reported, and when each was last seen unserved. */
    private final Map<DatumName, Moment> told = new TreeMap<>();

    private final Moment startedAt;

    OutageExtent(Moment now) {
        startedAt = now;
    }

    /** Takes the diagnosis of this moment, and returns the data that are not served. */
    Set<DatumName> update(Moment now, Diagnosis diagnosis) {
        Set<DatumName> unserved = diagnosis.findings().stream()
                .filter(it -> it.code().isOutage())
                .map(OutageExtent::datum)
                .collect(ImmutableSet.toImmutableSet());
        unservedSince.keySet().retainAll(unserved);
        unserved.forEach(it -> unservedSince.putIfAbsent(it, now));
        told.replaceAll((datum, seenAt) -> unserved.contains(datum) ? now : seenAt);
        told.values()
                .removeIf(seenAt -> seenAt.plus(IncidentTracker.FLAP_WINDOW).isBefore(now));
        if (startedAt.plus(IncidentTracker.DELAY).isAfter(now)) {
            // The memory of the alerts has no data, so a restart would repeat the alert of each outage.
            noteTold(now, unserved);
        }
        return unserved;
    }

    void noteTold(Moment now, Set<DatumName> data) {
        data.forEach(it -> told.put(it, now));
    }

    /** Returns whether a finding is the outage of a datum that has lasted, and that no alert has reported. */
    boolean isUntold(Moment now, Finding finding) {
        return finding.code().isOutage()
                && !told.containsKey(datum(finding))
                && !unservedSince
                        .getOrDefault(datum(finding), now)
                        .plus(IncidentTracker.DELAY)
                        .isAfter(now);
    }

    private static DatumName datum(Finding finding) {
        return new DatumName(finding.system(), finding.datum());
    }
}
