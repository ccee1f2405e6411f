package flip.agent.host;

import com.google.common.collect.ImmutableSet;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.os.IpAddress;
import flip.agent.os.Threads;
import flip.membership.protocol.ConfigVersion;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.reconciler.ServedAddresses;
import flip.systems.reconciler.ServedAddresses.Evidence;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks whether another machine has an address before its first {@code alive} (RFC 5227, section 2.1), as
 * {@link ServedAddresses} decides. Only on the event loop.
 */
public final class DuplicateAddressDetector {
    /** Java repeats the ping after each second, so one lost packet does not hide a machine. */
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);

    /** Up to this many addresses are looked up at each {@link #refresh}. */
    private static final int FEW_ADDRESSES = 100;

    /** Pause between two looks, for each further address. Thousands would otherwise take the time of their start. */
    private static final Duration PAUSE_PER_ADDRESS = Duration.ofNanos(100_000);

    private static final Logger log = LoggerFactory.getLogger(DuplicateAddressDetector.class);

    private final AddressWatch watch;
    private final ServedAddresses served;
    private final LongSupplier clusterId;
    private final UnaryOperator<Set<DatumName>> held;
    private Map<String, SystemSpec> systems = Map.of();
    private Optional<ConfigVersion> file = Optional.empty();
    private ImmutableSet<DatumName> addresses = ImmutableSet.of();
    private long nextRefreshNanos = System.nanoTime();

    /**
     * Makes a detector, which probes nothing until a cluster spec is in force.
     *
     * @param held selects the data that a server holds
     */
    public DuplicateAddressDetector(
            AddressWatch watch, ServedAddresses served, LongSupplier clusterId, UnaryOperator<Set<DatumName>> held) {
        this.watch = watch;
        this.served = served;
        this.clusterId = clusterId;
        this.held = held;
    }

    /** Takes the cluster spec that is in force now. */
    public void use(ClusterSpec inForce) {
        // A drain is a new revision with the same addresses.
        if (!file.equals(Optional.of(inForce.configuration().file()))) {
            file = Optional.of(inForce.configuration().file());
            addresses = WatchedAddresses.yielding(inForce);
        }
        served.use(inForce.configuration(), addresses);
        systems = inForce.systems();
    }

    /** Makes the next {@link #refresh} look, however many addresses there are. */
    public void endPause() {
        nextRefreshNanos = System.nanoTime();
    }

    /** Stops probing the addresses that a server holds by now. */
    public void refresh() {
        long now = System.nanoTime();
        if (!systems.isEmpty() && now - nextRefreshNanos >= 0) {
            served.refresh(clusterId.getAsLong(), held);
            nextRefreshNanos = now + (served.countUnseen() - FEW_ADDRESSES) * PAUSE_PER_ADDRESS.toNanos();
        }
    }

    /**
     * Asks who has the address of a run. Returns false if nobody has to be asked.
     *
     * @param answer gets the hardware address of another machine that has it, if there is one, on any thread
     */
    public boolean probe(Run run, Consumer<Optional<String>> answer) {
        SystemSpec spec = systems.get(run.system());
        if (run.verb() != Verb.ALIVE || spec == null || spec.isLaterStep(run.step())) {
            return false;
        }
        Evidence needed = served.evidenceFor(clusterId.getAsLong(), new DatumName(run.system(), run.datum()));
        if (needed == Evidence.NONE) {
            return false;
        }
        watch.probe(run.system(), run.datum(), run.configJson(), hardware -> {
            if (hardware.isPresent() && needed == Evidence.ARP_AND_PING) {
                Threads.reportIfFails(Threads.supplyAsync(() -> hardware.filter(it -> !isCached(run.datum(), it)))
                        .exceptionally(noThread -> hardware)
                        .thenAccept(answer));
            } else {
                answer.accept(hardware);
            }
        });
        return true;
    }

    /** Returns whether a ping was sent, and nobody answered it. */
    private static boolean isCached(String datum, String hardware) {
        InetAddress address = IpAddress.ofDatum(datum).orElseThrow().inetAddress();
        try {
            // A ping to a link-local address may leave by the wrong interface.
            if (address.isLinkLocalAddress() || address.isReachable((int) PING_TIMEOUT.toMillis())) {
                return false;
            }
        } catch (IOException unsent) {
            return false;
        }
        log.info(
                "{} is taken although {} answers for it: this cluster has served the address before, and it answers no"
                        + " ping, so the answer probably comes from the cache of a switch",
                datum,
                hardware);
        return true;
    }

    /** Returns the reason for not acquiring an address that the machine with this hardware address has. */
    public static String refusal(String hardware) {
        return "another machine has this address: " + hardware + "; correct the address, or remove it there";
    }
}
