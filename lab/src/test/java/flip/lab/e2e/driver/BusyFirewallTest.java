package flip.lab.e2e.driver;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An owner with kernel leases beside the host's own firewall. Neither may disturb the other. */
@NeedsNamespaces
@Tag("extras")
class BusyFirewallTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{'no_quorum_policy': 'freeze'}", "{'linger': '1 min'}"})
    void anIdleOwnerCommitsNoTransaction(String settings) {
        Netns owner = startOwner(settings);
        long before = commitOne(owner);

        fixture.assertNothingMovesFor(Duration.ofSeconds(10));

        assertThat(commitOne(owner)).isEqualTo(before + 1);
    }

    /** Without flip, this takes a few seconds. It starts again after each transaction. */
    @Test
    void aLargeFirewallCanBeListed() throws IOException {
        Netns owner = startOwner("{}");
        owner.run("nft", "-f", blockList(100_000).toString());

        String last = owner.run("sh", "-c", "timeout " + TIMEOUT.toSeconds() / 2 + " nft list ruleset | tail -n 3");

        assertThat(last).contains(network(99_999));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "flush ruleset"})
    @RunsAlone("loads 400,000 networks, and needs the default lease")
    void theAddressStaysWhileAFirewallIsLoaded(String firstLine) throws IOException {
        Netns owner = startOwner("{}");
        fixture.reconfigure(Map.of("ping_timeout", Duration.ofSeconds(1)));
        Path list = blockList(400_000);
        Files.writeString(list, firstLine + "\n" + Files.readString(list));
        long from = System.nanoTime();

        owner.run("nft", "-f", list.toString());

        fixture.assertNothingMoves();
        assertThat(fixture.lab().timeline().since(from)).isEmpty();
    }

    private Netns startOwner(String settings) {
        fixture.documented(Timings.TOLERANT).policy("stop").driver("ip_driver").with(ClusterFile.SYSTEM, settings);
        fixture.agents().startAll();
        fixture.awaitAllUp();
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.assertNothingMovesFor(Duration.ofSeconds(3));
        fixture.awaitStatus("flip1", it -> it.kernelLease(ClusterFile.SYSTEM).equals("nftables"));
        return fixture.host("flip1").namespace();
    }

    /** Commits a transaction, and returns its number. */
    private static long commitOne(Netns host) {
        String echo = host.run("nft", "--echo", "--handle", "add table ip probe; delete table ip probe");
        return Long.parseLong(echo.replaceAll("(?s).*new generation (\\d+).*", "$1"));
    }

    private Path blockList(int size) throws IOException {
        String networks =
                IntStream.range(0, size).mapToObj(BusyFirewallTest::network).collect(Collectors.joining(",\n"));
        return Files.writeString(
                folder.resolve("blocked.nft"),
                "table inet own { set blocked { type ipv4_addr; flags interval; elements = { %s }; }; }\n"
                        .formatted(networks));
    }

    private static String network(int index) {
        return InetAddresses.fromInteger(0x2000_0000 + index * 512).getHostAddress() + "/24";
    }
}
