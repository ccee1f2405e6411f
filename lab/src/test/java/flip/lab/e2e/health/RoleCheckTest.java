package flip.lab.e2e.health;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real addresses follow the primary of a service, and the commands say what is true. */
@NeedsNamespaces
class RoleCheckTest {
    private static final String IS_READY = "{'file': '/etc'}";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theAddressesFollowThePrimaryThroughASwitchOver() throws IOException {
        long begun = System.nanoTime();
        ClusterFile file =
                fixture.documented(Timings.TOLERANT).driver("ip_driver").policy("stop");
        String check = fixture.script("primary", "#!/bin/sh\ntest -e \"$0.$FLIP_SERVER\"\n", "rwx------");
        file.with("ip", "{'health': [{'command': '%s -q', 'role': true}, %s]}".formatted(check, IS_READY));
        String hook = fixture.script("hook", "#!/bin/sh\necho \"$FLIP_OWNER\" >>\"$0.log\"\n", "rwx------");
        file.with("ip", "{'change': '%s -q'}".formatted(hook));
        fixture.agents().startAll();
        fixture.awaitProblem("flip2", "no owner: no server that is up passes the role check");
        assertThat(fixture.lab().timeline().since(begun)).isEmpty();

        Path first = Files.createFile(Path.of(check + ".flip"));
        fixture.awaitAnswer(FIRST, "flip");
        fixture.awaitStatus("flip2", it -> it.problems().isEmpty() && it.failuresTolerated() == 0);
        assertThat(fixture.ask("flip2", "status")).contains("primary of ip", "replica of ip");
        assertThat(fixture.ask("flip2", "why", "ip", FIRST))
                .contains("follows the primary", "to no server if flip fails");
        assertThat(fixture.refused("flip2", "move", "ip", FIRST, "flip1")).contains("a replica");
        assertThat(fixture.refused("flip2", "drain", "flip")).contains("promote");
        assertThat(fixture.ask("flip2", "events")).doesNotContain("moved from");
        await().atMost(ClusterExtension.TIMEOUT)
                .untilAsserted(() -> assertThat(Path.of(hook + ".log"))
                        .content()
                        .contains("flip")
                        .doesNotContain("flip1"));

        Files.createFile(Path.of(check + ".flip1"));
        fixture.awaitProblem("flip2", "ip has 2 primaries");
        fixture.awaitAnswer(FIRST, "flip");
        Files.delete(first);
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.awaitStatus("flip2", it -> it.problems().isEmpty());

        ClusterFile mistyped = file.copy()
                .with("ip", "{'health': [{'file': '%s.filp1', 'role': true}, %s]}".formatted(check, IS_READY));
        String next = fixture.script("next.json", mistyped.json().toString(), "rw-------");
        assertThat(fixture.refused("flip2", "apply", next, "--yes")).contains("takes system ip away from flip1");

        fixture.crash("flip");
        fixture.awaitStatus("flip2", it -> it.stateOf("flip").equals("down"));
        Files.createFile(first);
        fixture.bootAndStart("flip");
        fixture.awaitProblem("flip2", "flip is a stale primary");
        Files.delete(Path.of(check + ".flip1"));
        fixture.awaitProblem("flip2", "no owner: the primary flip is stale");
        fixture.ask("flip2", "move", "ip", FIRST, "flip");
        fixture.awaitAnswer(FIRST, "flip");
        fixture.assertNeverOnTwoSince(begun);
    }
}
