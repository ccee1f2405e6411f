package flip.lab.e2e.operations;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The configuration in force says where an agent listens, and no file does. */
@NeedsNamespaces
@Tag("extras")
class ServerAddressChangeTest {
    private static final String SECOND_IP = Hosts.NET + 201;
    private static final String THIRD_IP = Hosts.NET + 202;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aRefusedFileChangesNothingAtARestart() {
        ClusterFile wrong = fixture.allUp(Timings.TOLERANT).copy();
        wrong.serverIds().forEach(it -> wrong.server(it).addProperty("port", 2020));
        wrong.serverIds().forEach(it -> fixture.agents().reload(it, wrong));
        assertThat(fixture.refused("flip2", "apply", "--yes")).contains("would leave no quorum");

        for (String server : List.of("flip", "flip1")) {
            stop(server);
            fixture.agents().start(server, server, wrong);
            fixture.awaitAllUp();
            awaitListening(server, fixture.host(server).ip() + ":2200");
        }
        assertThat(fixture.ask("flip1", "wait", "--healthy")).contains("healthy");
    }

    @Test
    void aServerFollowsItsNewAddressAndPortWhetherItRunsOrNot() {
        ClusterFile next = fixture.allUp(Timings.TOLERANT).copy();
        Netns host = fixture.host("flip1").namespace();
        long begun = System.nanoTime();

        host.ip("address", "add", SECOND_IP + "/32", "dev", Host.INTERFACE);
        next.server("flip1").addProperty("ip", SECOND_IP);
        apply(next);
        awaitListening("flip1", SECOND_IP + ":2200");
        next.server("flip1").addProperty("port", 2201);
        apply(next);
        awaitListening("flip1", SECOND_IP + ":2201");
        fixture.assertNothingMoves();
        assertThat(fixture.lab().timeline().since(begun)).noneMatch(it -> ALL_UP.containsKey(it.address()));

        stop("flip1");
        fixture.agents().start("flip1");
        fixture.awaitAllUp();
        awaitListening("flip1", SECOND_IP + ":2201");

        stop("flip1");
        host.ip("address", "del", SECOND_IP + "/32", "dev", Host.INTERFACE);
        host.ip("address", "add", THIRD_IP + "/32", "dev", Host.INTERFACE);
        next.server("flip1").addProperty("ip", THIRD_IP);
        apply(next);
        fixture.agents().start("flip1");
        fixture.awaitAllUp();
        awaitListening("flip1", THIRD_IP + ":2201");

        stop("flip1");
        next.server("flip1").addProperty("port", 2202);
        apply(next);
        fixture.agents().start("flip1");
        fixture.awaitAllUp();
        awaitListening("flip1", THIRD_IP + ":2202");
        fixture.awaitStatus("flip1", status -> status.problems().isEmpty());
    }

    @Test
    void aRunningServerWhoseHostWasRenumberedLearnsItsAddress() {
        ClusterFile next = fixture.allUp(Timings.TOLERANT).copy();
        Host host = fixture.host("flip1");

        host.namespace().ip("address", "del", host.ip() + "/24", "dev", Host.INTERFACE);
        host.namespace().ip("address", "add", SECOND_IP + "/24", "dev", Host.INTERFACE);
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        next.server("flip1").addProperty("ip", SECOND_IP);
        apply(next);

        fixture.awaitAllUp();
        awaitListening("flip1", SECOND_IP + ":2200");

        stop("flip1");
        host.namespace().ip("address", "del", SECOND_IP + "/24", "dev", Host.INTERFACE);
        fixture.agents().start("flip1");
        fixture.awaitProblem("flip1", SECOND_IP + " is not an address of this host");
        host.namespace().ip("address", "add", SECOND_IP + "/24", "dev", Host.INTERFACE);
        fixture.ask("flip1", "wait", "--healthy");
    }

    @Test
    void aPortThatAFirewallBlocksIsTakenBack() {
        ClusterFile before = fixture.allUp(Timings.TOLERANT);
        ClusterFile next = before.copy();
        next.server("flip1").addProperty("port", 2201);
        fixture.host("flip1")
                .namespace()
                .run("nft", "add table ip t { chain c { type filter hook input priority 0; th dport 2201 drop; }; }");
        String path = fixture.script("next.json", next.json().toString(), "rw-------");

        Command.attempt("", TIMEOUT, fixture.command("flip2", "apply", "--yes", path));
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        apply(before);

        fixture.awaitAllUp();
        awaitListening("flip1", fixture.host("flip1").ip() + ":2200");
    }

    private void apply(ClusterFile next) {
        fixture.ask(
                "flip2",
                "apply",
                "--yes",
                fixture.script("next.json", next.json().toString(), "rw-------"));
    }

    private void stop(String server) {
        fixture.agents().agent(server).signal(Daemon.TERM);
        assertThat(fixture.agents().agent(server).awaitEnd(TIMEOUT)).isTrue();
    }

    /** Waits until that is the only TCP listener of the host. */
    private void awaitListening(String server, String where) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(fixture.host(server)
                                .namespace()
                                .run("ss", "-Hltn")
                                .replace("]", "")
                                .lines())
                        .singleElement()
                        .asString()
                        .contains(where + " "));
    }
}
