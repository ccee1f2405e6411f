package flip.agent.witness;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import flip.agent.hooks.ProgramRunner;
import flip.agent.net.KeyRing;
import flip.membership.protocol.Handoff;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.membership.witness.WitnessAnswer;
import flip.membership.witness.WitnessRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One trial of a store as witness. It uses names of its own, so it decides nothing.
 *
 * <p>Each step blocks, and returns why the store fails it; empty if it passes. Not thread-safe.
 */
public final class StoreTrial {
    /** Races that a store has to decide. One is not enough, because two programs seldom arrive at the same instant. */
    public static final int RACES = 20;

    /** Ends the races at a store that limits its rate, because the running agents may share that limit. */
    private static final int MAX_UNDECIDED_IN_A_ROW = 3;

    private static final Duration RACE_TIMEOUT = WitnessRequest.Claim.TIMEOUT;
    private static final String CONSEQUENCE = "so both servers could get the casting vote";

    private static final String FIRST_VALUE = "trial.1";
    private static final String SECOND_VALUE = "trial.2";
    private static final List<String> VALUES = List.of(FIRST_VALUE, SECOND_VALUE);

    /** Each answer comes in its own future, so the requests need no ids of their own. */
    private static final long REQUEST_ID = 0;

    private static final int RECORD_BYTES = 2000;
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(100);

    private final String name = "flip-trial-%016x".formatted(new SecureRandom().nextLong());
    private final Stopwatch age = Stopwatch.createStarted();
    private final WitnessStore store;
    private final ImmutableList<String> program;
    private final Duration timeout;
    private Duration claimTime = Duration.ZERO;
    private boolean hasNamedTwoWinners;
    private int decidedRaces;
    private String whyUndecided = "";

    /**
     * Begins a trial.
     *
     * @param timeout for all steps together
     */
    public StoreTrial(ProgramRunner programs, Witness.Store witness, Duration timeout) {
        // The record of a trial has no secret, so any key will do.
        store = new WitnessStore(programs, () -> KeyRing.of(name));
        program = witness.program();
        this.timeout = timeout;
    }

    /** Claims one name twice, one claim after the other. The store must keep the first value. */
    public Optional<String> claimTwice() {
        for (String value : VALUES) {
            Duration begin = age.elapsed();
            WitnessAnswer answer = claim(name, value, nextTimeout()).join();
            claimTime = age.elapsed().minus(begin);
            hasNamedTwoWinners |= answer.equals(new WitnessAnswer.Stored(REQUEST_ID, SECOND_VALUE));
            Optional<String> failure = expect(
                    new WitnessAnswer.Stored(REQUEST_ID, FIRST_VALUE),
                    answer,
                    program.get(0) + " does not keep the first claim that it stores, " + CONSEQUENCE);
            if (failure.isPresent()) {
                return failure;
            }
        }
        return Optional.empty();
    }

    /**
     * Lets two simultaneous claims race for each of {@link #RACES} fresh names. A store that first tests whether a name
     * is free, and writes it later, passes {@link #claimTwice}, but tells both claims of a race that they have won.
     *
     * <p>Only that fails this step. A claim without an answer, as after a rate limit or a timeout, proves nothing
     * either way: see {@link #doubt}. Call this step last, so that a rate limit which it sets off cannot fail another
     * one.
     */
    public Optional<String> race() {
        Duration end = Comparators.min(timeout, age.elapsed().plus(RACE_TIMEOUT));
        int undecidedInARow = 0;
        for (int race = 1; decidedRaces < RACES && undecidedInARow < MAX_UNDECIDED_IN_A_ROW; race++) {
            Duration left = end.minus(age.elapsed());
            if (left.compareTo(MIN_TIMEOUT) < 0) {
                whyUndecided = "the time was over";
                break;
            }
            Set<String> winners = new HashSet<>();
            int answers = 0;
            for (WitnessAnswer answer : claimAtOnce(name + "-" + race, left)) {
                if (answer instanceof WitnessAnswer.Stored stored && VALUES.contains(stored.value())) {
                    winners.add(stored.value());
                    answers++;
                } else {
                    whyUndecided = answer instanceof WitnessAnswer.Unknown unknown
                            ? unknown.reason()
                            : program.get(0) + " printed a value that nobody has claimed";
                }
            }
            if (winners.size() > 1) {
                hasNamedTwoWinners = true;
                return Optional.of(program.get(0) + " has accepted both of two simultaneous claims, " + CONSEQUENCE);
            }
            if (answers == VALUES.size()) {
                decidedRaces++;
                undecidedInARow = 0;
            } else {
                undecidedInARow++;
            }
        }
        return Optional.empty();
    }

    /** Returns why {@link #race} has ended before enough races were decided; empty if it has not. */
    public Optional<String> doubt() {
        return decidedRaces == RACES
                ? Optional.empty()
                : Optional.of("only %d of %d races between two claims were decided: %s"
                        .formatted(decidedRaces, RACES, whyUndecided));
    }

    /** Returns whether a step has proved the store unsafe. Any other failure may be gone in a minute. */
    public boolean hasNamedTwoWinners() {
        return hasNamedTwoWinners;
    }

    private List<WitnessAnswer> claimAtOnce(String key, Duration limit) {
        List<CompletableFuture<WitnessAnswer>> started =
                VALUES.stream().map(value -> claim(key, value, limit)).toList();
        return started.stream().map(CompletableFuture::join).toList();
    }

    private CompletableFuture<WitnessAnswer> claim(String key, String value, Duration limit) {
        return store.claim(new WitnessRequest.Claim(REQUEST_ID, limit, program, key, value));
    }

    /** Time of the second claim. That one makes the most requests, and this JVM is warm by then. */
    public Duration claimTime() {
        return claimTime;
    }

    /** Reads the claim back. It follows {@link #claimTwice}. */
    public Optional<String> readClaim() {
        return expect(new WitnessAnswer.Stored(REQUEST_ID, FIRST_VALUE), get(name), "it does not print what is stored")
                .map(why -> "the form `get NAME` fails: " + why);
    }

    /** Stores a handoff record, and reads it back. */
    public Optional<String> storeAndReadRecord() {
        // Random bytes, so that the record has several lines, as a real one may.
        byte[] filler = new byte[RECORD_BYTES];
        new SecureRandom().nextBytes(filler);
        Handoff record = new Handoff(View.NONE, HexFormat.of().formatHex(filler));
        String recordName = name + "-handoff";
        WitnessAnswer written = store.put(
                        new WitnessRequest.Put(REQUEST_ID, nextTimeout(), program, recordName, record))
                .join();
        return expect(
                new WitnessAnswer.Found(REQUEST_ID, record),
                written instanceof WitnessAnswer.Written ? get(recordName) : written,
                "`get` does not print what `put` was given");
    }

    private WitnessAnswer get(String key) {
        return store.get(new WitnessRequest.Get(REQUEST_ID, nextTimeout(), program, key))
                .join();
    }

    private Duration nextTimeout() {
        Duration left = timeout.minusSeconds(age.elapsed().toSeconds());
        return Comparators.min(Comparators.max(left, MIN_TIMEOUT), WitnessRequest.Claim.TIMEOUT);
    }

    private static Optional<String> expect(WitnessAnswer expected, WitnessAnswer actual, String mismatch) {
        if (actual instanceof WitnessAnswer.Unknown unknown) {
            return Optional.of(unknown.reason());
        }
        return actual.equals(expected) ? Optional.empty() : Optional.of(mismatch);
    }
}
