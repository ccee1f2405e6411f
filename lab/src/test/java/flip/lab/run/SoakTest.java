package flip.lab.run;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.sim.Report;
import flip.mutant.Rule;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extras")
class SoakTest {
    @TempDir
    private Path folder;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final List<Report> violated = new ArrayList<>();

    private List<Report> soak(String more) throws InterruptedException {
        String line = "--hours 1 --servers 3 --chaos 60 --folder " + folder + more;
        PrintStream printer = new PrintStream(out, true, StandardCharsets.UTF_8);
        return new Soak(printer, SimOptions.read(line.split(" ")), violated::add).run(Duration.ofMillis(1));
    }

    @Test
    void seedsWithoutViolationAreCounted() throws InterruptedException {
        List<Report> reports = soak("");

        assertThat(violated).isEmpty();
        assertThat(folder).isEmptyDirectory();
        assertThat(out.toString(StandardCharsets.UTF_8))
                .startsWith(reports.size() + " seeds")
                .contains("0 violations");
    }

    @Test
    void aViolationIsSimplifiedAndWrittenDown() {
        String path = folder.toString();

        Rule.LEASE_OUTWEIGHS_RIVAL.verifyWithout(() -> {
            SoakTest mutated = new SoakTest();
            mutated.folder = Path.of(path);
            mutated.assertViolationIsWrittenDown();
        });
    }

    private void assertViolationIsWrittenDown() throws Exception {
        soak(" --no-elections");

        assertThat(violated).isNotEmpty();
        Path trace = folder.resolve("seed-" + violated.get(0).seed() + ".txt");
        assertThat(Files.readAllLines(trace).get(0)).startsWith("needs only: [");
        assertThat(Files.readString(trace))
                .contains(violated.get(0).violation().orElseThrow().invariant());
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("in words: " + trace);
    }
}
