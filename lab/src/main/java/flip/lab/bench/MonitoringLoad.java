package flip.lab.bench;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.RateLimiter;
import flip.lab.e2e.Host;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Scrapes one agent, and keeps event streams open. Every other stream is never read. */
final class MonitoringLoad implements AutoCloseable {
    static final int PORT = 2280;
    static final int SCRAPES_PER_SECOND = 100;
    static final int STREAMS = 50;
    private static final int TIMEOUT_MILLIS = 30_000;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> clients = new ArrayList<>();
    private final List<Socket> streams = new ArrayList<>();
    private final AtomicLong scrapes = new AtomicLong();
    private long startedNanos;

    /** Starts the clients on the agent's own host. */
    void start(Host host) {
        // Threads inherit the namespace of the thread that makes them.
        startedNanos = host.namespace().call(() -> {
            for (int number = 0; number < STREAMS; number++) {
                InputStream stream = openStream();
                if (number % 2 == 0) {
                    clients.add(threads.submit(() -> stream.transferTo(OutputStream.nullOutputStream())));
                }
            }
            clients.add(threads.submit(this::scrape));
            return System.nanoTime();
        });
    }

    private InputStream openStream() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), PORT);
        streams.add(socket);
        String request =
                "GET /v1/events HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nAccept: text/event-stream\r\n\r\n".formatted(PORT);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        String expected = "HTTP/1.1 200";
        String status = new String(socket.getInputStream().readNBytes(expected.length()), StandardCharsets.US_ASCII);
        if (!status.equals(expected)) {
            throw new IOException("an event stream was refused: " + status);
        }
        return socket.getInputStream();
    }

    private void scrape() {
        RateLimiter rate = RateLimiter.create(SCRAPES_PER_SECOND);
        URI metrics = URI.create("http://127.0.0.1:" + PORT + "/metrics");
        while (!Thread.currentThread().isInterrupted()) {
            rate.acquire();
            try {
                HttpURLConnection connection =
                        (HttpURLConnection) metrics.toURL().openConnection();
                connection.setReadTimeout(TIMEOUT_MILLIS);
                // The JDK would reuse a connection for the next cluster, which has the same
                // address.
                connection.setRequestProperty("Connection", "close");
                try (InputStream body = connection.getInputStream()) {
                    body.transferTo(OutputStream.nullOutputStream());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            scrapes.incrementAndGet();
        }
    }

    /** Returns the answered scrapes per second so far. Throws if a client has ended. */
    double scrapeRate() {
        for (Future<?> client : clients) {
            if (client.isDone()) {
                throw new IllegalStateException(
                        "an event stream ended after " + Futures.getUnchecked(client) + " bytes");
            }
        }
        return scrapes.get() * 1e9 / (System.nanoTime() - startedNanos);
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        for (Socket stream : streams) {
            stream.close();
        }
    }
}
