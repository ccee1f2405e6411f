package flip.agent.helper.driver;

import flip.agent.helper.net.StrictArp;
import flip.agent.kernel.Nftables;
import flip.agent.kernel.Nftables.AddElements;
import flip.agent.kernel.Nftables.AddMapping;
import flip.agent.kernel.Nftables.Change;
import flip.agent.kernel.Nftables.DeleteElements;
import flip.agent.kernel.Nftables.DeleteTable;
import flip.agent.kernel.Nftables.Family;
import flip.agent.kernel.Nftables.FlushSet;
import flip.agent.kernel.Nftables.Table;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The layout of the nftables tables for {@link Lingering}, and the changes to them. Conntrack decides whose connection
 * a packet belongs to, so no list of connections has to travel between the servers.
 *
 * <ul>
 *   <li>The former owner <em>restricts</em> the addresses in the set {@code lingering}. It keeps the TCP connections
 *       that it knows, with their ICMP errors, and drops everything else, including its own ARP packets.
 *   <li>The owner <em>passes</em> what it does not know to the next hop in the map {@code former}: TCP packets without
 *       SYN, and ICMP errors, which path MTU discovery needs. It sends a copy with {@code dup} and drops the original,
 *       so it needs no forwarding, route or tunnel. IPv6 has a second map for link-local next hops.
 *   <li>While a former owner may only have stalled, the owner <em>holds</em> those packets: it drops them if their
 *       address is in the set {@code held}, and the clients send them again.
 * </ul>
 *
 * <p>There are three tables of one name, because {@code dup} does not work in the family {@code inet}. The hooks run
 * between conntrack and NAT, so the rules also cover an address that only leads to a container.
 */
public final class LingerTables {
    private static final Pattern TABLE_OF_ANY_DRIVER = Pattern.compile("flip_[0-9a-f]{8}_linger");
    private static final String LINGERING = "lingering";
    private static final String HELD = "held";
    private static final String FORMER = "former";
    private static final String FORMER_LOCAL = "former_local";

    /** With the name of a setting of {@link StrictArp}, this names the set that has its value from before. */
    private static final String FORMER_VALUE = "former_";

    /**
     * A restriction outlasts the longest lingering, but not for ever. Otherwise the tables of a killed driver would
     * silence the address for a later owner that does not know them, such as keepalived or flip 1.0.0.
     */
    private static final String RESTRICTION_TIMEOUT = "6m";

    private static final String IP_TABLE = """
            table $ip $name
            delete table $ip $name
            table $ip $name {
                set lingering { typeof $ip daddr; timeout $timeout; }
                set held { typeof $ip daddr; flags timeout; }
                $maps
                chain pass {
                    $holds
                    $ip $ttl 1 return
                    $passes
                }
                chain known {
                    tcp flags & (syn | ack) == syn drop
                    meta l4proto tcp ct state established accept
                    meta l4proto $icmp ct state related accept
                    drop
                }
                chain incoming {
                    type filter hook prerouting priority -190;
                    iif lo accept
                    $ip daddr @lingering goto known
                    ct state new,invalid tcp flags & syn == 0 goto pass
                    ct state invalid meta l4proto $icmp goto pass
                }
                chain outgoing {
                    type filter hook postrouting priority 290;
                    oif lo accept
                    $ip saddr @lingering goto known
                }
            }
            """;

    private static final String MAP = "map $map { typeof $ip daddr : $ip daddr; flags timeout; }\n";

    /**
     * Each renewal replaces the elements of a map. A packet that is looked up just then may miss both the old and the
     * new one, and would be answered with a reset, so each map is asked twice.
     */
    private static final String PASS = "dup to $ip daddr map @$map $device drop\n".repeat(2);

    /**
     * The set is asked twice for the same reason. It is asked before the maps, so that a packet cannot miss both when
     * its address goes from the set to a map.
     */
    private static final String HOLD = "$ip daddr @held drop\n".repeat(2);

    private static final String ARP_TABLE = """
            table arp $name
            delete table arp $name
            table arp $name {
                set lingering { typeof arp saddr ip; timeout $timeout; }
                set former_arp_ignore { typeof meta mark; timeout $timeout; }
                set former_arp_announce { typeof meta mark; timeout $timeout; }
                chain outgoing {
                    type filter hook output priority -300;
                    arp saddr ip @lingering drop
                }
            }
            """;

    private final Table ip;
    private final Table ip6;
    private final Table arp;

    /** The tag begins the names of all tables of a driver. */
    public LingerTables(String tag) {
        String name = tag + "_linger";
        ip = new Table(Family.IP, name);
        ip6 = new Table(Family.IP6, name);
        arp = new Table(Family.ARP, name);
    }

