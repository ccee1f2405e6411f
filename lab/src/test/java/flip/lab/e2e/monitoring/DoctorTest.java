package flip.lab.e2e.monitoring;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RivalHost;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Findings of {@code flip doctor} on hosts that are ready, and on hosts that are not. */
@NeedsNamespaces
class DoctorTest {
    /** In a file system of its own, in which there is no such program. */
    private static final String WITHOUT_NFT = "mount --bind /dev/null \"$(PATH=$PATH:/usr/sbin:/sbin command -v nft)\"";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aHostOnWhichAllWorksFailsInNothingAndAFileThatDiffersFromTheClusterIsNamed() {
        ClusterFile file = fixture.allUp(Timings.TOLERANT);
        // Tried again and again, because a round trip may be late on a busy machine.
        await().atMost(TIMEOUT).untilAsserted(this::assertReady);

        file.server("flip").addProperty("voter", false);
        file.json().addProperty("quorum", 2); // Otherwise doctor fails the file, whose two voters have no tiebreaker.
        assertThat(doctor("flip1", "true", 0))
                .anyMatch(line -> line.matches("warn +voters .*does not list these voters: flip\\..*--save.*"));
        file.server("flip").remove("voter");
        file.json().remove("quorum");

        fixture.rebootWithoutAgent("flip1");
        assertThat(doctor("flip1", "true", 0)).noneMatch(line -> line.contains("and not this file"));

        // The next start would ignore this change.
        file.system("ip").getAsJsonArray("data").add("192.168.0.77");
        assertThat(doctor("flip1", "true", 0))
                .anyMatch(
                        line -> line.matches("warn +configuration .*and not this file.*data.*empty that directory.*"));
    }

    private void assertReady() {
        assertThat(doctor("flip1", "true", 0))
                .anyMatch(line -> line.matches("ok +privileges .*may change addresses"))
                .anyMatch(line -> line.matches("ok +interface eth0 .*"))
                .anyMatch(line -> line.matches("ok +agent +is running as process \\d+"))
                .anyMatch(line -> line.matches("ok +server flip +is reachable: a round trip takes .*"))
                .anyMatch(line -> line.matches("ok +server flip2 +is reachable: a round trip takes .*"))
                .anyMatch(line -> line.matches("ok +data_dir +a write reaches the disk after .*"))
                .anyMatch(line -> line.matches("warn +system ip +is held by scripts.*"))
                .noneMatch(line -> line.startsWith("fail") || line.matches("warn +voters .*"));
    }

    @Test
    @Tag("extras")
    void aShippedAlertHookThatCannotWorkFails() {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        file.json().addProperty("alert", "alert_mail smtp://192.0.2.1 flip@example.com ann@example.com");

        assertThat(doctor("flip1", "true", 0)).anyMatch(line -> line.matches("ok +alert +alert_mail is installed.*"));
        assertThat(doctor("flip1", "mount --bind /dev/null \"$(command -v curl)\"", 1))
                .anyMatch(line ->
                        line.matches("fail +alert +alert_mail cannot send an alert: .*curl is not installed.*"));
        String minimal = fixture.script("curl", "#!/bin/sh\necho 'Protocols: file ftp http https'\n", "rwx------");
        assertThat(doctor("flip1", "mount --bind " + minimal + " \"$(command -v curl)\"", 1))
                .anyMatch(line -> line.matches("fail +alert +.*curl is built without SMTP.*"));
    }

    @Test
    @Tag("extras")
    void aCheckThatFailsIsNamedBeforeTheFirstStart() {
        fixture.documented(Timings.TOLERANT).with("ip", "{health: [{http: 'http://127.0.0.1:8404/health'}]}");

        assertThat(doctor("flip1", "true", 0))
                .anyMatch(line -> line.matches("warn +health check +http .*8404/health .*refused.*"));
    }

    @Test
    void anInterfaceThatIsNotThereIsNamed() {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        file.system("ip").add("config", JsonParser.parseString("{\"interface\": \"eth9\"}"));

        assertThat(doctor("flip1", "true", 1))
                .filteredOn(line -> line.startsWith("fail"))
                .singleElement()
                .asString()
                .contains("interface eth9", "has only eth0, lo", "correct `interface`");
    }

