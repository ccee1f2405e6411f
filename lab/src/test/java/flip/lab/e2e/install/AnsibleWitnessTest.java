package flip.lab.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.AnsibleProject;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.Packages;
import flip.lab.e2e.fixture.RunsAlone;
import flip.lab.e2e.fixture.SystemdHost;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that the role gives a server nothing on the host of the witness but the right to store claims. The plays run
 * only the part of the role that comes before the agent's start.
 */
@NeedsNamespaces
@Tag("long")
@RunsAlone("Ansible and its hosts take all cores.")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class AnsibleWitnessTest {
    private static final String VARIABLES = "group_vars/flip/vars.yml";
    private static final String KEYS = "~flip-witness/.ssh/authorized_keys";
    private static final String FORCED_COMMAND = "restrict,command=\"cd flip-witness && sh witness_claim.sh\" ";

    private final Laboratory lab =
            Laboratory.open(List.of("web1", "nas"), List.of("192.168.0.50"), Duration.ofMillis(100));
    private final AnsibleProject project = new AnsibleProject();
    private final SystemdHost web1 = AnsibleProject.bootFreshHost(lab.host("web1"));
    private final SystemdHost nas = AnsibleProject.bootFreshHost(lab.host("nas"));

    AnsibleWitnessTest() throws IOException {}

    @BeforeEach
    void prepareTheHosts() throws IOException {
        AnsibleProject.startSshd(nas);
        web1.run("apt-get install -y " + Packages.deb());
        project.setHosts(Map.of("web1", web1, "nas", nas));
        project.write(VARIABLES, "flip_witness_host: nas\n");
        project.append(VARIABLES, "flip_witness_address: " + lab.host("nas").ip());
        project.write("site.yml", """
                - hosts: flip
                  gather_facts: false
                  tasks:
                    - import_role: {name: flip, tasks_from: prepare}
                """);
    }

    @AfterEach
    void shutDown() throws IOException, InterruptedException {
        try (lab) {
            web1.shutDown();
            nas.shutDown();
        }
    }

    @Test
    void theWitnessGetsTheScriptOfTheRoleAndOneLineForEachServer() throws IOException {
        web1.run("echo '# changed on web1' >>/usr/share/flip/scripts/lib/witness_claim.sh");
        nas.run("useradd -m -p '*' flip-witness; su flip-witness -c 'mkdir ~/.ssh; printf \"# ours\" >%s'"
                .formatted(KEYS));

        project.play();
        web1.run("rm /etc/flip/witness_*; ssh-keygen -q -t ed25519 -N '' -C 'a comment' -f /etc/flip/witness_key");
        project.play();

        assertThat(nas.run("cat ~flip-witness/flip-witness/witness_claim.sh") + "\n")
                .isEqualTo(Files.readString(Repository.root().resolve("scripts/lib/witness_claim.sh")));
        assertThat(nas.run("cat " + KEYS).lines())
                .containsExactly(
                        "# ours",
                        FORCED_COMMAND + web1.run("cut -d ' ' -f 1,2 /etc/flip/witness_key.pub")
                                + " (flip on web1 of 10.0.0.1 10.0.0.2)");
    }

    @Test
    void anythingButOnePublicKeyIsRefused() throws IOException {
        web1.write("/usr/bin/ssh-keygen", "#!/bin/sh\ncat /run/answer");
        String key = nas.run("cut -d ' ' -f 1,2 /etc/ssh/ssh_host_ed25519_key.pub");
        web1.run("touch /etc/flip/witness_key");

        for (String answer : List.of(key + "\n" + key, "no-pty " + key)) {
            web1.write("/run/answer", answer);

            assertThat(project.failingPlay()).contains("web1 has not answered with one public key");
            assertThat(nas.run("ls -A /home")).doesNotContain("flip-witness");
        }
    }

    @Test
    void rootDoesNotFollowALinkInTheHomeOfTheAccount() throws IOException {
        nas.run("mkdir -m 755 /run/of-root; useradd -m -p '*' flip-witness");
        nas.run("su flip-witness -c 'ln -s /run/of-root ~/flip-witness'");

        String output = project.run("ansible-playbook", "site.yml").output();

        assertThat(nas.run("stat -c '%U %a' /run/of-root; ls -A /run/of-root")).isEqualTo("root 755");
        assertThat(output).containsPattern("Permission\\s+denied");
    }

    /** Any answer of a server can contain facts, and by default Ansible ranks those above the inventory. */
    @Test
    void aFactOfAServerDoesNotChooseTheAccount() throws IOException {
        nas.run("useradd -m -p '*' ann");
        project.replace("ansible.cfg", "inject_facts_as_vars = false\n", "");
        project.replace(
                "ansible.cfg", "[defaults]", "[defaults]\nfact_caching = jsonfile\nfact_caching_connection = facts");
        project.run("ansible", "web1", "-m", "set_fact", "-a", "flip_witness_user=ann cacheable=true");

        String output = project.run("ansible-playbook", "site.yml").output();

        assertThat(nas.run("ls -A ~ann")).doesNotContain(".ssh");
        assertThat(output).contains("flip_witness_user");
    }
}
