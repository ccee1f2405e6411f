package flip.lab.e2e;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the timeline of all addresses of all hosts, as the kernel reports them. */
public final class AddressWatch implements AutoCloseable {
    private record HostAddress(int host, String address) {}

    /** A host may have the same address on two interfaces, or with two prefixes. */
    private record Place(int prefix, int interfaceIndex) {}

    private final Timeline timeline = new Timeline();
    private final BackgroundFailure alarm = new BackgroundFailure("the watch on the addresses");
    private final Map<Integer, String> names = new HashMap<>();
    private final SetMultimap<HostAddress, Place> places = HashMultimap.create();
    private final AddressSocket socket;
    private final Thread thread = new Thread(this::listen, "lab-addresses");
    private volatile boolean closing;

    private AddressWatch(AddressSocket socket, List<Host> hosts) {
        this.socket = socket;
        hosts.forEach(host -> names.put(host.number(), host.name()));
    }

    /** Begins to watch. Addresses that a host already has are its own, and do not count. */
    public static AddressWatch open(Hosts hosts) {
        AddressSocket socket = hosts.segment().namespace().call(AddressSocket::open);
        AddressWatch watch = new AddressWatch(socket, hosts.servers());
        watch.thread.setDaemon(true);
        watch.thread.start();
        return watch;
    }

    /** Everything that was seen so far. Throws if something may have been missed. */
    public Timeline timeline() {
        alarm.check();
        return timeline;
    }

    private void listen() {
        try {
            while (!closing) {
                socket.receive().ifPresent(this::note);
            }
        } catch (RuntimeException e) {
            alarm.raise(e);
        }
    }

    private void note(AddressSocket.Received received) {
        Optional<String> host = Optional.ofNullable(names.get(received.namespace()));
        if (host.isEmpty()) {
            return;
        }
        for (AddressChange change : AddressChange.read(received.datagram())) {
            String address = change.address().getHostAddress();
            HostAddress key = new HostAddress(received.namespace(), address);
            Place place = new Place(change.prefix(), change.interfaceIndex());
            if (change.present()) {
                places.put(key, place);
                timeline.appeared(System.nanoTime(), host.get(), address);
            } else {
                places.remove(key, place);
                if (!places.containsKey(key)) {
                    timeline.vanished(System.nanoTime(), host.get(), address);
                }
            }
        }
    }

    @Override
    public void close() {
        closing = true;
        try {
            thread.join();
            socket.close();
        } catch (InterruptedException e) {
            // The reader may still be using the socket's memory: it is left to the end of the
            // process.
            Thread.currentThread().interrupt();
        }
    }
}
