package flip.agent.http;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import flip.agent.api.AdminService;
import flip.agent.api.Tokens;
import flip.agent.os.Threads;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.PreferHeapByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.stream.ChunkedWriteHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sets up the connections of one listener, and bounds their number and memory. Only on the thread of that listener.
 *
 * <p>At the limit, a new connection displaces an idle one. So idle clients lock no health check out.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on how a close ends.
final class Connections extends ChannelInitializer<Channel> {
    /** More than there are operators. */
    static final int MAX_ON_SOCKET = 32;

    /** Each may take about 100 KiB with TLS. */
    static final int MAX_ON_TCP = 200;

    /** Streams that only clients with a token get. Any local user may open the others. */
    static final int RESERVED_STREAMS = 20;

    /** Longest first line. It may name many servers for a plan. */
    static final int MAX_LINE_BYTES = 4096;

    /** Time in which a client must read an answer, and send its next request in full. */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private static final int MAX_HEADER_BYTES = 8192;

    /** Most input of one connection before the others have their turn. */
    private static final int READ_BYTES = 2048;

    private static final HttpDecoderConfig DECODER = new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_LINE_BYTES)
            .setMaxHeaderSize(MAX_HEADER_BYTES)
            .setHeadersFactory(new BoundedHeaders())
            .setTrailersFactory(new BoundedHeaders());

    private static final WriteBufferWaterMark WRITE_BUFFER = new WriteBufferWaterMark(8 * 1024, 16 * 1024);

    /** Direct memory is left to the packets of the node. */
    static final ByteBufAllocator ALLOCATOR = new PreferHeapByteBufAllocator(UnpooledByteBufAllocator.DEFAULT);

    private final AdminService service;
    private final Router router;
    private final int maxConnections;
    private final int maxBodyBytes;
    private final ResponseBacklog backlog = new ResponseBacklog();

    /** Connections that may be displaced, with their hosts. The longest idle comes first. */
    private final Map<Channel, Object> idle = new LinkedHashMap<>();

    /** Streams, and connections that wait for a command. */
    private final Set<Channel> busy = new HashSet<>();

    /** The connection that may send large bodies, for as long as it is open. */
    private Optional<Channel> large = Optional.empty();

    private Connections(AdminService service, Router router, int maxConnections, int maxBodyBytes) {
        this.service = service;
        this.router = router;
        this.maxConnections = maxConnections;
        this.maxBodyBytes = maxBodyBytes;
    }

    static Connections ofSocket(AdminService service, Supplier<Tokens> tokens) {
        Router router = new Router(new Routes(service, tokens), Authenticator.SOCKET);
        return new Connections(service, router, MAX_ON_SOCKET, BodyAggregator.MAX_LARGE_BODY_BYTES);
    }

    static Connections ofTcp(AdminService service, Supplier<Tokens> tokens, boolean hasTls, WrongTokens wrongTokens) {
        Router router = new Router(new Routes(service, tokens), new TokenAuthenticator(tokens, hasTls, wrongTokens));
        return new Connections(service, router, MAX_ON_TCP, BodyAggregator.MAX_BODY_BYTES);
    }

    /** Makes the thread of a listener. */
    static EventLoopGroup newEventLoop(String name) {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, Threads.factory(name), NioIoHandler.newFactory());
        // Without any timer, Netty wakes every second.
        group.scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.DAYS);
        return group;
    }

    @Override
    protected void initChannel(Channel channel) {
        if (idle.size() + busy.size() >= maxConnections && !displaceOne()) {
            abort(channel);
            return;
        }
        idle.put(channel, host(channel));
        channel.closeFuture().addListener(closed -> {
            idle.remove(channel);
            busy.remove(channel);
        });
        channel.config()
                .setAllocator(ALLOCATOR)
                .setRecvByteBufAllocator(new FixedRecvByteBufAllocator(READ_BYTES))
                .setWriteBufferWaterMark(WRITE_BUFFER);
        channel.pipeline()
                .addLast(new HttpServerCodec(DECODER))
                .addLast(new ChunkedWriteHandler())
                .addLast(new BodyAggregator(maxBodyBytes, () -> reserveLarge(channel)))
                .addLast(new AdminRequestHandler(service, router, this));
    }

    boolean hasRoomForStream(Client client) {
        return busy.size() < maxConnections / 2 - (client.isAnonymous() ? RESERVED_STREAMS : 0);
    }

    void markBusy(Channel channel) {
        idle.remove(channel);
        busy.add(channel);
    }

    /** Counts a response until it is written, and its connection as just used. */
    void responded(ChannelFuture written, int bodyBytes) {
        Object host = idle.remove(written.channel());
        if (host != null) {
            idle.put(written.channel(), host);
        }
        backlog.add(written, bodyBytes);
    }

    /** Closes a connection, and frees its memory now. TLS would first wait to say goodbye. */
    static void abort(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    /** Closes the longest idle connection of the host that has the most. */
    private boolean displaceOne() {
        Multiset<Object> hosts = HashMultiset.create(idle.values());
        Optional<Channel> victim = idle.keySet().stream().max(Comparator.comparingInt(it -> hosts.count(idle.get(it))));
        victim.ifPresent(Connections::abort);
        return victim.isPresent();
    }

    private static Object host(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress peer ? peer.getAddress() : "local";
    }

    private boolean reserveLarge(Channel channel) {
        large = large.filter(Channel::isOpen).or(() -> Optional.of(channel));
        return large.get().equals(channel);
    }
}
