package flip.lab.faults;

import java.time.Duration;
import java.util.List;

/** Program on all its servers, to which faults are done. */
interface SystemUnderTest extends AutoCloseable {
    /** Processes of a server that a fault is about. */
    enum Who {
        AGENT,
        DRIVER,
        AGENT_AND_DRIVER,
        ALL
    }

    /** Servers on which it runs. */
    List<String> servers();

    /** Time between two messages. Faults begin at a random moment within it. */
    Duration period();

    /** Longest time until others take over from a silent server. */
    Duration detection();

    /** Starts the program on a server. */
    void start(String server);

    /** Asks the program on a server to end, and waits for that. */
    void stop(String server);

    List<Integer> processes(String server, Who who);

    /** Whether all servers take part again. */
    boolean isWhole();

    /** Output of the program since its start, for the report of a failure. */
    String diagnostics();

    @Override
    void close();
}
