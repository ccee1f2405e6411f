package flip.systems.diagnosis;

import com.google.common.collect.Collections2;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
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
 * <p>An alert is due when the {@link LastingErrors} differ from those of the last alert that was <em>delivered</em>,
 * when an outage has spread to further data, once a day while there are errors, and after each unplanned move to this
 * server. Comparing with what was delivered, rather than with what was seen before, means that nothing is lost to a
 * failed send, to the rate limit or to a restart: the difference is simply still there at the next chance.
 *
 * <p>So that one incident makes one alert, three things are no news: an error that the last alert has named before it
 * had lasted, the changing symptoms of an outage, and further moves away from a service that is known to flap.
 *
 * <p>With {@code linger}, a move from a server that may only have stalled is <em>deferred</em> for a few seconds, so
 * that its alert can say whether the connections were kept. It delays no other alert, and goes along with any that is
 * due.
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
    private static final Duration MAX_DEFERRAL = Duration.ofSeconds(5);

    /**
     * A failover that is over.
     *
     * @param id as in the agent's journal
     * @param to empty if no server has taken over
     */
    public record Move(long id, String system, MoveCause cause, List<ServerId> from, List<ServerId> to) {}

    /**
     * What the policy needs to go on after a restart of the agent.
     *
     * @param errors those of the last alert that was delivered
     * @param untold ids of the moves that wait for an alert
     */
    public record Memory(ImmutableSortedSet<ProblemId> errors, ImmutableList<Long> untold) {
        /** The memory of a server that has never sent an alert. */
        public static final Memory EMPTY = new Memory(ImmutableSortedSet.of(), ImmutableList.of());
    }

    private record Deferral(List<ServerId> from, Moment until) {
        boolean isOver(Moment now, OldConnections oldConnections) {
            return !until.isAfter(now) || Collections.disjoint(from, oldConnections.undecided());
        }
    }

    private final ServerId self;
    private final RateLimit rate = new RateLimit(RATE_INTERVAL, BURST);
    private final LastingErrors lasting;
    private final OutageExtent extent;
    private final List<Long> untold;

    /** The moves that make no alert due yet, by their ids. */
    private final Map<Long, Deferral> deferred = new TreeMap<>();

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
     * Whether the operator last heard of an unhealthy cluster in an alert about a move. That needs an all-clear even if
     * the errors end before they count as lasting.
     */
    private boolean hasAlarmed;

    private boolean isInFlightAlarming;

    /**
     * Makes the policy of an agent that starts.
     *
     * @param age time since the errors of the memory were delivered
     * @param earlier moves from before this start
     */
    public AlertPolicy(ServerId self, Moment now, Memory memory, Duration age, List<Move> earlier) {
        this.self = self;
        told = ImmutableSortedSet.copyOf(Collections2.transform(memory.errors(), ProblemId::forAlerts));
        lasting = new LastingErrors(now, told);
        extent = new OutageExtent(now);
        // The age comes from the time of day, so it may be negative or huge if somebody has set the clock.
        toldAt = now.minus(age.isNegative() ? Duration.ZERO : Comparators.min(age, REMINDER_INTERVAL));
        untold = new ArrayList<>(memory.untold());
        counted = ids(earlier);
    }

    /**
     * Takes the present state, and returns the alert that is due. There is none while another one is being sent.
     *
     * @param moves the failovers that are over, whether or not an earlier call has listed them
     */
    public Optional<Alert> check(Moment now, Diagnosis diagnosis, List<Move> moves, OldConnections oldConnections) {
        ImmutableSortedSet<ProblemId> errors = lasting.update(now, diagnosis);
        named = ImmutableSet.copyOf(Sets.filter(named, lasting::isRecent));
        told = ImmutableSortedSet.copyOf(Sets.union(told, Sets.intersection(named, errors)));
        Set<DatumName> unserved = extent.update(now, diagnosis);
        count(now, moves);
        deferred.values().removeIf(it -> it.isOver(now, oldConnections));
        Optional<Finding> headline = headline(now, diagnosis, errors);
        boolean hasSpread = headline.filter(it -> extent.isUntold(now, it)).isPresent();
        // An all-clear would be false while an error is present that has not lasted yet. Any other alert needs an
        // error that is present now, because its subject is worded from the status.
        boolean canTell = errors.isEmpty() ? lasting.isCalm(now) : headline.isPresent();
        boolean isRetry = !retryDelay.isZero();
        News news = canTell ? news(now, errors, hasSpread, isRetry && untold.isEmpty()) : News.NONE;
        boolean isMoveDue = isRetry ? !untold.isEmpty() : !deferred.keySet().containsAll(untold);
        if (inFlight.isPresent()
                || (news == News.NONE && !isMoveDue)
                || (isRetry ? retryAt.isAfter(now) : !rate.tryAcquire(now))) {
            return Optional.empty();
        }
        isInFlightAlarming = news == News.NONE && lasting.hasErrors();
        namedInFlight = namedBy(diagnosis, errors);
        unservedInFlight = unserved;
        inFlight = Optional.of(new Alert(
                news,
                news == News.NONE ? told : errors,
                headline.filter(it -> news != News.NONE),
                ImmutableList.copyOf(untold)));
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
        toldAt = now;
        named = namedInFlight;
        hasAlarmed = isInFlightAlarming || (hasAlarmed && alert.news() == News.NONE);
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
        return new Memory(told, ImmutableList.copyOf(untold));
    }

    /**
     * Returns what an alert would have to say about the errors.
     *
     * @param isOwed whether the last send has failed. Then something is sent even if the fault has ended meanwhile,
     *     because the operator has not heard of it
     */
    private News news(Moment now, ImmutableSortedSet<ProblemId> errors, boolean hasSpread, boolean isOwed) {
        if (errors.isEmpty()) {
            return told.isEmpty() && !isOwed && !hasAlarmed ? News.NONE : News.ALL_CLEAR;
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
                .filter(lasting::isUnexcused)
                .collect(ImmutableSet.toImmutableSet());
        return diagnosis.verdict() == Verdict.CRITICAL
                        && errors.stream().noneMatch(it -> Verdict.of(it.code()) == Verdict.CRITICAL)
                ? ImmutableSet.of()
                : listed;
    }

    /** Queues the new moves for an alert. Every server sees a move, so only its new owner reports it. */
    private void count(Moment now, List<Move> moves) {
        movedFrom.removeIf(it -> !lasting.isRecent(it));
        for (Move move : moves) {
            if (!counted.contains(move.id())
                    && move.cause().isUnplanned()
                    && move.to().contains(self)
                    && !move.from().contains(self)
                    && !isKnownFlapping(move)) {
                untold.add(move.id());
                unfitServices(move).forEach(movedFrom::add);
                deferred.put(move.id(), new Deferral(move.from(), now.plus(MAX_DEFERRAL)));
            }
        }
        untold.subList(0, Math.max(0, untold.size() - MAX_UNTOLD)).clear();
        counted = ids(moves);
    }

    private boolean isKnownFlapping(Move move) {
        return unfitServices(move)
                .filter(it -> movedFrom.contains(it) && lasting.isFlapping(it))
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
        return moves.stream().map(Move::id).collect(ImmutableSet.toImmutableSet());
    }
}
