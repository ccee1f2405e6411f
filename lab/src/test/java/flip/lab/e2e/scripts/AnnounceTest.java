package flip.lab.e2e.scripts;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.fixture.CommandResult;
import flip.lab.e2e.fixture.Tools;
import flip.lab.e2e.fixture.TwoHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Announcements of ip_up to the neighbours, with each tool that can make them. */
@Tag("slow")
class AnnounceTest {
    private static final String ON_V0 = "{\"interface\":\"v0\"}";
    private static final List<String> EACH = List.of("10.0.0.9", "2001:db8::9");

    private static final String DEFAULT_PATH = "PATH=/usr/sbin:/usr/bin:/sbin:/bin";

    private final TwoHosts hosts;
    private final Tools tools;

    AnnounceTest(@TempDir Path folder) throws IOException {
        hosts = new TwoHosts();
        tools = new Tools(folder);
    }

    @AfterEach
    void close() throws IOException {
        hosts.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.9", "2001:db8::9", "10.0.0.9/24", "2001:db8:0:0::9/64"})
    void aNeighbourThatKnewItElsewhereIsTold(String datum) throws IOException {
        String address = datum.replaceAll("/.*", "");
        hosts.neighbourKnowsElsewhere(address);
        assertThat(hosts.neighbourKnowsHere(address)).isFalse();

        assertThat(hosts.up(datum, ON_V0).exitCode()).isZero();

        await().atMost(5, SECONDS).until(() -> hosts.neighbourKnowsHere(address));
    }

    @Test
    void aRouterThatBelievesOnlyRepliesIsTold() throws IOException {
        CommandResult.out(
                "ip",
                "netns",
                "exec",
                hosts.neighbour,
                "nft",
                "add table arp lab;"
                        + "add chain arp lab in { type filter hook input priority 0; };"
                        + "add rule arp lab in arp operation request drop");
        hosts.neighbourKnowsElsewhere("10.0.0.9");

        assertThat(hosts.up("10.0.0.9", ON_V0).exitCode()).isZero();

        await().atMost(5, SECONDS).until(() -> hosts.neighbourKnowsHere("10.0.0.9"));
    }

    /** They would delete their default route. */
    @Test
    void theClientsOfAGatewayAreNotToldThatItIsNoRouter() throws IOException {
        hosts.in(Map.of(), List.of("sh", "-c", "echo 1 >/proc/sys/net/ipv6/conf/v0/forwarding"));

        CommandResult ran = hosts.up("fe80::1", ON_V0);

        assertThat(ran.exitCode()).isZero();
        assertThat(ran.output()).contains("ndptool would tell them that this host is no router");
        assertThat(hosts.processes()).isZero();
    }

    @Test
    void anInterfaceOnWhichNobodyCanBeToldIsReported() throws IOException {
        tools.real("arping", "ip", "sleep").fake("logger", "echo \"$@\" >>\"${0%/*}/calls\"");
        hosts.onHost("tuntap", "add", "dev", "tun0", "mode", "tun");

        CommandResult ran = hosts.in(
                Map.of("PATH", tools.folder().toString()),
                List.of(TwoHosts.script("ip_up.sh").toString(), "10.0.0.9", "{\"interface\":\"tun0\"}"));

        assertThat(ran.exitCode()).isZero();
        await().atMost(5, SECONDS).until(() -> !tools.calls().isEmpty());
        assertThat(tools.calls().get(0)).startsWith("-t flip cannot announce 10.0.0.9 on tun0: ");
        await().atMost(10, SECONDS).until(() -> hosts.processes() == 0);
    }

    @Test
    void nothingWaitsForTheAnnouncementOrItsOutput() throws IOException {
        for (String address : EACH) {
            CommandResult ran = hosts.up(address, ON_V0);

            // The burst takes three seconds, and CommandResult waits for the end of the output.
            assertThat(ran.took()).isLessThan(Duration.ofSeconds(2));
        }
        assertThat(hosts.processes()).isPositive();
    }

    @Test
    void theScriptIsSilentWhereTheAgentAnnounces() throws IOException {
        CommandResult ran = hosts.in(
                Map.of("FLIP_ANNOUNCED", "1", "FLIP_DATUM", "10.0.0.9/32"),
                List.of(TwoHosts.script("ip_up.sh").toString(), "10.0.0.9", ON_V0));

        assertThat(ran.output()).isEmpty();
        assertThat(hosts.addresses("v0")).containsExactly("10.0.0.9/32");
        assertThat(hosts.processes()).isZero();
    }

    @Test
    void aFurtherAddressOfAWrapperIsAnnouncedByTheScript() throws IOException {
        hosts.neighbourKnowsElsewhere("10.0.0.9");

        hosts.in(
                Map.of("FLIP_ANNOUNCED", "1", "FLIP_DATUM", "10.0.0.8"),
                List.of(TwoHosts.script("ip_up.sh").toString(), "10.0.0.9", ON_V0));

        await().atMost(20, SECONDS).until(() -> hosts.neighbourKnowsHere("10.0.0.9"));
    }

    @Test
    void aScriptThatFailsAnnouncesNothing() throws IOException {
        tools.real("arping", "sleep").fake("ip", DEFAULT_PATH, "case $* in *show*) exec ip \"$@\" ;; esac", "exit 1");
        hosts.neighbourKnowsElsewhere("10.0.0.9");

        assertThat(withTools("10.0.0.9").exitCode()).isEqualTo(1);

        await().atMost(5, SECONDS).until(() -> hosts.processes() == 0);
        assertThat(hosts.neighbourKnowsHere("10.0.0.9")).isFalse();
    }

    @Test
    void theAnnouncementIsRepeatedAndThenEnds() throws IOException {
        hosts.neighbourKnowsElsewhere("10.0.0.9");
        assertThat(hosts.up("10.0.0.9", ON_V0).exitCode()).isZero();
        await().atMost(5, SECONDS).until(() -> hosts.neighbourKnowsHere("10.0.0.9"));

        hosts.neighbourKnowsElsewhere("10.0.0.9");

        await().atMost(5, SECONDS).until(() -> hosts.neighbourKnowsHere("10.0.0.9"));
        await().atMost(10, SECONDS).until(() -> hosts.processes() == 0);
    }

    /** The pauses of the script last until the address is gone, so that no announcement is under way at that moment. */
    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.9", "2001:db8::9"})
    void theAnnouncementEndsWhenTheAddressIsGone(String address) throws IOException {
        String record = "echo \"$@\" >>\"${0%/*}/calls\"";
        tools.real("ip")
                .fake("sleep", "until [ -e \"${0%/*}/released\" ]; do /bin/sleep 0.05; done")
                .fake("arping", record)
                .fake("ndptool", record);
        assertThat(withTools(address).output()).isEmpty();
        assertThat(hosts.processes()).as("the announcement in the background").isPositive();

        CommandResult down = hosts.down(address, ON_V0);
        Files.createFile(tools.folder().resolve("released"));

        assertThat(down.exitCode()).isZero();
        await().atMost(10, SECONDS).until(() -> hosts.processes() == 0);
        assertThat(tools.calls()).isEmpty();
    }

    @Test
    void severalAtATimeDoNoHarm() throws IOException {
        for (int i = 0; i < 5; i++) {
            assertThat(hosts.up("10.0.0.9", ON_V0).output()).isEmpty();
        }

        assertThat(hosts.addresses("v0")).containsExactly("10.0.0.9/32");
        await().atMost(10, SECONDS).until(() -> hosts.processes() == 0);
    }

    @Test
    void onTheLoopbackThereIsNobodyToTell() throws IOException {
        assertThat(hosts.up("10.0.0.9", "{\"interface\":\"lo\"}").exitCode()).isZero();

        assertThat(hosts.processes()).isZero();
    }

    @Test
    void theOtherArpingIsAskedInItsOwnWords() throws IOException {
        tools.real("ip", "sleep")
                .fake(
                        "arping",
                        "case $* in",
                        "-h) echo 'ARPing 2.23, by Thomas Habets' ;;",
                        "*) echo \"$@\" >>\"${0%/*}/calls\" ;;",
                        "esac");

        assertThat(withTools("10.0.0.9").output()).isEmpty();

        await().atMost(10, SECONDS).until(() -> tools.calls().size() == 10);
        assertThat(tools.calls())
                .containsOnly("-U -c 1 -i v0 -S 10.0.0.9 10.0.0.9", "-U -P -c 1 -i v0 -S 10.0.0.9 10.0.0.9");
    }

    @Test
    void aHostWithNothingSaysSoAndTakesTheAddress() throws IOException {
        tools.real("ip");

        String output =
                withTools("10.0.0.9").output() + withTools("2001:db8::9").output();

        assertThat(output.lines())
                .containsExactly(
                        "ip_up: nothing here can announce 10.0.0.9 on v0, so neighbours may take"
                                + " minutes to find it: install iputils-arping",
                        "ip_up: nothing here can announce 2001:db8::9 on v0, so neighbours may take"
                                + " minutes to find it: install libndp-tools");
        assertThat(hosts.addresses("v0")).containsExactlyInAnyOrder("10.0.0.9/32", "2001:db8::9/128");
    }

    private CommandResult withTools(String datum) throws IOException {
        return hosts.in(
                Map.of("PATH", tools.folder().toString()),
                List.of(TwoHosts.script("ip_up.sh").toString(), datum, ON_V0));
    }
}
