package flip.lab.e2e.pair;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two servers with neither a witness nor an arbiter. */
@NeedsNamespaces
class TiebreakerTest {
    private static final List<String> PAIR = List.of("a", "b");

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aNewPairRefusesToForm() {
        pair();
        long begun = System.nanoTime();

        fixture.agents().startAll();

        Pattern refusal = Pattern.compile("halted: refusing to form a new cluster: .*no tiebreaker.*\"quorum\": 2");
        await().atMost(TIMEOUT)
                .until(() -> PAIR.stream()
                        .anyMatch(
                                it -> !fixture.agents().agent(it).lines(refusal).isEmpty()));
        assertThat(fixture.lab().timeline().since(begun)).isEmpty();
    }

    @Test
    @Tag("extras")
    void aRunningPairReportsItUntilItsQuorumIsWrittenAndCanAlwaysBeRecovered() {
        ClusterFile file = pair();
        file.json().addProperty("quorum", 2);
        fixture.agents().startAll();
        awaitHealthy();

        file.json().remove("quorum");
        apply(file);
        PAIR.forEach(it -> fixture.awaitProblem(it, "no tiebreaker"));
        PAIR.forEach(fixture::crash);
        PAIR.forEach(fixture::bootAndStart);
        fixture.awaitTable(Map.of(FIRST, "a"));
        PAIR.forEach(it -> fixture.awaitProblem(it, "no tiebreaker"));

        ClusterFile confirmed = file.copy();
        confirmed.json().addProperty("quorum", 2);
        apply(confirmed);
        awaitHealthy();

        apply(file);
        fixture.awaitProblem("b", "no tiebreaker");
        fixture.crash("a");
        await().atMost(TIMEOUT).until(() -> fixture.agents().recover("b", "a") == 0);
        fixture.awaitTable(Map.of(FIRST, "b"));
    }

    @Test
    @Tag("extras")
    void aRecoveryStartsAPairWhoseSecondServerDoesNotExistYet() {
        pair();
        fixture.agents().start("a");
        fixture.awaitProblem("a", "no tiebreaker");

        await().atMost(TIMEOUT).until(() -> fixture.agents().recover("a", "b") == 0);

        fixture.awaitTable(Map.of(FIRST, "a"));
        fixture.agents().start("b");
        fixture.awaitStatus("a", status -> status.stateOf("b").equals("up"));
    }

    private ClusterFile pair() {
        return fixture.cluster(PAIR, List.of(FIRST), hosts -> {
            ClusterFile file = ClusterFile.bare(Timings.TOLERANT);
            PAIR.forEach(id -> file.server(hosts.server(id), true));
            file.server("a").addProperty("priority", 1);
            file.addresses(FIRST);
            return file;
        });
    }

    private void apply(ClusterFile file) {
        fixture.ask("a", "apply", fixture.script("next.json", file.json().toString(), "rw-------"), "--yes");
    }

    private void awaitHealthy() {
        fixture.awaitTable(Map.of(FIRST, "a"));
        PAIR.forEach(it -> fixture.awaitStatus(it, status -> status.problems().isEmpty()));
    }
}
