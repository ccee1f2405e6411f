package flip.agent.helper.driver;

import flip.agent.kernel.Nftables;
import flip.agent.kernel.Nftables.AddElements;
import flip.agent.kernel.Nftables.Change;
import flip.agent.kernel.Nftables.DeleteTable;
import flip.agent.kernel.Nftables.Family;
import flip.agent.kernel.Nftables.FlushSet;
import flip.agent.kernel.Nftables.SetDormant;
import flip.agent.kernel.Nftables.Table;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Drops incoming packets for addresses that are about to be removed. Otherwise a client whose connection was reset
 * could connect to the old owner again. While no address leaves, the table is dormant, and costs no packet anything.
 */
final class LeavingTable {
    /** The kernel then lifts the drop by itself, in case that this process was killed. */
    private static final Duration MAX_DROP = Duration.ofSeconds(2);

    private static final String SET = "leaving";

    /** Only packets for this host pass the hook {@code input}. */
    private static final String SCRIPT = """
            table inet $name {
                flags dormant;
                set leaving4 { typeof ip daddr; flags timeout; }
                set leaving6 { typeof ip6 daddr; flags timeout; }
                chain incoming {
                    type filter hook input priority -300;
                    ip daddr @leaving4 drop
                    ip6 daddr @leaving6 drop
                }
            }
            """;

    private enum State {
        /** Never made, so this host may be unable to have it. */
        UNAVAILABLE,
        DORMANT,
        DROPPING,
        /** A change failed. Somebody may have deleted all rules. */
        BROKEN
    }

    private final Nftables nftables;
    private final Nft nft;
    private final Table table;
    private State state = State.UNAVAILABLE;

    LeavingTable(Nftables nftables, Nft nft, String tag) {
        this.nftables = nftables;
        this.nft = nft;
        table = new Table(Family.INET, tag + "_leaving");
    }

    /** Runs a script. If this table is missing, the same run of {@code nft} makes it. */
    void createWith(String script, Duration timeout) throws IOException {
        boolean missing = true;
        for (Table each : nftables.tables()) {
            missing &= !each.name().equals(table.name());
        }
        String whole = missing ? script + SCRIPT.replace("$name", table.name()) : script;
        if (!whole.isEmpty()) {
            nft.run(whole, timeout);
        }
        if (missing || state == State.UNAVAILABLE) {
            state = State.DORMANT;
        }
    }

    void drop(Set<InetAddress> addresses) throws IOException {
        if (addresses.isEmpty() || state == State.UNAVAILABLE || state == State.BROKEN) {
            return;
        }
        List<Change> changes = new ArrayList<>();
        changes.add(new SetDormant(table, false));
        for (IpVersion version : IpVersion.values()) {
            changes.add(new AddElements(table, version.set(SET), version.keys(addresses), MAX_DROP));
        }
        commit(changes, State.DROPPING);
    }

    /** Lifts all drops. Replaces the table if a drop has failed. */
    void lift() throws IOException {
        if (state == State.BROKEN) {
            delete();
            createWith("", Nft.SHORT_TIMEOUT);
        } else if (state == State.DROPPING) {
            commit(
                    List.of(
                            new FlushSet(table, IpVersion.V4.set(SET)),
                            new FlushSet(table, IpVersion.V6.set(SET)),
                            new SetDormant(table, true)),
                    State.DORMANT);
        }
    }

    void delete() throws IOException {
        nftables.commit(List.of(new DeleteTable(table)));
    }

    private void commit(List<Change> changes, State next) throws IOException {
        state = State.BROKEN;
        nftables.commit(changes);
        state = next;
    }
}
