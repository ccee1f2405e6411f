package flip.lab.e2e.election;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flip.client.Election;
import flip.client.ElectionListener;
import flip.client.ElectionOptions;
import flip.client.Leader;
import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.ElectionCluster;
import flip.lab.e2e.Host;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.Processes;
import flip.lab.e2e.fixture.RunsAlone;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code flip elect} and the Java client's example, with real agents. */
@Tag("e2e")
@Timeout(120)
class ElectCommandTest {
    private static final String SHORT_TTL = "A leader with a ttl of 2 s stops when it gets no permit for 1.3 s.";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Starts two grandchildren that ignore TERM. One leaves the process group. */
    private static final String STUBBORN =
            "sh -c '(trap \"\" TERM; sleep 600 & a=$!; setsid sleep 600 & echo pids $a $!; wait) & wait'";

    @TempDir
    static Path folder;

    private static final Deque<Program> programs = new ArrayDeque<>();
    private static int paths;

    private final String path = nextPath();
    private final List<Election> elections = new ArrayList<>();

    @BeforeAll
    static void startAgent() throws IOException {
        start("exec flip agent --dev --max-ttl 120s").awaitLine("flip is ready");
    }

    @AfterEach
    void stopAllButTheAgent() throws InterruptedException {
        elections.forEach(Election::close);
        while (programs.size() > 1) {
            programs.pop().kill();
        }
    }

    @AfterAll
    static void stopAgent() throws InterruptedException {
        programs.pop().kill();
    }

    /** A ttl of 120 s outlasts the test. So only the driver can have freed the lock of a killed leader. */
    @ParameterizedTest
    @CsvSource({"KILL, '', 120, 137", "KILL, -, 120, 137", "STOP, '', 2, 75", "STOP, -, 2, 75"})
    @RunsAlone(SHORT_TTL)
    void grandchildrenDieBeforeTheSuccessorStarts(String signal, String group, int ttl, int exitCode) throws Exception {
        Program leader = elect("--ttl " + ttl + " --grace 600 -- " + STUBBORN);
        CompletableFuture<List<String>> survivors = survivorsAtSuccession(leader);

        leader.signal(signal, group);

        assertThat(survivors.get()).isEmpty();
        if (signal.equals("STOP")) {
            leader.signal("CONT", group);
        }
        leader.expectExit(exitCode);
    }

    @Test
    @RunsAlone(SHORT_TTL)
    void aKilledDriverTakesTheCommandWithIt() throws Exception {
        Program leader = elect("--ttl 2s -- " + STUBBORN);
        CompletableFuture<List<String>> survivors = survivorsAtSuccession(leader);

        leader.process.children().forEach(ProcessHandle::destroyForcibly);

        assertThat(survivors.get()).isEmpty();
        leader.expectExit(1);
    }

    @Test
    void theLockIsKeptUntilAllDescendantsHaveEnded() throws Exception {
        Program leader = elect(
                "-- sh -c 'trap \"\" TERM; (while kill -0 $$; do sleep 0.1; done; sleep 0.5) & echo pids $!; read line; exit 3'");
        CompletableFuture<List<String>> survivors = survivorsAtSuccession(leader);

        leader.process.getOutputStream().close();

        assertThat(survivors.get()).isEmpty();
        leader.expectExit(3);
    }

    @Test
    void ofEqualIdsTheFirstLeadsAndAWatcherSeesEach() throws Exception {
        Program watcher = elect("--watch --json");
        watcher.awaitLine("\"leader\":null");
        Program first =
                elect("--id same --value first -- sh -c 'echo token $FLIP_TOKEN; echo pids $$; exec sleep 600'");
        String token = first.awaitLine("token ");
        CompletableFuture<List<String>> survivors = survivorsAtSuccession(first);
        watcher.awaitLine("{\"id\":\"same\",\"value\":\"first\",\"server\":\"dev\",\"token\":\"" + token + "\"}");
        assertThat(survivors).isNotDone();

        first.signal("TERM", "");

        first.expectExit(143);
        assertThat(survivors.get()).isEmpty();
        assertThat(elections.get(0).token().orElseThrow()).isGreaterThan(Long.parseLong(token));
        watcher.awaitLine("\"id\":\"same\",\"value\":\"\"");
    }

    @ParameterizedTest
    @CsvSource({"/etc/passwd, 126", "/no/such/program, 127"})
    @Tag("extras")
    void aCommandThatCannotStartEndsAsInAShell(String command, int exitCode) throws Exception {
        Program leader = elect("-- " + command);

        leader.expectExit(exitCode);
        leader.awaitLine(command);
    }

