package flip.systems.reconciler;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Witness;
import flip.systems.catalog.DatumName;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Knows which addresses the cluster has served, and decides from that how a server makes sure that no other machine has
 * an address before it takes it.
 *
 * <p>A new address may be mistyped, so any answer to ARP or NDP keeps flip from taking it. But some switches answer
 * from a cache, in the name of a former owner that has lost its power. A server therefore remembers the served
 * addresses across a restart, and for those believes the answer only if the address also answers a ping, which no cache
 * does. The ping still finds an address that an administrator has added by hand while flip was not running.
 *
 * <p>Between the servers, the leases prevent a second owner (I3), and this question is only a further safeguard. So the
 * memory counts only where the leases are enough, and the address cannot have become a new one unnoticed:
 *
 * <ul>
 *   <li>Not with the gateway as witness, which can give both servers a lease.
 *   <li>Not in another cluster. {@code flip recover} forms one, while a server of the former one may still serve.
 *   <li>Not after a revision that this server has missed, which may have removed the address before another one added
 *       it again.
 * </ul>
 */
public final class ServedAddresses {
    /** What shows that another machine has an address. */
    public enum Evidence {
        /** No check is made, because a failover must not wait for one. */
        NONE,
        /** An answer to ARP or NDP. */
        ARP,
        /** An answer to ARP or NDP, together with one to a ping. */
        ARP_AND_PING
    }

    /**
     * What a server keeps across a restart.
     *
     * @param revision of the configuration that was active
     */
    public record Memory(long clusterId, long revision, ImmutableSortedSet<DatumName> served) {
        public static final Memory EMPTY = new Memory(0, 0, ImmutableSortedSet.of());
    }

    /** Addresses that this agent has not seen on any server since its start. */
    private final Set<DatumName> unseen = new TreeSet<>();

    private ImmutableSet<DatumName> configured = ImmutableSet.of();
    private boolean leasesAreExclusive;
    private Memory memory;

    /** Begins with what the previous agent on this server has stored. */
    public ServedAddresses(Memory stored) {
        memory = stored;
    }

    /**
     * Takes the active configuration.
     *
     * @param addresses those of its addresses for which this check is made at all
     */
    public void use(ClusterConfig active, ImmutableSet<DatumName> addresses) {
        unseen.retainAll(addresses);
        unseen.addAll(Sets.difference(addresses, configured));
        configured = addresses;
        leasesAreExclusive = !(active.witness() instanceof Witness.Gateway);
        boolean missedNone = active.version() == memory.revision() || active.version() == memory.revision() + 1;
        Set<DatumName> kept = missedNone ? Sets.intersection(memory.served(), addresses) : ImmutableSet.of();
        memory = remembering(memory.clusterId(), active.version(), kept);
    }

    /**
     * Takes what the servers hold now.
     *
     * @param held selects the addresses that a server holds
     */
    public void refresh(long clusterId, UnaryOperator<Set<DatumName>> held) {
        boolean sawMore = !unseen.isEmpty() && unseen.removeAll(held.apply(unseen));
        if (clusterId != memory.clusterId()) {
            memory = remembering(clusterId, memory.revision(), ImmutableSet.of());
        } else if (sawMore) {
            memory = remembering(clusterId, memory.revision(), memory.served());
        }
    }

    private Memory remembering(long clusterId, long revision, Set<DatumName> earlier) {
        return new Memory(
                clusterId,
                revision,
                ImmutableSortedSet.copyOf(Sets.union(earlier, Sets.difference(configured, unseen))));
    }

    /** Returns what must keep this server from taking an address for the cluster with this id. */
    public Evidence evidenceFor(long clusterId, DatumName address) {
        if (!unseen.contains(address)) {
            return Evidence.NONE;
        }
        return leasesAreExclusive
                        && clusterId == memory.clusterId()
                        && memory.served().contains(address)
                ? Evidence.ARP_AND_PING
                : Evidence.ARP;
    }

    /** Returns how many addresses {@link #refresh} has to look up. */
    public int countUnseen() {
        return unseen.size();
    }

    public Memory memory() {
        return memory;
    }
}
