package flip.lab.e2e.network;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host lacks the interface of one address, or its cable. */
@NeedsNamespaces
@Tag("extras")
class MissingCardTest {
    private static final String CARD = "card0";

    /** Other end of the card's cable. */
    private static final String PLUG = "plug0";

    private static final String OTHER = "other";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    /** The host comes back without its card, and with the address on its loopback. */
    @ParameterizedTest
    @ValueSource(strings = {"scripts", "driver"})
    void theServerServesEverythingElse(String tools) {
        List<String> servers = List.of("flip", "flip1", "flip2");
        fixture.cluster(servers, List.of(FIRST, SECOND), hosts -> file(hosts, Timings.TOLERANT, tools));
        servers.forEach(this::addCard);
        fixture.agents().startAll();
        awaitAlive("flip1", ClusterFile.SYSTEM, FIRST);
        awaitAlive("flip1", OTHER, SECOND);

        fixture.crash("flip1");
        awaitAlive("flip", ClusterFile.SYSTEM, FIRST);
        Netns host = fixture.host("flip1").namespace();
        host.ip("link", "delete", CARD);
        host.ip("address", "add", FIRST + "/32", "dev", "lo");
        fixture.bootAndStart("flip1");

        awaitAlive("flip1", OTHER, SECOND);
        awaitAlive("flip", ClusterFile.SYSTEM, FIRST);

        host.ip("address", "delete", FIRST + "/32", "dev", "lo");
        addCard("flip1");
        awaitAlive("flip1", ClusterFile.SYSTEM, FIRST);
    }

    /** It was once taken away after each failure_timeout, to try again where it fails. */
    @ParameterizedTest
    @ValueSource(strings = {"scripts", "driver"})
    void aServerThatWorksKeepsTheAddress(String tools) {
        List<String> servers = List.of("flip", "flip1", "flip2");
        ClusterFile file =
                fixture.cluster(servers, List.of(FIRST, SECOND), hosts -> file(hosts, Timings.TOLERANT, tools));
        file.json().addProperty("mature", "1 s");
        JsonObject system = file.system(ClusterFile.SYSTEM);
        system.addProperty("retries", 0);
        system.addProperty("failure_timeout", "500 ms");
        addCard("flip");

        fixture.agents().startAll();
        awaitAlive("flip1", OTHER, SECOND);
        fixture.awaitStatus(
                "flip2",
                status -> status.problems().stream()
                        .anyMatch(it -> it.contains("flip1 is unhealthy, so it cannot serve system ip")));
        awaitAlive("flip", ClusterFile.SYSTEM, FIRST);
        fixture.awaitStatus("flip1", status -> status.json().toString().contains("flip1 has no interface"));

        fixture.assertNothingMovesFor(Duration.ofSeconds(5));
        fixture.crash("flip1");
        fixture.awaitStatus("flip2", status -> status.stateOf("flip1").equals("down"));
        long restarted = System.nanoTime();
        fixture.bootAndStart("flip1");
        fixture.awaitStatus("flip2", status -> status.stateOf("flip1").equals("up"));
        awaitAlive("flip", ClusterFile.SYSTEM, FIRST);
        assertThat(fixture.lab().timeline().since(restarted))
                .as("what the restart of a server without its card has moved")
                .noneMatch(change -> change.address().equals(FIRST));
        fixture.crash("flip");
        addCard("flip1");
        awaitAlive("flip1", ClusterFile.SYSTEM, FIRST);
    }

    /** The agents talk over another card, so all servers stay up. */
    @ParameterizedTest
    @ValueSource(strings = {"scripts", "driver"})
    void theAddressGoesToAServerWhoseCardHasACarrier(String tools) {
        List<String> servers = List.of("flip", "flip1", "flip2");
        fixture.cluster(servers, List.of(FIRST, SECOND), hosts -> file(hosts, Timings.TOLERANT, tools));
        servers.forEach(this::addCard);
        fixture.agents().startAll();
        awaitAlive("flip1", ClusterFile.SYSTEM, FIRST);

        pullCable("flip1");
        awaitAlive("flip", ClusterFile.SYSTEM, FIRST);
        fixture.awaitStatus(
                "flip1",
                status -> status.problems().stream().anyMatch(it -> it.contains("no carrier on interface " + CARD)));

        // Where no server has one, the address stays where it is.
        pullCable("flip");
        fixture.awaitProblem("flip2", "flip is unhealthy");
        fixture.assertNothingMovesFor(Duration.ofSeconds(1));
        awaitAlive("flip", ClusterFile.SYSTEM, FIRST);
        plugCable("flip");
        plugCable("flip1");
        awaitAlive("flip1", ClusterFile.SYSTEM, FIRST);

        long failed = System.nanoTime();
        List<String> owners = List.of("flip", "flip1");
        owners.forEach(this::pullCable);
        fixture.awaitStatus("flip2", status -> owners.stream().allMatch(it -> isUnfit(status, it)));
        owners.forEach(this::plugCable);
        fixture.awaitStatus("flip2", status -> owners.stream().noneMatch(it -> isUnfit(status, it)));
        assertThat(fixture.lab().timeline().since(failed))
                .as("what a switch that fails and comes back has moved")
                .noneMatch(change -> change.address().equals(FIRST));
    }