    /** Returns the script for {@code nft} that makes empty tables, in place of any with this name. */
    public String script() {
        String ipv4 = ipTable(List.of(FORMER))
                .replace("$ip", "ip")
                .replace("$ttl", "ttl")
                .replace("$icmp", "icmp");
        String ipv6 = ipTable(List.of(FORMER, FORMER_LOCAL))
                .replace("$ip", "ip6")
                .replace("$ttl", "hoplimit")
                .replace("$icmp", "ipv6-icmp");
        return (ipv4 + ipv6 + ARP_TABLE).replace("$name", ip.name()).replace("$timeout", RESTRICTION_TIMEOUT);
    }

    private static String ipTable(List<String> names) {
        StringBuilder maps = new StringBuilder();
        StringBuilder passes = new StringBuilder();
        for (String name : names) {
            maps.append(MAP.replace("$map", name));
            passes.append(PASS.replace("$map", name).replace("$device", name.equals(FORMER) ? "" : "device iif"));
        }
        return IP_TABLE.replace("$holds", HOLD).replace("$maps", maps).replace("$passes", passes);
    }

    List<Change> restrict(Collection<InetAddress> addresses) {
        return all().stream()
                .<Change>map(table -> new AddElements(table, LINGERING, keys(table, addresses)))
                .toList();
    }

    List<Change> lift(Collection<InetAddress> addresses) {
        return all().stream()
                .<Change>map(table -> new DeleteElements(table, LINGERING, keys(table, addresses)))
                .toList();
    }

    /**
     * Records the values of the ARP settings before they are raised, in place of an earlier record. The kernel keeps
     * them for the next driver if this one is killed, and forgets them at a reboot, as it does the settings.
     */
    List<Change> recordArpSettings(Map<String, Integer> values) {
        List<Change> changes = new ArrayList<>();
        StrictArp.SETTINGS.forEach(name -> changes.add(new FlushSet(arp, FORMER_VALUE + name)));
        values.forEach((name, value) -> {
            ByteBuffer key = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
            changes.add(new AddElements(
                    arp, FORMER_VALUE + name, List.of(key.putInt(value).array())));
        });
        return changes;
    }

    Map<String, Integer> readArpSettings(Nftables nftables) throws IOException {
        Map<String, Integer> values = new HashMap<>();
        for (String name : StrictArp.SETTINGS) {
            for (byte[] key : nftables.elements(arp, FORMER_VALUE + name)) {
                values.put(
                        name,
                        ByteBuffer.wrap(key).order(ByteOrder.nativeOrder()).getInt());
            }
        }
        return values;
    }

    List<Change> stopPassing() {
        return List.of(
                new FlushSet(ip, HELD),
                new FlushSet(ip6, HELD),
                new FlushSet(ip, FORMER),
                new FlushSet(ip6, FORMER),
                new FlushSet(ip6, FORMER_LOCAL));
    }

    Change hold(InetAddress address, Duration timeout) {
        return new AddElements(
                address instanceof Inet4Address ? ip : ip6, HELD, List.of(address.getAddress()), timeout);
    }

    Change pass(InetAddress address, InetAddress nextHop, Duration timeout) {
        boolean isIpv4 = address instanceof Inet4Address;
        String map = !isIpv4 && nextHop.isLinkLocalAddress() ? FORMER_LOCAL : FORMER;
        return new AddMapping(isIpv4 ? ip : ip6, map, address, nextHop, timeout);
    }

    List<Change> delete() {
        return all().stream().<Change>map(DeleteTable::new).toList();
    }

    List<ByteBuffer> readFingerprint(Nftables nftables) throws IOException {
        List<ByteBuffer> parts = new ArrayList<>();
        for (Table table : all()) {
            parts.add(ByteBuffer.wrap(nftables.fingerprint(table)));
        }
        return parts;
    }

    /** Asks the kernel whether every table still restricts these addresses. */
    boolean restricts(Nftables nftables, Collection<InetAddress> addresses) throws IOException {
        for (Table table : all()) {
            List<byte[]> wanted = keys(table, addresses);
            if (!wanted.isEmpty() && restricted(nftables, table, addresses).size() < wanted.size()) {
                return false;
            }
        }
        return true;
    }

    static boolean isOfAnyDriver(Table table) {
        return TABLE_OF_ANY_DRIVER.matcher(table.name()).matches();
    }

    /** Lifts whatever restriction of these addresses a table has. The table may be that of another driver. */
    static void liftIn(Nftables nftables, Table table, Collection<InetAddress> addresses) throws IOException {
        nftables.commit(
                List.of(new DeleteElements(table, LINGERING, keys(table, restricted(nftables, table, addresses)))));
    }

    private static Set<InetAddress> restricted(Nftables nftables, Table table, Collection<InetAddress> among)
            throws IOException {
        Set<InetAddress> found = new HashSet<>();
        for (byte[] key : nftables.elements(table, LINGERING)) {
            found.add(InetAddress.getByAddress(key));
        }
        found.retainAll(among);
        return found;
    }

    private static List<byte[]> keys(Table table, Collection<InetAddress> addresses) {
        return (table.family() == Family.IP6 ? IpVersion.V6 : IpVersion.V4).keys(addresses);
    }

    private List<Table> all() {
        return List.of(ip, ip6, arp);
    }
}
