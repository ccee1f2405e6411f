package flip.agent.alert;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import flip.agent.alert.ErrorHistory.Episode;
import flip.agent.api.Assessment;
import flip.agent.api.Failover;
import flip.systems.catalog.DatumName;
import flip.systems.diagnosis.Alert;
import flip.systems.diagnosis.AlertPolicy;
import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.Verdict;
import flip.systems.placement.MoveCause;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The beginning of a mail, for somebody whom it has woken: what happened, when, how long the clients went without
 * service, and whether anybody has to act.
 */
final class AlertSummary {
    private static final int MAX_LISTED = 3;
    private static final int MAX_LISTED_FAILOVERS = 5;

    /** These errors leave the status degraded, but two servers may be answering the same clients. */
    private static final ImmutableSet<ProblemCode> SPLIT_BRAIN = Sets.immutableEnumSet(
            ProblemCode.OTHER_CLUSTER, ProblemCode.ADDRESS_CONFLICT, ProblemCode.MULTIPLE_PRIMARIES);

    private final Assessment state;
    private final Diagnosis diagnosis;
    private final ErrorHistory history;
    private final DateTimeFormatter clock;
    private final boolean isAllClear;
    private final Alert alert;
    private final Harm harm;

    AlertSummary(Alert alert, Assessment state, Harm harm, ErrorHistory history, ZoneId zone) {
        this.alert = alert;
        this.state = state;
        this.harm = harm;
        this.history = history;
        diagnosis = state.diagnosis();
        clock = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss z", Locale.US).withZone(zone);
        isAllClear = alert.news() == Alert.News.ALL_CLEAR;
    }

    String text() {
        return """
                What happened: %s
                When: %s
                Downtime: %s
                Action needed: %s.
                """.formatted(whatHappened(), when(), harm.downtime(), action());
    }

    private String whatHappened() {
        List<String> sentences = new ArrayList<>();
        if (isAllClear) {
            List<String> ended = history.ended().stream()
                    .limit(MAX_LISTED)
                    .map(it -> "flip no longer reports \"" + it.message() + "\"")
                    .toList();
            sentences.addAll(ended.isEmpty() ? List.of("the errors have ended") : ended);
        }
        sentences.addAll(AlertSubject.errors(alert, state));
        sentences.addAll(failovers());
        return sentences.isEmpty() ? AlertSubject.FORGOTTEN_FAILOVER + "." : String.join(".\n  ", sentences) + ".";
    }

    /** Lists the last failovers. If there are several, each has its own downtime, because the mail gives their sum. */
    private List<String> failovers() {
        List<Failover> all = harm.endedFailovers();
        int omitted = Math.max(0, all.size() - MAX_LISTED_FAILOVERS);
        List<String> sentences = new ArrayList<>();
        for (Failover failover : all.subList(omitted, all.size())) {
            sentences.add((isAllClear ? "Earlier, " : "")
                    + failover.summary()
                    + (all.size() > 1 ? " (" + failover.gapText() + ")" : ""));
        }
        if (omitted > 0) {
            sentences.add("These are the last of " + all.size() + " failovers, which `flip events` lists");
        }
        Streams.findLast(all.stream().filter(this::hasKeptConnections))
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
        if (harm.begin().isEmpty()) {
            return "before this agent started at " + clock.format(history.startedAt());
        }
        Instant begin = harm.begin().get();
        String time = clock.format(begin) + (harm.mayBeOlder() ? " or earlier" : "");
        if (!isAllClear) {
            return AlertSubject.headline(alert, state).isPresent() ? "since " + time : time;
        }
        return Stream.concat(history.ended().stream().map(Episode::lastSeen), harm.lastOutage().stream())
                .max(Comparator.naturalOrder())
                .filter(end -> end.isAfter(begin.plus(AlertPolicy.CHECK_PERIOD)))
                .map(end -> "from " + time + " to " + clock.format(end))
                .orElse(time);
    }

    private String action() {
        if (isAllClear) {
            return "no";
        }
        if (diagnosis.verdict() == Verdict.CRITICAL) {
            boolean isCertain = ErrorHistory.hasOutage(diagnosis) && !ErrorHistory.lacksQuorum(diagnosis);
            return "NOW, because clients " + (isCertain ? "are not" : "may not be") + " served";
        }
        if (diagnosis.findings().stream().anyMatch(it -> SPLIT_BRAIN.contains(it.code()))) {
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
