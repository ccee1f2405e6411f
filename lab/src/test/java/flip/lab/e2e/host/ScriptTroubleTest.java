package flip.lab.e2e.host;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import flip.lab.e2e.AgentStatus;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.LogPatterns;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A script that misbehaves is told of in clear lines, and the addresses beside it are served. */
@NeedsNamespaces
@Tag("extras")
class ScriptTroubleTest {
    private static final int SCRIPT_TIMEOUT_MILLIS = 1000;
    private static final long MAX_LOG_BYTES = 4 << 20;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    /** Each script has a system of its own in the same cluster, so one failover shows that none of them holds it up. */
    @Test
    void scriptsThatFailHangFloodOrLeaveAChildAreReportedAndHoldUpNoAddress() throws IOException {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        addSystem(file, "failing", "echo the disk is on fire >&2\nreadlink /proc/$$/fd/1\nexit 7\n");
        addSystem(file, "hanging", "trap '' TERM\nwhile :; do sleep 1; done\n");
        addSystem(file, "flooding", "yes 'a very long line of output that nobody wants to read' | head -c 50000000\n");
        addSystem(file, "forking", "sleep 600 &\necho the child has started\nexit 0\n");

        fixture.agents().startAll();

        assertTroubleIsLogged("failing", "\\b7\\b");
        assertSomebodySays(Pattern.compile("the disk is on fire"));
        fixture.awaitStatus(
                "flip2",
                status -> status.problems().stream()
                        .anyMatch(it -> it.matches(".*failing1 has no owner: \\S+ has not acquired it yet.*")));
        // In /tmp, a user could put a link in the place of the script's pipe.
        assertSomebodySays(Pattern.compile(" /run/flip-scripts-"));
        assertTroubleIsLogged("hanging", "not over within|timed out|too long|killed");
        assertTroubleIsLogged("flooding", "output|cut|bytes|more|alive");
        assertSomebodySays(Pattern.compile("the child has started"));

        assertAddressesAreServed();
        await("a script is done although its child holds its output")
                .atMost(ClusterExtension.TIMEOUT)
                .until(() -> isAlive("flip", "forking") || isAlive("flip1", "forking"));
        for (String name : List.of("flip", "flip1")) {
            assertThat(Files.size(fixture.agents().folder().resolve(name + ".log")))
                    .as("length of the log of %s", name)
                    .isLessThan(MAX_LOG_BYTES);
        }
    }

    @Test
    void aBrokenJobHoldsUpNoCommandAndGetsAFreshStartAfterADisable() throws IOException {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        Path repaired = Path.of(fixture.script("repaired", "", "rw-r--r--"));
        String alive = "#!/bin/sh\n[ \"$1\" = good ] || [ -s " + repaired + " ]\n";
        JsonObject copies =
                file.system("copies", fixture.script("copy", alive, "rwxr-xr-x"), "/bin/true", "good", "bad");
        copies.addProperty("type", "replicate");
        copies.addProperty("retries", 1);
        List<String> servers = List.of("flip", "flip1");
        servers.forEach(it -> file.server(it).getAsJsonArray("systems").add("copies"));
        fixture.agents().startAll();
        fixture.awaitTable(ALL_UP);
        await().atMost(ClusterExtension.TIMEOUT).until(() -> exclusions() == servers.size());

        fixture.ask("flip2", "disable", "good");
        assertThat(fixture.ask("flip2", "enable", "good")).contains("good went to flip");
        for (String server : servers) {
            assertThat(state(server, "copies", "good")).isEqualTo("alive");
        }
        fixture.ask("flip2", "drain", "flip1");
        fixture.ask("flip2", "undrain", "flip1");

        fixture.ask("flip2", "disable", "bad");
        await().atMost(ClusterExtension.TIMEOUT).until(() -> exclusions() == 0);
        Files.writeString(repaired, "yes");
        fixture.ask("flip2", "enable", "bad");
        for (String server : servers) {
            assertThat(state(server, "copies", "bad")).isEqualTo("alive");
        }
    }

    private long exclusions() {
        String status = Command.attempt("", ClusterExtension.TIMEOUT, fixture.command("flip2", "status"))
                .output();
        return Pattern.compile("because it failed there")
                .matcher(status)
                .results()
                .count();
    }

    /** Adds a system whose only datum has its name with a 1. */
    private void addSystem(ClusterFile file, String name, String alive) {
        String up = fixture.script(name, "#!/bin/sh\n" + alive, "rwxr-xr-x");
        file.system(name, up, "/bin/true", name + "1").addProperty("timeout", SCRIPT_TIMEOUT_MILLIS);
        for (String server : List.of("flip", "flip1")) {
            file.server(server).getAsJsonArray("systems").add(name);
        }
    }

    private boolean isAlive(String server, String system) throws IOException {
        return state(server, system, system + "1").equals("alive");
    }

    private String state(String server, String system, String datum) throws IOException {
        return AgentStatus.ask(fixture.agents().socket(server)).here(system, datum);
    }

    private void assertTroubleIsLogged(String system, String words) {
        assertSomebodySays(LogPatterns.scriptTrouble(system, system + "1", words));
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
