package flip.agent.helper.driver;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import flip.agent.helper.driver.PacketFilter.Refusal;
import flip.agent.helper.io.Log;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.Nftables;
import flip.agent.kernel.Nftables.Change;
import flip.agent.kernel.Nftables.DeleteTable;
import flip.agent.kernel.Nftables.Table;
import flip.membership.protocol.Moment;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The kernel leases of one driver: nftables rules that silence an address when its lease expires, even if both the
 * agent and the driver hang or are killed.
 *
 * <p>The rules drop all packets from and to a guarded address, unless it is in one of the {@link LeaseSlots} whose
 * {@link LeaseTimers} are running. If the renewals stop, the kernel ends those by itself, and no process of flip has to
 * be alive for that. A renewal only sets timers, by packets. It commits no transaction, which would be an event of the
 * whole host, and would wait for whoever is loading a firewall.
 *
 * <p>A transaction changes which addresses are in a slot, and may take effect at any later time. So an address is added
 * only after the slot's timers are known to expire within its lease, and they are extended only after each address that
 * must stay silent has been taken out.
 *
 * <p>All systems and interfaces share one pair of {@link LeaseTables}. The pair exists even while it guards nothing, so
 * that a takeover does not have to wait for the {@code nft} command. This class is not thread-safe.
 */
final class KernelLease {
    /** The renewals of many systems may arrive in parts, which is no reason to give them different slots. */
    private static final Duration REGROUP_DELAY = Duration.ofMillis(50);

    private static final Pattern TABLE_OF_ANY_DRIVER = Pattern.compile("flip_[0-9a-f]{8}_leases2?");
    private static final Refusal EXPIRED = new Refusal("the lease has ended", true);

    private final Nftables nftables;
    private final Nft nft;
    private final Renewals renewals;
    private final Supplier<Moment> clock;
    private final Log log;
    private final LeaseSlots slots = new LeaseSlots();

    /** The system of each address that the kernel may be guarding for this driver. */
    private final Map<AddressKey, String> systems = new HashMap<>();

    private final Multiset<String> addressCounts = HashMultiset.create();

    /** Addresses that are guarded without a lease: suspended ones, and those that a former driver could not remove. */
    private final Set<AddressKey> unleased = new HashSet<>();

    /** Silenced addresses that the kernel still has in a slot, whose timers must not run until they are taken out. */
    private final Set<AddressKey> stillInSlots = new HashSet<>();

    private LeaseTables tables;
    private LeaseTables spare;
    private boolean isMakingSpare;

    /** The timers of each slot in {@link #tables}. Empty while those have to be rebuilt. */
    private List<LeaseTimers> timers = List.of();

    /** The tables as this driver made them, and the last generation of the host's rules in which they were so. */
    private List<ByteBuffer> fingerprint = List.of();

    private long intactGeneration = Nftables.NO_GENERATION;
    private Moment regroupDue = Moment.FOREVER;

    /** See {@link #obstacle}. */
    private @Nullable String obstacle;

    /** The tag begins the names of all tables of this driver. */
    KernelLease(Nftables nftables, Nft nft, Renewals renewals, Supplier<Moment> clock, Log log, String tag) {
        this.nftables = nftables;
        this.nft = nft;
        this.renewals = renewals;
        this.clock = clock;
        this.log = log;
        tables = new LeaseTables(tag + "_leases2", 0);
        spare = new LeaseTables(tag + "_leases", 0);
    }

    LeaseTables tables() {
        return tables;
    }

    boolean owns(Table table) {
        return table.name().equals(tables.name()) || table.name().equals(spare.name());
    }

    /** Asks the kernel which addresses are guarded under this tag. */
    Set<AddressKey> readGuarded() throws IOException {
        Set<AddressKey> keys = tables.readGuarded(nftables);
        keys.addAll(spare.readGuarded(nftables));
        return keys;
    }

    /** Keeps addresses of a former driver silent when its tables are replaced. */
    void inherit(Collection<AddressKey> keys) {
        unleased.addAll(keys);
    }

