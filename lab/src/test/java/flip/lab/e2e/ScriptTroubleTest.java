package flip.lab.e2e;

import static flip.lab.e2e.ClusterExtension.ALL_UP;
import static flip.lab.e2e.ClusterExtension.FIRST;
import static flip.lab.e2e.ClusterExtension.FLIP_HAS_BOTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A script that misbehaves is told of in clear lines, and the addresses beside it are served. */
@NeedsNamespaces
class ScriptTroubleTest {
    private static final String SYSTEM = "job";
    private static final String DATUM = "job1";
    private static final int SCRIPT_TIMEOUT_MILLIS = 1000;
    private static final long MAX_LOG_BYTES = 4 << 20;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aScriptThatFailsIsToldOfEvenOnTheArbiter() {
        startWith("echo the disk is on fire >&2\nexit 7\n");

        assertSomebodySays(LogPatterns.scriptTrouble(SYSTEM, DATUM, "\\b7\\b"));
        assertSomebodySays(Pattern.compile("the disk is on fire"));
        fixture.awaitProblem("flip2", DATUM + " is on no server: `alive` has not succeeded");
        assertAddressesAreServed();
    }

    /** In /tmp, a user could put a link in its place. */
    @Test
    void thePipeOfAScriptIsInAFolderOfRoot() {
        assumeTrue(Files.isWritable(Path.of("/run")), "only root writes there");

        startWith("readlink /proc/$$/fd/1\nexit 7\n");

        assertSomebodySays(Pattern.compile(" /run/flip-scripts-"));
    }

    @Test
    void aScriptThatHangsIsEndedAndToldOf() {
        startWith("trap '' TERM\nwhile :; do sleep 1; done\n");

        assertSomebodySays(LogPatterns.scriptTrouble(SYSTEM, DATUM, "not over within|timed out|too long|killed"));
        assertAddressesAreServed();
    }

    @Test
    void aScriptThatFloodsItsOutputIsCutShort() throws IOException {
        startWith("yes 'a very long line of output that nobody wants to read' | head -c 50000000\n");

        assertSomebodySays(LogPatterns.scriptTrouble(SYSTEM, DATUM, "output|cut|bytes|more|alive"));
        assertAddressesAreServed();
        for (String name : List.of("flip", "flip1")) {
            assertThat(Files.size(fixture.agents().folder().resolve(name + ".log")))
                    .as("length of the log of %s", name)
                    .isLessThan(MAX_LOG_BYTES);
        }
    }

    @Test
    void aScriptThatLeavesAChildHoldingItsOutputIsDoneAllTheSame() {
        startWith("sleep 600 &\necho ready\nexit 0\n");

        assertSomebodySays(Pattern.compile("ready"));
        assertAddressesAreServed();
        fixture.awaitStatus("flip1", status -> status.here(SYSTEM, DATUM).equals("alive"));
    }

    private void startWith(String alive) {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        String up = fixture.script("alive", "#!/bin/sh\n" + alive, "rwxr-xr-x");
        String down = fixture.script("down", "#!/bin/sh\nexit 0\n", "rwxr-xr-x");
        JsonObject system = file.system(SYSTEM, up, down, DATUM);
        system.addProperty("timeout", SCRIPT_TIMEOUT_MILLIS);
        for (String server : List.of("flip", "flip1")) {
            file.server(server).getAsJsonArray("systems").add(SYSTEM);
        }
        fixture.agents().startAll();
    }

    /** All up, and after the owner is gone. */
    private void assertAddressesAreServed() {
        fixture.awaitTable(ALL_UP);
        fixture.crash("flip1");
        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.awaitAnswer(FIRST, "flip");
        fixture.bootAndStart("flip1");
        fixture.awaitTable(ALL_UP);
    }

    private void assertSomebodySays(Pattern what) {
        fixture.awaitLogLine(what, "flip", "flip1");
    }
}
