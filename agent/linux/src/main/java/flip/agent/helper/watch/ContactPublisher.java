package flip.agent.helper.watch;

import flip.agent.address.AddressSpec;
import flip.agent.helper.io.LineChannel;
import flip.agent.helper.io.Log;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.NeighbourEntry;
import flip.agent.kernel.Rtnetlink;
import flip.agent.kernel.SockDiag;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Lists the neighbours and TCP clients of this host, and says them for the other servers. */
final class ContactPublisher implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** Messages get lost, and servers restart. */
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(30);

    private static final int MAX_LINE_BYTES = 1000;
    private static final int MAX_LINES_PER_PERIOD = 10;

    private final Log log;
    private final LineChannel channel;
    private final Rtnetlink rtnetlink;
    private final SockDiag sockDiag;
    private final ContactTable table;
    private final Map<String, InetAddress> tickled = new HashMap<>();

    /** When each contact of this host is to be said next. */
    private Map<Contact, Moment> publishAt = new HashMap<>();

    private List<String> interfaces = List.of();
    private Moment listAt = Moment.NEVER;

    ContactPublisher(Kernel kernel, Log log, LineChannel channel, Rtnetlink rtnetlink, ContactTable table) {
        this.log = log;
        this.channel = channel;
        this.rtnetlink = rtnetlink;
        this.sockDiag = new SockDiag(kernel);
        this.table = table;
    }

    void shareNeighboursOn(List<String> names) {
        interfaces = names;
    }

    /** Shares the clients of an address, if its config asks for that. */
    void add(String name, AddressSpec spec) {
        if (spec.options().tickle()) {
            tickled.put(name, spec.address());
        }
    }

    void remove(String name) {
        tickled.remove(name);
    }

    Moment nextDue() {
        return interfaces.isEmpty() && tickled.isEmpty() ? Moment.FOREVER : listAt;
    }

    void runDue(Moment now) {
        if (nextDue().isAfter(now)) {
            return;
        }
        listAt = now.plus(PERIOD);
        List<Contact> found = new ArrayList<>();
        try {
            found.addAll(neighbours());
            found.addAll(clients());
        } catch (IOException e) {
            log.warn("cannot list neighbours or connections: " + e.getMessage());
        }
        publish(now, found);
    }

    /** Says the new contacts first, and then those that have waited longest. */
    void publish(Moment now, List<Contact> found) {
        Map<Contact, Moment> before = publishAt;
        publishAt = new HashMap<>();
        for (Contact contact : found) {
            table.learn(now, contact);
            publishAt.put(contact, before.getOrDefault(contact, Moment.NEVER));
        }
        Deque<Contact> due = publishAt.entrySet().stream()
                .filter(it -> !it.getValue().isAfter(now))
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(ArrayDeque::new));
        for (int lines = 0; lines < MAX_LINES_PER_PERIOD && !due.isEmpty() && !channel.isCongested(); lines++) {
            StringBuilder words = new StringBuilder();
            while (!due.isEmpty() && words.length() + due.getFirst().encode().length() < MAX_LINE_BYTES) {
                Contact contact = due.removeFirst();
                words.append(' ').append(contact.encode());
                publishAt.put(contact, now.plus(REPEAT_AFTER));
            }
            channel.send("contacts" + words);
        }
    }

    private List<Contact.Neighbour> neighbours() throws IOException {
        Set<Integer> indexes = new HashSet<>();
        for (String name : interfaces) {
            rtnetlink.indexOf(name).ifPresent(indexes::add);
        }
        if (indexes.isEmpty()) {
            return List.of();
        }
        return NeighbourEntry.list(rtnetlink, indexes, ContactTable.CAPACITY).stream()
                .map(it -> new Contact.Neighbour(it.key().address(), it.mac()))
                .toList();
    }

    private List<Contact.Client> clients() throws IOException {
        List<Contact.Client> clients = new ArrayList<>();
        sockDiag.connections(tickled.values(), it -> {
            clients.add(new Contact.Client(
                    it.local().getAddress(),
                    it.local().getPort(),
                    it.remote().getAddress(),
                    it.remote().getPort()));
            return clients.size() < ContactTable.CAPACITY;
        });
        return clients;
    }

    @Override
    public void close() {
        sockDiag.close();
    }
}
