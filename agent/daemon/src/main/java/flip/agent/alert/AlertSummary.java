package flip.agent.alert;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import flip.agent.api.Assessment;
import flip.agent.api.Failover;
import flip.agent.api.IncidentReport;
import flip.membership.protocol.Moment;
import flip.systems.catalog.DatumName;
import flip.systems.diagnosis.Alert;
import flip.systems.diagnosis.AlertPolicy;
import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.Incident;
import flip.systems.diagnosis.Move;
import flip.systems.diagnosis.ProblemId;
import flip.systems.diagnosis.Verdict;
import flip.systems.placement.MoveCause;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The beginning of a mail, for somebody whom it has woken: what happened, when, how long the clients went without
 * service, and whether anybody has to act.
 */
final class AlertSummary {
    private static final int MAX_LISTED = 3;
    private static final int MAX_LISTED_FAILOVERS = 5;
    private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss z", Locale.US);

    private final Alert alert;
    private final Incident incident;
    private final Assessment state;
    private final Diagnosis diagnosis;
    private final Moment now;
    private final ZonedDateTime time;
    private final Map<ProblemId, String> toldCauses;
    private final boolean isAllClear;

    /** The failovers of the incident, oldest first, and those of them that are over. */
    private final List<Failover> failovers;

    private final List<Failover> ended;

    /**
     * Prepares the words of an alert.
     *
     * @param toldCauses the {@link #causes} of the alerts since the last all-clear
     * @param time the time of day at {@code now}
     */
    AlertSummary(
            Alert alert,
            Assessment state,
            List<Failover> journal,
            Map<ProblemId, String> toldCauses,
            Moment now,
            ZonedDateTime time) {
        this.alert = alert;
        this.state = state;
        this.toldCauses = toldCauses;
        this.now = now;
        this.time = time;
        incident = alert.incident();
        diagnosis = state.diagnosis();
        isAllClear = alert.news() == Alert.News.ALL_CLEAR;
        List<Long> ids = Lists.transform(incident.moves(), Move::id);
        failovers = journal.stream().filter(it -> ids.contains(it.id())).toList();
        ended = failovers.stream().filter(it -> it.endedAt() != null).toList();
    }

    /** Returns the words of the root causes that an alert names, so that its all-clear can quote them. */
    static Map<ProblemId, String> causes(Assessment state) {
        Map<ProblemId, String> causes = new LinkedHashMap<>();
        for (Diagnosis.Entry entry : state.diagnosis().listErrors()) {
            Finding error = entry.finding();
            if (entry.effectOf().isEmpty() && !(error.detail() instanceof Finding.Detail.Omitted)) {
                causes.put(error.id().forAlerts(), state.texts().apply(error).message());
            }
        }
        return causes;
    }

    String subject() {
        return AlertSubject.of(alert, state, failovers);
    }

    String text() {
        return """
                What happened: %s
                When: %s
                Downtime: %s
                Action needed: %s.
                """.formatted(whatHappened(), when(), downtime(), action());
    }

    private String whatHappened() {
        List<String> sentences = new ArrayList<>();
        if (isAllClear) {
            List<String> gone = Maps.difference(toldCauses, causes(state)).entriesOnlyOnLeft().values().stream()
                    .limit(MAX_LISTED)
                    .map(it -> "flip no longer reports \"" + it + "\"")
                    .toList();
            sentences.addAll(gone.isEmpty() ? List.of("the errors have ended") : gone);
        }
        sentences.addAll(AlertSubject.errors(alert, state));
        if (AlertSubject.areSeveral(failovers) || (sentences.isEmpty() && ended.isEmpty())) {
            sentences.add((isAllClear ? "Earlier, " : "") + AlertSubject.moves(state, failovers));
        }
        sentences.addAll(listFailovers());
        return String.join(".\n  ", sentences) + ".";
    }

    /** Lists the last failovers. If there are several, each has its own downtime, because the mail gives their sum. */
    private List<String> listFailovers() {
        int omitted = Math.max(0, ended.size() - MAX_LISTED_FAILOVERS);
        List<String> sentences = new ArrayList<>();
        for (Failover failover : ended.subList(omitted, ended.size())) {
            sentences.add((isAllClear ? "Earlier, " : "")
                    + failover.summary()
                    + (ended.size() > 1 ? " (" + failover.gapText() + ")" : ""));
        }
        if (omitted > 0) {
            sentences.add("`flip events` also lists the earlier moves of "
                    + IncidentReport.of(ended.subList(0, omitted)).affected());
        }
        Streams.findLast(ended.stream().filter(this::hasKeptConnections))
                .ifPresent(it -> sentences.add("%s was back within seconds, so the open %s of %s were kept"
                        .formatted(String.join(" ", it.from()), keptKind(it), it.names())));
        return sentences;
    }

