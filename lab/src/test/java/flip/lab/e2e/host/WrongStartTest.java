package flip.lab.e2e.host;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.LogPatterns;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An agent that is set up wrongly says so in one clear line and costs the others nothing. */
@NeedsNamespaces
@Tag("extras")
class WrongStartTest {
    /** A trouble that lasts may be told again now and then, but not with every packet. */
    private static final int FEW = 5;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void anAgentWithAnotherKeyIsNotLetIn() {
        ClusterFile file = fixture.allUp(Timings.TOLERANT);
        fixture.rebootWithoutAgent("flip1");
        ClusterFile wrong = file.copy();
        wrong.json().addProperty("key", "the key of another cluster");

        Daemon agent = fixture.agents().start("flip1", "flip1", wrong);

        assertThat(agent.awaitLine(LogPatterns.WRONG_KEY, TIMEOUT)).isTrue();
        assertThat(fixture.agents().agent("flip").awaitLine(LogPatterns.WRONG_KEY, TIMEOUT))
                .isTrue();
        fixture.assertNothingMoves();
        assertThat(fixture.agents().agent("flip").lines(LogPatterns.WRONG_KEY)).hasSizeLessThan(FEW);
    }

    @Test
    void anIdThatIsNotInTheFileEndsTheAgent() {
        ClusterFile file = fixture.useSharedCluster();
        fixture.rebootWithoutAgent("flip1");

        Daemon agent = fixture.agents().start("flip1", "flop", file);

        assertEndsSaying(agent, LogPatterns.unknownId("flop", "flip1"));
        fixture.awaitTable(FLIP_HAS_BOTH);
    }

    @Test
    void aHostThatIsRenamedToAnotherServerIsRefused() {
        ClusterFile file = fixture.useSharedCluster();
        fixture.rebootWithoutAgent("flip1");

        Daemon renamed = fixture.agents().start("flip1", "flip", file);

        assertThat(renamed.awaitEnd(TIMEOUT)).isTrue();
        assertThat(renamed.lines())
                .anyMatch(it -> it.contains("would start as server flip,") && it.contains("belongs to server flip1"));
        fixture.agents().start("flip1");
        fixture.awaitTable(ALL_UP);
    }

    @Test
    void twoAgentsWithOneIdAreToldAndTheDataStayServed() {
        ClusterFile file = fixture.allUp(Timings.TOLERANT);
        fixture.rebootWithoutAgent("flip2");
        // An agent refuses to start on the state of another server.
        fixture.agents().wipeDisk("flip2");
        ClusterFile elsewhere = file.copy();
        elsewhere.json().addProperty("bind", fixture.host("flip2").ip());

        fixture.agents().start("flip2", "flip", elsewhere);

        fixture.awaitLogLine(LogPatterns.SAME_ID, "flip", "flip1", "flip2");
        fixture.awaitTable(ALL_UP);
        fixture.awaitAnswer(FIRST, "flip1");
    }

    @Test
    void aSecondAgentInOneFolderEndsAndTheFirstGoesOn() {
        ClusterFile file = fixture.useSharedCluster();
        ClusterFile other = file.copy();
        other.server("flip1").addProperty("port", 2300);

        Daemon second = fixture.agents().startBeside("flip1", "second", other);

        assertEndsSaying(second, LogPatterns.DATA_DIR_IN_USE);
        fixture.assertNothingMoves();
        assertThat(fixture.agents().agent("flip1").isRunning()).isTrue();
    }

    @Test
    void anAgentUnderNohupSaysThatItCannotReload() {
        fixture.documented(Timings.TOLERANT);
        Pattern warning = Pattern.compile("SIGHUP does not reload the file");

        Daemon deaf = fixture.agents().startAfter("flip", "trap '' HUP");
        Daemon usual = fixture.agents().start("flip1");

        assertThat(deaf.awaitLine(warning, TIMEOUT)).isTrue();
        assertThat(usual.awaitLine(Pattern.compile("ready;"), TIMEOUT)).isTrue();
        assertThat(usual.lines(warning)).isEmpty();
    }

    @Test
    void aPortInUseEndsTheAgent() throws IOException {
        fixture.useSharedCluster();
        fixture.rebootWithoutAgent("flip1");
        Host host = fixture.host("flip1");
        InetSocketAddress taken = new InetSocketAddress(host.ip(), ClusterFile.PORT);

        try (DatagramChannel squatter =
                host.namespace().call(() -> DatagramChannel.open().bind(taken))) {
            assertThat(squatter.isOpen()).isTrue();
            Daemon agent = fixture.agents().start("flip1");
            assertEndsSaying(agent, LogPatterns.portInUse(ClusterFile.PORT));
        }
        fixture.awaitTable(FLIP_HAS_BOTH);

        fixture.agents().start("flip1");
        fixture.awaitTable(ALL_UP);
    }

    @Test
    void anUnusableScriptOrAMissingInterfaceCostsOnlyItsOwnSystem() {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        file.system("far", "ip_up", "ip_down", "192.168.0.77")
                .add("config", file.system(ClusterFile.SYSTEM).get("config").deepCopy());
        file.system("far").getAsJsonObject("config").addProperty("interface", "eth9");
        file.system("missing", "no_such_script", harmless(), "job1");
        file.system("forbidden", fixture.script("not_executable", "exit 0\n", "rw-r--r--"), harmless(), "job2");
        List.of("far", "missing", "forbidden").forEach(system -> joinSystem(file, system));

        fixture.agents().startAll();

        fixture.awaitTable(ALL_UP);
        assertSomebodySays(LogPatterns.missingInterface("eth9"));
        assertSomebodySays(LogPatterns.unusableScript("no_such_script"));
        assertSomebodySays(LogPatterns.unusableScript("not_executable"));
    }

    private static void joinSystem(ClusterFile file, String system) {
        for (String server : List.of("flip", "flip1")) {
            JsonArray systems = file.server(server).getAsJsonArray("systems");
            systems.add(system);
        }
    }

    private String harmless() {
        return fixture.script("harmless", "#!/bin/sh\nexit 0\n", "rwxr-xr-x");
    }

    private void assertEndsSaying(Daemon agent, Pattern what) {
        assertThat(agent.awaitEnd(TIMEOUT)).as("the agent ends").isTrue();
        assertThat(agent.exitCode()).as("its exit code").isNotZero();
        assertThat(agent.lines(what))
                .as("lines that say what: %s", agent.lines())
                .hasSize(1);
        assertThat(agent.lines()).noneMatch(line -> line.startsWith("\tat "));
    }

    private void assertSomebodySays(Pattern what) {
        fixture.awaitLogLine(what, "flip", "flip1");
    }
}
