package flip.lab.e2e.failover;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * An agent that is killed hands over like one that is asked to end: its driver gives everything back, and says its last
 * will.
 */
@NeedsNamespaces
class KilledAgentTest {
    private static final int KILLS = 2;
    private static final Pattern WILL_IS_OUT = Pattern.compile("ip_driver has the last will");

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theSuccessorAnswersLongBeforeTheLeaseWouldHaveEnded() {
        fixture.documented(Timings.TOLERANT).policy("stop").driver("ip_driver");
        fixture.agents().startAll();
        fixture.awaitAllUp();
        fixture.disableLeaseExpiry();
        long begun = System.nanoTime();

        for (int kill = 0; kill < KILLS; kill++) {
            awaitAllUp();
            fixture.agents().agent("flip1").kill();
            fixture.awaitTable(FLIP_HAS_BOTH);
            fixture.awaitAnswer(FIRST, "flip");
            fixture.agents().start("flip1");
        }

        awaitAllUp();
        fixture.assertNeverOnTwoSince(begun);
    }

    private void awaitAllUp() {
        fixture.awaitAllUp();
        fixture.awaitAnswer(FIRST, "flip1");
        fixture.awaitAnswer(SECOND, "flip");
        assertThat(fixture.agents().agent("flip1").awaitLine(WILL_IS_OUT, TIMEOUT))
                .isTrue();
    }
}
