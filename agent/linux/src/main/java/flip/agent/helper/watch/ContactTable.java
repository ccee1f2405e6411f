package flip.agent.helper.watch;

import flip.membership.protocol.Moment;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The latest neighbours and TCP clients that any server has known. */
final class ContactTable {
    /** Most neighbours, and most clients. */
    static final int CAPACITY = 4096;

    /** A connection that nobody has named for so long counts as closed. */
    private static final Duration CLIENT_LIFETIME = Duration.ofMinutes(2);

    // When each was named last, the oldest first.
    private final Map<Contact.Neighbour, Moment> neighbours = new LinkedHashMap<>();
    private final Map<Contact.Client, Moment> clients = new LinkedHashMap<>();

    void learn(Moment now, Contact contact) {
        if (contact instanceof Contact.Neighbour neighbour) {
            putLast(neighbours, neighbour, now);
        } else if (contact instanceof Contact.Client client) {
            putLast(clients, client, now);
        }
    }

    /** Returns the neighbours, the latest first. */
    List<Contact.Neighbour> neighbours() {
        List<Contact.Neighbour> all = new ArrayList<>(neighbours.keySet());
        Collections.reverse(all);
        return all;
    }

    List<Contact.Client> clientsOf(Moment now, InetAddress address) {
        Moment oldest = now.minus(CLIENT_LIFETIME);
        return clients.entrySet().stream()
                .filter(it ->
                        it.getKey().local().equals(address) && it.getValue().isAfter(oldest))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static <T> void putLast(Map<T, Moment> table, T contact, Moment now) {
        table.remove(contact);
        table.put(contact, now);
        if (table.size() > CAPACITY) {
            table.remove(table.keySet().iterator().next());
        }
    }
}
