package flip.agent.config.value;

import com.google.common.net.HostAndPort;
import flip.agent.os.IpAddress;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The key {@code admin.http}: where the agent serves its API over TCP.
 *
 * @param tokenFile has the admin token; empty if the agent makes one
 * @param readTokenFile has the read token; empty if the agent makes one
 */
public record HttpSettings(
        IpAddress ip, int port, Optional<Path> tokenFile, Optional<Path> readTokenFile, Optional<Tls> tls) {
    public static final String DEFAULT_IP = "127.0.0.1";
    public static final int DEFAULT_PORT = 2280;

    /** PEM files with a certificate chain and its private key. They may be one file. */
    public record Tls(Path certFile, Path keyFile) {}

    /** Address of the listener, such as {@code http://127.0.0.1:2280}. */
    public String url() {
        return (tls.isPresent() ? "https://" : "http://") + HostAndPort.fromParts(ip.toString(), port);
    }
}
