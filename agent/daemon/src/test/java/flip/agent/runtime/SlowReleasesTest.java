package flip.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import flip.agent.compatibility.Release;
import flip.agent.config.AgreedSpecReader;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.Verb;
import flip.systems.event.Run;
import flip.systems.event.RunOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowReleasesTest {
    private static final ClusterSpec SPEC = spec(100, "stop", false);

    @TempDir
    private Path folder;

    private static ClusterSpec spec(int guardMillis, String policy, boolean kernelLease) {
        String text = """
                {"guard": %d, "servers": {"a": {"ip": "127.0.0.1", "port": 1, "systems": ["s"]}},
                 "cluster": {"system": {"s": {
                   "driver": "own", "no_quorum_policy": "%s", "kernel_lease": %s, "data": ["1"]}}}}
                """;
        return new AgreedSpecReader(new ServerId("a")).read(text.formatted(guardMillis, policy, kernelLease));
    }

    private static void run(SlowReleases releases, Verb verb, int millis) {
        run(releases, new ResourceAgent.Driver("own"), verb, millis);
    }

    private static void run(SlowReleases releases, ResourceAgent tool, Verb verb, int millis) {
        Duration took = Duration.ofMillis(millis);
        releases.runStarted(
                new Run(1, "s", "1", verb, tool, "{}", ImmutableSortedMap.of(), took, took, Supervision.NONE));
        releases.runEnded(1, new RunOutcome.Succeeded(took));
    }

    @Test
    void theFileIsWrittenAsInEachRelease() throws IOException {
        try (SlowReleases releases = new SlowReleases(folder)) {
            releases.use(SPEC);
            run(releases, Verb.ALIVE, 1);
            run(releases, Verb.DOWN, 412);
        }

        Release.assertKeptSinceEach("slow-releases.list", Files.readAllLines(folder.resolve("slow-releases")));
    }

    @ParameterizedTest
    @CsvSource({"1000, 1", "1300, 0"})
    void theFileOfAnEarlierReleaseIsJudgedByTheGuardOfItsSystem(int guardMillis, int warnings) throws IOException {
        Release release = Release.having("data_dir/slow-releases").get(0);
        Files.copy(release.path("data_dir/slow-releases"), folder.resolve("slow-releases"));
        String text =
                release.text("data_dir/undo-3.json").replace("\"alive\"", "\"guard\":" + guardMillis + ",\"alive\"");

        try (SlowReleases releases = new SlowReleases(folder)) {
            releases.use(AgreedSpecReader.forAnyServer().read(text));

            assertThat(releases.warnings())
                    .hasSize(warnings)
                    .allMatch(it -> it.line().contains("1214 ms"));
        }
    }

    @Test
    void onlyAQuickReleaseOfAHeldDatumEndsTheWarning() {
        try (SlowReleases releases = new SlowReleases(folder)) {
            releases.use(SPEC);
            run(releases, Verb.ALIVE, 1);
            run(releases, Verb.DOWN, 101);
            run(releases, Verb.DOWN, 1);
            assertThat(releases.warnings()).singleElement().asString().contains("101 ms");

            run(releases, Verb.ALIVE, 500);
            run(releases, Verb.DOWN, 100);
            assertThat(releases.warnings()).isEmpty();
        }
    }

    @Test
    void aConfigurationThatDoesNotRelyOnTheReleaseEndsTheWarning() {
        try (SlowReleases releases = new SlowReleases(folder)) {
            for (ClusterSpec next :
                    List.of(spec(200, "stop", false), spec(100, "freeze", false), spec(100, "stop", true))) {
                releases.use(SPEC);
                run(releases, Verb.ALIVE, 1);
                run(releases, Verb.DOWN, 101);

                releases.use(next);

                assertThat(releases.warnings()).isEmpty();
            }
        }
    }

    @Test
    void aSlowScriptCountsBesideAQuickDriverWithAKernelLease() {
        String text = spec(100, "stop", true)
                .configuration()
                .text()
                .replace("\"driver\"", "\"alive\": \"u\", \"down\": \"d\", \"guard\": 100, \"driver\"");
        ResourceAgent scripts = new ResourceAgent.Scripts("u", "d");
        try (SlowReleases releases = new SlowReleases(folder)) {
            releases.use(new AgreedSpecReader(new ServerId("a")).read(text));

            run(releases, Verb.ALIVE, 1);
            run(releases, scripts, Verb.ALIVE, 1);
            run(releases, Verb.DOWN, 1);
            run(releases, scripts, Verb.DOWN, 101);

            assertThat(releases.warnings()).singleElement().asString().contains("101 ms");
        }
    }
}
