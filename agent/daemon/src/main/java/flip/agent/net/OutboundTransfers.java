package flip.agent.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Outbound frames, each over its own connection. A frame over the limits is dropped and counted, as a network may do.
 * Its sender will send it again. A frame that fails is tried at the next address of its server. Copies on all paths at
 * once would let a lost path use up the limits.
 */
// The result of a close or a write is checked where it matters. Elsewhere the close future tells.
@SuppressWarnings("FutureReturnValueIgnored")
final class OutboundTransfers {
    static final int MAX_TRANSFERS = 64;

    /**
     * Most transfers to one server. A server that accepts connections but reads nothing must not take the places of the
     * others.
     */
    static final int MAX_TRANSFERS_PER_SERVER = 4;

    /** Memory of all transfers to servers: two of the longest frames. One server may take half. */
    static final int MAX_HELD_BYTES = 2 * Sealer.MAX_FRAME_BYTES;

    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /** Time for which an address comes last after a failure. */
    private static final Duration FAILURE_RETENTION = Duration.ofSeconds(30);

    /** Send buffer of the kernel. Once a transfer is written, all but this much has arrived. */
    static final int SEND_BUFFER_BYTES = 64 * 1024;

    private final EventLoop loop;
    private final NetworkEventLog eventLog;
    private final Duration timeout;
    private final Function<InetSocketAddress, InetAddress> source;
    private final Map<Transfer, Channel> inFlight = new LinkedHashMap<>();

    /** When a transfer to an address last failed. Datagrams may arrive where TCP does not. */
    private final Map<InetSocketAddress, Long> failedNanos = new HashMap<>();

    /** Sends from the address that {@code source} names for each receiver, even on a host with many. */
    OutboundTransfers(
            EventLoop loop,
            NetworkEventLog eventLog,
            Duration timeout,
            Function<InetSocketAddress, InetAddress> source) {
        this.loop = loop;
        this.eventLog = eventLog;
        this.timeout = timeout;
        this.source = source;
    }

    /**
     * Starts a transfer, or counts it as dropped. A stranger can choose the unlisted addresses. So they all count as
     * one server, and take nothing from the limits of listed ones.
     */
    void send(List<InetSocketAddress> addresses, byte[] payload, boolean listed, Sealer sealer) {
        int bytes = payload.length + Sealer.OVERHEAD_BYTES;
        List<Transfer> sameClass =
                inFlight.keySet().stream().filter(it -> it.listed == listed).toList();
        List<Transfer> toServer = sameClass.stream()
                .filter(it -> !listed || addresses.contains(it.to))
                .toList();
        if (sameClass.size() >= MAX_TRANSFERS
                || heldBytes(sameClass) + bytes > MAX_HELD_BYTES
                || toServer.size() >= MAX_TRANSFERS_PER_SERVER
                || heldBytes(toServer) + bytes > MAX_HELD_BYTES / 2) {
            eventLog.count(NetworkEvent.TRANSFER_DROPPED, addresses.get(0));
            return;
        }
        failedNanos.values().removeIf(at -> System.nanoTime() - at > FAILURE_RETENTION.toNanos());
        List<InetSocketAddress> ordered = addresses.stream()
                .sorted(Comparator.comparing(failedNanos::containsKey))
                .toList();
        // Sealing comes last, because a megabyte holds the event loop up for 50 ms.
        new Transfer(ordered, sealer.seal(payload), listed).begin();
    }

    private static int heldBytes(List<Transfer> transfers) {
        return transfers.stream().mapToInt(it -> it.sealed.length).sum();
    }

    void close() {
        List.copyOf(inFlight.keySet()).forEach(it -> it.end(NetworkEvent.TRANSFER_FAILED));
    }

    /** One frame, and the connection that carries it. */
    private final class Transfer extends SimpleChannelInboundHandler<ByteBuf> {
        private final InetSocketAddress to;
        private final List<InetSocketAddress> fallbacks;
        private final byte[] sealed;
        private final boolean listed;

        Transfer(List<InetSocketAddress> addresses, byte[] sealed, boolean listed) {
            this.listed = listed;
            this.to = addresses.get(0);
            this.fallbacks = addresses.subList(1, addresses.size());
            this.sealed = sealed;
        }

        void begin() {
            Bootstrap bootstrap = new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_TIMEOUT.toMillis())
                    .option(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES)
                    .disableResolver()
                    .handler(this);
            InetSocketAddress local = new InetSocketAddress(source.apply(to), 0);
            ChannelFuture connected =
                    local.getAddress().isAnyLocalAddress() ? bootstrap.connect(to) : bootstrap.connect(to, local);
            inFlight.put(this, connected.channel());
            Future<?> deadline =
                    loop.schedule(PacketHandler.guarded(this::fail), timeout.toMillis(), TimeUnit.MILLISECONDS);
            connected.channel().closeFuture().addListener(closed -> deadline.cancel(false));
            connected.addListener(outcome -> {
                // If not even a socket could be opened, Netty calls this on a thread of its
                // own.
                if (!outcome.isSuccess()) {
                    loop.execute(PacketHandler.guarded(this::fail));
                }
            });
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            ctx.write(ctx.alloc().buffer(InboundFrame.LENGTH_BYTES).writeInt(sealed.length));
            ctx.writeAndFlush(Unpooled.wrappedBuffer(sealed)).addListener(written -> {
                if (written.isSuccess()) {
                    failedNanos.remove(to);
                    end(NetworkEvent.TRANSFER_SENT);
                } else {
                    fail();
                }
            });
        }

        /** The other side has nothing to send on this connection, so nothing is read. */
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf received) {
            fail();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            fail();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (PacketHandler.isNetworkError(cause)) {
                fail();
            }
            ctx.close();
        }

        void fail() {
            boolean retries = inFlight.containsKey(this) && !fallbacks.isEmpty();
            end(NetworkEvent.TRANSFER_FAILED);
            if (retries) {
                failedNanos.put(to, System.nanoTime());
                new Transfer(fallbacks, sealed, listed).begin();
            }
        }

        /** Ends the transfer. Only the first call counts. */
        private void end(NetworkEvent how) {
            Channel channel = inFlight.remove(this);
            if (channel == null) {
                return;
            }
            if (how == NetworkEvent.TRANSFER_SENT) {
                eventLog.count(how);
            } else {
                eventLog.count(how, to);
            }
            if (channel.isRegistered()) {
                channel.close();
            }
        }
    }
}
