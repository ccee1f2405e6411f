package flip.agent.helper.watch;

import flip.agent.address.AddressSpec;
import flip.agent.helper.io.LineChannel;
import flip.agent.helper.net.Announcer;
import flip.agent.helper.net.Claim;
import flip.agent.helper.net.ClaimListener;
import flip.agent.helper.net.VirtualAddress;
import flip.agent.kernel.AddressKey;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.agent.kernel.Rtnetlink;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds other hosts that have an address. It says {@code rival} of a held address, {@code free} or {@code used} of one
 * that was asked about, and {@code deaf} or {@code hears} of an interface.
 */
final class ConflictDetector implements AutoCloseable {
    /** The pause between two readings of packets. So a flood cannot fill a processor. */
    private static final Duration READ_PAUSE = Duration.ofMillis(20);

    private final Kernel kernel;
    private final LineChannel channel;
    private final Rtnetlink rtnetlink;
    private final NetworkCache network;
    private final Announcer announcer;
    private final AddressYielder yielder;
    private final RivalReporter rivals;
    private final Map<String, AddressSpec> specs = new HashMap<>();
    private final Map<String, AddressProbe> probes = new LinkedHashMap<>();

    /** By the name in the config. */
    private final Map<String, WatchedInterface> interfaces = new HashMap<>();

    /** When the reading of packets resumes; FOREVER outside of a pause. */
    private Moment resumeAt = Moment.FOREVER;

    ConflictDetector(
            Kernel kernel,
            LineChannel channel,
            Rtnetlink rtnetlink,
            NetworkCache network,
            Announcer announcer,
            AddressYielder yielder) {
        this.kernel = kernel;
        this.channel = channel;
        this.rtnetlink = rtnetlink;
        this.network = network;
        this.announcer = announcer;
        this.yielder = yielder;
        this.rivals = new RivalReporter(channel);
    }

    /** Reports the rivals of an address from now on. The name must not be in use. */
    void watch(String name, VirtualAddress address) {
        specs.put(name, address.spec());
        WatchedInterface watched = interfaceOf(address.spec());
        watched.names
                .computeIfAbsent(address.address(), _ -> new ArrayList<>(1))
                .add(name);
        watched.listen(address.index(), Set.of(address.address()));
    }

    /** Begins to ask who has an address. The name must not be in use. */
    void probe(Moment now, String name, VirtualAddress address) {
        watch(name, address);
        probes.put(name, new AddressProbe(now));
    }

    void remove(String name) {
        AddressSpec spec = specs.remove(name);
        if (spec == null) {
            return;
        }
        probes.remove(name);
        rivals.forget(name);
        Map<InetAddress, List<String>> names = interfaceOf(spec).names;
        List<String> sharing = Objects.requireNonNull(names.get(spec.address()));
        sharing.remove(name);
        if (sharing.isEmpty()) {
            names.remove(spec.address());
        }
    }

    /** Returns whether any name stands for this address. */
    boolean watches(AddressSpec spec) {
        return interfaceOf(spec).names.containsKey(spec.address());
    }

    boolean isDeafAnywhere() {
        return interfaces.values().stream().anyMatch(watched -> watched.deaf);
    }

    /**
     * Listens anew where that is necessary. An interface may go, and come back with another index. Unused sockets are
     * closed only here, because that is slow, and a takeover may follow a probe.
     *
     * @return the index of each interface in use that exists, by its name in the config
     */
    Map<String, Integer> checkInterfaces() {
        Map<String, Integer> indexes = new HashMap<>();
        for (WatchedInterface watched : List.copyOf(interfaces.values())) {
            if (watched.names.isEmpty()) {
                watched.listener.close();
                interfaces.remove(watched.name);
                continue;
            }
            try {
                int index = rtnetlink
                        .indexOf(watched.name)
                        .orElseThrow(() -> new ErrnoException("interface", ErrnoException.ENODEV));
                indexes.put(watched.name, index);
                watched.listen(index, Set.of());
            } catch (IOException e) {
                watched.fail(e);
            }
        }
        return indexes;
    }

