package flip.lab.e2e.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RivalHost;
import flip.lab.e2e.fixture.RunsAlone;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The watch on addresses, spoken to as an agent would. */
@NeedsNamespaces
class WatchTest {
    private static final String ADDRESS = "192.168.0.1";
    private static final String SIX = "fd00:90::51";
    private static final String ON_ETH0 = "{\"interface\": \"eth0\"}";
    private static final Duration A_WHILE = Duration.ofMillis(700);

    private Laboratory lab;
    private RivalHost stranger;
    private final List<DriverSession> watches = new ArrayList<>();

    @BeforeEach
    void build() {
        lab = Laboratory.open(List.of("one", "other"), List.of(ADDRESS), Duration.ofMillis(50));
        stranger = new RivalHost(lab.host("other"));
    }

    @AfterEach
    void remove() {
        watches.forEach(DriverSession::close);
        lab.close();
    }

    private Host one() {
        return lab.host("one");
    }

    private DriverSession start(Map<String, String> environment) {
        DriverSession watch = DriverSession.watch(one(), environment);
        watches.add(watch);
        assertThat(watch.next()).isEqualTo("hello 1 expect yield");
        return watch;
    }

    private DriverSession watching(String address) {
        DriverSession watch = start(Map.of());
        watch.say("watch ip " + address + " " + ON_ETH0);
        watch.awaitHeard();
        return watch;
    }

    private void holds(String address) {
        one().namespace().ip("addr", "add", address, "dev", Host.INTERFACE, "nodad");
    }

    private static InetAddress address(String text) {
        return InetAddresses.forString(text);
    }

