package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The configurations in examples/. The laboratory's GuidesTest runs them. */
class ExamplesTest {
    @SuppressWarnings("StreamResourceLeak") // JUnit closes the stream.
    static Stream<Path> examples() throws IOException {
        return Files.walk(Path.of(System.getProperty("flip.repository", ".."), "examples"))
                .filter(file -> file.endsWith("flip.json"));
    }

    @ParameterizedTest
    @MethodSource("examples")
    void anExampleHasNoProblem(Path example, @TempDir Path folder) throws IOException {
        Path key = Files.writeString(folder.resolve("key"), SharedSecrets.random());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));

        ReadResult result =
                ConfigurationFile.read(
                        Fixtures.text(example),
                        folder.resolve("flip.json"),
                        new LocalIdSource.Anyone(),
                        true);

        assertThat(result.problems()).as(result.report()).isEmpty();
    }
}