    /** Returns the sockets to wait for. There are none in a pause. */
    List<Integer> descriptors() {
        List<Integer> descriptors = new ArrayList<>();
        if (resumeAt.equals(Moment.FOREVER)) {
            interfaces.values().forEach(watched -> descriptors.addAll(watched.listener.descriptors()));
        }
        return descriptors;
    }

    Moment nextDue() {
        Moment next = Moment.earlier(resumeAt, rivals.nextDue());
        for (AddressProbe probe : probes.values()) {
            next = Moment.earlier(next, probe.nextDue());
        }
        return next;
    }

    /** Reads packets if one of the sockets is ready, and does what is due. */
    void runDue(Moment now, Set<Integer> ready) {
        if (!resumeAt.isAfter(now)) {
            resumeAt = Moment.FOREVER;
        }
        rivals.runDue(now);
        // No verdict may overlook an answer that came in the pause.
        if (!probes.isEmpty() || !Collections.disjoint(ready, descriptors())) {
            interfaces.values().forEach(watched -> readClaims(now, watched));
            resumeAt = kernel.now().plus(READ_PAUSE);
        }
        new LinkedHashMap<>(probes).forEach((name, probe) -> advance(now, name, probe));
    }

    private void readClaims(Moment now, WatchedInterface watched) {
        List<Claim> claims = watched.receive();
        if (!claims.isEmpty()) {
            network.update(); // A MAC of this host may be as new as these packets.
        }
        for (Claim claim : claims) {
            List<String> names = watched.names.get(claim.address());
            // A bond, a bridge or a switch may return our own packets.
            if (names == null || network.isOwnMac(claim.mac())) {
                continue;
            }
            for (String name : names) {
                AddressProbe probe = probes.get(name);
                if (probe == null) {
                    rivals.report(now, name, claim.mac());
                    yielder.onClaim(now, name, claim.mac());
                } else {
                    probe.onClaim(claim.mac());
                }
            }
        }
    }

    private void advance(Moment now, String name, AddressProbe probe) {
        switch (probe.advance(now)) {
            case WAIT -> {}
            case SEND -> sendProbe(Objects.requireNonNull(specs.get(name)));
            case FREE -> {
                channel.send("free", name);
                remove(name);
            }
            case USED -> {
                channel.send("used", name, probe.holder());
                remove(name);
            }
        }
    }

    private void sendProbe(AddressSpec spec) {
        try {
            announcer.probe(new AddressKey(interfaceOf(spec).index, spec.address()));
        } catch (IOException e) {
            // It counts as unanswered. The first announcement logs what is wrong.
        }
    }

    private WatchedInterface interfaceOf(AddressSpec spec) {
        return interfaces.computeIfAbsent(spec.options().interfaceName(), WatchedInterface::new);
    }

    @Override
    public void close() {
        interfaces.values().forEach(watched -> watched.listener.close());
    }

    /** An interface, and the names of the addresses on it. */
    private final class WatchedInterface {
        final String name;
        final Map<InetAddress, List<String>> names = new HashMap<>();
        final ClaimListener listener = new ClaimListener(kernel);
        int index;
        boolean deaf;

        WatchedInterface(String name) {
            this.name = name;
        }

        void listen(int currentIndex, Set<InetAddress> added) {
            boolean reopen = deaf || currentIndex != index;
            if (reopen) {
                listener.close();
                index = currentIndex;
            }
            try {
                for (InetAddress address : reopen ? names.keySet() : added) {
                    listener.listenFor(new AddressKey(index, address));
                }
                if (deaf) {
                    deaf = false;
                    channel.send("hears", name);
                }
            } catch (IOException e) {
                fail(e);
            }
        }

        List<Claim> receive() {
            try {
                return listener.receive();
            } catch (IOException e) {
                fail(e);
                return List.of();
            }
        }

        void fail(IOException cause) {
            listener.close();
            if (!deaf) {
                deaf = true;
                channel.send("deaf", name, String.valueOf(cause.getMessage()));
            }
        }
    }
}
