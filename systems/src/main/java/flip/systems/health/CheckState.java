package flip.systems.health;

import flip.membership.protocol.Fitness;
import flip.membership.protocol.Grade;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Moment;
import flip.systems.catalog.HealthCheck;
import java.time.Duration;
import java.util.Optional;

/** Turns the tries of one health check into its present and next grade, by {@code rise} and {@code fall}. */
final class CheckState {
    /**
     * Equal results in a row after which a check may be undecided again. So one that fails now and then does not cause
     * a view each time.
     */
    private static final int STABLE_RESULTS = 10;

    /** A shared fault may end so much later on another server, and still count as one recovery. */
    private static final Duration RECOVERY_SKEW = Duration.ofSeconds(1);

    /** Longest wait for such a server while it cannot serve. */
    private static final Duration MAX_UNSERVED_WAIT = Duration.ofSeconds(2);

    /**
     * Longest wait for such a server while it is only deprioritized, which is as long as keepalived's backup waits. Its
     * service may have moved here for good, and clients must not wait for a whole interval of a rare check.
     */
    private static final Duration MAX_DEPRIORITIZED_WAIT = Duration.ofSeconds(3);

    /**
     * Whether a first failure must be repeated before it counts. The other servers must first report that they try the
     * check, too.
     */
    private boolean repeatsFirstFailure;

    private boolean tried;
    private boolean passing;

    /** Results in a row that contradict {@link #passing}, and results in a row that confirm it. */
    private int contraryResults;

    private int stableResults = STABLE_RESULTS;
    /** The failure that the condition reports. */
    private String reason = "";

    /** The last result, and how often in a row it has come. */
    private Optional<String> last = Optional.empty();

    private int repeats;
    private boolean wasSlow;
    /** Good tries in a row, up to {@code rise}, and the moment of the first. */
    private int passes;

    private Moment firstPassAt = Moment.NEVER;

    /** Last good try while the check passed; the first try if it never has. */
    private Moment lastGoodAt = Moment.NEVER;

    private Moment passedAt = Moment.NEVER;
    private Moment recoveredEverywhereAt = Moment.NEVER;

    private HealthCondition condition;
    private final HealthCheck check;
    private String name;

    /**
     * Makes the state of a check that has this fitness until its first result.
     *
     * @param name see {@link HealthCheck#nameAmong}
     * @param isAdded whether a new configuration has brought the check to a server that works
     */
    CheckState(HealthCheck check, String name, Fitness initial, boolean isAdded) {
        repeatsFirstFailure = isAdded && !check.role();
        this.check = check;
        this.name = name;
        condition = conditionOf(initial == Fitness.FALLING, true, "not checked yet");
    }

    /** Sets the name that the condition has from the next try on. */
    void setName(String name) {
        this.name = name;
    }

    HealthCondition condition() {
        return condition;
    }

    HealthCheck check() {
        return check;
    }

    /** Returns whether the check has passed a try at or after that moment. */
    boolean hasPassedSince(Moment moment) {
        return !passedAt.isBefore(moment);
    }

    boolean isRoleCheck() {
        return check.role();
    }

    boolean isPassing() {
        return passing;
    }

    /** Before its first result, a check neither passes nor fails. */
    boolean isFailing() {
        return tried && !passing;
    }

    /**
     * Returns whether the check fails, and its last try failed quickly. An overloaded service would be slow. A check
     * that has failed throughout the moves of a hold-down has not caused them, and does not count.
     */
    boolean isDead(Moment now) {
        return isFailing() && last.isPresent() && !wasSlow && hasPassedSince(now.minus(HoldDown.WINDOW));
    }

    boolean hasFailedLastTry() {
        return last.isPresent();
    }

    /** Returns whether the last try suggests an overload. */
    boolean wasSlow() {
        return wasSlow;
    }

    /** Returns whether a try has failed, and the check has not recovered from that. */
    boolean hasUnrecoveredFailure() {
        return tried && condition.fitness() != Fitness.FIT;
    }

    /** Returns whether the check passes, but has not had {@code rise} good tries in a row. */
    boolean isUnproven() {
        return passing && passes < check.rise();
    }

    /** Moment of the last good try, if this check makes the server unfit. */
    Optional<Moment> lastServed() {
        return isFailing() && check.failure() == Fitness.UNFIT ? Optional.of(lastGoodAt) : Optional.empty();
    }

    /** Moment by which each server that has shared the last recovery of this check has shown that. */
    Moment recoveredEverywhereAt() {
        return recoveredEverywhereAt;
    }

    /** Takes the result of a try. The first result counts at once, except for the first failure of an added check. */
    void tried(Moment now, Optional<String> failure, boolean isSlow) {
        boolean isRepeated = repeatsFirstFailure && failure.isPresent();
        repeatsFirstFailure = false;
        if (isRepeated) {
            return;
        }
        firstPassAt = passes == 0 ? now : firstPassAt;
        passes = failure.isEmpty() ? Math.min(check.rise(), passes + 1) : 0;
        boolean wasFailing = isFailing();
        repeats = failure.equals(last) ? Math.min(STABLE_RESULTS, repeats + 1) : 1;
        last = failure;
        wasSlow = isSlow;
        // Each new reason costs a view, so a failed check changes its reason only for one that
        // lasts.
        if (failure.isPresent() && (!tried || passing || repeats == STABLE_RESULTS)) {
            reason = failure.get();
        }
        if (tried && failure.isEmpty() == passing) {
            stableResults = contraryResults > 0 ? 0 : Math.min(STABLE_RESULTS, stableResults + 1);
            contraryResults = 0;
        } else if (!tried || ++contraryResults >= (passing ? check.fall() : check.rise())) {
            passing = failure.isEmpty();
            contraryResults = 0;
            stableResults = STABLE_RESULTS;
        }
        if (!tried || (passing && failure.isEmpty())) {
            lastGoodAt = now;
        }
        if (passing && failure.isEmpty()) {
            passedAt = now;
        }
        if (wasFailing && passing) {
            // One good try shows the recovery of another server.
            Moment shownAt = firstPassAt.plus(check.interval()).plus(RECOVERY_SKEW);
            Duration maxWait = check.failure() == Fitness.UNFIT ? MAX_UNSERVED_WAIT : MAX_DEPRIORITIZED_WAIT;
            recoveredEverywhereAt = Moment.earlier(shownAt, now.plus(maxWait));
        }
        tried = true;
        boolean isChanging = !check.role() && contraryResults > 0 && stableResults == STABLE_RESULTS;
        condition = passing && !isChanging
                ? HealthCondition.FIT
                : conditionOf(
                        passing,
                        isChanging,
                        !passing && isChanging ? "it passes again, but not yet `rise` times in a row" : reason);
    }

    private HealthCondition conditionOf(boolean passesNow, boolean isChanging, String words) {
        return HealthCondition.of(
                passesNow ? Grade.OK : check.grade(),
                passesNow == isChanging ? check.grade() : Grade.OK,
                name + ": " + words);
    }

    /** A check that has just recovered keeps its former grade here. So the end of a shared fault moves nothing. */
    Grade next(Moment now) {
        return passing && recoveredEverywhereAt.isAfter(now) ? check.grade() : condition.next();
    }
}
