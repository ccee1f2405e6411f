package flip.lab.e2e.network;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Sniffer;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RivalHost;
import flip.lab.e2e.fixture.Tools;
import flip.lab.e2e.fixture.TwoHosts;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two hosts that have one address on one segment: an owner whose agent is cut off and its successor, and an owner and a
 * stranger.
 */
@NeedsNamespaces
class ConflictTest {
    private static final String SIX = "fd00:90:0:0:0:0:0:51";

    /** Only what the agents say is cut: ARP and all else passes. */
    private static final String ONLY_AGENTS = """
            table inet agents {
              chain in {
                type filter hook input priority 0;
                meta l4proto { tcp, udp } th dport 2200 drop;
              }
              chain out {
                type filter hook output priority 0;
                meta l4proto { tcp, udp } th dport 2200 drop;
              }
            }
            """;

    /** More than one shows that a server that yielded is as good as before. */
    private static final int TIMES = Integer.getInteger("flip.conflict.times", 2);

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    /** The documented cluster with that tool. */
    private void documented(String tool) {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        if (!tool.equals("scripts")) {
            file.driver(tool).policy("freeze");
        }
        fixture.agents().startAll();
        awaitDocumented();
    }

    private void awaitDocumented() {
        fixture.awaitAllUp();
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.awaitAnswer(SECOND, "flip");
        awaitWatch(FIRST);
    }

    /** A cluster in which flip1 holds one address, and a host beside it that is none of its. */
    private RivalHost oneAddress(String address, String conflict) {
        fixture.cluster(List.of("flip", "flip1", "flip2", "stranger"), List.of(address), hosts -> {
            ClusterFile file = ClusterFile.documented(hosts, Timings.TOLERANT);
            file.addresses(address).addProperty("conflict", conflict);
            // Only an owner that keeps its address without a lease can come into conflict with its successor.
            return file.policy("freeze");
        });
        fixture.agents().startAll();
        awaitOwner(address);
        awaitWatch(address);
        return new RivalHost(fixture.host("stranger"));
    }

    private void awaitOwner(String address) {
        fixture.awaitTable(Map.of(address, "flip1"));
        fixture.awaitStatus(
                "flip1",
                status -> status.leased()
                        && status.here(ClusterFile.SYSTEM, address).equals("alive")
                        && List.of("flip", "flip1", "flip2").stream()
                                .map(status::stateOf)
                                .allMatch("up"::equals));
        fixture.awaitAnswer(address, "flip1");
    }

    /** Until the watch on flip1's host has opened the ears that it needs for that address. */
    private void awaitWatch(String address) {
        String kind = address.contains(":") ? "86dd" : "0806";
        await().atMost(TIMEOUT)
                .until(() -> fixture.host("flip1")
                        .namespace()
                        .run("cat", "/proc/net/packet")
                        .contains(" " + kind + " "));
    }

    /** Waits until flip1 has seen the end of {@code alive}, because only then does its watch get the address. */
    private void awaitHeld() {
        fixture.awaitStatus(
                "flip1", status -> status.here(ClusterFile.SYSTEM, FIRST).equals("alive"));
    }

    private static InetAddress address(String text) {
        return InetAddresses.forString(text);
    }

    private String hardware(String host) {
        return RivalHost.hardware(fixture.host(host));
    }

    private void cutAgentOff(String host) {
        List<String> nft = fixture.host(host).namespace().inside(List.of("nft", "-f", "-"));
        Command.feed(ONLY_AGENTS, nft.toArray(String[]::new));
    }

    private void healAgent(String host) {
        fixture.host(host).namespace().run("nft", "delete", "table", "inet", "agents");
    }

    private void awaitLine(String line) {
        assertThat(fixture.agents().agent("flip1").awaitLine(Pattern.compile(Pattern.quote(line)), TIMEOUT))
                .as("flip1 says: %s", line)
                .isTrue();
    }

    /** Processes on flip1's host that run this program. */
    private List<ProcessHandle> processes(String program) {
        return fixture.host("flip1").namespace().processes().stream()
                .map(process -> ProcessHandle.of(process))
                .flatMap(Optional::stream)
                .filter(each -> each.info().commandLine().orElse("").contains(program))
                .toList();
    }

