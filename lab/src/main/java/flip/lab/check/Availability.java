package flip.lab.check;

import com.google.common.collect.Comparators;
import com.google.common.collect.EnumMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * I21: while a quorum can talk and write, and a server that it reaches could serve a group, that group is served within
 * a bound. The same holds for a path with a candidate.
 *
 * <p>This class keeps the time. It gets an {@link Observation} of each group and path several times in a lease. The
 * bound counts from the start of the outage, or from the last fault if that is later. An outage that exceeds it is a
 * violation, unless a {@link KnownOutage} explains it. The bound then counts from the end of that situation.
 */
public final class Availability {
    /**
     * State of one group or path in the simulated world. Moments count from the start of the simulation.
     *
     * @param isServed whether a client gets an answer, or the path has a leader
     * @param couldBeServed whether any server could serve, with or without a quorum
     * @param disturbedUntil end of the last fault that concerns it, and of the wait that is configured for that fault
     * @param bound time that flip has from then on
     * @param excuse listed situation in which the world is, whether or not there is an outage
     */
    public record Observation(
            boolean isServed,
            boolean couldBeServed,
            Duration disturbedUntil,
            Duration bound,
            Optional<KnownOutage> excuse) {}

    /**
     * Figures of one run, or of several.
     *
     * @param longestOutage longest time without service while a server could serve, excused or not
     * @param boundUsed largest share of its bound that an outage without an excuse took
     * @param withQuorum time in which a quorum lived, summed over all groups and paths
     * @param judged part of that time in which an outage would have been a violation. A calm time counts only if it
     *     outlasts the bound
     * @param excused outages of a group or path that exceeded the bound in a listed situation
     */
    public record Summary(
            Duration longestOutage,
            double boundUsed,
            Duration withQuorum,
            Duration judged,
            ImmutableMultiset<KnownOutage> excused) {
        public static final Summary EMPTY =
                new Summary(Duration.ZERO, 0, Duration.ZERO, Duration.ZERO, ImmutableMultiset.of());

        /** Returns the figures of both runs together. */
        public Summary plus(Summary other) {
            return new Summary(
                    Comparators.max(longestOutage, other.longestOutage),
                    Math.max(boundUsed, other.boundUsed),
                    withQuorum.plus(other.withQuorum),
                    judged.plus(other.judged),
                    ImmutableMultiset.copyOf(Multisets.sum(excused, other.excused)));
        }

        /** Returns the judged share of the time with a quorum, from 0 to 1. */
        public double judgedShare() {
            return withQuorum.isZero() ? 0 : (double) judged.toMillis() / withQuorum.toMillis();
        }

        /** Returns the figures for people, in one line. */
        public String words() {
            return String.format(
                    Locale.ROOT,
                    "longest outage %.1f s, %.0f %% judged%s",
                    longestOutage.toMillis() / 1000.0,
                    100 * judgedShare(),
                    excused.isEmpty() ? "" : ", excused " + EnumMultiset.create(excused));
        }
    }

    /** Past of one group or path. */
    private static final class History {
        private Duration outageSince;
        private Duration owedSince;
        private Duration excusedUntil = Duration.ZERO;
        private Duration judgedUntil = Duration.ZERO;
        private Optional<KnownOutage> lastExcuse = Optional.empty();

        /** Excuses that the present outage has used. */
        private final Set<KnownOutage> counted = EnumSet.noneOf(KnownOutage.class);

        History(Duration now) {
            outageSince = now;
            owedSince = now;
        }
    }

    private final Map<String, History> histories = new TreeMap<>();
    private final Multiset<KnownOutage> excused = EnumMultiset.create(KnownOutage.class);
    private final Consumer<String> log;
    private Duration observedAt;
    private Duration longestOutage = Duration.ZERO;
    private Duration withQuorum = Duration.ZERO;
    private Duration judged = Duration.ZERO;
    private double boundUsed;

    /** Makes a checker that tells the log of each outage that it excuses. */
    public Availability(Duration now, Consumer<String> log) {
        observedAt = now;
        this.log = log;
    }

    /**
     * Takes the state of all groups and paths, by their names.
     *
     * @throws Violation if one of them has been without service for too long
     */
    public void observe(Duration now, boolean hasQuorum, Map<String, Observation> observations) {
        if (hasQuorum) {
            withQuorum = withQuorum.plus(now.minus(observedAt).multipliedBy(observations.size()));
        }
        observedAt = now;
        histories.keySet().retainAll(observations.keySet());
        observations.forEach(
                (name, seen) -> judge(now, name, histories.computeIfAbsent(name, it -> new History(now)), seen));
    }

    private void judge(Duration now, String name, History history, Observation seen) {
        history.owedSince = Comparators.max(
                history.owedSince, seen.couldBeServed() ? Comparators.min(now, seen.disturbedUntil()) : now);
        if (seen.excuse().isPresent()) {
            history.excusedUntil = now;
            history.lastExcuse = seen.excuse();
        }
        Duration judgedSince = Comparators.max(history.owedSince, history.excusedUntil);
        if (now.minus(judgedSince).compareTo(seen.bound()) > 0) {
            judged = judged.plus(now.minus(Comparators.max(judgedSince, history.judgedUntil)));
            history.judgedUntil = now;
        }
        if (seen.isServed() || !seen.couldBeServed()) {
            Duration lasted = now.minus(history.outageSince);
            if (lasted.compareTo(seen.bound()) > 0) {
                log.accept("the outage of %s ends after %d ms, excused by %s"
                        .formatted(
                                name,
                                lasted.toMillis(),
                                history.counted.isEmpty() ? "further faults" : history.counted));
            }
            history.outageSince = now;
            history.counted.clear();
            return;
        }

        Duration outage = now.minus(history.outageSince);
        longestOutage = Comparators.max(longestOutage, outage);
        Duration unexcused = Comparators.min(outage, now.minus(judgedSince));
        boundUsed =
                Math.max(boundUsed, (double) unexcused.toNanos() / seen.bound().toNanos());
        if (unexcused.compareTo(seen.bound()) > 0) {
            throw new Violation(
                    "I21",
                    "%s has had no service for %d ms. For the last %d ms nothing explains that, and the bound is %d ms"
                            .formatted(
                                    name,
                                    outage.toMillis(),
                                    unexcused.toMillis(),
                                    seen.bound().toMillis()));
        }
        if (Comparators.min(outage, now.minus(history.owedSince)).compareTo(seen.bound()) > 0) {
            KnownOutage excuse = history.lastExcuse.orElseThrow();
            if (history.counted.add(excuse)) {
                excused.add(excuse);
                log.accept(name + " has had no service for " + outage.toMillis() + " ms, excused as " + excuse);
            }
        }
    }

    /** Returns the figures so far. */
    public Summary summary() {
        return new Summary(longestOutage, boundUsed, withQuorum, judged, ImmutableMultiset.copyOf(excused));
    }
}
