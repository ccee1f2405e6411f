package flip.lab.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.ClusterExtension;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A job under {@code run}, which writes to a file that checks its fencing token. */
@NeedsNamespaces
class JobTest {
    /** Writes "VERDICT TOKEN SERVER PID ALONE". Nothing but KILL ends it. */
    private static final String WRITER = """
        #!/bin/bash
        trap '' TERM
        exec 3>"$0.only" 5<> <(:)
        flock -n 3 && alone=alone || alone=second
        while :; do
            {
                flock -n 4 || continue
                read -r last <>"$0.last"
                verdict=refused
                ((FLIP_EPOCH < last)) || { verdict=accepted; echo "$FLIP_EPOCH" 1<>"$0.last"; }
                echo "$verdict $FLIP_EPOCH $FLIP_SERVER $$ $alone" >&4
            } 4>>"$0.out"
            read -rt 0.005 -u 5
        done
        """;

    /** Waits until the job has stopped, and its children have ended. One might take the lock for it. */
    private static final String AWAIT_IDLE =
            "while ps -o state= -p JOB --ppid JOB | grep -qv '[TZ]'; do sleep 0.01; done";

    @RegisterExtension
    private final ClusterExtension fixture = new ClusterExtension();

    private record Write(boolean accepted, long token, String server, int pid, boolean alone) {}

    private ClusterFile job(String script) {
        ClusterFile file = fixture.documented(Timings.TOLERANT);
        List.of("alive", "down", "data", "config").forEach(file.system("ip")::remove);
        return file.with("ip", "{'timeout': 300, 'run': '%s'}".formatted(fixture.script("job", script, "rwxr-xr-x")));
    }

    private Path out() {
        return fixture.agents().folder().resolve("job.out");
    }

    private List<Write> writes() throws IOException {
        return Files.readAllLines(out()).stream()
                .map(line -> line.split(" ", -1))
                .filter(it -> it.length == 5)
                .map(it -> new Write(
                        it[0].equals("accepted"),
                        Long.parseLong(it[1]),
                        it[2],
                        Integer.parseInt(it[3]),
                        it[4].equals("alone")))
                .toList();
    }

    /** Waits for a hundred writes of a new process on that server, and returns its number. */
    private int awaitWriter(String server, int former) throws IOException {
        await().atMost(ClusterExtension.TIMEOUT)
                .until(() -> Lists.reverse(writes()).stream()
                                .takeWhile(it -> it.accepted() && it.server().equals(server) && it.pid() != former)
                                .count()
                        >= 100);
        return Lists.reverse(writes()).get(0).pid();
    }

    private void failsOverAndBack(Runnable fault, Runnable repair) throws IOException {
        fault.run();
        awaitWriter("flip", 0);
        repair.run();
        awaitWriter("flip1", 0);
    }

    @Test
    void aJobRunsOnceWhateverFailsAndItsTokenOnlyGrows() throws IOException {
        job(WRITER);
        Files.createFile(out());
        fixture.agents().startAll();
        Host owner = fixture.host("flip1");

        int first = awaitWriter("flip1", 0);
        Netns.signal(first, Netns.KILL);
        ProcessHandle driver = ProcessHandle.of(awaitWriter("flip1", first))
                .flatMap(ProcessHandle::parent)
                .orElseThrow();
        failsOverAndBack(
                () -> {
                    driver.destroyForcibly();
                    fixture.agents().agent("flip1").kill();
                },
                () -> fixture.agents().start("flip1"));
        failsOverAndBack(
                () -> fixture.agents().agent("flip1").signal(Daemon.STOP),
                () -> fixture.agents().agent("flip1").signal(Daemon.CONTINUE));
        failsOverAndBack(() -> fixture.crash("flip1"), () -> fixture.bootAndStart("flip1"));
        failsOverAndBack(
                () -> fixture.segment().pullCable(owner),
                () -> fixture.segment().plugCable(owner));
        assertThat(writes()).as("without a pause of the host").allMatch(it -> it.alone() && it.accepted());
        pauseAndWakeTheJobFirst(owner);
        assertThatTheEventsTellEachFault();

        List<Write> accepted = writes().stream().filter(Write::accepted).toList();
        assertThat(accepted).hasSizeGreaterThan(1000).extracting(Write::token).isSorted();
        assertThat(accepted.stream()
                        .collect(Collectors.groupingBy(
                                Write::token, Collectors.mapping(Write::server, Collectors.toSet())))
                        .values())
                .as("the servers of each token")
                .allMatch(it -> it.size() == 1);
    }

