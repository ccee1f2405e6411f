package flip.membership;

import com.google.common.collect.ImmutableList;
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
            implements WitnessRequest {}

    /**
     * Asks the gateway by ARP or NDP.
     *
     * @param checksAddresses whether to ask for the addresses of the cluster, too. Silence then takes the whole timeout
     */
    record Probe(long id, Duration timeout, String gateway, boolean checksAddresses) implements WitnessRequest {}
}
