package flip.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The pings of one connection, and the last permit that they have earned. Not thread-safe. */
final class Permit {
    private static final Duration PING_PERIOD = Duration.ofMillis(250);

    /** The agent reads lines at a limited rate. More requests ahead of a ping could cost the permit. */
    static final int MAX_REQUESTS_IN_FLIGHT = 64;

    /** Two seconds of pings. */
    private static final int MAX_UNANSWERED_PINGS = 8;

    private record Ping(long number, Timestamp sentAt, long requestsBefore) {}

    private final Deque<Ping> unanswered = new ArrayDeque<>();
    private @Nullable Ping last;
    private @Nullable Timestamp grantedAt;
    private Duration nextPingDelay = PING_PERIOD;
    private long requestsSent;
    private long requestsRead;

    Duration untilNextPing(Timestamp now) {
        // Only the answer to a ping shows that the agent has read the requests before it.
        return last == null || (!hasRoomForRequest() && last.requestsBefore < requestsSent)
                ? Duration.ZERO
                : last.sentAt.remaining(nextPingDelay, now);
    }

    /** Shortens the time from the last ping to the next one. */
    void pingAfter(Duration delay) {
        nextPingDelay = delay;
    }

    /** Records a ping that is about to be sent, and returns its number. */
    long ping(Timestamp now) {
        Ping ping = new Ping(last == null ? 1 : last.number + 1, now, requestsSent);
        nextPingDelay = PING_PERIOD;
        if (isAgentSilent()) {
            unanswered.remove();
        }
        unanswered.add(ping);
        last = ping;
        return ping.number;
    }

    /** Records the answer to a ping. Earlier pings will get none. */
    void answered(long number, boolean granted) {
        while (!unanswered.isEmpty() && unanswered.element().number <= number) {
            Ping ping = unanswered.remove();
            requestsRead = ping.requestsBefore;
            if (granted && ping.number == number) {
                grantedAt = ping.sentAt;
            }
        }
    }

    /** E1: a permit counts from the sending of its ping, so one that lay in a buffer selects nobody. */
    @Nullable
    Timestamp grantedAt() {
        return grantedAt;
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