    @Test
    @Tag("extras")
    void anInterfaceThatWouldLoseItsRoutesIsNamed() {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        file.system("ip").add("config", JsonParser.parseString("{\"interface\": \"card0\"}"));
        fixture.host("flip1").namespace().ip("link", "add", "card0", "type", "bridge");

        assertThat(doctor("flip1", "true", 0))
                .filteredOn(line -> line.matches("warn +interface card0.*"))
                .satisfiesExactly(
                        line -> assertThat(line).contains("has no carrier"),
                        line -> assertThat(line).contains("has no IPv4 address of its own"));
    }

    @Test
    @Tag("extras")
    void onlyAStrangerThatHasAnAddressAlreadyIsAWarning() {
        fixture.documented(Timings.TOLERANT);
        Host stranger = fixture.lab().hosts().visitor("stranger", 201);
        stranger.namespace().ip("address", "add", FIRST + "/32", "dev", Host.INTERFACE);
        fixture.host("flip2").namespace().ip("address", "add", SECOND + "/32", "dev", Host.INTERFACE);
        fixture.host("flip1").namespace().ip("route", "replace", "192.168.0.0/24", "dev", Host.INTERFACE);

        assertThat(doctor("flip1", "true", 0))
                .anyMatch(line -> line.matches("ok +address " + SECOND + " +server flip2 has it.*"))
                .filteredOn(line -> line.matches("warn +address 192.*"))
                .singleElement()
                .asString()
                .contains(FIRST, "the machine " + RivalHost.hardware(stranger));
    }

    /** No ARP tells of these copies, so status may say healthy. Even the arbiter has one. */
    @ParameterizedTest
    @CsvSource({"flip1, 192.168.0.7, 192.168.0.7", "flip2, fd00::7, fd00:0:0:0:0:0:0:7"})
    @Tag("extras")
    void anAddressOnAnotherInterfaceIsNamed(String server, String address, String shown) {
        fixture.documented(Timings.TOLERANT).addresses(address);
        Netns host = fixture.host(server).namespace();
        host.ip("address", "add", address, "dev", Host.INTERFACE);

        assertThat(doctor(server, "true", 0)).noneMatch(line -> line.contains("never removes"));

        host.ip("address", "add", address, "dev", "lo");

        assertThat(doctor(server, "true", 0))
                .filteredOn(line -> line.contains("never removes"))
                .singleElement()
                .asString()
                .matches("warn +interface lo +has " + shown + ",.*");
    }

    /** With nft, the kernel accepts the rules. */
    @Test
    void withoutNftThereIsNoKernelLease() {
        fixture.documented(Timings.TOLERANT).driver("ip_driver").system("ip").addProperty("kernel_lease", true);

        assertThat(doctor("flip1", "true", 0))
                .anyMatch(line -> line.matches("ok +kernel lease +the kernel accepts its rules"));
        assertThat(doctor("flip1", WITHOUT_NFT, 1))
                .anyMatch(line -> line.matches("fail +nft +is missing: .*"))
                .anyMatch(line -> line.matches("fail +kernel lease .*"));
    }

    /** Each host uses the first address that it finds, and the order may differ between hosts. */
    @Test
    @Tag("extras")
    void aServerWhoseNameHasSeveralAddressesIsNamed() {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        file.server("flip").addProperty("ip", "one.example.org");
        file.server("flip2").addProperty("ip", "two.example.org");
        String names =
                """
                %s one.example.org
                fd00::1 one.example.org
                %s two.example.org
                %s two.example.org
                """.formatted(fixture.host("flip").ip(), fixture.host("flip2").ip(), Hosts.NET + 200);
        String hosts = fixture.script("hosts", names, "rw-r--r--");

        assertThat(doctor("flip1", "mount --bind " + hosts + " /etc/hosts", 0))
                .filteredOn(line -> line.matches("warn +source .*"))
                .singleElement()
                .asString()
                .contains("two.example.org has several addresses");
    }

    /** Findings on that host, each on one line, after a shell has prepared something for it alone. */
    private List<String> doctor(String host, String shell, int exitCode) {
        Daemon doctor = fixture.agents().look(host, shell, "doctor");
        assertThat(doctor.awaitEnd(TIMEOUT)).as("it ends").isTrue();
        assertThat(doctor.exitCode()).as("%s", doctor.lines()).isEqualTo(exitCode);
        return String.join("\n", doctor.lines()).replaceAll("\n +", " ").lines().toList();
    }
}
