package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import flip.agent.config.value.SharedSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The configurations in examples/ and in the guides. The laboratory's GuidesTest runs them. */
class ExamplesTest {
    private static final Path ROOT = Path.of(System.getProperty("flip.repository", "../.."));

    /** A complete file, in a block of JSON or in a shell's here-document. */
    private static final Pattern FILE = Pattern.compile("(?ms)^\\{\n  \"key_file\".*?^}\n");

    static List<Named<String>> shownFiles() throws IOException {
        List<Named<String>> shown = new ArrayList<>();
        try (Stream<Path> pages = Files.list(ROOT.resolve("docs/guides"))) {
            for (Path page : pages.toList()) {
                FILE.matcher(Fixtures.text(page))
                        .results()
                        .forEach(file -> shown.add(Named.of(page.toString(), file.group())));
            }
        }
        return shown;
    }

    @SuppressWarnings("StreamResourceLeak") // JUnit closes the stream.
    static Stream<Path> examples() throws IOException {
        return Files.walk(ROOT.resolve("examples")).filter(file -> file.endsWith("flip.json"));
    }

    @ParameterizedTest
    @MethodSource("examples")
    void aGuideShowsEachExample(Path example) throws IOException {
        assertThat(shownFiles()).map(Named::getPayload).contains(Fixtures.text(example));
    }

    @ParameterizedTest
    @MethodSource("shownFiles")
    void aShownFileHasNoProblem(String file, @TempDir Path folder) throws IOException {
        Path key = Files.writeString(folder.resolve("key"), SharedSecrets.random());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));

        ReadResult result = ConfigurationFile.read(
                file.replace("/etc/flip/key", key.toString()),
                folder.resolve("flip.json"),
                new LocalIdSource.Anyone(),
                true);

        assertThat(result.problems()).as(result.report()).isEmpty();
    }
}
