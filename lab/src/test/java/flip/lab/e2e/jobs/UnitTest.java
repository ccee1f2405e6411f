package flip.lab.e2e.jobs;

import static flip.lab.e2e.jobs.UnitHosts.AGENT;
import static flip.lab.e2e.jobs.UnitHosts.DRIVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.ClusterKeys;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.SystemdHost;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The life of a unit on one server with a real systemd. {@link UnitFailoverTest} moves units between servers. */
@NeedsNamespaces
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class UnitTest {
    @RegisterExtension
    private final UnitHosts hosts = new UnitHosts("web1");

    @Test
    void aUnitIsAdoptedWatchedAndKilledAtTheEndOfItsLease() {
        SystemdHost host = hosts.host("web1");
        hosts.configure(
                "'mature': 0, 'ping_timeout': '3 s'", "{'data': ['billing', 'mail'], 'unit': 'worker@.service'}");
        // With this limit, only flip's kill can end a worker before the test does.
        host.run("sed -i s/TimeoutStopSec=2/TimeoutStopSec=infinity/ /etc/systemd/system/worker@.service");
        host.run("systemctl start worker@mail");
        host.awaitSuccess("pgrep -x sleep");
        List<String> adopted = hosts.observer().workers("web1", "mail");

        host.run("systemctl start flip");
        hosts.awaitOwner("billing", "web1");
        hosts.awaitOwner("mail", "web1");
        assertThat(hosts.observer().workers("web1", "mail")).isNotEmpty().isEqualTo(adopted);

        host.run("systemctl stop --no-block worker@billing");
        host.awaitSuccess("grep 'something other than flip is stopping worker@billing.service' /run/flip.log");
        host.run("systemctl kill -s KILL worker@billing");
        hosts.awaitOwner("billing", "web1");

        host.run("kill -STOP " + AGENT);
        host.awaitSuccess("! pgrep -x sleep");
        assertThat(host.run("cut -d' ' -f3 /proc/" + AGENT + "/stat")).isEqualTo("T");
        // Until systemd has finished the stop, the driver kills even the gate's condition, which fails the start.
        host.awaitSuccess("systemctl start worker@billing");
        host.run("! pgrep -x sleep");

        host.run("kill -CONT " + AGENT);
        hosts.awaitOwner("billing", "web1");
    }

    @Test
    void aGateThatCannotBeClosedIsReportedAndTheOtherSystemsStillGetTheirs() {
        SystemdHost host = hosts.host("web1");
        // Without the second server there is no quorum, so this one stays a standby.
        host.write("/etc/flip/flip.json", """
                {"key": "%s",
                 "servers": {"web1": {"ip": "%s", "port": 2200, "systems": ["a", "b"]},
                             "web2": {"ip": "%2$s", "port": 2201}},
                 "cluster": {"system": {"a": {"unit": "worker@a.service"}, "b": {"unit": "worker@b.service"}}}}
                """.formatted(
                        ClusterKeys.newKey(), hosts.network().server("web1").ip()));
        host.write("/usr/local/bin/systemctl", """
                #!/bin/sh
                case $* in *=Id,ActiveState\\ *worker@a.service) echo "no answer today" >&2; exit 1 ;; esac
                exec /bin/systemctl "$@"
                """);
        host.run("chmod 755 /usr/local/bin/systemctl; systemctl start flip");

        host.awaitSuccess("test -e /run/flip-units/worker@b.service.blocked");
        host.awaitSuccess("flip status --json | grep 'cannot keep systemd from starting worker@a.*no answer today'");
        host.awaitSuccess("grep 'cannot keep systemd from starting worker@a.*no answer today' /run/flip.log");

        host.run("rm /usr/local/bin/systemctl");
        host.awaitSuccess("test -e /run/flip-units/worker@a.service.blocked");
        host.awaitSuccess("! flip status --json | grep unit_unsafe");
    }

    @Test
    void afterAStallInAPauseOnlyTheUnitThatWasRunningIsStartedAgain() {
        SystemdHost host = hosts.host("web1");
        hosts.configure(
                "'mature': 0, 'ping_timeout': '3 s'", "{'data': ['billing', 'mail'], 'unit': 'worker@.service'}");
        host.run("systemctl start flip");
        hosts.awaitOwner("billing", "web1");
        hosts.awaitOwner("mail", "web1");
        List<String> former = hosts.observer().workers("web1", "mail");
        host.run("flip pause");

        // The stall outlasts the lease, and keeps the driver from seeing the stop before then.
        host.run("kill -STOP %s %s".formatted(AGENT, DRIVER));
        host.run("systemctl stop worker@billing");
        host.run("sleep 4; kill -CONT %s %s".formatted(DRIVER, AGENT));

        await().atMost(ClusterExtension.TIMEOUT)
                .untilAsserted(() -> assertThat(hosts.observer().workers("web1", "mail"))
                        .isNotEmpty()
                        .doesNotContainAnyElementsOf(former));
        hosts.awaitOwner("mail", "web1");
        host.awaitSuccess("flip status | grep 'billing .*flip is paused'");
        assertThat(hosts.observer().running("billing")).isEmpty();

        host.run("flip resume");
        hosts.awaitOwner("billing", "web1");
    }
}
