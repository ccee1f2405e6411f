package flip.agent.helper.driver;

import com.google.common.collect.ImmutableSortedSet;
import flip.agent.helper.net.VirtualMacLinks;

/**
 * The script for {@code nft} that makes empty {@link LeaseTables}.
 *
 * <p>Linux answers for an address on every interface, and no family of tables sees all of that. So there are two tables
 * of one name: {@code inet} for IP, and {@code arp} for ARP packets that the kernel sends. Neighbour discovery needs no
 * rule, because its answers come from the address. The sets are:
 *
 * <ul>
 *   <li>{@code guarded4}, {@code guarded6}: the addresses that need a lease
 *   <li>{@code slot0_4}, {@code slot0_6} and so on: the addresses that the lease in each of the {@link LeaseSlots}
 *       covers
 *   <li>{@code timers}: two elements for each slot, which expire. The slot has a lease while both are there
 *   <li>{@code places4}, {@code places6}: interface and address, for the next driver to remove
 *   <li>{@code guarded_link}, {@code slot0_link} and so on: the same for the links of virtual MACs. Any frame from such
 *       a link would draw its MAC back to this host
 * </ul>
 *
 * <p>Firewall tools save these tables, and restore them at any time. So they name no interface, which may be missing at
 * boot. And they drop nothing on a host that does not have the address. A set or chain needs a new name when its type
 * or hook changes, or tables that an older version saved could not be restored over these.
 *
 * <p>All of flip's sets are declared with {@code typeof}. For a plain {@code type}, nft 1.1.2 and later store a note in
 * the kernel on which any older nft crashes. Both meet where a container shares the network of its host.
 */
final class LeaseRules {
    static final String GUARDED = "guarded";
    static final String PLACES = "places";
    static final String LINK = "link";

    /** The counter of the renewals that a table has carried out. */
    static final String COUNTER = "renewed";

    /**
     * The timeouts that a timer can be given, in milliseconds. Each needs a rule, because a rule's timeout is fixed.
     */
    static final ImmutableSortedSet<Long> TIMEOUTS = timeouts();

    private static final String TABLE = """
            table $table
            delete table $table
            table $table {
                set timers { typeof meta mark; flags dynamic, timeout; }
                counter renewed { }
            """;

    /**
     * Carries out the {@link RenewalPackets}. The hook comes before those of any firewall. The mark is only a variable
     * here, so it does not matter which one the packet had.
     */
    private static final String RENEWAL = """
                chain renewals {
                    type filter hook $hook priority -1000;
                    $match goto renewal
                }
                chain renewal {
                    meta iiftype != loopback return
                    @nh,256,64 != $token return
                    $marks
                    @nh,336,16 1 delete @timers { meta mark }
                    @nh,352,32 0 counter name renewed drop
                    $updates
                }
            """;

    private static final String TRIAL = """
            table $table
            delete table $table
            table $table {
                counter renewed { }
                chain renewals {
                    type filter hook $hook priority -1000;
                    $match meta iiftype loopback @nh,256,64 $token counter name renewed drop
                }
            }
            """;

    private static final String UPDATE =
            "@nh,352,32 %1$s update @timers { meta mark timeout %1$sms } counter name renewed drop\n";

    /** nft has no syntax for the lookup of a constant, so this makes one out of any mark. */
    private static final String LEASE =
            "chain lease%s { meta mark & 0 | %s @timers meta mark & 0 | %s @timers accept; }\n";

    private static final String IP_HOOK = """
                chain $name {
                    type filter hook $hook;
                    ip $field @guarded4 goto $chain4
                    ip6 $field @guarded6 goto $chain6
                }
            """;

    private static final String ARP_HOOK = """
                chain outgoing {
                    type filter hook output priority -300;
                    arp saddr ip @guarded4 goto says4
                }
            """;

    private static final String LINK_HOOK = """
            chain $chain_links {
                type filter hook $hook;
                $field $deleted drop
                $field @guarded_link goto $chain_link
            }
            """;

    private LeaseRules() {}

    /**
     * A lease ends early by up to one step. Below 20 ms, a timeout could become 0 in the kernel's ticks, which means
     * without end.
     */
    private static ImmutableSortedSet<Long> timeouts() {
        ImmutableSortedSet.Builder<Long> all = ImmutableSortedSet.naturalOrder();
        long max = AddressDriver.MAX_LEASE.toMillis();
        for (long millis = 20; millis < max; millis += Math.max(10, millis / (millis < 30_000 ? 25 : 4))) {
            all.add(millis);
        }
        return all.build();
    }

    /** Returns the set of a slot for a version of IP, or for links. */
    static String slotSet(int slot, String kind) {
        return "slot" + slot + "_" + kind;
    }

    /** Returns the key of a slot's first or second timer. */
    static int timer(int slot, int index) {
        return 2 * slot + index + 1;
    }

    /** Returns the script, which replaces any tables of this name. They obey only the packets with this token. */
    static String script(String name, long token) {
        String common = commonRules();
        return forInet(common, name, token) + inetRules() + forArp(common, name, token) + arpRules();
    }