    private void assertThatTheEventsTellEachFault() {
        assertThat(fixture.ask("flip1", "events", "--details"))
                .containsSubsequence(
                        "the job ended by signal 9; it is started again",
                        "the agent starts",
                        "this agent stalled for",
                        "the agent starts",
                        "no lease: this server cannot reach enough voters",
                        "stop of ip/ip took",
                        "this agent stalled for");
        assertThat(fixture.ask("flip", "events", "--details"))
                .containsSubsequence(
                        "flip1 is suspected: it has not answered",
                        "goes from flip1 to flip, because flip1 is down",
                        "start of ip/ip took",
                        "goes from flip to flip1, because flip1 came up",
                        "stop of ip/ip took");
    }

    private void pauseAndWakeTheJobFirst(Host owner) throws IOException {
        int job = awaitWriter("flip1", 0);
        List<Integer> all = new ArrayList<>(owner.namespace().processes());
        // Not the job's short-lived children. The job could not wake without them.
        all.removeIf(pid -> ProcessHandle.of(pid)
                .flatMap(ProcessHandle::parent)
                .filter(it -> it.pid() != job)
                .isEmpty());
        // Under the lock: a job that was paused with it would block its successor.
        Command.run(
                "flock",
                out().toString(),
                "-c",
                "kill -STOP " + Joiner.on(' ').join(all) + "; " + AWAIT_IDLE.replace("JOB", "" + job));
        awaitWriter("flip", 0);
        Netns.signal(job, Daemon.CONTINUE);
        await().atMost(ClusterExtension.TIMEOUT).until(() -> writes().stream().anyMatch(it -> !it.accepted()));
        all.forEach(it -> Netns.signal(it, Daemon.CONTINUE));
        awaitWriter("flip1", job);
    }

    @Test
    @Tag("extras")
    void aLowerGuardAlsoCountsForAJobThatRuns() throws IOException {
        ClusterFile file = job(WRITER).with("ip", "{'timeout': 5000}");
        file.json().addProperty("guard", 4000);
        Files.createFile(out());
        fixture.agents().startAll();
        int job = awaitWriter("flip1", 0);
        file.json().addProperty("guard", 400);
        file.json().addProperty("version", 2);
        fixture.ask(
                "flip1",
                "apply",
                "--force",
                fixture.script("next.json", file.json().toString(), "rw-------"));
        for (String server : List.of("flip", "flip1", "flip2")) {
            fixture.awaitStatus(server, status -> status.configurationVersion() == 2);
        }
        // Until then the others wait for the leases that they granted with the former guard.
        fixture.assertNothingMovesFor(Duration.ofSeconds(5));
        assertThat(awaitWriter("flip1", 0)).isEqualTo(job);

        fixture.agents().agent("flip1").signal(Daemon.STOP);

        awaitWriter("flip", 0);
        assertThat(writes()).allMatch(Write::alone);
    }

