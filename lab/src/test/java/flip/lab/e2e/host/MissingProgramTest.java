package flip.lab.e2e.host;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server lacks a program that its driver needs. */
@NeedsNamespaces
@Tag("extras")
class MissingProgramTest {
    /** The helper finds no native library. */
    private static final String WITHOUT_HELPER = "export FLIP_HELPER_OPTIONS=-Dos.arch=unknown";

    private static final String WITHOUT_NFT = "mount --bind /dev/null \"$(command -v nft)\"";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    /** Its release failed as well, so the address counted as held there, and was on nobody. */
    @Test
    void theServerThatWorksKeepsTheAddresses() {
        fixture.documented(Timings.TOLERANT).driver("ip_driver").policy("stop");
        fixture.agents().startAll();
        fixture.awaitAllUp();
        fixture.crash("flip1");
        fixture.awaitAnswer(FIRST, "flip");

        fixture.host("flip1").boot();
        fixture.agents().startAfter("flip1", WITHOUT_HELPER);

        fixture.awaitStatus(
                "flip2", status -> status.problems().stream().anyMatch(it -> it.contains("is not assigned to flip1")));
        fixture.awaitAnswer(FIRST, "flip");
        fixture.awaitAnswer(SECOND, "flip");
        fixture.awaitProblem("flip1", "no native library for linux-unknown: use scripts");
        fixture.assertNothingMovesFor(Duration.ofSeconds(8));

        // Without nft the driver works, so the server comes last, and is still a standby.
        fixture.crash("flip1");
        fixture.host("flip1").boot();
        fixture.agents().startAfter("flip1", WITHOUT_NFT);

        fixture.awaitProblem("flip2", "flip1 is deprioritized for system ip: flip1 has no kernel lease");
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        assertThat(fixture.agents().agent("flip1").lines()).noneMatch(it -> it.contains("to flip1"));
        // The status promises nothing of a standby that is in worse health than the owner.
        fixture.awaitStatus("flip2", status -> status.failuresTolerated() == 0);
        fixture.crash("flip");
        fixture.awaitAnswer(FIRST, "flip1");
    }
}
