package flip.agent.alert;

import com.google.common.base.Ascii;
import flip.agent.api.Assessment;
import flip.agent.api.Failover;
import flip.agent.api.IncidentReport;
import flip.agent.api.Names;
import flip.agent.api.StatusReport.OutageReport;
import flip.membership.protocol.ServerId;
import flip.systems.diagnosis.Alert;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the subject of an alert. It says the effect first, because a phone shows only the first few words. */
final class AlertSubject {
    private static final int MAX_NAMED_SERVERS = 3;

    private AlertSubject() {}

    /**
     * Returns one line for an alert.
     *
     * @param failovers those of the incident that the journal still has, oldest first
     */
    static String of(Alert alert, Assessment state, List<Failover> failovers) {
        List<String> parts = new ArrayList<>(errors(alert, state));
        headline(alert, state).ifPresent(it -> parts.set(0, verdict(alert, it) + ": " + parts.get(0)));
        if (alert.news() == Alert.News.ALL_CLEAR) {
            // A pause with a time limit, or the stopped service of a drained server, keeps the status degraded.
            boolean isHealthy = state.diagnosis().verdict() == Verdict.HEALTHY;
            parts.add(0, isHealthy ? "healthy again" : "healthy again, apart from planned maintenance");
        }
        if (!alert.failovers().isEmpty()) {
            parts.add(moves(state, failovers));
        }
        return "flip on " + state.report().server() + ": " + String.join("; ", parts);
    }

    /** Names a single move. Of several, it counts the addresses and jobs, and says whether they have all arrived. */
    static String moves(Assessment state, List<Failover> failovers) {
        if (failovers.isEmpty()) {
            return "an address or job has failed over to this server";
        }
        if (!areSeveral(failovers)) {
            return failovers.getLast().summary();
        }
        IncidentReport incident = IncidentReport.of(failovers);
        String moved =
                incident.affected() + " failed over" + (areSeveralAway(state) ? "" : ", because " + incident.cause());
        if (incident.countWaiting() > 0) {
            return moved + "; still not served: " + incident.countWaiting();
        }
        boolean areServed = state.diagnosis().findings().stream()
                .noneMatch(it -> isCritical(it) || it.code() == ProblemCode.NOT_HELD);
        return moved + (areServed ? "; all are served" : "; not all may be served");
    }

    /** Returns whether the failovers concern different addresses or jobs. */
    static boolean areSeveral(List<Failover> failovers) {
        return failovers.stream().map(Failover::names).distinct().count() > 1;
    }

    /**
     * Returns the error to begin with. If clients are not served now, that comes first, even if the alert is due for a
     * lesser error or for a failover.
     */
    static Optional<Finding> headline(Alert alert, Assessment state) {
        return Stream.concat(alert.headline().stream(), state.diagnosis().findings().stream())
                .filter(AlertSubject::isCritical)
                .findFirst()
                .or(alert::headline);
    }

    private static boolean isCritical(Finding finding) {
        return Verdict.of(finding.code()) == Verdict.CRITICAL;
    }

    private static String verdict(Alert alert, Finding headline) {
        boolean isRepeated =
                alert.news() == Alert.News.REMINDER && alert.headline().equals(Optional.of(headline));
        return (isRepeated ? "still " : "")
                + Ascii.toLowerCase(Verdict.of(headline.code()).name());
    }

    /**
     * Words the headline, and the error for which the alert is due if that is another matter. If several servers are
     * away, it also names them all, because one name would make the damage look smaller than it is.
     */
    static List<String> errors(Alert alert, Assessment state) {
        Optional<Finding> headline = headline(alert, state);
        Optional<Finding> lesser = alert.headline()
                .filter(due -> headline.filter(it -> !it.equals(due)
                                && (due.system().isEmpty() || !due.system().equals(it.system())))
                        .isPresent());
        boolean areSeveral = areSeveralAway(state);
        List<String> parts = new ArrayList<>();
        Stream.concat(headline.stream(), lesser.stream())
                .filter(it -> !areSeveral || !isAbsence(it))
                .forEach(it -> parts.add(message(it, state)));
        if (areSeveral) {
            String predicate = absences(state)
                    .map(Finding::code)
                    .distinct()
                    .map(it -> it == ProblemCode.SERVER_DOWN ? "are down" : "do not answer")
                    .sorted()
                    .collect(Collectors.joining(" or "));
            parts.add(Names.list(absentServers(state), MAX_NAMED_SERVERS) + " " + predicate);
        }
        return parts;
    }

    private static boolean areSeveralAway(Assessment state) {
        return absentServers(state).size() > 1;
    }

    private static List<String> absentServers(Assessment state) {
        return absences(state)
                .flatMap(it -> it.server().stream())
                .map(ServerId::value)
                .distinct()
                .toList();
    }

    private static Stream<Finding> absences(Assessment state) {
        return state.diagnosis().findings().stream().filter(AlertSubject::isAbsence);
    }

    private static boolean isAbsence(Finding finding) {
        return finding.code() == ProblemCode.SERVER_SUSPECTED
                || (finding.code() == ProblemCode.SERVER_DOWN && finding.cause() != Finding.Cause.JOINING);
    }

    private static String message(Finding headline, Assessment state) {
        String message = failedAcquisition(headline, state)
                .orElseGet(() -> state.texts().apply(headline).message());
        List<OutageReport> unconfirmed = state.report().outages();
        if (headline.code() == ProblemCode.NO_QUORUM && !unconfirmed.isEmpty()) {
            // Without a quorum, no problem names the addresses.
            String more = unconfirmed.size() > 1 ? " and " + (unconfirmed.size() - 1) + " more" : "";
            return unconfirmed.get(0).datum() + more + " may not be served: " + message;
        }
        long unserved = state.diagnosis().findings().stream()
                .filter(it -> it.code().isOutage())
                .map(it -> List.of(it.system(), it.datum()))
                .distinct()
                .count();
        return headline.code().isOutage() && unserved > 1
                ? message + " (one of " + unserved + " that are not served)"
                : message;
    }

    /**
     * Words an outage that failed attempts explain. The status says only that the latest owner is still trying, and
     * lists the failures separately, but a subject has to do without that list.
     */
    private static Optional<String> failedAcquisition(Finding outage, Assessment state) {
        if (outage.code() != ProblemCode.OUTAGE || outage.cause() != Finding.Cause.ACQUIRE) {
            return Optional.empty();
        }
        List<Finding> ofDatum = state.diagnosis().findings().stream()
                .filter(it -> it.system().equals(outage.system()) && it.datum().equals(outage.datum()))
                .toList();
        List<String> failedOn = ofDatum.stream()
                .filter(it -> it.code() == ProblemCode.EXCLUDED)
                .map(it -> it.id().server())
                .toList();
        return ofDatum.stream()
                .filter(it -> it.code() == ProblemCode.SCRIPT_FAILED)
                .findFirst()
                .map(it -> state.texts().apply(it).message())
                .or(() -> failedOn.isEmpty()
                        ? Optional.empty()
                        : Optional.of("its script, job or driver failed on " + String.join(", ", failedOn)))
                .map(why -> outage.system() + "/" + outage.datum() + " is not served: " + why);
    }
}
