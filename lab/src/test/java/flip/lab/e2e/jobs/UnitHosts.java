package flip.lab.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Command;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.ClusterKeys;
import flip.lab.e2e.fixture.SystemdHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Servers with a real systemd each, and the template {@code worker@.service}, whose workers an observer watches. */
final class UnitHosts implements BeforeEachCallback, AfterEachCallback {
    static final String AGENT = "$(systemctl show --value -p MainPID flip)";
    static final String DRIVER = "$(cat /var/lib/flip/flip%2Fjobs.lock)";

    /** systemd would restart this worker for ever, and wait for it on each stop, because it ignores TERM. */
    private static final String WORKER_UNIT = """
            [Unit]
            StartLimitIntervalSec=0
            [Service]
            ExecStart=/bin/sh -c 'test ! -e /run/broken || exec sleep 0.2; trap "" TERM; exec sleep infinity'
            Restart=always
            RestartSec=10ms
            TimeoutStopSec=2
            [Install]
            WantedBy=multi-user.target
            """;

    private final List<String> names;
    private final String key = ClusterKeys.newKey();
    private final Map<String, SystemdHost> servers = new LinkedHashMap<>();
    private final WorkerObserver observer = new WorkerObserver();
    private @Nullable Hosts network;

    UnitHosts(String... names) {
        this.names = List.of(names);
    }

    @Override
    public void beforeEach(ExtensionContext test) throws IOException {
        network = Hosts.create(names);
        Path share = Repository.newScratch("unit-witness");
        Files.createDirectory(share.resolve("claims"));
        for (String name : names) {
            boot(name, share);
        }
    }

    private void boot(String name, Path share) throws IOException {
        SystemdHost host = new SystemdHost();
        servers.put(name, host);
        host.bootAs(network().server(name), share);
        host.write("/etc/default/flip", "JAVA_HOME=%s\nFLIP_ID=%s".formatted(System.getProperty("java.home"), name));
        host.write("/etc/systemd/system/worker@.service", WORKER_UNIT);
        host.write("/etc/flip/witness_dir.conf", "directory=/mnt/flip/claims");
        observer.watch(name, host.pid());
    }

    Hosts network() {
        return Objects.requireNonNull(network);
    }

    SystemdHost host(String name) {
        return Objects.requireNonNull(servers.get(name));
    }

    WorkerObserver observer() {
        return observer;
    }

    /** Cuts a server off from the others, and from the witness, which stands for a share on the network(). */
    void pullCable(String name) {
        host(name).run("mount -t tmpfs unreachable /mnt/flip");
        network().segment().pullCable(network().server(name));
    }

    void plugCable(String name) {
        host(name).run("umount --lazy /mnt/flip");
        network().segment().plugCable(network().server(name));
    }

    /** Stops the systemd of a server for the time of an action, which is the worst that a busy host can do to it. */
    void freezeSystemd(String name, Runnable action) {
        String pid = Long.toString(host(name).pid());
        Command.run("kill", "-STOP", pid);
        try {
            action.run();
        } finally {
            Command.run("kill", "-CONT", pid);
        }
    }

    /** Writes the file of each server, with these top-level settings, and one system that is called worker. */
    void configure(String settings, String system) {
        String roster = names.stream()
                .map(it -> "'%s': {'ip': '%s', 'port': 2200, 'systems': ['worker']}"
                        .formatted(it, network().server(it).ip()))
                .collect(Collectors.joining(", "));
        String file = "{'key': '%s', %s, 'servers': {%s}, 'cluster': {'system': {'worker': %s}}}"
                .formatted(key, settings, roster, system);
        servers.values().forEach(host -> host.write("/etc/flip/flip.json", file.replace('\'', '"')));
    }

    /** Waits until a server, and no other, runs an instance of the worker, and its agent has said so. */
    void awaitOwner(String instance, String server) {
        await().atMost(ClusterExtension.TIMEOUT)
                .untilAsserted(() -> assertThat(observer.running(instance)).containsExactly(server));
        host(server).awaitSuccess("flip status | grep -E '^worker +%s .* held'".formatted(instance));
    }

    @Override
    public void afterEach(ExtensionContext test) throws IOException, InterruptedException {
        observer.close();
        try {
            for (Map.Entry<String, SystemdHost> server : servers.entrySet()) {
                if (test.getExecutionException().isPresent()
                        || !observer.overlaps().isEmpty()) {
                    System.err.println(
                            server.getKey() + ":\n" + server.getValue().log());
                }
                server.getValue().shutDown();
            }
        } finally {
            network().close();
        }
        assertThat(observer.overlaps()).as("workers that ran on two servers").isEmpty();
    }
}
