package flip.lab.e2e;

import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Debian's nginx on the hosts flip1 and flip, and a client that asks the address in front of them. The client is also
 * their gateway.
 */
public final class WebServers {
    public static final String ADDRESS = "192.168.0.1";

    /** Failures in a row after which a check fails. */
    public static final int FALL = 2;

    private static final Duration TIMEOUT = Duration.ofSeconds(18);
    private static final int TIMEOUT_MILLIS = 15;
    private static final Duration PAUSE = Duration.ofMillis(5);

    private final Path folder = Repository.newScratch("nginx");
    private final Map<String, Daemon> running = new TreeMap<>();
    private final Laboratory lab;

    public WebServers(Laboratory lab) {
        this.lab = lab;
        start("flip1");
        start("flip");
    }

    /** Fault of the service on a host that lives on. */
    public enum Trouble {
        STOPPED("nginx is stopped"),
        KILLED("nginx is killed"),
        HUNG("nginx hangs"),
        CABLE("the cable is pulled"),
        GATEWAY("the gateway is silent");

        private final String words;

        Trouble(String words) {
            this.words = words;
        }

        @Override
        public String toString() {
            return words;
        }
    }

    /** Configuration of flip for these hosts. The agents talk over a second network. */
    public static ClusterFile file(Hosts hosts, Duration interval) {
        ClusterFile file = ClusterFile.documented(hosts, Timings.DOCUMENTED);
        Iterator<String> addresses =
                hosts.segment().secondNetwork(hosts.servers()).iterator();
        hosts.servers().forEach(host -> file.server(host.name()).addProperty("ip", addresses.next()));
        file.addresses(ADDRESS);
        String keys = """
                {'kernel_lease': true, 'health': [
                {'http': 'http://127.0.0.1/', 'interval': %1$d, 'fall': %2$d},
                {'ping': '%3$s', 'interval': %1$d, 'fall': %2$d, 'timeout': 200}]}
                """.formatted(interval.toMillis(), FALL, hosts.client().ip());
        return file.driver("ip_driver").policy("stop").with(ClusterFile.SYSTEM, keys);
    }

    private void start(String host) {
        Path file = folder.resolve(host + ".conf");
        try {
            Files.writeString(file, """
        daemon off; master_process off; pid %s.pid; events {}
        http { access_log off; server { listen 80; return 200 "from %s."; } }
        """.formatted(file, host));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        running.put(
                host,
                Daemon.start(
                        lab.host(host),
                        List.of("/usr/sbin/nginx", "-e", "stderr", "-c", file.toString()),
                        Map.of(),
                        folder.resolve(host + ".log")));
    }

    public void cause(Trouble trouble, String host) {
        Daemon nginx = Objects.requireNonNull(running.get(host));
        switch (trouble) {
            case STOPPED -> nginx.signal(Daemon.TERM);
            case KILLED -> nginx.kill();
            case HUNG -> nginx.signal(Daemon.STOP);
            case CABLE -> lab.segment().pullCable(lab.host(host));
            case GATEWAY -> gateway("add", host);
        }
    }

    public void mend(Trouble trouble, String host) {
        switch (trouble) {
            case STOPPED, KILLED -> start(host);
            case HUNG -> Objects.requireNonNull(running.get(host)).signal(Daemon.CONTINUE);
            case CABLE -> lab.segment().plugCable(lab.host(host));
            case GATEWAY -> gateway("delete", host);
        }
    }

    private void gateway(String verb, String host) {
        lab.hosts()
                .client()
                .namespace()
                .ip("route", verb, "blackhole", lab.host(host).ip());
    }

    /** Asks until the nginx of a host answers, and returns that moment. */
    public long awaitAnswer(String host) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        return lab.hosts().client().namespace().call(() -> {
            for (String answer = ask(); !answer.endsWith("from " + host + "."); answer = ask()) {
                if (System.nanoTime() > end) {
                    throw new IllegalStateException(host + " does not answer: " + answer);
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
            return System.nanoTime();
        });
    }

    private static String ask() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddresses.forString(ADDRESS), 80), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
