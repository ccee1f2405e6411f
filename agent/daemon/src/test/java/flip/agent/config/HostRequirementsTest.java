package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.agent.config.host.HostRequirements;
import flip.agent.config.json.Problem;
import flip.agent.unit.Systemctl;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The errors of a file that only its host can find. */
class HostRequirementsTest {
    @ParameterizedTest
    @ValueSource(strings = {"\"IP\"", "{\"id\": \"IP\"}", "{\"id\": \"web\", \"group\": [\"IP\"]}"})
    void theErrorForABroadcastAddressNamesItsLine(String entry, @TempDir Path folder) throws IOException {
        Optional<InterfaceAddress> network = NetworkInterface.networkInterfaces()
                .flatMap(it -> it.getInterfaceAddresses().stream())
                .filter(it -> it.getBroadcast() != null && !it.getBroadcast().isAnyLocalAddress())
                .filter(it -> it.getNetworkPrefixLength() < 31)
                .findFirst();
        assumeTrue(network.isPresent(), "this host has no network with a broadcast address");
        InetAddress own = network.orElseThrow().getAddress();
        String text = """
                {"key": "a-key-that-is-long-enough",
                 "servers": {"web1": {"ip": "127.0.0.1", "port": 2200, "systems": ["ip"]}},
                 "cluster": {"system": {"ip": {"driver": "ip_driver", "config": {"interface": "%s"}, "data": [
                   %s]}}}}
                """.formatted(
                        NetworkInterface.getByInetAddress(own).getName(),
                        entry.replace("IP", network.orElseThrow().getBroadcast().getHostAddress()));
        Path file = Files.writeString(folder.resolve("flip.json"), text);

        List<Problem> problems = HostRequirements.of(
                file, Fixtures.accepted(text, new LocalIdSource.Anyone()), (kind, name) -> Optional.empty());

        assertThat(problems)
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("flip.json:4:", "is the broadcast address");
    }

    @Test
    void aHostWithoutSystemdIsToldHowToCheckTheFileOfAnother(@TempDir Path folder) throws IOException {
        assumeFalse(Systemctl.isAvailable(), "this host runs systemd");
        String text = """
                {"key": "a-key-that-is-long-enough",
                 "servers": {"web1": {"ip": "127.0.0.1", "port": 2200, "systems": ["app"]}},
                 "cluster": {"system": {"app": {"unit": "app.service"}}}}
                """;
        Path file = Files.writeString(folder.resolve("flip.json"), text);

        List<Problem> problems = HostRequirements.of(
                file, Fixtures.accepted(text, new LocalIdSource.Anyone()), (kind, name) -> Optional.empty());

        assertThat(problems)
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("does not run systemd", "--offline");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"health\": [%s]", "\"check\": %s"})
    void aMissingCaFileIsAnError(String setting, @TempDir Path folder) throws IOException {
        String check = "{\"http\": \"https://localhost/\", \"ca_file\": \"%s/ca.pem\"}".formatted(folder);
        String text = """
                {"key": "a-key-that-is-long-enough",
                 "servers": {"web1": {"ip": "127.0.0.1", "port": 2200, "systems": ["app"]}},
                 "cluster": {"system": {"app": {"run": ["/bin/sleep", "infinity"],
                   %s}}}}
                """.formatted(setting.formatted(check));
        Path file = Files.writeString(folder.resolve("flip.json"), text);

        List<Problem> problems = HostRequirements.of(
                file, Fixtures.accepted(text, new LocalIdSource.Anyone()), (kind, name) -> Optional.empty());

        assertThat(problems).map(Problem::line).singleElement().asString().contains("flip.json:4:", "has no file");
    }
}
