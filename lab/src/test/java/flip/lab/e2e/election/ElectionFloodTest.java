package flip.lab.e2e.election;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import com.google.gson.JsonObject;
import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A leader whose agent is flooded at every bound of the election socket. */
@NeedsNamespaces
@RunsAlone("A flood needs a processor to reach its rate.")
@Tag("extras")
class ElectionFloodTest {
    private static final int FLOODERS = 255;
    private static final int ROUNDS = 30;
    private static final String JOIN =
            "{'op':'join','ref':%d,'path':'/%0127d','ttl':60,'value':'" + "v".repeat(512) + "'}";

    /** Each makes the line with that number. */
    private static final List<IntFunction<String>> FLOODS = List.of(
            n -> JOIN.formatted(n, n),
            n -> n % 2 == 0 ? JOIN.formatted(n, 0) : "{'op':'leave','ref':" + (n - 1) + "}",
            n -> "{'op':'watch','ref':%d,'path':'/%0127d'}".formatted(n, 0),
            n -> "%4096s".formatted("{'op':'ping','n':1}"),
            n -> "{}");

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    private final Closer closer = Closer.create();

    @Test
    @Timeout(180)
    void aFloodMakesNoViewAndCostsNoLock(@TempDir Path folder) throws IOException {
        startCluster(folder);
        // Not the coordinator, so that the flood also crosses the network.
        UnixDomainSocketAddress socket = UnixDomainSocketAddress.of(folder.resolve("flip1"));
        try (closer) {
            SocketChannel leader = closer.register(SocketChannel.open(socket));
            BufferedReader events = reader(leader);
            leader.write(encode("{'op':'join','ref':1,'path':'/db','ttl':10}"));
            await().atMost(ClusterExtension.TIMEOUT).until(() -> {
                leader.write(encode("{'op':'ping','n':0}"));
                return events.readLine().contains("selected");
            });
            long epoch = epoch();

            List<SocketChannel> flooders = new ArrayList<>();
            for (int i = 0; i < FLOODERS; i++) {
                flooders.add(closer.register(SocketChannel.open(socket)));
            }
            for (int i = 0; i < FLOODERS; i++) {
                fill(flooders.get(i), FLOODS.get(i % FLOODS.size()));
            }
            for (int n = 1; n <= ROUNDS; n++) {
                for (int i = 0; i < 5; i++) {
                    SocketChannel.open(socket).close();
                }
                leader.write(encode("{'op':'ping','n':" + n + "}"));
                assertThat(events.lines().filter(it -> !it.contains("\"n\":0")).findFirst())
                        .contains("{\"event\":\"permit\",\"n\":" + n + "}");
            }

            flooders.get(0).configureBlocking(true);
            assertThat(reader(flooders.get(0)).lines().anyMatch(it -> it.contains("at most 1000")))
                    .as("the flood reaches the limit")
                    .isTrue();
            assertThat(epoch()).isEqualTo(epoch);
        }
    }

    private void startCluster(Path folder) {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop").maxTtl(Duration.ofSeconds(2));
        for (String server : file.serverIds()) {
            JsonObject elections = new JsonObject();
            elections.addProperty("socket", folder.resolve(server).toString());
            file.json().add("elections", elections);
            fixture.agents().start(server, server, file.copy());
        }
        fixture.awaitAllUp();
        // The wait of the new cluster stays short.
        file.maxTtl(Duration.ofSeconds(60)).json().addProperty("version", 1);
        String last = file.serverIds().get(file.serverIds().size() - 1);
        // On a busy machine, the agent may ask for another reload.
        await().atMost(ClusterExtension.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    fixture.agents().reload(last, file);
                    return AgentStatus.ask(fixture.agents().socket(last)).configurationVersion() == 1;
                });
        file.serverIds().forEach(server -> fixture.awaitStatus(server, it -> it.configurationVersion() == 1));
    }

    private long epoch() throws IOException {
        return AgentStatus.ask(fixture.agents().socket("flip1"))
                .json()
                .get("epoch")
                .getAsLong();
    }

    /** Writes lines until the kernel takes no more. They outlast the test. */
    private static void fill(SocketChannel flooder, IntFunction<String> lines) throws IOException {
        flooder.configureBlocking(false);
        int n = 0;
        while (flooder.write(encode(lines.apply(n))) > 0) {
            n++;
        }
    }

    private static ByteBuffer encode(String line) {
        return UTF_8.encode(line.replace("'", "\"") + "\n");
    }

    private static BufferedReader reader(SocketChannel socket) {
        return new BufferedReader(Channels.newReader(socket, UTF_8));
    }
}
