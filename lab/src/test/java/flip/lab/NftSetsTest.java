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

/**
 * An nft up to 1.1.1 crashes on a set that a later one has made with {@code type}, but not on one with {@code typeof}.
 * A host has only one version of nft, so this test reads the declarations.
 */
class NftSetsTest {
    private static final Pattern DECLARATION = Pattern.compile("\\b(set|map) [^{]+ \\{ type");

    @Test
    void eachSetIsDeclaredSoThatAnOlderNftCanReadIt() throws IOException {
        List<String> declarations = new ArrayList<>();
        for (String folder : List.of("agent/linux/src/main/java", "scripts")) {
            try (Stream<Path> files = Files.walk(Repository.root().resolve(folder))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Files.readAllLines(file).stream()
                            .filter(DECLARATION.asPredicate())
                            .forEach(declarations::add);
                }
            }
        }

        assertThat(declarations).isNotEmpty().allMatch(it -> it.contains("{ typeof "));
    }
}
