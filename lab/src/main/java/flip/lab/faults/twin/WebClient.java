package flip.lab.faults.twin;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import flip.lab.e2e.BackgroundFailure;
import flip.lab.e2e.ClientConvergence;
import flip.lab.e2e.Host;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/** Client of one address. It asks on a new connection every 50 ms, and keeps some more connections open and in use. */
final class WebClient implements AutoCloseable {
    /** Start of the line with which HAProxy answers. The name of its server follows. */
    static final String ANSWER = "from ";

    private static final Duration PERIOD = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final int OPEN_CONNECTIONS = 2;

    /** An open connection counts as lost after this silence. TCP's retries after any passing fault come sooner. */
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(15);

    private static final byte[] REQUEST = "GET / HTTP/1.1\r\nHost: lab\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final InetSocketAddress address;
    private final ExecutorService threads = Executors.newCachedThreadPool(new ThreadFactoryBuilder()
            .setDaemon(true)
            .setNameFormat("lab-web-%d")
            .build());
    private final BackgroundFailure failure = new BackgroundFailure("the web client");
    private final RangeSet<Long> silences = TreeRangeSet.create();
    private final List<Long> losses = new CopyOnWriteArrayList<>();

    /** The moment of the latest answer on each open connection. */
    private final Map<Socket, Long> open = new ConcurrentHashMap<>();

    private long lastAnswer = System.nanoTime();
    private long steadySince = lastAnswer;
    private @Nullable String server;
    private volatile boolean closing;

    private WebClient(String address) {
        this.address = new InetSocketAddress(InetAddresses.forString(address), 80);
    }

    static WebClient start(Host host, String address) {
        WebClient client = new WebClient(address);
        // A thread inherits the network namespace of the thread that starts it.
        return host.namespace().call(() -> {
            client.repeat(() -> client.execute(client::ask));
            for (int count = 0; count < OPEN_CONNECTIONS; count++) {
                client.repeat(client::keepOpen);
            }
            return client;
        });
    }

    /** Returns the server that answers now, if any. */
    synchronized Optional<String> server() {
        return isRecent(lastAnswer) ? Optional.ofNullable(server) : Optional.empty();
    }

    /** Returns whether one server has answered for so long, and all open connections work. */
    synchronized boolean isSteadyFor(Duration time) {
        return server().isPresent()
                && Times.since(steadySince).compareTo(time) >= 0
                && open.values().stream().filter(WebClient::isRecent).count() == OPEN_CONNECTIONS;
    }

    /** Returns the times without an answer, on {@link System#nanoTime}. Throws if the client itself failed. */
    synchronized RangeSet<Long> silences() {
        failure.check();
        RangeSet<Long> all = TreeRangeSet.create(silences);
        if (!isRecent(lastAnswer)) {
            all.add(Range.atLeast(lastAnswer));
        }
        return all;
    }

    /** Returns the moments at which an open connection broke. */
    List<Long> losses() {
        return List.copyOf(losses);
    }

    private static boolean isRecent(long moment) {
        return Times.since(moment).compareTo(TIMEOUT) <= 0;
    }

    private void repeat(Runnable action) {
        execute(() -> {
            while (!closing) {
                action.run();
                Times.pass(PERIOD);
            }
        });
    }

    private void execute(Runnable action) {
        threads.execute(() -> {
            try {
                action.run();
            } catch (RuntimeException e) {
                failure.raise(e);
            }
        });
    }

    private void ask() {
        try (Socket socket = new Socket()) {
            answered(exchange(socket, connect(socket)));
        } catch (IOException e) {
            // A failed request shows as a gap between two answers.
            return;
        }
    }

    private synchronized void answered(String by) {
        long now = System.nanoTime();
        if (now - lastAnswer > ClientConvergence.SILENCE.toNanos()) {
            silences.add(Range.closedOpen(lastAnswer, now));
        }
        if (!server().equals(Optional.of(by))) {
            steadySince = now;
        }
        lastAnswer = now;
        server = by;
    }

    private void keepOpen() {
        Socket socket = new Socket();
        try (socket) {
            // Keep-alive probes find out soon that a request was acknowledged by a server that has lost the address.
            socket.setKeepAlive(true);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 1);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 1);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, (int) OPEN_TIMEOUT.toSeconds());
            BufferedReader reader = connect(socket);
            while (!closing) {
                exchange(socket, reader);
                open.put(socket, System.nanoTime());
                socket.setSoTimeout((int) OPEN_TIMEOUT.toMillis());
                Times.pass(PERIOD.multipliedBy(2));
            }
        } catch (IOException e) {
            if (open.remove(socket) != null) {
                losses.add(System.nanoTime());
            }
        }
    }

    private BufferedReader connect(Socket socket) throws IOException {
        socket.connect(address, (int) TIMEOUT.toMillis());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
    }

    private static String exchange(Socket socket, BufferedReader reader) throws IOException {
        socket.getOutputStream().write(REQUEST);
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
            if (line.startsWith(ANSWER)) {
                return line.substring(ANSWER.length());
            }
        }
        throw new EOFException("the server has closed the connection");
    }

    /** Stops asking. Each thread closes its connection after the request that it waits for. */
    @Override
    public void close() {
        closing = true;
        threads.shutdown();
    }
}
