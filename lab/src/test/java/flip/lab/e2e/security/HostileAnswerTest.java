package flip.lab.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.JavaCommand;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.HostileTlsServer;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A stranger who answers for the target of a health check. */
@NeedsNamespaces
@Tag("extras")
class HostileAnswerTest {

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aCertificateThatFillsAnyHeapOnlyFailsTheCheck() {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        String check =
                "[{\"http\": \"https://%s/\"}]".formatted(fixture.host("flip2").ip());
        file.system(ClusterFile.SYSTEM).add("health", JsonParser.parseString(check));
        Daemon target = Daemon.start(
                fixture.host("flip2"),
                JavaCommand.of(HostileTlsServer.class),
                Map.of(),
                fixture.agents().folder().resolve("target.log"));

        fixture.agents().startAll();

        assertThat(target.awaitLine(Pattern.compile("answered 12"), ClusterExtension.TIMEOUT))
                .isTrue();
        fixture.awaitProblem("flip2", "flip1 fails its health check, so it cannot serve system ip");
        assertThat(file.serverIds()).allMatch(id -> fixture.agents().agent(id).isRunning());
        assertThat(fixture.agents().diagnostics()).doesNotContain("nearly full");
    }
}
