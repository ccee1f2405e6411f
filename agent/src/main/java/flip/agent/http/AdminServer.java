package flip.agent.http;

import flip.agent.api.AdminService;
import flip.agent.os.Threads;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Management server: HTTP over a Unix socket that only its owner may open, on a thread of its own.
 */
public final class AdminServer implements AutoCloseable {
    /** Limit on connections: more than there are operators. Each costs a few kilobytes. */
    static final int MAX_CONNECTIONS = 32;

    /** Longest first line. It may name many servers for a plan. */
    static final int MAX_LINE_BYTES = 4096;

    /** Longest headers of a request. */
    static final int MAX_HEADER_BYTES = 8192;

    /** Longest body of a usual request. It may name many lost voters. */
    static final int MAX_BODY_BYTES = 16 * 1024;

    /** Longest body with a whole configuration. One connection at a time may send such a body. */
    static final int MAX_LARGE_BODY_BYTES = 1024 * 1024;

    /** Silence after which a connection is closed. */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration BIND_TIMEOUT = Duration.ofSeconds(5);
    private static final Logger log = LoggerFactory.getLogger(AdminServer.class);

    private final Path socket;
    private final Object socketFileId;
    private final EventLoopGroup group;
    private final Channel listening;

    private AdminServer(Path socket, Object socketFileId, EventLoopGroup group, Channel listening) {
        this.socket = socket;
        this.socketFileId = socketFileId;
        this.group = group;
        this.listening = listening;
    }

    /**
     * Listens at the first path that works. Logs a line when that is not the first of the list. The
     * last path is trusted: it is in data_dir, which has checks of its own.
     */
    public static AdminServer bind(List<Path> sockets, AdminService source)
            throws AdminBindException {
        AdminBindException refused =
                new AdminBindException("no path is set for the management socket");
        for (int at = 0; at < sockets.size(); at++) {
            Path socket = sockets.get(at);
            try {
                AdminSocket.prepare(socket, sockets.get(sockets.size() - 1).toAbsolutePath());
                AdminServer server = listen(socket, source);
                if (at > 0) {
                    log.info("{}; meanwhile {} is used", refused.getMessage(), socket);
                }
                return server;
            } catch (AdminBindException e) {
                refused = e;
            }
        }
        throw refused;
    }

    /** Listens at this path. */
    public static AdminServer bind(Path socket, AdminService source) throws AdminBindException {
        return bind(List.of(socket), source);
    }

    private static AdminServer listen(Path socket, AdminService source) throws AdminBindException {
        EventLoopGroup group =
                new MultiThreadIoEventLoopGroup(
                        1, Threads.factory("flip-admin"), NioIoHandler.newFactory());
        // Without any timer, Netty wakes every second.
        Future<?> unused = group.scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.DAYS);
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .group(group)
                        .channel(NioServerDomainSocketChannel.class)
                        .childHandler(new Connections(source));
        boolean done = false;
        try {
            Path privatePath = AdminSocket.privatePath(socket);
            AdminServer server;
            try {
                Channel listening = listening(bootstrap, privatePath, socket);
                Object socketFileId = AdminSocket.publish(privatePath, socket);
                server = new AdminServer(socket, socketFileId, group, listening);
            } finally {
                AdminSocket.removePrivate(privatePath);
            }
            done = true;
            return server;
        } finally {
            if (!done) {
                shutDown(group);
            }
        }
    }

    private static Channel listening(ServerBootstrap bootstrap, Path privatePath, Path socket)
            throws AdminBindException {
        ChannelFuture binding = bootstrap.bind(UnixDomainSocketAddress.of(privatePath));
        if (!binding.awaitUninterruptibly(BIND_TIMEOUT.toMillis())) {
            throw AdminSocket.refused(socket, "no answer within " + BIND_TIMEOUT);
        }
        if (binding.cause() != null) {
            throw AdminSocket.refused(socket, String.valueOf(binding.cause().getMessage()));
        }
        return binding.channel();
    }

    /** Path of the socket. */
    public Path socket() {
        return socket;
    }

    /** Stops listening, and removes the socket. */
    @Override
    public void close() {
        listening.close().awaitUninterruptibly(BIND_TIMEOUT.toMillis());
        shutDown(group);
        try {
            AdminSocket.remove(socket, socketFileId);
        } catch (IOException e) {
            log.warn("cannot remove the management socket {}: {}", socket, e.getMessage());
        }
    }

    // Nobody waits for the thread: it is a daemon.
    @SuppressWarnings("FutureReturnValueIgnored")
    private static void shutDown(EventLoopGroup group) {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    /** Sets up each connection. Closes it at once when there are too many. */
    static final class Connections extends ChannelInitializer<Channel> {
        private final AdminService source;
        private final ResponseBacklog unread = new ResponseBacklog();
        private final AtomicInteger open = new AtomicInteger();

        /** The connection that may send large bodies, for as long as it is open. */
        private Optional<Channel> large = Optional.empty();

        /** Collects the body of each request. The memory for all connections has a bound. */
        private final class Bodies extends HttpObjectAggregator {
            private final Channel channel;

            Bodies(Channel channel) {
                super(MAX_LARGE_BODY_BYTES);
                this.channel = channel;
            }

            @Override
            protected boolean isContentLengthInvalid(HttpMessage start, int limit) {
                if (HttpUtil.isTransferEncodingChunked(start)
                        || super.isContentLengthInvalid(start, MAX_BODY_BYTES)) {
                    large = large.filter(Channel::isOpen).or(() -> Optional.of(channel));
                    return !large.get().equals(channel)
                            || super.isContentLengthInvalid(start, limit);
                }
                return false;
            }
        }

        Connections(AdminService source) {
            this.source = source;
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on how a close ends.
        protected void initChannel(Channel channel) {
            channel.closeFuture().addListener(closed -> open.decrementAndGet());
            if (open.incrementAndGet() > MAX_CONNECTIONS) {
                channel.close();
                return;
            }
            channel.pipeline()
                    .addLast(new ReadTimeoutHandler(IDLE_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .addLast(new HttpServerCodec(MAX_LINE_BYTES, MAX_HEADER_BYTES, 8192))
                    .addLast(new Bodies(channel))
                    .addLast(new AdminRequestHandler(source, unread));
        }
    }
}
