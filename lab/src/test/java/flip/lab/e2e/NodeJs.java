package flip.lab.e2e;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;

/** Node.js, for the tests of clients/node. */
public final class NodeJs {
    private NodeJs() {}

    /** Skips the test unless the client can run here. */
    public static void assumeInstalled() {
        String check = "process.exit(parseInt(process.versions.node) >= 18 ? 0 : 1)";
        assumeTrue(
                Command.attempt("", Duration.ofMinutes(1), "env", "node", "-e", check)
                                .exitCode()
                        == 0,
                "Node 18 or later is not installed");
    }

    /** Returns the full path of a file in clients/node. */
    public static String file(String name) {
        return Repository.root().resolve("clients/node").resolve(name).toString();
    }
}
