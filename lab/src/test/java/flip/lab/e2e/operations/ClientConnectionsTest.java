package flip.lab.e2e.operations;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.NOBODY_HAS_ANY;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Sniffer;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RivalHost;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The connections of clients outlive what does not move their address. */
@NeedsNamespaces
class ClientConnectionsTest {
    private static final int PORT = 7000;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    private final List<Connection> connections = new ArrayList<>();

    private record Connection(Socket client, Socket server) {}

    private ClusterFile startAndConnect() throws IOException {
        // On a busy machine the driver may be late for a short guard, or the agent for its last will. Both would end
        // the
        // connections. Beside a script, there is no last will.
        ClusterFile file = fixture.documented(
                        new Timings(Duration.ofMillis(250), Duration.ofSeconds(2), Duration.ofSeconds(2)))
                .policy("stop")
                .driver("ip_driver")
                .with("ip", "{alive: '/bin/true', down: '/bin/true'}");
        fixture.agents().startAll();
        fixture.awaitAllUp();
        try (ServerSocket listener = fixture.host("flip1").namespace().call(() -> new ServerSocket(PORT))) {
            for (int i = 0; i < 10; i++) {
                Socket client = fixture.lab().hosts().client().namespace().call(() -> new Socket(FIRST, PORT));
                Socket server = listener.accept();
                client.setSoTimeout((int) TIMEOUT.toMillis());
                server.setSoTimeout((int) TIMEOUT.toMillis());
                connections.add(new Connection(client, server));
            }
        }
        return file;
    }

    @AfterEach
    void close() throws IOException {
        for (Connection each : connections) {
            each.client().close();
            each.server().close();
        }
    }

    private void assertAllLive() throws IOException {
        for (Connection each : connections) {
            each.client().getOutputStream().write(7);
            assertThat(each.server().getInputStream().read()).isEqualTo(7);
        }
    }

    private void assertAllEndedOnTheServer() {
        for (Connection each : connections) {
            assertThatThrownBy(() -> each.server().getInputStream().read()).isInstanceOf(SocketException.class);
        }
    }

    /** Has a server hear no other. Clients still reach it, so it must be silent by itself. */
    private void cut(String server) {
        fixture.host(server)
                .namespace()
                .run(
                        "nft",
                        "add table inet cut; add chain inet cut in { type filter hook input priority 0; };"
                                + " add rule inet cut in udp dport 2200 drop");
    }

    private void heal(String server) {
        fixture.host(server).namespace().run("nft", "delete table inet cut");
    }

    @Test
    void theyLiveThroughALostLeaseInWhichNothingLeavesWithTheAddress() throws IOException {
        List<String> servers = startAndConnect().serverIds();

        servers.forEach(this::cut);
        fixture.awaitTable(NOBODY_HAS_ANY);
        try (Sniffer sniffer = Sniffer.from(fixture.lab().hosts(), fixture.host("flip1"))) {
            connections.get(0).server().getOutputStream().write(1);
            connections.get(0).client().getOutputStream().write(2);
            assertThat(sniffer.awaitFrame(frame -> frame.isFromAddress(FIRST), Duration.ofSeconds(1)))
                    .isEmpty();
            servers.forEach(this::heal);
            assertThat(sniffer.awaitFrame(frame -> frame.isFromAddress(FIRST), TIMEOUT))
                    .isPresent();
        }

        fixture.awaitTable(ALL_UP);
        assertThat(connections.get(0).client().getInputStream().read()).isEqualTo(1);
        assertThat(connections.get(0).server().getInputStream().read()).isEqualTo(2);
        assertAllLive();
    }

    @Test
    @Tag("extras")
    void theyEndBeforeTheAddressComesBackFromAnotherServer() throws IOException {
        startAndConnect();

        cut("flip1");
        fixture.awaitTable(FLIP_HAS_BOTH);
        heal("flip1");
        fixture.awaitTable(ALL_UP);

        for (Connection each : connections) {
            each.server().setSoTimeout(1);
        }
        assertAllEndedOnTheServer();
    }

    @Test
    @Tag("extras")
    void theyLiveThroughANewAnnounceAndThePreviewSaysWhenTheyWillNot() throws IOException {
        ClusterFile file = startAndConnect();
        Path next = fixture.agents().folder().resolve("next.json");
        JsonObject config = file.system("ip").getAsJsonObject("config");
        String hardware = RivalHost.hardware(fixture.host("flip1"));
        long since = System.nanoTime();

        config.add("announce", JsonParser.parseString("{refresh: '1 s'}"));
        Files.writeString(next, file.json().toString());
        assertThat(fixture.ask("flip", "apply", next.toString(), "--yes")).contains("Nothing moves.");

        try (Sniffer sniffer = Sniffer.from(fixture.lab().hosts(), fixture.host("flip1"))) {
            // More than the takeover and the new view cause, and faster than by default.
            for (int i = 0; i < 8; i++) {
                assertThat(sniffer.awaitFrame(
                                frame -> frame.announces(InetAddresses.forString(FIRST), hardware),
                                Duration.ofSeconds(5)))
                        .isPresent();
            }
        }
        assertThat(fixture.lab().timeline().since(since)).isEmpty();
        assertAllLive();

        config.addProperty("label", "eth0:web");
        Files.writeString(next, file.json().toString());
        assertThat(fixture.ask("flip", "apply", next.toString(), "--yes")).contains("open connections will end");
        assertAllEndedOnTheServer();
    }
}
