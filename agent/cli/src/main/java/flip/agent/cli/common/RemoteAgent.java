package flip.agent.cli.common;

import com.google.common.base.Throwables;
import com.google.common.net.InetAddresses;
import flip.agent.api.Tokens;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** An agent that is reached by its URL. Redirects and proxies are not followed: they would see the token. */
final class RemoteAgent {
    private static final int CONNECT_TIMEOUT_MILLIS = 5000;
    private static final int MAX_FILE_BYTES = 1024 * 1024;

    private final String url;
    private final Optional<String> token;
    private final Optional<SSLContext> trust;

    /** Reads each file once, because it may be a pipe. */
    RemoteAgent(String url, Optional<Path> tokenFile, Optional<Path> caFile) throws CliException {
        URI uri = parse(url);
        if (tokenFile.isPresent() && "http".equals(uri.getScheme()) && !isLoopback(uri.getHost())) {
            throw new CliException(
                    ExitCode.USAGE, "the token would travel unencrypted to " + url + ": use https, or an SSH tunnel");
        }
        this.url = url.replaceFirst("/+$", "");
        this.token = tokenFile.isPresent() ? Optional.of(readToken(tokenFile.get())) : Optional.empty();
        this.trust = caFile.isPresent() ? Optional.of(trusting(caFile.get())) : Optional.empty();
        // Otherwise the JDK repeats a command whose answer was lost.
        System.setProperty("sun.net.http.retryPost", "false");
        System.setProperty("http.keepAlive", "false");
    }

    /** Sends a request. The body is JSON, or empty. */
    AdminClient.Response send(String method, String path, String body, Duration timeout) throws CliException {
        boolean sent = false;
        try {
            HttpURLConnection http =
                    (HttpURLConnection) URI.create(url + path).toURL().openConnection(Proxy.NO_PROXY);
            if (http instanceof HttpsURLConnection https) {
                trust.ifPresent(it -> https.setSSLSocketFactory(it.getSocketFactory()));
            }
            http.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
            http.setReadTimeout(Math.toIntExact(timeout.toMillis()));
            http.setInstanceFollowRedirects(false);
            http.setRequestMethod(method);
            token.ifPresent(it -> http.setRequestProperty("Authorization", "Bearer " + it));
            if (!body.isEmpty()) {
                http.setRequestProperty("Content-Type", "application/json");
                http.setDoOutput(true);
                http.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
                sent = true;
            }
            return read(http);
        } catch (IOException e) {
            throw sent
                    ? AdminClient.unanswered(String.valueOf(e.getMessage()))
                    : new CliException(
                            ExitCode.NO_AGENT, explain(e), !(e.getCause() instanceof GeneralSecurityException));
        }
    }

    private static AdminClient.Response read(HttpURLConnection http) throws IOException {
        int status = http.getResponseCode();
        try (InputStream in = status < 400 ? http.getInputStream() : http.getErrorStream()) {
            if (in == null || !String.valueOf(http.getContentType()).contains("json")) {
                throw new IOException("another program answers, with status " + status);
            }
            return new AdminClient.Response(status, in.readNBytes(AdminClient.MAX_ANSWER_BYTES));
        }
    }

    private String explain(IOException e) {
        String reason = e instanceof UnknownHostException
                ? "unknown host"
                : Throwables.getRootCause(e).getMessage();
        return e.getCause() instanceof GeneralSecurityException
                ? "the certificate of "
                        + url
                        + " is not trusted ("
                        + reason
                        + "): check its names and dates, or name its CA with --ca-file"
                : "no agent answers at "
                        + url
                        + " ("
                        + reason
                        + "): check that the scheme, address and port match the agent's admin.http setting";
    }

    private static URI parse(String url) throws CliException {
        CliException wrong =
                new CliException(ExitCode.USAGE, "the URL must look like https://web1:2280 or http://127.0.0.1:2280");
        try {
            URI uri = new URI(url);
            if (!url.matches("https?://[^@?#]+") || uri.getHost() == null || uri.getPort() > 65_535) {
                throw wrong;
            }
            return uri;
        } catch (URISyntaxException e) {
            wrong.addSuppressed(e);
            throw wrong;
        }
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost")
                || (InetAddresses.isUriInetAddress(host)
                        && InetAddresses.forUriString(host).isLoopbackAddress());
    }

    private static String readToken(Path file) throws CliException {
        String token = new String(readFile(file), StandardCharsets.ISO_8859_1).strip();
        if (!Tokens.isWellFormed(token)) {
            throw new CliException(
                    ExitCode.USAGE, file + " must contain one line with a token, as `flip token` prints it");
        }
        return token;
    }

    private static SSLContext trusting(Path caFile) throws CliException {
        String wrong = caFile + " must contain certificates in PEM format";
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            InputStream pem = new ByteArrayInputStream(readFile(caFile));
            for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("ca" + store.size(), ca);
            }
            if (store.size() == 0) {
                throw new CliException(ExitCode.USAGE, wrong);
            }
            TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
            managers.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new CliException(ExitCode.USAGE, wrong + ": " + e.getMessage());
        }
    }

    private static byte[] readFile(Path file) throws CliException {
        // Not Files.newInputStream, whose errors lack the reason.
        try (InputStream in = new FileInputStream(file.toFile())) {
            return in.readNBytes(MAX_FILE_BYTES);
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "cannot read " + e.getMessage());
        }
    }
}