    /** The kernel deletes them while an interface is down, and a person may do so, too. */
    @Test
    void routesOfAnAddressArePutBack() {
        holds(ADDRESS + "/24");
        DriverSession watch = start(Map.of());

        watch.say("watch ip " + ADDRESS + " {\"interface\": \"eth0\", \"routes\": \"198.51.100.0/24\"}");

        await().atMost(Duration.ofSeconds(10))
                .until(() -> one().namespace()
                        .ip("route", "show", "dev", Host.INTERFACE)
                        .contains("198.51.100.0/24"));
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    @Tag("extras")
    @Timeout(60)
    @RunsAlone("The watch has only 100 ms to reset connections.")
    void aYieldedAddressGoesWithItsConnections(String held) throws IOException {
        holds(held + (held.equals(SIX) ? "/64" : "/24"));
        DriverSession watch = start(Map.of());
        watch.say("yield ip " + held + " " + ON_ETH0);
        watch.awaitHeard();
        InetSocketAddress at = new InetSocketAddress(held, 7777);
        try (ServerSocketChannel server =
                        one().namespace().call(() -> ServerSocketChannel.open().bind(at));
                SocketChannel client = lab.hosts().client().namespace().call(() -> SocketChannel.open(at));
                SocketChannel accepted = server.accept()) {
            assertThat(accepted.isConnected()).isTrue();

            stranger.claims(address(held));

            assertThatThrownBy(() -> client.read(ByteBuffer.allocate(1))).hasMessage("Connection reset");
        }
        await().atMost(DriverSession.TIMEOUT).until(() -> watch.next().startsWith("yielded ip " + held));
        assertThat(one().namespace().ip("addr", "show", "to", held)).isEmpty();
    }

    @Test
    @Tag("extras")
    void aYieldedAddressTakesItsRulesAlongButNoOtherAddress() {
        holds("10.7.0.1/24");
        holds("10.7.0.2/24");
        DriverSession watch = start(Map.of());
        watch.say("yield ip 10.7.0.1/24 {\"interface\": \"eth0\", \"rules\": \"table 77\"}");
        await().atMost(DriverSession.TIMEOUT)
                .until(() -> one().namespace().ip("rule").contains("lookup 77"));

        stranger.claims(address("10.7.0.1"));

        await().atMost(DriverSession.TIMEOUT).until(() -> watch.next().startsWith("yielded ip 10.7.0.1/24"));
        assertThat(one().namespace().ip("rule")).doesNotContain("lookup 77");
        assertThat(one().namespace().ip("addr")).contains("10.7.0.2/24").doesNotContain("10.7.0.1/");
    }

    @Test
    void theWatchSaysHello() {
        DriverSession watch = start(Map.of());

        watch.say("echo");

        assertThat(watch.next()).isEqualTo("echo");
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    void aRivalIsReported(String held) {
        DriverSession watch = start(Map.of());
        watch.say("watch my%20ip " + held + " " + ON_ETH0);
        watch.awaitHeard();

        stranger.claims(address(held));
        assertThat(watch.next()).isEqualTo("rival my%20ip " + held + " " + stranger.hardware());

        stranger.claims(address(held), "02:00:00:00:00:99");
        assertThat(watch.next()).isEqualTo("rival my%20ip " + held + " 02:00:00:00:00:99");

        watch.say("unwatch my%20ip " + held);
        watch.awaitHeard();
        stranger.claims(address(held), "02:00:00:00:00:98");
        assertThat(watch.nextWithin(A_WHILE)).isEmpty();
    }

    /** Otherwise the rival has the last word, and keeps the clients. */
    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    @Tag("extras")
    void aRepeatedClaimIsReportedLater(String held) {
        DriverSession watch = watching(held);
        stranger.claims(address(held));
        String report = watch.next();

        stranger.claims(address(held));

        assertThat(watch.next()).startsWith("rival ").isEqualTo(report);
        assertThat(watch.nextWithin(A_WHILE.multipliedBy(2))).isEmpty();
    }

    /** It announces nothing, but whoever asks gets its answer, too. */
    @ParameterizedTest
    @CsvSource({ADDRESS + ", lo", SIX + ", " + Host.INTERFACE})
    void aSilentRivalIsReported(String held, String place) {
        DriverSession watch = start(Map.of());
        holds(held);
        lab.host("other").namespace().ip("addr", "add", held, "dev", place, "nodad");

        watch.say("watch ip " + held + " " + ON_ETH0);
        watch.say("renew 60000");

        assertThat(watch.next()).isEqualTo("rival ip " + held + " " + stranger.hardware());
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    void aMachineThatKeepsAnAddressIsNamedToWhoeverAsks(String wanted) {
        DriverSession watch = start(Map.of());
        watch.say("ask my%20ip " + wanted + " " + ON_ETH0);
        assertThat(watch.next()).isEqualTo("free my%20ip " + wanted);

        Netns other = lab.host("other").namespace();
        other.ip("addr", "add", wanted, "dev", Host.INTERFACE, "nodad");
        watch.say("ask ip " + wanted + " " + ON_ETH0);
        assertThat(watch.next()).isEqualTo("used ip " + wanted + " " + stranger.hardware());

        watch.say("ask ip " + wanted + " " + ON_ETH0);
        assertThat(watch.nextWithin(A_WHILE)).as("it may be about to go").isEmpty();
        other.ip("addr", "del", wanted, "dev", Host.INTERFACE);
        assertThat(watch.next()).isEqualTo("free ip " + wanted);

        watch.say("ask ip " + wanted + " {\"interface\": \"missing0\"}");
        assertThat(watch.next()).as("alive says what is wrong").isEqualTo("free ip " + wanted);
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    @Tag("extras")
    void ownAnnouncementsThatComeBackAreNoRival(String held) {
        one().namespace().ip("link", "add", "v1", "type", "veth", "peer", "name", "v2");
        String another =
                one().namespace().run("cat", "/sys/class/net/v2/address").strip();
        DriverSession watch = watching(held);

        stranger.claims(address(held), RivalHost.hardware(one()));
        stranger.claims(address(held), another);
        stranger.claims(address("192.168.0.77"));
        stranger.claims(address(held), "02:00:00:00:00:99");

        assertThat(watch.next()).isEqualTo("rival ip " + held + " 02:00:00:00:00:99");
    }

    @Test
    void aRouterThatBelievesOnlyRepliesIsTold() {
        otherDrops("arp", "arp operation request");

        assertThat(neighbourEntryAfterAnnouncing(ADDRESS, ON_ETH0)).startsWith(ADDRESS);
    }

    /** Otherwise they delete their default route. */
    @Test
    void theClientsOfAGatewayAreToldThatItIsARouter() {
        one().namespace().run("sh", "-c", "echo 1 >/proc/sys/net/ipv6/conf/eth0/forwarding");

        assertThat(neighbourEntryAfterAnnouncing("fe80::1", ON_ETH0)).contains(" router ");
    }

    @Test
    void aNeighbourThatIgnoresMulticastsIsToldAlone() {
        Netns other = lab.host("other").namespace();
        other.ip("addr", "add", "fe80::2/64", "dev", Host.INTERFACE, "nodad");
        otherDrops("ip6", "ip6 daddr ff00::/8");
        one().namespace().ip("neigh", "add", "fe80::2", "lladdr", stranger.hardware(), "dev", Host.INTERFACE);
        String config = "{\"interface\": \"eth0\", \"announce\": {\"to\": [\"fe80::2\"]}}";

        assertThat(neighbourEntryAfterAnnouncing(SIX, config)).doesNotContain(" router ");
    }

    private void otherDrops(String family, String match) {
        lab.host("other")
                .namespace()
                .run(
                        "nft",
                        "table %s lab { chain in { type filter hook input priority 0; %s drop; }; }"
                                .formatted(family, match));
    }

    /** Waits until the other host, which knew the address elsewhere, knows it here. */
    private String neighbourEntryAfterAnnouncing(String held, String config) {
        Netns other = lab.host("other").namespace();
        other.ip("neigh", "add", held, "lladdr", "02:00:00:00:00:99", "dev", Host.INTERFACE, "nud", "stale");
        holds(held);
        start(Map.of()).say("renew 60000", "watch ip " + held + " " + config, "announce");
        String hardware = RivalHost.hardware(one());
        return await().atMost(DriverSession.TIMEOUT)
                .until(() -> other.ip("neigh", "show", held), it -> it.contains(hardware));
    }

    @Test
    void neighboursAreShared() {
        one().namespace().ip("neigh", "add", SIX, "lladdr", "02:00:00:00:00:99", "dev", Host.INTERFACE);
        DriverSession watch = start(Map.of());

        watch.say("neighbours eth0 missing0");

        assertThat(watch.next())
                .startsWith("contacts ")
                .contains(SIX + ",020000000099")
                .doesNotContain("ff02:");
    }

    @ParameterizedTest
    @ValueSource(strings = {ADDRESS, SIX})
    void anAddressTakenOffItsInterfaceIsReported(String held) {
        DriverSession watch = start(Map.of());
        holds(held);
        watch.say("watch my%20ip " + held + " " + ON_ETH0, "watch other 192.168.0.77 " + ON_ETH0);
        assertThat(watch.nextWithin(A_WHILE))
                .as("it is there, the other never was")
                .isEmpty();

        one().namespace().ip("addr", "del", held, "dev", Host.INTERFACE);
        assertThat(watch.next()).isEqualTo("gone my%20ip " + held);
    }

    @Test
    void anAddressThatTheKernelCallsADuplicateIsGone() {
        DriverSession watch = start(Map.of());
        holds(SIX);
        watch.say("watch ip " + SIX + " " + ON_ETH0);
        assertThat(watch.nextWithin(A_WHILE)).as("it is there").isEmpty();

        lab.host("other").namespace().ip("addr", "add", SIX, "dev", Host.INTERFACE, "nodad");
        one().namespace().run("sh", "-c", "echo 1 > /proc/sys/net/ipv6/conf/eth0/accept_dad");
        watch.signal(Daemon.STOP);
        one().namespace().ip("addr", "del", SIX, "dev", Host.INTERFACE);
        one().namespace().ip("addr", "add", SIX, "dev", Host.INTERFACE);
        watch.signal(Daemon.CONTINUE);

        assertThat(Stream.generate(watch::next)
                        .filter(it -> !it.startsWith("rival "))
                        .findFirst())
                .contains("gone ip " + SIX);
    }

    @Test
    void anInterfaceThatGoesAndComesIsHeardAgain() {
        Netns namespace = one().namespace();
        namespace.ip("link", "add", "v1", "type", "veth", "peer", "name", "v2");
        DriverSession watch = start(Map.of());
        watch.say("watch ip 10.7.0.1 {\"interface\": \"v1\"}");
        watch.awaitHeard();

        namespace.ip("link", "del", "v1");
        assertThat(afterLinks(watch)).isEqualTo("deaf v1 interface: No such device");

        namespace.ip("link", "add", "v1", "type", "veth", "peer", "name", "v2");
        assertThat(afterLinks(watch)).isEqualTo("hears v1");
    }

    /** The line after one or more that say that an interface has changed. */
    private static String afterLinks(DriverSession watch) {
        String line = watch.next();
        assertThat(line).isEqualTo("links");
        while (line.equals("links")) {
            line = watch.next();
        }
        return line;
    }

    /** Nobody else tells the agent that a cable was pulled. */
    @Test
    void anInterfaceThatChangesIsReportedBeforeAnyAddressIsHere() {
        Netns namespace = one().namespace();
        DriverSession watch = start(Map.of());

        namespace.ip("link", "add", "v1", "type", "veth", "peer", "name", "v2");

        assertThat(watch.next()).isEqualTo("links");
    }

    @Test
    void anImpossibleRequestIsRefusedInOneLine() {
        DriverSession watch = start(Map.of());

        watch.say("watch ip 10.7.0.1 {\"interface\": \"nowhere\"}");
        assertThat(watch.next()).startsWith("refused watch ip 10.7.0.1").contains("nowhere");
        watch.say("watch ip job {\"interface\": \"eth0\"}");
        assertThat(watch.next()).contains("\"job\" is not an IPv4 or IPv6 address");
        watch.say("renew 999999999");
        assertThat(watch.next()).isEqualTo("refused renew 999999999 no such request");
        watch.say("defend ip unknown", "unwatch ip unknown");
        watch.awaitHeard();
        assertThat(watch.nextWithin(Duration.ofMillis(100))).isEmpty();
    }

    @Test
    void theWatchEndsWithItsInputAndNotBefore() {
        DriverSession watch = start(Map.of());
        watch.signal(Daemon.TERM);
        watch.awaitHeard();

        watch.hangUp();

        assertThat(watch.exitCode()).isZero();
    }
}
