package flip.agent.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.TextColors;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The demo's servers and their network, without the agents. */
class DemoClusterTest {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFileOfEachServerIsAcceptedWithoutAWarning(boolean isReal) throws Exception {
        try (DemoCluster cluster = cluster(folder.resolve("flip"), isReal)) {
            Path file = cluster.file(1, "flip.json");
            ReadResult result = ConfigurationFile.read(file, new LocalIdSource.Anyone(), true);

            assertThat(result).as(result.report()).isInstanceOf(ReadResult.Accepted.class);
            assertThat(result.report()).doesNotContain("warning");
            var settings = ((ReadResult.Accepted) result).settings();
            assertThat(settings.self().value()).isEqualTo("web2");
            assertThat(settings.bindHost()).isEqualTo(isReal ? "10.0.0.2" : "127.0.0.1");
            assertThat(settings.adminSocket()).isEqualTo(cluster.file(1, "flip.sock"));
        }
    }

    @Test
    void aServerOfAPairReachesTheWitnessOnlyWithBothCables() throws Exception {
        try (DemoCluster cluster =
                new DemoCluster(folder.resolve("flip"), folder, new DatagramRelay("it is a test"), true)) {
            ReadResult result = ConfigurationFile.read(cluster.file(0, "flip.json"), new LocalIdSource.Anyone(), true);
            assertThat(result).as(result.report()).isInstanceOf(ReadResult.Accepted.class);
            cluster.powerOn(2);

            cluster.plug(0, false);
            assertThat(share(cluster, 0)).doesNotExist();
            assertThat(share(cluster, 1)).isDirectory();

            cluster.plug(2, false);
            assertThat(share(cluster, 1)).doesNotExist();
        }
    }

    private static Path share(DemoCluster cluster, int server) throws IOException {
        String line = Files.readString(cluster.file(server, DemoWitness.CONF_FILE));
        return Path.of(line.strip().replace("directory=", ""));
    }

    @Test
    void aPulledCableCutsOneServerOffAndNoOther() throws Exception {
        try (DatagramRelay relay = new DatagramRelay("it is a test");
                DatagramSocket first = server(relay, 0);
                DatagramSocket second = server(relay, 1);
                DatagramSocket third = server(relay, 2)) {
            relay.plug(0, false);
            send(first, relay, 1, "from the one that is cut off");
            send(second, relay, 0, "to the one that is cut off");
            send(third, relay, 1, "between the others");

            assertThat(received(second)).isEqualTo("between the others");
            first.setSoTimeout(200);
            assertThatThrownBy(() -> received(first)).isInstanceOf(SocketTimeoutException.class);

            relay.plug(0, true);
            first.setSoTimeout(5000);
            send(second, relay, 0, "plugged in again");
            assertThat(received(first)).isEqualTo("plugged in again");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAgentEndsWithItsLeash(boolean isReal) throws Exception {
        Path launcher =
                launcher("cd \"${0%/*}\"", "echo \"$FLIP_JAVA_OPTIONS\" > options", "echo $$ > pid", "exec sleep 1000");
        try (DemoCluster cluster = cluster(launcher, isReal)) {
            cluster.powerOn(0);
            await().until(() -> Files.exists(folder.resolve("pid")));
            await().until(() -> !Files.readString(folder.resolve("pid")).isBlank());
            long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
            assertThat(ProcessHandle.of(pid)).isPresent();
            assertThat(folder.resolve("options")).content().contains("-Djava.io.tmpdir=" + folder.resolve("demo"));

            cluster.powerOff(0);

            await().until(() -> ProcessHandle.of(pid).isEmpty());
            assertThat(cluster.isOn(0)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thePageStaysAtItsAddressWhileServersBreak(boolean isReal) throws Exception {
        try (DemoCluster cluster = cluster(launcher(FakeAgent.command()), isReal)) {
            for (int server = 0; server < DemoConfig.SERVERS.size(); server++) {
                cluster.powerOn(server);
            }
            awaitPageOf("web2", cluster);

            cluster.powerOff(1);
            cluster.plug(0, false);
            awaitPageOf("arbiter", cluster);

            cluster.powerOff(2);
            awaitPageOf("web1", cluster);
        }
    }

    @Test
    void aServerHoldsWhatItsKernelSays() throws Exception {
        Path launcher = launcher("ip address add 10.0.0.50/32 dev eth0", "exec sleep 1000");
        try (DemoCluster cluster = cluster(launcher, true)) {
            cluster.powerOn(0);
            await().until(() -> cluster.snapshot().holdings().containsKey("web1"));
            assertThat(cluster.snapshot().holdings()).isEqualTo(Map.of("web1", List.of("10.0.0.50")));

            cluster.powerOff(0);

            assertThat(cluster.snapshot().holdings()).isEmpty();
        }
    }

    @Test
    void theTourEndsWhenNobodyReads() throws Exception {
        PrintWriter closed = new PrintWriter(Writer.nullWriter());
        closed.close();
        try (DemoCluster cluster = cluster(folder.resolve("flip"), false)) {
            DemoScenario tour = new DemoScenario(cluster, closed, new TextColors(false));

            assertThatThrownBy(tour::run)
                    .isInstanceOf(CliException.class)
                    .hasMessageContaining("its output was closed");
            assertThat(cluster.isOn(0)).isFalse();
        }
    }

    private static void awaitPageOf(String server, DemoCluster cluster) throws IOException {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> cluster.snapshot().servers().stream()
                        .allMatch(it -> it.isOn() == it.report().isPresent()));
        String url = cluster.invitation(new TextColors(false)).replaceFirst("(?s).*(http://\\S+).*", "$1");
        try (InputStream page = URI.create(url).toURL().openStream()) {
            assertThat(page).asString(StandardCharsets.UTF_8).contains(server);
        }
    }

    /** A cluster in a folder of its own. Namespaces need root. */
    private DemoCluster cluster(Path launcher, boolean isReal) throws CliException {
        DemoNetwork network;
        try {
            network = isReal ? new VirtualSwitch() : new DatagramRelay("it is a test");
        } catch (CliException e) {
            return Assumptions.abort(e.getMessage());
        }
        return new DemoCluster(launcher, folder.resolve("demo"), network, false);
    }

    /** A program that is started in place of the agents. */
    private Path launcher(String... lines) throws IOException {
        Path launcher = folder.resolve("flip");
        Files.writeString(launcher, "#!/bin/sh\n" + String.join("\n", lines) + "\n");
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        return launcher;
    }

    private static DatagramSocket server(DatagramRelay relay, int server) throws Exception {
        DatagramSocket socket = new DatagramSocket(
                new InetSocketAddress(InetAddresses.forString(DatagramRelay.AGENTS), relay.port(server)));
        socket.setSoTimeout(5000);
        return socket;
    }

    private static void send(DatagramSocket from, DatagramRelay relay, int to, String text) throws Exception {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        from.send(new DatagramPacket(
                bytes, bytes.length, InetAddress.getByName(DatagramRelay.publicAddress(to)), relay.port(to)));
    }

    private static String received(DatagramSocket at) throws Exception {
        DatagramPacket packet = new DatagramPacket(new byte[100], 100);
        at.receive(packet);
        return new String(packet.getData(), 0, packet.getLength(), StandardCharsets.US_ASCII);
    }
}