    /** Returns the script for a {@link RenewalTrial}, whose tables count the same packets at the same hooks. */
    static String trialScript(String name, long token) {
        return forInet(TRIAL, name, token) + forArp(TRIAL, name, token);
    }

    private static String forInet(String template, String name, long token) {
        return fill(template, "inet " + name, "prerouting", "ip protocol " + RenewalPackets.IP_PROTOCOL, token);
    }

    private static String forArp(String template, String name, long token) {
        return fill(template, "arp " + name, "input", "arp operation " + RenewalPackets.ARP_OPERATION, token);
    }

    private static String fill(String template, String table, String hook, String match, long token) {
        return template.replace("$table", table)
                .replace("$hook", hook)
                .replace("$match", match)
                .replace("$token", "0x" + Long.toHexString(token));
    }

    private static String commonRules() {
        StringBuilder leases = new StringBuilder();
        StringBuilder marks = new StringBuilder();
        for (int slot = 0; slot < LeaseSlots.COUNT; slot++) {
            leases.append(String.format(LEASE, slot, timer(slot, 0), timer(slot, 1)));
            for (int index = 0; index < 2; index++) {
                marks.append(String.format("@nh,320,16 %1$s meta mark set %1$s\n", timer(slot, index)));
            }
        }
        StringBuilder updates = new StringBuilder();
        for (long millis : TIMEOUTS) {
            updates.append(String.format(UPDATE, millis));
        }
        return TABLE
                + leases
                + RENEWAL.replace("$marks", marks).replace("$updates", updates)
                + sets("guarded_link", LINK, "meta oifgroup");
    }

    private static String inetRules() {
        // `fib` knows the addresses of a VRF only if it is given one of the VRF's interfaces.
        String dropToHere = "fib daddr type local drop";
        String dropIncoming = dropToHere + "; fib daddr . iif type local drop";
        String dropFromHere = "fib saddr type local drop; fib saddr . oif type local drop";
        return String.join(
                "",
                sets("guarded4", "4", "ip daddr"),
                sets("guarded6", "6", "ip6 daddr"),
                "set places4 { typeof meta mark . ip daddr; }\n",
                "set places6 { typeof meta mark . ip6 daddr; }\n",
                // These hooks run before and after NAT, so an address that only leads to a container is guarded, too.
                // Packets of other hosts also pass there.
                ipHook("incoming", "prerouting priority -300", "to", "daddr", dropIncoming),
                ipHook("own", "output priority -300", "own_to", "daddr", dropToHere),
                ipHook("outgoing", "postrouting priority 300", "from", "saddr", dropFromHere),
                // These need no `fib`, which may not know the addresses of a VRF.
                ipHook("received", "input priority -300", "received", "daddr", "drop"),
                ipHook("sent", "output priority -300", "sent", "saddr", "drop"),
                linkHook("postrouting priority 300", "out", "meta oifgroup"),
                // A former gateway must not forward the frames that a switch floods. At the hook "forward", a VRF
                // has taken the place of the link.
                linkHook("prerouting priority -300", "arriving", "meta iifgroup"),
                "}\n");
    }

    private static String arpRules() {
        return sets("guarded4", "4", "arp saddr ip")
                + check("says4", "4", "arp saddr ip", "drop")
                + ARP_HOOK
                + linkHook("output priority -300", "out", "meta oifgroup")
                + "}\n";
    }

    private static String sets(String guarded, String kind, String field) {
        StringBuilder sets = new StringBuilder(String.format("set %s { typeof %s; }\n", guarded, field));
        for (int slot = 0; slot < LeaseSlots.COUNT; slot++) {
            sets.append(String.format("set %s { typeof %s; }\n", slotSet(slot, kind), field));
        }
        return sets.toString();
    }

    private static String ipHook(String name, String hook, String chain, String field, String drop) {
        return check(chain + "4", "4", "ip " + field, drop)
                + check(chain + "6", "6", "ip6 " + field, drop)
                + IP_HOOK.replace("$name", name)
                        .replace("$hook", hook)
                        .replace("$chain", chain)
                        .replace("$field", field);
    }

    private static String linkHook(String hook, String chain, String field) {
        return check(chain + "_link", LINK, field, "drop")
                + LINK_HOOK
                        .replace("$chain", chain)
                        .replace("$hook", hook)
                        .replace("$field", field)
                        .replace("$deleted", Integer.toString(VirtualMacLinks.DELETION_GROUP));
    }

    /** Returns a chain that lets a packet pass if one of the slots of its address has a lease. */
    private static String check(String chain, String kind, String field, String drop) {
        StringBuilder rules = new StringBuilder("chain " + chain + " {\n");
        for (int slot = 0; slot < LeaseSlots.COUNT; slot++) {
            rules.append(String.format("%s @%s jump lease%s\n", field, slotSet(slot, kind), slot));
        }
        return rules + drop + "\n}\n";
    }
}
