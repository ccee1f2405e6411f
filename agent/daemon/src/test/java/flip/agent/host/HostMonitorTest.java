package flip.agent.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.driver.DriverRegistry;
import flip.agent.driver.DriverStatus;
import flip.agent.driver.Supervisor;
import flip.agent.script.ScriptResolver;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.event.Event;
import flip.systems.health.HostFacts.Defect;
import flip.systems.health.HostFacts.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Interfaces that this host lacks. */
class HostMonitorTest {
    private static final ServerId A = new ServerId("a");
    private static final InetAddress OWN = InetAddresses.forString("10.0.0.1");

    @TempDir
    private Path folder;

    private final Queue<HostMonitor.Scan> scans = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Event.Validated> validated = new CompletableFuture<>();

    private Map<String, String> lacking(String resourceAgent, String ipOfB) {
        return HostMonitor.scanOnce(clusterSpec(resourceAgent, ipOfB, "\"10.0.0.7\", \"10.0.0.8\""), A, OWN)
                .facts()
                .disconnected();
    }

    private ClusterSpec clusterSpec(String resourceAgent, String ipOfB, String data) {
        return catalogWith("\"driver\": \"" + resourceAgent + "\"", ipOfB, data);
    }

    private ClusterSpec catalogWith(String toolKeys, String ipOfB, String data) {
        String text = """
                {"id": "a", "key": "a key of sixteen or more",
                 "servers": {
                  "a": {"ip": "10.0.0.1", "port": 1, "systems": ["ip"]},
                  "b": {"ip": "%s", "port": 2, "systems": ["ip"]},
                  "c": {"ip": "10.0.0.3", "port": 1}},
                 "cluster": {"system": {"ip": {
                  %s, "config": {"interface": "nosuch0"},
                  "data": [%s]}}}}
                """.formatted(ipOfB, toolKeys, data);
        ReadResult readResult =
                ConfigurationFile.read(text, folder.resolve("flip.json"), new LocalIdSource.Named("a"), false);
        return ((ReadResult.Accepted) readResult).settings().clusterSpec();
    }

    @Test
    void aMissingInterfaceIsFound() {
        assertThat(lacking("ip_driver", "10.0.0.2")).containsOnlyKeys("ip");
    }

    @Test
    void aToolOfTheUsersOwnMayMakeTheInterfaceItself() {
        assertThat(lacking("tunnels", "10.0.0.2")).isEmpty();
    }

    @Test
    void aFailedDriverDoesNotStopAScriptOfTheSameName() {
        Map<String, DriverStatus> failed =
                Map.of("own", new DriverStatus(Supervisor.Phase.GONE, Duration.ZERO, 0, "", false, "no hello", false));
        ClusterSpec withDriver = clusterSpec("own", "10.0.0.2", "");
        ClusterSpec withScripts = catalogWith("\"alive\": \"own\", \"down\": \"own\"", "10.0.0.2", "");

        assertThat(HostMonitor.failedDrivers(withDriver, A, failed))
                .extracting(Defect::system)
                .containsExactly("ip");
        assertThat(HostMonitor.failedDrivers(withScripts, A, failed)).isEmpty();
    }