    @Test
    @Tag("extras")
    void aJobThatKeepsEndingGoesElsewhereOnceAndLeavesNoChild() {
        job("#!/bin/sh\n[ $FLIP_SERVER = flip ] && exec sleep 600\nsetsid env -i sleep 600 &\necho no database; exit 3\n")
                .with("ip", "{'retries': 2, 'retry_delay': 200}");

        fixture.agents().startAll();

        fixture.awaitProblem("flip2", "is not assigned to flip1");
        fixture.awaitStatus("flip", status -> status.here("ip", "ip").equals("alive"));
        assertThat(fixture.ask("flip1", "events", "--details"))
                .containsSubsequence(
                        "exit code 3, and last said: no database; it is started again",
                        "it is started again",
                        "another server is asked")
                .containsOnlyOnce("goes from flip1 to flip");
        assertThat(fixture.host("flip1").namespace().processes())
                .noneMatch(pid -> ProcessHandle.of(pid)
                        .flatMap(it -> it.info().command())
                        .orElse("")
                        .endsWith("sleep"));
    }

    @Test
    @Tag("extras")
    void aDetachedChildOfAKilledDriverIsEndedByTheAgentOrByRelease() throws IOException {
        job("#!/bin/sh\nsetsid sh -c 'echo $$ >$0; exec sleep 600' $0.$FLIP_SERVER &\nwait\n");
        Path options = Files.createFile(fixture.agents().folder().resolve("options"));
        fixture.agents().startAfter("flip1", "export FLIP_HELPER_OPTIONS=@" + options);
        List.of("flip", "flip2").forEach(fixture.agents()::start);
        ProcessHandle first = awaitChild("flip1");

        Files.writeString(options, "-XX:NoFurtherDriverStarts");
        driverOf(first).destroyForcibly();

        await().atMost(ClusterExtension.TIMEOUT).until(() -> !Processes.isRunning(first));

        fixture.agents().agent("flip1").kill();
        ProcessHandle second = awaitChild("flip");
        ProcessHandle driver = driverOf(second);
        Netns.signal((int) driver.pid(), Daemon.STOP);
        fixture.agents().agent("flip").kill();
        driver.destroyForcibly();

        assertThat(fixture.agents().release("flip")).isZero();
        assertThat(Processes.isRunning(second)).isFalse();
    }

    private ProcessHandle awaitChild(String server) {
        Path file = fixture.agents().folder().resolve("job." + server);
        return await().atMost(ClusterExtension.TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> ProcessHandle.of(
                                        Long.parseLong(Files.readString(file).strip()))
                                .orElseThrow(),
                        Processes::isRunning);
    }

    private static ProcessHandle driverOf(ProcessHandle child) {
        return child.parent().flatMap(ProcessHandle::parent).orElseThrow();
    }

    @Test
    @Tag("extras")
    void aJobWhoseProgramIsMissingGoesElsewhere() {
        ClusterFile file =
                job("#!/bin/sh\nexec sleep 600\n").with("ip", "{'run': 'job', 'retries': 1, 'retry_delay': 100}");
        ClusterFile withScript = file.copy();
        withScript.json().addProperty("scripts_dir", fixture.agents().folder().toString());

        fixture.agents().start("flip", "flip", withScript);
        List.of("flip1", "flip2").forEach(fixture.agents()::start);

        fixture.awaitProblem("flip1", "there is no script \"job\"");
        fixture.awaitStatus("flip", status -> status.here("ip", "ip").equals("alive"));
    }

    @Test
    @Tag("extras")
    void aFinishedJobIsToldAndAReloadWithAMissingProgramIsRefused() {
        ClusterFile file = job("#!/bin/sh\n").with("ip", "{'restart': 'on-failure'}");
        fixture.agents().startAll();
        assertThat(fixture.agents()
                        .agent("flip1")
                        .awaitLine(
                                Pattern.compile("is not started again: the job ended with exit code 0"),
                                ClusterExtension.TIMEOUT))
                .isTrue();

        file.with("ip", "{'run': '/nosuch x'}").json().addProperty("version", 2);
        fixture.agents().reload("flip1", file);

        fixture.awaitLogLine(Pattern.compile("nothing changes: there is no script /nosuch"), "flip1");
    }
}
