package flip.lab.measure;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Footprint;
import java.time.Duration;
import java.util.List;

/** Program that keeps an address on one of several hosts, as the measurements see it. */
public interface Contender extends AutoCloseable {
    /** Address that is measured. */
    String ADDRESS = "192.168.0.1";

    /** Address of the successor when all is well, so that no server is idle. */
    String OTHER_ADDRESS = "192.168.0.2";

    /** Host that has the measured address when all is well. */
    String OWNER = "flip1";

    /** Host that takes over from the owner. */
    String SUCCESSOR = "flip";

    /** Name in the tables, with the timings. */
    String name();

    /** Hosts on which it runs. */
    List<String> hosts();

    /** Time between two messages. Faults begin at a random moment within it. */
    Duration period();

    /** Longest time of any step. After it, the round has failed. */
    Duration limit();

    /** Starts the program on a host. */
    Daemon start(String host);

    /** Process that runs on a host now. */
    Daemon running(String host);

    /** Ids of the processes on a host that talk to the other hosts. */
    default List<Integer> deciders(String host) {
        return List.of(running(host).pid());
    }

    /** Memory and processor time on one host. */
    Footprint footprint(String host);

    /** Latest output, for the report of a failed round. */
    String diagnostics();

    @Override
    void close();
}
