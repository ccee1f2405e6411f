package flip.lab.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.fixture.CommandResult;
import flip.lab.e2e.fixture.Tools;
import flip.lab.e2e.fixture.TwoHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** ip_up and ip_down on real interfaces of Linux: which addresses are there afterwards. */
@Tag("slow")
class AddressScriptsTest {
    private static final String ON_V0 = "{\"interface\":\"v0\"}";

    private final TwoHosts hosts;

    AddressScriptsTest() throws IOException {
        hosts = new TwoHosts();
    }

    @AfterEach
    void close() throws IOException {
        hosts.close();
    }

    @Test
    void anIpv6AddressLeavesItsSubnetToTheHostsOwn() throws IOException {
        assertSilentSuccess(hosts.up("2001:db8::9/64", ON_V0));
        assertThat(hosts.addresses("v0")).containsExactly("2001:db8::9/128");

        assertSilentSuccess(hosts.down("2001:db8::9/64", ON_V0));
        assertThat(hosts.addresses("v0")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.9/32", "10.9.0.9/24", "2001:db8::9/128", "2001:db8:9::9/64"})
    void upTwiceIsOnceAndDownTwiceIsNone(String datum) throws IOException {
        String given = datum.replaceAll("/(32|128)$", "");

        assertSilentSuccess(hosts.up(given, ON_V0));
        assertSilentSuccess(hosts.up(given, ON_V0));
        assertThat(hosts.addresses("v0")).containsExactly(datum);

        assertSilentSuccess(hosts.down(given, ON_V0));
        assertThat(hosts.addresses("v0")).isEmpty();
        assertSilentSuccess(hosts.down(given, ON_V0));
        assertThat(hosts.addresses("v0")).isEmpty();
    }

    @Test
    void theZoneOfALinkLocalAddressIsItsInterface() throws IOException {
        String[] list = {"ip", "-o", "address", "show", "dev", "v0"};

        assertSilentSuccess(hosts.up("fe80::9%v0/64", "{}"));
        assertThat(hosts.in(Map.of(), List.of(list)).output()).contains("fe80::9/64");

        assertSilentSuccess(hosts.down("fe80::9%v0/64", "{}"));
        assertThat(hosts.in(Map.of(), List.of(list)).output()).doesNotContain("fe80::9/64");
    }

    @Test
    void anIpv6AddressMayEndLikeAnIpv4Address() throws IOException {
        assertSilentSuccess(hosts.up("2001:db8:77::10.0.0.50", ON_V0));
        assertThat(hosts.addresses("v0")).containsExactly("2001:db8:77::a00:32/128");
    }

    @Test
    void aCopyOfOneFileWorks(@TempDir Path folder) throws IOException {
        String config = "{\"interface\":\"lo0\"}";
        Path up = Files.copy(TwoHosts.script("ip_up.sh"), folder.resolve("take"));
        Path down = Files.copy(TwoHosts.script("ip_down.sh"), folder.resolve("drop"));

        assertSilentSuccess(hosts.in(Map.of(), List.of("sh", up.toString(), "10.9.0.9", config)));
        assertThat(hosts.addresses("lo")).containsExactly("10.9.0.9/32");

        assertSilentSuccess(hosts.in(Map.of(), List.of("sh", down.toString(), "10.9.0.9", config)));
        assertThat(hosts.addresses("lo")).isEmpty();
    }

    @Test
    void aRestartOfTheNetworkLeavesTheHostItsSource() throws IOException {
        assertSilentSuccess(hosts.up("10.0.0.9/24", ON_V0));
        hosts.onHost("addr", "del", "10.0.0.2/24", "dev", "v0");
        hosts.onHost("addr", "add", "10.0.0.2/24", "dev", "v0");

        assertThat(hosts.onHost("-j", "route", "get", "10.0.0.77")).contains("\"prefsrc\":\"10.0.0.2\"");
    }

    /** The host keeps its own address, so the kernel does not delete all routes of the interface. */
    @Test
    void routesComeAndGoWithTheAddress() throws IOException {
        String config = "{\"interface\":\"v0\",\"routes\":\"default via 10.9.0.1, 10.8.0.0/16 table 100\"}";

        for (int times = 0; times < 2; times++) {
            assertSilentSuccess(hosts.up("10.9.0.9/24", config));
            assertSilentSuccess(hosts.up("10.9.0.9/24", config));
            assertThat(hosts.onHost("route", "show", "table", "all", "dev", "v0"))
                    .containsOnlyOnce("default via 10.9.0.1")
                    .containsOnlyOnce("10.8.0.0/16 table 100");

            assertSilentSuccess(hosts.down("10.9.0.9/24", config));
            assertThat(hosts.onHost("route", "show", "table", "all", "dev", "v0"))
                    .doesNotContain("default", "table 100");
        }
    }

    @Test
    void aRouteThatIsOutOfReachIsNamedAndTheAddressIsHeld() throws IOException {
        String config = "{\"interface\":\"v0\",\"routes\":\"default via 10.9.0.1\"}";

        CommandResult ran = hosts.up("10.9.0.9", config);

        assertThat(ran.output()).contains("cannot add the route \"default via 10.9.0.1\" of 10.9.0.9 to v0");
        assertThat(ran.exitCode()).isZero();
        assertThat(hosts.addresses("v0")).containsExactly("10.9.0.9/32");
    }

    @Test
    void aRouteMayLeaveThroughAnotherInterface() throws IOException {
        hosts.onHost("link", "add", "wan", "up", "type", "veth", "peer", "wan-peer");
        hosts.onHost("link", "set", "wan-peer", "up");
        hosts.onHost("addr", "add", "198.51.100.1/24", "dev", "wan");
        String config =
                "{\"interface\":\"v0\",\"routes\":\"203.0.113.0/25 via 198.51.100.254 table 7, 10.8.0.0/16 dev wan\"}";

        assertSilentSuccess(hosts.up("10.9.0.9", config));
        assertSilentSuccess(hosts.up("10.9.0.9", config));
        assertThat(hosts.onHost("route", "show", "table", "all", "dev", "wan"))
                .containsOnlyOnce("203.0.113.0/25 via 198.51.100.254")
                .containsOnlyOnce("10.8.0.0/16");

        assertSilentSuccess(hosts.down("10.9.0.9", config));
        assertThat(hosts.onHost("route", "show", "table", "all")).doesNotContain("203.0.113.0", "10.8.0.0");
    }

    /** A container runtime can leave such a file behind, and then {@code ip} complains whenever it lists a veth. */
    @Test
    void aStaleNetworkNamespaceCausesNoWarning() throws IOException {
        // The mount is private to the command, so other tests do not see the file.
        String withStaleFile = "mount -t tmpfs none /run/netns && touch /run/netns/stale && exec \"$@\"";
        String config = "{\"interface\":\"v0\",\"routes\":\"10.8.0.0/16 dev v0\"}";

        for (String name : List.of("ip_up.sh", "ip_down.sh")) {
            String script = TwoHosts.script(name).toString();
            assertSilentSuccess(
                    hosts.in(Map.of(), List.of("sh", "-c", withStaleFile, "sh", script, "10.9.0.9", config)));
        }
    }

    /** Neither address may lose the subnet when the other one moves. */
    @Test
    void addressesThatOnlyFlipMovesBringTheirSubnetEach() throws IOException {
        hosts.onHost("addr", "flush", "dev", "v0");
        hosts.onHost("addr", "add", "10.0.0.8/24", "dev", "v0");
        hosts.onHost("addr", "add", "10.0.0.9/24", "dev", "v0");

        for (String datum : List.of("10.0.0.8/24", "10.0.0.9/24", "10.0.0.8/24")) {
            assertSilentSuccess(hosts.up(datum, ON_V0));
        }

        assertThat(hosts.addresses("v0")).containsExactlyInAnyOrder("10.0.0.8/24", "10.0.0.9/24");
    }

    /** Otherwise they break when the address moves. */
    @ParameterizedTest
    @CsvSource({
        "10.0.0.9/32, 10.0.0.77, 10.0.0.2",
        "10.0.0.9/24, 10.0.0.77, 10.0.0.2",
        "2001:db8::9/128, 2001:db8::a, 2001:db8::2",
        "2001:db8::9/64, 2001:db8::a, 2001:db8::2"
    })
    void theHostsOwnConnectionsKeepTheirSource(String datum, String peer, String own) throws IOException {
        assertSilentSuccess(hosts.up(datum, ON_V0));

        assertThat(hosts.onHost("-j", "route", "get", peer)).contains("\"prefsrc\":\"%s\"".formatted(own));
    }

    @Test
    void theDocumentedInterfaceIsTheLoopbackOfLinux() throws IOException {
        String documented = "{\"interface\" : \"lo0\"}";

        assertSilentSuccess(hosts.up("192.168.0.1", documented));
        assertThat(hosts.addresses("lo")).containsExactly("192.168.0.1/32");

        assertSilentSuccess(hosts.down("192.168.0.1", documented));
        assertThat(hosts.addresses("lo")).isEmpty();
    }

    @Test
    void anotherNameOfAnInterfaceIsItsName() throws IOException {
        hosts.onHost("link", "property", "add", "dev", "v0", "altname", "front0");

        assertSilentSuccess(hosts.up("10.0.0.9", "{\"interface\":\"front0\"}"));
        assertThat(hosts.addresses("v0")).containsExactly("10.0.0.9/32");

        assertSilentSuccess(hosts.down("10.0.0.9", "{\"interface\":\"front0\"}"));
        assertThat(hosts.addresses("v0")).isEmpty();
    }

    @Test
    void anAddressIsNotGivenBackWhileItLivesOnUnderAnotherName() throws IOException {
        hosts.onHost("link", "property", "add", "dev", "v0", "altname", "front0");
        assertSilentSuccess(hosts.up("10.0.0.9", "{\"interface\":\"front0\"}"));
        hosts.onHost("link", "property", "del", "dev", "v0", "altname", "front0");

        assertRefused(
                hosts.down("10.0.0.9", "{\"interface\":\"front0\"}"),
                "ip_down: cannot look at the interface \"front0\", and 10.0.0.9 is on v0: remove it"
                        + " there by hand");
        assertThat(hosts.addresses("v0")).containsExactly("10.0.0.9/32");

        assertSilentSuccess(hosts.down("10.0.0.9", ON_V0));
        assertSilentSuccess(hosts.down("10.0.0.9", "{\"interface\":\"front0\"}"));
    }

    @Test
    void anInterfaceThatIsReallyCalledLo0IsTaken() throws IOException {
        hosts.onHost("link", "add", "lo0", "type", "veth", "peer", "name", "lo9");

        assertSilentSuccess(hosts.up("192.168.0.1", "{\"interface\":\"lo0\"}"));

        assertThat(hosts.addresses("lo0")).containsExactly("192.168.0.1/32");
        assertThat(hosts.addresses("lo")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10.9.0.9,24", "2001:db9::9,64"})
    void aPrefixOfTheConfigIsForDataWithoutOne(String address, String prefix) throws IOException {
        String config = "{\"prefix\" : %s, \"interface\":\"v0\"}".formatted(prefix);

        assertSilentSuccess(hosts.up(address, config));
        assertThat(hosts.addresses("v0")).containsExactly(address + "/" + prefix);

        assertSilentSuccess(hosts.up(address + "/30", config));
        assertThat(hosts.addresses("v0")).containsExactly(address + "/30");
    }

    @Test
    void theEnvironmentComesBeforeTheJson() throws IOException {
        CommandResult ran = hosts.in(
                Map.of("FLIP_CONFIG_interface", "v0", "FLIP_CONFIG_prefix", "28"),
                List.of(TwoHosts.script("ip_up.sh").toString(), "10.9.0.9", "{\"interface\":\"lo\"}"));

        assertSilentSuccess(ran);
        assertThat(hosts.addresses("v0")).containsExactly("10.9.0.9/28");
    }

    @Test
    void everyOtherPrefixOfTheAddressGoes() throws IOException {
        hosts.onHost("addr", "add", "10.0.0.9/24", "dev", "v0");
        hosts.onHost("addr", "add", "10.0.0.9/16", "dev", "v0");
        hosts.onHost("addr", "add", "2001:db8::9/64", "dev", "v0");

        assertSilentSuccess(hosts.up("10.0.0.9", ON_V0));
        assertSilentSuccess(hosts.up("2001:DB8:0::0009", ON_V0));
        assertThat(hosts.addresses("v0")).containsExactlyInAnyOrder("10.0.0.9/32", "2001:db8::9/128");

        hosts.onHost("addr", "add", "10.0.0.9/24", "dev", "v0");
        assertSilentSuccess(hosts.down("10.0.0.9", ON_V0));
        assertSilentSuccess(hosts.down("2001:DB8:0::0009", ON_V0));
        assertThat(hosts.addresses("v0")).isEmpty();
    }

    @Test
    void anAddressIsUsableAtOnceWithoutDuplicateDetection() throws IOException {
        assertSilentSuccess(hosts.up("2001:db8::9", ON_V0));

        assertThat(hosts.onHost("-j", "addr", "show", "dev", "v0", "to", "2001:db8::9"))
                .contains("2001:db8::9")
                .doesNotContain("tentative", "dadfailed");
    }

    @Test
    void anAddressThatFailedDuplicateDetectionIsMadeUsable() throws IOException {
        hosts.onNeighbour("addr", "add", "2001:db8::9/128", "dev", "v0", "nodad");
        hosts.onHost("addr", "add", "2001:db8::9/128", "dev", "v0");

        assertSilentSuccess(hosts.up("2001:db8::9", ON_V0));

        assertThat(hosts.onHost("-j", "addr", "show", "dev", "v0", "to", "2001:db8::9"))
                .contains("2001:db8::9")
                .doesNotContain("tentative", "dadfailed");
    }

    @Test
    void theOtherAddressesOfASubnetStayWhenTheFirstOneGoes() throws IOException {
        hosts.in(Map.of(), List.of("sh", "-c", "echo 0 >/proc/sys/net/ipv4/conf/v0/promote_secondaries"));
        hosts.onHost("addr", "flush", "dev", "v0");
        assertSilentSuccess(hosts.up("10.0.0.8/24", ON_V0));
        assertSilentSuccess(hosts.up("10.0.0.9/24", ON_V0));

        assertSilentSuccess(hosts.down("10.0.0.8/24", ON_V0));

        assertThat(hosts.addresses("v0")).containsExactly("10.0.0.9/24");
    }

    @Test
    void addressesStayWithNetToolsToo(@TempDir Path folder) throws IOException {
        String switches = "/proc/sys/net/ipv4/conf";
        hosts.in(
                Map.of(),
                List.of(
                        "sh",
                        "-c",
                        "cd %s && echo 0 >all/promote_secondaries && echo 0 >v0/promote_secondaries"
                                .formatted(switches)));
        Tools tools = new Tools(folder)
                .fake("uname", "echo Linux")
                .fake(
                        "ifconfig",
                        "[ \"$*\" = -a ] || exit 0",
                        "echo 'v0: flags=4163<UP,BROADCAST,RUNNING,MULTICAST>  mtu 1500'",
                        "echo '        inet 10.0.0.8  netmask 255.255.255.0'");

        assertSilentSuccess(hosts.in(
                Map.of("PATH", tools.folder().toString()),
                List.of(TwoHosts.script("ip_down.sh").toString(), "10.0.0.8", ON_V0)));

        CommandResult kept = hosts.in(Map.of(), List.of("cat", switches + "/v0/promote_secondaries"));
        assertThat(kept.output()).isEqualTo("1\n");
    }

    @Test
    void aMissingInterfaceIsAnErrorOnUpAndNoneOnDown() throws IOException {
        String config = "{\"interface\":\"eth7\"}";

        CommandResult up = hosts.in(
                Map.of("FLIP_SYSTEM", "ip", "FLIP_SERVER", "flip1"),
                List.of(TwoHosts.script("ip_up.sh").toString(), "10.0.0.9", config));

        assertRefused(
                up,
                "ip_up: this host has no interface \"eth7\": correct \"interface\" in the config of"
                        + " system \"ip\" (or for this server alone, in servers.flip1.config)");
        assertSilentSuccess(hosts.down("10.0.0.9", config));
    }

    /** The kernel would load a module of that name. */
    @ParameterizedTest
    @ValueSource(strings = {"ip_up.sh", "ip_down.sh"})
    void anUnknownInterfaceIsNeverPassedToIp(String script, @TempDir Path folder) throws IOException {
        Tools tools =
                new Tools(folder).fake("ip", "echo \"$*\" >>\"${0%/*}/calls\"", "PATH=${PATH#*:}", "exec ip \"$@\"");
        String config = "{\"interface\":\"dccp\",\"routes\":\"10.7.0.0/16\"}";

        hosts.in(
                Map.of("PATH", folder + ":" + CommandResult.usualPath()),
                List.of(TwoHosts.script(script).toString(), "10.0.0.9", config));

        assertThat(tools.calls()).isNotEmpty().noneMatch(call -> call.contains("dccp"));
    }

    @Test
    void withoutThePrivilegeBothSaySoAndFail() throws IOException {
        hosts.onHost("addr", "add", "10.0.0.8/32", "dev", "v0");

        assertRefused(
                unprivileged("ip_up.sh", "10.0.0.9"),
                "ip_up: cannot add 10.0.0.9/32 to v0: RTNETLINK answers: Operation not permitted;"
                        + " run the agent as root or give it CAP_NET_ADMIN");
        assertRefused(
                unprivileged("ip_down.sh", "10.0.0.8"),
                "ip_down: cannot remove 10.0.0.8/32 from v0: RTNETLINK answers: Operation not"
                        + " permitted; run the agent as root or give it CAP_NET_ADMIN");
        assertThat(hosts.addresses("v0")).containsExactly("10.0.0.8/32");
    }

    private CommandResult unprivileged(String script, String datum) throws IOException {
        return hosts.in(
                Map.of(),
                List.of(
                        "setpriv",
                        "--bounding-set=-net_admin",
                        "--inh-caps=-net_admin",
                        TwoHosts.script(script).toString(),
                        datum,
                        ON_V0));
    }

    /**
     * Announcements and resets are only a courtesy to clients. They may hang, behind a lock of the kernel or on a disk.
     */
    @Test
    @Tag("extras")
    void aHangingCourtesyToClientsDoesNotKeepTheAddress(@TempDir Path folder) throws IOException {
        Tools tools = new Tools(folder).fake("nft", "exec sleep 15").fake("ss", "exec sleep 15");
        assertSilentSuccess(hosts.up("10.0.0.9", ON_V0));

        CommandResult ran = hosts.in(
                Map.of("PATH", tools.folder() + ":" + CommandResult.usualPath()),
                List.of(TwoHosts.script("ip_down.sh").toString(), "10.0.0.9", ON_V0));

        assertSilentSuccess(ran);
        assertThat(hosts.addresses("v0")).isEmpty();
    }

    private static void assertSilentSuccess(CommandResult ran) {
        assertThat(ran.output()).isEmpty();
        assertThat(ran.exitCode()).isZero();
    }

    private static void assertRefused(CommandResult ran, String line) {
        assertThat(ran.output()).isEqualTo(line + "\n");
        assertThat(ran.exitCode()).isEqualTo(1);
    }
}
