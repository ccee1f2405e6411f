package flip.lab.e2e.host;

import static flip.lab.e2e.fixture.ClusterExtension.ALL_UP;
import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.LogPatterns;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk that forgets, or cannot be written, is told of and costs the others nothing. */
@NeedsNamespaces
@Tag("extras")
class DiskTroubleTest {
    /** Offset in the state file. Most of the file is reserved room. */
    private static final int WITHIN_THE_STATE = 200;

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void aTruncatedPromiseFileIsToldOfAndTheServerComesBack() throws IOException {
        fixture.useSharedCluster();
        fixture.crash("flip1");
        fixture.awaitTable(FLIP_HAS_BOTH);
        long gone = System.nanoTime();

        byte[] whole = Files.readAllBytes(promise());
        Files.write(promise(), Arrays.copyOf(whole, WITHIN_THE_STATE));
        fixture.bootAndStart("flip1");

        assertDamageIsToldOnce(gone);
    }

    @Test
    void aFlippedBitInThePromiseFileIsToldOfAndTheServerComesBack() throws IOException {
        fixture.useSharedCluster();
        fixture.crash("flip1");
        fixture.awaitTable(FLIP_HAS_BOTH);
        long gone = System.nanoTime();

        byte[] bytes = Files.readAllBytes(promise());
        bytes[WITHIN_THE_STATE] ^= 0x10;
        Files.write(promise(), bytes);
        fixture.bootAndStart("flip1");

        assertDamageIsToldOnce(gone);
    }

    @Test
    void aReadOnlyDataDirIsToldOfAndTheOthersServe() {
        fixture.useSharedCluster();
        fixture.rebootWithoutAgent("flip1");

        Path dir = fixture.agents().dataDir("flip1");
        Daemon agent = startOn("mount -t tmpfs -o mode=700,ro lab " + dir);

        assertEndsSaying(agent, LogPatterns.READ_ONLY, dir);
        fixture.awaitAnswer(FIRST, "flip");
        fixture.agents().start("flip1");
        fixture.awaitTable(ALL_UP);
    }

    @Test
    void aFullDataDirIsToldOfAndTheOthersServe() {
        fixture.useSharedCluster();
        fixture.rebootWithoutAgent("flip1");

        Path dir = fixture.agents().dataDir("flip1");
        Daemon agent = startOn("mount -t tmpfs -o mode=700,size=64k lab "
                + dir
                + " && { cat /dev/zero > "
                + dir
                + "/filler 2>/dev/null || true; }");

        assertEndsSaying(agent, LogPatterns.DISK_FULL, dir);
        fixture.awaitAnswer(FIRST, "flip");
        fixture.agents().start("flip1");
        fixture.awaitTable(ALL_UP);
    }

    @ParameterizedTest
    @ValueSource(strings = {"scripts", "driver"})
    void aServerWhoseDiskIsFullHandsOverWhenItIsStopped(String tools) {
        ClusterFile file = fixture.documented(Timings.TOLERANT).policy("stop");
        if (tools.equals("driver")) {
            file.driver("ip_driver");
        }
        Path dir = fixture.agents().dataDir("flip1");
        Daemon agent = startOn("mount -t tmpfs -o mode=700,size=1m lab " + dir);
        fixture.agents().start("flip");
        fixture.agents().start("flip2");
        fixture.awaitAllUp();
        String fill = "cat /dev/zero > " + dir + "/filler 2> /dev/null || true";
        String itsFiles = "--mount=/proc/" + agent.pid() + "/ns/mnt";
        Command.run("nsenter", itsFiles, "--", "sh", "-c", fill);

        long stopped = System.nanoTime();
        agent.signal(Daemon.TERM);

        assertThat(agent.awaitEnd(TIMEOUT)).isTrue();
        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.assertNeverOnTwoSince(stopped);
    }

    @Test
    void anArbiterWhoseDiskIsFullStillVotes() {
        fixture.documented(Timings.TOLERANT).policy("stop");
        Path dir = fixture.agents().dataDir("flip2");
        Daemon agent = fixture.agents().startAfter("flip2", "mount -t tmpfs -o mode=700,size=1m lab " + dir);
        fixture.agents().start("flip");
        fixture.agents().start("flip1");
        fixture.awaitAllUp();
        Command.run(
                "nsenter",
                "--mount=/proc/" + agent.pid() + "/ns/mnt",
                "--",
                "sh",
                "-c",
                "cat /dev/zero > " + dir + "/filler 2> /dev/null || true");

        fixture.crash("flip1");

        fixture.awaitAnswer(FIRST, "flip");
        fixture.ask("flip", "data", "add", "192.168.0.3");
    }

    private Path promise() {
        return fixture.agents().dataDir("flip1").resolve("promise");
    }

    /** Starts flip1's agent where the folder is something else, for it alone. */
    private Daemon startOn(String mount) {
        return fixture.agents().startAfter("flip1", mount);
    }

    private void assertDamageIsToldOnce(long gone) {
        Daemon agent = fixture.agents().agent("flip1");
        assertThat(agent.awaitLine(LogPatterns.DAMAGED, TIMEOUT)).isTrue();
        fixture.awaitTable(ALL_UP);
        assertThat(agent.lines(LogPatterns.DAMAGED)).hasSize(1);
        fixture.assertNeverOnTwoSince(gone);
    }

    private static void assertEndsSaying(Daemon agent, Pattern what, Path where) {
        assertThat(agent.awaitEnd(TIMEOUT)).as("the agent ends").isTrue();
        assertThat(agent.exitCode()).as("its exit code").isNotZero();
        List<String> lines = agent.lines(what);
        assertThat(lines).as("lines that say what: %s", agent.lines()).hasSize(1);
        assertThat(lines.get(0)).contains(where.toString());
    }
}
