package flip.membership;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Timing;
import java.time.Duration;

/** Question to the witness. A {@link WitnessAnswer} with the same id should follow soon after the timeout. */
public sealed interface WitnessRequest {
    /** Number of this request within the process. */
    long id();

    /** Time after which the caller gives up. A claim may still land later. */
    Duration timeout();

    /**
     * Stores the value under the name unless something is there, and asks what is there.
     *
     * @param name lower-case letters, digits and hyphens
     * @param value visible ASCII characters without a blank
     */
    record Claim(long id, Duration timeout, ImmutableList<String> program, String name, String value)
            implements WitnessRequest {
        /** Longest time for a claim. A fresh TLS connection to another continent takes about a second. */
        public static final Duration TIMEOUT = Duration.ofSeconds(5);
    }

    /**
     * Asks the gateway by ARP or NDP.
     *
     * @param checksAddresses whether to ask for the addresses of the cluster, too. Silence then takes the whole timeout
     */
    record Probe(long id, Duration timeout, String gateway, boolean checksAddresses) implements WitnessRequest {
        /** Half of the guard. A claim at L is then answered before the vote at L + g. */
        public static Duration timeoutFor(Timing timing) {
            return timing.guard().dividedBy(2);
        }
    }
}
