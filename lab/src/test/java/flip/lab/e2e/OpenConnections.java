package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** TCP connections between hosts. The test has both ends of each. */
final class OpenConnections implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = (int) ClusterExtension.TIMEOUT.toMillis();
    private static final int MESSAGE_BYTES = 1000;

    private final Closer closer = Closer.create();
    private final List<Connection> connections = new ArrayList<>();

    private record Connection(Socket client, Socket server) {}

    /** Connects to an address that leads to the same port of the server. */
    void open(int count, SystemdHost client, InetSocketAddress address, SystemdHost server) throws IOException {
        try (ServerSocket listener = server.network().call(() -> new ServerSocket(address.getPort()))) {
            listener.setSoTimeout(TIMEOUT_MILLIS);
            for (int opened = 0; opened < count; opened++) {
                Socket socket = client.network().call(() -> new Socket(address.getAddress(), address.getPort()));
                connections.add(new Connection(closer.register(socket), closer.register(listener.accept())));
            }
        }
    }

    /** Keeps all connections busy while an action runs. Each must still work after it. */
    void assertAllOutlive(Runnable action) throws IOException {
        CompletableFuture<Void> done = CompletableFuture.runAsync(action);
        while (!done.isDone()) {
            exchange();
        }
        done.join();
        exchange();
    }

    private void exchange() throws IOException {
        send(
                connections.stream().map(Connection::client).toList(),
                connections.stream().map(Connection::server).toList());
        send(
                connections.stream().map(Connection::server).toList(),
                connections.stream().map(Connection::client).toList());
    }

    private static void send(List<Socket> senders, List<Socket> receivers) throws IOException {
        for (Socket sender : senders) {
            sender.getOutputStream().write(new byte[MESSAGE_BYTES]);
        }
        for (Socket receiver : receivers) {
            receiver.setSoTimeout(TIMEOUT_MILLIS);
            assertThat(receiver.getInputStream().readNBytes(MESSAGE_BYTES))
                    .as("%s", receiver)
                    .hasSize(MESSAGE_BYTES);
        }
    }

    @Override
    public void close() throws IOException {
        closer.close();
    }
}
