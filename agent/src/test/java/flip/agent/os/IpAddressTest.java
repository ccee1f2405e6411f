package flip.agent.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The agent, the scripts and the driver read the same texts as the same addresses. */
class IpAddressTest {
    private static final String LIB =
            Path.of(System.getProperty("flip.repository", ".."), "scripts/lib")
                    .toAbsolutePath()
                    .toString();

    @ParameterizedTest
    @CsvSource({
        "10.0.0.50, 10.0.0.50",
        "2001:DB8:0:0:0:0:0:1, 2001:db8::1",
        "2001:0db8::0001, 2001:db8::1",
        "2001:db8::, 2001:db8::",
        "2001:db8:1:2:3:4:5::, 2001:db8:1:2:3:4:5:0",
        "2001:db8:77::10.0.0.50, 2001:db8:77::a00:32",
        "2001:db8:1:2:3:4:255.255.0.0, 2001:db8:1:2:3:4:ffff:0",
        "::1:10.0.0.50, ::1:a00:32"
    })
    void allReadTheSameAddress(String text, String canonical) {
        assertThat(IpAddress.parseVirtual(text).map(IpAddress::toString)).contains(canonical);
        assertThat(readByScripts(text).map(HostSyntax::canonical)).contains(canonical);
        assertThat(readByDriver(text).map(HostSyntax::canonical)).contains(canonical);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "web1",
                "10.0.50",
                "10.0.0.256",
                "10.0.0.050",
                "10.0.0.50.",
                "10.0.0.\u0665",
                "2001:db8::1::2",
                "2001:db8::00001",
                "2001:db8:1:2:3:4:5",
                "2001:db8:1:2::3:4:5:6",
                "2001:db8::10.0.50",
                "2001:db8::10.0.0.50:1",
                "2001:db8:1:2:3:4:5:10.0.0.50",
                "[2001:db8::1]",
                "fe80::1%lo"
            })
    void allRefuseTheSameTexts(String text) {
        assertThat(IpAddress.parseVirtual(text)).isEmpty();
        assertThat(readByScripts(text)).isEmpty();
        assertThat(readByDriver(text)).isEmpty();
    }

    @Test
    void anIpv4AddressWrittenAsIpv6IsNoVirtualAddress() {
        assertThat(IpAddress.parseVirtual("::ffff:10.0.0.50")).isEmpty();
        assertThat(readByScripts("::ffff:10.0.0.50")).isEmpty();
    }

    @Test
    void aZoneNeedNotExistOnThisHost() {
        assertThat(IpAddress.parse("FE80::01%absent0").orElseThrow())
                .hasToString("fe80::1%absent0");
        assertThat(IpAddress.parse("10.0.0.1%eth0")).isEmpty();
    }

    private static Optional<String> readByScripts(String text) {
        return output(
                "sh", "-c", ". \"$0/addresses.sh\"; read_datum \"$1\"; echo $address", LIB, text);
    }

    private static Optional<String> readByDriver(String text) {
        String code =
                "print Flip::Place->read_datum('ip', shift, '{\"interface\":\"lo\"}')->{address}";
        return output("perl", "-I", LIB, "-MFlip::Place", "-e", code, text);
    }

    private static Optional<String> output(String... command) {
        ProcessLauncher.Result result = ProcessLauncher.run(List.of(command));
        return result.isOk() ? Optional.of(result.output().strip()) : Optional.empty();
    }
}