    /** An IPv6 address that has moved along has lost its connections. */
    private static String keptKind(Failover failover) {
        return failover.data().stream().anyMatch(it -> it.contains(":")) ? "IPv4 connections" : "connections";
    }

    private boolean hasKeptConnections(Failover failover) {
        return failover.cause() == MoveCause.SERVER_DOWN
                && failover.data().stream()
                        .anyMatch(it -> state.oldConnections().kept().contains(new DatumName(failover.system(), it)));
    }

    private String when() {
        String begin = timeOfDay(incident.begin()) + (alert.mayBeOlder() ? " or earlier" : "");
        if (!isAllClear) {
            return AlertSubject.headline(alert, state).isPresent() ? "since " + begin : begin;
        }
        return alert.endedAt().isAfter(incident.begin().plus(AlertPolicy.CHECK_PERIOD))
                ? "from " + begin + " to " + timeOfDay(alert.endedAt())
                : begin;
    }

    private String timeOfDay(Moment moment) {
        return CLOCK.format(time.minus(now.since(moment)));
    }

    /** All that this server cannot know is named, so that no figure passes for the whole. */
    private String downtime() {
        List<String> parts = new ArrayList<>();
        if (diagnosis.lacksQuorum()) {
            parts.add("possibly about " + words(incident.worstDowntime(now))
                    + " so far. This server has no quorum, so it cannot tell what the others serve");
        } else {
            knownDowntime(words(incident.downtime(now))).ifPresent(parts::add);
            if (!incident.uncertainTime().isZero()) {
                parts.add(
                        "unknown for about " + words(incident.uncertainTime()) + " in which this server had no quorum");
            }
        }
        if (ended.stream().anyMatch(it -> it.gapMs() == null)) {
            parts.add((parts.isEmpty() ? "unknown" : "possibly more")
                    + ", because this server could not measure a failover");
        }
        if (alert.mayBeOlder()) {
            parts.add(
                    parts.isEmpty()
                            ? "none since this agent started, and unknown before"
                            : "possibly more, before this agent started");
        }
        return parts.isEmpty() ? "none that this server has seen" : String.join(";\n  ", parts);
    }

    private Optional<String> knownDowntime(String total) {
        if (diagnosis.hasOutage()) {
            return Optional.of("about " + total + " so far, and still going on");
        }
        boolean isAllInMoves = incident.isAllInMoves();
        if (isAllInMoves && failovers.stream().allMatch(it -> it.gapMs() == null)) {
            return Optional.empty();
        }
        if (isAllInMoves && failovers.size() == 1) {
            return failovers.getFirst().downtimeText();
        }
        boolean isBound = isAllInMoves && failovers.stream().allMatch(it -> it.gapMs() != null && it.upperBound());
        return Optional.of((isBound ? "up to " : "about ") + total + " without service");
    }

    /** Rounds up, so that the harm never looks smaller than it was. */
    private static String words(Duration length) {
        long seconds = Math.max(1, Math.ceilDiv(length.toMillis(), 1000));
        long minutes = Math.ceilDiv(seconds, 60);
        if (minutes <= 5) {
            return seconds + " s";
        }
        return minutes <= 300 ? minutes + " minutes" : Math.ceilDiv(minutes, 60) + " hours";
    }

    private String action() {
        if (isAllClear) {
            return "no";
        }
        if (diagnosis.verdict() == Verdict.CRITICAL) {
            boolean isCertain = diagnosis.hasOutage() && !diagnosis.lacksQuorum();
            return "NOW, because clients " + (isCertain ? "are not" : "may not be") + " served";
        }
        if (alert.level() == Alert.Level.CRITICAL) {
            return "NOW, because two servers may be answering the same clients";
        }
        if (diagnosis.verdict() == Verdict.HEALTHY) {
            return "not now, because the cluster is healthy again. Look for the cause later, with `flip events`";
        }
        return diagnosis.failuresTolerated() == 0
                ? "soon. Everything is served, but another failure may cause an outage"
                : "not urgently. Everything is served, and the cluster tolerates another failure";
    }
}
