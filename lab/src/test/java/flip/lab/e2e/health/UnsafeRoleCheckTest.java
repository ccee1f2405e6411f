package flip.lab.e2e.health;

import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A role check that stands alone, and is not authoritative. */
@NeedsNamespaces
class UnsafeRoleCheckTest {
    private static final String ALONE = "{'health': [{'file': '/etc', 'role': true}]}";
    private static final String FAULT = "role check of system ip cannot tell a replica";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aNewClusterRefusesToForm() {
        fixture.singleServer().with("ip", ALONE);
        long begun = System.nanoTime();

        fixture.agents().startAll();

        fixture.awaitLogLine(Pattern.compile("refusing to form a new cluster: .*" + FAULT), "flip");
        assertThat(fixture.lab().timeline().since(begun)).isEmpty();
    }

    /** Only a recovery or an older version can form a cluster that has such a check. */
    @Test
    @Tag("extras")
    void aRunningClusterServesAndReportsItUntilItIsCorrected() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).with("ip", ALONE);
        file.json().getAsJsonObject("servers").remove("flip2");
        file.json().addProperty("quorum", 2);
        fixture.agents().start("flip");
        await().atMost(TIMEOUT).until(() -> fixture.agents().recover("flip", "flip1") == 0);
        fixture.awaitTable(FLIP_HAS_BOTH);

        fixture.crash("flip");
        fixture.bootAndStart("flip");
        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.awaitProblem("flip", FAULT);

        ClusterFile active = ClusterFile.of(fixture.ask("flip", "config"));
        ClusterFile corrected = active.copy().with("ip", ALONE.replace("]", ", {'file': '/usr'}]"));
        fixture.ask("flip", "apply", write(corrected), "--yes");
        fixture.awaitStatus("flip", status -> status.problems().stream().noneMatch(it -> it.contains(FAULT)));
        assertThat(fixture.refused("flip", "apply", write(active), "--force")).containsIgnoringWhitespaces(FAULT);
    }

    private String write(ClusterFile file) {
        return fixture.script("next.json", file.json().toString(), "rw-------");
    }
}
