package flip.lab;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Command;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.NodeJs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the unit tests of the page's modules, which are written for Node's own test runner. */
class PageModulesTest {
    private static final Path PAGE = Repository.root().resolve("agent/daemon/src/main/resources/flip/agent/ui");

    @ParameterizedTest
    @ValueSource(strings = {"history.test.mjs", "model.test.mjs"})
    void theModulesPassTheirTests(String tests, @TempDir Path folder) throws IOException {
        NodeJs.assumeInstalled();
        for (String module : List.of("history.js", "model.js", "format.js")) {
            Files.copy(PAGE.resolve(module), folder.resolve(module));
        }
        Files.copy(Repository.root().resolve("lab/src/test/js").resolve(tests), folder.resolve(tests));

        String report = Command.run("node", folder.resolve(tests).toString());

        assertThat(report).containsPattern(" pass [1-9]").contains(" fail 0");
    }
}
