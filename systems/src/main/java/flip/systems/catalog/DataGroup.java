package flip.systems.catalog;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import flip.membership.protocol.ServerId;
import java.util.Collections;
import java.util.Optional;

/**
 * Data that move together: one datum of a sharded system, a configured group, or all data of a singleton.
 *
 * @param name name, unique within its system; a single datum gives its own name
 * @param data at least one, sorted
 * @param preferred servers that the configuration prefers, the best first
 * @param preferenceList the group's preferred server (its <em>home</em>), and then its standbys (its
 *     <em>stand-ins</em>), as the cluster has assigned them; empty if the group comes straight from a file
 * @param orders the drains and moves that concern the group
 */
public record DataGroup(
        String name,
        ImmutableList<Datum> data,
        ImmutableList<ServerId> preferred,
        ImmutableList<ServerId> preferenceList,
        ImmutableList<Order> orders)
        implements Comparable<DataGroup> {
    public DataGroup {
        if (data.isEmpty()) {
            throw new IllegalArgumentException("group " + name + " has no data");
        }
        data = ImmutableList.sortedCopyOf(data);
    }

    /** Makes a group as a file has it. */
    public DataGroup(String name, ImmutableList<Datum> data, ImmutableList<ServerId> preferred) {
        this(name, data, preferred, ImmutableList.of(), ImmutableList.of());
    }

    /** Server to which an operator or a drill has moved the group. */
    public Optional<ServerId> movedTo() {
        return move().map(it -> new ServerId(it.server()));
    }

    /** The latest order that moves the group. */
    public Optional<Order> move() {
        for (int at = orders.size() - 1; at >= 0; at--) {
            if (orders.get(at).isMove()) {
                return Optional.of(orders.get(at));
            }
        }
        return Optional.empty();
    }

    /** Returns whether the latest move names the server, and the former version of this group did not have it. */
    public boolean hasNewMoveTo(ServerId server, DataGroup former) {
        return move().filter(it -> it.isNewMoveTo(server, former.orders)).isPresent();
    }

    /** Order that keeps the group away from the server. */
    public Optional<Order> blockingOrder(ServerId server) {
        for (Order order : orders) {
            if (order.keepsOff(server)) {
                return Optional.of(order);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether an order keeps the group away from the server even if no other server works, which is true of
     * every drain except one for a reboot.
     */
    public boolean isBarredFrom(ServerId server) {
        return orders.stream().anyMatch(it -> it.keepsOff(server) && it.kind() != Order.Kind.REBOOT);
    }

    /** The order by which an operator has set the group aside, if there is one. */
    public Optional<Order> disabling() {
        return orders.isEmpty()
                ? Optional.empty()
                : orders.stream().filter(it -> it.kind() == Order.Kind.DISABLE).findFirst();
    }

    public boolean isDisabled() {
        return disabling().isPresent();
    }

    /** Finds the datum with that id. */
    public Optional<Datum> find(String id) {
        int index = Collections.binarySearch(Lists.transform(data, Datum::id), id);
        return index < 0 ? Optional.empty() : Optional.of(data.get(index));
    }

    @Override
    public int compareTo(DataGroup other) {
        return name.compareTo(other.name);
    }
}
