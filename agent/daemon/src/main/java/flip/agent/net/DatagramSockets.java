package flip.agent.net;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoOps;
import io.netty.channel.nio.NioSelectableChannelIoHandle;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * UDP sockets of this server, all with one port. Each server to which this one sends is heard on a socket of its own.
 * The kernel sorts the datagrams by sender, so a stranger's never takes the place of a server's. All other senders
 * share one socket, which is read at a limited rate. Only on the event loop.
 */
// Nothing depends on how a timer ends.
@SuppressWarnings("FutureReturnValueIgnored")
final class DatagramSockets {
    /** Most datagrams from the shared socket in one turn: enough for 250 servers behind NAT. */
    static final int MAX_SHARED = 200;

    private static final Duration TURN = Duration.ofMillis(100);

    /** Most reads of one socket in a row. Then the other sockets and the timers get their time. */
    private static final int MAX_CONSECUTIVE_READS = 32;

    /**
     * Most reads of all sockets before the timers get their time. After that, each socket is read only once. Otherwise
     * a flood with the addresses of many servers would delay the end of a lease.
     */
    static final int MAX_BEFORE_TIMERS = 4 * MAX_CONSECUTIVE_READS;

    /**
     * Most costly forgeries that are opened in {@link #MAX_CONSECUTIVE_READS} reads, on the sockets of all servers
     * together. The count also starts anew whenever the event loop has caught up.
     */
    static final int MAX_COSTLY_FORGERIES = 4;

    /** Kernel's receive buffer. It has room for some hundred datagrams, and drops more. */
    private static final int RECEIVE_BUFFER_BYTES = 256 * 1024;

    /**
     * Kernel's send buffer. For seconds, packets to servers that are switched off stay in it. The kernel may give less.
     */
    private static final int SEND_BUFFER_BYTES = 1024 * 1024;

    private static final Logger log = LoggerFactory.getLogger(DatagramSockets.class);

    private final IoEventLoop loop;
    private final InetSocketAddress at;
    private final PacketHandler packetHandler;
    private final NetworkEventLog eventLog;
    private final DatagramChannel shared;
    private final Map<InetSocketAddress, DatagramChannel> ofServers = new HashMap<>();

    /** Further shared sockets, one on each address by which the other servers know this one. */
    private final Map<InetAddress, DatagramChannel> ofSources = new LinkedHashMap<>();

    private List<InetAddress> ownAddresses = List.of();

    /** Own address for each address of a server. */
    private Map<InetSocketAddress, InetAddress> sources = Map.of();

    /** Longer than any datagram of flip, so that an oversized one is noticed. */
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(Sealer.MAX_DATAGRAM_BYTES + 1);

    /** Datagrams from the shared socket since the turn began. */
    private int inTurn;

    private long turnNanos = System.nanoTime();

    /** Reads since the event loop last ran its timers and tasks. */
    private int beforeTimers;

    private int costlyForgeries;

    /** Sockets of servers on which a forged datagram has arrived. Only these skip any. */
    private final Set<DatagramChannel> withForgeries = Collections.newSetFromMap(new WeakHashMap<>());

    /** Opens the shared socket. Any thread may call this. */
    DatagramSockets(IoEventLoop loop, InetSocketAddress at, PacketHandler packetHandler, NetworkEventLog eventLog)
            throws PortBindException {
        this(loop, at, packetHandler, eventLog, false);
    }

    private DatagramSockets(
            IoEventLoop loop,
            InetSocketAddress at,
            PacketHandler packetHandler,
            NetworkEventLog eventLog,
            boolean ownsPort)
            throws PortBindException {
        this.loop = loop;
        this.at = at;
        this.packetHandler = packetHandler;
        this.eventLog = eventLog;
        try {
            // The port is shared only after the bind, so a second agent still finds it in use.
            // Other users may still bind a high port.
            shared = open(socket -> socket.setOption(StandardSocketOptions.SO_REUSEPORT, ownsPort)
                    .bind(at)
                    .setOption(StandardSocketOptions.SO_REUSEPORT, true)
                    .setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES));
        } catch (IOException | UnsupportedOperationException e) {
            throw PortBindException.of("udp", at, e);
        }

