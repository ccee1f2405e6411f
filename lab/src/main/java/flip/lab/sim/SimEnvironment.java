package flip.lab.sim;

import flip.membership.protocol.Fence;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.witness.WitnessRequest;
import flip.systems.NodeExit;
import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.DatumName;
import flip.systems.health.RouterQuery;
import flip.systems.reconciler.DriverLease;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** Everything around a host that it does not own. */
interface SimEnvironment {
    /** Reader of configurations. */
    ClusterSpecReader reader();

    /** Creates the node of a new process on that host. */
    Core process(SimHost host, ClusterSpecReader reading, Moment now, RandomGenerator random);

    /** Another document has come into force on that host. */
    void revised(SimHost host);

    /** Hands a message to the network. */
    void send(ServerId from, ServerId to, Message message);

    /** Asks the witness for the process that runs on that host. */
    void askWitness(ServerId server, WitnessRequest request);

    /** Asks the router of the clients' network for the process that runs on that host. */
    void askRouter(ServerId server, RouterQuery query);

    /** Asks for the process that runs on that host whether another host holds that thing. */
    void probeAddress(ServerId server, DatumName datum);

    /** Tells everybody on the segment that a server claims that thing. */
    void announce(ServerId where, DatumName datum);

    /** Lease of a driver for that system, if its agent renews it now. */
    DriverLease leaseOf(String system, Moment now, Moment quorumLease);

    /** Shortest guard of all configurations. In that time, a server can release what it holds. */
    Duration guard();

    /** The own guard of a system; zero if it has none. */
    Duration ownGuard(String system);

    /** The process has ended by itself. */
    void ended(SimHost host, NodeExit nodeExit);

    /** A fence has succeeded: its target loses power for a moment. */
    void fenced(Fence fence);
}