    /**
     * Makes the tables, in place of former ones. New tables guard nothing. So they get the spare name and their leases,
     * and then one transaction fills them and deletes the former ones.
     */
    void rebuild(Duration timeout) throws IOException {
        timers = List.of();
        stillInSlots.clear();
        // After a former driver, or a lost answer, only the kernel knows which name is in use.
        if (!spare.readGuarded(nftables).isEmpty()
                && tables.readGuarded(nftables).isEmpty()) {
            swapTables();
        }
        // A run that is still going on keeps its token, for which no frame has been sent yet.
        spare = new LeaseTables(spare.name(), isMakingSpare ? spare.token() : newToken());
        isMakingSpare = true;
        nft.run(LeaseRules.script(spare.name(), spare.token()), timeout);
        isMakingSpare = false;
        fingerprint = spare.readFingerprint(nftables);
        if (!spare.readGuarded(nftables).isEmpty()) {
            throw new IOException("saved rules were restored over the new ones");
        }
        List<LeaseTimers> made = new ArrayList<>();
        for (int slot = 0; slot < LeaseSlots.COUNT; slot++) {
            made.add(new LeaseTimers(renewals, spare, slot, clock));
        }
        arm(made, slots.ends());
        Map<AddressKey, Integer> all = slotsOf(systems.keySet());
        all.putAll(slotsOf(unleased));
        List<Change> changes = spare.guard(all);
        changes.addAll(tables.delete());
        nftables.commit(changes);
        swapTables();
        timers = made;
        intactGeneration = Nftables.NO_GENERATION;
    }

    /** SecureRandom would make the start of the driver slower. */
    private static long newToken() throws IOException {
        try (DataInputStream random = new DataInputStream(new FileInputStream("/dev/urandom"))) {
            return random.readLong();
        }
    }

    /** See {@link PacketFilter#renew}. */
    Map<String, Refusal> renew(Map<String, Moment> leaseEnds, Map<AddressKey, String> wanted) {
        slots.setLeaseEnds(leaseEnds);
        Map<String, Refusal> refusals = new HashMap<>();
        Set<AddressKey> added = new HashSet<>();
        Moment earliestEnd = clock.get().plus(LeaseTimers.MIN_LEASE);
        for (Map.Entry<AddressKey, String> each : wanted.entrySet()) {
            if (slots.leaseEnd(each.getValue()).isBefore(earliestEnd)) {
                refusals.put(each.getValue(), EXPIRED); // It would end the lease of the slot that it joins.
            } else {
                // The address is noted before the kernel is asked, because whatever that may guard must be unguarded.
                note(each.getKey(), each.getValue());
                added.add(each.getKey());
            }
        }
        if (systems.isEmpty()) {
            // After this check, neither a takeover nor the next renewal reads the rules, unless they change once more.
            if (!isIntact()) {
                timers = List.of();
            }
            return refusals;
        }
        try {
            armOrRebuild(added);
            obstacle = null;
            Moment[] ends = slots.ends();
            Moment now = clock.get();
            for (String system : slots.systems()) {
                int slot = slots.slotOf(system);
                Moment end = slots.leaseEnd(system);
                if (!end.isAfter(now) || (!timers.get(slot).isRunning() && end.equals(ends[slot]))) {
                    refusals.put(system, EXPIRED);
                }
            }
        } catch (IOException e) {
            onFailure(e);
            // The agent knows these first words, and no longer counts on the kernel.
            Refusal refusal = new Refusal("no kernel lease: " + e.getMessage(), false);
            for (String system : slots.systems()) {
                refusals.put(system, refusal);
            }
        }
        regroupDue = slots.isUneven() ? Moment.earlier(regroupDue, clock.get().plus(REGROUP_DELAY)) : Moment.FOREVER;
        return refusals;
    }

    /**
     * Tries whether a takeover would get a lease, and makes the tables again if they are gone. Does nothing while there
     * are leases, because their renewals show that.
     */
    void probeIfIdle() throws IOException {
        if (!systems.isEmpty()) {
            return;
        }
        try {
            if (!isIntact()) {
                rebuild(Nft.IDLE_TIMEOUT);
            }
            renewals.send(tables, Renewals.Order.NOTHING);
            obstacle = null;
        } catch (IOException e) {
            onFailure(e);
            throw e;
        }
    }

