package flip.agent.health;

import com.google.common.base.Throwables;
import flip.agent.os.HostNameResolver;
import flip.systems.catalog.HttpOptions;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertPathBuilderException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * The request of an http check. It may block until its thread is interrupted. Only {@link HttpsWorker} may use it for
 * https.
 */
final class HttpGet {
    private static final Pattern STATUS = Pattern.compile("HTTP/\\d\\.\\d (\\d{3})");
    private static final int STATUS_BYTES = "HTTP/1.1 200".length();

    private HttpGet() {}

    static boolean isSecure(String url) {
        return url.startsWith("https:");
    }

    /** Returns why the check fails; empty if it passes. Reads only the status of the answer. */
    static Optional<String> failure(URI written, HttpOptions options) throws IOException {
        URI url = URI.create(written.toASCIIString());
        boolean secure = isSecure(url.toString());
        int usualPort = secure ? 443 : 80;
        String path = (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
        String request = "GET "
                + path
                + " HTTP/1.1\r\nHost: "
                + url.getRawAuthority()
                + "\r\nUser-Agent: flip\r\nConnection: close\r\n\r\n";
        try (Socket plain = connect(url, url.getPort() < 0 ? usualPort : url.getPort())) {
            Socket socket = secure ? secured(plain, url.getHost(), options) : plain;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            byte[] start = new BufferedInputStream(socket.getInputStream()).readNBytes(STATUS_BYTES);
            Matcher status = STATUS.matcher(new String(start, StandardCharsets.US_ASCII));
            return status.matches()
                    ? Optional.of(status.group(1))
                            .filter(it -> !options.accepts(Integer.parseInt(it)))
                            .map(it -> "status " + it)
                    : Optional.of("the answer is not HTTP");
        }
    }

    /** An interrupt closes the socket of a channel, unlike a plain one. */
    static Socket connect(URI url, int port) throws IOException {
        InetAddress address = HostNameResolver.SYSTEM.lookUp(url.getHost()).get(0);
        return SocketChannel.open(new InetSocketAddress(address, port)).socket();
    }

    private static Socket secured(Socket plain, String host, HttpOptions options) throws IOException {
        SSLSocketFactory factory = TlsTrust.socketFactory(options);
        SSLSocket socket = (SSLSocket) factory.createSocket(plain, host, plain.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        try {
            socket.startHandshake();
        } catch (SSLHandshakeException e) {
            if (Throwables.getRootCause(e) instanceof CertPathBuilderException) {
                throw new IOException("its certificate is not trusted: put its CA into ca_file", e);
            }
            throw e;
        }
        return socket;
    }
}
