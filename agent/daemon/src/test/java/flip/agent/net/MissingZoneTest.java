package flip.agent.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.value.WatchedAddresses;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Link-local addresses that name an interface which this host lacks. */
class MissingZoneTest {
    private static final String TEXT = """
            {"key": "a key of sixteen or more", "bind": "fe80::1%missing0",
             "servers": {"a": {"ip": "fe80::1%missing0", "port": 2200},
                         "b": {"ip": "fe80::2%missing0", "port": 2200, "systems": ["ip"]}},
             "cluster": {"system": {"ip": {
                 "alive": "up", "down": "down", "config": {"interface": "missing0"},
                 "data": ["fe80::50%missing0"], "health": [{"ping": "fe80::ff%missing0"}]}}}}
            """;

    private final ClusterSpec clusterSpec;

    MissingZoneTest(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("flip.json"), TEXT);
        ReadResult read = ConfigurationFile.read(file, new LocalIdSource.Named("a"), false);
        assertThat(read).as(read.report()).isInstanceOf(ReadResult.Accepted.class);
        clusterSpec = ((ReadResult.Accepted) read).settings().clusterSpec();
    }

    @Test
    void aDatumIsReadWithoutItsZone() {
        assertThat(clusterSpec.systems().values().stream().flatMap(it -> WatchedAddresses.of(it).stream()))
                .containsExactly(InetAddresses.forString("fe80::50"));
    }

    @Test
    void aServerHasNoAddress() {
        try (ServerAddresses addresses =
                ServerAddressesTest.of(clusterSpec.configuration().roster(), InetAddresses.forString("::1"))) {
            assertThat(addresses.of(new ServerId("b"))).isEmpty();
        }
    }
}
