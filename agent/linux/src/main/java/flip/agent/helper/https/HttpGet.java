package flip.agent.helper.https;

import com.google.common.base.Throwables;
import flip.agent.os.HostNameResolver;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertPathBuilderException;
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
public final class HttpGet {
    private static final Pattern STATUS = Pattern.compile("HTTP/\\d\\.\\d ([1-9]\\d\\d)");
    private static final int STATUS_BYTES = "HTTP/1.1 200".length();

    private HttpGet() {}

    public static boolean isSecure(String url) {
        return url.startsWith("https:");
    }

    /**
     * Returns the status code of the answer, and reads no more than that.
     *
     * @param trust counts only for https
     * @throws IOException if there is no answer, or it is not HTTP. The message is for the operator
     */
    public static int status(URI written, TlsTrust trust) throws IOException {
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
            Socket socket = secure ? secured(plain, url.getHost(), trust) : plain;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            byte[] start = new BufferedInputStream(socket.getInputStream()).readNBytes(STATUS_BYTES);
            Matcher status = STATUS.matcher(new String(start, StandardCharsets.US_ASCII));
            if (!status.matches()) {
                throw new ProtocolException("the answer is not HTTP");
            }
            return Integer.parseInt(status.group(1));
        }
    }

    /** Connects to the first address of the host that accepts. An interrupt ends the wait, and closes the socket. */
    public static Socket connect(URI url, int port) throws IOException {
        return HappyEyeballs.connect(HostNameResolver.SYSTEM.lookUp(url.getHost()), port)
                .socket();
    }

    private static Socket secured(Socket plain, String host, TlsTrust trust) throws IOException {
        SSLSocketFactory factory = trust.socketFactory();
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