        listen(shared);
    }

    /**
     * Listens on these addresses, and sends from them, even if the port is open on all. The kernel might choose another
     * one, even one from a forged router advertisement. The other servers would take those packets for a stranger's,
     * and a flood could crowd them out.
     *
     * @param newSources own address for each address of a server
     * @return whether all addresses are open
     */
    boolean useAddresses(List<InetAddress> own, Map<InetSocketAddress, InetAddress> newSources) {
        if (!shared.isOpen()) {
            return false;
        }
        Map<InetSocketAddress, InetAddress> before = Maps.toMap(ofServers.keySet(), this::sourceFor);
        ownAddresses = own;
        sources = newSources;
        for (InetAddress former : List.copyOf(ofSources.keySet())) {
            if (!own.contains(former)) {
                close(Objects.requireNonNull(ofSources.remove(former)));
            }
        }
        own.stream().filter(address -> !isOpenOn(address)).forEach(this::openShared);
        keepOnly(Sets.filter(before.keySet(), server -> sourceFor(server).equals(before.get(server))));
        return own.stream().allMatch(this::isOpenOn);
    }

    /** Opens the sockets that replace these, and closes these. After a failure, these stay open. */
    DatagramSockets moveTo(InetSocketAddress next) throws PortBindException {
        DatagramSockets opened =
                new DatagramSockets(loop, next, packetHandler, eventLog, next.getPort() == at.getPort());
        close();
        return opened;
    }

    /** Addresses with a shared socket of their own. */
    Set<InetAddress> furtherAddresses() {
        return ofSources.keySet();
    }

    boolean isOpenOn(InetAddress address) {
        return address.equals(at.getAddress()) || ofSources.containsKey(address);
    }

    private void openShared(InetAddress address) {
        boolean listensOnAll = at.getAddress().isAnyLocalAddress();
        if (listensOnAll && !ListenAddress.source(at.getAddress(), address).equals(address)) {
            return;
        }
        try {
            // Unless this agent has the port there already, nobody else may have it.
            DatagramChannel opened = open(socket -> socket.setOption(StandardSocketOptions.SO_REUSEPORT, listensOnAll)
                    .bind(new InetSocketAddress(address, at.getPort()))
                    .setOption(StandardSocketOptions.SO_REUSEPORT, true)
                    .setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES));
            ofSources.put(address, opened);
            listen(opened);
        } catch (IOException | UnsupportedAddressTypeException e) {
            // The interface may be missing, or an IPv6 address too new. The caller tries again.
            eventLog.count(NetworkEvent.BIND_FAILED, new InetSocketAddress(address, at.getPort()));
            log.debug("cannot listen on {}: {}", address, e.toString());
        }
    }

    /** Binds one more socket to the port. */
    private DatagramChannel join(DatagramChannel socket, InetAddress address) throws IOException {
        return socket.setOption(StandardSocketOptions.SO_REUSEPORT, true)
                .bind(new InetSocketAddress(address, at.getPort()));
    }

    /** Address from which packets go to that one. The wildcard leaves the choice to the kernel. */
    InetAddress sourceFor(InetSocketAddress to) {
        if (ownAddresses.isEmpty()) {
            return at.getAddress();
        }
        InetAddress source = Objects.requireNonNullElseGet(
                sources.get(to), () -> NetworkPaths.source(ownAddresses, List.of(to.getAddress()), to.getAddress()));
        boolean sameVersion = source instanceof Inet4Address == to.getAddress() instanceof Inet4Address;
        return sameVersion && isOpenOn(source) ? source : at.getAddress();
    }

    /**
     * Sends a datagram. Returns false if the kernel has no room for it.
     *
     * @param listed whether the roster has a server there. Only that gets a socket of its own
     * @throws java.nio.channels.UnsupportedAddressTypeException for the other version of IP
     */
    boolean send(InetSocketAddress server, byte[] datagram, boolean listed) throws IOException {
        if (listed && !ofServers.containsKey(server) && shared.isOpen()) {
            expect(server);
        }
        DatagramChannel socket = ofSources.getOrDefault(sourceFor(server), shared);
        if (socket.send(buffer.clear().put(datagram).flip(), server) > 0) {
            return true;
        }
        // Packets to others may fill the shared buffer. The socket of the server is only the second
        // choice, because each forged ICMP error fails one of its writes.
        DatagramChannel own = ofServers.get(server);
        return own != null && own.write(buffer) > 0;
    }

    /** Closes the sockets of all other addresses. A stranger may have one of them by now. */
    void keepOnly(Set<InetSocketAddress> servers) {
        for (InetSocketAddress former :
                Sets.difference(ofServers.keySet(), servers).immutableCopy()) {
            close(Objects.requireNonNull(ofServers.remove(former)));
        }
    }

    /** Tells whether a server has this address. */
    boolean isOfServer(InetAddress address) {
        return ofServers.keySet().stream()
                .anyMatch(server -> server.getAddress().equals(address));
    }

    void close() {
        close(shared);
        ofSources.values().forEach(DatagramSockets::close);
        ofServers.values().forEach(DatagramSockets::close);
    }

    private static void close(DatagramChannel socket) {
        try {
            socket.close();
        } catch (IOException e) {
            log.debug("a socket was not closed: {}", e.getMessage());
        }
    }

    /** Gives a server a socket of its own. */
    private void expect(InetSocketAddress server) {
        try {
            requireRoute(server);
            DatagramChannel own = open(socket -> join(socket, sourceFor(server)).connect(server));
            ofServers.put(server, own);
            listen(own);
        } catch (IOException e) {
            // No route leads there, for instance. The next packet tries again.
            log.debug("{} is heard on the shared socket: {}", server, e.toString());
        }
    }

    /**
     * Tries the route with a spare socket. Until it is connected, a socket on the agent's port would take other
     * servers' datagrams.
     */
    private void requireRoute(InetSocketAddress server) throws IOException {
        try {
            open(trial -> trial.bind(new InetSocketAddress(sourceFor(server), 0))
                            .connect(server))
                    .close();
        } catch (BindException e) {
            // A user may have taken all free ports. The socket itself needs none of them.
            log.debug("no port for a trial of the route to {}: {}", server, e.toString());
        }
    }

    private interface Setup {
        void of(DatagramChannel socket) throws IOException;
    }

    private DatagramChannel open(Setup setup) throws IOException {
        DatagramChannel socket = DatagramChannel.open(
                at.getAddress() instanceof Inet4Address ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
        try {
            socket.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                    .configureBlocking(false);
            setup.of(socket);
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    @SuppressWarnings("try") // Netty closes the handle, and no try block.
    private void listen(DatagramChannel socket) {
        Future<IoRegistration> registered = loop.register(new NioSelectableChannelIoHandle<>(socket) {
            @Override
            protected void handle(DatagramChannel ready, SelectionKey key) {
                PacketHandler.guarded(() -> read(ready, key)).run();
            }
        });
        registered.addListener(done -> registered.getNow().submit(NioIoOps.READ));
    }

    /**
     * Reads the waiting datagrams. An error does not end the reads: a connected socket reports each ICMP message, and
     * anybody can forge those. Netty's own channel would read nothing else meanwhile.
     */
    private void read(DatagramChannel socket, SelectionKey key) {
        boolean isShared = socket.equals(shared) || ofSources.containsValue(socket);
        if (beforeTimers == 0) {
            loop.execute(() -> beforeTimers = 0);
        }
        int maxReads = beforeTimers < MAX_BEFORE_TIMERS ? MAX_CONSECUTIVE_READS : 1;
        for (int reads = 0; reads < maxReads; reads++) {
            if (beforeTimers++ % MAX_CONSECUTIVE_READS == 0) {
                costlyForgeries = 0;
            }
            try {
                if (!(socket.receive(buffer.clear()) instanceof InetSocketAddress from)) {
                    // The kernel wakes the loop for a datagram with a wrong checksum, and then
                    // drops it.
                    if (reads == 0 && isShared && isTurnUsedUp()) {
                        eventLog.count(NetworkEvent.DAMAGED_FLOOD, at);
                        pause(key);
                    }
                    return;
                }
                byte[] datagram = new byte[buffer.flip().remaining()];
                buffer.get(datagram);
                if (isShared) {
                    packetHandler.received(from, datagram);
                } else {
                    openUnlessBehind(socket, from, datagram);
                }
                if (!key.isValid()) {
                    return; // The answer found that an address has changed, and closed this socket.
                }
                if (isShared && isTurnUsedUp()) {
                    eventLog.count(NetworkEvent.FLOOD, from);
                    pause(key);
                    return;
                }
            } catch (IOException e) {
                if (isShared) {
                    eventLog.count(NetworkEvent.RECEIVE_FAILED, at);
                }
            }
        }
    }

    /** Skips costly datagrams while forged ones queue up. So pings and acks are still read. */
    private void openUnlessBehind(DatagramChannel socket, InetSocketAddress from, byte[] datagram) {
        boolean costly = packetHandler.isCostly(datagram);
        if (costly && costlyForgeries >= MAX_COSTLY_FORGERIES && withForgeries.contains(socket)) {
            eventLog.count(NetworkEvent.SKIPPED, from);
        } else if (!packetHandler.received(from, datagram) && costly) {
            costlyForgeries++;
            withForgeries.add(socket);
        }
    }

    private boolean isTurnUsedUp() {
        long now = System.nanoTime();
        if (now - turnNanos >= TURN.toNanos()) {
            turnNanos = now;
            inTurn = 0;
        }
        return ++inTurn >= MAX_SHARED;
    }

    private void pause(SelectionKey key) {
        key.interestOps(0);
        loop.schedule(
                () -> {
                    if (key.isValid()) {
                        key.interestOps(SelectionKey.OP_READ);
                    }
                },
                TURN.toNanos(),
                TimeUnit.NANOSECONDS);
    }
}
