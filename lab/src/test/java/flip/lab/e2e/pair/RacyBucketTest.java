package flip.lab.e2e.pair;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Host;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A pair whose bucket tests {@code If-None-Match} first and writes later, as SeaweedFS did before version 4.18. */
@NeedsNamespaces
class RacyBucketTest {
    private static final List<String> PAIR = List.of("a", "b");
    private static final String TWO_WINNERS = "both of two simultaneous claims";
    private static final Duration WRITE_TIME = Duration.ofMillis(200);

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    private final Map<String, byte[]> objects = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<HttpServer> buckets = new ArrayList<>();
    private volatile boolean isAtomic;

    @AfterEach
    void stopBucket() {
        buckets.forEach(it -> it.stop(0));
        threads.shutdownNow();
    }

    @Test
    void noNewClusterFormsWithIt() throws IOException {
        withWitness(pair());
        long begun = System.nanoTime();

        PAIR.forEach(this::start);

        Pattern refusal = Pattern.compile("halted: refusing to form a new cluster: .*" + TWO_WINNERS);
        await().atMost(TIMEOUT)
                .until(() -> PAIR.stream()
                        .anyMatch(
                                it -> !fixture.agents().agent(it).lines(refusal).isEmpty()));
        assertThat(fixture.lab().timeline().since(begun)).isEmpty();
    }

    @Test
    @Tag("extras")
    void anApplyRefusesItButAClusterThatHasItKeepsItsWitness() throws IOException {
        ClusterFile file = pair();
        ClusterFile next = withWitness(file.copy());
        String path = fixture.script("next.json", next.json().toString(), "rw-------");
        file.json().addProperty("quorum", 2);
        PAIR.forEach(this::start);
        fixture.awaitTable(Map.of(FIRST, "a"));
        assertThat(fixture.refused("a", "apply", path, "--yes", "--force")).contains(TWO_WINNERS);

        isAtomic = true;
        fixture.ask("a", "apply", path, "--yes");
        awaitWitness();
        isAtomic = false;
        withWitness(file).json().remove("quorum");

        // Even a server with an empty disk joins, although it has found the fault at its start.
        fixture.crash("b");
        fixture.awaitStatus("a", status -> status.warnings().toString().contains("a has the casting vote"));
        fixture.agents().wipeDisk("b");
        fixture.host("b").boot();
        start("b");
        awaitWitness();
        fixture.crash("a");
        fixture.awaitTable(Map.of(FIRST, "b"));
    }

    private ClusterFile pair() throws IOException {
        ClusterFile file = fixture.cluster(List.of("a", "b", "nas"), List.of(FIRST), hosts -> {
            ClusterFile bare = ClusterFile.bare(Timings.TOLERANT);
            PAIR.forEach(id -> bare.server(hosts.server(id), true));
            bare.server("a").addProperty("priority", 1);
            bare.addresses(FIRST);
            return bare.driver("ip_driver");
        });
        Host nas = fixture.host("nas");
        HttpServer bucket = nas.namespace().call(() -> HttpServer.create(new InetSocketAddress(80), 0));
        buckets.add(bucket);
        bucket.createContext("/", this::serve);
        bucket.setExecutor(threads);
        bucket.start();
        fixture.script("s3.conf", "url=http://" + nas.ip() + "/flip\naccess_key=lab\nsecret_key=lab\n", "rw-------");
        return file;
    }

    private static ClusterFile withWitness(ClusterFile file) {
        file.json().add("witness", JsonParser.parseString("{program: witness_s3}"));
        return file;
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String name = exchange.getRequestURI().getPath();
            byte[] stored = objects.get(name);
            if (exchange.getRequestMethod().equals("PUT")) {
                byte[] value = exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(stored == null && write(name, value) ? 200 : 412, -1);
            } else if (stored == null) {
                exchange.sendResponseHeaders(404, -1);
            } else {
                exchange.sendResponseHeaders(200, stored.length);
                exchange.getResponseBody().write(stored);
            }
        }
    }

    /** Only the names of a trial take long, so that the agents' own first claims do not find the fault by chance. */
    private boolean write(String name, byte[] value) {
        if (isAtomic || !name.contains("flip-trial-")) {
            return objects.putIfAbsent(name, value) == null;
        }
        Uninterruptibles.sleepUninterruptibly(WRITE_TIME);
        objects.put(name, value);
        return true;
    }

    private void start(String server) {
        fixture.agents()
                .startAfter(
                        server,
                        "export no_proxy='*' WITNESS_CONF="
                                + fixture.agents().folder().resolve("s3.conf"));
    }

    private void awaitWitness() {
        PAIR.forEach(it -> fixture.awaitStatus(it, status -> status.failuresTolerated() == 1));
    }
}
