package flip.agent.health;

import com.google.common.base.Ascii;
import com.google.common.primitives.Ints;
import flip.agent.host.Interfaces;
import flip.systems.catalog.HealthCheck;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.slf4j.LoggerFactory;

/** Health check that needs no program. It may block until its thread is interrupted. */
final class BuiltInCheck {
    private static final Pattern STATUS = Pattern.compile("HTTP/\\d\\.\\d (\\d{3})");
    private static final int STATUS_BYTES = "HTTP/1.1 200".length();

    /** Linux keeps so many characters of the name of a process. */
    private static final int NAME_LENGTH = 15;

    /** Process that was found last. To look at all of them each time would cost too much. */
    private volatile String pid = "self";

    /** Made at the first try of an https check. Other checks do not pay for it. */
    private volatile Optional<SSLSocketFactory> secureSockets = Optional.empty();

    private final HealthCheck check;

    BuiltInCheck(HealthCheck check) {
        this.check = check;
    }

    /** Returns why the check fails; empty if it passes. */
    Optional<String> failure() {
        String target = check.target();
        try {
            return switch (check.kind()) {
                case HTTP -> http(URI.create(URI.create(target).toASCIIString()));
                case TCP -> tcp(URI.create("tcp://" + target));
                case PROCESS -> unless(isRunning(), "no such process runs");
                case PING ->
                        unless(
                                InetAddress.getByName(target)
                                        .isReachable(
                                                Ints.saturatedCast(check.timeout().toMillis())),
                                "no answer");
                case FILE ->
                        check.exists()
                                ? unless(Files.exists(Path.of(target)), "it is missing")
                                : unless(Files.notExists(Path.of(target)), "it exists");
                case INTERFACE ->
                        Interfaces.main(target)
                                .map(
                                        main ->
                                                unless(
                                                        Interfaces.hasCarrier(main),
                                                        "it has no carrier"))
                                .orElse(Optional.of("it is missing"));
                case COMMAND, PLUGIN -> throw new AssertionError(check + " is not built in");
            };
        } catch (IOException e) {
            return Optional.of(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
    }

    private static Optional<String> unless(boolean well, String reason) {
        return well ? Optional.empty() : Optional.of(reason);
    }

    private static Optional<String> tcp(URI url) throws IOException {
        connect(url, url.getPort()).close();
        return Optional.empty();
    }

    /** An interrupt closes the socket of a channel, unlike a plain one. */
    private static Socket connect(URI url, int port) throws IOException {
        return SocketChannel.open(new InetSocketAddress(InetAddress.getByName(url.getHost()), port))
                .socket();
    }

    /** Reads only the status. So no answer can fill the heap. */
    private Optional<String> http(URI url) throws IOException {
        boolean secure = url.getScheme().equals("https");
        int usualPort = secure ? 443 : 80;
        String path =
                (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                        + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
        String request =
                "GET "
                        + path
                        + " HTTP/1.1\r\nHost: "
                        + url.getRawAuthority()
                        + "\r\nUser-Agent: flip\r\nConnection: close\r\n\r\n";
        try (Socket plain = connect(url, url.getPort() < 0 ? usualPort : url.getPort())) {
            Socket socket = secure ? secured(plain, url.getHost()) : plain;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            byte[] start =
                    new BufferedInputStream(socket.getInputStream()).readNBytes(STATUS_BYTES);
            Matcher status = STATUS.matcher(new String(start, StandardCharsets.US_ASCII));
            return status.matches()
                    ? unless(status.group(1).matches("[23].."), "status " + status.group(1))
                    : Optional.of("the answer is not HTTP");
        }
    }

    private Socket secured(Socket plain, String host) throws IOException {
        if (secureSockets.isEmpty()) {
            secureSockets = Optional.of(KnownAlgorithms.sockets());
        }
        SSLSocketFactory factory = secureSockets.orElseThrow();
        SSLSocket socket = (SSLSocket) factory.createSocket(plain, host, plain.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        try {
            socket.startHandshake();
        } finally {
            forgetCertificates();
        }
        return socket;
    }

    /**
     * Java keeps 750 certificates, trusted or not, and a hostile one takes megabytes of the heap.
     */
    private static void forgetCertificates() {
        try {
            CertificateFactory.getInstance("X.509").generateCertificate(null);
        } catch (CertificateException expected) {
            LoggerFactory.getLogger(BuiltInCheck.class)
                    .trace("a call without input has emptied the cache");
        }
    }

    private boolean isRunning() throws IOException {
        if (isRunning(pid)) {
            return true;
        }
        try (Stream<Path> all = Files.list(Path.of("/proc"))) {
            Optional<String> found =
                    all.map(it -> String.valueOf(it.getFileName()))
                            .filter(it -> Character.isDigit(it.charAt(0)) && isRunning(it))
                            .findFirst();
            pid = found.orElse(pid);
            return found.isPresent();
        }
    }

    /** A process that has ended or was stopped does not run. */
    private boolean isRunning(String process) {
        try {
            String stat =
                    Files.readString(
                            Path.of("/proc", process, "stat"), StandardCharsets.ISO_8859_1);
            String start = "(" + Ascii.truncate(check.target(), NAME_LENGTH, "") + ") ";
            int at = stat.indexOf(start);
            return at > 0 && "ZXT".indexOf(stat.charAt(at + start.length())) < 0;
        } catch (IOException e) {
            return false; // It has ended.
        }
    }
}
