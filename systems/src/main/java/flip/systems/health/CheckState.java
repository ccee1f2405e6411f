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
     * Number of equal results in a row that a check needs before it is reported as changing again. Otherwise a check
     * that fails now and then would cause a new view each time.
     */
    private static final int STABLE_RESULTS = 10;

    /** When a fault that all servers share ends, another server may notice that this much later. */
    private static final Duration RECOVERY_SKEW = Duration.ofSeconds(1);

    /**
     * Longest time for which a recovered server waits for the owner to recover, too, if the failed check keeps the
     * owner from serving.
     */
    private static final Duration MAX_UNSERVED_WAIT = Duration.ofSeconds(2);

    /**
     * Replaces {@link #MAX_UNSERVED_WAIT} if the failed check only deprioritizes the owner. This is as long as
     * keepalived's backup waits. The service may have moved here for good, and clients must not wait for a whole
     * interval of a rare check.
     */
    private static final Duration MAX_DEPRIORITIZED_WAIT = Duration.ofSeconds(3);

    /**
     * Whether a first failure must be repeated before it counts. That gives the other servers time to report that they
     * run this new check, too, so that a check which fails everywhere moves nothing.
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

    /** Returns whether the check fails. Before its first result, it neither passes nor fails. */
    boolean isFailing() {
        return tried && !passing;
    }

    /**
     * Returns whether the service is dead rather than overloaded: the check fails, and its last try failed quickly. A
     * check that was already failing before the moves which led to a {@link HoldDown} did not cause them, and does not
     * count.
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

    /** Moment of the last good try, if this check makes the server unfit, or will if it goes on failing. */
    Optional<Moment> lastServed() {
        boolean hasFailed = isFailing() || contraryResults > 0;
        return hasFailed && check.failure() == Fitness.UNFIT ? Optional.of(lastGoodAt) : Optional.empty();
    }

    /** Moment by which any other server that had the same fault should have reported its recovery, too. */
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
        // Each new reason needs a new view, so a failing check changes its reason only when the new one persists.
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
            // Another server shows its recovery with its first good try, which comes within one interval.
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

    /**
     * Returns the grade that this server is heading for. A check that has just recovered keeps its failed grade here
     * for a while. Otherwise, when a fault of all servers ends, the data would move to whichever server notices that
     * first.
     */
    Grade next(Moment now) {
        return passing && recoveredEverywhereAt.isAfter(now) ? check.grade() : condition.next();
    }
}
