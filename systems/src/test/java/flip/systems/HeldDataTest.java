package flip.systems;

import static flip.systems.Given.documented;
import static org.assertj.core.api.Assertions.assertThat;

import flip.systems.catalog.ClusterSpecReader;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Verb;
import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What each server knows about the data that others hold. */
class HeldDataTest {
    private static final ClusterSpecReader NONE = text -> {
        throw new IllegalArgumentException(text);
    };
    private static final DatumName GOOD = new DatumName("ip", "192.168.0.2");
    private static final DatumName BAD = new DatumName("ip", "192.168.0.1");

    private final NodeCluster all = new NodeCluster(documented(), NONE);

    /** Otherwise the next server would take it without asking who has it. */
    @Test
    void aDatumIsHeldOnlyOnceItsAliveHasSucceeded() {
        RunOutcome failed = new RunOutcome.Failed(Duration.ZERO, "exit code 1");
        all.testNode("flip1").runOutcomes.put("alive " + BAD.datum(), failed);
        all.testNode("flip").runOutcomes.put("alive " + BAD.datum(), failed);

        all.allStart();
        all.until(() -> {
            assertThat(held("flip")).doesNotContain(BAD);
            assertThat(held("flip2")).doesNotContain(BAD);
            return tries("flip") > 1 && tries("flip1") > 1;
        });
        all.testNode("flip").runOutcomes.clear();
        all.testNode("flip1").runOutcomes.clear();

        all.until(() -> held("flip2").equals(Set.of(GOOD, BAD)));
        assertThat(all.table()).hasSize(2);
    }

    private Set<DatumName> held(String server) {
        return all.testNode(server).node().held(Set.of(GOOD, BAD));
    }

    private long tries(String server) {
        return all.testNode(server).runs.stream()
                .filter(run -> run.verb() == Verb.ALIVE && run.datum().equals(BAD.datum()))
                .count();
    }
}
