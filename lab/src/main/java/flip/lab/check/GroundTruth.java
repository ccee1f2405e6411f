package flip.lab.check;

import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** State of the simulated world as it really is. Invariants are checked against it. */
public interface GroundTruth {
    /** Time since the simulation began. */
    Duration elapsed();

    /** All servers, sorted. */
    List<ServerId> servers();

    /** Status of the process that runs on that server; empty when none does. */
    Optional<NodeStatus> status(ServerId server);

    /** Identity on the disk of that server; 0 if there is none. */
    long identity(ServerId server);

    /** Incarnation of the running process; 0 if none runs, or before its start sweep is over. */
    long incarnation(ServerId server);

    /** Whether its host sleeps, or did so and its process has not compared the clocks since. */
    boolean hasSlept(ServerId server);

    /** Whether its process was told to stop. */
    boolean isShutDown(ServerId server);

    /** Ends of the leases of that server. */
    LeaseEnd leaseEnd(ServerId server);

    /** Shortest guard of all configurations that were ever offered. */
    Duration guard();

    /** The own guard of a system; zero if it has none. */
    Duration ownGuard(String system);

    /** Shortest sum of {@code ping_timeout} and {@code guard} of these configurations. */
    Duration shortestGrant();

    /** Everything that is held. */
    Holds holds();

    /** System of that name, from any configuration that was ever offered. */
    Optional<SystemSpec> system(String name);

    /** The document of that version. */
    ClusterSpec document(ConfigVersion version);

    /** Whether a datum of that system has failed under the present agent of that server. */
    boolean hasFailed(ServerId server, String system);
}
