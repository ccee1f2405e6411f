package flip.lab.e2e.install;

import static flip.lab.e2e.fixture.AnsibleProject.changes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.AnsibleProject;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.Packages;
import flip.lab.e2e.fixture.RunsAlone;
import flip.lab.e2e.fixture.SystemdHost;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a play succeeds only if the pair can fail over and send its alerts. The gateway is the witness. */
@NeedsNamespaces
@Tag("long")
@RunsAlone("Ansible and its hosts take all cores.")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class AnsiblePairTest {
    private static final String ADDRESS = "192.168.0.50";
    private static final String FILE = "templates/flip.json";
    private static final String VARIABLES = "group_vars/flip/vars.yml";
    private static final String SECRET = "-pSECRET";

    private final Laboratory lab = Laboratory.open(List.of("web1", "web2"), List.of(ADDRESS), Duration.ofMillis(100));

    /** Also the gateway and the mail server. */
    private final Host client = lab.hosts().client();

    private final String gateway = "\"gateway\": \"%s\"".formatted(client.ip());
    private final AnsibleProject project = new AnsibleProject();
    private final SystemdHost web1 = AnsibleProject.bootFreshHost(lab.host("web1"));
    private final SystemdHost web2 = AnsibleProject.bootFreshHost(lab.host("web2"));
    private final Daemon mailServer = AnsibleProject.startMailServer(client, Repository.newScratch("mail"));

    AnsiblePairTest() throws IOException {}

    @BeforeEach
    void writeTheProject() throws IOException {
        project.setHosts(new TreeMap<>(Map.of("web1", web1, "web2", web2)));
        project.replace("site.yml", "    - role: haproxy\n", "");
        project.write(VARIABLES, "flip_package_file: " + Packages.deb() + "\n");
        project.write("is_fine", "#!/bin/sh\n[ ! -e /run/broken ]\n");
        project.append(VARIABLES, "flip_scripts: [is_fine]");
        project.replace(FILE, "10.0.0.50", ADDRESS);
        project.replace(FILE, "10.0.0.", Hosts.NET);
        project.replace(FILE, "mail.example.com", client.ip() + ":25");
        project.replace(FILE, "\"program\": \"witness_ssh\"", gateway + ", \"accept_two_owners\": true");
        project.replace(FILE, "\"http\": \"http://127.0.0.1:8404/health\"", "\"command\": \"is_fine " + SECRET + "\"");
    }

    @AfterEach
    void shutDown() throws IOException, InterruptedException {
        try (lab) {
            web1.shutDown();
            web2.shutDown();
        }
    }

    @Test
    void aWrongInterfaceIsNamedBeforeAnAgentStarts() throws IOException {
        project.replace(FILE, "eth0", "eth9");

        assertThat(project.failingPlay()).contains("interface eth9: system ip needs it");

        assertThat(web1.run("systemctl is-active flip || true")).isEqualTo("inactive");
    }

    @Test
    void aWrongGatewayOrMailServerFailsEachPlayUntilItIsCorrected() throws IOException {
        String wrongGateway = "\"gateway\": \"%s99\"".formatted(Hosts.NET);
        project.replace(FILE, gateway, wrongGateway);
        project.replace(FILE, ":25 ", ":26 ");
        assertThat(project.failingPlay()).contains("99 does not answer ARP", "alert: alert_mail");

        project.replace(FILE, wrongGateway, gateway);
        assertThat(project.failingPlay()).contains("alert: alert_mail").doesNotContain("does not answer ARP");

        project.replace(FILE, ":26 ", ":25 ");
        project.play();
        assertThat(testAlerts()).isEqualTo(2);

        assertThat(changes(project.play())).isZero();
        assertThat(testAlerts()).isEqualTo(2);

        project.append(VARIABLES, "flip_files: {alert_mail.conf: ssl-reqd}");
        assertThat(project.failingPlay()).contains("alert: alert_mail");
    }

    @Test
    void aStandbyThatCannotTakeOverFailsThePlayUnlessThatIsOnPurpose() throws IOException {
        project.play();
        web2.run("touch /run/broken");
        web1.awaitSuccess("flip status | grep 'web2 fails'");

        assertThat(project.failingPlay()).contains("Nothing can fail over", "web2 fails");

        web1.run("flip drain web2");
        project.play();
        web1.run("flip undrain web2; flip pause");
        project.play();
    }

    @Test
    void anUpgradeMovesTheAddressOnceAndLogsNoSecret() throws IOException {
        project.append(VARIABLES, "flip_after: haproxy.service");
        project.play();
        web1.run("flip failback; flip wait --owner %s web1".formatted(ADDRESS));
        project.replace(
                VARIABLES,
                Packages.deb().toString(),
                Packages.deb(Packages.NEXT_VERSION).toString());
        long start = System.nanoTime();

        String output = project.play("-vvv");

        assertAll(
                () -> assertThat(lab.timeline().holders(ADDRESS))
                        .as(lab.timeline().describe(start))
                        .containsExactly("web2"),
                () -> assertThat(output.lines()).noneMatch(it -> it.contains(SECRET)),
                () -> assertThat(web1.run("journalctl -o cat").lines())
                        .anyMatch(it -> it.contains("Invoked with"))
                        .noneMatch(it -> it.contains(SECRET)),
                () -> assertThat(web1.run("systemctl show --value --property=After flip"))
                        .contains("haproxy.service"));
    }

    private long testAlerts() {
        return mailServer.lines().stream()
                .filter(it -> it.matches("Subject: .*: a test"))
                .count();
    }
}
