package flip.systems.diagnosis;

import com.google.common.collect.Collections2;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Range;
import com.google.common.collect.Sets;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.diagnosis.Alert.Level;
import flip.systems.diagnosis.Alert.News;
import flip.systems.placement.MoveCause;
import flip.systems.reconciler.OldConnections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides when a server sends an alert.
 *
 * <p>An alert is due when the {@linkplain IncidentTracker lasting errors} differ from those of the last alert that was
 * <em>delivered</em>, when an outage has spread to further data, once a day while there are errors, and after each
 * unplanned move to this server. Comparing with what was delivered, rather than with what was seen before, means that
 * nothing is lost to a failed send, to the rate limit or to a restart: the difference is simply still there at the next
 * chance.
 *
 * <p>So that one incident makes one alert, three things are no news: an error that the last alert has named before it
 * had lasted, the changing symptoms of an outage, and further moves away from a service that is known to flap.
 *
 * <p>For the same reason, a move is <em>deferred</em> until the other moves of its {@link Incident} have ended and the
 * status shows that. With {@code linger}, a move from a server that may only have stalled also waits for a few seconds,
 * so that its alert can say whether the connections were kept. A deferred move delays no other alert, and goes along
 * with any that is due.
 *
 * <p>An agent that has just restarted or stalled knows nothing of the cluster, and calls it critical. So each alert
 * waits until that state has either ended or lasted.
 *
 * <p>The caller calls {@link #check} every few seconds, sends the alert that it returns, and then calls
 * {@link #delivered} or {@link #failed}. It should store the {@link #memory} when that changes, but must go on if it
 * cannot. The class is not thread-safe.
 */
public final class AlertPolicy {
    /** Time between two calls of {@link #check}. */
    public static final Duration CHECK_PERIOD = Duration.ofSeconds(2);

    static final Duration REMINDER_INTERVAL = Duration.ofDays(1);

    /** Alerts that may follow each other at once. After them, there is one in each {@link #RATE_INTERVAL}. */
    static final int BURST = 10;

    static final Duration RATE_INTERVAL = Duration.ofMinutes(6);

    /** Pause before the first retry. It doubles with each failure, up to {@link #MAX_RETRY_DELAY}. */
    private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(10);

    private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(5);

    /** Most moves that wait for an alert. Older ones are dropped, as they are from the agent's journal. */
    private static final int MAX_UNTOLD = 200;

    /** Longest time for which a move waits to learn what has become of its old connections. */
    private static final Duration MAX_LINGER_WAIT = Duration.ofSeconds(5);

    /** Longest time for which a move waits for the rest of its incident. */
    private static final Duration MAX_DEFERRAL = IncidentTracker.DELAY;

    /** With these errors, a server cannot tell what the cluster serves. */
    private static final ImmutableSet<ProblemCode> UNINFORMED =
            Sets.immutableEnumSet(ProblemCode.NO_CLUSTER, ProblemCode.NODE_STALLED, ProblemCode.NO_QUORUM);

    /** The status shows these errors while data are on their way, and for a moment after they have arrived. */
    private static final ImmutableSet<ProblemCode> IN_TRANSIT =
            Sets.immutableEnumSet(ProblemCode.NOT_JOINED, ProblemCode.NOT_HELD, ProblemCode.OUTAGE);

    /** These errors leave the status degraded, but two servers may be answering the same clients. */
    private static final ImmutableSet<ProblemCode> SPLIT_BRAIN = Sets.immutableEnumSet(
            ProblemCode.OTHER_CLUSTER, ProblemCode.ADDRESS_CONFLICT, ProblemCode.MULTIPLE_PRIMARIES);

    /**
     * What the policy needs to go on after a restart of the agent.
     *
     * @param errors those of the last alert that was delivered
     * @param untold ids of the moves that wait for an alert
     * @param key the {@link Alert#key} of the alerts that wait for an all-clear; empty if there are none
     */
    public record Memory(ImmutableSortedSet<ProblemId> errors, ImmutableList<Long> untold, String key) {
        /** The memory of a server that has never sent an alert. */
        public static final Memory EMPTY = new Memory(ImmutableSortedSet.of(), ImmutableList.of(), "");
    }

    private final ServerId self;
    private final RateLimit rate = new RateLimit(RATE_INTERVAL, BURST);
    private final IncidentTracker tracker;
    private final OutageExtent extent;
    private final List<Long> untold;
    private final Moment startedAt;

    /** Since when each move that makes no alert due yet has been waiting, by its id. */
    private final Map<Long, Moment> deferred = new TreeMap<>();

    /** The failing services from which a move has been reported. The first move from each always is. */
    private final Set<ProblemId> movedFrom = new TreeSet<>();

    /** Ids of the moves in the last call of {@link #check}, so that no move is reported twice. */
    private Set<Long> counted;

    /** The lasting errors that the operator knows of. */
    private ImmutableSortedSet<ProblemId> told;

    private Moment toldAt;

    /** The errors that the status in the last alert has named. Once such an error lasts, it counts as told. */
    private Set<ProblemId> named = ImmutableSet.of();

    private Set<ProblemId> namedInFlight = ImmutableSet.of();
    private Set<DatumName> unservedInFlight = ImmutableSet.of();
    private Optional<Alert> inFlight = Optional.empty();

    /** Pause after the latest failed send; zero if the last send has succeeded. */
    private Duration retryDelay = Duration.ZERO;

    private Moment retryAt = Moment.NEVER;

    /**
     * The begin of the incident that waits for its all-clear. Any alert about an unhealthy cluster opens one, even if
     * it cannot be sent, or if the errors end before they count as lasting.
     */
    private Optional<Moment> openSince;

    /** The key of that incident. It is empty if there is none, or if an earlier version has opened it. */
    private String key;

    /**
     * Makes the policy of an agent that starts.
     *
     * @param age time since the errors of the memory were delivered
     * @param earlier moves from before this start
     */
    public AlertPolicy(ServerId self, Moment now, Memory memory, Duration age, List<Move> earlier) {
        this.self = self;
        told = ImmutableSortedSet.copyOf(Collections2.transform(memory.errors(), ProblemId::forAlerts));
        tracker = new IncidentTracker(now, told);
        extent = new OutageExtent(now);
        // The age comes from the time of day, so it may be negative or huge if somebody has set the clock.
        toldAt = now.minus(age.isNegative() ? Duration.ZERO : Comparators.min(age, REMINDER_INTERVAL));
        untold = new ArrayList<>(memory.untold());
        untold.forEach(it -> deferred.put(it, now));
        counted = ids(earlier);
        startedAt = now;
        key = memory.key();
        openSince = told.isEmpty() && key.isEmpty() ? Optional.empty() : Optional.of(now);
    }

    /**
     * Takes the present state, and returns the alert that is due. There is none while another one is being sent.
     *
     * @param moves the whole journal
     * @param clusterId 0 while this server has no view
     */
    public Optional<Alert> check(
            Moment now, Diagnosis diagnosis, List<Move> moves, OldConnections oldConnections, long clusterId) {
        ImmutableSortedSet<ProblemId> errors = tracker.update(now, diagnosis);
        named = ImmutableSet.copyOf(Sets.filter(named, tracker::isRecent));
        told = ImmutableSortedSet.copyOf(Sets.union(told, Sets.intersection(named, errors)));
        Set<DatumName> unserved = extent.update(now, diagnosis);
        count(now, moves);
        endDeferrals(now, moves, oldConnections);
        Optional<Finding> headline = headline(now, diagnosis, errors);
        boolean hasSpread = headline.filter(it -> extent.isUntold(now, it)).isPresent();
        // An all-clear would be false while an error is present that has not lasted yet. Any other alert needs an
        // error that is present now, because its subject is worded from the status.
        boolean canTell = errors.isEmpty() ? tracker.isCalm(now) : headline.isPresent();
        boolean isRetry = !retryDelay.isZero();
        News news = canTell ? news(now, errors, hasSpread, isRetry && untold.isEmpty()) : News.NONE;
        boolean isMoveDue = isRetry ? !untold.isEmpty() : !deferred.keySet().containsAll(untold);
        if (inFlight.isPresent()
                || tracker.hasFresh(UNINFORMED)
                || (news == News.NONE && !isMoveDue)
                || (isRetry ? retryAt.isAfter(now) : !rate.tryAcquire(now))) {
            return Optional.empty();
        }
        namedInFlight = namedBy(diagnosis, errors);
        unservedInFlight = unserved;
        inFlight = Optional.of(alert(
                news,
                news == News.NONE ? told : errors,
                headline.filter(it -> news != News.NONE),
                diagnosis,
                moves,
                clusterId));
        return inFlight;
    }

    /** Notes that the hook has succeeded for the last alert. */
    public void delivered(Moment now) {
        Alert alert = inFlight.orElseThrow();
        inFlight = Optional.empty();
        if (alert.news() != News.NONE) {
            told = alert.errors();
            extent.noteTold(now, unservedInFlight);
        }
        if (alert.news() == News.ALL_CLEAR) {
            tracker.close();
            openSince = Optional.empty();
            key = "";
        }
        toldAt = now;
        named = namedInFlight;
        untold.removeAll(alert.failovers());
        retryDelay = Duration.ZERO;
    }

    /** Notes that the hook has failed for the last alert, and returns the pause until the next try. */
    public Duration failed(Moment now) {
        inFlight = Optional.empty();
        retryDelay =
                retryDelay.isZero() ? FIRST_RETRY_DELAY : Comparators.min(retryDelay.multipliedBy(2), MAX_RETRY_DELAY);
        retryAt = now.plus(retryDelay);
        return retryDelay;
    }

    /** Ends the pause before a retry, because an operator has changed the hook. */
    public void retryNow() {
        retryAt = Moment.NEVER;
    }

    public Memory memory() {
        return new Memory(told, ImmutableList.copyOf(untold), key);
    }

    /** An alert covers the time since its error or its move began, and an all-clear covers all the alerts before it. */
    private Alert alert(
            News news,
            ImmutableSortedSet<ProblemId> errors,
            Optional<Finding> headline,
            Diagnosis diagnosis,
            List<Move> moves,
            long clusterId) {
        boolean isCritical = diagnosis.verdict() == Verdict.CRITICAL;
        Stream<Finding> worst = isCritical
                ? diagnosis.findings().stream().filter(it -> Verdict.of(it.code()) == Verdict.CRITICAL)
                : headline.stream();
        Moment first = Stream.concat(
                        news == News.ALL_CLEAR ? openSince.stream() : worst.flatMap(it -> tracker.beginOf(it).stream()),
                        moves.stream().filter(it -> untold.contains(it.id())).map(Move::startedAt))
                .reduce(Moment::earlier)
                .orElse(startedAt);
        // While the status shows no outage, a move that is still open only lacks the report of its end.
        Incident incident = tracker.incidentSince(
                first, moves.stream().filter(it -> it.isOver() || isCritical).toList());
        Level level = level(news, diagnosis);
        String alertKey = key.isEmpty() ? newKey(clusterId, errors) : key;
        if (level == Level.CRITICAL || level == Level.WARNING) {
            key = alertKey;
            openSince = Optional.of(Moment.earlier(incident.begin(), openSince.orElse(Moment.FOREVER)));
        }
        boolean mayBeOlder =
                Range.closedOpen(startedAt, startedAt.plus(Incident.STATUS_LAG)).contains(incident.begin());
        return new Alert(
                news,
                level,
                alertKey,
                errors,
                headline,
                ImmutableList.copyOf(untold),
                incident,
                mayBeOlder,
                tracker.endedAt());
    }

    /**
     * Each server notices a fault at another time and in another view, so only the cluster's id is the same on all. An
     * error that the others cannot see needs a key of its own, or their next all-clear would close its page.
     */
    private String newKey(long clusterId, Set<ProblemId> errors) {
        if (clusterId == 0) {
            return "flip-" + self;
        }
        String shared = "flip-%016x".formatted(clusterId);
        return errors.stream().anyMatch(it -> it.code().isLocal()) ? shared + "-" + self : shared;
    }

    private Level level(News news, Diagnosis diagnosis) {
        if (news == News.ALL_CLEAR) {
            return Level.OK;
        }
        if (diagnosis.verdict() == Verdict.CRITICAL
                || diagnosis.findings().stream().anyMatch(it -> SPLIT_BRAIN.contains(it.code()))) {
            return Level.CRITICAL;
        }
        return tracker.hasErrors() || openSince.isPresent() ? Level.WARNING : Level.INFO;
    }

    /**
     * Returns what an alert would have to say about the errors.
     *
     * @param isOwed whether the last send has failed
     */
    private News news(Moment now, ImmutableSortedSet<ProblemId> errors, boolean hasSpread, boolean isOwed) {
        if (errors.isEmpty()) {
            return openSince.isEmpty() ? News.NONE : News.ALL_CLEAR;
        }
        if (hasSpread || !withoutSymptoms(errors).equals(withoutSymptoms(told))) {
            return News.CHANGED;
        }
        return isOwed || !toldAt.plus(REMINDER_INTERVAL).isAfter(now) ? News.REMINDER : News.NONE;
    }

    private static Set<ProblemId> withoutSymptoms(Set<ProblemId> errors) {
        return Sets.filter(errors, it -> it.outages().noneMatch(errors::contains));
    }

    /**
     * Returns the errors for which an alert with this status counts. A server that may just be rebooting is not among
     * them, because the operator must hear if it does not return. If the status is critical and no critical error has
     * lasted yet, the alert counts for none, so that a second one tells whether that outage has lasted.
     */
    private Set<ProblemId> namedBy(Diagnosis diagnosis, Set<ProblemId> errors) {
        Set<ProblemId> listed = diagnosis.listErrors().stream()
                .map(it -> it.finding().id().forAlerts())
                .filter(tracker::isUnexcused)
                .collect(ImmutableSet.toImmutableSet());
        return diagnosis.verdict() == Verdict.CRITICAL
                        && errors.stream().noneMatch(it -> Verdict.of(it.code()) == Verdict.CRITICAL)
                ? ImmutableSet.of()
                : listed;
    }

    /** Queues the new moves for an alert. Every server sees a move, so only its new owner reports it. */
    private void count(Moment now, List<Move> moves) {
        movedFrom.removeIf(it -> !tracker.isRecent(it));
        for (Move move : moves) {
            if (move.isOver()
                    && !counted.contains(move.id())
                    && move.cause().isUnplanned()
                    && move.to().contains(self)
                    && !move.from().contains(self)
                    && !isKnownFlapping(move)) {
                untold.add(move.id());
                unfitServices(move).forEach(movedFrom::add);
                deferred.put(move.id(), now);
            }
        }
        untold.subList(0, Math.max(0, untold.size() - MAX_UNTOLD)).clear();
        counted = ids(moves);
    }

    private void endDeferrals(Moment now, List<Move> moves, OldConnections oldConnections) {
        deferred.values().removeIf(since -> !since.plus(MAX_DEFERRAL).isAfter(now));
        if (deferred.isEmpty() || tracker.hasFresh(IN_TRANSIT)) {
            return;
        }
        for (List<Move> incident : Incident.split(moves)) {
            // A move that no server can take will not end soon.
            if (incident.stream().allMatch(it -> it.isOver() || it.to().isEmpty())) {
                incident.stream()
                        .filter(it -> Collections.disjoint(it.from(), oldConnections.undecided())
                                || !deferred.getOrDefault(it.id(), now)
                                        .plus(MAX_LINGER_WAIT)
                                        .isAfter(now))
                        .forEach(it -> deferred.remove(it.id()));
            }
        }
    }

    private boolean isKnownFlapping(Move move) {
        return unfitServices(move)
                .filter(it -> movedFrom.contains(it) && tracker.isFlapping(it))
                .anyMatch(it ->
                        named.contains(it) || told.contains(it) || it.outages().anyMatch(told::contains));
    }

    private static Stream<ProblemId> unfitServices(Move move) {
        return move.cause() == MoveCause.UNHEALTHY
                ? move.from().stream().map(it -> new ProblemId(ProblemCode.UNFIT, it.value(), move.system()))
                : Stream.empty();
    }

    /**
     * Chooses what a reader who sees only the subject must know: the worst error, and an outage before its cause. Among
     * equals, one that is new comes first, and then one that does not follow from another.
     */
    private Optional<Finding> headline(Moment now, Diagnosis diagnosis, Set<ProblemId> errors) {
        if (errors.isEmpty()) {
            return Optional.empty();
        }
        Stream<Finding> roots = diagnosis.listErrors().stream()
                .filter(it -> it.effectOf().isEmpty())
                .map(Diagnosis.Entry::finding);
        return Stream.concat(roots, diagnosis.findings().stream())
                .filter(it -> errors.contains(it.id().forAlerts()) && !(it.detail() instanceof Finding.Detail.Omitted))
                .min(Comparator.comparing((Finding it) -> it.code().severity())
                        .thenComparing(it -> !it.code().isOutage())
                        .thenComparing(it -> told.contains(it.id().forAlerts()))
                        .thenComparing(it -> !extent.isUntold(now, it)));
    }

    private static Set<Long> ids(List<Move> moves) {
        return moves.stream().filter(Move::isOver).map(Move::id).collect(ImmutableSet.toImmutableSet());
    }
}
