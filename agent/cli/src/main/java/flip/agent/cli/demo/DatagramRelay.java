package flip.agent.cli.demo;

import com.google.common.net.InetAddresses;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import flip.agent.api.StatusReport;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.net.FreePort;
import flip.agent.os.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Simulated network between servers on the loopback. Each server has a public address, which the others know. Its agent
 * listens on the same port of 127.0.0.1. The relay forwards datagrams from the public address to the agent, unless a
 * cable between the two servers is pulled. A program that only prints stands in for the driver.
 */
final class DatagramRelay implements DemoNetwork {
    /** Address on which all agents listen. */
    static final String AGENTS = "127.0.0.1";

    private static final String PRINT = "/bin/echo";

    /** Longest datagram that UDP allows. */
    private static final int MAX_BYTES = 65536;

    private static final int READ_TIMEOUT_MILLIS = 1000;

    private final String reason;
    private final Selector selector;
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();

    /** Ports of the servers whose cable is pulled. */
    private final Set<Integer> unplugged = ConcurrentHashMap.newKeySet();

    /**
     * Listens at the public addresses of all servers, on a port that is free for each.
     *
     * @param reason why the network is not real
     */
    DatagramRelay(String reason) throws CliException {
        this.reason = reason;
        try {
            selector = Selector.open();
            for (int server = 0; server < DemoConfig.SERVERS.size(); server++) {
                int port = FreePort.onLoopback();
                DatagramChannel channel = DatagramChannel.open();
                channel.bind(new InetSocketAddress(InetAddresses.forString(publicAddress(server)), port));
                channel.configureBlocking(false);
                channel.register(
                        selector, SelectionKey.OP_READ, new InetSocketAddress(InetAddresses.forString(AGENTS), port));
                ports.add(port);
                ServerSocket listener = new ServerSocket(port, 0, InetAddresses.forString(publicAddress(server)));
                listeners.add(listener);
                Threads.create("flip-demo-relay", () -> relayConnections(listener))
                        .start();
            }
        } catch (IOException | UncheckedIOException e) {
            throw new CliException(
                    ExitCode.FAILED, "cannot listen on the loopback addresses 127.0.1.*: " + e.getMessage());
        }
        Threads.create("flip-demo-relay", this::relayDatagrams).start();
    }

    /** Address under which the other servers know a server. */
    static String publicAddress(int server) {
        return "127.0.1." + (server + 1);
    }

    int port(int server) {
        return ports.get(server);
    }

    @Override
    public String description() {
        return "simulated addresses and cables. Real ones need root and network namespaces (" + reason + ")";
    }

    @Override
    public void adapt(JsonObject configuration) {
        configuration.addProperty("bind", AGENTS);
        for (int server = 0; server < ports.size(); server++) {
            JsonObject own = configuration.getAsJsonObject("servers").getAsJsonObject(DemoConfig.SERVERS.get(server));
            own.addProperty("ip", publicAddress(server));
            own.addProperty("port", port(server));
        }
        JsonObject systems = configuration.getAsJsonObject("cluster").getAsJsonObject("system");
        JsonObject system = systems.getAsJsonObject("ip");
        system.remove("driver");
        system.addProperty("alive", PRINT);
        system.addProperty("down", PRINT);
        system.addProperty("guard", "100 ms"); // Without this, a failover would wait 10 s for that script.
        JsonArray programs = new JsonArray();
        programs.add(PRINT);
        configuration.add("programs", programs);
    }

    @Override
    public List<String> connect(int server, boolean isPlugged) {
        plug(server, isPlugged);
        return List.of();
    }

    @Override
    public List<String> held(Process host, Optional<StatusReport> report) {
        return report.stream()
                .flatMap(status -> status.systems().values().stream())
                .flatMap(system -> system.data().entrySet().stream())
                .filter(datum -> datum.getValue().isHeldHere())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    @Override
    public void plug(int server, boolean isPlugged) {
        if (isPlugged) {
            unplugged.remove(port(server));
        } else {
            unplugged.add(port(server));
        }
    }

    @Override
    public Socket dial(Process host, int port) throws IOException {
        return new Socket(InetAddresses.forString(AGENTS), port);
    }

    @Override
    public void close() {
        try {
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
            selector.close();
            for (ServerSocket listener : listeners) {
                listener.close();
            }
        } catch (IOException e) {
            throw new AssertionError("closing a socket", e);
        }
    }

    /** Passes long messages on. Each has a connection of its own, and no answer comes on that. */
    private void relayConnections(ServerSocket listener) {
        while (!listener.isClosed()) {
            relayConnection(listener);
        }
    }

    private void relayConnection(ServerSocket listener) {
        try (Socket from = listener.accept();
                Socket to = new Socket(InetAddresses.forString(AGENTS), listener.getLocalPort())) {
            from.setSoTimeout(READ_TIMEOUT_MILLIS);
            if (!unplugged.contains(listener.getLocalPort())) {
                from.getInputStream().transferTo(to.getOutputStream());
            }
        } catch (IOException e) {
            return; // No agent listens there just now, so the message is lost. Or the demo is over.
        }
    }

    private void relayDatagrams() {
        ByteBuffer datagram = ByteBuffer.allocate(MAX_BYTES);
        try {
            while (selector.isOpen()) {
                selector.select(key -> relayPending(key, datagram));
            }
        } catch (ClosedSelectorException e) {
            return; // Closed while it waited: the demo is over.
        } catch (IOException e) {
            throw new AssertionError("waiting for datagrams", e);
        }
    }

    private void relayPending(SelectionKey key, ByteBuffer datagram) {
        DatagramChannel channel = (DatagramChannel) key.channel();
        InetSocketAddress to = (InetSocketAddress) key.attachment();
        try {
            datagram.clear();
            while (channel.receive(datagram) instanceof InetSocketAddress from) {
                datagram.flip();
                if (!unplugged.contains(from.getPort()) && !unplugged.contains(to.getPort())) {
                    channel.send(datagram, to);
                }
                datagram.clear();
            }
        } catch (IOException e) {
            datagram.clear(); // No agent listens there just now, so the datagram is lost.
        }
    }
}
