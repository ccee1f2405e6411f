package flip.agent.health;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import flip.agent.health.RunningCheck.Load;
import flip.systems.event.Event;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The checks of systems that get the results of one {@link RunningCheck}. Thread-safe. */
final class Subscribers {
    /** A check of a system, by {@link flip.systems.catalog.HealthCheck#id}. */
    record Subscriber(String system, long check, boolean isRoleCheck) {}

    private final Consumer<Event> node;
    private ImmutableSet<Subscriber> all = ImmutableSet.of();
    private boolean hasPassed;

    Subscribers(Consumer<Event> node) {
        this.node = node;
    }

    /**
     * Replaces the subscribers. A new subscriber gets a passed try at once, because the next try may be far away. An
     * earlier failure is not repeated, because two failures must be an interval apart.
     */
    synchronized void set(Set<Subscriber> next) {
        if (hasPassed) {
            Sets.difference(next, all).forEach(it -> submit(it, Optional.empty(), Load.NORMAL));
        }
        all = ImmutableSet.copyOf(next);
    }

    synchronized Set<String> systems() {
        return all.stream().map(Subscriber::system).collect(ImmutableSet.toImmutableSet());
    }

    /** Passes the result of a try on. Does not block. */
    synchronized void publish(Optional<String> failure, Load load) {
        hasPassed = failure.isEmpty();
        all.forEach(it -> submit(it, failure, load));
    }

    private void submit(Subscriber subscriber, Optional<String> failure, Load load) {
        // For a role check, every answer counts as it is: Patroni, for one, says "I am a replica" with a 503.
        boolean isSlow = subscriber.isRoleCheck() ? load == Load.TIMED_OUT : load != Load.NORMAL;
        node.accept(new Event.Probed(subscriber.system(), subscriber.check(), failure, isSlow));
    }
}
