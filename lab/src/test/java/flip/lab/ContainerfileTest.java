package flip.lab;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The image gets no recommended packages, so it has to name all that an installation of the .deb brings along. */
class ContainerfileTest {
    @Test
    void theImageHasWhatWitnessesAndAlertsNeed() throws IOException {
        List<String> ofTheDeb = words("packaging/deb/control", "(?m)^(?:Depends|Recommends): (.*)").stream()
                .filter(it -> !it.contains("headless")) // The archive has its own Java.
                .toList();

        assertThat(words("Containerfile", "apt-get install (.*)"))
                .containsAll(ofTheDeb)
                .contains("ca-certificates"); // curl trusts no server without them.
    }

    private static List<String> words(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Repository.root().resolve(file)))
                .results()
                .flatMap(it -> Pattern.compile("( \\([^)]*\\))?([ ,|]+|$)").splitAsStream(it.group(1)))
                .toList();
    }
}
