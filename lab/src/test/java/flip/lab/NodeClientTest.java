package flip.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.lab.e2e.Command;
import flip.lab.e2e.Repository;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the tests of clients/node, which are written for Node's own test runner. */
class NodeClientTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @BeforeEach
    void requireNode() {
        String check = "process.exit(parseInt(process.versions.node) >= 18 ? 0 : 1)";
        assumeTrue(
                Command.attempt("", TIMEOUT, "env", "node", "-e", check).exitCode() == 0,
                "Node 18 or later is not installed");
    }

    @Test
    void theClientWorksWithAScriptedSocket() {
        assertPasses("client.test.js");
    }

    private static void assertPasses(String name) {
        String file = Repository.root().resolve("clients/node/test").resolve(name).toString();

        Command.Result result = Command.attempt("", TIMEOUT, "node", file);

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output()).containsPattern(" pass [1-9]");
    }
}