    /**
     * Here the agents talk over the same network. They once asked for fewer data when it was back. At short timings, a
     * driver on a busy machine may be too slow, and is replaced.
     */
    @ParameterizedTest
    @ValueSource(strings = {"scripts", "driver"})
    void aSwitchThatRestartsGivesEachAddressBackToItsOwner(String tools) {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        if (tools.equals("driver")) {
            file.driver("ip_driver");
        }
        fixture.agents().startAll();
        fixture.awaitAllUp();

        long failed = System.nanoTime();
        List<Host> hosts = fixture.lab().hosts().servers();
        fixture.segment().pullCables(hosts);
        fixture.awaitTimeline(it -> it.holders(FIRST).isEmpty());
        hosts.forEach(fixture.segment()::plugCable);

        fixture.awaitAllUp();
        fixture.awaitAnswer(FIRST, "flip1");
        // A driver takes an agent for hung that is 40 ms late, as on a busy machine. That is a real
        // failover.
        boolean seemedHung = !fixture.agents()
                .agent("flip1")
                .lines(Pattern.compile("may have told the other servers to take over"))
                .isEmpty();
        assertThat(fixture.lab().timeline().since(failed))
                .as("what came to a server meanwhile")
                .filteredOn(change -> change.address().equals(FIRST))
                .allMatch(change -> seemedHung || change.host().equals("flip1"));
    }

    /** As after an expired DHCP lease: the address stayed, and had no route to any client. */
    @Test
    void theAddressLeavesACardThatHasLostItsOwnAddress() {
        List<String> servers = List.of("flip", "flip1", "flip2");
        fixture.cluster(servers, List.of(FIRST, SECOND), hosts -> file(hosts, Timings.TOLERANT, "driver"));
        servers.forEach(this::addCard);
        Netns owner = fixture.host("flip1").namespace();
        owner.ip("address", "add", "198.51.100.1/24", "dev", CARD);
        fixture.host("flip").namespace().ip("address", "add", "198.51.100.2/24", "dev", CARD);
        fixture.agents().startAll();
        awaitAlive("flip1", ClusterFile.SYSTEM, FIRST);

        owner.ip("-4", "address", "flush", "dev", CARD);

        awaitAlive("flip", ClusterFile.SYSTEM, FIRST);
        owner.ip("address", "add", "198.51.100.1/24", "dev", CARD);
        awaitAlive("flip1", ClusterFile.SYSTEM, FIRST);
    }

    private static boolean isUnfit(AgentStatus status, String server) {
        return status.problems().stream()
                .anyMatch(it -> it.contains(server + " is unhealthy, so it cannot serve system ip"));
    }

    private void pullCable(String host) {
        fixture.host(host).namespace().ip("link", "set", "dev", PLUG, "down");
    }

    private void plugCable(String host) {
        fixture.host(host).namespace().ip("link", "set", "dev", PLUG, "up");
    }

    private void awaitAlive(String host, String system, String address) {
        fixture.awaitStatus(host, status -> status.here(system, address).equals("alive"));
    }

    private void addCard(String host) {
        Netns namespace = fixture.host(host).namespace();
        namespace.ip("link", "add", CARD, "type", "veth", "peer", "name", PLUG);
        namespace.ip("link", "set", "dev", CARD, "up");
        namespace.ip("link", "set", "dev", PLUG, "up");
    }

    private static ClusterFile file(Hosts hosts, Timings timings, String tools) {
        ClusterFile file = ClusterFile.documented(hosts, timings);
        file.addresses(FIRST).getAsJsonObject("config").addProperty("interface", CARD);
        JsonObject other = file.system(OTHER, "ip_up", "ip_down", SECOND);
        JsonObject config = new JsonObject();
        config.addProperty("interface", Host.INTERFACE);
        other.add("config", config);
        if (tools.equals("driver")) {
            file.driver("ip_driver");
        }
        for (String server : List.of("flip", "flip1")) {
            JsonArray systems = file.server(server).getAsJsonArray("systems");
            systems.add(OTHER);
        }
        return file.policy("stop");
    }
}
