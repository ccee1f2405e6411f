package flip.lab.e2e.network;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RivalHost;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A new address that another machine has: somebody mistyped it, and it is that of the gateway. */
@NeedsNamespaces
class NewAddressTest {
    private static final String GATEWAY = "gateway";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void itIsLeftToThatMachineByTheDriver() {
        itIsLeftToThatMachine("driver");
    }

    @Test
    @Tag("extras")
    void itIsLeftToThatMachineByTheScripts() {
        itIsLeftToThatMachine("scripts");
    }

    @Test
    @Tag("extras")
    void aDryRunSaysThatItIsTheGateway() {
        fixture.documented(Timings.TOLERANT).driver("ip_driver");
        String router = Hosts.NET + 254;
        fixture.host("flip").namespace().ip("route", "add", "default", "via", router);
        fixture.agents().startAll();
        fixture.awaitAllUp();

        assertThat(fixture.refused("flip", "data", "add", "--dry-run", router))
                .contains(router + " is the gateway of flip");
        assertThat(fixture.ask("flip", "data", "add", "--dry-run", "--json", Hosts.NET + 253))
                .doesNotContain("gateway");
    }

    private void itIsLeftToThatMachine(String tools) {
        fixture.cluster(
                List.of("flip", "flip1", "flip2", GATEWAY), List.of(FIRST, SECOND), hosts -> file(hosts, tools));
        Host gateway = fixture.host(GATEWAY);
        gateway.namespace().ip("address", "add", FIRST + "/24", "dev", Host.INTERFACE);
        fixture.awaitAnswer(FIRST, GATEWAY);
        long begun = System.nanoTime();

        fixture.agents().startAll();

        fixture.awaitAnswer(SECOND, "flip");
        String why = "another machine has this address: " + RivalHost.hardware(gateway);
        awaitProblem("flip1", why);
        // The next server has not had it, either.
        awaitProblem("flip", why);
        fixture.crash("flip1");
        fixture.awaitStatus("flip", status -> status.stateOf("flip1").equals("down"));
        awaitProblem("flip", why);
        assertThat(fixture.lab().timeline().onSeveral(FIRST, begun, System.nanoTime()))
                .isZero();

        gateway.namespace().ip("address", "del", FIRST + "/24", "dev", Host.INTERFACE);
        fixture.awaitTable(Map.of(FIRST, "flip", SECOND, "flip"));
        fixture.awaitTimeline(it -> it.holders(FIRST).size() == 1);
    }

    @Test
    @Tag("extras")
    void aServerThatHadItBeforeReleasesItWhenItGoesToAnother() {
        fixture.cluster(
                List.of("flip", "flip1", "flip2", GATEWAY),
                List.of(FIRST, SECOND),
                hosts -> file(hosts, "driver").with("ip", "{'failure_timeout': 600000}"));
        for (String host : List.of("flip1", GATEWAY)) {
            fixture.host(host).namespace().ip("address", "add", FIRST + "/32", "dev", Host.INTERFACE);
        }
        fixture.awaitTimeline(it -> it.holders(FIRST).size() == 2);
        fixture.agents().startAll();
        awaitProblem("flip1", "another machine has this address");

        fixture.host(GATEWAY).namespace().ip("address", "del", FIRST + "/32", "dev", Host.INTERFACE);

        fixture.awaitTimeline(it -> !it.holders(FIRST).contains("flip1"));
    }

    private static ClusterFile file(Hosts hosts, String tools) {
        ClusterFile file = ClusterFile.documented(hosts, Timings.TOLERANT).policy("stop");
        if (tools.equals("driver")) {
            file.driver("ip_driver");
        }
        JsonObject system = file.system(ClusterFile.SYSTEM);
        system.addProperty("retries", 0);
        system.addProperty("failure_timeout", 1000);
        return file;
    }

    private void awaitProblem(String host, String problem) {
        fixture.awaitStatus(host, status -> status.problems().stream().anyMatch(it -> it.contains(problem)));
    }
}