    @Test
    void aHeldLockTurnsOthersAwayUntilASignalEndsTheHold() throws Exception {
        Program first = elect("--wait 0 --hold 1h -- sh -c 'echo token $FLIP_TOKEN; exit 3'");
        String token = first.awaitLine("token ");

        Program second = elect("--wait 0 --hold 1h -- echo ran");
        second.expectExit(73);
        assertThat(second.log).isEmptyFile();
        Program query = elect("--leader");
        query.expectExit(0);
        query.awaitLine("token " + token);

        first.signal("TERM", "");
        first.expectExit(3);
    }

    @Test
    @Tag("extras")
    void aHoldOutlastsADrainAndItsGrace() throws Exception {
        Program first = elect("--grace 0 --hold 1h -- sh -c 'echo pids $$'");
        long pid = Long.parseLong(first.awaitLine("pids "));
        await().atMost(TIMEOUT).until(() -> ProcessHandle.of(pid).isEmpty());
        String socket = " --socket socket.dev/flip.sock";

        try {
            start("exec flip drain dev" + socket).awaitLine("waiting for the leader of " + path);
        } finally {
            start("exec flip undrain dev" + socket).expectExit(0);
        }

        elect("--wait 0 -- echo ran").expectExit(73);
        first.signal("TERM", "");
        first.expectExit(0);
    }

    @Test
    @Tag("extras")
    void aHoldEndsByItself() throws Exception {
        elect("--hold 500ms -- true").expectExit(0);
    }

    @Test
    @Tag("extras")
    void aWatcherEndsWithItsReader() throws Exception {
        Program pipeline = start("set -o pipefail; flip elect " + path + " --watch | head -1");

        pipeline.expectExit(0);
        pipeline.awaitLine("has no leader");
    }

    @Test
    void noSignalIsBlocked() throws Exception {
        elect("-- grep SigBlk /proc/self/status").awaitLine("SigBlk:\t0000000000000000");
    }

