package flip.systems.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The record of changes by command. */
class ManualChangesTest {
    @Test
    void aPathDoesNotStandForLongerOnes() {
        ManualChanges changes = ManualChanges.NONE.with(List.of("servers.web1"));

        assertThat(changes.contains("servers.web1")).isTrue();
        assertThat(changes.contains("servers.web10")).isFalse();
    }

    @Test
    void thousandsOfPathsAreShortenedAndStayProtected() {
        List<String> paths = IntStream.range(0, 5000)
                .mapToObj(it -> "ip.data[10.0.%d.%d]".formatted(it / 250, it % 250))
                .toList();

        ManualChanges changes = ManualChanges.NONE.with(List.of("guard")).with(paths);

        assertThat(String.join("", changes.paths())).hasSizeLessThan(ManualChanges.MAX_LENGTH);
        assertThat(paths).allMatch(changes::contains);
        assertThat(changes.contains("guard")).isTrue();
        assertThat(changes.contains("ip.timeout")).isFalse();
    }

    @Test
    void aPathThatIsNoLineIsProtectedByItsBeginning() {
        ManualChanges changes = ManualChanges.NONE.with(List.of("config.a\tb"));

        assertThat(changes.paths()).containsExactly("config.a*");
        assertThat(changes.contains("config.a\tb")).isTrue();
    }
}
