package flip.lab.e2e.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RivalHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Clusters that run what {@code flip import} wrote. */
@NeedsNamespaces
class ImportTest {
    private static final String ALONE = "10.8.3.195";
    private static final String PREFERRED = "10.8.99.147";
    private static final List<String> PAIR = List.of("10.8.99.149", "10.8.3.196");
    private static final List<String> HOSTS = List.of("node1", "node2", "arbiter");

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @TempDir
    private Path folder;

    /** Imports a file for two routers and an arbiter, and returns the notes. */
    static String runImport(String program, Path file, Path out) {
        return runImport(program, file, out, "--arbiter", "arbiter=10.90.0.3");
    }

    static String runImport(String program, Path file, Path out, String option, String thirdVote) {
        Command.Result result = Command.attempt(
                "",
                ClusterExtension.TIMEOUT,
                Repository.launcher().toString(),
                "import",
                program,
                file.toString(),
                "node1=10.90.0.1",
                "node2=10.90.0.2",
                option,
                thirdVote,
                "-o",
                out.toString());
        assertThat(out).as(result.output()).exists();
        return result.output();
    }

    private ClusterFile imported(String program, Path file, List<String> addresses) throws IOException {
        Path out = folder.resolve("flip.json");
        runImport(program, file, out);
        ClusterFile written = ClusterFile.of(Files.readString(out)).withScripts(folder.resolve("scripts"));
        return fixture.cluster(HOSTS, addresses, hosts -> written);
    }

    @Test
    @Tag("extras")
    void theDocumentedVippyFileDoesWhatVippyDocuments() throws IOException {
        imported(
                "vippy",
                Repository.root().resolve("lab/src/test/resources/vippy-documented.json"),
                List.of(ALONE, PREFERRED, PAIR.get(0), PAIR.get(1)));
        HOSTS.forEach(
                it -> fixture.host(it).namespace().ip("link", "property", "add", "dev", "eth0", "altname", "e1000g0"));
        Host listed = neighbour("listed", 201, "10.8.3.5");
        Host known = neighbour("known", 202, "10.8.3.100");
        Host stranger = neighbour("stranger", 203, "10.8.3.101");
        fixture.host("node2")
                .namespace()
                .ip("neighbour", "add", "10.8.3.100", "lladdr", RivalHost.hardware(known), "dev", "eth0");
        fixture.agents().startAll();
        Map<String, String> home =
                Map.of(ALONE, "node1", PREFERRED, "node2", PAIR.get(0), "node1", PAIR.get(1), "node1");
        fixture.awaitTable(home);
        fixture.awaitStatus("node1", status -> status.problems().isEmpty());
        await().atMost(ClusterExtension.TIMEOUT)
                .until(() -> knows(known, ALONE, "node1") || knows(listed, ALONE, "node1"));

        long crashed = System.nanoTime();
        fixture.crash("node2");
        fixture.awaitTable(Maps.transformValues(home, it -> "node1"));
        assertThat(Duration.ofNanos(System.nanoTime() - crashed))
                .as("stale, less one interval")
                .isGreaterThan(Duration.ofMillis(4500));
        await().atMost(ClusterExtension.TIMEOUT)
                .until(() -> knows(listed, PREFERRED, "node1") && knows(known, PREFERRED, "node1"));
        assertThat(knows(stranger, PREFERRED, "node1")).isFalse();

        fixture.bootAndStart("node2");
        fixture.awaitTable(home);
        assertThat(Duration.ofNanos(
                        System.nanoTime() - fixture.agents().agent("node2").startedAt()))
                .as("mature")
                .isGreaterThan(Duration.ofSeconds(5));
    }

    @Test
    @Tag("long")
    void theDocumentedVippyFileFailsOverWithItsGatewayAlone() throws IOException {
        Path out = folder.resolve("flip.json");
        Path vippy = Repository.root().resolve("lab/src/test/resources/vippy-documented.json");
        runImport("vippy", vippy, out, "--witness", "gateway=10.90.0.254");
        ClusterFile written = ClusterFile.of(Files.readString(out)).withScripts(folder.resolve("scripts"));
        List<String> nodes = List.of("node1", "node2");
        fixture.cluster(nodes, List.of(ALONE, PREFERRED, PAIR.get(0), PAIR.get(1)), hosts -> written);
        nodes.forEach(
                it -> fixture.host(it).namespace().ip("link", "property", "add", "dev", "eth0", "altname", "e1000g0"));
        fixture.agents().startAll();
        Map<String, String> home =
                Map.of(ALONE, "node1", PREFERRED, "node2", PAIR.get(0), "node1", PAIR.get(1), "node1");

        for (String lost : nodes) {
            fixture.awaitTable(home);
            nodes.forEach(it -> fixture.awaitStatus(it, status -> status.failuresTolerated() == 1));
            fixture.crash(lost);
            fixture.awaitTable(Maps.transformValues(home, it -> lost.equals("node1") ? "node2" : "node1"));
            fixture.bootAndStart(lost);
        }
    }

