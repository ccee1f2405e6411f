package flip.lab.e2e.operations;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static flip.lab.e2e.fixture.DriverFixture.IPV6_ADDRESS;
import static flip.lab.e2e.fixture.DriverFixture.VIRTUAL_MAC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Proxies;
import flip.lab.e2e.Proxies.Session;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Sniffer;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.Browser;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import flip.lab.e2e.fixture.Tools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Planned moves with {@code linger}, on real agents in front of HAProxy. The address begins on flip1, and flip is its
 * standby. Most of these tests run in {@code bin/test --long linger}.
 */
@NeedsNamespaces
class LingerTest {
    private static final String FORMER = "flip1";
    private static final String OWNER = "flip";
    private static final int DRAINS = 20;
    private static final int DOWNLOADS = 3;

    /** The usual default of a host firewall, for the ports of this test. */
    private static final String FIREWALL = """
            add table inet host { chain in { type filter hook input priority 0; policy drop;
                ct state invalid drop; ct state established,related accept; iif lo accept
                meta l4proto { icmp, ipv6-icmp, udp } accept; tcp dport { 80, 2200 } accept; }; }
            """;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @SuppressWarnings("NullAway.Init") // Each test begins with prepare(), which sets it.
    private Proxies proxies;

    private String address = FIRST;

    @ParameterizedTest
    @ValueSource(strings = {FIRST, IPV6_ADDRESS})
    void aConnectionOutlivesAMoveAndTheMoveBack(String floating) {
        address = floating;
        prepare("2 min");
        start();

        assertConnectionsOutliveAMoveAndTheMoveBack();
    }

    @ParameterizedTest
    @CsvSource({FIRST + ", mac, " + VIRTUAL_MAC, IPV6_ADDRESS + ", mac, " + VIRTUAL_MAC, FIRST + ", connections, tickle"
    })
    @Tag("long")
    void thatAlsoHoldsWithAVirtualMacOrTickleAcksBehindAFirewall(String floating, String key, String value) {
        address = floating;
        ClusterFile file = prepare("2 min");
        file.system("ip").getAsJsonObject("config").addProperty(key, value);
        Stream.of(FORMER, OWNER).forEach(it -> on(it).run("nft", FIREWALL));
        start();

        assertConnectionsOutliveAMoveAndTheMoveBack();
    }

    private void assertConnectionsOutliveAMoveAndTheMoveBack() {
        String arpSettings = arpSettings();
        try (Session first = lingerWithOneConnection();
                Session second = proxies.awaitSession(address, OWNER)) {
            assertThat(fixture.ask(OWNER, "status"))
                    .contains("healthy")
                    .containsPattern("flip1 +up.*finishing \\d connection");
            assertFormerOwnerTakesNoNewConnection();

            fixture.ask(OWNER, "failback");

            proxies.awaitAnswer(address, FORMER);
            assertThat(first.ask()).isEqualTo(FORMER);
            assertThat(second.ask()).isEqualTo(OWNER);
        }
        awaitEndOfLingering(OWNER);
        awaitLog(OWNER, "because the last one has ended");
        awaitLog(FORMER, "the address has come back");
        assertThat(on(FORMER).ip("address", "show", "lo")).doesNotContain(address);
        if (!on(FORMER).ip("link").contains(VIRTUAL_MAC)) {
            assertThat(arpSettings()).isEqualTo(arpSettings);
        }
    }

    /** Not even a client that has missed the announcement gets through, and nobody learns that MAC again. */
    private void assertFormerOwnerTakesNoNewConnection() {
        Netns client = fixture.lab().hosts().client().namespace();
        String mac = on(FORMER).run("cat", "/sys/class/net/eth0/address").strip();
        try (Sniffer cable = Sniffer.from(fixture.lab().hosts(), fixture.host(FORMER))) {
            client.ip("neigh", "replace", address, "lladdr", mac, "dev", Host.INTERFACE);
            assertThat(proxies.askOnce(address, Duration.ofMillis(500))).isEqualTo(Session.SILENCE);
            client.ip("neigh", "del", address, "dev", Host.INTERFACE);
            assertThat(proxies.askOnce(address, TIMEOUT)).isEqualTo(OWNER);
            assertThat(cable.awaitFrame(it -> it.isFromAddress(address), Duration.ofMillis(200)))
                    .isEmpty();
        }
    }

