package flip.agent.cli.elect;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.client.Election;
import flip.client.Leader;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Decides when a candidate gives up.
 *
 * @param waitTime how long it waits behind another leader
 * @param answerTimeout how long it waits for any leader to be named, if that is longer
 */
record WaitLimit(Duration waitTime, Duration answerTimeout) {
    private static final Duration POLL_PERIOD = Duration.ofMillis(50);

    /** A leader is named just before it is selected, and ids need not be unique. Only its token tells it apart. */
    static final Duration SELECTION_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Waits for the outcome of an election.
     *
     * @param token completes when this candidate leads, or with nothing after a signal
     * @return true if another candidate leads; otherwise {@code token} is done
     * @throws CliException if no leader is named in time
     */
    boolean losesToAnother(Election election, CompletableFuture<OptionalLong> token)
            throws CliException, InterruptedException {
        long start = System.nanoTime();
        for (Duration pause = waitTime; !completesWithin(token, pause); pause = POLL_PERIOD) {
            String reason = "nobody was elected";
            try {
                Optional<Leader> named = election.awaitLeader(Duration.ZERO);
                if (named.isPresent()) {
                    return isAnother(named.get(), token);
                }
            } catch (TimeoutException e) {
                reason = String.valueOf(e.getMessage());
            }
            if (System.nanoTime() - start >= answerTimeout.toNanos()) {
                throw new CliException(ExitCode.UNAVAILABLE, "the command was not run: " + reason);
            }
        }
        return false;
    }

    /** Waits for a future, and returns whether it is done. */
    static boolean completesWithin(CompletableFuture<?> future, Duration timeout) {
        return future.thenApply(result -> true)
                .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    private static boolean isAnother(Leader named, CompletableFuture<OptionalLong> token) {
        return !completesWithin(token, SELECTION_TIMEOUT)
                || token.join().stream().anyMatch(own -> own != named.token());
    }
}