    private void onFailure(IOException cause) {
        timers = List.of();
        if (cause instanceof NftRunner.UnsupportedException) {
            obstacle = cause.getMessage();
        }
    }

    /** Returns a failure since the last successful renewal or probe that may last, such as a frame that was missed. */
    Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** Notes that the {@link #obstacle} has not lasted. */
    void dismissObstacle() {
        obstacle = null;
    }

    /**
     * Forgets all leases, and returns true, unless the kernel still enforces one. Such an address is going to fall
     * silent and be released, and until then the agent may count on that. Addresses without a lease stay silent.
     */
    boolean tryGiveUp() throws IOException {
        if (!systems.isEmpty() && !Collections.disjoint(systems.keySet(), readGuarded())) {
            return false;
        }
        timers = List.of();
        regroupDue = Moment.FOREVER;
        List.copyOf(systems.keySet()).forEach(this::forget);
        return true;
    }

    private void note(AddressKey key, String system) {
        slots.slotOf(system);
        addressCounts.add(system);
        forget(key);
        systems.put(key, system);
    }

    /** Returns whether the address was guarded. */
    private boolean forget(AddressKey key) {
        String system = systems.remove(key);
        if (system != null && addressCounts.remove(system, 1) == 1) {
            slots.systems().remove(system);
        }
        return unleased.remove(key) || system != null;
    }

    private void armOrRebuild(Set<AddressKey> added) throws IOException {
        if (isIntact()) {
            try {
                if (!added.isEmpty()) {
                    nftables.commit(takeOutSilenced()); // A new system may have got their slot.
                }
                arm(timers, slots.ends());
                add(added);
                return;
            } catch (IOException e) {
                log.warn("rebuilding the tables of kernel leases: " + e.getMessage());
            }
        }
        // The agent waits longer for an `alive` than for the clock after a renewal.
        rebuild(added.isEmpty() ? Nft.SHORT_TIMEOUT : Nft.TIMEOUT);
    }

    private void add(Set<AddressKey> keys) throws IOException {
        List<Change> changes = tables.guard(slotsOf(keys));
        nftables.commit(changes);
        // If that was the only transaction since the last check, the next batch of a takeover need not read the rules.
        if (!changes.isEmpty() && nftables.generation() == intactGeneration + 1) {
            intactGeneration++;
        }
    }

    private static void arm(List<LeaseTimers> timers, Moment[] ends) throws IOException {
        for (int slot = 0; slot < ends.length; slot++) {
            timers.get(slot).arm(ends[slot].equals(Moment.FOREVER) ? Moment.NEVER : ends[slot]);
        }
    }

    private Map<AddressKey, Integer> slotsOf(Collection<AddressKey> keys) {
        Map<AddressKey, Integer> all = new HashMap<>();
        for (AddressKey key : keys) {
            String system = systems.get(key);
            all.put(key, system == null ? LeaseTables.NO_SLOT : slots.slotOf(system));
        }
        return all;
    }

    /** Returns the moment at which {@link #regroup} is due. */
    Moment regroupDue() {
        return regroupDue;
    }

    /** Separates systems that share a slot although their leases have come to differ, as after a change of policy. */
    void regroup() throws IOException {
        regroupDue = Moment.FOREVER;
        if (!slots.isUneven() || !isIntact()) {
            return;
        }
        try {
            nftables.commit(takeOutSilenced());
            arm(timers, slots.regroup());
        } catch (IOException e) {
            timers = List.of();
            throw e;
        }
        change(tables.guard(slotsOf(systems.keySet())));
    }

    /** Commits changes, and then gives each slot the lease of the systems that are left in it. */
    private void change(List<Change> changes) throws IOException {
        try {
            nftables.commit(changes);
            if (isIntact()) {
                arm(timers, slots.ends());
            }
        } catch (IOException e) {
            timers = List.of();
            throw e;
        }
    }

    /**
     * Whether the tables are as this driver left them. After a reload of saved rules, a renewal could succeed, and yet
     * guard nothing.
     */
    private boolean isIntact() {
        if (!isBuilt()) {
            return false;
        }
        try {
            long generation = nftables.generation();
            if (generation != intactGeneration
                    && !(fingerprint.equals(tables.readFingerprint(nftables)) && tables.isFilled(nftables))) {
                return false;
            }
            intactGeneration = generation;
        } catch (IOException e) {
            // A busy packet filter must not cost the lease. The next renewal asks again.
            log.warn("cannot check the tables of kernel leases: " + e.getMessage());
        }
        return true;
    }

    /**
     * Frees held addresses from restored tables, whose leases nobody renews. A table with another tag may be in use by
     * another driver, so it only loses these addresses.
     *
     * @return all tables of the host, so that the caller need not ask the kernel again
     */
    List<Table> clearCopies(Collection<AddressKey> held) throws IOException {
        if (!unleased.isEmpty()) {
            unguard(held.stream().filter(unleased::contains).toList());
        }
        List<Table> all = nftables.tables();
        for (Table table : all) {
            if (isBuilt() && table.name().equals(spare.name())) {
                nftables.commit(List.of(new DeleteTable(table)));
            } else if (owns(table)
                    ? systems.isEmpty()
                    : TABLE_OF_ANY_DRIVER.matcher(table.name()).matches()) {
                LeaseTables.unguardIn(nftables, table, held);
            }
        }
        return all;
    }

    /** Returns whether the kernel drops the packets of an address when its lease is over. */
    boolean isGuarded(AddressKey key) {
        return isBuilt() && systems.containsKey(key);
    }

    /**
     * Ends the leases of addresses, until they are added again. They stay guarded.
     *
     * <p>If no other address is left in their slots, this only stops the timers. A transaction could wait for somebody
     * who is loading a firewall, and so delay the release of a system whose lease ends a little later.
     */
    void silence(Collection<AddressKey> keys) throws IOException {
        Set<Integer> formerSlots = new HashSet<>();
        for (AddressKey key : keys) {
            String system = systems.get(key);
            if (system != null) {
                formerSlots.add(slots.slotOf(system));
                forget(key);
                unleased.add(key);
                stillInSlots.add(key);
            }
        }
        if (!formerSlots.isEmpty() && isBuilt()) {
            Moment[] ends = slots.ends();
            boolean isSlotInUse = false;
            for (int slot : formerSlots) {
                isSlotInUse |= !ends[slot].equals(Moment.FOREVER);
            }
            change(isSlotInUse ? takeOutSilenced() : List.of());
        }
    }

    /** Returns the changes that empty {@link #stillInSlots}. */
    private List<Change> takeOutSilenced() {
        Map<AddressKey, Integer> silenced = new HashMap<>();
        for (AddressKey key : stillInSlots) {
            silenced.put(key, LeaseTables.NO_SLOT);
        }
        stillInSlots.clear();
        return tables.guard(silenced);
    }

    /** Stops guarding addresses that were removed. After a failure, the next renewal does that. */
    void unguard(Collection<AddressKey> keys) throws IOException {
        List<AddressKey> removed = new ArrayList<>();
        for (AddressKey key : keys) {
            if (forget(key)) {
                stillInSlots.remove(key);
                removed.add(key);
            }
        }
        if (removed.isEmpty()) {
            return;
        }
        try {
            if (isBuilt()) {
                change(tables.unguard(removed));
            }
        } finally {
            if (!isBuilt()) {
                deleteIfIdle();
            }
        }
    }

    /** Deletes the tables, unless they guard an address. */
    void deleteIfIdle() throws IOException {
        if (systems.isEmpty() && unleased.isEmpty()) {
            timers = List.of();
            List<Change> changes = new ArrayList<>(tables.delete());
            changes.addAll(spare.delete());
            nftables.commit(changes);
        }
    }

    boolean isBuilt() {
        return !timers.isEmpty();
    }

    private void swapTables() {
        isMakingSpare = false;
        LeaseTables former = tables;
        tables = spare;
        spare = former;
    }
}
