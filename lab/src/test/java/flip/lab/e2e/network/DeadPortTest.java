package flip.lab.e2e.network;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The heartbeats have their own network, and a port of the clients' switch forwards nothing. */
@NeedsNamespaces
class DeadPortTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theAddressStaysAwayFromADeadPort() {
        Hosts hosts = start();

        fixture.segment().cut(List.of(fixture.host("flip1")), hosts.all());
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        fixture.awaitProblem("flip2", "but not flip1 on interface eth0");

        // Without the arbiter on that segment, nobody can tell whose port it is.
        fixture.segment().pullCable(fixture.host("flip2"));
        long since = System.nanoTime();
        fixture.crash("flip1");
        fixture.bootAndStart("flip1");
        fixture.awaitProblem("flip1", "no server hears flip1 on interface eth0");
        fixture.assertNothingMovesFor(Duration.ofSeconds(1));
        // Also after the others have agreed that it waits.
        fixture.awaitProblem("flip1", "no server hears flip1 on interface eth0");
        assertThat(fixture.lab().timeline().since(since))
                .noneMatch(it -> it.address().equals(FIRST));

        fixture.segment().heal();
        fixture.awaitAnswer(FIRST, "flip1");
    }

    private Hosts start() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).driver("ip_driver");
        Hosts hosts = fixture.lab().hosts();
        Iterator<String> heartbeats =
                fixture.segment().secondNetwork(hosts.servers()).iterator();
        hosts.servers().forEach(it -> file.server(it.name()).addProperty("ip", heartbeats.next()));
        fixture.agents().startAll();
        fixture.awaitAllUp();
        return hosts;
    }

    @Test
    @Tag("extras")
    void theProbesOfOtherClustersHideNothing() throws IOException {
        Hosts hosts = start();

        try (DatagramChannel others = hosts.client()
                        .namespace()
                        .call(() -> DatagramChannel.open(StandardProtocolFamily.INET)
                                .bind(new InetSocketAddress(hosts.client().ip(), 0)));
                ForeignProbes rounds = new ForeignProbes(others)) {
            fixture.assertNothingMovesFor(Duration.ofSeconds(8));
            assertThat(rounds.isRunning()).isTrue();
            fixture.awaitStatus("flip1", it -> it.problems().isEmpty());

            fixture.segment().cut(List.of(fixture.host("flip1")), hosts.all());

            fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        }
    }

    /**
     * Sends the probes of 300 servers with other keys, until it is closed. One round of them overfills the usual
     * buffer.
     */
    private static final class ForeignProbes implements AutoCloseable {
        private static final InetSocketAddress ALL_HOSTS = new InetSocketAddress("224.0.0.1", ClusterFile.PORT);

        private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
        private final Future<?> sending;

        ForeignProbes(DatagramChannel channel) {
            sending = executor.scheduleAtFixedRate(() -> send(channel), 0, 10, TimeUnit.MILLISECONDS);
        }

        private static void send(DatagramChannel channel) {
            try {
                for (int i = 0; i < 300 / 20; i++) {
                    byte[] probe = new byte[70];
                    ThreadLocalRandom.current().nextBytes(probe);
                    probe[0] = (byte) 0xF1; // The version of the format. The fingerprint of the key follows.
                    channel.send(ByteBuffer.wrap(probe), ALL_HOSTS);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        boolean isRunning() {
            return !sending.isDone();
        }

        @Override
        public void close() {
            executor.shutdownNow();
        }
    }

    @Test
    @Tag("extras")
    void aServerThatRebootsWithoutAnAddressOnTheClientsNetworkTakesNothing() {
        start();
        fixture.rebootWithoutAgent("flip1");
        Netns host = fixture.host("flip1").namespace();
        host.ip("-4", "address", "flush", "dev", Host.INTERFACE);
        // A failed DHCP leaves such an address, with a route.
        host.ip("address", "add", "169.254.7.7/16", "dev", Host.INTERFACE);
        await().until(() -> !fixture.lab().timeline().holders("169.254.7.7").isEmpty());
        long since = System.nanoTime();

        fixture.agents().start("flip1");

        fixture.awaitProblem("flip2", "flip1 has no address or route of its own on interface eth0");
        fixture.assertNothingMovesFor(Duration.ofSeconds(3));
        assertThat(fixture.lab().timeline().since(since)).isEmpty();
        fixture.host("flip1").boot();
        fixture.awaitTable(ClusterExtension.ALL_UP);
    }
}
