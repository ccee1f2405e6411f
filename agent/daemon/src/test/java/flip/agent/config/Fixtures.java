package flip.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import flip.agent.config.value.Settings;
import flip.systems.catalog.ClusterSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** Configurations for tests. */
final class Fixtures {
    /** Path that each fixture pretends to have, so that messages are the same on every host. */
    private static final Path FOLDER = Path.of("/etc/flip");

    private Fixtures() {}

    static String documented() {
        return text(resource("flip-documented.json"));
    }

    static ImmutableList<Path> good() {
        return in("config/good");
    }

    static ImmutableList<Path> bad() {
        return in("config/bad");
    }

    static ReadResult read(Path fixture, boolean strict) {
        return ConfigurationFile.read(
                text(fixture), FOLDER.resolve(fixture.getFileName().toString()), new LocalIdSource.Anyone(), strict);
    }

    static ReadResult read(String text, LocalIdSource self) {
        return ConfigurationFile.read(text, FOLDER.resolve("flip.json"), self, false);
    }

    static Settings accepted(String text, LocalIdSource self) {
        ReadResult readResult = read(text, self);
        assertThat(readResult).as(readResult.report()).isInstanceOf(ReadResult.Accepted.class);
        return ((ReadResult.Accepted) readResult).settings();
    }

    static ClusterSpec clusterSpec(String text) {
        return accepted(text, new LocalIdSource.Anyone()).clusterSpec();
    }

    /** All problems, one on each line. */
    static String problems(String text) {
        StringBuilder lines = new StringBuilder();
        read(text, new LocalIdSource.Anyone())
                .problems()
                .forEach(problem -> lines.append(problem.line()).append('\n'));
        return lines.toString();
    }

    static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ImmutableList<Path> in(String folder) {
        try (Stream<Path> files = Files.list(resource(folder))) {
            return files.filter(file -> file.toString().endsWith(".json"))
                    .sorted()
                    .collect(ImmutableList.toImmutableList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Path resource(String name) {
        try {
            return Path.of(
                    Objects.requireNonNull(Fixtures.class.getClassLoader().getResource(name), name)
                            .toURI());
        } catch (URISyntaxException e) {
            throw new AssertionError(e);
        }
    }
}
