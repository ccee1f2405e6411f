package flip.agent.cli.demo;

import com.google.gson.JsonObject;
import flip.agent.api.StatusReport;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Optional;

/** Network between the demo's servers, real or simulated. Servers count from 0. */
interface DemoNetwork extends AutoCloseable {
    /** Words for people: how real the addresses and cables are. */
    String description();

    /** Changes the configuration of real servers to one for this network. */
    void adapt(JsonObject configuration);

    /**
     * Prepares the cable of a host that is about to start.
     *
     * @return first words of the command that starts the host; the others follow
     */
    List<String> connect(int server, boolean isPlugged);

    /** Pulls the cable of a running host, or plugs it in again. */
    void plug(int server, boolean isPlugged);

    /** Addresses that a host holds, sorted, as its kernel or else its agent says. */
    List<String> held(Process host, Optional<StatusReport> report);

    /** Connects to a port on the loopback of a host, even if its cable is pulled. */
    Socket dial(Process host, int port) throws IOException;

    @Override
    void close();
}