    @Test
    void signalsArePassedOn() throws Exception {
        Program leader = elect(
                "-- sh -c 'for s in HUP INT USR1 USR2 WINCH; do trap \"echo got $s\" $s; done; echo ready; while :; do sleep 600 & wait; done'");
        leader.awaitLine("ready");

        for (String signal : List.of("HUP", "INT", "USR1", "USR2", "WINCH")) {
            leader.signal(signal, "");
            leader.awaitLine("got " + signal);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a_b", "a.b"})
    void theCommandSeesWhatItWouldSeeWithoutFlip(String variable) throws Exception {
        Files.writeString(folder.resolve("describe"), """
                tr '\\0' '\\n' </proc/$$/environ | cat -v | grep -Ev '^(FLIP_TOKEN|FLIP_JOB|_|SHLVL)=' | sort | cut -c-200
                echo ${#big1} ${#big2}
                umask; ulimit -n; pwd; printf '[%s]' "$@"
                readlink /proc/$$/fd/[01237]; ls /proc/self/fd
                echo END
                """);
        // Like journald's, this output is a socket.
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            start("""
                            exec >/dev/tcp/127.0.0.1/%1$s
                            umask 002; unset LC_ALL; export version=$'it\\'s\\n\\303\\251' FLIP_OWN=1
                            ulimit -Sn 1000; export JAVA_TOOL_OPTIONS=-XX:+UseG1GC
                            set -- sh describe '' "$version" -- --help '"${x}"'
                            export latin=$'\\351' big{1,2}=$(printf %%0100000d 0)
                            exec 3</etc/passwd 7>/dev/null 12</dev/zero
                            env %3$s=1 "$@"; exec env %3$s=1 flip elect %2$s -- "$@"
                            """.formatted(server.getLocalPort(), path, variable)).expectExit(0);

            try (Socket socket = server.accept()) {
                String[] outputs = new String(socket.getInputStream().readAllBytes(), UTF_8).split("END\n", -1);
                assertThat(outputs[1]).contains("socket:").isEqualTo(outputs[0]);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 130", "28, 131"})
    void theCommandReadsTheTerminalAndGetsItsSignals(int key, int exitCode) throws Exception {
        Files.writeString(
                folder.resolve("ask"),
                "ulimit -c 0; test -t 0 && test -t 1 && read line </dev/tty && echo \"read $line\" && exec sleep 600");
        Program terminal = start("SHELL=/bin/sh exec script -qec 'exec flip elect " + path + " -- sh ask' /dev/null");
        terminal.awaitLine("has a leader on dev");

        terminal.type("hello\n");
        terminal.awaitLine("read hello");
        terminal.type(Character.toString(key));

        terminal.expectExit(exitCode);
    }

    @Test
    @Tag("long")
    void aScriptGetsItsTerminalBack() throws Exception {
        Files.writeString(
                folder.resolve("twice"),
                "flip elect " + path + " -- sh -c 'read a; echo inner $a'; read b; echo outer $b");
        Program terminal = start("SHELL=/bin/sh exec script -qec 'sh twice' /dev/null");

        terminal.type("one\ntwo\n");

        terminal.awaitLine("inner one");
        terminal.awaitLine("outer two");
    }

    @Test
    @Tag("long")
    @RunsAlone(SHORT_TTL)
    void ctrlZReturnsToTheShellAndGivesUpTheLead() throws Exception {
        Files.writeString(
                folder.resolve("suspend"),
                "set -m; flip elect "
                        + path
                        + " --ttl 2s -- sh -c 'read a; echo pids $$; exec sleep 600'; echo stopped $?; read b; fg");
        Program terminal = start("SHELL=/bin/sh exec script -qec 'exec bash suspend' /dev/null");
        terminal.type("\n");
        CompletableFuture<List<String>> survivors = survivorsAtSuccession(terminal);

        terminal.type("\032");

        terminal.awaitLine("stopped 148");
        assertThat(survivors.get()).isEmpty();
        terminal.type("\n");
        terminal.expectExit(75);
    }

    @Test
    @RunsAlone(SHORT_TTL)
    void aLeaderOutlastsARestartOfItsAgentUnlessItsTtlIsTooShort() throws Exception {
        String flip = "FLIP_ELECT_SOCKET=$PWD/other exec flip ";
        Program patient = start(flip + "elect /a --ttl 120 --wait 2m -- sh -c 'echo token $FLIP_TOKEN; exec cat'");
        Program hasty = start(flip + "elect /b --ttl 2 -- sh -c 'echo ready; sleep 600'");
        hasty.awaitLine("no agent listens on");
        Program agent = start(flip + "agent --dev --max-ttl 120s");
        String token = patient.awaitLine("token ");
        hasty.awaitLine("ready");

        agent.kill();
        hasty.awaitLine("lost the leadership of /b, and stopped the command");
        start(flip + "agent --dev --max-ttl 120s");

        hasty.expectExit(75);
        assertThat(awaitLeader("/a", folder.resolve("other")).token()).hasToString(token);
        patient.process.getOutputStream().close();
        patient.expectExit(0);
        assertThat(patient.log).hasContent("token " + token);
    }

    @Test
    @NeedsNamespaces
    void aLeaderOutlastsACutAndHasItsGraceInADrain() throws Exception {
        try (ElectionCluster cluster = new ElectionCluster(3, Timings.TOLERANT, Duration.ofSeconds(2))) {
            List<Host> hosts = cluster.hosts().servers();
            Host host = hosts.get(2);
            Path stopped = cluster.agents().folder().resolve("stopped");
            cluster.start(hosts);
            cluster.raiseMaxTtl(Duration.ofMinutes(2));
            Daemon slow = run(
                    cluster,
                    host,
                    "elect /slow --wait 2m --ttl 120 --grace 120 -- sh -c 'trap \"sleep 1; : >%s; exit\" TERM; echo ready; sleep 600 & wait'"
                            .formatted(stopped));
            Daemon stubborn = run(cluster, host, "elect /stubborn --ttl 120 --grace 0.5 -- " + STUBBORN);
            assertThat(slow.awaitLine(Pattern.compile("ready"), TIMEOUT)).isTrue();
            assertThat(stubborn.awaitLine(Pattern.compile("pids"), TIMEOUT)).isTrue();
            Daemon successor = run(cluster, hosts.get(0), "elect /slow -- test -e " + stopped);

            // The cut lasts until the server is voted down, which takes about 2 s.
            long cutAt = System.nanoTime();
            cluster.hosts().segment().cut(List.of(host), hosts);
            cluster.awaitFailover(host, cutAt);
            cluster.hosts().segment().heal();
            awaitLeader("/slow", cluster.agents().dataDir(host.name()).resolve("elect.sock"));
            assertThat(List.of(slow, stubborn, successor)).allMatch(Daemon::isRunning);
            run(
                    cluster,
                    host,
                    "drain " + host.name() + " --socket " + cluster.agents().socket(host.name()));

            assertThat(List.of(slow, stubborn, successor)).allMatch(program -> program.awaitEnd(TIMEOUT));
            assertThat(List.of(slow, stubborn, successor)).map(Daemon::exitCode).containsExactly(75, 75, 0);
            assertThat(slow.lines())
                    .containsExactly(
                            "ready",
                            "flip: lost the leadership of /slow, and stopped the command: the agent asked it to resign: this server is drained");
        }
    }

    @Test
    void theExampleOfTheJavaClientRunsOnTheJdkAlone() throws Exception {
        Path client = Repository.root().resolve("clients/java");
        Path example = client.resolve("examples/Worker.java");
        assertThat(client.resolve("README.md")).content().contains(Files.readString(example));

        Program worker = start("exec '%s/bin/java' -cp '%s/target/classes' '%s'"
                .formatted(System.getProperty("java.home"), client, example));
        worker.awaitLine("working with token");
        worker.signal("INT", "");

        worker.awaitLine("no longer leading");
        worker.expectExit(130);
    }

    /** Enters a second candidate. Once that leads, the result lists the printed pids that still run. */
    private CompletableFuture<List<String>> survivorsAtSuccession(Program leader)
            throws IOException, InterruptedException {
        List<String> pids = List.of(leader.awaitLine("pids ").split(" ", -1));
        Supplier<List<String>> running = () -> pids.stream()
                .filter(pid -> ProcessHandle.of(Long.parseLong(pid))
                        .filter(Processes::isRunning)
                        .isPresent())
                .toList();
        CompletableFuture<List<String>> survivors = new CompletableFuture<>();
        CountDownLatch joined = new CountDownLatch(1);
        ElectionListener listener = new ElectionListener() {
            @Override
            public void changed(Leader present) {
                joined.countDown();
            }

            @Override
            public void selected(long token) {
                survivors.complete(running.get());
            }
        };
        elections.add(Election.join(
                path, ElectionOptions.defaults().withId("same").withSocket(folder.resolve("socket")), listener));
        joined.await();
        assertThat(running.get()).isEqualTo(pids);
        return survivors;
    }

    /** Waits until the agent names a leader. After a restart, that needs the leader's resume. */
    private static Leader awaitLeader(String path, Path socket) throws InterruptedException, TimeoutException {
        try (Election watcher =
                Election.watch(path, ElectionOptions.defaults().withSocket(socket), new ElectionListener() {})) {
            return watcher.awaitLeader(TIMEOUT).orElseThrow();
        }
    }

    private static Daemon run(ElectionCluster cluster, Host host, String arguments) {
        return cluster.run(
                host,
                List.of(
                        "sh",
                        "-c",
                        "exec \"$0\" " + arguments,
                        Repository.launcher().toString()));
    }

    private static String nextPath() {
        return "/test/" + ++paths;
    }

    private Program elect(String arguments) throws IOException {
        return start("exec flip elect " + path + " " + arguments);
    }

    private static Program start(String script) throws IOException {
        List<String> words = new ArrayList<>(Daemon.NEW_SESSION);
        words.addAll(List.of("bash", "-c", script));
        Path log = Files.createTempFile(folder, "output", "");
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("PATH", Repository.root() + "/bin:" + System.getenv("PATH"));
        builder.environment().put("FLIP_JAR", Repository.root() + "/agent/target/flip.jar");
        builder.environment().put("FLIP_ELECT_SOCKET", folder + "/socket");
        programs.push(new Program(builder.start(), log));
        return programs.element();
    }

    private record Program(Process process, Path log) {
        /** Waits for a line with this text, and returns the rest of it. */
        String awaitLine(String text) throws IOException {
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(20))
                    .untilAsserted(() -> assertThat(log).content().contains(text));
            String output = Files.readString(log);
            return output.substring(output.indexOf(text) + text.length())
                    .lines()
                    .findFirst()
                    .orElse("");
        }

        void type(String keys) throws IOException {
            process.getOutputStream().write(keys.getBytes(UTF_8));
            process.getOutputStream().flush();
        }

        /** Sends a signal. With the prefix "-", the whole process group gets it. */
        void signal(String name, String prefix) {
            Command.run("sh", "-c", "kill -s " + name + " -- " + prefix + process.pid());
        }

        void expectExit(int code) throws IOException, InterruptedException {
            assertThat(process.waitFor()).as(Files.readString(log)).isEqualTo(code);
        }

        void kill() throws InterruptedException {
            process.destroyForcibly().waitFor();
        }
    }
}
