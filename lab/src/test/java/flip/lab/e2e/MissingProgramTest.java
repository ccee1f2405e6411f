package flip.lab.e2e;

import static flip.lab.e2e.Scene.FIRST;
import static flip.lab.e2e.Scene.SECOND;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server lacks a program without which its driver does not start. */
@NeedsNamespaces
class MissingProgramTest {
    /** In a file system of its own. */
    private static final String WITHOUT_PERL = "mount --bind /dev/null \"$(command -v perl)\"";

    @RegisterExtension private final Scene scene = new Scene();

    /** Its release failed as well, so the address counted as held there, and was on nobody. */
    @Test
    void theServerThatWorksKeepsTheAddresses() {
        scene.documented(Timings.TOLERANT).driver("ip_driver").policy("stop");
        scene.agents().startAll();
        scene.awaitAllUp();
        scene.crash("flip1");
        scene.awaitAnswer(FIRST, "flip");

        scene.host("flip1").boot();
        scene.agents().startAfter("flip1", WITHOUT_PERL);

        scene.awaitStatus(
                "flip2",
                status ->
                        status.problems().stream()
                                .anyMatch(it -> it.contains("is not given to flip1")));
        scene.awaitAnswer(FIRST, "flip");
        scene.awaitAnswer(SECOND, "flip");
        scene.assertNothingMovesFor(Duration.ofSeconds(8));
    }
}
