package flip.lab.e2e.election;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Repository;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.NodeJs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Programs that use clients/node, with one real agent. Each test has its own paths. */
@NeedsNamespaces
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NodeElectionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String CANDIDATE = "test/programs/candidate.js";
    private static final String SELECTED = "^selected";
    private static final String JOINED = "^joined";
    private static final int LOCK_LOST = 75;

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
    void afterAPauseBeyondTheTtlLeaderAndWaiterRejoinForHigherTokens() {
        Daemon leader = node(CANDIDATE, "/long", "2");
        awaitLine(leader, SELECTED);
        Daemon waiter = node(CANDIDATE, "/long", "3");
        awaitLine(waiter, JOINED);

        leader.signal(Daemon.STOP);
        waiter.signal(Daemon.STOP);
        Daemon successor = node(CANDIDATE, "/long", "60");
        long token = awaitToken(successor, SELECTED);

        int linesBefore = waiter.lines().size();
        waiter.signal(Daemon.CONTINUE);
        successor.signal(Daemon.TERM);
        long next = awaitToken(waiter, "^resumed");
        assertThat(waiter.lines().stream().skip(linesBefore))
                .filteredOn(line -> line.contains("token"))
                .isNotEmpty()
                .allMatch(line -> tokenOf(line) > token);

        leader.signal(Daemon.CONTINUE);
        waiter.signal(Daemon.TERM);
        assertThat(awaitToken(leader, "^resumed")).isGreaterThan(next);
        assertThat(leader.lines()).contains("deselected");
    }

    @Test
    void aDrainLetsALeaderStopInItsGraceAndEndsAProgramForVip() {
        Daemon leader = node(CANDIDATE, "/drain", "120", "--stop-until-hup");
        Daemon forVip = node(CANDIDATE, "/drain-vip", "120", "--no-deselect");
        long token = awaitToken(leader, SELECTED);
        awaitLine(forVip, SELECTED);

        // This command may wait for the leader.
        programs.add(flip("drain", "dev"));
        try {
            awaitLine(leader, "^deselected");
            assertExits(forVip, LOCK_LOST);
        } finally {
            assertExits(flip("undrain", "dev"), 0);
        }

        awaitLine(forVip, "^flip: exiting: lost /drain-vip");
        Daemon other = node(CANDIDATE, "/drain", "120");
        assertThat(awaitToken(other, JOINED)).as("the lock during the grace").isEqualTo(token);
        other.signal(Daemon.TERM);
        assertExits(other, 0);

        leader.signal(Daemon.HANG_UP);
        awaitLine(leader, "^selected with token (?!" + token + "$)");
        assertThat(awaitToken(leader, SELECTED)).isGreaterThan(token);
    }

    /** Runs last. After its restart, the only agent grants no new lock for max_ttl. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aProgramForVipKeepsItsTokenWhenTheAgentRestarts() {
        Daemon forVip = node(CANDIDATE, "/restart", "120", "--no-deselect");
        long token = awaitToken(forVip, SELECTED);
        awaitLine(forVip, JOINED);
        List<String> linesBefore = forVip.lines();

        agent.kill();
        startAgent();

        assertThat(awaitToken(node(CANDIDATE, "/restart", "120"), JOINED)).isEqualTo(token);
        forVip.signal(Daemon.CONTINUE); // Makes it report that it leads.
        assertThat(awaitToken(forVip, "^resumed")).isEqualTo(token);
        assertThat(forVip.lines()).as("only that report is new").hasSize(linesBefore.size() + 1);
    }

    private void startAgent() {
        agent = flip("agent", "--dev", "--max-ttl", "120s");
        awaitLine(agent, "flip is ready");
    }

    private Daemon flip(String... arguments) {
        return start(Lists.asList(Repository.launcher().toString(), arguments));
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
                Map.of("FLIP_ELECT_SOCKET", socket.toString(), "FLIP_SOCKET", socket + ".dev/flip.sock"),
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
