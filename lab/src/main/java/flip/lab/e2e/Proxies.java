package flip.lab.e2e;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.base.Preconditions;
import com.google.common.base.Stopwatch;
import com.google.common.net.InetAddresses;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Debian's HAProxy on some servers, in front of an nginx on the client's host, and the clients that use it. The
 * processes end with the laboratory.
 */
public final class Proxies {
    /** A download takes about three seconds, because nginx sends it at a third of its size each second. */
    private static final int DOWNLOAD_BYTES = 600_000;

    private static final int BACKEND_PORT = 8080;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    private static final String NGINX = """
            daemon off; master_process off; pid $folder/nginx.pid; events {}
            http {
                access_log off; keepalive_requests 1000000000;
                server {
                    listen $port;
                    location / { return 200 ok; }
                    location /download { root $folder; limit_rate $rate; }
                }
            }
            """;

    /** As in docs/guides/haproxy.md. The header says which server has answered. */
    private static final String HAPROXY = """
            defaults
                mode http
                option idle-close-on-response
                timeout connect 5s
                timeout client 5m
                timeout server 5m
            frontend web
                bind :::80 v4v6
                http-after-response set-header X-Balancer $name
                default_backend apps
            backend apps
                server app $backend
            """;

    private final Path folder = Repository.newScratch("proxies");
    private final Host client;

    /** Starts nginx, and an HAProxy on each of these servers. */
    public Proxies(Hosts hosts, List<String> servers) {
        client = hosts.client();
        write("download", "x".repeat(DOWNLOAD_BYTES));
        Path file = write(
                "nginx.conf",
                NGINX.replace("$folder", folder.toString())
                        .replace("$port", Integer.toString(BACKEND_PORT))
                        .replace("$rate", Integer.toString(DOWNLOAD_BYTES / 3)));
        Daemon.start(
                client,
                List.of("/usr/sbin/nginx", "-e", "stderr", "-c", file.toString()),
                Map.of(),
                folder.resolve("nginx.log"));
        for (String name : servers) {
            Daemon.start(hosts.server(name), command(name), Map.of(), folder.resolve(name + ".log"));
            awaitAnswer(hosts.server(name).ip(), name);
        }
    }

    /** Returns why this cannot run here; empty if it can. */
    public static Optional<String> whyNot() {
        return Stream.of("haproxy", "nginx", "wrk")
                .filter(it -> !Command.exists(it))
                .findFirst()
                .map(it -> "the command " + it + " is missing (Debian: haproxy, nginx-light, wrk)");
    }

    /** Returns the haproxy.cfg of a server. */
    public String configuration(String name) {
        return HAPROXY.replace("$name", name).replace("$backend", client.ip() + ":" + BACKEND_PORT);
    }

    private List<String> command(String name) {
        Path file = write(name + ".cfg", configuration(name));
        return List.of(
                "/usr/sbin/haproxy", "-W", "-p", folder.resolve(name + ".pid").toString(), "-f", file.toString());
    }

    /**
     * Returns a script for {@code notify} that reloads HAProxy on a standby, so that its keep-alive connections end.
     */
    public Path reloadScript() {
        Path script = write("reload", """
                #!/bin/sh
                [ "$FLIP_STATE" != standby ] || kill -USR2 "$(cat '%s'/"$FLIP_SERVER".pid)"
                """.formatted(folder));
        Preconditions.checkState(script.toFile().setExecutable(true), "cannot make %s executable", script);
        return script;
    }

