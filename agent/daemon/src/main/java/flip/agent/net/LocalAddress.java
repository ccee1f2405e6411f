package flip.agent.net;

import com.google.common.base.Suppliers;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Address at which the others reach this agent. The host may lose it. Thread-safe. */
final class LocalAddress {
    /**
     * Time for which the result is cached. A check may list all addresses, which is slow with thousands of them. Each
     * failed send needs the result, and an attacker can make sends fail with a recorded ping from port 0.
     */
    private static final Duration CACHE_TTL = Duration.ofSeconds(1);

    private final InetAddress address;
    private final Supplier<Boolean> isHere;

    LocalAddress(InetAddress address, Predicate<InetAddress> isOfThisHost) {
        this.address = address;
        isHere = Suppliers.memoizeWithExpiration(() -> isOfThisHost.test(address), CACHE_TTL);
    }

    /** Reason why no server can reach this one any more; empty while the host has the address. */
    Optional<String> problem() {
        return isHere.get()
                ? Optional.empty()
                : Optional.of(address.getHostAddress()
                        + " is not an address of this host, so no server reaches this agent there");
    }
}
