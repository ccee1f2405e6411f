package flip.agent.helper.watch;

import flip.agent.helper.io.Log;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.InterfaceAddress;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.Link;
import flip.agent.kernel.NetlinkMessage;
import flip.agent.kernel.NetlinkSocket;
import flip.agent.kernel.Rtnetlink;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The interfaces and addresses of this host. The kernel's notifications keep this copy current: to list thousands of
 * addresses again and again would fill a processor.
 */
final class NetworkCache implements AutoCloseable {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final int AF_UNSPEC = 0;

    private final Kernel kernel;
    private final Log log;
    private final Rtnetlink rtnetlink;
    private final NetlinkSocket subscription;
    private final Listener listener;
    private final Map<Integer, Link> links = new HashMap<>();

    /** An entry for each prefix. */
    private final Map<AddressKey, List<InterfaceAddress>> addresses = new HashMap<>();

    /** When the copy is to be loaded again; FOREVER while it is current. */
    private Moment reloadAt = Moment.NEVER;

    /** Hears of changes during {@link #update}. */
    interface Listener {
        void onLinksChanged();

        void onAddressesChanged();

        /** A usable address was added or replaced. */
        void onAddressAssigned(AddressKey key);

        /** Neighbours or switches may no longer know the way to this interface. */
        void onPathChanged(int index);
    }

    NetworkCache(Kernel kernel, Log log, Rtnetlink rtnetlink, Listener listener) throws IOException {
        this.kernel = kernel;
        this.log = log;
        this.rtnetlink = rtnetlink;
        this.listener = listener;
        this.subscription = Rtnetlink.subscribe(kernel);
        reload();
    }

    int descriptor() throws IOException {
        return subscription.fd();
    }

    Moment nextDue() {
        return reloadAt;
    }

    /** Applies the notifications that wait. Lists everything anew if some were lost. */
    void update() {
        NetlinkSocket.Notifications batch;
        do {
            batch = subscription.notifications();
            if (!apply(batch.messages()) || batch.overrun()) {
                reloadAt = Moment.NEVER;
            }
        } while (!batch.messages().isEmpty());
        // After an overrun, older notifications still wait. The next call reads them first.
        if (!batch.overrun() && !reloadAt.isAfter(kernel.now())) {
            reload();
            listener.onLinksChanged();
        }
    }

    /** Returns false while changes may have been missed. */
    boolean isCurrent() {
        return reloadAt.equals(Moment.FOREVER);
    }

    /** Returns whether the address is surely here, and the kernel uses it. */
    boolean isUsable(AddressKey key) {
        return isCurrent() && entries(key).stream().anyMatch(InterfaceAddress::isUsable);
    }

    /** Returns whether the address is here, and no duplicate to the kernel. */
    boolean isPresent(AddressKey key) {
        return entries(key).stream().anyMatch(it -> !it.isDuplicate());
    }

    boolean isOwnMac(String mac) {
        return links.values().stream().anyMatch(it -> mac.equals(it.mac()) || mac.equals(it.permanentMac()));
    }

    Stream<InterfaceAddress> addresses() {
        return addresses.values().stream().flatMap(List::stream);
    }

    private List<InterfaceAddress> entries(AddressKey key) {
        return addresses.getOrDefault(key, List.of());
    }

    /** Returns false if a message is damaged. */
    private boolean apply(List<NetlinkMessage> messages) {
        try {
            for (NetlinkMessage message : messages) {
                Optional<Link> link = Link.decode(message);
                if (link.isPresent()) {
                    applyLink(link.get(), message);
                }
                Optional<InterfaceAddress> address = InterfaceAddress.decode(message);
                if (address.isPresent()) {
                    applyAddress(address.get(), message.type() == Rtnetlink.RTM_NEWADDR);
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void applyLink(Link link, NetlinkMessage message) throws IOException {
        listener.onLinksChanged();
        if (message.u8(0) != AF_UNSPEC) {
            return; // A bridge speaks of its port, and not of the interface itself.
        }
        if (message.type() == Rtnetlink.RTM_DELLINK) {
            links.remove(link.index());
        } else if (!link.mac().isEmpty()) { // Wireless events lack the MAC.
            putLink(link, Link.asksToNotifyPeers(message));
        }
    }

    private void putLink(Link link, boolean notifyPeers) {
        Link before = links.put(link.index(), link);
        if (before != null
                && link.isRunning()
                && (notifyPeers || !before.isRunning() || !before.mac().equals(link.mac()))) {
            listener.onPathChanged(link.index());
        }
    }

    private void applyAddress(InterfaceAddress address, boolean added) {
        if (store(address, added)) {
            listener.onAddressesChanged();
        }
        if (added && isUsable(address.key())) {
            listener.onAddressAssigned(address.key());
        }
    }

    /** Stores or removes an address, and returns whether the copy has changed. A renewed lifetime is none. */
    private boolean store(InterfaceAddress address, boolean added) {
        List<InterfaceAddress> entries = new ArrayList<>();
        for (InterfaceAddress entry : entries(address.key())) {
            if (entry.prefix() != address.prefix()) {
                entries.add(entry);
            } else if (added && entry.flags() == address.flags()) {
                return false;
            }
        }
        if (added) {
            entries.add(address);
        }
        if (entries.isEmpty()) {
            addresses.remove(address.key());
        } else {
            addresses.put(address.key(), List.copyOf(entries));
        }
        return true;
    }

    private void reload() {
        try {
            Set<Integer> indexes = new HashSet<>();
            for (Link link : rtnetlink.links()) {
                indexes.add(link.index());
                putLink(link, false);
            }
            links.keySet().retainAll(indexes);
            addresses.clear();
            for (InterfaceAddress address : rtnetlink.addresses()) {
                store(address, true);
            }
            reloadAt = Moment.FOREVER;
        } catch (IOException e) {
            if (reloadAt.equals(Moment.NEVER)) {
                log.warn("cannot list interfaces and addresses, and tries again: " + e.getMessage());
            }
            reloadAt = kernel.now().plus(RETRY_DELAY);
        }
    }

    @Override
    public void close() {
        subscription.close();
    }
}
