package flip.lab.e2e.host;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.SECOND;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A machine that runs with a wrong `data_dir`: a copy of a server's, or one of another cluster. */
@NeedsNamespaces
@Tag("extras")
class CopiedDiskTest {
    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void theRealServerStaysAndTheCopyIsNamed() {
        ClusterFile file = fixture.cluster(
                List.of("flip", "flip1", "flip2", "copy"),
                List.of(FIRST, SECOND),
                hosts -> ClusterFile.documented(hosts, Timings.TOLERANT).policy("stop"));
        fixture.agents().startAll();
        fixture.awaitTable(ALL_UP);
        copyDisk("flip1", "copy");

        String copy = fixture.host("copy").ip();
        ClusterFile listening = file.copy();
        listening.json().addProperty("bind", copy);
        fixture.agents().start("copy", "flip1", listening);

        Pattern named = Pattern.compile(Pattern.quote(copy + " speaks as server flip1, whose"));
        assertThat(fixture.agents().agent("flip").awaitLine(named, TIMEOUT)).isTrue();
        fixture.assertNothingMoves();

        fixture.crash("flip1");
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        fixture.bootAndStart("flip1");
        fixture.awaitTable(ALL_UP);
    }

    @Test
    void theOnlyVoterOfAnotherClusterJoinsAndNeverTakesItsOldAddress() {
        String former = "192.168.0.9";
        ClusterFile file = fixture.cluster(
                List.of("flip", "flip1", "flip2", "old"),
                List.of(FIRST, SECOND),
                hosts -> ClusterFile.documented(hosts, Timings.TOLERANT));
        ClusterFile alone = ClusterFile.bare(Timings.SHORT);
        alone.json().addProperty("version", 12);
        alone.server(fixture.host("old"), true);
        alone.addresses(former);
        Daemon old = fixture.agents().start("old", "old", alone);
        await().atMost(TIMEOUT)
                .until(() -> !fixture.lab().timeline().holders(former).isEmpty());
        old.signal(Daemon.TERM);
        assertThat(old.awaitEnd(TIMEOUT)).isTrue();
        file.server(fixture.host("old"), false).addProperty("voter", false);
        List.of("flip", "flip1", "flip2").forEach(fixture.agents()::start);
        fixture.awaitTable(ALL_UP);
        long joinedAt = System.nanoTime();

        fixture.agents().start("old");

        fixture.awaitStatus("flip", status -> status.stateOf("old").equals("up"));
        assertThat(fixture.lab().timeline().since(joinedAt)).isEmpty();
    }

    /** There it hears what the others send to that server. */
    @Test
    void aCopyAtTheAddressOfAnotherServerIsNotBelievedEither() {
        ClusterFile file = fixture.allUp(Timings.TOLERANT);
        fixture.agents().agent("flip1").signal(Netns.KILL);
        fixture.awaitStatus("flip", status -> status.stateOf("flip1").equals("down"));
        fixture.host("flip1").namespace().ip("address", "flush", "to", FIRST);
        fixture.awaitTable(ClusterExtension.FLIP_HAS_BOTH);
        Command.run("rm", "-rf", fixture.agents().dataDir("flip1").toString());
        copyDisk("flip", "flip1");

        ClusterFile anywhere = file.copy();
        anywhere.json().addProperty("bind", "0.0.0.0");
        fixture.agents().start("flip1", "flip", anywhere);

        Pattern named = Pattern.compile(" speaks as server flip, whose");
        assertThat(fixture.agents().agent("flip2").awaitLine(named, TIMEOUT)).isTrue();
        fixture.assertNothingMoves();
    }

    /** Copies the data_dir of a running agent, without the temporary files that it may rename meanwhile. */
    private void copyDisk(String from, String to) {
        String script = """
                install -d -m 700 "$2"
                find "$1" -ignore_readdir_race -mindepth 1 -maxdepth 1 ! -name '*.new' -exec cp -a -t "$2" {} +
                """;
        Command.run(
                "sh",
                "-ec",
                script,
                "sh",
                fixture.agents().dataDir(from).toString(),
                fixture.agents().dataDir(to).toString());
    }
}
