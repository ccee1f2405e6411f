package flip.lab.e2e.health;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The agent of a primary hangs or restarts, while its database goes on. */
@NeedsNamespaces
@Tag("extras")
class PrimaryAgentTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theAddressWaitsForThePrimaryWhoseAgentIsAway() throws IOException {
        ClusterFile file =
                fixture.documented(Timings.TOLERANT).driver("ip_driver").policy("stop");
        String check = fixture.script("primary", "#!/bin/sh\ntest -e \"$0.$FLIP_SERVER\"\n", "rwx------");
        file.with(
                "ip", "{'health': [{'command': '%s -q', 'role': true}, {'command': '/bin/true -q'}]}".formatted(check));
        Files.createFile(Path.of(check + ".flip"));
        fixture.agents().startAll();
        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.awaitStatus("flip2", it -> it.problems().isEmpty());

        // The status must not advise a promotion beside a database that may still take writes.
        fixture.agents().agent("flip").signal(Daemon.STOP);
        fixture.awaitProblem("flip2", "no owner: no server that is up passes the role check");
        String status = Command.attempt("", ClusterExtension.TIMEOUT, fixture.command("flip2", "status"))
                .output();
        fixture.agents().agent("flip").signal(Daemon.CONTINUE);
        assertThat(status.replaceAll("\\s+", " ")).contains("The last primary, flip, may still run");
        fixture.awaitStatus("flip2", it -> it.problems().isEmpty());

        // A failover is called off. The restart neither gives the address to that server, nor waits for `mature`.
        fixture.reconfigure(Map.of("mature", ClusterExtension.NEVER));
        long promotedAt = System.nanoTime();
        Files.createFile(Path.of(check + ".flip1"));
        fixture.awaitProblem("flip2", "flip1 is a stale primary");
        fixture.agents().agent("flip").signal(Daemon.TERM);
        assertThat(fixture.agents().agent("flip").awaitEnd(ClusterExtension.TIMEOUT))
                .isTrue();
        fixture.awaitProblem("flip2", "no owner: the primary flip1 is stale");
        fixture.agents().start("flip");
        fixture.awaitAnswer(FIRST, "flip");
        assertThat(fixture.lab().timeline().since(promotedAt))
                .noneMatch(it -> it.host().equals("flip1"));
    }
}
