package flip.lab.e2e.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.fixture.TwoHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks of the address scripts that need not run them. */
class ScriptTextTest {
    @Test
    void bothScriptsEndWithTheSamePart() throws IOException {
        assertThat(sharedPart("ip_up.sh")).isEqualTo(sharedPart("ip_down.sh"));
    }

    @Test
    void theScriptsCanBeRunAndTheirLibraryCannot() throws IOException {
        List<String> sourced = List.of("/lib/alert.sh", "/lib/conf.sh", "/lib/ifconfig.sh", "/lib/witness.sh");
        assertThat(named(".sh"))
                .allSatisfy(file -> assertThat(Files.isExecutable(Path.of(file)))
                        .as(file)
                        .isEqualTo(sourced.stream().noneMatch(file::endsWith)));
    }

    private static String sharedPart(String script) throws IOException {
        String text = Files.readString(TwoHosts.script(script));
        return text.substring(text.indexOf("# ---- This part is the same"));
    }

    private static List<String> named(String end) throws IOException {
        try (Stream<Path> files = Files.walk(TwoHosts.script(""))) {
            List<String> found = files.map(Path::toString)
                    .filter(each -> each.endsWith(end))
                    .sorted()
                    .toList();
            assertThat(found).isNotEmpty();
            return found;
        }
    }
}
