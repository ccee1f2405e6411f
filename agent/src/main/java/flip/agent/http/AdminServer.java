package flip.agent.http;

import flip.agent.api.AdminService;
import flip.agent.api.Tokens;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Management server: HTTP over a Unix socket that only its owner may open, on a thread of its own.
 */
public final class AdminServer implements AutoCloseable {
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
    public static AdminServer bind(List<Path> sockets, AdminService source, Supplier<Tokens> tokens)
            throws AdminBindException {
        AdminBindException refused =
                new AdminBindException("no path is set for the management socket");
        for (int at = 0; at < sockets.size(); at++) {
            Path socket = sockets.get(at);
            try {
                AdminSocket.prepare(socket, sockets.get(sockets.size() - 1).toAbsolutePath());
                AdminServer server = listen(socket, Connections.ofSocket(source, tokens));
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
        return bind(List.of(socket), source, () -> Tokens.NONE);
    }

    private static AdminServer listen(Path socket, Connections connections)
            throws AdminBindException {
        EventLoopGroup group = Connections.newEventLoop("flip-admin");
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .group(group)
                        .channel(NioServerDomainSocketChannel.class)
                        .childHandler(connections);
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
}
