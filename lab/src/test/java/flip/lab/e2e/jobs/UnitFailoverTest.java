package flip.lab.e2e.jobs;

import static flip.lab.e2e.jobs.UnitHosts.AGENT;
import static flip.lab.e2e.jobs.UnitHosts.DRIVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.SystemdHost;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A pair with a witness runs two workers under a real systemd, with the default guard time. The workers ignore TERM and
 * have {@code Restart=always}. After each test, {@link UnitHosts} checks that none has ever run on both servers.
 */
@NeedsNamespaces
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class UnitFailoverTest {
    private static final String HOLD_FLIP =
            "mkdir -p /run/systemd/system/flip.service.d; printf '[Service]\\nRestart=no\\n'"
                    + " >/run/systemd/system/flip.service.d/no-restart.conf; systemctl daemon-reload";

    @RegisterExtension
    private final UnitHosts hosts = new UnitHosts("web1", "web2");

    private SystemdHost web1;

    @BeforeEach
    void startThePair() {
        web1 = hosts.host("web1");
        hosts.configure(
                "'witness': {'program': 'witness_dir'}, 'ping_timeout': 1500, 'mature': 0",
                "{'data': ['billing', 'mail'], 'unit': 'worker@.service'}");
        for (SystemdHost host : List.of(web1, hosts.host("web2"))) {
            host.run("systemctl start --no-block flip");
        }
        awaitBothAtHome();
    }

    private void awaitBothAtHome() {
        hosts.awaitOwner("billing", "web1");
        hosts.awaitOwner("mail", "web2");
        web1.awaitSuccess("flip status | grep 'tolerates 1 more failure'");
    }

    @Test
    @Tag("long")
    void aCrashMovesTheWorker() {
        hosts.network().server("web1").crash();

        hosts.awaitOwner("billing", "web2");
    }

    @Test
    void aCutCableMovesTheWorkerEvenIfSystemdDoesNotAnswer() {
        hosts.freezeSystemd("web1", () -> {
            hosts.pullCable("web1");
            hosts.awaitOwner("billing", "web2");
        });

        // systemd now learns that the worker has died, and its Restart=always must not bring it back.
        web1.awaitSuccess("grep 'stop of worker/billing took' /run/flip.log");
        hosts.plugCable("web1");
        awaitBothAtHome();
    }

    @Test
    @Tag("long")
    void aCutCableMovesTheWorkerOffABusyHost() {
        web1.write("/etc/systemd/system/busy@.service", "[Service]\nExecStart=/bin/sh -c 'while :; do :; done'");
        web1.run("for each in $(seq $((2 * $(nproc)))); do systemctl start busy@$each; done");

        hosts.pullCable("web1");

        hosts.awaitOwner("billing", "web2");
    }

    @Test
    @Tag("long")
    void aHungAgentLosesItsWorker() {
        web1.run("kill -STOP " + AGENT);

        hosts.awaitOwner("billing", "web2");
    }

    @Test
    @Tag("long")
    void aKilledAgentLosesItsWorker() {
        web1.run(HOLD_FLIP + "; kill -KILL " + AGENT);

        hosts.awaitOwner("billing", "web2");
    }

    @Test
    @Tag("long")
    void anAgentThatIsKilledWithItsDriverLosesItsWorker() {
        web1.run(HOLD_FLIP + "; kill -KILL " + DRIVER + " " + AGENT);

        hosts.awaitOwner("billing", "web2");
    }

    @Test
    @Tag("long")
    void theAgentKillsTheWorkerOfAHungDriver() {
        web1.run("kill -STOP " + DRIVER);
        hosts.pullCable("web1");

        hosts.awaitOwner("billing", "web2");
    }

    @Test
    void aDrainAndARebootGiveTheWorkerItsOrdinaryStop() {
        String result = "systemctl show --value -p Result worker@billing";
        web1.run("systemctl restart worker@billing");
        awaitBothAtHome();
        assertThat(web1.log()).doesNotContain("has failed");

        web1.run("flip drain web1");
        hosts.awaitOwner("billing", "web2");
        assertThat(web1.run(result))
                .as("systemd has waited for TimeoutStopSec=")
                .isEqualTo("timeout");
        web1.run("systemctl start worker@billing");
        assertThat(hosts.observer().running("billing")).containsExactly("web2");

        web1.run("flip undrain web1");
        awaitBothAtHome();
        // A reboot begins with this job, which stops every unit. The lab cannot let systemd carry out the rest.
        web1.write("/etc/systemd/system/shutdown.target", "[Unit]\nDefaultDependencies=no");
        web1.run("systemctl daemon-reload; systemctl start --job-mode=replace-irreversibly shutdown.target");
        hosts.awaitOwner("billing", "web2");
        assertThat(web1.run(result)).isEqualTo("timeout");
        assertThat(web1.run("systemctl show --value -p Result flip")).isEqualTo("success");
    }

    @Test
    @Tag("long")
    void aWorkerThatKeepsFailingMoves() {
        web1.run("touch /run/broken; systemctl kill -s KILL worker@billing");

        await().atMost(ClusterExtension.TIMEOUT)
                .until(() -> web1.log().contains("worker@billing.service keeps failing"));
        hosts.awaitOwner("billing", "web2");
    }
}
