package flip.systems.catalog;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.ServerId;
import java.util.Optional;

/**
 * What the cluster has added to the configuration file in the agreed document, apart from the preferred servers of the
 * groups.
 *
 * @param author who made the last change; empty for a first document
 * @param summary that change, as one line
 * @param orders oldest first
 * @param keyIds ids of the cluster's keys, the one that encrypts first; empty while each server uses the key of its own
 *     file
 * @param lostChange the last change that was lost because both servers of a pair had the casting vote, and the one that
 *     had made it gave way (W8), as one line. It is empty if none was lost since the last change of the configuration
 * @param formerPermits what is known of permits beyond {@code max_ttl}
 */
public record Revision(
        String author,
        String summary,
        ImmutableList<Order> orders,
        ImmutableList<String> keyIds,
        String lostChange,
        FormerPermits formerPermits) {
    /** Revision of a file that nobody has changed. */
    public static final Revision FIRST =
            new Revision("", "", ImmutableList.of(), ImmutableList.of(), "", FormerPermits.NONE);

    /** Failbacks that an operator has ordered for one system: of all its groups, or of single ones. */
    public record Failbacks(boolean isWholeSystem, ImmutableSet<String> groups) {
        public static final Failbacks NONE = new Failbacks(false, ImmutableSet.of());

        public boolean covers(String group) {
            return isWholeSystem || groups.contains(group);
        }
    }

    public Revision {
        if (!Order.isLine(author)
                || !Order.isLine(summary)
                || !Order.isLine(lostChange)
                || !keyIds.stream().allMatch(Order::isLine)) {
            throw new RefusedChangeException("an author or a summary must be a single line");
        }
        if (orders.size() > Order.MAX_ORDERS) {
            throw new RefusedChangeException("at most "
                    + Order.MAX_ORDERS
                    + " overrides (drains, moves and pauses) can exist at a time: undo some, or set `prefer` in"
                    + " the configuration instead");
        }
    }

    public boolean isPaused() {
        // No stream, because this runs for each group of each full reconciliation.
        for (Order order : orders) {
            if (order.kind() == Order.Kind.PAUSE) {
                return true;
            }
        }
        return false;
    }

    /** The turn to reboot, if a server has it. */
    public Optional<Order> reboot() {
        return orders.stream().filter(it -> it.kind() == Order.Kind.REBOOT).findFirst();
    }

    /** The turn to reboot, if that server has it. */
    public Optional<Order> rebootOf(ServerId server) {
        return reboot().filter(it -> it.server().equals(server.value()));
    }

    /** Returns whether an operator has ordered a failback of the whole system since that revision. */
    public boolean hasFailbackSince(Revision before, String system) {
        return failbacksSince(before, system).isWholeSystem();
    }

    /** Returns the failbacks of a system that were ordered since that revision. */
    public Failbacks failbacksSince(Revision before, String system) {
        ImmutableSet<String> groups = orders.stream()
                .filter(it -> it.kind() == Order.Kind.FAILBACK && !before.orders.contains(it))
                .filter(it -> it.system().isEmpty() || it.system().equals(system))
                .map(Order::group)
                .collect(ImmutableSet.toImmutableSet());
        // An order without a group is for the whole system.
        return new Failbacks(groups.contains(""), ImmutableSet.copyOf(Sets.filter(groups, it -> !it.isEmpty())));
    }

    /** The last change, for people. */
    public String sentence() {
        return summary + ", by " + author;
    }
}
