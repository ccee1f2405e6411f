package flip.agent.helper.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Nftables;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** A packet filter in memory, with its {@code nft} and its clock. */
final class FakeNftables implements Nftables, Nft, Renewals {
    private static final Pattern TABLE = Pattern.compile("table (inet|arp) (\\S+) \\{");

    /** Runs before and after each change, and before each reading. It may pause, or fail. */
    interface Step {
        void run() throws IOException;
    }

    private record Element(Table table, String set, ByteBuffer key) {}

    private Map<Table, Integer> handles = new HashMap<>();
    private Map<Element, Moment> expiries = new HashMap<>();

    /** The script that has made each table. A table obeys the token that its script names, in whichever rule. */
    private final Map<Table, String> scripts = new HashMap<>();

    /** The timeout with which each timer was made. */
    private final Map<Element, Long> listed = new HashMap<>();

    /** Orders whose sending has failed, but which may still arrive. */
    private final List<Runnable> delayed = new ArrayList<>();

    Moment now = new Moment(0);
    Step step = () -> {};
    int nftRuns;
    int transactions;
    int orders;

    /** The tables that a transaction has woken. Each of them costs every packet some time. */
    final Set<Table> awake = new HashSet<>();

    private int generation;

    @Override
    public void run(String script, Duration timeout) throws IOException {
        step.run();
        nftRuns++;
        generation++;
        for (var match : TABLE.matcher(script).results().toList()) {
            Family family = Family.valueOf(match.group(1).toUpperCase(Locale.ROOT));
            Table table = new Table(family, match.group(2));
            apply(new DeleteTable(table));
            handles.put(table, nftRuns);
            scripts.put(table, script);
        }
        step.run();
    }

    @Override
    public void commit(List<Change> changes) throws IOException {
        if (changes.stream()
                .allMatch(it ->
                        it instanceof DeleteElements delete && delete.keys().isEmpty())) {
            return;
        }
        step.run();
        transactions++;
        generation++;
        Map<Table, Integer> oldHandles = new HashMap<>(handles);
        Map<Element, Moment> oldExpiries = new HashMap<>(expiries);
        for (Change change : changes) {
            if (!apply(change)) {
                handles = oldHandles;
                expiries = oldExpiries;
                throw new ErrnoException("refused", ErrnoException.ENOENT);
            }
        }
        step.run();
    }

    private boolean apply(Change change) {
        Table table = change.table();
        if (change instanceof DeleteTable) {
            handles.remove(table);
            expiries.keySet().removeIf(it -> it.table().equals(table));
            return true;
        } else if (change instanceof SetDormant set) {
            var _ = set.dormant() ? awake.remove(table) : awake.add(table);
        } else if (change instanceof FlushSet flush) {
            expiries.keySet()
                    .removeIf(it -> it.table().equals(table) && it.set().equals(flush.set()));
        } else if (change instanceof AddElements add) {
            for (byte[] key : add.keys()) {
                expiries.putIfAbsent(new Element(table, add.set(), ByteBuffer.wrap(key)), Moment.FOREVER);
            }
        } else if (change instanceof DeleteElements delete) {
            for (byte[] key : delete.keys()) {
                if (expiries.remove(new Element(table, delete.set(), ByteBuffer.wrap(key))) == null) {
                    return false;
                }
            }
        }
        return handles.containsKey(table);
    }

    @Override
    public void send(LeaseTables tables, Order order) throws IOException {
        orders++;
        for (Table table : List.of(tables.inet(), tables.arp())) {
            Runnable arrival = () -> carryOut(table, tables.token(), order);
            delayed.add(arrival);
            step.run();
            delayed.remove(arrival);
            if (!carryOut(table, tables.token(), order)) {
                throw new IOException("no confirmation");
            }
        }
        step.run();
    }

    private boolean carryOut(Table table, long token, Order order) {
        if (!handles.containsKey(table) || !scripts.getOrDefault(table, "").contains("0x" + Long.toHexString(token))) {
            return false;
        }
        Element timer = timer(table, order.timer());
        if (order.isReplacing() || !expiries.getOrDefault(timer, Moment.NEVER).isAfter(now)) {
            expiries.remove(timer);
            listed.put(timer, order.millis());
        }
        if (order.millis() > 0) {
            assertThat(LeaseRules.TIMEOUTS).contains(order.millis());
            assertThat(order.millis())
                    .as("a saved firewall must load, and not bring back a much longer lease")
                    .isBetween(listed.getOrDefault(timer, 0L) / 2, listed.getOrDefault(timer, 0L));
            expiries.put(timer, now.plus(Duration.ofMillis(order.millis())));
        }
        return true;
    }

    /** Lets the orders arrive whose sending has failed. */
    void deliverDelayed() {
        delayed.forEach(Runnable::run);
        delayed.clear();
    }

    private static Element timer(Table table, int key) {
        return new Element(table, "timers", ByteBuffer.wrap(Ints.toByteArray(key)));
    }

    @Override
    public long generation() throws IOException {
        step.run();
        return generation;
    }

    @Override
    public long counter(Table table, String name) {
        throw new UnsupportedOperationException("only real packets need a confirmation");
    }

    @Override
    public List<Table> tables() {
        return List.copyOf(handles.keySet());
    }

    @Override
    public List<byte[]> elements(Table table, String set) throws IOException {
        step.run();
        return keys(table, set).stream().map(ByteBuffer::array).toList();
    }

    @Override
    public boolean contains(Table table, String set, byte[] key) throws IOException {
        step.run();
        return expiries.containsKey(new Element(table, set, ByteBuffer.wrap(key)));
    }

    @Override
    public byte[] fingerprint(Table table) throws IOException {
        step.run();
        return new byte[] {handles.getOrDefault(table, 0).byteValue()};
    }

    void flushRuleset() {
        generation++;
        handles.clear();
        expiries.clear();
    }

    /** Looks to the driver like a changed rule. The tables go on guarding. */
    void editRules() {
        generation++;
        handles.replaceAll((table, handle) -> -handle);
    }

    boolean hasElements() {
        return !expiries.isEmpty();
    }

    /** Until when IP packets of an address would pass, if the driver died now. */
    Moment servedUntil(InetAddress address) {
        return servedUntil(Family.INET, address);
    }

    Moment servedUntil(Family family, InetAddress address) {
        ByteBuffer key = ByteBuffer.wrap(address.getAddress());
        String version = key.capacity() == 4 ? "4" : "6";
        Moment until = Moment.FOREVER;
        for (Table table : handles.keySet()) {
            if (table.family() == family && keys(table, "guarded" + version).contains(key)) {
                Moment lease = Moment.NEVER;
                for (int slot = 0; slot < LeaseSlots.COUNT; slot++) {
                    if (keys(table, LeaseRules.slotSet(slot, version)).contains(key)) {
                        lease = Moment.later(lease, Moment.earlier(expiry(table, slot, 0), expiry(table, slot, 1)));
                    }
                }
                until = Moment.earlier(until, lease);
            }
        }
        return until;
    }

    private Moment expiry(Table table, int slot, int index) {
        return expiries.getOrDefault(timer(table, LeaseRules.timer(slot, index)), Moment.NEVER);
    }

    private List<ByteBuffer> keys(Table table, String set) {
        return expiries.keySet().stream()
                .filter(it -> it.table().equals(table) && it.set().equals(set))
                .map(Element::key)
                .toList();
    }
}