    private void awaitHolders(String address, String... hosts) {
        assertThat(fixture.lab()
                        .timeline()
                        .await(timeline -> timeline.holders(address).equals(Set.of(hosts)), TIMEOUT))
                .as("%s is on %s", address, List.of(hosts))
                .isTrue();
    }

    private Sniffer sniffer() {
        return Sniffer.on(fixture.lab().hosts(), fixture.host("flip1"));
    }

    private void awaitAnnouncement(Sniffer sniffer, String address, String host) {
        assertThat(sniffer.awaitAnnouncement(address(address), hardware(host), TIMEOUT))
                .as("%s announces %s", host, address)
                .isPresent();
    }

    private static String claimed(String address, String hardware, String consequence) {
        return "ip/%s is claimed by another host, %s: %s".formatted(address, hardware, consequence);
    }

    @ParameterizedTest
    @ValueSource(strings = {"scripts", "ip_driver"})
    void aFrozenOwnerWhoseAgentIsCutOffYieldsToItsSuccessor(String tool) {
        documented(tool);

        for (int time = 0; time < TIMES; time++) {
            long cut = System.nanoTime();
            cutAgentOff("flip1");
            fixture.awaitTable(FLIP_HAS_BOTH);
            System.out.printf(
                    "%s: %s was on two servers for %d ms%n",
                    tool,
                    FIRST,
                    fixture.lab()
                            .timeline()
                            .onSeveral(FIRST, cut, System.nanoTime())
                            .toMillis());
            fixture.awaitAnswer(FIRST, "flip");
            awaitLine(claimed(FIRST, hardware("flip"), "this server has no lease, so it releases the address"));
            fixture.assertNothingMoves();

            healAgent("flip1");
            awaitDocumented();
        }
    }

    @Test
    void theWatchOfAHungAgentYieldsToItsSuccessor() {
        documented("scripts");
        awaitHeld();
        Daemon agent = fixture.agents().agent("flip1");

        long hung = System.nanoTime();
        agent.signal(Daemon.STOP);
        fixture.awaitTable(FLIP_HAS_BOTH);
        System.out.printf(
                "hung agent: %s was on two servers for %d ms%n",
                FIRST,
                fixture.lab()
                        .timeline()
                        .onSeveral(FIRST, hung, System.nanoTime())
                        .toMillis());
        fixture.awaitAnswer(FIRST, "flip");

        agent.signal(Daemon.CONTINUE);
        awaitLine(hardware("flip") + ", while this agent hung and had no lease, so the address watch removed it");
        awaitDocumented();
    }

    /** No other server can take over here, so the agent is still the owner when it wakes. */
    @Test
    @Tag("extras")
    void aHungAgentLosesItsAddressOnlyAfterItsLeaseAndServesAgainWhenItWakes() {
        fixture.cluster(List.of("flip1", "stranger"), List.of(FIRST), hosts -> {
            ClusterFile file = ClusterFile.bare(Timings.TOLERANT);
            file.server(hosts.server("flip1"), true);
            file.addresses(FIRST);
            return file;
        });
        Daemon agent = fixture.agents().start("flip1");
        fixture.awaitAnswer(FIRST, "flip1");
        awaitHeld();
        awaitWatch(FIRST);
        RivalHost stranger = new RivalHost(fixture.host("stranger"));

        agent.signal(Daemon.STOP);
        fixture.assertNothingMoves();
        stranger.claims(address(FIRST));
        awaitHolders(FIRST);
        agent.signal(Daemon.CONTINUE);
        fixture.awaitAnswer(FIRST, "flip1");

        fixture.disableLeaseExpiry();
        fixture.assertNothingMovesFor(Timings.TOLERANT.pingTimeout()); // The former lease is over.
        agent.signal(Daemon.STOP);
        stranger.claims(address(FIRST));
        fixture.assertNothingMovesFor(Timings.TOLERANT.pingTimeout());
        agent.signal(Daemon.CONTINUE);
    }

    @Test
    @Tag("extras")
    void anIpv6AddressIsYieldedToo() {
        oneAddress(SIX, "yield");

        cutAgentOff("flip1");
        fixture.awaitTable(Map.of(SIX, "flip"));
        fixture.awaitAnswer(SIX, "flip");

        healAgent("flip1");
        awaitOwner(SIX);
    }

