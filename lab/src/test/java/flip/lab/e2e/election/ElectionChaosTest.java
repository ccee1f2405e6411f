package flip.lab.e2e.election;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.ElectionCluster;
import flip.lab.e2e.Host;
import flip.lab.e2e.Netns;
import flip.lab.e2e.Segment;
import flip.lab.e2e.Timings;
import flip.lab.e2e.fixture.CompetingProgram;
import flip.lab.e2e.fixture.CompetingProgram.Kind;
import flip.lab.e2e.fixture.LeaderJournal;
import flip.lab.e2e.fixture.LeaderJournal.Tenure;
import flip.lab.e2e.fixture.NeedsNamespaces;
import flip.lab.e2e.fixture.PostgresServer;
import flip.lab.e2e.fixture.RunsAlone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Nine real programs on five servers compete for a path, and write to PostgreSQL. One fault after another hits the
 * leader, and lasts until a successor has written. Each look at the {@link LeaderJournal} checks that leaders never
 * overlap (E1), and that their tokens grow (E2).
 */
@NeedsNamespaces
@RunsAlone("Five agents and nine programs must keep a ttl of 2 s.")
class ElectionChaosTest {
    private static final int SERVERS = 5;
    private static final int PROGRAMS = 9;
    private static final Duration LONG_RUN = Duration.ofMinutes(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration POLL_PERIOD = Duration.ofMillis(50);

    /** A long guard would outlast the permits of a lost server, and hide a grant that comes too early. */
    private static final Timings TIMINGS =
            new Timings(Timings.TOLERANT.gossipInterval(), Timings.TOLERANT.pingTimeout(), Duration.ofMillis(100));

    /** Checks that each leader makes before the next step. Meanwhile a rival would show itself. */
    private static final int MIN_CHECKS = 10;

    /** Bounds the search for a leader of a certain kind. */
    private static final int MAX_HANDOVERS = 5 * PROGRAMS;

    /** The fence is locked before a write gets its position, so positions are in commit order. */
    private static final String SCHEMA = """
            CREATE TABLE writes (position bigserial, token bigint, program text);
            CREATE PROCEDURE fenced_write(bigint, text) AS $$
                SELECT check_token('/db', $1);
                INSERT INTO writes (token, program) VALUES ($1, $2);
            $$ LANGUAGE sql""";

    private static final String STALE_WRITES = """
            SELECT count(*)
            FROM (SELECT token, max(token) OVER (ORDER BY position) AS highest FROM writes) AS history
            WHERE token < highest""";

    private enum Fault {
        LEAVE,
        KILL_PROGRAM,
        KILL_AGENT,
        KILL_COORDINATOR_AND_PROGRAM,
        RESTART_AGENT,
        RESTART_ALL_AGENTS,
        EMPTY_DISK,
        EMPTY_DISK_AND_RESTART_ALL_AGENTS,
        CUT_LINK_AND_LEAVE,
        CUT_OFF_HOST,
        CUT_OFF_TWO_HOSTS,
        DEAFEN_HOST,
        PAUSE_PROGRAM,
        PAUSE_AGENT,
        PAUSE_PROGRAM_AND_KILL_AGENT,
        PAUSE_BEFORE_WRITE
    }

    private final Random random = new Random();
    private final Map<String, CompetingProgram> programs = new TreeMap<>();
    private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
    private Duration maxTtl;
    private ElectionCluster cluster;
    private PostgresServer database;
    private LeaderJournal journal;
    private int resumes;

    @BeforeEach
    void start(TestInfo test) throws IOException {
        maxTtl = Duration.ofSeconds(test.getTags().contains("long") ? 10 : 2);
        cluster = new ElectionCluster(SERVERS, TIMINGS, maxTtl);
        database = new PostgresServer(cluster.hosts().client());
        database.execute(SCHEMA);
        journal = new LeaderJournal(cluster.agents().folder().resolve("journal"));
        List<Host> servers = cluster.hosts().servers();
        cluster.start(servers);
        List<Kind> kinds = List.of(Kind.values());
        for (int i = 0; i < PROGRAMS; i++) {
            Kind kind = kinds.get(i % kinds.size());
            // Only the longer ttl outlasts a restart of the agent.
            int ttlSeconds = i % 2 == 0 ? (int) maxTtl.toSeconds() : 2;
            CompetingProgram program =
                    new CompetingProgram(cluster, kind, servers.get(i % SERVERS), ttlSeconds, journal, database);
            programs.put(program.id(), program);
        }
        awaitLeaderAbove(0);
    }

    @AfterEach
    void stop() {
        try {
            if (database != null) {
                database.close();
            }
        } finally {
            cluster.close();
        }
    }

    @Test
    @Tag("extras")
    void leadersNeverOverlapAndALateWriteIsRefused() throws IOException {
        for (Fault fault :
                List.of(Fault.PAUSE_BEFORE_WRITE, Fault.KILL_PROGRAM, Fault.KILL_AGENT, Fault.CUT_OFF_HOST)) {
            inject(fault);
        }

        verify();
        assertThat(database.refusedTokens()).isNotEmpty();
    }

    @Test
    @Tag("long")
    void killsAndCutsForTenMinutes() throws IOException {
        injectRepeatedly(EnumSet.range(Fault.LEAVE, Fault.DEAFEN_HOST));

        verify();
    }

    @Test
    @Tag("long")
    void pausesKillsAndCutsForTenMinutes() throws IOException {
        injectRepeatedly(EnumSet.allOf(Fault.class));

        verify();
        assertThat(database.refusedTokens()).isNotEmpty();
    }

    /** Injects all faults in a random order, round after round. */
    private void injectRepeatedly(Set<Fault> faults) throws IOException {
        List<Fault> round = new ArrayList<>(faults);
        long end = System.nanoTime() + LONG_RUN.toNanos();
        for (int i = 0; System.nanoTime() < end || i < 2 * round.size(); i++) {
            if (i % round.size() == 0) {
                Collections.shuffle(round, random);
            }
            inject(round.get(i % round.size()));
        }
        for (int tries = 0; resumes == 0 && tries < PROGRAMS; tries++) {
            inject(Fault.RESTART_AGENT);
        }
        assertThat(resumes).as("leaders that have resumed").isPositive();
        assertThatALeaderFollowsTheWorstFaultInTime();
    }

    private void inject(Fault fault) throws IOException {
        Tenure tenure = fault == Fault.PAUSE_BEFORE_WRITE ? pauseBeforeWrite() : latestTenure();
        CompetingProgram leader = programOf(tenure);
        Host host = leader.host();
        Host coordinator = cluster.hosts().servers().get(0);
        List<Host> others = new ArrayList<>(cluster.hosts().others(host));
        Collections.shuffle(others, random);
        Segment segment = cluster.hosts().segment();
        List<Host> killed = new ArrayList<>();
        System.out.println(fault + " hits " + tenure);

        switch (fault) {
            case LEAVE -> leader.signal(Daemon.TERM);
            case KILL_PROGRAM -> leader.signal(Netns.KILL);
            case KILL_AGENT -> killed.add(host);
            case KILL_COORDINATOR_AND_PROGRAM -> {
                leader.signal(Netns.KILL);
                killed.add(coordinator);
            }
            case RESTART_AGENT -> restartAndLeave(List.of(host), tenure);
            case RESTART_ALL_AGENTS -> restartAndLeave(cluster.hosts().servers(), tenure);
            case EMPTY_DISK -> emptyDisk(random.nextBoolean() ? host : others.get(0), List.of(), tenure);
            case EMPTY_DISK_AND_RESTART_ALL_AGENTS -> emptyDisk(host, others, tenure);
            case CUT_LINK_AND_LEAVE -> {
                segment.cut(List.of(coordinator), List.of(host == coordinator ? others.get(0) : host));
                leader.signal(Daemon.TERM);
            }
            case CUT_OFF_HOST -> segment.cut(List.of(host), others);
            case CUT_OFF_TWO_HOSTS -> segment.cut(List.of(host, others.get(0)), others.subList(1, others.size()));
            case DEAFEN_HOST -> segment.onlyHeard(host, others);
            case PAUSE_PROGRAM -> leader.signal(Daemon.STOP);
            case PAUSE_AGENT -> agentOf(host).signal(Daemon.STOP);
            case PAUSE_PROGRAM_AND_KILL_AGENT -> {
                leader.signal(Daemon.STOP);
                killed.add(host);
            }
            case PAUSE_BEFORE_WRITE -> {} // The leader has stopped itself.
        }
        killed.forEach(each -> agentOf(each).kill());
        awaitLeaderAbove(tenure.token());

        segment.heal();
        leader.signal(Daemon.CONTINUE);
        if (fault == Fault.PAUSE_AGENT) {
            agentOf(host).signal(Daemon.CONTINUE);
        } else if (fault == Fault.PAUSE_BEFORE_WRITE) {
            await("the refusal of " + tenure, () -> database.refusedTokens().contains(tenure.token()));
        }
        cluster.start(killed);
        injected.merge(fault, 1, Integer::sum);
    }

    /** Empties one disk, and restarts that agent with some others. The leader is killed, so it cannot resume. */
    private void emptyDisk(Host emptied, List<Host> restarted, Tenure tenure) {
        List<Host> hosts = Lists.asList(emptied, restarted.toArray(Host[]::new));
        hosts.forEach(it -> agentOf(it).kill());
        programOf(tenure).signal(Netns.KILL);
        cluster.agents().wipeDisk(emptied.name());
        cluster.start(hosts);
    }

    /** Each path must have a leader within twice max_ttl of the last fault, which is the start of the agents. */
    private void assertThatALeaderFollowsTheWorstFaultInTime() {
        Tenure tenure = latestTenure();
        Host host = programOf(tenure).host();
        emptyDisk(host, cluster.hosts().others(host), tenure);
        long start = System.nanoTime();

        await("a successor of " + tenure, () -> latestTenure().token() > tenure.token());

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(maxTtl.multipliedBy(2));
        awaitLeaderAbove(tenure.token());
    }

    /** The leader may resume, or lose its permit before the agents are back. Both must be safe. */
    private void restartAndLeave(List<Host> hosts, Tenure tenure) {
        CompetingProgram leader = programOf(tenure);
        for (Host host : hosts) {
            agentOf(host).signal(random.nextBoolean() ? Daemon.TERM : Netns.KILL);
        }
        await(
                "the end of the agents",
                () -> hosts.stream().noneMatch(it -> agentOf(it).isRunning()));
        cluster.start(hosts);
        Pattern resumed = Pattern.compile("goes on leading, with token " + tenure.token());
        BooleanSupplier hasResumed =
                () -> !agentOf(leader.host()).lines(resumed).isEmpty();
        await(
                "a resume, or a successor of " + tenure,
                () -> hasResumed.getAsBoolean() || latestTenure().token() > tenure.token());
        resumes += hasResumed.getAsBoolean() ? 1 : 0;
        leader.signal(Daemon.TERM);
    }

    /** Has a leader stop between its check and its write, and returns its tenure. */
    private Tenure pauseBeforeWrite() throws IOException {
        while (true) {
            // A command makes no check, and flip elect would keep the lock for it.
            Tenure tenure = handOverUntil(leader -> leader.kind() != Kind.COMMAND);
            Path request = Files.createFile(programOf(tenure).pauseRequest());
            await("a successor of " + tenure, () -> latestTenure().token() > tenure.token());
            // On a busy machine, the program may have lost the lock before it saw the request.
            if (!Files.deleteIfExists(request)) {
                return journal.verifiedTenures().stream()
                        .filter(each -> each.program().equals(tenure.program()))
                        .max(Comparator.comparingLong(Tenure::token))
                        .orElseThrow();
            }
        }
    }

    /** Has leaders leave until the condition holds for the present one. Returns its tenure. */
    private Tenure handOverUntil(Predicate<CompetingProgram> condition) throws IOException {
        for (int i = 0; i < MAX_HANDOVERS; i++) {
            Tenure tenure = latestTenure();
            if (condition.test(programOf(tenure))) {
                return tenure;
            }
            inject(Fault.LEAVE);
        }
        throw new AssertionError("a kind of program never leads: " + journal.verifiedTenures());
    }

    private void verify() throws IOException {
        String kindsThatWrote = "SELECT count(DISTINCT split_part(program, '-', 1)) FROM writes";
        handOverUntil(leader -> database.queryLong(kindsThatWrote) == Kind.values().length);
        List<Tenure> tenures = journal.verifiedTenures();
        int faults = injected.values().stream().mapToInt(Integer::intValue).sum();
        System.out.printf(
                "%d faults %s%n%d leaders %s%n%d checks, %d writes, %d refused, %d resumes%n",
                faults,
                injected,
                tenures.size(),
                tenures.stream().collect(Collectors.groupingBy(Tenure::program, TreeMap::new, Collectors.counting())),
                tenures.stream().mapToInt(Tenure::checks).sum(),
                database.queryLong("SELECT count(*) FROM writes"),
                database.refusedTokens().size(),
                resumes);

        assertThat(database.queryLong("SELECT count(DISTINCT token) FROM writes"))
                .as("leaders that wrote")
                .isGreaterThan(faults);
        assertThat(database.queryLong(STALE_WRITES))
                .as("writes after those of a successor")
                .isZero();
    }

    private void awaitLeaderAbove(long token) {
        await(
                "a leader with a token above " + token,
                () -> journal.verifiedTenures().stream()
                                .anyMatch(each -> each.token() > token && each.checks() >= MIN_CHECKS)
                        && database.queryLong("SELECT count(*) FROM fences WHERE token > " + token) > 0);
    }

    private void await(String what, BooleanSupplier condition) {
        Awaitility.await(what + "; the logs are in " + cluster.agents().folder())
                .atMost(TIMEOUT)
                .pollInterval(POLL_PERIOD)
                .pollInSameThread()
                .until(() -> {
                    programs.values().forEach(CompetingProgram::supervise);
                    return condition.getAsBoolean();
                });
    }

    private Tenure latestTenure() {
        List<Tenure> tenures = journal.verifiedTenures();
        return tenures.get(tenures.size() - 1);
    }

    private CompetingProgram programOf(Tenure tenure) {
        return Objects.requireNonNull(programs.get(tenure.program()));
    }

    private Daemon agentOf(Host host) {
        return cluster.agents().agent(host.name());
    }
}
