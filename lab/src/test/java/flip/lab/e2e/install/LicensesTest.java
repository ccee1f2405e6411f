package flip.lab.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Repository;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The licence texts and notices in the agent's jar. */
@Tag("e2e")
@Tag("smoke")
class LicensesTest {
    /** Package and files of a row of THIRD-PARTY.txt. */
    private static final Pattern ROW = Pattern.compile("\\| (\\S+) +\\| (.+\\.txt)");

    @Test
    void everyLibraryInTheJarHasItsLicence() throws IOException {
        Path built = Repository.root().resolve("agent/target/flip.jar");
        try (FileSystem jar = FileSystems.newFileSystem(built);
                Stream<Path> entries = Files.walk(jar.getPath("/"))) {
            Path index = jar.getPath("META-INF/licenses/THIRD-PARTY.txt");
            List<String> licensed = new ArrayList<>(List.of("/flip/"));
            Matcher row = ROW.matcher(Files.readString(index));
            while (row.find()) {
                licensed.add("/" + row.group(1).replace('.', '/') + "/");
                for (String file : row.group(2).split(" ", -1)) {
                    assertThat(index.resolveSibling(file)).isNotEmptyFile();
                }
            }

            Stream<String> unlicensed = entries.map(
                            entry -> entry.toString().replaceFirst("^/META-INF/versions/\\d+", ""))
                    .filter(name -> name.endsWith(".class"))
                    .filter(name -> licensed.stream().noneMatch(name::startsWith));

            assertThat(unlicensed).as("classes without a row in %s", index).isEmpty();
            assertThat(index.resolveSibling("flip/LICENSE")).isNotEmptyFile();
        }
    }
}
