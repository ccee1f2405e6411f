package flip.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.agent.unit.Systemctl;
import flip.systems.catalog.ClusterSpec;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValidateCommandTest {
    @Test
    void validateRefusesWhatThisHostLacks(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("flip.json"), """
                {"key": "a key of sixteen or more",
                 "servers": {"a": {"ip": "127.0.0.1", "port": 2200, "systems": ["web"]}},
                 "cluster": {"system": {"web": {"alive": "/bin/true now", "down": "ip_donw", "data": ["10.0.0.50"],
                   "config": {"interface": "lo"},
                   "health": [{"command": "nosuch"}, {"command": "/usr/bin/env /no/check"},
                              {"interface": "nosuch0"}, {"plugin": "nosuch"},
                              {"command": "/bin/true x", "user": "flip-unknown"}]}}}}
                """);
        StringWriter said = new StringWriter();

        int code = Commands.run(
                new String[] {"validate", file.toString()},
                (config, id) -> 0,
                new PrintWriter(said),
                new PrintWriter(said));

        assertThat(code).isEqualTo(1);
        assertThat(said.toString())
                .containsSubsequence(
                        "there is no script /bin/true ***",
                        "ip_donw",
                        "health[0].command",
                        "there is no script /no/check",
                        "no interface nosuch0",
                        "put its jar into plugins_dir",
                        "no such user",
                        "health[4].user");
    }

    @Test
    void aMisspeltInterfaceIsRefusedOnItsServer(@TempDir Path folder) throws IOException {
        Ended ended = validate(withInterface(folder, "127.0.0.1", "nosuch0"));

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.said()).contains("flip.json:4:", "uses the interface nosuch0, which flip1 does not have");
    }

    @Test
    void aHostThatIsNoneOfTheServersNeedsNoneOfTheirInterfaces(@TempDir Path folder) throws IOException {
        Ended ended = validate(withInterface(folder, "198.51.100.77", "nosuch0"));

        assertThat(ended.code()).as(ended.said()).isZero();
        assertThat(ended.said()).doesNotContain("nosuch0");
    }

    @Test
    void anInterfaceThatTheActiveConfigurationLacksTooIsOnlyAWarning(@TempDir Path folder) throws IOException {
        Path file = withInterface(folder, "127.0.0.1", "nosuch0");
        new StoppedAgentFixture(folder).activate(file);

        Ended ended = validate(file);

        assertThat(ended.code()).as(ended.said()).isZero();
        assertThat(ended.said()).contains("warning", "uses the interface nosuch0");
        assertThat(validate(withInterface(folder, "127.0.0.1", "nosuch1")).code())
                .isEqualTo(1);
    }

    @Test
    void aFileBeyondTheLimitIsRefusedUnlessTheClusterIsAlreadyThatLarge(@TempDir Path folder) throws IOException {
        Path file = withInterface(folder, "127.0.0.1", "lo");
        String addresses = IntStream.rangeClosed(0, ClusterSpec.MAX_DATA)
                .mapToObj(it -> "\"10.0.%d.%d\"".formatted(it / 200, 1 + it % 200))
                .collect(Collectors.joining(","));
        Files.writeString(file, Files.readString(file).replace("\"192.0.2.50\"", addresses));

        for (Ended ended : List.of(validate(file), validate(file, "--offline"))) {
            assertThat(ended.code()).isEqualTo(1);
            assertThat(ended.said()).contains("addresses and jobs, but a cluster may have at most");
        }
        new StoppedAgentFixture(folder).activate(file);
        assertThat(validate(file).code()).isZero();
    }

    private static Path withInterface(Path folder, String ip, String name) throws IOException {
        Documented.script(folder, "ip_driver", "true");
        Path file = Files.writeString(folder.resolve("flip.json"), """
                {"key": "a key of sixteen or more", "data_dir": "%s", "scripts_dir": "%s",
                 "servers": {"flip1": {"ip": "%s", "port": 2200, "systems": ["ip"]}},
                 "cluster": {"system": {"ip": {"driver": "ip_driver", "data": ["192.0.2.50"],
                   "config": {"interface": "%s"}}}}}
                """.formatted(
                        folder.resolve("data"), folder.resolve("scripts"), ip, name));
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private record Ended(int code, String said) {}

    private static Ended validate(Path file, String... options) {
        StringWriter said = new StringWriter();
        int code = Commands.run(
                Stream.concat(Stream.of("validate", file.toString()), Stream.of(options))
                        .toArray(String[]::new),
                (config, id) -> 0,
                new PrintWriter(said),
                new PrintWriter(said));
        return new Ended(code, said.toString());
    }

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

        Ended ended = validate(file);

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.said()).contains("flip.json:4:", "is the broadcast address");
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

        Ended ended = validate(file);

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.said()).contains("flip.json:4:", "has no file");
    }

    @Test
    void aHostWithoutSystemdIsToldHowToCheckTheFileOfAnother(@TempDir Path folder) throws IOException {
        assumeFalse(Systemctl.isAvailable(), "this host runs systemd");
        Path file = Files.writeString(folder.resolve("flip.json"), """
                {"key": "a-key-that-is-long-enough",
                 "servers": {"web1": {"ip": "127.0.0.1", "port": 2200, "systems": ["app"]}},
                 "cluster": {"system": {"app": {"unit": "app.service"}}}}
                """);

        assertThat(validate(file).said()).contains("does not run systemd", "--offline");
    }

    @Test
    void aScriptWithAByteOrderMarkIsRefused(@TempDir Path folder) throws IOException {
        Path check = Files.writeString(folder.resolve("check"), "\uFEFF#!/bin/bash\n[[ -e / ]]\n");
        Files.setPosixFilePermissions(check, PosixFilePermissions.fromString("rwx------"));
        Path file = Files.writeString(folder.resolve("flip.json"), """
                {"key": "a key of sixteen or more", "programs": ["%1$s"],
                 "servers": {"a": {"ip": "127.0.0.1", "port": 2200, "systems": ["web"]}},
                 "cluster": {"system": {"web": {"run": "/bin/sleep 600", "health": [{"command": "%1$s"}]}}}}
                """.formatted(check));
        StringWriter said = new StringWriter();

        int code = Commands.run(
                new String[] {"validate", file.toString()},
                (config, id) -> 0,
                new PrintWriter(said),
                new PrintWriter(said));

        assertThat(code).isEqualTo(1);
        assertThat(said.toString()).contains(check + " begins with a byte order mark");
    }

    @Test
    void aProgramOrAFileThatOtherUsersCanChangeGetsAWarning(@TempDir Path folder) throws IOException {
        Path check = Files.writeString(folder.resolve("check"), "#!/bin/sh\n");
        Files.setPosixFilePermissions(check, PosixFilePermissions.fromString("rwxrwxr-x"));
        Path open = Files.createDirectory(folder.resolve("open"));
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));
        Path file = Files.writeString(open.resolve("flip.json"), """
                {"key": "a key of sixteen or more", "programs": ["%1$s"],
                 "servers": {"a": {"ip": "127.0.0.1", "port": 2200, "systems": ["web"]}},
                 "cluster": {"system": {"web": {"run": "/bin/sleep 600", "health": [{"command": "%1$s"}]}}}}
                """.formatted(check));
        StringWriter said = new StringWriter();

        int code = Commands.run(
                new String[] {"validate", file.toString()},
                (config, id) -> 0,
                new PrintWriter(said),
                new PrintWriter(said));

        assertThat(code).as("%s", said).isZero();
        assertThat(said.toString()).contains("chmod go-w " + check, "chmod go-w " + open);
    }

    @Test
    void aMissingProgramIsNamedWithoutItsArguments(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("flip.json"), """
                {"key": "a key of sixteen or more", "alert": "nosuch hunter2",
                 "servers": {"a": {"ip": "127.0.0.1", "port": 2200, "systems": ["web"]}},
                 "cluster": {"system": {"web": {"alive": "/no/up --token hunter2", "down": "/no/down hunter2",
                   "data": ["1"], "change": ["/no/change hunter2"],
                   "health": [{"command": "PASSWORD=hunter2 probe"}, {"interface": "nosuch0"},
                              {"interface": "nosuch1"}]}}}}
                """);
        StringWriter said = new StringWriter();

        Commands.run(
                new String[] {"validate", file.toString()},
                (config, id) -> 0,
                new PrintWriter(said),
                new PrintWriter(said));

        assertThat(said.toString())
                .contains("/no/up ***", "PASSWORD=***", "{\"interface\": \"nosuch1\"}")
                .doesNotContain("hunter2");
    }
}
