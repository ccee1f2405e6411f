package flip.lab.faults.twin;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import flip.lab.e2e.Host;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The store of a pair: a bucket in memory, which keeps the first value under each name. It listens on a host, so the
 * faults of the network reach it, as they would not reach a shared folder.
 */
final class Bucket implements AutoCloseable {
    private final Map<String, byte[]> objects = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private final AtomicReference<Optional<String>> winner = new AtomicReference<>(Optional.empty());
    private volatile Duration delay = Duration.ZERO;

    /** Starts the server, and writes the file that leads {@code witness_s3} to it. */
    Bucket(Host host, Path conf) throws IOException {
        Files.writeString(conf, "url=http://" + host.ip() + "/claims\naccess_key=lab\nsecret_key=lab\n");
        Files.setPosixFilePermissions(conf, PosixFilePermissions.fromString("rw-------"));
        server = host.namespace().call(() -> HttpServer.create(new InetSocketAddress(80), 0));
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    /** Delays each later write. */
    void delay(Duration time) {
        delay = time;
    }

    /** Returns the server that has won last, if any has since the last call. */
    Optional<String> takeWinner() {
        return winner.getAndSet(Optional.empty());
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String name = exchange.getRequestURI().getPath();
            byte[] stored = objects.get(name);
            if (exchange.getRequestMethod().equals("PUT")) {
                byte[] value = exchange.getRequestBody().readAllBytes();
                Times.pass(delay);
                boolean isFirst = objects.putIfAbsent(name, value) == null;
                if (isFirst && !name.endsWith("-test") && !name.endsWith("-handoff")) {
                    winner.set(Layout.SERVERS.stream()
                            .filter(new String(value, StandardCharsets.UTF_8)::startsWith)
                            .findFirst());
                }
                exchange.sendResponseHeaders(isFirst ? 200 : 412, -1);
            } else if (stored == null) {
                exchange.sendResponseHeaders(404, -1);
            } else {
                exchange.sendResponseHeaders(200, stored.length);
                exchange.getResponseBody().write(stored);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
