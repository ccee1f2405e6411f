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
import flip.membership.protocol.Fitness;
import flip.membership.protocol.ServerId;
import flip.systems.Event;
import flip.systems.catalog.ClusterSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Interfaces that this host lacks. */
class HostMonitorTest {
    private static final ServerId A = new ServerId("a");
    private static final InetAddress OWN = InetAddresses.forString("10.0.0.1");

    @TempDir
    private Path folder;

    private Map<String, Event.Checked> lacking(String resourceAgent, String ipOfB) {
        return HostMonitor.scanOnce(clusterSpec(resourceAgent, ipOfB, "\"10.0.0.7\", \"10.0.0.8\""), A, OWN)
                .lacking();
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

        assertThat(HostMonitor.missingDrivers(withDriver, A, failed)).containsOnlyKeys("ip");
        assertThat(HostMonitor.missingDrivers(withScripts, A, failed)).isEmpty();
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

            assertThat(HostMonitor.missingDrivers(spec, A, Map.of("own", first)))
                    .isEmpty();
            assertThat(HostMonitor.missingDrivers(spec, A, Map.of("own", second)))
                    .containsOnlyKeys("ip");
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
    void aHostWithoutAddressesGoesOnLooking() {
        ClusterSpec clusterSpec = clusterSpec("ip_driver", "10.0.0.2", "");
        CompletableFuture<HostMonitor.Findings> found = new CompletableFuture<>();

        try (HostMonitor look = monitor(clusterSpec, found)) {
            look.start(() -> false);
            assertThat(found).succeedsWithin(Duration.ofSeconds(10));
            assertThat(look.problems()).isEmpty();
        }
    }

    /** The regular looks have not begun, so only the new cluster spec can cause one. */
    @Test
    void aNewCatalogDoesNotWaitForTheNextRegularLook() {
        CompletableFuture<HostMonitor.Findings> found = new CompletableFuture<>();

        try (HostMonitor look = monitor(clusterSpec("ip_driver", "10.0.0.2", ""), found)) {
            look.use(clusterSpec("ip_driver", "10.0.0.2", "\"10.0.0.7\""));

            assertThat(found).succeedsWithin(Duration.ofSeconds(30));
            assertThat(found.join().lacking()).containsOnlyKeys("ip");
        }
    }

    private HostMonitor monitor(ClusterSpec clusterSpec, CompletableFuture<HostMonitor.Findings> found) {
        DriverRegistry drivers = new DriverRegistry(new ScriptResolver(List.of()), folder);
        return new HostMonitor(
                A,
                OWN,
                clusterSpec,
                HostMonitor.scanOnce(clusterSpec, A, OWN),
                drivers,
                resourceAgent -> Optional.empty(),
                found::complete);
    }

    @Test
    void aHostWithoutKernelLeasesIsAvoidedWhereTheyAreConfigured() throws IOException {
        Path script = Files.writeString(
                folder.resolve("own"),
                "#!/bin/sh\necho hello 1 kernel_lease=none\nwhile read -r id rest; do echo $id ok 1; done\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        ClusterSpec leased = catalogWith("\"driver\": \"own\", \"kernel_lease\": true", "10.0.0.2", "\"1\"");
        List<List<Fitness>> found = new CopyOnWriteArrayList<>();

        try (DriverRegistry drivers = new DriverRegistry(new ScriptResolver(List.of(folder)), folder);
                HostMonitor monitor = new HostMonitor(
                        A,
                        OWN,
                        leased,
                        HostMonitor.scanOnce(leased, A, OWN),
                        drivers,
                        name -> Optional.empty(),
                        it -> found.add(it.lacking().values().stream()
                                .map(Event.Checked::fitness)
                                .toList()))) {
            drivers.use(Set.of("own"), Duration.ofMinutes(1));
            await().until(() -> drivers.reports().values().stream().anyMatch(DriverStatus::isReady));
            monitor.start(() -> false);
            await().until(() -> found.contains(List.of(Fitness.AVOIDED)));
            assertThat(found.get(0)).containsExactly(Fitness.FALLING);

            monitor.use(clusterSpec("own", "10.0.0.2", "\"1\""));
            await().until(() -> found.contains(List.<Fitness>of()));
        }
    }

    @Test
    void settingsWithAnUnknownUserAreUnusable() {
        String scripts = "\"alive\": \"up\", \"down\": \"down\"";

        assertThat(validate(scripts).unusable()).isEmpty();
        assertThat(validate(scripts + ", \"user\": \"flip-unknown\"").unusable())
                .containsExactly("ip");
    }

    private Event.Validated validate(String toolKeys) {
        ClusterSpec spec = catalogWith(toolKeys, "10.0.0.2", "\"1\"");
        CompletableFuture<Event> event = new CompletableFuture<>();
        try (HostMonitor monitor = monitor(spec, new CompletableFuture<>())) {
            monitor.setValidationListener(event::complete);
            monitor.use(spec);
            assertThat(event).succeedsWithin(Duration.ofSeconds(30));
            return (Event.Validated) event.join();
        }
    }
}
