package flip.agent.http;

import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts requests with a wrong token, and logs some of them. Thread-safe. */
final class WrongTokens {
    /** Anybody who reaches the port could fill the log. */
    static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(WrongTokens.class);

    private final RateLimit warnings = new RateLimit(LOG_INTERVAL, 1);
    private final LongSupplier nanoTime;
    private long count;

    WrongTokens(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized void add(String address) {
        count++;
        if (warnings.tryAcquire(new Moment(nanoTime.getAsLong()))) {
            log.warn("an HTTP request from {} has a wrong token; {} since the agent's start", address, count);
        }
    }

    synchronized long count() {
        return count;
    }
}
