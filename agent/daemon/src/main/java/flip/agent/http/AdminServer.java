package flip.agent.http;

import flip.agent.api.AdminService;
import flip.agent.api.Tokens;
import flip.agent.os.SocketFile;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Management server: HTTP over a Unix socket that only its owner may open, on a thread of its own. */
public final class AdminServer implements AutoCloseable {
    private static final Duration BIND_TIMEOUT = Duration.ofSeconds(5);
    private static final Logger log = LoggerFactory.getLogger(AdminServer.class);

    private final SocketFile file;
    private final EventLoopGroup group;
    private final Channel listening;

    private AdminServer(SocketFile file, EventLoopGroup group, Channel listening) {
        this.file = file;
        this.group = group;
        this.listening = listening;
    }

    /**
     * Listens at the first path that works. Logs a line when that is not the first of the list. The last path is
     * trusted: it is in data_dir, which has checks of its own.
     */
    public static AdminServer bind(List<Path> sockets, AdminService source, Supplier<Tokens> tokens)
            throws IOException {
        IOException refused = new IOException("no path is set for the management socket");
        for (int at = 0; at < sockets.size(); at++) {
            Path socket = sockets.get(at);
            try {
                Path trusted = sockets.get(sockets.size() - 1).toAbsolutePath();
                AdminServer server = listen(socket, trusted, Connections.ofSocket(source, tokens));
                if (at > 0) {
                    log.info("{}; meanwhile {} is used", refused.getMessage(), socket);
                }
                return server;
            } catch (IOException e) {
                refused = e;
            }
        }
        throw refused;
    }

    /** Listens at this path. */
    public static AdminServer bind(Path socket, AdminService source) throws IOException {
        return bind(List.of(socket), source, () -> Tokens.NONE);
    }

    private static AdminServer listen(Path socket, Path trusted, Connections connections) throws IOException {
        EventLoopGroup group = Connections.newEventLoop("flip-admin");
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .channel(NioServerDomainSocketChannel.class)
                .childHandler(connections);
        try {
            List<Channel> bound = new ArrayList<>();
            SocketFile file = SocketFile.create(socket, trusted, path -> bound.add(bindForOwner(bootstrap, path)));
            return new AdminServer(file, group, bound.get(0));
        } catch (IOException e) {
            shutDown(group);
            throw new IOException(
                    "cannot make the management socket %s: %s; set admin.socket to another path"
                            .formatted(socket, e.getMessage()),
                    e);
        }
    }

    private static Channel bindForOwner(ServerBootstrap bootstrap, Path path) throws IOException {
        ChannelFuture binding = bootstrap.bind(UnixDomainSocketAddress.of(path));
        if (!binding.awaitUninterruptibly(BIND_TIMEOUT.toMillis())) {
            throw new IOException("no answer within " + BIND_TIMEOUT);
        }
        if (binding.cause() != null) {
            throw new IOException(binding.cause().getMessage(), binding.cause());
        }
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
        return binding.channel();
    }

    /** Path of the socket. */
    public Path socket() {
        return file.path();
    }

    /** Removes the socket, and stops listening. */
    @Override
    public void close() {
        try {
            file.remove();
        } catch (IOException e) {
            log.warn("cannot remove the management socket {}: {}", socket(), e.getMessage());
        }
        listening.close().awaitUninterruptibly(BIND_TIMEOUT.toMillis());
        shutDown(group);
    }

    // Nobody waits for the thread: it is a daemon.
    @SuppressWarnings("FutureReturnValueIgnored")
    private static void shutDown(EventLoopGroup group) {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
