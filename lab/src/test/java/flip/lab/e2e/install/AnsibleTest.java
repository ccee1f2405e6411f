package flip.lab.e2e.install;

import static flip.lab.e2e.fixture.AnsibleProject.changes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Command;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.fixture.AnsibleProject;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.ClusterKeys;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.Packages;
import flip.lab.e2e.fixture.RunsAlone;
import flip.lab.e2e.fixture.SystemdHost;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests how the role copes with mistakes, on a cluster with an arbiter. {@link YearTest} has the example's pair. It
 * runs the real Ansible against hosts under systemd. An installation takes a minute, so each test takes one cluster
 * through several plays.
 */
@NeedsNamespaces
@Tag("long")
@RunsAlone("Ansible and its hosts take all cores.")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class AnsibleTest {
    private static final String ADDRESS = "192.168.0.50";
    private static final String ADDED_ADDRESS = "192.168.0.51";
    private static final String FILE = "templates/flip.json";
    private static final String VARIABLES = "group_vars/flip/vars.yml";

    private static final String WITH_ARBITER = """
            {
              "key_file": "/etc/flip/key",
              "servers": {
                "web1": {"ip": "10.0.0.1", "port": 2200, "systems": ["ip"]},
                "web2": {"ip": "10.0.0.2", "port": 2200, "systems": ["ip"]},
                "arbiter": {"ip": "10.0.0.3", "port": 2200}
              },
              "cluster": {
                "system": {
                  "ip": {
                    "data": ["10.0.0.50"],
                    "config": {"interface": "eth0"},
                    "driver": "ip_driver"
                  }
                }
              }
            }
            """;

    /** Lists the files of a host, without those that apt, dpkg and systemd keep for themselves. */
    private static final String LIST_FILES =
            "find /etc /usr /var /run /tmp | grep -Ev '^(/var/(cache/(apt|debconf|man)|lib/(apt|dpkg)|log)|/run/systemd|/tmp/ansible)(/|$)|^/var/lib/systemd$' | sort -S 200M";

    private final Laboratory lab =
            Laboratory.open(List.of("web1", "web2", "arbiter", "web3"), List.of(ADDRESS), Duration.ofMillis(10));
    private final Map<String, SystemdHost> servers = new LinkedHashMap<>();
    private final AnsibleProject project = new AnsibleProject();

    AnsibleTest() throws IOException {}

    @BeforeEach
    void bootThreeHosts() throws IOException {
        for (String name : List.of("web1", "web2", "arbiter")) {
            boot(name);
        }
        project.replace("site.yml", "    - role: haproxy\n", "");
        project.write(FILE, WITH_ARBITER);
        project.replace(FILE, "10.0.0.50", ADDRESS);
        project.replace(FILE, "10.0.0.", Hosts.NET);
        project.write(VARIABLES, "flip_package_file: " + Packages.deb() + "\n");
    }

    @AfterEach
    void shutDown() throws IOException, InterruptedException {
        try (lab) {
            for (SystemdHost server : servers.values()) {
                server.shutDown();
            }
        }
    }

    @Test
    void theRoleInstallsUpgradesAndLeavesNothing() throws IOException {
        onAll("echo 'deb file:/a/mirror/that/is/down ./' >/etc/apt/sources.list");
        onAll(LIST_FILES + " >/dev/files-before");

        assertThat(changes(project.play("--check"))).isPositive();
        assertFilesAsBefore();
        project.play();
        server("web1").run("flip status; systemctl is-enabled flip");
        awaitAnswerFrom("web1");
        assertThat(changes(project.play())).isZero();

        project.replace(
                VARIABLES,
                Packages.deb().toString(),
                Packages.deb(Packages.NEXT_VERSION).toString());
        anUpgradeWaitsForADrainedServer();
        anUpgradeTakesOneServerAtATime();
        aHungAgentIsRestarted();

        Command.Result purge = project.run("ansible", "flip", "-m", "apt", "-a", "name=flip state=absent purge=true");
        assertThat(purge.exitCode()).as(purge.output()).isZero();
        onAll("test -s /etc/flip/key; rm -rf /etc/flip /etc/systemd/system/flip.service.d");
        assertFilesAsBefore();
        assertThat(onAll("nft list tables; getent group flip-elect || true; ps -o args= -C java || true"))
                .containsOnly("");
        assertThat(lab.timeline().holders(ADDRESS)).isEmpty();
    }

    @Test
    void aFileComesIntoForceOrChangesNothing() throws IOException {
        project.play();
        awaitAnswerFrom("web1");
        long start = System.nanoTime();
        List<String> agents = agents();

        assertRefused("\"eth0\"},", "\"eth0\"}", "/dev/stdin:13");
        assertRefused("\"eth0\"", "\"eth9\"", "uses the interface eth9");
        // The server that applies the file has nothing against it.
        server("web1").run("ip link add eth8 up type veth peer name eth7; ip link set eth7 up");
        assertRefused("\"eth0\"", "\"eth8\"", "interface eth8");
        assertRefused(
                "\"driver\"", "\"health\": [{\"interface\": \"eth8\"}], \"driver\"", "this host has no interface eth8");
        assertThat(project.failingPlay("-e", "flip_key=" + ClusterKeys.newKey()))
                .contains("flip_key is not a key of this cluster");
        thePreviousFileRollsBack();
        aLiveAddressIsRemovedOnlyByForce();

        assertThat(agents()).isEqualTo(agents);
        assertThat(lab.timeline().since(start)).noneMatch(it -> it.address().equals(ADDRESS));
    }

    @Test
    void serversAreRestartedAndAddedByTheFile() throws IOException {
        project.replace("site.yml", "  roles:", "  serial: 1\n  roles:");
        project.play();
        awaitAnswerFrom("web1");
        project.replace("site.yml", "  serial: 1\n", "");

        aSettingOfOneServerRestartsEachInTurn();
        aFailedRestartStopsTheRoll();

        project.replace(FILE, "2\", \"port\": 2200", "2\", \"port\": 2201");
        assertThat(project.play()).doesNotContain("Restart web");
        server("web2").run("flip wait --healthy; ss -Hltn | grep :2201");

        boot("web3");
        project.replace(
                FILE,
                "\"arbiter\":",
                "\"web3\": {\"ip\": \"%s\", \"port\": 2200, \"systems\": [\"ip\"]},\n\"arbiter\":"
                        .formatted(lab.host("web3").ip()));
        project.play();
        server("web3").run("flip wait --ready --timeout 0s; flip move " + ADDRESS + " web3");
        awaitAnswerFrom("web3");
    }

    @Test
    void withLingerEachServerIsDrainedBeforeItsRestartAndUndrainedAlsoAfterAFailure() throws IOException {
        project.replace(FILE, "\"driver\"", "\"linger\": \"20 s\", \"driver\"");
        project.play();
        awaitAnswerFrom("web1");
        String log = "journalctl --unit=flip --output=cat; cat /run/flip.log || true";

        String output = project.play("-e", "flip_restart=true");

        assertOneAtATime(output);
        assertThat(server("web1").run(log))
                .containsSubsequence("web1 is drained", "finishes the open connections", "the agent starts")
                .contains("web2 is drained")
                .doesNotContain("arbiter is drained");
        assertThat(onAll("flip status")).noneMatch(it -> it.contains("drained"));

        project.replace(FILE, "\"servers\"", "\"data_dir\": \"/proc/flip\", \"servers\"");
        assertThat(project.failingPlay()).contains("cannot create data_dir /proc/flip");
        assertThat(server("web2").run("flip wait --healthy; flip status")).doesNotContain("drained");
    }

    @Test
    void aServerThatFailsDuringADrainStopsThePlayAndTheDrainEnds() throws IOException {
        project.replace(FILE, "\"driver\"", "\"linger\": \"20 s\", \"driver\"");
        project.play();
        String agent = agents().get(0);

        assertThat(restartWhileFailing("arbiter")).contains("Check that the quorum can still spare web1");
        assertThat(agents().get(0)).isEqualTo(agent);
        assertThat(server("web1").run("flip status || true")).doesNotContain("drained");
        server("arbiter").run("systemctl start flip; flip wait --healthy");

        assertThat(restartWhileFailing("web2")).contains("has lost its new owner");
        awaitAnswerFrom("web1");
    }

    /** Runs a play that restarts the agents, and stops one of them while web1 finishes a connection. */
    private String restartWhileFailing(String name) throws IOException {
        awaitAnswerFrom("web1");
        server("web1").run("systemctl is-active -q listener || systemd-run -u listener python3 -m http.server 9000");
        server("web1").awaitSuccess("ss -ltn | grep -q :9000");
        server("arbiter").run("systemd-run bash -c 'exec 3<>/dev/tcp/%s/9000; read -r -u 3'".formatted(ADDRESS));
        server("web1").awaitSuccess("ss -tn state established 'sport = :9000' | grep " + ADDRESS);
        CompletableFuture<Void> failure = CompletableFuture.runAsync(
                () -> {
                    await().atMost(Duration.ofMinutes(3))
                            .until(() ->
                                    server("web1").run("flip status || true").contains("finishing 1 connection"));
                    awaitAnswerFrom("web2");
                    server(name).run("systemctl stop flip");
                },
                task -> new Thread(task, "lab-failure").start());
        String output = project.failingPlay("-e", "flip_restart=true");
        failure.join();
        return output;
    }

    private void anUpgradeWaitsForADrainedServer() throws IOException {
        List<String> agents = agents();
        server("web2").run("flip drain web2");

        assertThat(project.failingPlay()).contains("web2 is drained").doesNotContain("spare web1");
        assertThat(project.failingPlay("--limit", "web1")).contains("cannot spare web1", "web2 is drained");

        assertThat(agents()).isEqualTo(agents);
        assertThat(onAll("flip --version")).noneMatch(it -> it.contains(Packages.NEXT_VERSION));
        server("web2").run("flip undrain web2");
    }

    private void anUpgradeTakesOneServerAtATime() throws IOException {
        assertOneAtATime(project.play());

        assertThat(onAll("flip status --json")).allMatch(it -> it.contains(Packages.NEXT_VERSION));
    }

    private void aHungAgentIsRestarted() {
        SystemdHost web1 = server("web1");
        awaitAnswerFrom("web1");

        web1.run("systemctl kill --kill-who=main --signal=STOP flip");

        awaitAnswerFrom("web2");
        web1.awaitSuccess("[ $(systemctl show --value --property=NRestarts flip) = 1 ]");
        awaitAnswerFrom("web1");
    }

    /** Deploys an edit that must fail for that reason, and takes the edit back. */
    private void assertRefused(String old, String replacement, String reason) throws IOException {
        String good = project.read(FILE);
        String state = "flip config --diff; cat /etc/flip/flip.json; ls -A /etc/flip";
        List<String> before = onAll(state);
        project.replace(FILE, old, replacement);

        assertThat(project.failingPlay()).contains(reason);

        assertThat(onAll(state)).isEqualTo(before);
        server("web1").run("flip wait --healthy");
        project.write(FILE, good);
    }

    private void thePreviousFileRollsBack() throws IOException {
        String previous = project.read(FILE);
        project.write("is_fine", "#!/bin/sh\n: >/run/flip/checked\n");
        project.append(VARIABLES, "flip_scripts: [is_fine]");
        project.replace(FILE, "\"driver\"", "\"health\": [{\"command\": \"is_fine\"}], \"driver\"");

        assertThat(project.play("--check")).contains("+ cluster.system.ip.health[0].command");
        assertThat(onAll("flip config; cat /etc/flip/flip.json")).noneMatch(it -> it.contains("is_fine"));
        project.play();
        server("web2").awaitSuccess("ls /run/flip/checked");

        project.write(FILE, previous);
        assertThat(project.failingPlay()).contains("removes the health check", "may be outdated");
        project.play("-e", "flip_force=true");
        assertThat(onAll("flip config --diff; flip config")).noneMatch(it -> it.contains("is_fine"));
    }

    private void aLiveAddressIsRemovedOnlyByForce() throws IOException {
        server("web2").run("flip data add " + ADDED_ADDRESS);

        assertThat(project.failingPlay()).contains("removes " + ADDED_ADDRESS);
        onAll("flip config --save");
        assertThat(project.failingPlay()).contains("removes " + ADDED_ADDRESS);
        assertThat(lab.timeline().holders(ADDED_ADDRESS)).hasSize(1);

        project.play("-e", "flip_force=true");
        assertThat(lab.timeline().holders(ADDED_ADDRESS)).isEmpty();
    }

    private void aSettingOfOneServerRestartsEachInTurn() throws IOException {
        List<String> agents = agents();
        project.replace(FILE, "\"servers\"", "\"log_level\": \"warning\", \"servers\"");

        assertOneAtATime(project.play());

        assertThat(agents()).doesNotContainAnyElementsOf(agents);
    }

    private void aFailedRestartStopsTheRoll() throws IOException {
        List<String> agents = agents();

        String good = project.read(FILE);
        long start = System.nanoTime();
        project.replace(FILE, ADDRESS, ADDRESS + "\", \"" + ADDED_ADDRESS);
        assertRefused(
                "\"servers\"",
                "\"data_dir\": \"/proc/flip\", \"ping_timeout\": \"3 s\", \"servers\"",
                "cannot create data_dir /proc/flip");
        project.write(FILE, good);
        assertThat(lab.timeline().since(start)).anyMatch(it -> it.address().equals(ADDED_ADDRESS));
        assertThat(lab.timeline().holders(ADDED_ADDRESS)).isEmpty();

        assertThat(agents()).startsWith(agents.get(0)).endsWith(agents.get(2));
        assertThat(onAll("journalctl --output=cat")).noneMatch(it -> it.contains("\"ip_driver\""));
    }

    /** The owner, web1, comes last. */
    private static void assertOneAtATime(String output) {
        assertThat(output)
                .containsSubsequence(
                        "spare web2",
                        "web2 can take data again",
                        "spare arbiter",
                        "arbiter can take data again",
                        "spare web1",
                        "web1 can take data again");
    }

    private void boot(String name) throws IOException {
        servers.put(name, AnsibleProject.bootFreshHost(lab.host(name)));
        project.setHosts(servers);
    }

    private SystemdHost server(String name) {
        return Objects.requireNonNull(servers.get(name), name);
    }

    private List<String> onAll(String commands) {
        return servers.values().stream().map(it -> it.run(commands)).toList();
    }

    /** An id for each agent, which changes at a restart. */
    private List<String> agents() {
        return onAll("systemctl show --value --property=InvocationID flip");
    }

    private void assertFilesAsBefore() {
        onAll(LIST_FILES + " | diff /dev/files-before -");
    }

    private void awaitAnswerFrom(String name) {
        assertThat(lab.answers().awaitFrom(ADDRESS, name, System.nanoTime(), ClusterExtension.TIMEOUT))
                .as("an answer from %s", name)
                .isPresent();
    }
}
