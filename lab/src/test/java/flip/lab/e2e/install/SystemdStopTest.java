package flip.lab.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.fixture.ClusterKeys;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.SystemdHost;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A real systemd stops an agent whose {@code down} fails. The agent's own limit is 16 s here, and systemd's is shorter,
 * so the agent reaches its limit only if it has extended that of systemd. The lease is long, because a stall of a busy
 * machine would otherwise start the {@code down} before the test does.
 */
@NeedsNamespaces
@EnabledIfSystemProperty(named = "user.name", matches = "root")
@Tag("extras")
class SystemdStopTest {
    private static final String FILE = """
            {"id": "web1", "key": "%s", "mature": 0, "ping_timeout": "3 s", "quorum": 1,
             "programs": ["/bin/true", "/bin/false"],
             "servers": {"web1": {"ip": "10.0.0.1", "port": 220, "systems": ["worker"]},
                         "web2": {"ip": "10.0.0.2", "port": 220, "systems": ["worker"], "voter": false}},
             "cluster": {"system": {
               "worker": {"alive": "/bin/true", "down": "/bin/false", "data": ["billing"], "timeout": "2 s"}}}}
            """;

    private static final String IS_BLOCKED = "grep -F 'the agent goes on trying' /run/flip.log";

    @RegisterExtension
    private final SystemdHost host = new SystemdHost();

    @BeforeEach
    void startTheWorker() {
        host.write("/etc/default/flip", "JAVA_HOME=" + System.getProperty("java.home"));
        host.write("/etc/flip/flip.json", FILE.formatted(ClusterKeys.newKey()));
        host.write("/etc/systemd/system/flip.service.d/short.conf", "[Service]\nTimeoutStopSec=10");
        host.run("""
                ip link add eth0 up type veth peer name switch
                ip link set switch up
                ip address add 10.0.0.1/24 dev eth0
                systemctl daemon-reload
                systemctl start flip
                """);
        host.awaitSuccess("flip status | grep 'billing.* held'");
    }

    @Test
    void theAgentKeepsAnsweringUntilTheOperatorConfirms() {
        host.run("systemctl stop --no-block flip");
        host.awaitSuccess(IS_BLOCKED);

        assertThat(host.run("flip status || true"))
                .contains("critical", "may still be running on web1", "flip release --stopped worker/billing");
        host.run("flip release --stopped billing");

        host.awaitSuccess("grep -F 'stopped: flip holds nothing here any more' /run/flip.log");
    }

    @Test
    void aSecondSignalEndsTheAgent() {
        host.run("systemctl stop --no-block flip");
        host.awaitSuccess(IS_BLOCKED);

        host.run("systemctl kill --kill-whom=main flip");

        host.awaitSuccess("grep -F 'asked to stop a second time' /run/flip.log");
        host.awaitSuccess("[ $(systemctl show --value -p MainPID flip) = 0 ]");
    }

    @Test
    void theAgentGivesUpTwoMinutesLaterWhenTheHostShutsDown() {
        // This unit stops after flip, and keeps the host there for the test to look at.
        host.write("/etc/systemd/system/hold.service", """
                [Unit]
                Before=flip.service
                [Service]
                RemainAfterExit=yes
                ExecStop=/bin/sleep 600
                TimeoutStopSec=600
                """);
        // The host has no such targets. For systemd, a shutdown is a pending start of shutdown.target.
        host.write("/etc/systemd/system/shutdown.target", "[Unit]\nDefaultDependencies=no");
        host.run("systemctl daemon-reload; systemctl start hold; systemctl --no-block start shutdown.target");
        host.awaitSuccess(IS_BLOCKED);

        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() ->
                        assertThat(host.run("cat /run/flip.log")).containsPattern("did not finish within 1[3-9]\\d s"));
        host.run("systemctl kill hold");
    }
}
