package flip.systems.health;

import java.time.Duration;
import java.util.Optional;

/**
 * Request to ask a router by ARP or NDP whether it is there.
 *
 * @param interfaceName name on this host
 * @param router IP address to ask for; empty to try the next hops of the routes through that interface
 */
public record RouterQuery(String interfaceName, Optional<String> router) {
    /** Time for which a router may stay silent. It ends before the next query is due. */
    public static final Duration TIMEOUT = Duration.ofMillis(240);
}
