package flip.agent.http;

import com.google.common.collect.Comparators;
import flip.agent.api.AdminService;
import flip.agent.api.EventCode;
import flip.agent.api.Problem;
import flip.agent.api.Tokens;
import flip.agent.config.value.HttpSettings;
import flip.agent.os.ShellQuoting;
import flip.agent.os.Threads;
import flip.agent.telemetry.Events;
import flip.systems.diagnosis.ProblemCode;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the API over TCP. It shares no thread and no limit with the management socket or the node.
 *
 * <p>Nothing here stops the agent. A periodic refresh reads the tokens and the certificate, and opens the port. What
 * fails is a problem in the status until a later refresh succeeds.
 */
public final class HttpListener implements AutoCloseable {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration MAX_EXPIRY_NOTICE = Duration.ofDays(14);

    /** Bounds the kernel's memory for a client that does not read. */
    private static final int SEND_BUFFER_BYTES = 128 * 1024;

    private static final Logger log = LoggerFactory.getLogger(HttpListener.class);

    private final HttpSettings settings;
    private final Path dataDir;
    private final Connections connections;
    private final WrongTokens wrongTokens = new WrongTokens(System::nanoTime);
    private final EventLoopGroup group = Connections.newEventLoop("flip-http");

    /** Reads the files on a thread of its own, because a disk may hang. */
    private final ScheduledExecutorService refresher = Threads.scheduler("flip-http-files");

    private volatile Tokens tokens = Tokens.NONE;
    private volatile Optional<ServerCertificate> certificate = Optional.empty();
    private volatile List<Problem> problems = List.of();
    private volatile Optional<Channel> listening = Optional.empty();
    private String loadedPem = "";

    HttpListener(HttpSettings settings, Path dataDir, AdminService service) {
        this.settings = settings;
        this.dataDir = dataDir;
        this.connections =
                Connections.ofTcp(service, () -> tokens, settings.tls().isPresent(), wrongTokens);
    }

    /** Starts to listen, in the background. Tokens that are not configured are made in {@code dataDir}. */
    public static HttpListener start(HttpSettings settings, Path dataDir, AdminService service) {
        // Without this property, one connection can ask for handshakes without end.
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
        HttpListener listener = new HttpListener(settings, dataDir, service);
        Future<?> _ = listener.refresher.scheduleWithFixedDelay(
                () -> listener.refresh(Instant.now()), 0, REFRESH_INTERVAL.toSeconds(), TimeUnit.SECONDS);
        return listener;
    }

    public Tokens tokens() {
        return tokens;
    }

    /** Number of requests with a wrong token since the start. */
    public long wrongTokens() {
        return wrongTokens.count();
    }

    /** Returns the problems that the last refresh found. Does not block. */
    public List<Problem> problems() {
        return problems;
    }

    /** The port; empty until it is open. */
    Optional<Integer> port() {
        return listening.map(it -> ((InetSocketAddress) it.localAddress()).getPort());
    }

