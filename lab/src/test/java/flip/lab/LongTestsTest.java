package flip.lab;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Nobody notices a long test that never runs, so these tests check that the weekly workflow reaches each of them. */
class LongTestsTest {
    private static final Path ROOT = Repository.root();

    @Test
    void eachClassWithLongTestsBelongsToAPart() throws IOException {
        List<String> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(ROOT.resolve("lab/src/test/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file).contains("@Tag(\"long\")")) {
                    classes.add(file.getFileName().toString().replace(".java", ""));
                }
            }
        }

        assertThat(classes).isNotEmpty().isSubsetOf(matches("(\\w+Test)\\b", "bin/test"));
    }

    @Test
    void theWeeklyWorkflowHasAJobForEachPart() throws IOException {
        List<String> parts = new ArrayList<>(List.of("all"));
        parts.addAll(matches("\\$1 (\\w+) (?:anyone|root) ", "bin/test"));

        assertThat(matches("[\\[ ]\"(\\w+)\"", ".github/workflows/ci.yml")).containsExactlyElementsOf(parts);
    }

    private static List<String> matches(String pattern, String file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(ROOT.resolve(file)))
                .results()
                .map(it -> it.group(1))
                .toList();
    }
}
