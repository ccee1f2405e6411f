package flip.lab.e2e;

import static flip.lab.e2e.Scene.ALL_UP;
import static flip.lab.e2e.Scene.FIRST;
import static flip.lab.e2e.Scene.FLIP_HAS_BOTH;
import static flip.lab.e2e.Scene.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An agent that is set up wrongly says so in one clear line and costs the others nothing. */
@NeedsNamespaces
class WrongStartTest {
    /** A trouble that lasts may be told again now and then, but not with every packet. */
    private static final int FEW = 5;

    @RegisterExtension private final Scene scene = new Scene();

    @Test
    void anAgentWithAnotherKeyIsNotLetIn() {
        ClusterFile file = scene.allUp(Timings.TOLERANT);
        scene.rebootWithoutAgent("flip1");
        ClusterFile wrong = file.copy();
        wrong.json().addProperty("key", "the key of another cluster");

        Daemon agent = scene.agents().start("flip1", "flip1", wrong);

        assertThat(agent.awaitLine(Says.WRONG_KEY, TIMEOUT)).isTrue();
        assertThat(scene.agents().agent("flip").awaitLine(Says.WRONG_KEY, TIMEOUT)).isTrue();
        scene.assertNothingMoves();
        assertThat(scene.agents().agent("flip").lines(Says.WRONG_KEY)).hasSizeLessThan(FEW);
    }

    @Test
    void anIdThatIsNotInTheFileEndsTheAgent() {
        ClusterFile file = scene.useSharedCluster();
        scene.rebootWithoutAgent("flip1");

        Daemon agent = scene.agents().start("flip1", "flop", file);

        assertEndsSaying(agent, Says.unknownId("flop", "flip1"));
        scene.awaitTable(FLIP_HAS_BOTH);
    }

    @Test
    void twoAgentsWithOneIdAreToldAndTheDataStayServed() {
        ClusterFile file = scene.allUp(Timings.TOLERANT);
        scene.rebootWithoutAgent("flip2");
        ClusterFile elsewhere = file.copy();
        elsewhere.json().addProperty("bind", scene.host("flip2").ip());

        Daemon second = scene.agents().start("flip2", "flip", elsewhere);

        scene.awaitLogLine(Says.SAME_ID, "flip", "flip1", "flip2");
        scene.awaitTable(ALL_UP);
        scene.awaitAnswer(FIRST, "flip1");
    }

    @Test
    void aSecondAgentInOneFolderEndsAndTheFirstGoesOn() {
        ClusterFile file = scene.useSharedCluster();
        ClusterFile other = file.copy();
        other.server("flip1").addProperty("port", 2300);

        Daemon second = scene.agents().startBeside("flip1", "second", other);

        assertEndsSaying(second, Says.DATA_DIR_IN_USE);
        scene.assertNothingMoves();
        assertThat(scene.agents().agent("flip1").isRunning()).isTrue();
    }

    @Test
    void anAgentUnderNohupSaysThatItCannotReload() {
        scene.documented(Timings.TOLERANT);
        Pattern warning = Pattern.compile("SIGHUP does not reload the file");

        Daemon deaf = scene.agents().startAfter("flip", "trap '' HUP");
        Daemon usual = scene.agents().start("flip1");

        assertThat(deaf.awaitLine(warning, TIMEOUT)).isTrue();
        assertThat(usual.awaitLine(Pattern.compile("ready;"), TIMEOUT)).isTrue();
        assertThat(usual.lines(warning)).isEmpty();
    }

    @Test
    void aPortInUseEndsTheAgent() throws IOException {
        scene.useSharedCluster();
        scene.rebootWithoutAgent("flip1");
        Host host = scene.host("flip1");
        InetSocketAddress taken = new InetSocketAddress(host.ip(), ClusterFile.PORT);

        try (DatagramChannel squatter =
                host.namespace().call(() -> DatagramChannel.open().bind(taken))) {
            assertThat(squatter.isOpen()).isTrue();
            Daemon agent = scene.agents().start("flip1");
            assertEndsSaying(agent, Says.portInUse(ClusterFile.PORT));
        }
        scene.awaitTable(FLIP_HAS_BOTH);

        scene.agents().start("flip1");
        scene.awaitTable(ALL_UP);
    }

    @Test
    void anUnusableScriptOrAMissingInterfaceCostsOnlyItsOwnSystem() {
        ClusterFile file = scene.documented(Timings.TOLERANT);
        file.system("far", "ip_up", "ip_down", "192.168.0.77")
                .add("config", file.system(ClusterFile.SYSTEM).get("config").deepCopy());
        file.system("far").getAsJsonObject("config").addProperty("interface", "eth9");
        file.system("missing", "no_such_script", harmless(), "job1");
        file.system(
                "forbidden",
                scene.script("not_executable", "exit 0\n", "rw-r--r--"),
                harmless(),
                "job2");
        List.of("far", "missing", "forbidden").forEach(system -> joinSystem(file, system));

        scene.agents().startAll();

        scene.awaitTable(ALL_UP);
        assertSomebodySays(Says.missingInterface("eth9"));
        assertSomebodySays(Says.unusableScript("no_such_script"));
        assertSomebodySays(Says.unusableScript("not_executable"));
    }

    private static void joinSystem(ClusterFile file, String system) {
        for (String server : List.of("flip", "flip1")) {
            JsonArray systems = file.server(server).getAsJsonArray("systems");
            systems.add(system);
        }
    }

    private String harmless() {
        return scene.script("harmless", "#!/bin/sh\nexit 0\n", "rwxr-xr-x");
    }

    private void assertEndsSaying(Daemon agent, Pattern what) {
        assertThat(agent.awaitEnd(TIMEOUT)).as("the agent ends").isTrue();
        assertThat(agent.exitCode()).as("its exit code").isNotZero();
        assertThat(agent.lines(what)).as("lines that say what: %s", agent.lines()).hasSize(1);
        assertThat(agent.lines()).noneMatch(line -> line.startsWith("\tat "));
    }

    private void assertSomebodySays(Pattern what) {
        scene.awaitLogLine(what, "flip", "flip1");
    }
}
