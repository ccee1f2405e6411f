package flip.lab.bench;

import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Sniffer;
import flip.lab.e2e.SystemdContainer;
import flip.lab.measure.Contender;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Three hosts with a real systemd, which have a web server as {@code app.service}, and a client that asks it. */
final class ServiceCluster implements AutoCloseable {
    static final Duration QUESTION_PERIOD = Duration.ofMillis(5);

    private static final List<String> NAMES = List.of("web1", "web2", "third");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** TCP would repeat a lost SYN only after a second, so the client gives up early and connects again. */
    private static final int CONNECT_TIMEOUT_MILLIS = 5;

    private static final int READ_TIMEOUT_MILLIS = 200;

    private static final String UNIT = """
            [Service]
            ExecStart=/usr/sbin/nginx -e stderr -c /etc/app.conf
            Restart=always""";

    private static final String NGINX = """
            user root; daemon off; pid /run/app.pid; events {}
            http { access_log off; server { listen 80; return 200 "$hostname"; } }""";

    /** An answer of the service, from the host of that name. */
    private record Answer(String host, long atNanos) {}

    private final Hosts hosts = Hosts.create(NAMES);
    private final List<SystemdContainer> systems = new ArrayList<>();

    /** Boots the hosts with the files of flip's package. Nothing runs on them yet. */
    void boot(Path deb) throws IOException {
        for (Host host : hosts.servers()) {
            SystemdContainer system = SystemdContainer.boot(Optional.of(deb), Optional.of(host), Optional.empty());
            systems.add(system);
            system.write("/etc/systemd/system/app.service", UNIT);
            system.write("/etc/app.conf", NGINX);
            system.run("hostname " + host.name() + "; mkdir -p /var/lib/nginx; systemctl daemon-reload");
        }
    }

    /** web1, web2 and the third host, whose addresses end with 1, 2 and 3. */
    List<SystemdContainer> systems() {
        return List.copyOf(systems);
    }

    /** Waits until the service answers. */
    void awaitOwner() {
        Answer _ = awaitAnswer();
    }

    /**
     * Crashes the owner, and returns the time from its last answer to the first answer of another host.
     *
     * @param delay time from a heartbeat of the owner, on this UDP port or by VRRP, to the crash
     */
    Duration silenceOfCrash(int heartbeatPort, Duration delay) {
        Answer first = awaitAnswer();
        Host owner = hosts.server(first.host());
        CompletableFuture<Duration> silence = CompletableFuture.supplyAsync(() -> silenceAfter(first));
        try (Sniffer sniffer = Sniffer.from(hosts, owner)) {
            if (sniffer.awaitHeartbeat(heartbeatPort, TIMEOUT).isEmpty()) {
                throw new IllegalStateException(owner + " sends no heartbeat");
            }
            BenchFixture.letPass(delay);
        }
        if (silence.isDone()) {
            throw new IllegalStateException("the service has left " + owner + " before the crash");
        }
        owner.crash();
        return silence.join();
    }

    /**
     * Kills a unit of the owner, and returns the time from its last answer to the first answer of another host.
     *
     * @param delay time from a health check of the owner to the kill
     */
    Duration silenceOfKill(String unit, Duration delay) {
        Answer first = awaitAnswer();
        SystemdContainer owner = systems.get(NAMES.indexOf(first.host()));
        CompletableFuture<Duration> silence = CompletableFuture.supplyAsync(() -> silenceAfter(first));
        // Nothing but the health check uses the loopback interface.
        owner.run("""
                loopback() { grep lo: /proc/net/dev; }
                before=$(loopback)
                while [ "$(loopback)" = "$before" ]; do sleep 0.005; done
                sleep %de-3; systemctl kill --signal KILL %s""".formatted(delay.toMillis(), unit));
        return silence.join();
    }

    private Duration silenceAfter(Answer first) {
        Answer last = first;
        while (true) {
            BenchFixture.letPass(QUESTION_PERIOD);
            Answer next = awaitAnswer();
            if (!next.host().equals(last.host())) {
                return Duration.ofNanos(next.atNanos() - last.atNanos());
            }
            last = next;
        }
    }

    private Answer awaitAnswer() {
        long start = System.nanoTime();
        while (System.nanoTime() - start < TIMEOUT.toNanos()) {
            long asked = System.nanoTime();
            Optional<Answer> answer = hosts.client().namespace().call(ServiceCluster::ask);
            if (answer.isPresent()) {
                return answer.get();
            }
            BenchFixture.letPass(QUESTION_PERIOD.minusNanos(System.nanoTime() - asked));
        }
        throw new IllegalStateException("the service does not answer: "
                + systems.stream()
                        .map(it -> it.attempt("tail -n 40 /run/*.log").output())
                        .toList());
    }

    private static Optional<Answer> ask() {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(Contender.ADDRESS, 80), CONNECT_TIMEOUT_MILLIS);
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return NAMES.stream().filter(response::endsWith).findFirst().map(it -> new Answer(it, System.nanoTime()));
        } catch (IOException noAnswer) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        systems.forEach(SystemdContainer::close);
        hosts.close();
    }
}
