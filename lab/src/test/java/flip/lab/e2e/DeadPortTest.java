package flip.lab.e2e;

import static flip.lab.e2e.ClusterExtension.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The heartbeats have their own network, and a port of the clients' switch forwards nothing. */
@NeedsNamespaces
class DeadPortTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theAddressStaysAwayFromADeadPort() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).driver("ip_driver");
        Hosts hosts = fixture.lab().hosts();
        Iterator<String> heartbeats =
                fixture.segment().secondNetwork(hosts.servers()).iterator();
        hosts.servers().forEach(it -> file.server(it.name()).addProperty("ip", heartbeats.next()));
        fixture.agents().startAll();
        fixture.awaitAllUp();

        fixture.segment().cut(List.of(fixture.host("flip1")), hosts.all());
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        fixture.awaitProblem("flip2", "but not flip1 on interface eth0");

        // Without the arbiter on that segment, nobody can tell whose port it is.
        fixture.segment().pullCable(fixture.host("flip2"));
        long since = System.nanoTime();
        fixture.crash("flip1");
        fixture.bootAndStart("flip1");
        fixture.awaitProblem("flip1", "no server hears this host on interface eth0");
        fixture.assertNothingMovesFor(Duration.ofSeconds(1));
        // Also after the others have agreed that it waits.
        fixture.awaitProblem("flip1", "no server hears this host on interface eth0");
        assertThat(fixture.lab().timeline().since(since))
                .noneMatch(it -> it.address().equals(FIRST));

        fixture.segment().heal();
        fixture.awaitAnswer(FIRST, "flip1");
    }
}
