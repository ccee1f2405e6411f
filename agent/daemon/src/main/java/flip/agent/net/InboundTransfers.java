package flip.agent.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Inbound connections, which bring one frame each. Anybody can open one, so their number, their time and their memory
 * are limited. Servers and strangers have separate limits, so no stranger takes the place of a server. One host may
 * take only a part of them.
 */
// The result of a close or a write is checked where it matters. Elsewhere the close future tells.
@SuppressWarnings("FutureReturnValueIgnored")
final class InboundTransfers extends ChannelInitializer<SocketChannel> {
    static final int MAX_CONNECTIONS = 64;

    /** Memory of all connections: three of the longest frames, at most two of them from one source. */
    static final int MAX_HELD_BYTES = 3 * Sealer.MAX_FRAME_BYTES;

    /**
     * Most bytes in a second from one server, and from all strangers together. To open a megabyte takes 50 ms of a
     * core.
     */
    static final int MAX_BYTES_PER_SECOND = 4 * Sealer.MAX_FRAME_BYTES;

    /** Most bytes from one connection before the other sockets and the timers get their time. */
    private static final int MAX_CONSECUTIVE_BYTES = 16 * 1024;

    private final FrameOpener frameOpener;
    private final NetworkEventLog eventLog;
    private final Duration timeout;
    private final Predicate<InetAddress> isOfServer;
    private final Set<Connection> open = new LinkedHashSet<>();

    /** Bytes in this second, by the address of the server. Strangers have none. */
    private final Map<Optional<InetAddress>, Long> bytes = new HashMap<>();

    private long secondNanos = System.nanoTime();

    InboundTransfers(
            FrameOpener frameOpener, NetworkEventLog eventLog, Duration timeout, Predicate<InetAddress> isOfServer) {
        this.isOfServer = isOfServer;
        this.frameOpener = frameOpener;
        this.eventLog = eventLog;
        this.timeout = timeout;
    }

    @Override
    protected void initChannel(SocketChannel channel) {
        InetSocketAddress from = channel.remoteAddress();
        if (from == null) {
            // The connection is closed already, so its source is unknown.
            eventLog.count(NetworkEvent.CONNECTION_CUT);
            channel.close();
            return;
        }
        Connection connection = new Connection(channel, from);
        admit(channel, connection);
        makeRoom(connection);
    }

    void close() {
        List.copyOf(open).forEach(connection -> connection.channel.close());
    }

    /**
     * Source of a connection: its IPv4 address, or the first 64 bits of its IPv6 address. A host can choose the rest
     * (RFC 7707 §2.1).
     */
    static byte[] source(InetSocketAddress from) {
        return Arrays.copyOf(from.getAddress().getAddress(), Long.BYTES);
    }

    /**
     * Keeps the limits. One source may have half of the connections, and two thirds of the memory. Among servers, the
     * oldest connection is closed first. Any user of a server's host can open idle connections, while a real transfer
     * is over in a moment.
     */
    private void makeRoom(Connection connection) {
        while (!connection.ended) {
            List<Connection> sameClass = open.stream()
                    .filter(other -> !other.ended && other.ofServer == connection.ofServer)
                    .toList();
            List<Connection> ofSource = sameClass.stream()
                    .filter(other -> Arrays.equals(other.source, connection.source))
                    .toList();
            boolean isSourceOver = exceeds(ofSource, MAX_CONNECTIONS / 2, MAX_HELD_BYTES / 3 * 2);
            if (!isSourceOver && !exceeds(sameClass, MAX_CONNECTIONS, MAX_HELD_BYTES)) {
                return;
            }
            Connection oldest = (isSourceOver ? ofSource : sameClass).get(0);
            (connection.ofServer ? oldest : connection).end(NetworkEvent.CONNECTION_REFUSED);
        }
    }

    /** Counts bytes that have arrived, and tells whether they are too many for this second. */
    private boolean isTooFast(Connection connection, long more) {
        long now = System.nanoTime();
        if (now - secondNanos >= TimeUnit.SECONDS.toNanos(1)) {
            secondNanos = now;
            bytes.clear();
        }
        Optional<InetAddress> server =
                connection.ofServer ? Optional.of(connection.from.getAddress()) : Optional.empty();
        return bytes.merge(server, more, Long::sum) > MAX_BYTES_PER_SECOND;
    }

    private static boolean exceeds(Collection<Connection> all, int connections, int bytes) {
        return all.size() > connections
                || all.stream().mapToLong(each -> each.frame.heldBytes()).sum() > bytes;
    }

    private void admit(SocketChannel channel, Connection connection) {
        open.add(connection);
        // One deadline for the whole connection. Single bytes now and then do not keep it open.
        Future<?> deadline = channel.eventLoop()
                .schedule(PacketHandler.guarded(connection::timedOut), timeout.toMillis(), TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> {
            deadline.cancel(false);
            open.remove(connection);
            connection.end(NetworkEvent.CONNECTION_CUT);
        });
        channel.config()
                .setRecvByteBufAllocator(new FixedRecvByteBufAllocator(MAX_CONSECUTIVE_BYTES).maxMessagesPerRead(1));
        channel.pipeline().addLast(connection);
    }

    /** One connection. */
    private final class Connection extends SimpleChannelInboundHandler<ByteBuf> {
        private final Channel channel;
        private final InetSocketAddress from;
        private final boolean ofServer;
        private final byte[] source;
        private final InboundFrame frame = new InboundFrame();

        /** True once the end of this connection was counted. */
        private boolean ended;

        Connection(Channel channel, InetSocketAddress from) {
            this.channel = channel;
            this.from = from;
            this.ofServer = isOfServer.test(from.getAddress());
            this.source = ofServer ? from.getAddress().getAddress() : source(from);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf received) {
            if (isTooFast(this, received.readableBytes())) {
                end(NetworkEvent.CONNECTION_REFUSED);
            }
            if (ended) {
                return;
            }
            switch (frame.take(received)) {
                case TOO_SHORT -> end(NetworkEvent.REFUSED_TOO_SHORT);
                case TOO_LONG -> end(NetworkEvent.REFUSED_TOO_LONG);
                case INCOMPLETE -> makeRoom(this);
                case COMPLETE -> {
                    if (frameOpener.offer(from, ofServer, frame.sealed())) {
                        ended = true;
                        channel.close();
                    } else {
                        end(NetworkEvent.CONNECTION_REFUSED);
                    }
                }
            }
        }

        void timedOut() {
            end(NetworkEvent.CONNECTION_TIMED_OUT);
        }

        void end(NetworkEvent why) {
            if (!ended) {
                ended = true;
                eventLog.count(why, from);
                channel.close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (PacketHandler.isNetworkError(cause)) {
                end(NetworkEvent.CONNECTION_CUT);
            }
            channel.close();
        }
    }
}
