package flip.lab.e2e.health;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The user's own {@code alive} does not run on a standby whose health check says that its copy is out of date. */
@NeedsNamespaces
@Tag("extras")
class UnhealthyStandbyTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void onlyAMoveStartsTheServiceOnAnUnhealthyStandby() throws IOException {
        ClusterFile file =
                fixture.documented(Timings.TOLERANT).driver("ip_driver").policy("stop");
        String check = fixture.script("in_sync", "#!/bin/sh\ntest \"$FLIP_SERVER\" = flip\n", "rwx------");
        String start = fixture.script("start", "#!/bin/sh\ntouch \"$0.$FLIP_SERVER\"\n", "rwx------");
        file.with(
                "ip",
                "{'type': 'singleton', 'alive': '%s', 'down': '/bin/true', 'health': [{'command': '%s -q'}]}"
                        .formatted(start, check));
        Path startedOnStandby = Path.of(start + ".flip1");
        fixture.agents().startAll();
        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.awaitProblem("flip2", "flip1 fails its health check");
        assertThat(status()).contains("move it from `health` to `check`").doesNotContain("\"role\"");
        Files.deleteIfExists(startedOnStandby); // A new address may start anywhere.
        assertThat(fixture.ask("flip2", "why", "ip", FIRST)).contains("to no server if flip fails");

        fixture.crash("flip");

        fixture.awaitProblem("flip2", "has no owner: its last owner flip is down");
        assertThat(fixture.ask("flip2", "why", "ip", FIRST)).contains("its last owner flip is down");
        assertThat(status()).contains("run `flip move ADDRESS SERVER`");
        assertThat(startedOnStandby).doesNotExist();
        fixture.ask("flip2", "move", "ip", FIRST, "flip1");
        fixture.awaitAnswer(FIRST, "flip1");
        await().atMost(ClusterExtension.TIMEOUT).until(() -> Files.exists(startedOnStandby));
    }

    private String status() {
        return Command.attempt("", ClusterExtension.TIMEOUT, fixture.command("flip2", "status"))
                .output()
                .replaceAll("\\s+", " ");
    }
}
