package flip.systems.health;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.ServerId;
import java.time.Duration;

/**
 * Result of one round of probes on the interface of an address.
 *
 * @param interfaceName name on this host
 * @param segment number by which all servers know the network behind it
 * @param systems those with an address there that this server may get
 * @param sent whether the kernel took the probe of this server
 * @param heard servers whose probes arrived there
 * @param complete false if so much has arrived that probes may have been dropped
 */
public record LinkProbe(
        String interfaceName,
        long segment,
        ImmutableSortedSet<String> systems,
        boolean sent,
        ImmutableSortedSet<ServerId> heard,
        boolean complete) {
    /** Time between two rounds. */
    public static final Duration PERIOD = Duration.ofMillis(200);
}
