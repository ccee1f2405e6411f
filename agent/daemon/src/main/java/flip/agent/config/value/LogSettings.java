package flip.agent.config.value;

import com.google.common.collect.ImmutableSet;
import flip.systems.diagnosis.Severity;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The key {@code log}.
 *
 * @param mask severities that are logged; empty if {@code log_level} decides
 * @param facility number of the syslog facility (RFC 5424, section 6.2.1)
 * @param syslog empty for the console
 */
public record LogSettings(Format format, Optional<ImmutableSet<Severity>> mask, int facility, Optional<Target> syslog) {
    /** Socket of the syslog server of this host. */
    public static final LocalSocket DEV_LOG = new LocalSocket(Path.of("/dev/log"));

    /** Format of a line. */
    public enum Format {
        TEXT,
        JSON
    }

    /** Transport to a syslog host. */
    public enum Protocol {
        UDP,
        TCP
    }

    /** Address of a syslog server. */
    public sealed interface Target {}

    /** A Unix datagram socket. */
    public record LocalSocket(Path path) implements Target {
        @Override
        public String toString() {
            return path.toString();
        }
    }

    /** A server on the network, by its name or address. */
    public record RemoteHost(String host, int port, Protocol protocol) implements Target {
        @Override
        public String toString() {
            return host + ", " + protocol + " port " + port;
        }
    }
}
