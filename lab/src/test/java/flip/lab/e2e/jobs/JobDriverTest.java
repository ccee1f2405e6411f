package flip.lab.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import flip.lab.e2e.Command;
import flip.lab.e2e.Netns;
import flip.lab.e2e.fixture.DriverSession;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The driver of jobs, spoken to as an agent would, with cgroups and without. */
@NeedsNamespaces
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class JobDriverTest {
    /** Ignores TERM, and writes its id to the file $1. */
    private static final String STUBBORN = "trap '' TERM; echo $$ >$1.new; mv $1.new $1; exec sleep 600";

    private static final String NO_CGROUPS = "mount -t tmpfs none /sys/fs/cgroup";

    @TempDir
    Path folder;

    private final Path cgroup = Path.of(Command.run(
                            "sh",
                            "-c",
                            "echo $(findmnt -nf -t cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)")
                    .strip())
            .resolve("flip-test-" + System.nanoTime());
    private final List<DriverSession> drivers = new ArrayList<>();
    private final List<ProcessHandle> processes = new ArrayList<>();

    @BeforeEach
    void prepare() throws IOException {
        Files.createDirectory(cgroup);
        Files.writeString(folder.resolve("stubborn"), STUBBORN);
    }

    @AfterEach
    void cleanUp() {
        drivers.forEach(DriverSession::close);
        processes.forEach(ProcessHandle::destroyForcibly);
        await().atMost(DriverSession.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> Command.run("find", cgroup.toString(), "-depth", "-type", "d", "-delete"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDownEndsTheProcessesOfItsJobAndNoOthers(boolean cgroups) throws IOException {
        DriverSession driver = start(cgroups ? joinCgroup() : NO_CGROUPS);
        run(driver, "other", "(setsid sh stubborn other &); sleep 600");
        run(driver, "job", """
    (env -i sh stubborn grouped &); (setsid sh stubborn marked &); (setsid env -i sh stubborn hidden &)
    setsid env -i sh stubborn child & wait
    """);
        ProcessHandle other = process("other");
        ProcessHandle hidden = process("hidden");
        List<ProcessHandle> found = List.of(process("grouped"), process("marked"), process("child"));

        assertThat(driver.ask("down s job {}")).isEqualTo("ok");

        assertThat(found).noneMatch(ProcessHandle::isAlive);
        assertThat(other.isAlive()).isTrue();
        assertThat(hidden.isAlive()).as("only a cgroup tells whose it is").isEqualTo(!cgroups);

        driver.say("renew s 1");

        assertThat(driver.next()).isEqualTo("released s");
        assertThat(processes).noneMatch(ProcessHandle::isAlive);
        assertThat(cgroup).isDirectoryNotContaining(Files::isDirectory);
        assertThat(driver.ask(alive("job", "true"))).startsWith("unleased");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theGroupDiesWithTheDriverAndTheNextOneKillsTheRest(boolean cgroups) throws IOException {
        DriverSession driver = start(cgroups ? joinCgroup() : NO_CGROUPS);
        run(driver, "job", "sh stubborn child & setsid " + (cgroups ? "env -i" : "") + " sh stubborn detached & wait");
        ProcessHandle child = process("child");
        ProcessHandle detached = process("detached");

        driver.signal(Netns.KILL);
        awaitEnd(child);
        assertThat(Processes.isRunning(detached)).isTrue();
        start(cgroups ? ":" : NO_CGROUPS); // In another cgroup, as `flip release` is.

        awaitEnd(detached);
        assertThat(cgroup).isDirectoryNotContaining(Files::isDirectory);
    }

    @Test
    void aJobInheritsNothingThatIsMeantForTheDriver() {
        DriverSession driver = start(joinCgroup() + """
    ; trap '' HUP QUIT; echo 500 >/proc/self/oom_score_adj; renice -n -5 $$ >&2
    unset MALLOC_ARENA_MAX; export JAVA_TOOL_OPTIONS=-Xmine""");

        run(driver, "job", """
    echo $(grep -E 'Sig(Ign|Blk)' /proc/self/status) oom $(cat /proc/self/oom_score_adj) nice $(nice) \
    $JAVA_TOOL_OPTIONS $(env | grep -E '^(MALLOC|FLIP_SAVED)') fds $(ls /proc/self/fd); exit 3
    """);

        assertThat(driver.next())
                .matches(
                        "finished s job the job ended with exit code 3, and last said: SigBlk: 0+ SigIgn: 0+ oom 0 nice 0 -Xmine fds 0 1 2 3");
    }

    @Test
    void aSlowStartDelaysNoEndAndRunsNothingAfterTheLease() throws IOException {
        DriverSession driver =
                start(joinCgroup(), Map.of("FAULT", "helper.jobs.SlowSpawn", "FAULT_FOLDER", folder.toString()));
        run(driver, "job", "sh stubborn first");
        ProcessHandle first = process("first");

        driver.say("99 " + alive("late", ": >slow"), "renew s 1");
        awaitEnd(first);
        Files.createFile(folder.resolve("go"));

        assertThat(driver.next()).startsWith("99 unleased");
        assertThat(driver.next()).isEqualTo("released s");
        assertThat(folder.resolve("slow")).doesNotExist();
    }

    @Test
    void badRequestsAreRefusedAndTheEndOfTheInputEndsTheJobs() throws IOException {
        DriverSession driver = start(joinCgroup());
        for (String line : List.of("renew s", "guard 99999999999999999999", "7 alive s", "x")) {
            driver.say(line);
            assertThat(driver.next()).isEqualTo("refused " + line);
        }
        assertThat(driver.ask("alive s job []")).startsWith("failed this is not a valid job");
        assertThat(driver.ask(alive("job", "x".repeat(200_000)))).endsWith("Argument list too long");
        run(driver, "job", "yes '' & setsid sh stubborn detached");
        ProcessHandle detached = process("detached");
        assertThat(driver.ask(alive("job", "true"))).isEqualTo("failed the former job has not ended");

        driver.hangUp();

        assertThat(driver.exitCode()).isZero();
        assertThat(detached.isAlive()).isFalse();
    }

    /** If the rate of the log also held for the job, this would take minutes. */
    @Test
    void aJobThatPrintsMuchDoesNotWaitForTheLog() {
        DriverSession driver = start(joinCgroup() + "; exec 2>/dev/null");

        run(driver, "job", "yes 'a line of a busy job' | head -c 100000000; printf '\\nthe end'");

        assertThat(driver.next()).isEqualTo("finished s job the job ended with exit code 0, and last said: the end");
    }

    @Test
    void jobsWithEndlessOutputEndWithTheirLeaseAndLetAnotherPrint() throws IOException {
        DriverSession driver = start(joinCgroup() + "; exec 2>/dev/null");
        for (int job = 0; job < 20; job++) {
            run(
                    driver,
                    "flood" + job,
                    "trap '' TERM; echo $$ >new" + job + "; mv new" + job + " flood" + job + "; exec yes");
            process("flood" + job);
        }
        run(driver, "other", "head -c 300000 /dev/zero; printf '\\nthe end'");
        assertThat(driver.next()).endsWith("last said: the end");

        driver.say("renew s 1");

        assertThat(driver.next()).isEqualTo("released s");
        assertThat(processes).noneMatch(ProcessHandle::isAlive);
    }

    /** Otherwise the agent would start that job again during a pause. */
    @Test
    void aJobThatHasEndedWhileTheDriverStalledPastItsLeaseIsReported() throws IOException {
        DriverSession driver = start(joinCgroup() + "; echo $$ >driver");
        run(driver, "job", "echo $$ >new; mv new job; until [ -e go ]; do sleep 0.01; done");
        ProcessHandle job = process("job");
        driver.renew("s", Duration.ofSeconds(2));
        driver.ask("clock");

        Command.run("kill", "-STOP", awaitText("driver"));
        Files.createFile(folder.resolve("go"));
        await().atMost(DriverSession.TIMEOUT)
                .until(() -> Files.readString(Path.of("/proc/" + job.pid() + "/stat"))
                        .contains(") Z "));
        Command.run("sh", "-c", "sleep 2; kill -CONT " + awaitText("driver"));

        assertThat(driver.next()).isEqualTo("finished s job the job ended with exit code 0");
        assertThat(driver.next()).isEqualTo("released s");
    }

    /** In a namespace whose process ids the test chooses. */
    @Test
    void aProcessThatGotTheIdOfAnEndedJobIsNotKilledWithItsOrphans() throws IOException {
        DriverSession driver = start(NO_CGROUPS + "; set -- unshare --pid --kill-child --mount-proc \"$@\"");
        driver.renew("t", Duration.ofHours(1));
        String job = "setsid sh stubborn orphan & until [ -e orphan -a -e go ]; do sleep 0.01; done";
        String id = driver.ask("alive t job " + spec(job, Duration.ofHours(1))).substring("ok ".length());
        Files.createFile(folder.resolve("go"));
        assertThat(driver.next()).startsWith("finished t job");
        run(
                driver,
                "other",
                "until [ -e same ]; do echo $(("
                        + id
                        + " - 1)) >/proc/sys/kernel/ns_last_pid; setsid sh -c '[ $$ = "
                        + id
                        + " ] && exec sh stubborn same'; done");
        assertThat(awaitText("same")).isEqualTo(id);

        driver.say("renew t 1");
        assertThat(driver.next()).isEqualTo("released t");

        run(driver, "probe", "kill -0 " + id);
        assertThat(driver.next()).isEqualTo("finished s probe the job ended with exit code 0");
    }

    private String joinCgroup() {
        return "echo $$ >'" + cgroup + "/cgroup.procs'";
    }

    private DriverSession start(String setup) {
        return start(setup, Map.of());
    }

    /** Starts a driver after some shell commands, and gives it a lease for the system "s". */
    private DriverSession start(String setup, Map<String, String> environment) {
        DriverSession driver = DriverSession.jobs(
                List.of("unshare", "--mount", "sh", "-ec", "cd \"$0\"; " + setup + "; exec \"$@\"", folder.toString()),
                folder.resolve("lock"),
                environment);
        drivers.add(driver);
        assertThat(driver.nextNews()).isEqualTo("hello 1");
        driver.say("guard 200");
        driver.renew("s", Duration.ofHours(1));
        return driver;
    }

    private static void run(DriverSession driver, String datum, String script) {
        assertThat(driver.ask(alive(datum, script))).startsWith("ok");
    }

    private static String alive(String datum, String script) {
        return "alive s " + datum + " " + spec(script, Duration.ofMillis(50));
    }

    private static String spec(String script, Duration grace) {
        return new Gson()
                .toJson(Map.of(
                        "command",
                        List.of("sh", "-c", script),
                        "environment",
                        Map.of(),
                        "restart",
                        "never",
                        "grace",
                        grace.toMillis()));
    }

    private String awaitText(String file) throws IOException {
        await().atMost(DriverSession.TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> Files.exists(folder.resolve(file)));
        return Files.readString(folder.resolve(file)).strip();
    }

    private ProcessHandle process(String file) throws IOException {
        ProcessHandle process =
                ProcessHandle.of(Long.parseLong(awaitText(file))).orElseThrow();
        processes.add(process);
        return process;
    }

    private static void awaitEnd(ProcessHandle process) {
        await().atMost(DriverSession.TIMEOUT).until(() -> !Processes.isRunning(process));
    }
}
