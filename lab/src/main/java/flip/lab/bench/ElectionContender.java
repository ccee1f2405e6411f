package flip.lab.bench;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Service on three hosts that elects leaders. */
interface ElectionContender extends AutoCloseable {
    String name();

    Hosts hosts();

    default List<Host> servers() {
        return hosts().servers();
    }

    /** The newest process of the service on that host. */
    Daemon server(Host host);

    /** Starts the service on these hosts, and waits until it is healthy on all. */
    void start(List<Host> hosts);

    /** Starts a candidate, and waits until it has joined. It leaves on SIGTERM. */
    Daemon join(Host host, Duration ttl);

    /** The line that a candidate prints when it leads. */
    Pattern elected();

    /** Moment at which the address of a crashed host was on another. Empty without addresses. */
    OptionalLong awaitAddressFailover(Host from, long since);

    @Override
    void close();
}