    private Path write(String name, String text) {
        try {
            return Files.writeString(folder.resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens new connections until one is answered by that server, and returns it. */
    public Session awaitSession(String address, String server) {
        Stopwatch watch = Stopwatch.createStarted();
        while (true) {
            Session session = new Session();
            String answer = session.connect(address, Duration.ofSeconds(2)).orElseGet(session::ask);
            if (answer.equals(server)) {
                return session;
            }
            session.close();
            Preconditions.checkState(
                    watch.elapsed().compareTo(START_TIMEOUT) < 0,
                    "%s does not answer for %s: %s",
                    server,
                    address,
                    answer);
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    public void awaitAnswer(String address, String server) {
        awaitSession(address, server).close();
    }

    /** Makes one request on a new connection. Returns the server that has answered, or why none has. */
    public String askOnce(String address, Duration timeout) {
        try (Session session = new Session()) {
            return session.connect(address, timeout).orElseGet(session::ask);
        }
    }

    /**
     * Starts slow downloads, and returns when each has begun. Each future tells whether its download has arrived whole.
     */
    public List<CompletableFuture<Boolean>> download(String address, int count) {
        return IntStream.range(0, count)
                .mapToObj(_ -> new Session().download(address))
                .toList();
    }

    /** Starts wrk with 32 keep-alive connections. */
    public Load load(String address) {
        String url = "http://" + InetAddresses.toUriString(InetAddresses.forString(address)) + "/";
        List<String> command =
                List.of("nice", "wrk", "--threads=1", "--connections=32", "--duration=1h", "--timeout=10s", url);
        return new Load(Daemon.start(client, command, Map.of(), folder.resolve("wrk-" + System.nanoTime() + ".log")));
    }

    /**
     * What wrk has counted.
     *
     * @param failures errors of its sockets, timeouts, and answers with a status of 400 or more
     */
    public record Requests(long total, long failures) {}

    /** A running wrk. */
    public static final class Load {
        private static final int INTERRUPT = 2;
        private static final Pattern TOTAL = Pattern.compile("(\\d+) requests in");
        private static final Pattern FAILURES = Pattern.compile("(?:connect|read|write|timeout|responses:) (\\d+)");

        private final Daemon wrk;

        private Load(Daemon wrk) {
            this.wrk = wrk;
        }

        /** Ends the load, and returns its result. */
        public Requests stop() {
            wrk.signal(INTERRUPT);
            Preconditions.checkState(wrk.awaitEnd(START_TIMEOUT), "wrk does not end");
            String output = String.join("\n", wrk.lines());
            Preconditions.checkState(sum(TOTAL, output) > 0, "wrk has made no request: %s", output);
            return new Requests(sum(TOTAL, output), sum(FAILURES, output));
        }

        private static long sum(Pattern number, String output) {
            return number.matcher(output)
                    .results()
                    .mapToLong(it -> Long.parseLong(it.group(1)))
                    .sum();
        }
    }

    /** One connection of the client. */
    public final class Session implements AutoCloseable {
        public static final String RESET = "a reset";
        public static final String SILENCE = "no answer";

        private static final Duration TIMEOUT = Duration.ofSeconds(15);
        private static final Pattern BALANCER = Pattern.compile("(?i)x-balancer: (\\S+)");

        private final Socket socket =
                client.namespace().call(() -> SocketChannel.open().socket());

        /** Returns why the connection was not made; empty if it was. */
        private Optional<String> connect(String address, Duration timeout) {
            try {
                socket.connect(new InetSocketAddress(InetAddresses.forString(address), 80), (int) timeout.toMillis());
                socket.setSoTimeout((int) TIMEOUT.toMillis());
                return Optional.empty();
            } catch (IOException e) {
                return Optional.of(describe(e));
            }
        }

        /** Makes a request. Returns the server that has answered, {@link #RESET} or {@link #SILENCE}. */
        public String ask() {
            try {
                String header = request("HEAD /");
                return BALANCER.matcher(header)
                        .results()
                        .map(it -> it.group(1))
                        .findFirst()
                        .orElse(header);
            } catch (IOException e) {
                return describe(e);
            }
        }

        /** Makes a request whose answer may take only that long. */
        public String ask(Duration timeout) throws IOException {
            socket.setSoTimeout((int) timeout.toMillis());
            String answer = ask();
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            return answer;
        }

        private CompletableFuture<Boolean> download(String address) {
            try {
                Preconditions.checkState(connect(address, TIMEOUT).isEmpty(), "no connection to %s", address);
                request("GET /download");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return CompletableFuture.supplyAsync(this::readBody, task -> new Thread(task, "lab-download").start());
        }

        private boolean readBody() {
            try (socket) {
                return socket.getInputStream().readNBytes(DOWNLOAD_BYTES).length == DOWNLOAD_BYTES;
            } catch (IOException broken) {
                return false;
            }
        }

        /** Sends a request, and returns the header of its answer. */
        private String request(String line) throws IOException {
            socket.getOutputStream().write((line + " HTTP/1.1\r\nHost: lab\r\n\r\n").getBytes(US_ASCII));
            StringBuilder header = new StringBuilder();
            while (header.indexOf("\r\n\r\n") < 0) {
                int next = socket.getInputStream().read();
                if (next < 0) {
                    throw new EOFException();
                }
                header.append((char) next);
            }
            return header.toString();
        }

        private static String describe(IOException failure) {
            return failure instanceof SocketTimeoutException ? SILENCE : RESET;
        }

        @Override
        public void close() {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
