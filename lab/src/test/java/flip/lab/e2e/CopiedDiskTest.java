package flip.lab.e2e;

import static flip.lab.e2e.Scene.ALL_UP;
import static flip.lab.e2e.Scene.FIRST;
import static flip.lab.e2e.Scene.SECOND;
import static flip.lab.e2e.Scene.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A machine that runs with a wrong `data_dir`: a copy of a server's, or one of another cluster. */
@NeedsNamespaces
class CopiedDiskTest {
    @RegisterExtension private final Scene scene = new Scene();

    @Test
    void theRealServerStaysAndTheCopyIsNamed() {
        ClusterFile file =
                scene.cluster(
                        List.of("flip", "flip1", "flip2", "copy"),
                        List.of(FIRST, SECOND),
                        hosts -> ClusterFile.documented(hosts, Timings.TOLERANT).policy("stop"));
        scene.agents().startAll();
        scene.awaitTable(ALL_UP);
        Command.run(
                "cp",
                "-a",
                scene.agents().dataDir("flip1").toString(),
                scene.agents().dataDir("copy").toString());

        String copy = scene.host("copy").ip();
        ClusterFile listening = file.copy();
        listening.json().addProperty("bind", copy);
        scene.agents().start("copy", "flip1", listening);

        Pattern named = Pattern.compile(Pattern.quote(copy + " speaks as server flip1, whose"));
        assertThat(scene.agents().agent("flip").awaitLine(named, TIMEOUT)).isTrue();
        scene.assertNothingMoves();

        scene.crash("flip1");
        scene.awaitTable(Scene.FLIP_HAS_BOTH);
        scene.bootAndStart("flip1");
        scene.awaitTable(ALL_UP);
    }

    @Test
    void theOnlyVoterOfAnotherClusterJoinsAndNeverTakesItsOldAddress() {
        String former = "192.168.0.9";
        ClusterFile file =
                scene.cluster(
                        List.of("flip", "flip1", "flip2", "old"),
                        List.of(FIRST, SECOND),
                        hosts -> ClusterFile.documented(hosts, Timings.TOLERANT));
        ClusterFile alone = ClusterFile.bare(Timings.SHORT);
        alone.json().addProperty("version", 12);
        alone.server(scene.host("old"), true);
        alone.addresses(former);
        Daemon old = scene.agents().start("old", "old", alone);
        await().atMost(TIMEOUT).until(() -> !scene.lab().timeline().holders(former).isEmpty());
        old.signal(Daemon.TERM);
        assertThat(old.awaitEnd(TIMEOUT)).isTrue();
        file.server(scene.host("old"), false).addProperty("voter", false);
        List.of("flip", "flip1", "flip2").forEach(scene.agents()::start);
        scene.awaitTable(ALL_UP);
        long joinedAt = System.nanoTime();

        scene.agents().start("old");

        scene.awaitStatus("flip", status -> status.stateOf("old").equals("up"));
        assertThat(scene.lab().timeline().since(joinedAt)).isEmpty();
    }

    /** There it hears what the others send to that server. */
    @Test
    void aCopyAtTheAddressOfAnotherServerIsNotBelievedEither() {
        ClusterFile file = scene.allUp(Timings.TOLERANT);
        scene.agents().agent("flip1").signal(Netns.KILL);
        scene.awaitStatus("flip", status -> status.stateOf("flip1").equals("down"));
        scene.host("flip1").namespace().ip("address", "flush", "to", FIRST);
        scene.awaitTable(Scene.FLIP_HAS_BOTH);
        Command.run("rm", "-rf", scene.agents().dataDir("flip1").toString());
        Command.run(
                "cp",
                "-a",
                scene.agents().dataDir("flip").toString(),
                scene.agents().dataDir("flip1").toString());

        ClusterFile anywhere = file.copy();
        anywhere.json().addProperty("bind", "0.0.0.0");
        scene.agents().start("flip1", "flip", anywhere);

        Pattern named = Pattern.compile(" speaks as server flip, whose");
        assertThat(scene.agents().agent("flip2").awaitLine(named, TIMEOUT)).isTrue();
        scene.assertNothingMoves();
    }
}
