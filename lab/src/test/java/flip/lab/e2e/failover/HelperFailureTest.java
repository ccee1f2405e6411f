package flip.lab.e2e.failover;

import static flip.lab.e2e.fixture.ClusterExtension.FIRST;
import static flip.lab.e2e.fixture.ClusterExtension.FLIP_HAS_BOTH;
import static flip.lab.e2e.fixture.ClusterExtension.TIMEOUT;
import static flip.lab.e2e.fixture.DriverFixture.VIRTUAL_MAC;
import static org.assertj.core.api.Assertions.assertThat;

import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The owner's helper fails. No kernel lease protects the address. */
@NeedsNamespaces
class HelperFailureTest {
    private static final String HANGS = "read -r never; exit 1";
    private static final String FAILS = "exit 1";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    @Test
    void anAgentThatIsCutOffReleasesBeforeTheTakeover() throws IOException {
        ProcessHandle helper = startWithSuccessorThat(HANGS);
        long killed = System.nanoTime();

        fixture.segment()
                .cut(List.of(fixture.host("flip1")), fixture.lab().hosts().others(fixture.host("flip1")));
        helper.destroyForcibly();

        assertMovedSince(killed);
    }

    @Test
    @Tag("long")
    void theAddressMovesIfTheNextHelperFails() throws IOException {
        ProcessHandle helper = startWithSuccessorThat(FAILS);
        long killed = System.nanoTime();

        helper.destroyForcibly();

        assertMovedSince(killed);
    }

    @Test
    @Tag("long")
    void theAgentRemovesTheLinkOfAVirtualMac() throws IOException {
        ProcessHandle helper = startWithSuccessorThat(
                HANGS,
                "{'data': [{'id': '%s', 'prefer': 'flip1', 'config': {'mac': '%s'}}, {'id': '%s', 'prefer': 'flip'}]}"
                        .formatted(FIRST, VIRTUAL_MAC, ClusterExtension.SECOND));
        long killed = System.nanoTime();

        helper.destroyForcibly();

        assertMovedSince(killed);
        assertThat(fixture.host("flip1").namespace().ip("link")).doesNotContain(VIRTUAL_MAC);
        assertThat(fixture.host("flip").namespace().ip("link")).contains(VIRTUAL_MAC);
    }

    @Test
    @Tag("long")
    void theAddressMovesIfTheHelperAndTheNextOneHang() throws IOException {
        ProcessHandle helper = startWithSuccessorThat(HANGS);
        long stopped = System.nanoTime();

        Netns.signal(Math.toIntExact(helper.pid()), Daemon.STOP);

        assertMovedSince(stopped);
    }

    @ParameterizedTest
    @ValueSource(strings = {"fails", "hangs"})
    @Tag("long")
    void aBrokenWatchGetsAProcessOfItsOwnAndTheDriverGoesOn(String fault) throws IOException {
        Path target = Repository.root().resolve("agent/linux/target");
        ProcessHandle helper = start(
                "FAULT=helper.BrokenWatch exec \"$FLIP_JAVA\" -cp \"$FLIP_JAR\":"
                        + target
                        + "/test-classes flip.agent.helper.FaultyHelper driver \"$1\"",
                FAILS,
                "{}");
        Daemon agent = fixture.agents().agent("flip1");
        assertThat(agent.awaitLine(Pattern.compile("ip_watch, process " + helper.pid() + ","), TIMEOUT))
                .isTrue();
        long broken = System.nanoTime();

        Files.createFile(fixture.agents().dataDir("flip1").resolve(fault));

        assertThat(agent.awaitLine(
                        Pattern.compile("ip_watch, process (?!" + helper.pid() + ",)"), TIMEOUT.multipliedBy(2)))
                .isTrue();
        assertThat(helper.isAlive()).isTrue();
        assertThat(fixture.lab().timeline().since(broken)).isEmpty();
    }

    private ProcessHandle startWithSuccessorThat(String commands) throws IOException {

        return startWithSuccessorThat(commands, "{}");
    }

    private ProcessHandle startWithSuccessorThat(String commands, String systemKeys) throws IOException {

        return start("exec \"$FLIP_HOME/bin/flip\" helper driver \"$1\"", commands, systemKeys);
    }

    /** Returns the helper of flip1, whose ip_driver runs other commands after its first start. */
    private ProcessHandle start(String first, String later, String systemKeys) throws IOException {

        fixture.documented(Timings.TOLERANT)
                .policy("stop")
                .driver("ip_driver")
                .with(ClusterFile.SYSTEM, systemKeys)
                .system(ClusterFile.SYSTEM)
                .addProperty("kernel_lease", false);
        Path shipped = Repository.root().resolve("scripts/ip_driver.sh");
        Path copy = Files.copy(shipped, fixture.agents().folder().resolve("driver"));
        Files.writeString(copy, "#!/bin/sh\n" + first);
        Daemon agent = fixture.agents().startAfter("flip1", "mount --bind " + copy + " " + shipped);
        fixture.agents().start("flip");
        fixture.agents().start("flip2");
        fixture.awaitAllUp();
        assertThat(agent.awaitLine(Pattern.compile("ip_driver has the last will"), TIMEOUT))
                .isTrue();
        Files.writeString(copy, "#!/bin/sh\n" + later);
        Path lock = fixture.agents().dataDir("flip1").resolve("ip_driver.lock");
        return ProcessHandle.of(Long.parseLong(Files.readString(lock).strip())).orElseThrow();
    }

    private void assertMovedSince(long moment) {
        fixture.awaitTable(FLIP_HAS_BOTH);
        fixture.awaitAnswer(FIRST, "flip");
        fixture.assertNeverOnTwoSince(moment);
    }
}
