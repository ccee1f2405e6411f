package flip.agent.address;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.driver.DriverRegistry;
import flip.agent.driver.DriverStatus;
import flip.agent.driver.Supervisor;
import flip.agent.script.ScriptFolders;
import flip.membership.protocol.ServerId;
import flip.systems.Event;
import flip.systems.catalog.Catalog;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Interfaces that this host lacks. */
class HostLookTest {
    private static final ServerId A = new ServerId("a");
    private static final InetAddress OWN = InetAddresses.forString("10.0.0.1");

    @TempDir private Path folder;

    private Map<String, Event.Checked> lacking(String tool, String ipOfB) {
        return HostLook.scanOnce(catalog(tool, ipOfB, "\"10.0.0.7\", \"10.0.0.8\""), A, OWN)
                .lacking();
    }

    private Catalog catalog(String tool, String ipOfB, String data) {
        return catalogWith("\"driver\": \"" + tool + "\"", ipOfB, data);
    }

    private Catalog catalogWith(String toolKeys, String ipOfB, String data) {
        String text =
                """
                {"id": "a", "key": "a key of sixteen or more",
                 "servers": {
                  "a": {"ip": "10.0.0.1", "port": 1, "systems": ["ip"]},
                  "b": {"ip": "%s", "port": 2, "systems": ["ip"]},
                  "c": {"ip": "10.0.0.3", "port": 1}},
                 "cluster": {"system": {"ip": {
                  %s, "config": {"interface": "nosuch0"},
                  "data": [%s]}}}}
                """
                        .formatted(ipOfB, toolKeys, data);
        ReadResult readResult =
                ConfigurationFile.read(
                        text, folder.resolve("flip.json"), new LocalIdSource.Named("a"), false);
        return ((ReadResult.Accepted) readResult).settings().catalog();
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
                Map.of(
                        "own",
                        new DriverStatus(
                                Supervisor.Phase.GONE, Duration.ZERO, 0, "", false, "no hello"));
        Catalog withDriver = catalog("own", "10.0.0.2", "");
        Catalog withScripts = catalogWith("\"alive\": \"own\", \"down\": \"own\"", "10.0.0.2", "");

        assertThat(HostLook.missingDrivers(withDriver, A, failed)).containsOnlyKeys("ip");
        assertThat(HostLook.missingDrivers(withScripts, A, failed)).isEmpty();
    }

    /** Each would take the addresses of the other one for misplaced. */
    @Test
    void serversThatShareAHostAreLeftAlone() {
        assertThat(lacking("ip_driver", "10.0.0.1")).isEmpty();
    }

    /** A later catalog may have addresses. */
    @Test
    void aHostWithoutAddressesGoesOnLooking() {
        Catalog catalog = catalog("ip_driver", "10.0.0.2", "");
        CompletableFuture<HostLook.Found> found = new CompletableFuture<>();

        try (HostLook look = monitor(catalog, found)) {
            look.start(() -> false);
            assertThat(found).succeedsWithin(Duration.ofSeconds(10));
            assertThat(look.problems()).isEmpty();
        }
    }

    /** The regular looks have not begun, so only the new catalog can cause one. */
    @Test
    void aNewCatalogDoesNotWaitForTheNextRegularLook() {
        CompletableFuture<HostLook.Found> found = new CompletableFuture<>();

        try (HostLook look = monitor(catalog("ip_driver", "10.0.0.2", ""), found)) {
            look.use(catalog("ip_driver", "10.0.0.2", "\"10.0.0.7\""));

            assertThat(found).succeedsWithin(Duration.ofSeconds(30));
            assertThat(found.join().lacking()).containsOnlyKeys("ip");
        }
    }

    private HostLook monitor(Catalog catalog, CompletableFuture<HostLook.Found> found) {
        DriverRegistry drivers = new DriverRegistry(new ScriptFolders(List.of()), folder);
        return new HostLook(
                A,
                OWN,
                catalog,
                HostLook.scanOnce(catalog, A, OWN),
                drivers,
                tool -> Optional.empty(),
                found::complete);
    }
}
