package flip.lab.e2e.operations;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.DirectProber;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Proxies;
import flip.lab.e2e.Proxies.Session;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stalls and crashes of an owner with {@code linger}, on real agents with the default timings in front of HAProxy. */
@NeedsNamespaces
@RunsAlone("the stalled server has only a few seconds to come back")
class StallWithLingerTest {
    private static final List<String> SERVERS = List.of("flip1", "flip");
    private static final int STALLS = Integer.getInteger("flip.stalls", 20);
    private static final Duration STALL = Duration.ofSeconds(3);
    private static final int DOWNLOADS = 3;

    /** Ten times as long as a driver otherwise waits before it sends the last will. */
    private static final Duration AGENT_DELAY = Duration.ofMillis(400);

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @SuppressWarnings("NullAway.Init") // Each test begins with start(), which sets it.
    private Proxies proxies;

    @Test
    void aStallBreaksNoDownload() throws IOException {
        start(false, file -> {});

        assertConnectionsOutliveAStall("flip1", "flip");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(600)
    @Tag("long")
    void twentyStallsBreakNoDownloadAndTwoServersNeverAnswerTogether(boolean hasWitness) throws IOException {
        start(hasWitness, file -> {});
        long since = System.nanoTime();
        try (DirectProber prober = DirectProber.open(fixture.lab().hosts(), List.of(FIRST), Duration.ofMillis(10))) {
            for (int number = 0; number < STALLS; number++) {
                assertConnectionsOutliveAStall(SERVERS.get(number % 2), SERVERS.get(1 - number % 2));
            }

            assertThat(prober.serving().onSeveral(FIRST, since, System.nanoTime()))
                    .isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"connections: tickle", "mac: '00:00:5e:00:01:32'"})
    @Tag("long")
    void thatAlsoHoldsWithTickleAcksOrAVirtualMac(String setting) throws IOException {
        start(
                false,
                file -> JsonParser.parseString("{" + setting + "}")
                        .getAsJsonObject()
                        .asMap()
                        .forEach(file.system("ip").getAsJsonObject("config")::add));

        assertConnectionsOutliveAStall("flip1", "flip");
    }

    @Test
    @Tag("long")
    void theWillWaitsForAnAgentThatWakesAfterItsDriver() throws IOException {
        start(false, file -> {});
        try (Session old = proxies.awaitSession(FIRST, "flip1")) {
            Daemon agent = fixture.agents().agent("flip1");

            fixture.lab().stall("flip1", STALL, List.of(agent.pid()));
            Uninterruptibles.sleepUninterruptibly(AGENT_DELAY);
            agent.signal(Daemon.CONTINUE);

            assertThat(old.ask()).isEqualTo("flip1");
        }
    }

    @Test
    @Tag("long")
    void afterACrashNewConnectionsAreServedAtOnceAndOldOnesAreResetLater() throws IOException {
        start(false, file -> {});
        try (Session first = proxies.awaitSession(FIRST, "flip1");
                Session second = proxies.awaitSession(FIRST, "flip1")) {
            fixture.crash("flip1");

            fixture.awaitAnswer(FIRST, "flip");
            proxies.awaitAnswer(FIRST, "flip");
            assertThat(first.ask(Duration.ofMillis(300))).isEqualTo(Session.SILENCE);
            assertThat(second.ask()).isEqualTo(Session.RESET);
        }
    }

    private void assertConnectionsOutliveAStall(String owner, String successor) {
        try (Session idle = proxies.awaitSession(FIRST, owner)) {
            List<CompletableFuture<Boolean>> downloads = proxies.download(FIRST, DOWNLOADS);

            fixture.lab().stall(owner, STALL, List.of());

            proxies.awaitAnswer(FIRST, successor);
            assertThat(downloads).allMatch(CompletableFuture::join);
            assertThat(idle.ask()).isEqualTo(owner);
        }
        await().atMost(TIMEOUT).until(() -> !on(owner).ip("address").contains(FIRST + "/"));
        fixture.awaitStatus(successor, it -> it.verdict().equals("healthy"));
    }

    private void start(boolean hasWitness, Consumer<ClusterFile> change) throws IOException {
        ClusterFile file = fixture.cluster(
                        List.of("flip", "flip1", "flip2"),
                        List.of(FIRST),
                        hosts -> ClusterFile.documented(hosts, Timings.LAN))
                .driver("ip_driver")
                .policy("stop")
                .with("ip", "{linger: '2 min', failback: manual, data: ['%s']}".formatted(FIRST));
        proxies = new Proxies(fixture.lab().hosts(), SERVERS);
        // These are as in the guide. They make a returning server report that it is not ready, which takes time.
        file.json().remove("mature");
        file.with("ip", "{health: [{tcp: '127.0.0.1:80'}], notify: '%s'}".formatted(proxies.reloadScript()));
        change.accept(file);
        Path folder = fixture.agents().folder();
        if (hasWitness) {
            file.json().getAsJsonObject("servers").remove("flip2");
            file.json().add("witness", JsonParser.parseString("{program: witness_dir}"));
        }
        Path store = Files.createDirectory(folder.resolve("claims"));
        Path options = Files.writeString(Files.createTempFile(folder, "witness", ".conf"), "directory=" + store + "\n");
        file.serverIds().forEach(it -> fixture.agents().startAfter(it, "export WITNESS_CONF=" + options));
        fixture.awaitStatus(
                "flip1",
                it -> it.verdict().equals("healthy") && it.stateOf("flip").equals("up"));
        fixture.ask("flip1", "failback");
        proxies.awaitAnswer(FIRST, "flip1");
        SERVERS.forEach(it -> await().atMost(TIMEOUT)
                .until(() -> on(it).run("nft", "list tables").contains("linger")));
    }

    private Netns on(String server) {
        return fixture.host(server).namespace();
    }
}
