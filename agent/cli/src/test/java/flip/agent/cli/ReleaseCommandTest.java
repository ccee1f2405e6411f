package flip.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import flip.agent.cli.StoppedAgentFixture.Ended;
import flip.agent.cli.common.ExitCode;
import flip.agent.disk.StateFile;
import flip.agent.script.StartedScripts;
import flip.systems.catalog.DatumName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code flip release}: the data it releases, the server it acts for, and its output. */
class ReleaseCommandTest {
    private static final String NOTHING = "nothing to release: there is no record that this server holds anything";

    private final Path folder;
    private final StoppedAgentFixture host;

    ReleaseCommandTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        host = new StoppedAgentFixture(folder);
    }

    private Ended release(Path file, String... more) {
        return host.release(file, more);
    }

    private Path done() {
        return host.done();
    }

    private Path data() {
        return host.data();
    }

    private String forServer(String id, String because) {
        return "for server " + id + " (" + because + "), with data_dir " + data() + ":";
    }

    @Test
    void withoutAStateFileFlipHasAcquiredNothing() throws Exception {
        Ended ended = release(Documented.in(folder, data()), "-n", "flip1");

        assertThat(ended.code()).isZero();
        assertThat(ended.out()).containsExactly(forServer("flip1", "as requested"), NOTHING);
        assertThat(done()).doesNotExist();
    }

    @Test
    void anArbiterHasNothingToReleaseAndSaysSo() throws Exception {
        Ended ended = release(Documented.in(folder, data()), "-n", "flip2");

        assertThat(ended.code()).isZero();
        assertThat(ended.out()).containsExactly(forServer("flip2", "as requested"), NOTHING);
        assertThat(done()).doesNotExist();
    }

    @Test
    void theStateFileCountsAndNotAChangedConfiguration() throws Exception {
        Path file = Documented.in(folder, data());
        host.remember("flip1", List.of("192.168.0.9"), "lo0", "eth7");

        Ended ended = release(file, "-n", "flip1");

        assertThat(ended.err()).isEmpty();
        assertThat(ended.code()).isZero();
        assertThat(ended.out()).containsExactly(forServer("flip1", "as requested"), "ip 192.168.0.9 released");
        assertThat(Files.readAllLines(done()))
                .containsExactly(
                        "flip1 192.168.0.9 {\"interface\":\"lo0\"}", "flip1 192.168.0.9 {\"interface\":\"eth7\"}");
    }

    @Test
    void aReleasedItemNoLongerCountsAsStarted() throws Exception {
        Path file = Documented.in(folder, data());
        host.remember("flip1", List.of("192.168.0.9"), "lo0");
        DatumName item = new DatumName("ip", "192.168.0.9");
        StartedScripts started = StartedScripts.in(data());
        started.add(item);

        release(file, "-n", "flip1");

        assertThat(started.contains(item)).isFalse();
    }

    @Test
    void withADamagedStateFileEverythingConfiguredIsReleased() throws Exception {
        Path file = Documented.in(folder, data());
        host.remember("flip1", List.of("192.168.0.1"), "lo0");
        Files.writeString(data().resolve("promise"), "nonsense that is long enough");

        Ended ended = release(file, "-n", "flip1");

        assertThat(ended.code()).isZero();
        assertThat(ended.out()).contains("ip 192.168.0.1 released", "ip 192.168.0.2 released");
        assertThat(ended.err()).contains("releasing everything that is configured", "the state file is damaged");
    }

    @Test
    void withoutANameTheStateFileNamesTheServer() throws Exception {
        Path file = Documented.in(folder, data());
        host.remember("flip1", List.of("192.168.0.1"), "lo0");

        Ended ended = release(file);

        assertThat(ended.out())
                .containsExactly(forServer("flip1", "according to its state file"), "ip 192.168.0.1 released");
        assertThat(Files.readAllLines(done())).allMatch(line -> line.startsWith("flip1 "));
    }

    @Test
    void withoutANameAndAStateFileTheConfigurationNamesTheServer() throws Exception {
        Ended ended = release(Documented.in(folder, data()));

        assertThat(ended.out()).contains(forServer("flip", "according to the configuration"));
    }

    @Test
    void aHostThatIsNoServerReleasesNothing() throws Exception {
        Path file = Documented.in(folder, data());
        Files.writeString(file, Files.readString(file).replace("\"id\": \"flip\", ", ""));

        Ended ended = release(file);

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.err())
                .contains("the name of this host is \""
                        + Files.readString(Path.of("/proc/sys/kernel/hostname")).strip()
                        + "\"");
        assertThat(done()).doesNotExist();
    }

    @Test
    void besideARunningAgentNothingIsReleased() throws Exception {
        Path file = Documented.in(folder, data());
        host.remember("flip1", List.of("192.168.0.1"), "lo0");

        try (StateFile agent = StateFile.open(data())) {
            Ended ended = release(file, "-n", "flip1");

            assertThat(agent.path()).exists();
            assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
            assertThat(ended.err())
                    .startsWith("flip: nothing was released, because an agent is running")
                    .contains("stop that one");
            assertThat(done()).doesNotExist();
        }
    }

    @Test
    void aUserWhoMayNotSeeWhetherAnAgentRunsReleasesNothing() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root gives up a right");
        Path file = Documented.in(folder, data());
        host.remember("flip1", List.of("192.168.0.1"), "lo0");
        Files.setPosixFilePermissions(data(), PosixFilePermissions.fromString("---------"));

        Ended ended = host.releaseWithoutPrivileges(file);

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.err())
                .startsWith("flip: nothing was released, because this user may not check whether an agent is running")
                .contains("permission denied at " + data());
        assertThat(done()).doesNotExist();
    }

    @Test
    void noAgentCanStartDuringARelease() throws Exception {
        Path file = Documented.in(folder, data());
        host.remember("flip1", List.of("192.168.0.1"), "lo0");
        Documented.script(
                folder,
                "ip_down",
                "exec 9<>"
                        + data()
                        + "/lock; python3 -c 'import fcntl; fcntl.lockf(9,"
                        + " fcntl.LOCK_EX | fcntl.LOCK_NB)' 2>&1 | tail -n 1 >> "
                        + done());

        release(file, "-n", "flip1");

        assertThat(Files.readString(done())).contains("Resource temporarily unavailable");
    }

    @Test
    void aDatumThatIsNotReleasedIsReported() throws Exception {
        Path file = Documented.in(folder, data());
        host.remember("flip", List.of("192.168.0.1", "192.168.0.2"), "lo0");
        Documented.script(folder, "ip_down", "[ $1 = 192.168.0.1 ] || { echo busy; exit 3; }");

        Ended ended = release(file, "-n", "flip");

        assertThat(ended.code()).isEqualTo(ExitCode.FAILED);
        assertThat(ended.out()).contains("ip 192.168.0.1 released");
        assertThat(ended.err())
                .contains("ip 192.168.0.2: busy")
                .contains("flip: ip 192.168.0.2: not released: busy (exit code 3)");
    }

    @Test
    void scriptsGetTheSameEnvironmentAsFromTheAgent() throws Exception {
        Path file = Documented.in(folder, data());
        host.remember("flip1", List.of("192.168.0.1"), "lo0");
        Documented.script(
                folder,
                "ip_down",
                "echo \"$FLIP_EVENT $FLIP_EPOCH ${FLIP_OWNER-unset} ${FLIP_PREVIOUS_OWNER-unset}"
                        + " $(pwd)\" >> "
                        + done());

        release(file, "-n", "flip1");

        assertThat(Files.readString(done()).strip())
                .isEqualTo("down " + StoppedAgentFixture.EPOCH + "   " + data().toRealPath());
    }

    @Test
    void theSystemLimitsHowManyScriptsRunAtATime() throws Exception {
        Path file = Documented.in(folder, data());
        Files.writeString(
                file,
                Files.readString(file)
                        .replace("\"type\"", "\"parallel\": 1, \"type\"")
                        .replace("\"192.168.0.1\"", "\"192.168.0.1\", \"192.168.0.3\", \"192.168.0.4\""));
        Documented.script(
                folder, "ip_down", "mkdir " + folder + "/busy || exit 9; sleep 0.05; rmdir " + folder + "/busy");

        Ended ended = release(file, "-n", "flip1");

        assertThat(ended.err()).isEmpty();
        assertThat(ended.code()).isZero();
    }

    /** A script that hangs must not delay the release of what others may have by now. */
    @Test
    void moreDownScriptsThanAliveScriptsRunAtATime() throws Exception {
        int data = 66;
        Path begun = Files.createDirectory(folder.resolve("begun"));
        Path file = Documented.in(folder, data());
        Files.writeString(
                file,
                Files.readString(file)
                        .replace("\"type\"", "\"parallel\": 100, \"timeout\": 60000, \"type\"")
                        .replace(
                                "\"192.168.0.1\"",
                                IntStream.rangeClosed(1, data)
                                        .mapToObj(n -> "\"192.168.1." + n + "\"")
                                        .collect(Collectors.joining(", "))));
        Documented.script(
                folder,
                "ip_down",
                ": >"
                        + begun
                        + "/$1; set -- "
                        + begun
                        + "/*; while [ $# -lt "
                        + data
                        + " ]; do sleep 0.2; set -- "
                        + begun
                        + "/*; done");

        Ended ended = release(file, "-n", "flip1");

        assertThat(ended.err()).isEmpty();
        assertThat(ended.code()).isZero();
    }
}
