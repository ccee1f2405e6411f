package flip.systems.diagnosis;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeRangeSet;
import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Follows the status of a cluster, to know which errors count for an alert, and which {@link Incident} they belong to.
 * The times are only as exact as the checks of the status.
 *
 * <p>An error begins to count when it has been present for {@link #DELAY} without a break, and stops counting when it
 * has been absent for as long. These refinements keep that from losing alerts, or sending needless ones:
 *
 * <ul>
 *   <li>A server that was stopped cleanly may be rebooting, so errors about it wait for {@link #REBOOT_DELAY} while the
 *       verdict is not critical. A {@linkplain Finding#isPlanned planned} error does not begin to count at all.
 *   <li>A service may die again and again, each time for less than the delay. If such an error returns within
 *       {@link #FLAP_WINDOW}, its times add up, and it counts until it has been absent for that whole window.
 *   <li>Different errors may take turns, so that the cluster stays unhealthy although none of them lasts. If a verdict
 *       has lasted and no error that counts explains it, the present ones <em>stand in</em>: they count until the
 *       verdict ends or a lasting error explains it.
 *   <li>One fault often shows as several errors within a few seconds. They begin or end together, so that they make one
 *       alert. For the same reason, the symptom of an outage waits for that outage to count.
 * </ul>
 */
final class IncidentTracker {
    /** Time for which an error must be present before it counts, and absent before it no longer does. */
    static final Duration DELAY = Duration.ofSeconds(30);

    /** The same for an error about a server that was stopped cleanly. */
    static final Duration REBOOT_DELAY = Duration.ofMinutes(10);

    /** An error that returns within this time is flapping. */
    static final Duration FLAP_WINDOW = Duration.ofMinutes(2);

    /** Time by which a change may come early, to share the alert of another one. */
    private static final Duration GROUP_WINDOW = Duration.ofSeconds(10);

    /** Longest time for which a symptom waits for its outage, which may be too short to ever count. */
    private static final Duration MAX_SYMPTOM_WAIT = Duration.ofMinutes(1);

    /** Most outages that are kept of a service that flaps for days. */
    private static final int MAX_OUTAGES = 10_000;

    /**
     * The history of an error.
     *
     * @param since when it last appeared
     * @param unexcusedSince since when no reboot has excused it, moved forward by the breaks of a flapping error
     * @param seenAt last moment at which it was present
     * @param returnedAt when it last came back after a short break
     */
    private record Presence(Moment since, Moment unexcusedSince, Moment seenAt, Moment returnedAt) {
        static Presence beginning(Moment now) {
            return new Presence(now, now, now, Moment.NEVER);
        }

        Presence resumed(Moment now) {
            return new Presence(now, unexcusedSince.plus(now.since(seenAt)), now, now);
        }

        Presence continued(Moment now, boolean isExcused) {
            return new Presence(since, isExcused ? now : unexcusedSince, now, returnedAt);
        }

        /** An error that returns after this must last again before it counts, but is then known to flap. */
        Presence ended() {
            return new Presence(since, seenAt, seenAt, returnedAt);
        }

        boolean isFlapping() {
            return returnedAt.plus(FLAP_WINDOW).isAfter(seenAt);
        }

        Moment countsAt() {
            return Moment.earlier(unexcusedSince.plus(DELAY), since.plus(REBOOT_DELAY));
        }

        Moment endsAt() {
            return seenAt.plus(isFlapping() ? FLAP_WINDOW : DELAY);
        }
    }

    /** The errors that are present, that count, or that were present within {@link #FLAP_WINDOW}. */
    private final Map<ProblemId, Presence> recent = new TreeMap<>();

    /** When each of them began, apart from the breaks of one that flaps or counts. An all-clear ends them. */
    private final Map<ProblemId, Moment> beganAt = new TreeMap<>();

    private Set<ProblemId> present;

    /** Those of the present errors that no reboot excuses. */
    private Set<ProblemId> unexcused = ImmutableSet.of();

    /** The errors that count. */
    private final Set<ProblemId> lasting = new TreeSet<>();

    /** Those of the errors that count only because they stand in for alternating ones. */
    private final Set<ProblemId> standIns = new TreeSet<>();

    /** For each unhealthy verdict, since when the cluster has been at least that bad without the excuse of a reboot. */
    private final Map<Verdict, Moment> badSince = new EnumMap<>(Verdict.class);

    /** Last moment at which there was an error. */
    private Moment unhealthyAt;

    /** The same, without the short waits of planned moves that came after the repair. */
    private Moment endedAt;

    private final RangeSet<Moment> outages = TreeRangeSet.create();
    private final RangeSet<Moment> withoutQuorum = TreeRangeSet.create();
    private Moment checkedAt;

    /** Begins with the errors that counted before a restart, as if they had just been seen. */
    IncidentTracker(Moment now, Set<ProblemId> earlier) {
        earlier.forEach(it -> recent.put(it, Presence.beginning(now)));
        earlier.forEach(it -> beganAt.put(it, now));
        checkedAt = now;
        present = earlier;
        lasting.addAll(earlier);
        unhealthyAt = now;
        endedAt = now;
    }

    /** Takes the diagnosis of this moment, and returns the errors that count, by their {@link ProblemId#forAlerts}. */
    ImmutableSortedSet<ProblemId> update(Moment now, Diagnosis diagnosis) {
        observe(now, diagnosis);
        noteOutage(now, diagnosis);
        standIns.removeIf(it -> isDue(it, now));
        while (!changesBy(now).isEmpty()) { // An error that begins to count ends its stand-ins.
            for (ProblemId id : changesBy(now.plus(GROUP_WINDOW))) {
                if (present.contains(id)) {
                    lasting.add(id);
                } else {
                    lasting.remove(id);
                    recent.put(id, presence(id).ended());
                }
            }
        }
        standIns.retainAll(lasting);
        for (Verdict level : List.of(Verdict.CRITICAL, Verdict.DEGRADED)) {
            if (hasLasted(level, now) && lasting.stream().noneMatch(it -> explains(it, level))) {
                for (ProblemId id : unexcused) { // An outage comes before its symptoms, which then need not wait.
                    if (explains(id, level) && !awaitsOutage(id, now)) {
                        lasting.add(id);
                        standIns.add(id);
                    }
                }
            }
        }
        return ImmutableSortedSet.copyOf(lasting);
    }

    /** Returns when an error began, unless it is only planned. */
    Optional<Moment> beginOf(Finding error) {
        return Optional.ofNullable(beganAt.get(error.id().forAlerts()));
    }

    Incident incidentSince(Moment first, List<Move> journal) {
        return Incident.since(first, journal, outages, withoutQuorum);
    }

    /** Forgets an incident whose all-clear was delivered. */
    void close() {
        beganAt.keySet().retainAll(present);
        outages.clear();
        withoutQuorum.clear();
    }

    Moment endedAt() {
        return endedAt;
    }

    /** Returns whether such an error is present but has not lasted, so that it may well end by itself. */
    boolean hasFresh(Set<ProblemCode> codes) {
        return !hasLasted(Verdict.CRITICAL, checkedAt)
                && Sets.difference(present, lasting).stream().anyMatch(it -> codes.contains(it.code()));
    }

    /** Returns whether any error is present, apart from planned ones. */
    boolean hasErrors() {
        return !present.isEmpty();
    }

    /** Returns whether there has been no error for {@link #DELAY}, apart from planned ones. */
    boolean isCalm(Moment now) {
        return !unhealthyAt.plus(DELAY).isAfter(now);
    }

    /** Returns whether an error is present, and neither planned nor explained by a reboot. */
    boolean isUnexcused(ProblemId error) {
        return unexcused.contains(error);
    }

    boolean isRecent(ProblemId error) {
        return recent.containsKey(error);
    }

    boolean isFlapping(ProblemId error) {
        return isRecent(error) && presence(error).isFlapping();
    }

    private void observe(Moment now, Diagnosis diagnosis) {
        Set<ProblemId> before = present;
        classify(diagnosis);
        recent.entrySet()
                .removeIf(it -> !before.contains(it.getKey())
                        && !lasting.contains(it.getKey())
                        && it.getValue().seenAt().plus(FLAP_WINDOW).isBefore(now));
        beganAt.keySet().retainAll(recent.keySet());
        for (ProblemId id : present) {
            if (!before.contains(id)) {
                boolean resumes = isRecent(id) && id.code().mayFlap();
                recent.put(id, resumes ? presence(id).resumed(now) : Presence.beginning(now));
                // A server that was away for its reboot a minute before it crashes has not been down since then.
                beganAt.merge(id, now, (known, _) -> resumes || lasting.contains(id) ? known : now);
            }
            recent.put(id, presence(id).continued(now, !unexcused.contains(id)));
        }
        for (Verdict level : List.of(Verdict.CRITICAL, Verdict.DEGRADED)) {
            if (unexcused.stream().anyMatch(it -> explains(it, level))) {
                badSince.putIfAbsent(level, now);
            } else {
                badSince.remove(level);
            }
        }
        unhealthyAt = hasErrors() ? now : unhealthyAt;
        // Each move of a drain or a failback shows as NOT_HELD for a moment, which would make the fault look longer.
        boolean isOnlyMoving =
                present.stream().allMatch(it -> it.code() == ProblemCode.NOT_HELD && !lasting.contains(it));
        if (hasErrors() && (!isOnlyMoving || endedAt.equals(checkedAt))) {
            endedAt = now;
        }
    }

    private void noteOutage(Moment now, Diagnosis diagnosis) {
        if (diagnosis.lacksQuorum() || diagnosis.hasOutage()) {
            RangeSet<Moment> times = diagnosis.lacksQuorum() ? withoutQuorum : outages;
            times.add(Range.closedOpen(checkedAt, now));
            if (times.asRanges().size() > MAX_OUTAGES) {
                times.remove(times.asRanges().iterator().next());
            }
        }
        checkedAt = now;
    }

    private void classify(Diagnosis diagnosis) {
        present = new TreeSet<>();
        unexcused = new TreeSet<>();
        Set<ProblemId> planned = new TreeSet<>();
        for (Finding finding : diagnosis.findings()) {
            if (finding.code().isError()) {
                ProblemId id = finding.id().forAlerts();
                present.add(id);
                if (diagnosis.verdict() == Verdict.CRITICAL
                        || finding.server()
                                .filter(diagnosis.stopped()::contains)
                                .isEmpty()) {
                    unexcused.add(id);
                }
                // An error that counts goes on counting, because the drain of a broken server is no repair.
                if (finding.isPlanned() && !lasting.contains(id)) {
                    planned.add(id);
                }
            }
        }
        present.removeAll(planned);
        unexcused.removeAll(planned);
        if (diagnosis.findings().stream().anyMatch(it -> it.code() == ProblemCode.PAUSED)) {
            // During a pause the status ignores failed pings, so the end of that error proves no repair.
            present.addAll(Sets.filter(lasting, it -> it.code() == ProblemCode.NO_ANSWER));
        }
    }

    /** Returns the errors that will have begun or stopped to count by that moment, if nothing else happens. */
    private List<ProblemId> changesBy(Moment moment) {
        List<ProblemId> changes = new ArrayList<>();
        for (ProblemId id : Sets.difference(present, lasting)) {
            if (isDue(id, moment) && !awaitsOutage(id, moment)) {
                changes.add(id);
            }
        }
        for (ProblemId id : Sets.difference(lasting, present)) {
            if (!presence(id).endsAt().isAfter(moment) && !isStillStandingIn(id)) {
                changes.add(id);
            }
        }
        return changes;
    }

    private boolean isDue(ProblemId error, Moment moment) {
        return present.contains(error) && !presence(error).countsAt().isAfter(moment);
    }

    /**
     * A health check fails for longer than the outage that it causes. Without this wait, a flapping service would be
     * mailed as degraded, and some seconds later as critical.
     */
    private boolean awaitsOutage(ProblemId symptom, Moment moment) {
        return presence(symptom).countsAt().plus(MAX_SYMPTOM_WAIT).isAfter(moment)
                && symptom.outages().noneMatch(it -> lasting.contains(it) || isDue(it, moment))
                && symptom.outages()
                        .anyMatch(it -> isRecent(it) && presence(it).endsAt().isAfter(moment));
    }

    private boolean isStillStandingIn(ProblemId id) {
        Verdict level = Verdict.of(id.code());
        return standIns.contains(id)
                && badSince.containsKey(level)
                && lasting.stream().noneMatch(it -> !standIns.contains(it) && explains(it, level));
    }

    private boolean hasLasted(Verdict level, Moment now) {
        return !badSince.getOrDefault(level, now).plus(DELAY).isAfter(now);
    }

    private Presence presence(ProblemId error) {
        return Objects.requireNonNull(recent.get(error));
    }

    private static boolean explains(ProblemId error, Verdict level) {
        return Verdict.of(error.code()).isAtLeast(level);
    }
}
