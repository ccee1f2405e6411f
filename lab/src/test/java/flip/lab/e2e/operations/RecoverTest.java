package flip.lab.e2e.operations;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two of three voters are gone for good, and an operator says so on the third. */
@NeedsNamespaces
class RecoverTest {
    private static final int REFUSED = 1;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theLastVoterGoesOnAndNewDisksJoinIt() throws IOException {
        fixture.allUp(Timings.TOLERANT);
        String clusterId = clusterId("flip");
        assertThat(fixture.agents().recover("flip", "flip1", "flip2"))
                .as("it is refused while a quorum is there")
                .isEqualTo(REFUSED);
        fixture.crash("flip1");
        fixture.crash("flip2");
        fixture.awaitStatus("flip", status -> !status.leased());
        fixture.awaitTable(ClusterExtension.NOBODY_HAS_ANY);
        // How long a crashed machine takes to be gone is not the question here.
        long begin = System.nanoTime();
        long beginMillis = System.currentTimeMillis();
        wipe("flip1");
        wipe("flip2");

        // It is refused until nobody has heard them for ping_timeout + guard.
        await().atMost(ClusterExtension.TIMEOUT).until(() -> fixture.agents().recover("flip", "flip1", "flip2") == 0);

        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.awaitAnswer(FIRST, "flip");
        fixture.awaitAnswer(SECOND, "flip");
        assertThat(clusterId("flip")).isNotEqualTo(clusterId);
        assertThat(AgentStatus.ask(fixture.agents().socket("flip"))
                        .json()
                        .get("epoch")
                        .getAsLong())
                .isGreaterThan(beginMillis);
        fixture.bootAndStart("flip1");
        fixture.bootAndStart("flip2");
        fixture.awaitAllUp();
        fixture.awaitTable(ALL_UP);
        fixture.awaitStatus("flip1", status -> voters(status) == 3);
        assertThat(clusterId("flip1")).isEqualTo(clusterId("flip"));
        fixture.assertNeverOnTwoSince(begin);
    }

    private static int voters(AgentStatus status) {
        return status.json().getAsJsonObject("quorum").get("voters").getAsInt();
    }

    private String clusterId(String server) throws IOException {
        return AgentStatus.ask(fixture.agents().socket(server))
                .json()
                .get("cluster_id")
                .getAsString();
    }

    private void wipe(String server) throws IOException {
        Path disk = fixture.agents().dataDir(server);
        Files.move(disk, disk.resolveSibling(disk.getFileName() + "-lost"));
    }
}
