package flip.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Programs that use clients/node, with one real agent. Each test has its own paths. */
@NeedsNamespaces
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NodeElectionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String CANDIDATE = "test/programs/candidate.js";
    private static final String SELECTED = "^selected";
    private static final int LOCK_LOST = 75;

    /** Time for which a client awaits the agent's answer after a pause. */
    private static final Duration GRACE = Duration.ofMillis(250);

    private final List<Daemon> programs = new ArrayList<>();
    private final Path logs = Repository.newScratch("node");
    private int started;
    private Path socket;
    private Hosts hosts;
    private Daemon agent;

    @BeforeAll
    void createHost(@TempDir Path folder) {
        socket = folder.resolve("socket");
        hosts = Hosts.create(List.of("dev"));
        NodeJs.assumeInstalled();
        startAgent();
    }

    @AfterEach
    void killPrograms() {
        programs.forEach(Daemon::kill);
        programs.clear();
    }

    @AfterAll
    void removeHost() {
        hosts.close();
    }

    @Test
    void threeCandidatesOfAProgramForVipLeadInTurnAndTheProcessExits() {
        Daemon program = node("test/programs/written-for-vip.js");

        assertExits(program, 0);
        assertThat(program.lines())
                .filteredOn(line -> !line.startsWith("flip: waiting"))
                .containsExactly(
                        "change 8001 web1",
                        "fn 8001 web1",
                        "select 8001 web1",
                        "change 8002 web2",
                        "fn 8002 web2",
                        "select 8002 web2",
                        "change 8003 web3",
                        "fn 8003 web3",
                        "select 8003 web3");
    }

    @Test
    void theExampleHandsOverWhenItIsEnded() {
        Daemon first = node("example.js", "one");
        long token = awaitToken(first, "^working");
        Daemon second = node("example.js", "two");
        awaitLine(second, "^the leader is");

        first.signal(Daemon.TERM);

        assertExits(first, 0);
        assertThat(first.lines()).contains("the leader is one", "deselected");
        assertThat(awaitToken(second, SELECTED)).isGreaterThan(token);
    }

    @Test
    void aPauseBeyondThePermitButWithinTheTtlKeepsTheToken() {
        Daemon leader = node(CANDIDATE, "/short", "60");
        long token = awaitToken(leader, SELECTED);

        leader.signal(Daemon.STOP);
        // The pause is the fault under test: twice as long as a permit.
        assertThat(leader.awaitEnd(Duration.ofSeconds(2))).isFalse();
        long resumedAt = System.nanoTime();
        leader.signal(Daemon.CONTINUE);

        awaitLine(leader, "^resumed|^wait no_permit");
        if (!leader.lines().contains("wait no_permit")) {
            assertThat(awaitToken(leader, "^resumed")).isEqualTo(token);
        } else {
            // On a busy machine, the agent may answer too late. The client must have waited for it.
            assertThat(Duration.ofNanos(System.nanoTime() - resumedAt)).isGreaterThanOrEqualTo(GRACE);
        }
    }

    @Test
    void afterAPauseBeyondTheTtlLeaderAndWaiterRejoinForHigherTokens() {
        Daemon leader = node(CANDIDATE, "/long", "2");
        awaitLine(leader, SELECTED);
        Daemon waiter = node(CANDIDATE, "/long", "3");
        awaitLine(waiter, "^joined");

        leader.signal(Daemon.STOP);
        waiter.signal(Daemon.STOP);
        Daemon successor = node(CANDIDATE, "/long", "60");
        long token = awaitToken(successor, SELECTED);

        int linesBefore = waiter.lines().size();
        waiter.signal(Daemon.CONTINUE);
        successor.kill();
        long next = awaitToken(waiter, "^resumed");
        assertThat(waiter.lines().stream().skip(linesBefore))
                .filteredOn(line -> line.contains("token"))
                .isNotEmpty()
                .allMatch(line -> tokenOf(line) > token);

        leader.signal(Daemon.CONTINUE);
        waiter.kill();
        assertThat(awaitToken(leader, "^resumed")).isGreaterThan(next);
        assertThat(leader.lines()).contains("deselected");
    }

    @Test
    void aRestartOfTheAgentDeposesItsLeadersAndEndsThoseThatDoNotListen() {
        Daemon listening = node(CANDIDATE, "/listening", "60");
        Daemon deaf = node(CANDIDATE, "/deaf", "60", "--no-deselect");
        awaitLine(listening, SELECTED);
        awaitLine(deaf, SELECTED);

        agent.kill();
        awaitLine(listening, "^wait no_agent");
        long token = awaitToken(listening, SELECTED);
        listening.signal(Daemon.CONTINUE); // Makes it report when it next leads.
        startAgent();

        assertThat(awaitToken(listening, "^resumed")).isGreaterThan(token);
        assertThat(listening.lines()).contains("deselected");
        assertExits(deaf, LOCK_LOST);
        awaitLine(deaf, "^flip: exiting: lost /deaf");
    }

    private void startAgent() {
        agent = start(List.of(Repository.launcher().toString(), "agent", "--dev"));
        awaitLine(agent, "flip is ready");
    }

    private Daemon node(String file, String... arguments) {
        Daemon program = start(Lists.asList("node", NodeJs.file(file), arguments));
        programs.add(program);
        return program;
    }

    private Daemon start(List<String> command) {
        started++;
        return Daemon.start(
                hosts.server("dev"),
                command,
                Map.of("FLIP_ELECT_SOCKET", socket.toString()),
                logs.resolve(started + ".log"));
    }

    private static long awaitToken(Daemon program, String regex) {
        return tokenOf(awaitLine(program, regex));
    }

    private static long tokenOf(String line) {
        return Long.parseLong(line.substring(line.lastIndexOf(' ') + 1));
    }

    /** Returns the latest such line. */
    private static String awaitLine(Daemon program, String regex) {
        Pattern pattern = Pattern.compile(regex);
        assertThat(program.awaitLine(pattern, TIMEOUT))
                .as("%s in %s", regex, program.lines())
                .isTrue();
        List<String> lines = program.lines(pattern);
        return lines.get(lines.size() - 1);
    }

    private static void assertExits(Daemon program, int code) {
        assertThat(program.awaitEnd(TIMEOUT))
                .as("an end after %s", program.lines())
                .isTrue();
        assertThat(program.exitCode()).as("exit code after %s", program.lines()).isEqualTo(code);
    }
}
