package flip.lab.e2e;

import static flip.lab.e2e.Scene.FIRST;
import static flip.lab.e2e.Scene.FLIP_HAS_BOTH;
import static flip.lab.e2e.Scene.SECOND;
import static flip.lab.e2e.Scene.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * An agent that is killed hands over like one that is asked to end: its driver gives everything
 * back, and says its last will.
 */
@NeedsNamespaces
class KilledAgentTest {
    private static final int KILLS = 2;
    private static final Pattern WILL_IS_OUT = Pattern.compile("ip_driver has the last will");

    @RegisterExtension private final Scene scene = new Scene();

    @Test
    void theSuccessorAnswersLongBeforeTheLeaseWouldHaveEnded() {
        scene.documented(Timings.TOLERANT).policy("stop").driver("ip_driver");
        scene.agents().startAll();
        scene.awaitAllUp();
        scene.disableLeaseExpiry();
        long begun = System.nanoTime();

        for (int kill = 0; kill < KILLS; kill++) {
            awaitAllUp();
            scene.agents().agent("flip1").kill();
            scene.awaitTable(FLIP_HAS_BOTH);
            scene.awaitAnswer(FIRST, "flip");
            scene.agents().start("flip1");
        }

        awaitAllUp();
        scene.assertNeverOnTwoSince(begun);
    }

    private void awaitAllUp() {
        scene.awaitAllUp();
        scene.awaitAnswer(FIRST, "flip1");
        scene.awaitAnswer(SECOND, "flip");
        assertThat(scene.agents().agent("flip1").awaitLine(WILL_IS_OUT, TIMEOUT)).isTrue();
    }
}
