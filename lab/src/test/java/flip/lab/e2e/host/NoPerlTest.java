package flip.lab.e2e.host;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Debian always has Perl, so no other test would notice that flip needs it. */
@NeedsNamespaces
class NoPerlTest {
    /** Only the agent sees these mounts: {@code ip netns exec} makes a mount namespace. */
    private static final String HIDE_PERL =
            "for each in /usr/bin/perl* $(command -v perl); do mount --bind /dev/null $each; done; ! perl -v 2>/dev/null";

    private static final String JOB = """
            #!/bin/sh
            echo "$FLIP_SERVER" >"$0.out"
            exec sleep 600
            """;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void anAddressAndAJobFailOver() throws IOException {
        ClusterFile file = fixture.documented(Timings.TOLERANT).driver("ip_driver");
        file.with("job", "{'run': '%s'}".formatted(fixture.script("job", JOB, "rwxr-xr-x")));
        List.of("flip", "flip1")
                .forEach(id -> file.server(id).getAsJsonArray("systems").add("job"));
        Path runsOn = Files.createFile(fixture.agents().folder().resolve("job.out"));
        file.serverIds().forEach(id -> fixture.agents().startAfter(id, HIDE_PERL));
        fixture.awaitAllUp();
        fixture.awaitAnswer(FIRST, "flip1");
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(runsOn).hasContent("flip1"));

        fixture.agents().agent("flip1").kill();

        fixture.awaitAnswer(FIRST, "flip");
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(runsOn).hasContent("flip"));
        fixture.awaitLogLine(Pattern.compile("ip_watch, process \\d+, is ready"), "flip");
        // Exit code 0 is no failure: a helper ends with it after it has sent the last will of a stalled agent.
        assertThat(fixture.agents().diagnostics()).doesNotContainPattern("ip_watch has ended(?!, with exit code 0)");
    }
}