    /** A host that takes no notice of gratuitous ARP. */
    private Host neighbour(String name, int number, String address) {
        Host host = fixture.lab().hosts().visitor(name, number);
        host.namespace().ip("address", "add", address + "/16", "dev", "eth0");
        host.namespace().run("sh", "-c", "echo 1 > /proc/sys/net/ipv4/conf/eth0/drop_gratuitous_arp");
        return host;
    }

    private boolean knows(Host neighbour, String address, String owner) {
        return neighbour.namespace().ip("neighbour", "show", address).contains(RivalHost.hardware(fixture.host(owner)));
    }

    @Test
    void aSyncGroupOfKeepalivedFollowsItsTrackedScriptAndInterface() throws IOException {
        Path file = Files.writeString(folder.resolve("keepalived.conf"), """
        vrrp_script well {
            script "sh -c 'test ! -e %1$s/$FLIP_SERVER'"
        }
        vrrp_sync_group both {
            group { four six }
            notify_master "sh -c 'echo master >>%1$s/$FLIP_SERVER.log; exit 1'"
            notify_backup "sh -c 'echo backup >>%1$s/$FLIP_SERVER.log'"
            notify_stop "sh -c 'echo stop >>%1$s/$FLIP_SERVER.log'"
            notify_fault "sh -c 'echo fault >>%1$s/$FLIP_SERVER.log'"
        }
        vrrp_instance four {
            state MASTER
            interface eth0
            track_script { well }
            track_interface { eth1 }
            virtual_ipaddress { 192.168.0.1/24 }
        }
        vrrp_instance six {
            interface eth0
            virtual_ipaddress { fd00:90::51/64 }
        }
        """.formatted(folder));
        imported("keepalived", file, List.of(ClusterExtension.FIRST)).json().addProperty("mature", 0);
        fixture.segment().secondNetwork(fixture.lab().hosts().servers());
        fixture.agents().startAll();
        awaitBothOn("node1");

        Path ill = Files.createFile(folder.resolve("node1"));
        awaitBothOn("node2");
        Files.delete(ill);
        awaitBothOn("node1");
        fixture.host("node1").namespace().ip("link", "set", "eth1", "down");
        awaitBothOn("node2");

        assertThat(fixture.ask("node2", "events", "--details")).contains("interface eth1: it has no carrier");
        Daemon agent = fixture.agents().agent("node1");
        agent.signal(Daemon.TERM);
        assertThat(agent.awaitEnd(ClusterExtension.TIMEOUT)).isTrue();
        assertThat(Files.readAllLines(folder.resolve("node1.log")))
                .containsSubsequence("backup", "master", "fault", "backup", "master", "fault")
                .endsWith("stop");
    }

    /** Imports a file for one address on eth0 with this check, whose script gets the text, and starts the agents. */
    private void startWithCheck(String address, String script, String settings) throws IOException {
        Path check = Files.writeString(folder.resolve("check"), script);
        Path file = Files.writeString(folder.resolve("keepalived.conf"), """
        vrrp_script service {
            script "/bin/sh %s"
            user root
            %s
        }
        vrrp_instance web {
            @node1 priority 110
            @node2 priority 100
            interface eth0
            track_script { service }
            virtual_ipaddress { %s/24 }
        }
        """.formatted(check, settings, address));
        imported("keepalived", file, List.of(address)).json().addProperty("mature", 0);
        fixture.agents().startAll();
        fixture.awaitTable(Map.of(address, "node1"));
    }

    @Test
    @Tag("extras")
    void aCheckThatLooksForTheAddressAsKeepalivedShowedItNoticesADeadService() throws IOException {
        String address = Hosts.NET + 50; // The servers have their own addresses in this subnet.
        startWithCheck(address, """
            ip address show eth0 | grep -q '%s/24 .*secondary' || exit 0
            test ! -e %s/$FLIP_SERVER.dead
            """.formatted(address, folder), "");

        Files.createFile(folder.resolve("node1.dead"));

        fixture.awaitLogLine(Pattern.compile("node1 fails its health check"), "node2");
        fixture.awaitTable(Map.of(address, "node2"));
    }

    private void awaitBothOn(String host) {
        fixture.awaitTable(Map.of(ClusterExtension.FIRST, host));
        fixture.awaitStatus(
                host, status -> status.here("both", "fd00:90::51/64").equals("alive"));
    }
}