    @Override
    public void close() {
        refresher.shutdown();
        group.shutdownGracefully(0, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
    }

    void refresh(Instant now) {
        List<Problem> found = new ArrayList<>();
        try {
            tokens = new Tokens(
                    loadToken("admin", settings.tokenFile(), found),
                    loadToken("read", settings.readTokenFile(), found));
            settings.tls().ifPresent(files -> loadCertificate(files, now, found));
            if (listening.isEmpty() && (settings.tls().isEmpty() || certificate.isPresent())) {
                bind(found);
            }
        } catch (RuntimeException e) { // An exception would end the refreshes, and leave revoked tokens valid.
            found.add(unavailable(e.toString()));
        }
        found.stream().filter(it -> !problems.contains(it)).forEach(HttpListener::publish);
        problems = List.copyOf(found);
    }

    private static void publish(Problem problem) {
        EventCode code = switch (problem.code()) {
            case CERTIFICATE_EXPIRED -> EventCode.CERTIFICATE_EXPIRED;
            case CERTIFICATE_EXPIRING -> EventCode.CERTIFICATE_EXPIRING;
            case CONFIG_WARNING -> EventCode.CONFIG_WARNING;
            default -> EventCode.HTTP_UNAVAILABLE;
        };
        Events.of(code).publish("{}", problem.message());
    }

    private String loadToken(String kind, Optional<Path> configured, List<Problem> found) {
        Path file = configured.orElse(dataDir.resolve(kind + ".token"));
        try {
            if (configured.isEmpty()) {
                CredentialFiles.ensureToken(file);
            }
            return CredentialFiles.readToken(file);
        } catch (IOException e) {
            found.add(Problem.of(
                            ProblemCode.HTTP_UNAVAILABLE, "the " + kind + " token is not accepted: " + e.getMessage())
                    .withRemedy("Write a new one as the agent's user: "
                            + "`install -m 600 /dev/null %1$s && flip key generate >%1$s`."
                                    .formatted(ShellQuoting.quoted(file))));
            return "";
        }
    }

    private void loadCertificate(HttpSettings.Tls files, Instant now, List<Problem> found) {
        try {
            String chain = CredentialFiles.read(files.certFile());
            String key = CredentialFiles.read(files.keyFile());
            // Its group may read the key, as Debian's ssl-cert does.
            if (CredentialFiles.isReadByAll(files.keyFile())) {
                found.add(Problem.of(ProblemCode.CONFIG_WARNING, "all users can read the TLS key in " + files.keyFile())
                        .withRemedy("Run `chmod o-r " + ShellQuoting.quoted(files.keyFile()) + "`."));
            }
            if (certificate.isEmpty() || !loadedPem.equals(chain + key)) {
                certificate = Optional.of(ServerCertificate.parse(files, chain, key));
                loadedPem = chain + key;
                log.info("loaded the certificate in {}", files.certFile());
            }
        } catch (IOException e) {
            String effect =
                    certificate.isPresent() ? "the previous certificate stays in use: " : "HTTPS is not served: ";
            found.add(Problem.of(ProblemCode.HTTP_UNAVAILABLE, effect + e.getMessage())
                    .withRemedy("Correct the files of admin.http.tls. No restart is needed."));
        }
        certificate.flatMap(it -> checkDates(it.leaf(), files.certFile(), now)).ifPresent(found::add);
    }

    private static Optional<Problem> checkDates(X509Certificate leaf, Path file, Instant now) {
        Instant from = leaf.getNotBefore().toInstant();
        Instant until = leaf.getNotAfter().toInstant();
        String subject = "the certificate from " + file;
        if (now.isBefore(from) || now.isAfter(until)) {
            String fault = now.isAfter(until) ? " expired at " + until : " is not valid before " + from;
            return Optional.of(Problem.of(ProblemCode.CERTIFICATE_EXPIRED, subject + fault));
        }
        // A short-lived certificate gets a warning only in the last tenth of its life.
        Duration notice =
                Comparators.min(MAX_EXPIRY_NOTICE, Duration.between(from, until).dividedBy(10));
        return now.isAfter(until.minus(notice))
                ? Optional.of(Problem.of(ProblemCode.CERTIFICATE_EXPIRING, subject + " expires at " + until))
                : Optional.empty();
    }

    private void bind(List<Problem> found) {
        InetAddress ip = settings.ip().inetAddress();
        // Without a family, the JDK would take 0.0.0.0 for all of IPv6, too.
        SocketProtocolFamily family =
                ip instanceof Inet4Address ? SocketProtocolFamily.INET : SocketProtocolFamily.INET6;
        ChannelFactory<ServerChannel> factory = () -> new NioServerSocketChannel(SelectorProvider.provider(), family);
        ChannelFuture binding = new ServerBootstrap()
                .group(group)
                .channelFactory(factory)
                .childOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES)
                .childHandler(new Initializer())
                .bind(ip, settings.port())
                .awaitUninterruptibly();
        if (binding.isSuccess()) {
            listening = Optional.of(binding.channel());
            log.info("the web UI, the API and the metrics are at {}", settings.url());
        } else {
            found.add(unavailable(String.valueOf(binding.cause().getMessage())));
        }
    }

    private Problem unavailable(String reason) {
        return Problem.of(ProblemCode.HTTP_UNAVAILABLE, "cannot serve " + settings.url() + ": " + reason)
                .withRemedy("Free the port (`ss -ltnp sport = :"
                        + settings.port()
                        + "` names its user), or change admin.http and restart the agent.");
    }

    /** Gives each connection the certificate of the moment. */
    private final class Initializer extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            certificate.ifPresent(it -> channel.pipeline().addLast(it.newHandler()));
            channel.pipeline().addLast(connections);
        }
    }
}
