package flip.lab.e2e.scripts;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The worker on the server flip cannot be stopped, because its {@code down} script fails. */
@NeedsNamespaces
class FailedDownTest {
    private static final String BLOCKED = "worker/billing may still be running on flip, so no server starts it."
            + " Its `down` script failed: the worker ignores us (exit code 1)";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    /** Each worker is a file, which is named after its server. */
    private Path workers = Path.of("");

    @Test
    void aServerThatCanBeHeardBlocksTheTakeoverUntilTheOperatorConfirms() throws IOException {
        start("20 s");

        // The agent is declared down before it is back, and has to learn from data_dir that the worker is running.
        fixture.agents().agent("flip").kill();
        fixture.awaitStatus("flip1", it -> it.stateOf("flip").equals("down"));
        fixture.agents().start("flip");

        // The server comes up only when the guard time is over, and then serves its addresses again.
        fixture.awaitStatus("flip1", it -> it.stateOf("flip").equals("up"));
        fixture.awaitTable(ALL_UP);
        for (String server : List.of("flip", "flip1", "flip2")) {
            fixture.awaitProblem(server, BLOCKED);
            assertThat(AgentStatus.ask(fixture.agents().socket(server)).verdict())
                    .isEqualTo("critical");
        }
        assertThat(workers.resolve("flip1")).doesNotExist();

        assertThat(fixture.refused("flip1", "release", "--stopped", "billing"))
                .contains("no `down` script is failing for billing on flip1");
        assertThat(fixture.ask("flip", "release", "--stopped", "worker/billing"))
                .contains("flip now counts worker/billing as released");
        await().atMost(ClusterExtension.TIMEOUT).until(() -> Files.exists(workers.resolve("flip1")));
        fixture.awaitStatus("flip2", it -> it.verdict().equals("degraded"));
    }

    @Test
    @Tag("extras")
    void aServerThatIsBackFromALongSilenceReportsTwoOwners() throws IOException {
        start("1 s");

        fixture.segment().cut(List.of(fixture.host("flip")), List.of(fixture.host("flip1"), fixture.host("flip2")));
        await().atMost(ClusterExtension.TIMEOUT).until(() -> Files.exists(workers.resolve("flip1")));
        fixture.segment().heal();

        for (String server : List.of("flip", "flip1", "flip2")) {
            fixture.awaitProblem(server, "worker/billing has two owners (split brain): flip1 has taken it over");
        }
    }

    private void start(String guard) {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        workers = fixture.agents().folder();
        String worker = workers + "/$FLIP_SERVER";
        JsonObject system = file.system(
                "worker",
                fixture.script("start_worker", "#!/bin/sh\ntouch " + worker + "\n", "rwxr-xr-x"),
                fixture.script(
                        "stop_worker",
                        "#!/bin/sh\nif [ $FLIP_SERVER = flip ] && [ -e %s ]; then echo the worker ignores us; exit 1; fi\nrm -f %1$s\n"
                                .formatted(worker),
                        "rwxr-xr-x"),
                "billing");
        system.addProperty("guard", guard);
        system.addProperty("no_quorum_policy", "stop");
        JsonArray preferred = new JsonArray();
        preferred.add("flip");
        JsonObject billing = new JsonObject();
        billing.addProperty("id", "billing");
        billing.add("prefer", preferred);
        system.getAsJsonArray("data").set(0, billing);
        List.of("flip", "flip1")
                .forEach(it -> file.server(it).getAsJsonArray("systems").add("worker"));
        fixture.agents().startAll();
        fixture.awaitTable(ALL_UP);
        fixture.awaitStatus("flip", it -> it.here("worker", "billing").equals("alive"));
    }
}
