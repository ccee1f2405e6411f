package flip.lab.e2e.host;

import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.RunsAlone;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A configuration that does not fit into the heap of an owner, whose data are held by scripts. On a busy host the
 * release may come too late: see docs/background/threat-model.md.
 */
@NeedsNamespaces
@RunsAlone("If the agent ends before its down, flip release must start a JVM within the lease.")
@Tag("extras")
class FullHeapTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void anAgentWhoseMemoryFillsUpLeavesNoAddressBehind() {
        ClusterFile huge = fixture.documented(Timings.TOLERANT).policy("stop").copy();
        fixture.agents().start("flip");
        fixture.agents().start("flip2");
        Daemon owner = fixture.agents().startAfter("flip1", "export FLIP_JAVA_OPTIONS=-Xmx14m");
        fixture.awaitAllUp();
        long begun = System.nanoTime();

        huge.system(
                "huge",
                "up",
                "down",
                IntStream.range(0, 45_000).mapToObj(Integer::toString).toArray(String[]::new));
        fixture.agents().reload("flip1", huge);

        assertThat(owner.awaitEnd(TIMEOUT)).isTrue();
        assertThat(owner.exitCode()).isEqualTo(3);
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        assertThat(owner.awaitLine(Pattern.compile("released|nothing to release"), TIMEOUT))
                .isTrue();
        fixture.assertNeverOnTwoSince(begun);
    }
}
