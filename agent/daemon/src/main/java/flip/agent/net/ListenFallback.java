package flip.agent.net;

import flip.membership.protocol.Roster;
import flip.membership.protocol.Server;
import java.time.Duration;
import java.util.Optional;

/**
 * Another address or port for a server that hears nobody at its agreed one. A firewall may block a new port, so that
 * the server never hears that the change was undone. Or the server has missed a change. It then listens at the two in
 * turn, until it hears a server at the agreed one. Times are by {@link System#nanoTime}. Not thread-safe.
 */
final class ListenFallback {
    /** Silence after which the other place is tried. It spans two heartbeats of the profile {@code wan}. */
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Optional<Roster> newerFile;

    private Optional<Server> agreed = Optional.empty();
    private Optional<Server> other = Optional.empty();
    private boolean isAtOther;
    private long sinceNanos;

    /**
     * Begins at the agreed place.
     *
     * @param newerFile servers of the own file, if that has a higher version than the one in force here
     */
    ListenFallback(Optional<Roster> newerFile, long nowNanos) {
        this.newerFile = newerFile;
        sinceNanos = nowNanos;
    }

    /** Takes this server as the configuration in force has it, and returns where to listen now. */
    Server select(Server inForce, long nowNanos) {
        if (agreed.isEmpty()) {
            other = newerFile.flatMap(it -> it.find(inForce.id()));
        } else if (!isAtSamePlace(agreed.get(), inForce)) {
            other = agreed;
            isAtOther = false;
            sinceNanos = nowNanos;
        }
        agreed = Optional.of(inForce);
        other = other.filter(it -> !isAtSamePlace(it, inForce));
        if (isDue(nowNanos)) {
            isAtOther = !isAtOther;
            sinceNanos = nowNanos;
        }
        return other.filter(it -> isAtOther).orElse(inForce);
    }

    /** Returns whether {@link #select} would change the place. */
    boolean isDue(long nowNanos) {
        return other.isPresent() && nowNanos - sinceNanos >= TIMEOUT.toNanos();
    }

    /** Notes a message of a server. */
    void heard(long nowNanos) {
        sinceNanos = nowNanos;
        if (!isAtOther) {
            other = Optional.empty();
        }
    }

    private static boolean isAtSamePlace(Server one, Server two) {
        return one.port() == two.port() && one.hosts().equals(two.hosts());
    }
}
