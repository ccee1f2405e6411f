package flip.agent.helper.driver;

import flip.agent.helper.io.DriverLock;
import flip.agent.helper.io.Log;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NetlinkNftables;
import flip.agent.kernel.Nftables;
import flip.agent.kernel.Nftables.DeleteTable;
import flip.agent.kernel.Nftables.Table;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a driver does with nftables: the {@link KernelLease} and the {@link LeavingTable}. On a host that
 * lacks one of them, its methods do nothing. A method that declares no exception logs its failures. Not thread-safe.
 *
 * <p>A firewall may begin or cease to drop the renewals at any time, so {@link #check} keeps finding out whether this
 * host has kernel leases. A missed frame only starts a {@link RenewalTrial}, because a busy host misses some, too.
 */
public final class PacketFilter implements AutoCloseable {
    /** No host has these addresses: see RFC 1122 §3.2.1.3 and RFC 6666. */
    private static final List<String> WARM_UP_ADDRESSES = List.of("0.0.0.1", "100::1");

    /** No interface has this index. */
    private static final int WARM_UP_INDEX = 0;

    /** Short enough for the next check to take the result of an {@code nft} that has gone on in the background. */
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(2);

    private final Kernel kernel;
    private final Log log;
    private final String tag;
    private final NetlinkNftables nftables;
    private final NftRunner nft;
    private final LeavingTable leaving;
    private final RenewalPackets renewals;
    private final KernelLease lease;
    private final RenewalTrial trial;

    private boolean hasNftables;
    private boolean prepared;

    /** The last generation of the host's rules that {@link #hasChanged} has seen. */
    private long seenGeneration = Nftables.NO_GENERATION;

    private @Nullable String whyNoLeases;

    /** Never, on a host that cannot have the rules. */
    private Moment checkDue = Moment.FOREVER;

    /**
     * Why a system got no kernel lease.
     *
     * @param expired whether the only reason is that its lease is over, or nearly
     */
    public record Refusal(String reason, boolean expired) {}

    private PacketFilter(Kernel kernel, Log log, DriverLock lock) {
        this.kernel = kernel;
        this.log = log;
        tag = lock.tag();
        nftables = new NetlinkNftables(kernel);
        nft = new NftRunner(kernel, lock.fd());
        leaving = new LeavingTable(nftables, nft, tag);
        renewals = new RenewalPackets(kernel, nftables);
        lease = new KernelLease(nftables, leaving::createWith, renewals, kernel::now, log, tag);
        trial = new RenewalTrial(nftables, new NftRunner(kernel, lock.fd()), renewals, tag);
    }

    /**
     * Asks whether the kernel has nftables. Changes nothing, and starts no process.
     *
     * @throws IOException if the kernel cannot tell now. A passing shortage must not leave a driver without kernel
     *     leases for as long as it runs.
     */
    public static PacketFilter open(Kernel kernel, Log log, DriverLock lock) throws IOException {
        PacketFilter filter = new PacketFilter(kernel, log, lock);
        try {
            filter.nftables.tables(); // The socket alone also opens without nf_tables.
            filter.hasNftables = true;
        } catch (IOException e) {
            filter.close();
            if (!(e instanceof ErrnoException refusal) || refusal.isTransient()) {
                throw e;
            }
            filter.whyNoLeases = refusal.errno() == ErrnoException.EPERM
                    ? "run the agent as root or give it CAP_NET_ADMIN"
                    : "this kernel has no nftables: " + e.getMessage();
        }
        return filter;
    }

    /** Returns the script for {@code nft} that makes the empty tables of kernel leases, under this name. */
    public static String leaseRules(String name) {
        return LeaseRules.script(name, 1);
    }

    /**
     * Returns the addresses that a former driver with this lock had under a kernel lease. Changes nothing, and starts
     * no process.
     */
    public Set<AddressKey> leftovers() throws IOException {
        if (!hasNftables) {
            return Set.of();
        }
        Set<AddressKey> keys = lease.readGuarded();
        keys.removeIf(key -> key.index() == WARM_UP_INDEX);
        return keys;
    }

    /**
     * Replaces the tables of a former driver by empty ones, and so finds out what this host can do.
     *
     * @param keepGuarding whether some {@link #leftovers} are still on the host. Then they stay guarded, without a
     *     lease.
     */
    public void prepare(boolean keepGuarding) throws IOException {
        if (!hasNftables) {
            return;
        }
        if (keepGuarding) {
            lease.inherit(leftovers());
        }
        prepared = true;
        checkDue = kernel.now().plus(CHECK_PERIOD);
        try {
            for (Table table : nftables.tables()) {
                if (table.name().startsWith(tag + "_") && !(keepGuarding && lease.owns(table))) {
                    nftables.commit(List.of(new DeleteTable(table)));
                }
            }
            lease.rebuild(Nft.START_TIMEOUT);
            renewals.tryOut(lease.tables());
            warmUp();
        } catch (NftRunner.UnsupportedException e) {
            whyNoLeases = e.getMessage();
            if (lease.isBuilt()) {
                lease.tryGiveUp(); // Only the frames have failed, and they may still be on their way.
            } else {
                checkDue = Moment.FOREVER;
            }
            prepareOnlyTheDrop();
        } catch (IOException e) {
            // A busy host keeps the protection: each `alive` tries again, or fails.
            log.warn("the trial of a kernel lease failed: " + e.getMessage());
        }
    }

    boolean hasNftables() {
        return hasNftables;
    }

    private void prepareOnlyTheDrop() {
        try {
            leaving.createWith("", Nft.TIMEOUT);
        } catch (IOException e) {
            log.warn("clients can connect to an address while it is being released: " + e.getMessage());
        }
    }

    /** Runs the code of a takeover and a release, so that the first real ones are fast. */
    private void warmUp() throws IOException {
        Map<AddressKey, String> systems = new HashMap<>();
        for (String address : WARM_UP_ADDRESSES) {
            systems.put(new AddressKey(WARM_UP_INDEX, InetAddress.getByName(address)), tag);
        }
        Refusal refusal = renew(Map.of(tag, kernel.now().plus(Duration.ofMinutes(1))), systems)
                .get(tag);
        clearCopies(systems.keySet());
        dropIncoming(systems.keySet());
        liftDrop();
        unguard(systems.keySet());
        if (refusal != null) {
            throw new IOException(refusal.reason());
        }
    }

    /** Returns whether this host has kernel leases, or will have them as soon as the renewals arrive. */
    boolean mayHaveLeases() {
        return whyNoLeases == null || checkDue.isBefore(Moment.FOREVER);
    }

    /** Returns the moment at which {@link #check} is due. */
    Moment checkDue() {
        return checkDue;
    }

    /**
     * Gives up the kernel leases if their renewals are dropped, and takes them up again when that has ended.
     *
     * @param wanted supplies the held addresses that should have a kernel lease, each with its system
     */
    void check(Map<String, Moment> leaseEnds, Supplier<Map<AddressKey, String>> wanted) {
        try {
            if (whyNoLeases == null) {
                giveUpIfDropped();
            } else if (trial.runRound() == RenewalTrial.Outcome.PASSED) {
                trial.end();
                resume(leaseEnds, wanted.get());
            }
        } catch (IOException e) {
            log.warn("the check of kernel leases will be repeated: " + e.getMessage());
        }
        boolean isInDoubt = whyNoLeases == null && lease.obstacle().isPresent();
        checkDue = kernel.now().plus(isInDoubt ? RenewalTrial.ROUND_DELAY : CHECK_PERIOD);
    }

    private void giveUpIfDropped() throws IOException {
        Optional<String> obstacle = lease.obstacle();
        RenewalTrial.Outcome outcome = obstacle.isEmpty() ? RenewalTrial.Outcome.PASSED : trial.runRound();
        if (outcome == RenewalTrial.Outcome.PASSED) {
            trial.end();
            lease.dismissObstacle();
            if (obstacle.isEmpty()) {
                lease.probeIfIdle();
            }
        } else if (outcome == RenewalTrial.Outcome.FAILED && lease.tryGiveUp()) {
            whyNoLeases = obstacle.orElseThrow();
            assumeChanged(); // What is left of the tables must not silence the held addresses.
        }
    }

    /** The agent counts on a kernel lease for every address once it hears of them, so this guards all or none. */
    private void resume(Map<String, Moment> leaseEnds, Map<AddressKey, String> wanted) throws IOException {
        lease.probeIfIdle();
        if (lease.renew(leaseEnds, wanted).isEmpty()) {
            whyNoLeases = null;
        } else {
            assumeChanged();
            lease.unguard(wanted.keySet());
        }
    }

    /** Returns why this host has no kernel leases, if so. Valid after {@link #prepare}, and until {@link #check}. */
    public Optional<String> whyNoLeases() {
        return Optional.ofNullable(whyNoLeases);
    }

    /**
     * Guards more addresses, and renews the leases of all guarded ones. Returns only the systems that got no lease. A
     * new address must be passed to {@link #unguard} later, even if its system was refused.
     *
     * @param leaseEnds the end of the lease for each system; a missing one counts as ended
     */
    public Map<String, Refusal> renew(Map<String, Moment> leaseEnds, Map<AddressKey, String> systemOfNewAddresses) {
        if (whyNoLeases != null) {
            return Map.of();
        }
        Map<String, Refusal> refusals = lease.renew(leaseEnds, systemOfNewAddresses);
        if (lease.obstacle().isPresent()) {
            checkDue = Moment.earlier(checkDue, kernel.now().plus(RenewalTrial.ROUND_DELAY));
        }
        return refusals;
    }

    /** Returns whether the kernel guards addresses by tables that this driver can neither renew nor replace. */
    boolean isStuck() {
        try {
            return !lease.isBuilt() && !lease.readGuarded().isEmpty();
        } catch (IOException e) {
            return true;
        }
    }

    /** Returns the moment at which {@link #regroup} is due. */
    Moment regroupDue() {
        return lease.regroupDue();
    }

    /** See {@link KernelLease#regroup}. */
    void regroup() {
        try {
            lease.regroup();
        } catch (IOException e) {
            warnOfRebuild(e);
        }
    }

    /** Returns whether anybody may have committed a transaction since the last call. */
    boolean hasChanged() {
        long before = seenGeneration;
        try {
            seenGeneration = hasNftables ? nftables.generation() : before;
            return seenGeneration != before;
        } catch (IOException e) {
            return true;
        }
    }

    /** Makes the next {@link #hasChanged} return true, so that work which has failed is repeated. */
    void assumeChanged() {
        seenGeneration = Nftables.NO_GENERATION;
    }

    /** Frees held addresses from tables that a firewall tool has restored, and returns the tables that it has seen. */
    public List<Nftables.Table> clearCopies(Collection<AddressKey> keys) {
        try {
            // Saved tables also load on a host that has no kernel leases because the renewals do not arrive.
            if (hasNftables && !keys.isEmpty()) {
                return lease.clearCopies(keys);
            }
        } catch (IOException e) {
            assumeChanged();
            log.warn("cannot look for restored tables: " + e.getMessage());
        }
        return List.of();
    }

    /** Returns whether an address is under a kernel lease. */
    boolean isGuarded(AddressKey key) {
        return lease.isGuarded(key);
    }

    /**
     * Keeps removed addresses silent, whatever lease their systems get. {@link #renew} or {@link #unguard} ends that.
     */
    void silence(Collection<AddressKey> keys) {
        try {
            lease.silence(keys);
        } catch (IOException e) {
            warnOfRebuild(e);
        }
    }

    /** Stops guarding addresses that are no longer on the host. Ignores unguarded ones. */
    public void unguard(Collection<AddressKey> keys) {
        try {
            lease.unguard(keys);
        } catch (IOException e) {
            warnOfRebuild(e);
        }
    }

    private void warnOfRebuild(IOException cause) {
        log.warn("the tables of kernel leases will be rebuilt: " + cause.getMessage());
    }

    /** Drops incoming packets for addresses that are about to be removed, for 2 s at most. */
    public void dropIncoming(Collection<AddressKey> keys) {
        try {
            leaving.drop(LeaseTables.addresses(keys));
        } catch (IOException e) {
            log.warn("cannot drop the packets for a leaving address: " + e.getMessage());
        }
    }

    /** Ends all drops of {@link #dropIncoming}. */
    public void liftDrop() {
        try {
            leaving.lift();
        } catch (IOException e) {
            log.warn("cannot reset the table for leaving addresses: " + e.getMessage());
        }
    }

    /** Deletes the tables, except those that still guard an address. Without {@link #prepare}, it deletes none. */
    @Override
    public void close() {
        try (nftables;
                renewals) {
            if (prepared) {
                prepared = false;
                nft.abandon();
                leaving.delete();
                lease.deleteIfIdle();
                trial.end();
            }
        } catch (IOException e) {
            log.warn("cannot delete the tables " + tag + "_*: " + e.getMessage());
        }
    }
}
