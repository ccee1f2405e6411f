package flip.agent.runtime;

import flip.membership.protocol.Moment;
import java.time.Duration;
import java.util.function.Supplier;

/** Tells other threads how much is left of the node's lease. */
final class LeaseTracker {
    private final AgentClock clock;
    private final Supplier<Moment> leaseUntil;
    private volatile Supplier<Duration> left = () -> Duration.ZERO;

    LeaseTracker(AgentClock clock, Supplier<Moment> leaseUntil) {
        this.clock = clock;
        this.leaseUntil = leaseUntil;
    }

    /** Reads the lease anew. Only on the event loop. */
    void refresh() {
        left = clock.left(leaseUntil.get());
    }

    /** Time left as of the last {@link #refresh}; not positive without a lease. Any thread may call this. */
    Duration remaining() {
        return left.get();
    }
}
