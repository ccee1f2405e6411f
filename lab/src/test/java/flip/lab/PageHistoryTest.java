package flip.lab;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Command;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.NodeJs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the unit tests of the page's time line, which are written for Node's own test runner. */
class PageHistoryTest {
    private static final Path PAGE = Repository.root().resolve("agent/daemon/src/main/resources/flip/agent/ui");
    private static final String TESTS = "history.test.mjs";

    @Test
    void theTimeLineShowsOnlyOwnersThatAreKnown(@TempDir Path folder) throws IOException {
        NodeJs.assumeInstalled();
        for (String module : List.of("history.js", "model.js", "format.js")) {
            Files.copy(PAGE.resolve(module), folder.resolve(module));
        }
        Files.copy(Repository.root().resolve("lab/src/test/js").resolve(TESTS), folder.resolve(TESTS));

        String report = Command.run("node", folder.resolve(TESTS).toString());

        assertThat(report).containsPattern(" pass [1-9]").contains(" fail 0");
    }
}
