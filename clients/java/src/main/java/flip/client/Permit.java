package flip.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The pings of one connection, and the permit that they have earned. Not thread-safe. */
final class Permit {
    private static final Duration LENGTH = Duration.ofSeconds(1);
    private static final Duration PING_PERIOD = Duration.ofMillis(250);

    /** A longer gap between two pings means that this process was paused. */
    private static final Duration MAX_PING_GAP = PING_PERIOD.multipliedBy(2);

    /** The agent reads lines at a limited rate. More requests ahead of a ping could cost the permit. */
    static final int MAX_REQUESTS_IN_FLIGHT = 64;

    /** Two seconds of pings. */
    private static final int MAX_UNANSWERED_PINGS = 8;

    private record Ping(long number, Timestamp sentAt, long requestsBefore) {}

    private final Deque<Ping> unanswered = new ArrayDeque<>();
    private @Nullable Ping last;
    private @Nullable Ping permitted;

    /** The first ping after a pause, until a valid permit comes. */
    private @Nullable Ping afterPause;

    private long requestsSent;
    private long requestsRead;

    Duration untilNextPing(Timestamp now) {
        // Only the answer to a ping shows that the agent has read the requests before it.
        return last == null || (!hasRoomForRequest() && last.requestsBefore < requestsSent)
                ? Duration.ZERO
                : last.sentAt.remaining(PING_PERIOD, now);
    }

    /** Records a ping that is about to be sent, and returns its number. */
    long ping(Timestamp now) {
        Ping ping = new Ping(last == null ? 1 : last.number + 1, now, requestsSent);
        if (afterPause == null && last != null && last.sentAt.hasElapsed(MAX_PING_GAP, now)) {
            afterPause = ping;
        }
        if (isAgentSilent()) {
            unanswered.remove();
        }
        unanswered.add(ping);
        last = ping;
        return ping.number;
    }

    /** Records the answer to a ping. Earlier pings will get none. */
    void answered(long number, boolean granted, Timestamp now) {
        while (!unanswered.isEmpty() && unanswered.element().number <= number) {
            Ping ping = unanswered.remove();
            requestsRead = ping.requestsBefore;
            if (granted && ping.number == number && !ping.sentAt.hasElapsed(LENGTH, now)) {
                permitted = ping;
                if (afterPause != null && afterPause.number <= number) {
                    afterPause = null;
                }
            }
        }
    }

    /** E1: a permit counts from the sending of its ping, so one that lay in a buffer selects nobody. */
    Duration remaining(Timestamp now) {
        return permitted == null ? Duration.ZERO : permitted.sentAt.remaining(LENGTH, now);
    }

    /** Returns the time until a loss must be announced. After a pause, one more ping gets its chance. */
    Duration untilLoss(Timestamp now) {
        Duration remaining = remaining(now);
        return remaining.isZero() && afterPause != null ? afterPause.sentAt.remaining(PING_PERIOD, now) : remaining;
    }

    boolean isAgentSilent() {
        return unanswered.size() >= MAX_UNANSWERED_PINGS;
    }

    boolean hasRoomForRequest() {
        return requestsSent - requestsRead < MAX_REQUESTS_IN_FLIGHT;
    }

    void requestSent() {
        requestsSent++;
    }
}
