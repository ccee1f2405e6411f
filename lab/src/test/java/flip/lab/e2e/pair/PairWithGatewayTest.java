package flip.lab.e2e.pair;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pair whose witness is its gateway: the table in docs/reference/witness.md. */
@NeedsNamespaces
class PairWithGatewayTest {
    private static final List<String> PAIR = List.of("web1", "web2");
    private static final String GATEWAY = Hosts.NET + 200;
    private static final String GATEWAY6 = "fd00:90::200";

    /** As the timeline spells it. */
    private static final String FIRST6 = "fd00:90:0:0:0:0:0:50";

    private static final String DROP_ARP_PROBES =
            "table arp deaf { chain in { type filter hook input priority 0; arp saddr ip 0.0.0.0 drop; }; }";

    private static final String DROP_IP =
            "table inet closed { chain in { type filter hook input priority 0; iif != lo drop; };"
                    + " chain out { type filter hook output priority 0; oif != lo drop; }; }";

    private static final Pattern WAITS_FOR_WEB2 = Pattern.compile("waits up to 120 s for web2 to serve again");

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    private String address = FIRST;

    @Test
    void aCrashMovesTheAddressAndAFirewallLeavesOneOwner() {
        crashAndFirewall(GATEWAY);
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({GATEWAY6, "fe80::200"})
    void theSameHoldsWithIpv6(String gateway) {
        address = FIRST6;
        crashAndFirewall(gateway);
    }

    private void crashAndFirewall(String gateway) {
        pair(gateway);
        startBoth();

        fixture.crash("web1");
        awaitOwner("web2");
        fixture.bootAndStart("web1");
        awaitReady();

        blockHeartbeats();
        fixture.awaitStatus("web1", it -> it.stateOf("web2").equals("down"));
        fixture.awaitProblem("web2", "another host answers for one of the floating IPs");
        fixture.assertNothingMoves();
        awaitOwner("web1");
        fixture.assertNeverOnTwoSince(0);
    }

    @Test
    void theAddressStaysAwayFromAnOwnerWhoseFirewallDropsAllIpPackets() {
        pair(GATEWAY);
        Host gateway = startBoth();

        fixture.host("web1").namespace().run("nft", DROP_IP);

        awaitOwner("web2");
        fixture.awaitProblem("web1", "another host answers for one of the floating IPs");

        fixture.segment().cut(List.of(fixture.host("web2")), List.of(fixture.host("web1"), gateway));
        fixture.awaitLogLine(WAITS_FOR_WEB2, "web1");
        fixture.assertNothingMoves();
        fixture.segment().heal();
        awaitOwner("web2");

        fixture.host("web1").namespace().run("nft", "delete table inet closed");
        awaitReady();
        fixture.assertNeverOnTwoSince(0);
    }

    @Test
    @Tag("long")
    void theNewOwnerServesAgainAfterARebootBesideAFirewalledServer() {
        pair(GATEWAY);
        startBoth();
        fixture.host("web1").namespace().run("nft", DROP_IP);
        awaitOwner("web2");
        fixture.awaitProblem("web1", "another host answers for one of the floating IPs");

        fixture.crash("web2");
        fixture.awaitLogLine(WAITS_FOR_WEB2, "web1");
        fixture.bootAndStart("web2");

        awaitOwner("web2");
        fixture.assertNeverOnTwoSince(0);
    }

    @Test
    @Tag("long")
    void aSecondSystemOnACableThatHasDiedDoesNotStopTheFailover() {
        ClusterFile file = pair(GATEWAY);
        JsonObject second = file.system(ClusterFile.SYSTEM).deepCopy();
        second.add("data", JsonParser.parseString("['10.99.0.50']"));
        second.add("config", JsonParser.parseString("{interface: 'cable'}"));
        file.json().getAsJsonObject("cluster").getAsJsonObject("system").add("direct", second);
        Netns web1 = fixture.host("web1").namespace();
        Netns web2 = fixture.host("web2").namespace();
        web1.ip(("link add cable up type veth peer cable netns " + web2.name()).split(" ", -1));
        web2.ip("link", "set", "cable", "up");
        web1.ip("address", "add", "10.99.0.1/24", "dev", "cable");
        web2.ip("address", "add", "10.99.0.2/24", "dev", "cable");
        PAIR.forEach(it -> file.server(it).getAsJsonArray("systems").add("direct"));
        startBoth();

        fixture.crash("web1");
        web1.ip("link", "set", "cable", "down");

        awaitOwner("web2");
    }

    @Test
    @Tag("long")
    void aCrashOfTheStandbyMovesNothing() {
        pair(GATEWAY);
        startBoth();
        long since = System.nanoTime();

        fixture.crash("web2");

        fixture.awaitStatus("web1", it -> it.stateOf("web2").equals("down"));
        fixture.assertNothingMoves();
        assertThat(fixture.lab().timeline().since(since)).isEmpty();
    }

    @Test
    @Tag("long")
    void theAddressLeavesADeadPort() {
        pair(GATEWAY);
        Host gateway = startBoth();

        fixture.segment()
                .cut(
                        List.of(fixture.host("web1")),
                        List.of(
                                fixture.host("web2"),
                                gateway,
                                fixture.lab().hosts().client()));

        awaitOwner("web2");
        fixture.awaitLogLine(Pattern.compile("the gateway does not answer"), "web1");
        fixture.segment().heal();
        awaitReady();
        fixture.assertNeverOnTwoSince(0);
    }

    @Test
    @Tag("long")
    void withHeartbeatsOnTwoNetworksAPingCheckMovesTheAddressOffADeadPort() {
        ClusterFile file = pair(GATEWAY);
        Hosts hosts = fixture.lab().hosts();
        Iterator<String> second =
                fixture.segment().secondNetwork(hosts.servers()).iterator();
        for (Host host : hosts.servers()) {
            file.server(host.name())
                    .add("ip", JsonParser.parseString("['%s', '%s']".formatted(host.ip(), second.next())));
        }
        file.system(ClusterFile.SYSTEM)
                .add("health", JsonParser.parseString("[{ping: '%s', penalty: 100}]".formatted(GATEWAY)));
        Host gateway = startBoth();

        fixture.segment().cut(List.of(fixture.host("web1")), List.of(fixture.host("web2"), gateway, hosts.client()));

        awaitOwner("web2");
        fixture.assertNothingMoves();
        fixture.assertNeverOnTwoSince(0);
    }

    @Test
    @Tag("long")
    void aServerThatOnlyOverhearsTheGatewayDoesNotWin() {
        pair(GATEWAY);
        Host gateway = startBoth();
        // The gateway asks for a missing host every 20 ms.
        gateway.namespace().ip("ntable change name arp_cache dev eth0 retrans 20 mcast_probes 9999".split(" ", -1));
        gateway.namespace().ip("neighbour", "replace", Hosts.NET + 99, "dev", Host.INTERFACE, "use");

        fixture.segment().onlyHearing(fixture.host("web1"), List.of(fixture.host("web2"), gateway));

        fixture.awaitTimeline(it -> it.holders(address).contains("web2"));
        fixture.assertNeverOnTwoSince(0);
    }

    @Test
    @Tag("long")
    void theAddressLeavesAHungAgent() {
        pair(GATEWAY);
        startBoth();

        fixture.agents().agent("web1").signal(Daemon.STOP);
        awaitOwner("web2");
        fixture.agents().agent("web1").signal(Daemon.CONTINUE);

        awaitReady();
        fixture.assertNeverOnTwoSince(0);
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({"web1", "web2"})
    void aServerThatBootsAloneServes(String server) {
        pair(GATEWAY);
        startBoth();
        fixture.segment().pullCables(fixture.lab().hosts().servers());
        PAIR.forEach(fixture::crash);

        fixture.bootAndStart(server);

        awaitOwner(server);
    }

    @Test
    @Tag("long")
    void withoutGatewayAndPeerNobodyServes() {
        pair(GATEWAY);
        Host gateway = startBoth();
        fixture.segment().pullCable(gateway);
        fixture.assertNothingMoves();

        fixture.crash("web1");

        fixture.awaitLogLine(Pattern.compile("the gateway does not answer"), "web2");
        fixture.assertNothingMoves();
        fixture.awaitTable(Map.of(address, ""));
        fixture.segment().plugCable(gateway);
        awaitOwner("web2");
    }

    @Test
    @Tag("long")
    void isolatedPortsGiveTwoOwnersUntilTheyHeal() {
        pair(GATEWAY);
        startBoth();
        isolatePorts();

        fixture.segment().heal();

        fixture.awaitTimeline(it -> it.holders(address).size() == 1);
        awaitReady();
        fixture.crash("web1");
        awaitOwner("web2");
    }

    /** Both owners answer with the same virtual MAC. */
    @ParameterizedTest
    @Tag("long")
    @CsvSource({FIRST + ",", FIRST + ",02:00:00:00:00:50", FIRST6 + ",", FIRST6 + ",02:00:00:00:00:50"})
    void ofTwoOwnersOneReleasesAsSoonAsItHearsTheOther(String moving, @Nullable String mac) {
        address = moving;
        JsonObject config = pair(GATEWAY).system(ClusterFile.SYSTEM).getAsJsonObject("config");
        if (mac != null) {
            config.addProperty("mac", mac);
        }
        startBoth();
        isolatePorts();

        blockHeartbeats();
        fixture.segment().healCuts();

        awaitOwner("web1");
        fixture.assertNothingMoves();
    }

    @Test
    @Tag("long")
    void aStrayDeviceIsNamedAndSpoilsNoPlannedStop() {
        String contested = Hosts.NET + 60;
        JsonObject system = pair(GATEWAY).system(ClusterFile.SYSTEM);
        system.getAsJsonArray("data").add(contested);
        system.addProperty("type", "singleton");
        Host stray = fixture.lab().hosts().visitor("stray", 201);
        String mac = "02:00:00:00:00:60";
        stray.namespace().ip("link", "set", Host.INTERFACE, "address", mac);
        startBoth();
        fixture.awaitTimeline(it -> it.holders(contested).contains("web1"));
        stray.namespace().ip("address", "add", contested + "/32", "dev", Host.INTERFACE);
        fixture.awaitProblem("web1", "is also claimed by " + mac);

        fixture.agents().agent("web1").signal(Daemon.TERM);

        fixture.awaitProblem("web2", "is also claimed by " + mac);
        fixture.assertNothingMoves();
        fixture.awaitAnswer(address, "web2");
    }

    /** A second card answers for the addresses of its own host. */
    @Test
    @Tag("long")
    void aWinnerDoesNotTakeItselfForAnotherOwner() {
        pair(GATEWAY);
        Netns web2 = fixture.host("web2").namespace();
        fixture.segment()
                .namespace()
                .ip(("link add second up master br0 type veth peer eth1 netns " + web2.name()).split(" ", -1));
        web2.ip("link", "set", "eth1", "up");
        startBoth();

        fixture.crash("web1");

        awaitOwner("web2");
        fixture.assertNothingMoves();
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({"web1, web2", "web2, web1"})
    void aFormerWinnerThatReturnsTakesNoAddressInUse(String first, String second) {
        pair(GATEWAY);
        startBoth();
        fixture.crash(second);
        fixture.awaitStatus(first, it -> it.stateOf(second).equals("down"));
        awaitOwner(first);
        fixture.crash(first);
        fixture.bootAndStart(second);
        awaitOwner(second);

        fixture.bootAndStart(first);

        awaitReady();
        fixture.assertNeverOnTwoSince(0);
    }

    @Test
    @Tag("long")
    void bothServersWarnOfALostChangeUntilTheNextApply() {
        pair(GATEWAY);
        startBoth();
        fixture.crash("web1");
        awaitOwner("web2");
        fixture.ask("web2", "data", "add", Hosts.NET + 60);
        fixture.crash("web2");
        fixture.bootAndStart("web1");
        awaitOwner("web1");

        fixture.bootAndStart("web2");

        String warning = "a change was lost: " + Hosts.NET + "60 is added";
        PAIR.forEach(server ->
                fixture.awaitStatus(server, it -> it.warnings().toString().contains(warning)));
        awaitReady();
        fixture.ask("web1", "apply", "--yes");
        PAIR.forEach(server ->
                fixture.awaitStatus(server, it -> !it.warnings().toString().contains(warning)));
    }

    @Test
    @Tag("long")
    void anotherGatewayComesIntoForceOnlyIfItAnswers() {
        ClusterFile next = pair(GATEWAY).copy();
        Host gateway = startBoth();
        String other = Hosts.NET + 199;
        next.json().getAsJsonObject("witness").addProperty("gateway", other);
        String file = fixture.script("next.json", next.json().toString(), "rw-------");

        assertThat(fixture.refused("web1", "apply", file, "--yes")).contains(other + " does not answer");

        gateway.namespace().ip("address", "add", other + "/24", "dev", Host.INTERFACE);
        fixture.ask("web1", "apply", file, "--yes");
        awaitReady();
    }

    @Test
    @Tag("long")
    void theDoctorFindsWhatWouldBreakThePromise() {
        ClusterFile file = pair(GATEWAY);
        Host gateway = startBoth();
        assertThat(doctor(0)).contains("ok gateway " + GATEWAY + " answers", "ok other owner answers ARP or NDP");

        fixture.segment().pullCable(gateway);
        fixture.host("web1").namespace().run("nft", DROP_ARP_PROBES);
        assertThat(doctor(1))
                .contains("fail gateway " + GATEWAY + " does not answer", "fail other owner does not answer");

        fixture.host("web2").namespace().ip("route", "add", "default", "via", GATEWAY);
        file.json().getAsJsonObject("witness").addProperty("gateway", "192.0.2.1");
        assertThat(doctor(1)).contains("fail gateway cannot be probed: the gateway 192.0.2.1 is on no Ethernet link");
    }

    @Test
    @Tag("long")
    void aCandidateIsToldWhyItCannotLead() {
        pair(GATEWAY);
        startBoth();
        String socket = fixture.agents().folder().resolve("web1.el").toString();

        Daemon elect = Daemon.start(
                fixture.host("web1"),
                List.of(Repository.launcher().toString(), "elect", "/db", "--", "true"),
                Map.of("FLIP_ELECT_SOCKET", socket),
                fixture.agents().folder().resolve("elect.log"));

        await().atMost(TIMEOUT)
                .until(elect::lines, lines -> lines.toString().contains("cannot guarantee a single leader"));
    }

    /** What {@code flip doctor} prints on the standby, with single blanks. */
    private String doctor(int exitCode) {
        Daemon doctor = fixture.agents().look("web2", "true", "doctor");
        assertThat(doctor.awaitEnd(TIMEOUT)).isTrue();
        assertThat(doctor.exitCode()).as("%s", doctor.lines()).isEqualTo(exitCode);
        return String.join(" ", doctor.lines()).replaceAll(" +", " ");
    }

    /** Builds the hosts, and returns the file. web1 is the preferred owner. */
    private ClusterFile pair(String gateway) {
        ClusterFile file = fixture.cluster(PAIR, List.of(address), hosts -> ClusterFile.bare(Timings.TOLERANT));
        file.server(fixture.host("web1"), true).addProperty("priority", 1);
        file.server(fixture.host("web2"), true).addProperty("priority", 2);
        file.addresses(address);
        JsonObject witness = new JsonObject();
        witness.addProperty("gateway", gateway);
        witness.addProperty("accept_two_owners", true);
        file.json().add("witness", witness);
        return file.driver("ip_driver");
    }

    /** Starts the gateway and both agents. Returns the gateway. */
    private Host startBoth() {
        Host gateway = fixture.lab().hosts().visitor("gateway", 200);
        gateway.namespace().ip("address", "add", GATEWAY6 + "/64", "dev", Host.INTERFACE);
        gateway.namespace().ip("address", "add", "fe80::200/64", "dev", Host.INTERFACE);
        fixture.agents().startAll();
        awaitReady();
        return gateway;
    }

    /** Waits until web1 has the address, and either server may fail. */
    private void awaitReady() {
        for (String server : PAIR) {
            fixture.awaitStatus(
                    server,
                    it -> it.failuresTolerated() == 1
                            && PAIR.stream().map(it::stateOf).allMatch("up"::equals));
        }
        awaitOwner("web1");
    }

    private void awaitOwner(String server) {
        fixture.awaitTable(Map.of(address, server));
        fixture.awaitAnswer(address, server);
    }

    private void blockHeartbeats() {
        fixture.segment().filterUdp(List.of(fixture.host("web1")), List.of(fixture.host("web2")), ClusterFile.PORT);
    }

    private void isolatePorts() {
        fixture.segment().partition(fixture.lab().hosts().servers());
        fixture.awaitTimeline(it -> it.holders(address).size() == 2);
    }
}