    @Test
    @Tag("long")
    void theDoctorHasNoObjectionToALingeringAddress() {
        prepare("2 min");
        start();
        try (Session old = lingerWithOneConnection()) {
            Daemon doctor = fixture.agents().look(FORMER, "true", "doctor");

            assertThat(doctor.awaitEnd(TIMEOUT)).isTrue();
            assertThat(doctor.lines())
                    .anyMatch(it -> it.matches("ok +linger .*"))
                    .noneMatch(it -> it.contains("interface lo"));
            assertThat(old.ask()).isEqualTo(FORMER);
        }
    }

    @Test
    @Tag("long")
    @RunsAlone("Chromium takes all cores while it starts")
    void theWebUiShowsWhoIsStillFinishingConnections() {
        prepare("2 min").json().add("admin", new Gson().toJsonTree(Map.of("http", Map.of())));
        String card = "//li[@aria-label='" + FORMER + "']";
        try (Browser browser = new Browser(fixture.host(OWNER), fixture.agents().folder())) {
            start();
            browser.open("http://127.0.0.1:2280/");
            try (Session old = lingerWithOneConnection()) {
                browser.awaitText(card, "still finishing 1 connection");
                assertThat(old.ask()).isEqualTo(FORMER);
            }
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(browser.run("return document.body.innerText")
                                    .getAsString())
                            .contains(FORMER)
                            .doesNotContain("still finishing"));
        }
    }

    @Test
    @Tag("long")
    void twentyDrainsUnderLoadFailNoRequestAndBreakNoDownload() {
        ClusterFile file = prepare("2 min");
        file.system("ip").addProperty("notify", proxies.reloadScript().toString());
        start();
        Proxies.Load load = proxies.load(address);
        List<CompletableFuture<Boolean>> downloads = new ArrayList<>();

        for (int drain = 0; drain < DRAINS; drain++) {
            String server = drain % 2 == 0 ? FORMER : OWNER;
            downloads.addAll(proxies.download(address, DOWNLOADS));
            assertThat(fixture.ask(server, "drain", server)).doesNotContain("time limit");
            assertThat(on(server).ip("address")).doesNotContain(address + "/");
            fixture.ask(server, "undrain", server);
        }

        Proxies.Requests requests = load.stop();
        System.out.println(requests);
        assertThat(requests.failures()).isZero();
        assertThat(downloads).hasSize(DRAINS * DOWNLOADS).allMatch(CompletableFuture::join);
        assertThat(log(FORMER) + log(OWNER)).doesNotContain("time limit");
    }

    @Test
    @Tag("long")
    void theTimeLimitResetsWhatIsLeftAndEndsTheDrain() {
        prepare("8 s");
        start();
        try (Session session = proxies.awaitSession(address, FORMER)) {
            String output = fixture.ask(OWNER, "drain", FORMER);

            assertThat(output)
                    .containsPattern("waiting up to \\d s while flip1 finishes 1 connection")
                    .contains("The time limit of 8 s was reached");
            assertThat(session.ask()).isEqualTo(Session.RESET);
            awaitLog(FORMER, "the time limit is over; it closes the remaining 1");
        }
    }

    @Test
    @Tag("long")
    void aConnectionThatNatLeadsElsewhereIsFinishedToo() {
        prepare("2 min");
        Stream.of(FORMER, OWNER)
                .forEach(it -> on(it).run(
                                "nft",
                                "add table ip nat { chain in { type nat hook prerouting priority -100; ip daddr %s tcp dport 80 dnat to %s; }; }"
                                        .formatted(address, fixture.host(it).ip())));
        start();

        lingerWithOneConnection().close();

        awaitEndOfLingering(FORMER);
        awaitLog(FORMER, "because the last one has ended");
    }

    @ParameterizedTest
    @ValueSource(strings = {"crash", "cut", "check", "flush", "driver", "agent"})
    @Tag("long")
    void aFaultOfTheFormerOwnerCostsOnlyItsConnections(String fault) {
        prepare("2 min").with("ip", "{'health': [{'tcp': '127.0.0.1:80', 'fall': 1}]}");
        start();
        try (Session old = lingerWithOneConnection();
                Session fresh = proxies.awaitSession(address, OWNER)) {
            switch (fault) {
                case "crash" -> fixture.crash(FORMER);
                case "cut" ->
                    fixture.segment()
                            .cut(
                                    List.of(fixture.host(FORMER)),
                                    fixture.lab().hosts().others(fixture.host(FORMER)));
                case "check" ->
                    on(FORMER)
                            .run(
                                    "nft",
                                    "add table ip t { chain c { type filter hook input priority 0; iif lo tcp dport 80 drop; }; }");
                case "flush" -> on(FORMER).run("nft", "flush ruleset");
                case "driver" -> Netns.signal(driverPid(), Netns.KILL);
                default -> Netns.signal(fixture.agents().agent(FORMER).pid(), Netns.KILL);
            }

            awaitEndOfLingering(FORMER);
            assertThat(old.ask()).isEqualTo(Session.RESET);
            assertThat(fresh.ask()).isEqualTo(OWNER);
        }
    }

    @Test
    @Tag("long")
    void aStoppingAgentHandsOverAtOnceAndEndsWithItsLastConnection() {
        prepare("2 min");
        start();
        Daemon agent = fixture.agents().agent(FORMER);
        try (Session old = proxies.awaitSession(address, FORMER)) {
            agent.signal(Daemon.TERM);

            proxies.awaitAnswer(address, OWNER);
            assertThat(agent.awaitEnd(Timings.TOLERANT.pingTimeout().multipliedBy(2)))
                    .isFalse();
            assertThat(old.ask()).isEqualTo(FORMER);
        }
        assertThat(agent.awaitEnd(TIMEOUT)).isTrue();
        assertThat(agent.exitCode()).isZero();
    }

    @Test
    @Tag("long")
    void theNextDriverRestoresTheArpSettingsOfOneThatWasKilled() {
        prepare("2 min");
        on(FORMER).run("sysctl", "net.ipv4.conf.all.arp_announce=1");
        start();
        String before = arpSettings();
        try (Session old = lingerWithOneConnection()) {
            assertThat(arpSettings()).isNotEqualTo(before);

            Netns.signal(driverPid(), Netns.KILL);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(arpSettings()).isEqualTo(before));
            assertThat(old.ask()).isEqualTo(Session.RESET);
        }
    }

    @Test
    @Tag("long")
    void aFormerOwnerWhoseProcessesAreKilledFallsSilentAndFlipReleaseCleansUp() throws IOException {
        prepare("2 min");
        start();
        try (Session old = lingerWithOneConnection()) {
            List<Integer> processes = List.of(fixture.agents().agent(FORMER).pid(), driverPid());
            processes.forEach(it -> Netns.signal(it, Daemon.STOP));
            processes.forEach(it -> Netns.signal(it, Netns.KILL));
            fixture.awaitStatus(OWNER, it -> it.stateOf(FORMER).equals("down"));
            assertFormerOwnerIsSilent(old);
            on(FORMER).run("nft", "flush ruleset");
            assertThat(on(FORMER).ip("address", "show", "lo")).containsPattern(address + "/32.* dynamic");

            assertThat(fixture.agents().release(FORMER)).isZero();

            assertThat(on(FORMER).ip("address")).doesNotContain(address + "/");
            assertThat(old.ask()).isEqualTo(Session.RESET);
        }
    }

    /** The packets of an old connection go straight to the former owner, where only the kernel lease can stop them. */
    private void assertFormerOwnerIsSilent(Session old) throws IOException {
        Netns client = fixture.lab().hosts().client().namespace();
        String mac = on(FORMER).run("cat", "/sys/class/net/eth0/address").strip();
        client.ip("neigh", "replace", address, "lladdr", mac, "dev", Host.INTERFACE);
        assertThat(old.ask(Duration.ofMillis(300))).isEqualTo(Session.SILENCE);
        client.ip("neigh", "del", address, "dev", Host.INTERFACE);
    }

    @Test
    @Tag("long")
    void whenTheNewOwnerCrashesTheAddressComesBackWithItsConnections() {
        prepare("2 min");
        start();
        try (Session old = lingerWithOneConnection()) {
            fixture.crash(OWNER);

            proxies.awaitAnswer(address, FORMER);
            assertThat(old.ask()).isEqualTo(FORMER);
        }
    }

    @Test
    @Tag("long")
    void aDrainedServerStaysEmptyWhenTheNewOwnerCrashesAndTheDrainSaysSo() {
        prepare("2 min");
        start();
        try (Session old = proxies.awaitSession(address, FORMER)) {
            Daemon drain = startWaiting("drain", FORMER);

            fixture.crash(OWNER);

            assertThat(drain.awaitEnd(TIMEOUT)).isTrue();
            assertThat(drain.exitCode()).isEqualTo(2);
            assertThat(String.join(" ", drain.lines())).contains("has lost its new owner");
            awaitEndOfLingering(FORMER);
            assertThat(old.ask()).isEqualTo(Session.RESET);
        }
    }

    @Test
    @Tag("long")
    void aDrainForARebootGoesOnWaitingUntilTheSuccessorIsBack() {
        prepare("2 min");
        start();
        Daemon drain;
        try (Session old = proxies.awaitSession(address, FORMER)) {
            drain = startWaiting("drain", "--for-reboot");

            fixture.agents().agent(OWNER).signal(Daemon.TERM);

            assertThat(drain.awaitLine(Pattern.compile("^waiting: "), TIMEOUT))
                    .as("%s", drain.lines())
                    .isTrue();
            proxies.awaitAnswer(address, FORMER);
            assertThat(fixture.agents().agent(OWNER).awaitEnd(TIMEOUT)).isTrue();
            fixture.agents().start(OWNER);
            proxies.awaitAnswer(address, OWNER);
            assertThat(old.ask()).isEqualTo(FORMER);
            assertThat(drain.awaitEnd(Duration.ofSeconds(3)))
                    .as("%s", drain.lines())
                    .isFalse();
        }
        assertThat(drain.awaitEnd(TIMEOUT)).isTrue();
        assertThat(drain.exitCode()).as("%s", drain.lines()).isZero();
    }

    @Test
    @Tag("long")
    void aFlushOfTheOwnersFirewallResetsOnlyTheBusyOldConnections() {
        prepare("2 min");
        start();
        // A connection that is used too early is reset, so each attempt needs another one.
        List<Session> idle = Stream.generate(() -> proxies.awaitSession(address, FORMER))
                .limit(40)
                .toList();
        try (Session busy = lingerWithOneConnection()) {
            CompletableFuture<String> end = CompletableFuture.supplyAsync(
                    () -> Stream.generate(busy::ask)
                            .dropWhile(FORMER::equals)
                            .findFirst()
                            .orElseThrow(),
                    task -> new Thread(task, "lab-busy").start());

            on(OWNER).run("nft", "flush ruleset");

            assertThat(end).succeedsWithin(TIMEOUT).isEqualTo(Session.RESET);
            Iterator<Session> unused = idle.iterator();
            await("an idle connection that has survived")
                    .atMost(TIMEOUT)
                    .pollInterval(TIMEOUT.dividedBy(idle.size() - 1))
                    .until(() -> unused.next().ask(), FORMER::equals);
        } finally {
            idle.forEach(Session::close);
        }
    }

    @Test
    @Tag("long")
    void rulesThatWereSavedDuringTheLingeringDoNotSilenceALaterOwner() {
        prepare("2 min");
        start();
        String saved;
        try (Session old = lingerWithOneConnection()) {
            saved = on(FORMER).run("nft", "list ruleset");
            fixture.ask(OWNER, "failback");
            assertThat(old.ask()).isEqualTo(FORMER);
        }

        Command.feed(
                "flush ruleset\n" + saved,
                on(FORMER).inside(List.of("nft", "-f", "-")).toArray(String[]::new));

        proxies.awaitAnswer(address, FORMER);
    }

    @Test
    @Tag("long")
    void withoutTheModulesTheMoveIsAnOrdinaryOneAndTheStatusWarns() throws IOException {
        prepare("2 min");
        Path tools = Repository.newScratch("linger");
        new Tools(tools).fake("nft", "PATH=${PATH#*:}", "nft \"$(echo \"$1\" | sed 's/dup to/missing module/')\"");
        fixture.agents().startAfter(FORMER, "export PATH=" + tools + ":$PATH");
        Stream.of(OWNER, "flip2").forEach(fixture.agents()::start);
        awaitStart();
        fixture.awaitStatus(FORMER, it -> it.warnings().stream().anyMatch(text -> text.contains("cannot linger")));

        try (Session old = proxies.awaitSession(address, FORMER)) {
            fixture.ask(OWNER, "drain", FORMER);

            assertThat(old.ask()).isEqualTo(Session.RESET);
        }
        proxies.awaitAnswer(address, OWNER);
        assertThat(fixture.ask(FORMER, "status")).contains("healthy", "linger_unavailable");
        awaitLog(FORMER, "cannot be finished here");
    }

    @Test
    @Tag("long")
    void aServerGetsItsAddressBackOnlyWhenItCanPassTheOldConnections() throws IOException {
        prepare("2 min").system("ip").remove("failback");
        start();
        fixture.agents().agent(FORMER).signal(Daemon.TERM);
        assertThat(fixture.agents().agent(FORMER).awaitEnd(TIMEOUT)).isTrue();
        Path tools = Repository.newScratch("linger");
        new Tools(tools).fake("nft", "PATH=${PATH#*:}", "case $1 in *'dup to'*) sleep 2 ;; esac", "nft \"$@\"");

        try (Session old = proxies.awaitSession(address, OWNER)) {
            fixture.agents().startAfter(FORMER, "export PATH=" + tools + ":$PATH");

            proxies.awaitAnswer(address, FORMER);
            assertThat(old.ask()).isEqualTo(OWNER);
        }
    }

    @Test
    @Tag("long")
    void turningLingerOnAndOffMovesNothingAndLeavesNothing() {
        ClusterFile file = prepare("2 min");
        file.system("ip").remove("linger");
        fixture.agents().startAll();
        awaitStart();

        try (Session session = proxies.awaitSession(address, FORMER)) {
            assertThat(tracksConnections(FORMER)).as("conntrack without linger").isFalse();
            file.system("ip").addProperty("linger", "2 min");
            fixture.reconfigure(Map.of());
            awaitTables();
            await("conntrack with linger").atMost(TIMEOUT).until(() -> tracksConnections(FORMER));
            file.system("ip").remove("linger");
            fixture.reconfigure(Map.of());
            await().atMost(TIMEOUT)
                    .until(() -> !on(FORMER).run("nft", "list tables").contains("linger"));

            assertThat(session.ask()).isEqualTo(FORMER);
        }
    }

    /** Builds the hosts with their proxies, and returns the file. No agent runs yet. */
    private ClusterFile prepare(String linger) {
        ClusterFile file = fixture.cluster(
                        List.of(OWNER, FORMER, "flip2"),
                        List.of(FIRST),
                        hosts -> ClusterFile.documented(hosts, Timings.TOLERANT))
                .driver("ip_driver")
                .policy("stop")
                .with("ip", "{'linger': '%s', 'failback': 'manual', 'data': ['%s']}".formatted(linger, address));
        List<Host> hosts = fixture.lab().hosts().all();
        for (int at = 0; at < hosts.size(); at++) {
            hosts.get(at).namespace().ip("address", "add", "fd00:90::f" + at + "/64", "dev", Host.INTERFACE, "nodad");
        }
        proxies = new Proxies(fixture.lab().hosts(), List.of(FORMER, OWNER));
        return file;
    }

    private void start() {
        fixture.agents().startAll();
        awaitStart();
        awaitTables();
    }

    private void awaitStart() {
        fixture.awaitStatus(
                FORMER,
                it -> it.verdict().equals("healthy") && it.stateOf(OWNER).equals("up"));
        fixture.ask(FORMER, "failback");
        proxies.awaitAnswer(address, FORMER);
    }

    private void awaitTables() {
        Stream.of(FORMER, OWNER)
                .forEach(it -> await().atMost(TIMEOUT)
                        .until(() -> on(it).run("nft", "list tables").contains("linger")));
    }

    /** Moves the address, and returns a connection that the former owner still serves. */
    private Session lingerWithOneConnection() {
        Session session = proxies.awaitSession(address, FORMER);
        fixture.ask(OWNER, "move", address, OWNER);
        proxies.awaitAnswer(address, OWNER);
        assertThat(session.ask()).isEqualTo(FORMER);
        return session;
    }

    /** Starts a drain on the former owner, and returns when it waits for a connection. */
    private Daemon startWaiting(String... words) {
        Daemon drain = Daemon.start(
                fixture.host(FORMER),
                List.of(fixture.command(FORMER, words)),
                Map.of(),
                fixture.agents().folder().resolve("drain.log"));
        assertThat(drain.awaitLine(Pattern.compile("while flip1 finishes 1 connection"), TIMEOUT))
                .as("%s", drain.lines())
                .isTrue();
        return drain;
    }

    private void awaitEndOfLingering(String server) {
        await().atMost(TIMEOUT).until(() -> !on(server).ip("address").contains(address + "/"));
    }

    private int driverPid() {
        try {
            return (int) AgentStatus.ask(fixture.agents().socket(FORMER)).driverPid("ip_driver");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The count is missing until the module of conntrack is loaded. */
    private boolean tracksConnections(String server) {
        String count = on(server)
                .run("sysctl", "-e", "-n", "net.netfilter.nf_conntrack_count")
                .strip();
        return !count.isEmpty() && !count.equals("0");
    }

    private String arpSettings() {
        return on(FORMER).run("sysctl", "net.ipv4.conf.all.arp_ignore", "net.ipv4.conf.all.arp_announce");
    }

    private void awaitLog(String server, String words) {
        fixture.awaitLogLine(Pattern.compile(Pattern.quote(words)), server);
    }

    private String log(String server) {
        return String.join("\n", fixture.agents().agent(server).lines());
    }

    private Netns on(String server) {
        return fixture.host(server).namespace();
    }
}