    @Test
    void aDriverIsMissingOnlyAfterItsStartHasFailed() throws IOException {
        Path script = Files.writeString(folder.resolve("own"), "#!/bin/sh\nread -r never\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        ClusterSpec spec = clusterSpec("own", "10.0.0.2", "");
        try (DriverRegistry drivers = new DriverRegistry(new ScriptResolver(List.of(folder)), folder)) {
            drivers.use(Set.of("own"), Duration.ofMinutes(1));
            Callable<DriverStatus> status =
                    () -> drivers.reports().values().iterator().next();
            DriverStatus first = await().until(status, it -> it.pid() != 0);

            ProcessHandle.of(first.pid()).orElseThrow().destroyForcibly();
            DriverStatus second = await().until(status, it -> it.pid() != 0 && it.pid() != first.pid());

            assertThat(HostMonitor.failedDrivers(spec, A, Map.of("own", first))).isEmpty();
            assertThat(HostMonitor.failedDrivers(spec, A, Map.of("own", second)))
                    .extracting(Defect::system)
                    .containsExactly("ip");
            assertThat(second.problem()).contains("exit code 137");
        }
    }

    /** Each would take the addresses of the other one for misplaced. */
    @Test
    void serversThatShareAHostAreLeftAlone() {
        assertThat(lacking("ip_driver", "10.0.0.1")).isEmpty();
    }

    /** A later cluster spec may have addresses. */
    @Test
    void aHostWithoutAddressesIsScannedToo() {
        try (HostMonitor monitor = monitor(clusterSpec("ip_driver", "10.0.0.2", ""), Map::of)) {
            monitor.scanWithin(Duration.ZERO);

            await().until(() -> !scans.isEmpty());
            assertThat(monitor.problems()).isEmpty();
        }
    }

    /** The regular scans have not begun, so only the new cluster spec can cause one. */
    @Test
    void aNewCatalogDoesNotWaitForTheNextRegularScan() {
        try (HostMonitor monitor = monitor(clusterSpec("ip_driver", "10.0.0.2", ""), Map::of)) {
            monitor.use(clusterSpec("ip_driver", "10.0.0.2", "\"10.0.0.7\""));

            await().until(() -> !scans.isEmpty());
            assertThat(scans.remove().facts().disconnected()).containsOnlyKeys("ip");
        }
    }

    @Test
    void theRegularScansGoOnAfterABug() {
        AtomicBoolean hasThrown = new AtomicBoolean();
        Supplier<Map<String, DriverStatus>> drivers = () -> {
            if (!hasThrown.getAndSet(true)) {
                throw new IllegalStateException("a bug");
            }
            return Map.of();
        };

        try (HostMonitor monitor = monitor(clusterSpec("ip_driver", "10.0.0.2", ""), drivers)) {
            monitor.scanWithin(Duration.ZERO);

            await().atMost(Duration.ofSeconds(30)).until(() -> !scans.isEmpty());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, READY, none, NO_KERNEL_LEASE",
        "true, STARTING, none, KERNEL_LEASE_UNKNOWN",
        "true, READY, nftables,",
        "false, READY, none,"
    })
    void aKernelLeaseIsMissedWhereItIsConfigured(
            boolean configured, Supervisor.Phase phase, String offered, Kind defect) {
        ClusterSpec spec = catalogWith("\"driver\": \"own\", \"kernel_lease\": " + configured, "10.0.0.2", "\"1\"");
        DriverStatus driver = new DriverStatus(phase, Duration.ZERO, 1, "kernel_lease=" + offered, false, "", true);

        try (HostMonitor monitor = monitor(spec, () -> Map.of("own", driver))) {
            monitor.scanWithin(Duration.ZERO);

            await().until(() -> !scans.isEmpty());
            assertThat(scans.remove().facts().defects())
                    .extracting(Defect::kind)
                    .isEqualTo(Stream.ofNullable(defect).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void settingsWithAnUnknownUserAreUnusable(boolean known) {
        String name = known ? System.getProperty("user.name") : "flip-unknown";
        ClusterSpec spec =
                catalogWith("\"alive\": \"up\", \"down\": \"down\", \"user\": \"" + name + "\"", "10.0.0.2", "\"1\"");

        try (HostMonitor monitor = monitor(spec, Map::of)) {
            monitor.use(spec);

            assertThat(validated).succeedsWithin(Duration.ofSeconds(30));
            assertThat(validated.join().unusable()).isEqualTo(known ? Set.of() : Set.of("ip"));
        }
    }

    private HostMonitor monitor(ClusterSpec clusterSpec, Supplier<Map<String, DriverStatus>> drivers) {
        HostMonitor.Sources sources = new HostMonitor.Sources(drivers, name -> Optional.empty(), () -> false);
        return new HostMonitor(A, () -> OWN, clusterSpec, sources, new HostMonitor.Listener() {
            @Override
            public void scanned(HostMonitor.Scan scan) {
                scans.add(scan);
            }

            @Override
            public void validated(Event.Validated result) {
                validated.complete(result);
            }
        });
    }
}
