package flip.agent.net;

import com.google.common.collect.Maps;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.UnsupportedAddressTypeException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Port of this server. Short payloads travel as sealed datagrams, longer ones as sealed frames over TCP.
 *
 * <p>Only the {@link FrameOpener} works beside the event loop, and {@link #send} may be called only on the loop.
 * Packets may be lost, as on any network. A loss that is noticed is counted, and throws nothing.
 */
// The result of a close or a write is checked where it matters. Elsewhere the close future tells.
@SuppressWarnings("FutureReturnValueIgnored")
public final class SealedEndpoint implements AutoCloseable {
    /** Longest time for one transfer over TCP, from the first packet to the last. */
    static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

    /** Connections that wait in the kernel. A burst of strangers must leave room for a server. */
    private static final int BACKLOG = 1024;

    private static final Duration BIND_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Logger log = LoggerFactory.getLogger(SealedEndpoint.class);

    private final EventLoop loop;
    private final PacketHandler packetHandler;
    private final NetworkEventLog eventLog = new NetworkEventLog(System::nanoTime, log::warn);
    private final Opener opener;

    private final FrameOpener frameOpener;
    private final InboundTransfers inboundTransfers;
    private final OutboundTransfers outboundTransfers;

    /** TCP listeners, by their address. */
    private final Map<InetSocketAddress, ChannelFuture> tcp = new ConcurrentHashMap<>();

    private final Future<?> flushing;
    private volatile InetSocketAddress at;
    private volatile LocalAddress own;
    private DatagramSockets udp;

    /** Whether a send has failed for want of the own address, since {@link #listenAt}. */
    private boolean isAddressLost;

    private boolean isClosed;
    private KeyRing keys;
    private Sealer sealer;

    private SealedEndpoint(
            EventLoopGroup group,
            InetSocketAddress at,
            KeyRing keys,
            PayloadReceiver payloadReceiver,
            Duration transferTimeout)
            throws PortBindException {
        this.loop = group.next();
        this.at = at;
        this.own = new LocalAddress(at.getAddress(), PortBindException::isOfThisHost);
        this.keys = keys;
        this.sealer = new Sealer(keys, new SecureRandom());
        this.opener = new Opener(keys);
        warmUp(sealer, opener);
        this.packetHandler = new PacketHandler(opener, payloadReceiver, eventLog);
        this.udp = new DatagramSockets((IoEventLoop) loop, at, packetHandler, eventLog);
        this.frameOpener = new FrameOpener(loop, keys, packetHandler);
        this.inboundTransfers =
                new InboundTransfers(frameOpener, eventLog, transferTimeout, address -> udp.isOfServer(address));
        this.outboundTransfers = new OutboundTransfers(loop, eventLog, transferTimeout, to -> udp.sourceFor(to));

        try {
            tcp.put(at, awaitBound("tcp", connections().bind(at)));
        } catch (PortBindException e) {
            frameOpener.close();
            loop.submit(udp::close).awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
            throw e;
        }
        long period = NetworkEventLog.PERIOD.toMillis();
        this.flushing =
                loop.scheduleAtFixedRate(PacketHandler.guarded(eventLog::flush), period, period, TimeUnit.MILLISECONDS);
    }

    /**
     * Opens the port at this address. Waits for the event loop, so do not call it there. The receiver may be called
     * before this method returns.
     */
    public static SealedEndpoint bind(
            EventLoopGroup group, InetSocketAddress at, KeyRing keys, PayloadReceiver payloadReceiver)
            throws PortBindException {
        return bind(group, at, keys, payloadReceiver, TRANSFER_TIMEOUT);
    }

    static SealedEndpoint bind(
            EventLoopGroup group,
            InetSocketAddress at,
            KeyRing keys,
            PayloadReceiver payloadReceiver,
            Duration transferTimeout)
            throws PortBindException {
        if (at.isUnresolved()) {
            throw PortBindException.of("udp", at, new IllegalArgumentException("no address"));
        }
        return new SealedEndpoint(group, at, keys, payloadReceiver, transferTimeout);
    }

    /**
     * Seals and sends a payload to one server. A datagram goes to each of its addresses, and the receiver's replay
     * window drops the copies. A frame goes to the first address that takes it. Only on the event loop. The array may
     * be reused.
     *
     * @param listed whether the roster has a server at that address. Any other address may be that of a stranger with a
     *     recorded packet, so the limits for strangers still hold for it
     */
    public void send(List<InetSocketAddress> addresses, byte[] payload, boolean listed) {
        if (!loop.inEventLoop()) {
            throw new AssertionError(
                    "send was called on " + Thread.currentThread().getName());
        }
        if (addresses.isEmpty()) {
            return;
        }
        if (addresses.stream().anyMatch(InetSocketAddress::isUnresolved)) {
            eventLog.count(NetworkEvent.SEND_FAILED, addresses.get(0));
        } else if (payload.length > Sealer.MAX_DATAGRAM_PAYLOAD_BYTES) {
            outboundTransfers.send(addresses, payload, listed, sealer);
        } else {
            byte[] sealed = sealer.seal(payload);
            addresses.forEach(to -> sendDatagram(to, sealed, listed));
        }
    }

    /** Address on which the port is open. Any thread may call this. */
    public InetAddress address() {
        return at.getAddress();
    }

    /**
     * Moves the port, unless it is there already. {@link #listenOnTcp} must follow. Only on the event loop.
     *
     * @param expected address at which the others send to this server, which the host should have
     * @return whether the port is there. If not, it stays where it was: call this again later
     */
    boolean listenAt(InetSocketAddress next, InetAddress expected) {
        isAddressLost = false;
        own = new LocalAddress(expected, PortBindException::isOfThisHost);
        if (isClosed || next.equals(at)) {
            return true;
        }
        try {
            udp = udp.moveTo(next);
        } catch (PortBindException e) {
            eventLog.count(NetworkEvent.BIND_FAILED, next);
            log.debug("{}", e.getMessage());
            return false;
        }
        at = next;
        log.info("listens on {} port {}", next.getAddress().getHostAddress(), next.getPort());
        return true;
    }

    /** Returns whether a send has failed because the host has lost the own address. Only on the event loop. */
    boolean isAddressLost() {
        return isAddressLost;
    }

    /**
     * Listens on the addresses by which the other servers know this one, and sends from them. {@link #listenOnTcp} must
     * follow. Only on the event loop.
     *
     * @param sources own address for each address of a server
     * @return whether all are open. If not, call this again later
     */
    boolean useAddresses(List<InetAddress> addresses, Map<InetSocketAddress, InetAddress> sources) {
        return udp.useAddresses(addresses, sources);
    }

    /**
     * Listens for TCP wherever the UDP port is open, and nowhere else. Only on the event loop.
     *
     * @return whether all listeners are open. If not, call this again later
     */
    boolean listenOnTcp() {
        if (isClosed) {
            return true;
        }
        Set<InetSocketAddress> wanted = new HashSet<>(Set.of(at));
        if (!at.getAddress().isAnyLocalAddress()) {
            udp.furtherAddresses().forEach(it -> wanted.add(new InetSocketAddress(it, at.getPort())));
        }
        Map<InetSocketAddress, ChannelFuture> former = Maps.filterKeys(tcp, it -> !wanted.contains(it));
        former.values().forEach(binding -> binding.channel().close());
        former.clear();
        tcp.values().removeIf(binding -> binding.cause() != null);
        boolean isComplete = true;
        for (InetSocketAddress local : wanted) {
            isComplete &= tcp.computeIfAbsent(local, this::bindTcp).isSuccess();
        }
        return isComplete;
    }

    private ChannelFuture bindTcp(InetSocketAddress local) {
        return connections().bind(local).addListener(done -> {
            if (!done.isSuccess()) {
                loop.execute(() -> eventLog.count(NetworkEvent.BIND_FAILED, local));
            }
        });
    }

    /** Addresses of servers whose last datagram had another key, and is not older than this. Only on the event loop. */
    Set<InetSocketAddress> withOtherKey(Duration maxAge) {
        return packetHandler.withOtherKey(maxAge);
    }

    /** Puts all other addresses under the limits for strangers. Only on the event loop. */
    public void keepOnly(Set<InetSocketAddress> servers) {
        udp.keepOnly(servers);
        packetHandler.expect(servers);
    }

    /**
     * Seals with a new salt from now on, because this virtual machine may have been copied, or reset to an earlier
     * state. Only on the event loop.
     */
    public void renewSalt() {
        sealer = new Sealer(keys, new SecureRandom());
    }

    /** Seals and opens with these keys from now on. Only on the event loop. */
    public void use(KeyRing others) {
        keys = others;
        opener.use(others);
        frameOpener.use(others);
        renewSalt();
    }

    /**
     * Seals a datagram that another program may send, such as a last will. Only on the event loop.
     *
     * @throws IllegalArgumentException if the payload is too long for one datagram
     */
    public byte[] sealedDatagram(byte[] payload) {
        if (payload.length > Sealer.MAX_DATAGRAM_PAYLOAD_BYTES) {
            throw new IllegalArgumentException("one datagram carries at most "
                    + Sealer.MAX_DATAGRAM_PAYLOAD_BYTES
                    + " bytes, not "
                    + payload.length);
        }
        return sealer.seal(payload);
    }

    /** Tells quickly whether a datagram may be of this cluster. Only on the event loop. */
    public boolean mayOpen(byte[] sealed) {
        return opener.mayOpen(sealed);
    }

    /** Opens a datagram that came by another socket; empty if it is not of this cluster. Only on the event loop. */
    public Optional<byte[]> openDatagram(byte[] sealed) {
        return opener.open(sealed, Sealer.MAX_DATAGRAM_BYTES) instanceof OpenResult.Payload payload
                ? Optional.of(payload.bytes())
                : Optional.empty();
    }

    /** Counts a payload that is no message of this version. Only on the event loop. */
    public void refused(InetSocketAddress from) {
        eventLog.count(NetworkEvent.REFUSED_UNDECODABLE, from);
    }

    /** Number of network events of each kind so far. Any thread may call this. */
    public Map<NetworkEvent, Long> counters() {
        return eventLog.snapshot();
    }

    /** Closes the port and ends all transfers. A second call does nothing. */
    @Override
    public void close() {
        frameOpener.close();
        if (loop.isShuttingDown()) {
            // An event loop that shuts down closes its channels itself.
            return;
        }
        Future<?> closed = loop.submit(this::closeAll);
        if (!loop.inEventLoop()) {
            closed.awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());

            tcp.values().forEach(it -> it.channel().closeFuture().awaitUninterruptibly(CLOSE_TIMEOUT.toMillis()));
        }
    }

    private void closeAll() {
        flushing.cancel(false);
        eventLog.flush();
        isClosed = true;
        tcp.values().forEach(binding -> binding.channel().close());
        udp.close();

        inboundTransfers.close();
        outboundTransfers.close();
    }

    private void sendDatagram(InetSocketAddress to, byte[] sealed, boolean listed) {
        try {
            if (udp.send(to, sealed, listed)) {
                eventLog.count(NetworkEvent.DATAGRAM_SENT);
            } else {
                eventLog.count(NetworkEvent.SEND_DROPPED, to);
            }
        } catch (IOException | UnsupportedAddressTypeException e) {
            isAddressLost = problem().isPresent();
            eventLog.count(isAddressLost ? NetworkEvent.SEND_WITHOUT_ADDRESS : NetworkEvent.SEND_FAILED, to);
        }
    }

    /** Reason why no server can reach this one any more; empty while the host has its address. */
    public Optional<String> problem() {
        return own.problem();
    }

    /** Uses the ciphers once, because the first use loads their classes. No datagram should wait for that. */
    private static void warmUp(Sealer sealer, Opener opener) {
        OpenResult openResult = opener.open(sealer.seal(new byte[1]), Sealer.MAX_DATAGRAM_BYTES);
        if (!(openResult instanceof OpenResult.Payload)) {
            throw new AssertionError("cannot open our own packet: " + openResult);
        }
    }

    private ServerBootstrap connections() {
        return new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                // A closed listener keeps its port until the next turn of the loop. The UDP port keeps a second agent
                // out.
                .option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true)
                .childHandler(inboundTransfers);
    }

    private ChannelFuture awaitBound(String protocol, ChannelFuture binding) throws PortBindException {
        if (!binding.awaitUninterruptibly(BIND_TIMEOUT.toMillis())) {
            binding.channel().close();
            throw PortBindException.of(protocol, at, new IllegalStateException("no answer within " + BIND_TIMEOUT));
        }
        Throwable cause = binding.cause();
        if (cause != null) {
            throw PortBindException.of(protocol, at, cause);
        }
        return binding;
    }
}
