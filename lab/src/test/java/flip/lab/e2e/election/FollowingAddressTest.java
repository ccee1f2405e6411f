package flip.lab.e2e.election;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real addresses follow real candidates. The arbiter flip2 does not carry them. */
@NeedsNamespaces
class FollowingAddressTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theAddressesFollowTheLeaderThroughLeaveKillAndDrain() {
        long begun = System.nanoTime();
        ClusterFile file =
                fixture.documented(Timings.TOLERANT).driver("ip_driver").maxTtl(Duration.ofSeconds(10));
        file.with("ip", "{'follow': '/db'}");
        file.serverIds().forEach(it -> startAgent(it, file));
        fixture.awaitProblem("flip2", "has no owner: it follows /db, which has no leader");
        assertThat(fixture.lab().timeline().since(begun)).isEmpty();

        Daemon first = startCandidate("flip");
        awaitOwner("flip");
        fixture.awaitStatus("flip1", it -> it.problems().isEmpty() && it.failuresTolerated() == 1);

        Daemon second = startCandidate("flip1");
        signalGroup(first, Daemon.TERM);
        awaitOwner("flip1");

        startCandidate("flip");
        signalGroup(second, Netns.KILL);
        awaitOwner("flip");

        startCandidate("flip1");
        fixture.awaitStatus(
                "flip1",
                it -> it.json().getAsJsonObject("elections").get("candidates").getAsInt() == 1);
        assertThat(fixture.ask("flip2", "drain", "flip")).contains("flip is drained");
        awaitOwner("flip1");

        fixture.assertNeverOnTwoSince(begun);
    }

    private void startAgent(String host, ClusterFile file) {
        JsonObject elections = new JsonObject();
        elections.addProperty("socket", socket(host));
        ClusterFile own = file.copy();
        own.json().add("elections", elections);
        fixture.agents().start(host, host, own);
    }

    /** Starts a candidate that tries again if a busy machine makes it lose its permit. */
    private Daemon startCandidate(String host) {
        return Daemon.start(
                fixture.host(host),
                List.of(
                        "sh",
                        "-c",
                        "while \"$0\" elect /db -- sleep 600; [ $? = 75 ]; do :; done",
                        Repository.launcher().toString()),
                Map.of("FLIP_ELECT_SOCKET", socket(host)),
                fixture.agents().folder().resolve(host + "-candidate.log"));
    }

    private static void signalGroup(Daemon candidate, int signal) {
        Netns.signal(-candidate.pid(), signal);
    }

    private String socket(String host) {
        return fixture.agents().folder().resolve(host + "-elect.sock").toString();
    }

    private void awaitOwner(String host) {
        fixture.awaitTable(Map.of(FIRST, host, SECOND, host));
    }
}
