package flip.lab;

import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.Command;
import flip.lab.e2e.fixture.NodeJs;
import org.junit.jupiter.api.Test;

/** Runs the unit tests of clients/node, which are written for Node's own test runner. */
class NodeClientTest {
    @Test
    void theClientWorksWithAScriptedSocket() {
        NodeJs.assumeInstalled();

        String report = Command.run("node", NodeJs.file("test/client.test.js"));

        assertThat(report).containsPattern(" pass [1-9]").contains(" fail 0");
    }
}
