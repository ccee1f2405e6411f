package flip.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.agent.api.WitnessReport;
import flip.agent.compatibility.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The records that a real pair of a release has left in its witness still mean the same. In each sample web2 crashed,
 * and web1 got the casting vote, and gave it back when it shut down. Now web2 starts alone.
 */
@Tag("slow")
class WitnessCompatibilityTest {
    private static final Path WITNESS_DIR =
            Path.of(System.getProperty("flip.repository", "../.."), "scripts/witness_dir.sh");

    @TempDir
    private Path folder;

    static List<Release> releases() {
        return Release.having("witness");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theHandoffRecordLetsThePartnerServe(Release release) throws IOException {
        FrozenAgent.copy(release.path("witness/store"), folder.resolve("claims"));

        try (FrozenAgent agent = start(release)) {
            agent.awaitApi();

            await().atMost(FrozenAgent.TIMEOUT).until(() -> winner(agent).equals("web2"));
            await().atMost(FrozenAgent.TIMEOUT).until(() -> held(agent) == 3);
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void withoutThatRecordTheClaimKeepsThePartnerFromServing(Release release) throws IOException {
        Path store = FrozenAgent.copy(release.path("witness/store"), folder.resolve("claims"));
        try (Stream<Path> files = Files.list(store)) {
            for (Path file : files.toList()) {
                if (Files.readString(file).startsWith("flip1:")) {
                    Files.delete(file);
                }
            }
        }

        try (FrozenAgent agent = start(release)) {
            agent.awaitApi();

            await().atMost(FrozenAgent.TIMEOUT).until(() -> winner(agent).equals("web1"));
            assertThat(held(agent)).isZero();
        }
    }

    private FrozenAgent start(Release release) throws IOException {
        FrozenAgent.copy(release.path("witness/data_dir"), folder.resolve("data"));
        Path conf = Files.writeString(folder.resolve("conf"), "directory=" + folder.resolve("claims") + "\n");
        Files.setPosixFilePermissions(conf, PosixFilePermissions.fromString("rw-------"));
        FrozenAgent.script(
                folder.resolve("store"),
                "WITNESS_CONF='%s' exec '%s' \"$@\"".formatted(conf, WITNESS_DIR.toAbsolutePath()));
        return new FrozenAgent(folder, "web2", release.text("witness/flip.json"), "the key of all frozen samples");
    }

    private static String winner(FrozenAgent agent) throws IOException {
        WitnessReport witness = agent.status().witness();
        return witness == null ? "" : witness.winner();
    }

    private static long held(FrozenAgent agent) throws IOException {
        return Objects.requireNonNull(agent.status().systems().get("ip")).data().values().stream()
                .filter(it -> it.here().equals("alive"))
                .count();
    }
}
