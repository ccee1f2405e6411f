package flip.lab.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.Command;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.SystemdHost;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A correct host with flip's package and the kernel's default settings gets no warning from {@code flip doctor}. */
@Tag("long")
@NeedsNamespaces
class FreshHostTest {
    private static final String PAIR = "web1=10.0.0.1 web2=10.0.0.2 ";
    private static final String INIT = "flip init --address 10.0.0.50 --interface eth0 " + PAIR;

    @RegisterExtension
    private final SystemdHost web1 = new SystemdHost();

    @RegisterExtension
    private final SystemdHost web2 = new SystemdHost();

    /** The switch, and also the gateway, the store or the arbiter. */
    @RegisterExtension
    private final SystemdHost third = new SystemdHost();

    @BeforeEach
    void connect() {
        third.run("ip link add br0 up type bridge");
        List<SystemdHost> hosts = List.of(web1, web2, third);
        for (int port = 1; port <= hosts.size(); port++) {
            SystemdHost host = hosts.get(port - 1);
            String cable = "ip link add eth0 netns %d type veth peer name port%d netns %d";
            Command.run(cable.formatted(host.pid(), port, third.pid()).split(" ", -1));
            third.run("ip link set port%d up master br0".formatted(port));
            host.run("hostname web%1$d; ip link set eth0 up; ip address add 10.0.0.%1$d/24 dev eth0".formatted(port));
            host.write("/etc/default/flip", "FLIP_ARCHIVE=no\nJAVA_HOME=" + System.getProperty("java.home"));
        }
    }

    @Test
    void threeServersGetNoWarning() {
        web1.run(INIT + "web3=10.0.0.3");

        assertNoWarningBeforeAndAfterTheStart(web1, web2, third);
    }

    @Test
    void aPairWithAStoreGetsNoWarning() {
        web1.run(INIT + "--witness ssh --profile vm");
        // Another HOME, because bash would read this machine's /root/.bashrc for each request, which may be slow.
        third.run("""
                cd /run; mkdir sshd claims
                ssh-keygen -q -t ed25519 -N '' -f host_key
                ssh-keygen -q -t ed25519 -N '' -f login_key
                claim='cd /run/claims && /usr/lib/flip/scripts/lib/witness_claim.sh'
                echo "restrict,command=\\"$claim\\" $(cat login_key.pub)" >authorized_keys
                /usr/sbin/sshd -f /dev/null -h /run/host_key -o AuthorizedKeysFile=/run/authorized_keys -o UsePAM=yes \\
                    -o SetEnv=HOME=/run
                """);
        for (SystemdHost host : List.of(web1, web2)) {
            host.write("/etc/flip/witness_key", third.run("cat /run/login_key"));
            host.write("/etc/flip/witness_known_hosts", "10.0.0.3 " + third.run("cat /run/host_key.pub"));
            host.write("/etc/flip/witness_ssh.conf", """
                    HostName 10.0.0.3
                    IdentityFile /etc/flip/witness_key
                    UserKnownHostsFile /etc/flip/witness_known_hosts
                    KexAlgorithms curve25519-sha256
                    """);
        }

        assertNoWarningBeforeAndAfterTheStart(web1, web2);
    }

    @Test
    void aPairWithItsGatewayGetsNoWarning() {
        web1.run(INIT + "--witness gateway=10.0.0.3");

        assertNoWarningBeforeAndAfterTheStart(web1, web2);
    }

    @Test
    void anImportedPairWhoseMasterStillHasTheAddressGetsNoWarning() {
        web1.write("/run/keepalived.conf", """
                vrrp_script proxy { script "/usr/bin/pgrep -x systemd" }
                vrrp_instance web {
                    state MASTER
                    interface eth0
                    priority 150
                    virtual_ipaddress { 10.0.0.50/24 }
                    track_script { proxy }
                }
                """);
        web1.run("ip address add 10.0.0.50/24 dev eth0");
        web1.run("flip import keepalived /run/keepalived.conf " + PAIR + "--witness gateway=10.0.0.3");

        assertNoWarningBeforeAndAfterTheStart(web1, web2);
    }

    private void assertNoWarningBeforeAndAfterTheStart(SystemdHost... hosts) {
        List<SystemdHost> servers = List.of(hosts);
        String file = web1.run("cat /etc/flip/flip.json");
        servers.forEach(it -> it.write("/etc/flip/flip.json", file));
        assertNoWarning(servers);

        servers.forEach(it -> it.run("systemctl start flip"));
        web1.awaitSuccess("flip wait --healthy");
        assertNoWarning(servers);
    }

    /** Doctor times the disk and the store, and one trial may be slow on a busy machine. */
    private static void assertNoWarning(List<SystemdHost> servers) {
        for (SystemdHost server : servers) {
            await().atMost(ClusterExtension.TIMEOUT)
                    .untilAsserted(() -> assertThat(server.run("flip doctor")).doesNotContainPattern("(?m)^warn"));
        }
    }
}
