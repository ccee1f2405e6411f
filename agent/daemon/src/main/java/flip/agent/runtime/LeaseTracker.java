package flip.agent.runtime;

import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.function.Supplier;

/** Tells other threads how much is left of the node's lease. */
final class LeaseTracker {
    private final AgentClock clock;
    private final Supplier<Moment> leaseUntil;
    private volatile Supplier<Duration> left = () -> Duration.ZERO;

    private Moment until = Moment.NEVER;

    LeaseTracker(AgentClock clock, Supplier<Moment> leaseUntil) {
        this.clock = clock;
        this.leaseUntil = leaseUntil;
    }

    /** Reads the lease anew. Only on the event loop. */
    void refresh() {
        until = leaseUntil.get();
        left = clock.left(until);
    }

    /** End of the lease as of the last {@link #refresh}. Only on the event loop. */
    Moment until() {
        return until;
    }

    /** Time left as of the last {@link #refresh}; not positive without a lease. Any thread may call this. */
    Duration remaining() {
        return left.get();
    }
}
