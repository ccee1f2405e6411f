package flip.agent.host;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import flip.agent.config.value.WatchedAddresses;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Probes a new address before its first {@code alive} (RFC 5227, section 2.1). A mistyped address may belong to another
 * machine. An address that a server has held is never probed, because its next owner must not wait. Only on the event
 * loop.
 */
public final class DuplicateAddressDetector {
    private final AddressWatch watch;
    private final UnaryOperator<Set<DatumName>> held;
    private final Set<DatumName> neverHeld = new TreeSet<>();

    private ImmutableSet<DatumName> configured = ImmutableSet.of();
    private Map<String, SystemSpec> systems = Map.of();

    /**
     * Makes a detector, which probes nothing until a cluster spec is in force.
     *
     * @param held selects the data that a server holds
     */
    public DuplicateAddressDetector(AddressWatch watch, UnaryOperator<Set<DatumName>> held) {
        this.watch = watch;
        this.held = held;
    }

    /** Takes the cluster spec that is in force now. */
    public void use(ClusterSpec inForce) {
        ImmutableSet<DatumName> all = WatchedAddresses.yielding(inForce);
        neverHeld.retainAll(all);
        neverHeld.addAll(Sets.difference(all, configured));
        configured = all;
        systems = inForce.systems();
    }

    /** Stops probing the addresses that a server holds by now. */
    public void refresh() {
        if (!neverHeld.isEmpty()) {
            neverHeld.removeAll(held.apply(neverHeld));
        }
    }

    /**
     * Asks who has the address of a run. Returns false if nobody has to be asked.
     *
     * @param answer gets the hardware address of another machine that has it, if there is one
     */
    public boolean probe(Run run, Consumer<Optional<String>> answer) {
        SystemSpec spec = systems.get(run.system());
        if (run.verb() != Verb.ALIVE
                || spec == null
                || spec.isLaterStep(run.step())
                || !neverHeld.contains(new DatumName(run.system(), run.datum()))) {
            return false;
        }

        watch.probe(run.system(), run.datum(), run.configJson(), answer);
        return true;
    }

    /** Returns the reason for not acquiring an address that the machine with this hardware address has. */
    public static String refusal(String hardware) {
        return "another machine has this address: " + hardware + "; correct the address, or remove it there";
    }
}