    @Test
    @Tag("extras")
    void defendKeepsTheAddressAndAnnouncesItAgain() {
        oneAddress(FIRST, "defend");

        try (Sniffer sniffer = sniffer()) {
            cutAgentOff("flip1");
            awaitHolders(FIRST, "flip", "flip1");
            awaitLine(claimed(FIRST, hardware("flip"), "this server announces it again"));
            awaitAnnouncement(sniffer, FIRST, "flip1");
        }
        fixture.assertNothingMoves();

        healAgent("flip1");
        awaitOwner(FIRST);
    }

    @Test
    @Tag("extras")
    void reportKeepsTheAddressAndLogsTheConflict() {
        oneAddress(FIRST, "report");

        cutAgentOff("flip1");
        awaitHolders(FIRST, "flip", "flip1");
        awaitLine(claimed(FIRST, hardware("flip"), "flip takes no action"));
        fixture.assertNothingMoves();

        healAgent("flip1");
        awaitOwner(FIRST);
    }

    @ParameterizedTest
    @ValueSource(strings = {FIRST, SIX})
    @Tag("extras")
    void aStrangerTakesNothingFromAnOwnerWithALease(String held) {
        RivalHost stranger = oneAddress(held, "yield");
        long before = System.nanoTime();

        try (Sniffer sniffer = sniffer()) {
            stranger.claims(address(held));
            awaitLine(claimed(held, stranger.hardware(), "this server announces it again"));
            awaitAnnouncement(sniffer, held, "flip1");
        }

        fixture.awaitAnswer(held, "flip1");
        fixture.awaitStatus(
                "flip1",
                status -> status.json()
                                        .getAsJsonObject("counters")
                                        .get("contested")
                                        .getAsLong()
                                >= 1
                        && status.problems().stream().anyMatch(it -> it.contains("claimed by " + stranger.hardware())));
        assertThat(fixture.lab().timeline().since(before)).as("changes").isEmpty();
    }

    @Test
    @Tag("extras")
    void anOwnerAnnouncesForEver() {
        oneAddress(FIRST, "yield");

        // By now the takeover has made its five announcements, and the watch its first ones.
        long later = System.nanoTime() + Duration.ofSeconds(4).toNanos();
        String owner = hardware("flip1");
        try (Sniffer sniffer = sniffer()) {
            assertThat(sniffer.awaitFrame(it -> it.at() > later && it.announces(address(FIRST), owner), TIMEOUT))
                    .isPresent();
        }
    }

    @Test
    @Tag("extras")
    void theWatchAnnouncesForAWrapperOfIpUpThatStillRuns(@TempDir Path folder) throws IOException {
        new Tools(folder)
                .fake(
                        "up",
                        "[ \"$FLIP_ANNOUNCED\" = 1 ] || exit 1",
                        ": >\"$0.$FLIP_SERVER\"",
                        "until [ -e \"$0.go\" ]; do sleep 0.1; done",
                        TwoHosts.script("ip_up.sh") + " \"$@\"",
                        "exec sleep 60");
        fixture.documented(Timings.TOLERANT)
                .addresses(FIRST)
                .addProperty("alive", folder.resolve("up").toString());

        fixture.agents().startAll();
        await().atMost(TIMEOUT).until(() -> Files.exists(folder.resolve("up.flip1")));

        try (Sniffer sniffer = sniffer()) {
            Files.createFile(folder.resolve("up.go"));

            awaitAnnouncement(sniffer, FIRST, "flip1");
        }
    }

    @Test
    @Tag("extras")
    void aWatchThatIsKilledIsStartedAgain() {
        RivalHost stranger = oneAddress(FIRST, "yield");

        processes("HelperMain").forEach(ProcessHandle::destroyForcibly);

        awaitLine("this server cannot detect address conflicts: ip_watch has ended");
        awaitLine("address conflicts are being detected again");
        awaitWatch(FIRST);
        stranger.claims(address(FIRST));
        awaitLine(claimed(FIRST, stranger.hardware(), "this server announces it again"));
        fixture.awaitAnswer(FIRST, "flip1");
    }
}
