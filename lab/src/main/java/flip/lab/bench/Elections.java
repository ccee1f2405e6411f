package flip.lab.bench;

import flip.lab.e2e.Command;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Host;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Netns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Command {@code bin/bench elections}: new leaders beside etcd, a flood, and many paths. */
public final class Elections {
    private static final int DEFAULT_RUNS = 3;
    private static final int MAX_RUNS_WITH_MANY_PATHS = 2;
    private static final int PATHS = 1_000;
    static final Duration TTL = Duration.ofSeconds(10);

    /** The period of etcd's renewals, and the length of a cut. */
    private static final Duration THIRD_OF_TTL = TTL.dividedBy(3);

    /** Time after the start of a trouble by which a lost lead would show. */
    private static final Duration LOSS_TIME = TTL.plusSeconds(3);

    private static final Duration SETTLE_TIME = Duration.ofSeconds(12);

    /** Time in which a server that has returned is a full member again. */
    private static final Duration REJOIN_TIME = Duration.ofSeconds(2);

    /** Time in which all servers learn of 1,000 new leaders. That takes memory, too. */
    private static final Duration AFTERMATH = Duration.ofSeconds(4);

    private static final String ABOUT_FAULTS = """
            `bin/bench elections` runs flip and Debian's etcd on three servers each. Both have their default timings, and a ttl of 10 s.
            Candidates are flip's Node client and `etcdctl lock`. Each talks to the server on its own host.

            The time runs from the fault until a candidate on another host prints that it leads. The faults are spread evenly over a period of etcd's renewals.
            The hosts take turns, so some crashes also hit flip's coordinator or etcd's own leader. The bounds are those that flip promises.
            A cut takes the leader's host off the network for a third of the ttl. A rolling restart stops and starts one server after the other.""";

    private static final String ABOUT_FLOOD = """
            One of three agents is killed. Its last will moves its address at once, so the time does not depend on the heartbeats.
            The election sockets of the other two are idle, or have been flooded for 12 s. One of the two is the coordinator.

            Each flood has 260 connections, 16 of which never read. They offer 3,000 lines of 4 KiB a second, and keep replacing
            1,300 candidates with the longest fields. An ordinary leader runs beside them. The flood may delay the address by 50 ms.""";

    private static final String ABOUT_PATHS = """
            A program on each of five servers joins the same 1,000 paths. The coordinator's host leads them all, and crashes.
            The longest fields are a path of 128 bytes, an id of 64, and a value of 512.
            Memory is the most that any agent has before or after the crash, without its driver.
            So many grants at once miss the bound for one lock. Each record goes to each voter, and a server sends at most 1,000 packets a second.""";

    private static final String USAGE = """
            bin/bench elections [RUNS]
              measures six faults of a leader beside etcd, a flood of the election socket, and 1,000 paths
              makes 3 runs in 14 minutes (at most 2 with 1,000 paths), and writes them to docs/internals/benchmarks.md
              needs root, and Debian's etcd-server, etcd-client and nodejs
            exit codes: 0 all measured, 1 something failed, 2 wrong usage or no means to measure
            """;

    private enum Fault {
        LEAVE("leader leaves (bound: 100 ms)"),
        KILL("leader is killed (bound: 100 ms)"),
        PAUSE("leader is paused (bound: 10,700 ms)"),
        CRASH("leader loses its host");

        private final String measure;

        Fault(String measure) {
            this.measure = measure;
        }
    }

    private Elections() {}

    public static void main(String[] words) {
        if (!String.join(" ", words).matches("([1-9]\\d?)?")) {
            System.err.print(USAGE);
            System.exit(List.of(words).contains("--help") ? 0 : 2);
        }
        Optional<String> whyNot = Hosts.whyNot().or(Elections::missingProgram);
        if (whyNot.isPresent()) {
            System.err.println("bin/bench: " + whyNot.get());
            System.exit(2);
        }
        int runs = words.length == 0 ? DEFAULT_RUNS : Integer.parseInt(words[0]);

        SamplesTable faults = new SamplesTable("flip / etcd", Map.of("flip", "etcd"));
        measureFaults(new FlipElections(3), runs, faults);
        measureFaults(new EtcdElections(), runs, faults);
        Scale.write("elections", ABOUT_FAULTS, faults.markdown());

        SamplesTable flood = new SamplesTable("flooded / idle", Map.of("flooded", "idle"));
        for (int run = 0; run < runs; run++) {
            report(measureFlood(true), flood);
            report(measureFlood(false), flood);
        }
        Scale.write("election flood", ABOUT_FLOOD, flood.markdown());

        SamplesTable paths = new SamplesTable("longest / short", Map.of("longest", "short"));
        for (int run = 0; run < Math.min(runs, MAX_RUNS_WITH_MANY_PATHS); run++) {
            report(measurePaths("short"), paths);
            report(measurePaths("longest"), paths);
        }
        Scale.write("election paths", ABOUT_PATHS, paths.markdown());
        System.exit(0);
    }

    private static Optional<String> missingProgram() {
        return Stream.of("etcd", "etcdctl", "node")
                .filter(program -> !Command.exists(program))
                .findFirst()
                .map(program -> program + " is missing: apt-get install etcd-server etcd-client nodejs");
    }

    /** Measures each fault so many times, and closes the contender. */
    private static void measureFaults(ElectionContender contender, int runs, SamplesTable table) {
        try (contender) {
            List<Host> servers = contender.servers();
            contender.start(servers);
            BenchFixture.letPass(SETTLE_TIME);
            for (int run = 0; run < runs; run++) {
                Host from = servers.get(run % servers.size());
                Host to = servers.get((run + 1) % servers.size());
                Duration phase = THIRD_OF_TTL.multipliedBy(2L * run + 1).dividedBy(2L * runs);
                for (Fault fault : Fault.values()) {
                    report(measureFault(contender, fault, from, to, phase), table);
                }
                report(countChanges(contender, from, to, "a cut", () -> cut(contender, from)), table);
                report(countChanges(contender, from, to, "a rolling restart", () -> restartInTurn(contender)), table);
            }
        }
    }

    private static List<Samples> measureFault(
            ElectionContender contender, Fault fault, Host from, Host to, Duration phase) {
        Daemon leader = contender.join(from, TTL);
        ProgramOutput.awaitLines(List.of(leader), contender.elected(), 1);
        Daemon successor = contender.join(to, TTL);
        BenchFixture.letPass(phase);
        requireNoLeader(List.of(successor), contender);

        long start = System.nanoTime();
        switch (fault) {
            case LEAVE -> leader.signal(Daemon.TERM);
            case KILL -> leader.signal(Netns.KILL);
            case PAUSE -> leader.signal(Daemon.STOP);
            case CRASH -> from.crash();
        }
        ProgramOutput.awaitLines(List.of(successor), contender.elected(), 1);
        long elected = System.nanoTime();

        leader.kill();
        successor.signal(Daemon.TERM);
        ProgramOutput.await(List.of(successor), "its end", () -> !successor.isRunning());
        List<Samples> figures = new ArrayList<>();
        figures.add(Samples.millis(fault.measure, contender.name(), elected - start));
        if (fault == Fault.CRASH) {
            contender
                    .awaitAddressFailover(from, start)
                    .ifPresent(moved -> figures.add(afterFailover(contender.name(), elected - moved)));
            from.boot();
            contender.start(List.of(from));
            BenchFixture.letPass(REJOIN_TIME);
        }
        return figures;
    }

    /** Returns 1 if the trouble has made a waiting candidate the leader, and otherwise 0. */
    private static List<Samples> countChanges(
            ElectionContender contender, Host from, Host to, String name, Runnable trouble) {
        Daemon leader = contender.join(from, TTL);
        ProgramOutput.awaitLines(List.of(leader), contender.elected(), 1);
        Daemon successor = contender.join(to, TTL);
        waitForRandomPhase();

        trouble.run();
        BenchFixture.letPass(LOSS_TIME);
        double changes = Math.min(1, ProgramOutput.count(List.of(successor), contender.elected()));

        List<Daemon> both = List.of(successor, leader);
        both.forEach(it -> it.signal(Daemon.TERM));
        ProgramOutput.await(both, "their end", () -> both.stream().noneMatch(Daemon::isRunning));
        return List.of(new Samples("leaders changed by " + name, contender.name(), "", List.of(changes)));
    }

    private static void cut(ElectionContender contender, Host host) {
        contender.hosts().segment().cut(List.of(host), contender.hosts().others(host));
        BenchFixture.letPass(THIRD_OF_TTL);
        contender.hosts().segment().heal();
    }

    private static void restartInTurn(ElectionContender contender) {
        for (Host host : contender.servers()) {
            Daemon server = contender.server(host);
            server.signal(Daemon.TERM);
            ProgramOutput.await(List.of(server), "its end", () -> !server.isRunning());
            contender.start(List.of(host));
        }
    }

    private static List<Samples> measureFlood(boolean flooded) {
        try (FlipElections flip = new FlipElections(3)) {
            flip.start(flip.servers());
            List<Host> survivors = flip.servers().subList(0, 2);
            Host victim = flip.servers().get(2);
            List<Daemon> leader = List.of(flip.join(survivors.get(1), Duration.ofSeconds(2)));
            long start = System.nanoTime();
            List<Daemon> floods = flooded ? survivors.stream().map(flip::flood).toList() : List.of();
            BenchFixture.letPass(SETTLE_TIME);
            double moves = flip.cluster().movesSince(start);

            long killed = System.nanoTime();
            flip.server(victim).kill();
            long moved = flip.cluster().awaitFailover(victim, killed);

            if (!floods.stream().allMatch(Daemon::isRunning)) {
                throw new IllegalStateException(
                        "a flood has ended: see " + flip.cluster().agents().folder());
            }
            double losses = ProgramOutput.count(leader, FlipElections.LOST);
            String name = flooded ? "flooded" : "idle";
            return List.of(
                    Samples.millis("agent's kill to address failover", name, moved - killed),
                    new Samples("addresses moved before the kill", name, "", List.of(moves)),
                    new Samples("locks that the leader lost", name, "", List.of(losses)),
                    new Samples("resident memory", name, "MiB", List.of(maxMebibytes(flip, survivors))));
        }
    }

    private static List<Samples> measurePaths(String fields) {
        try (FlipElections flip = new FlipElections(5)) {
            flip.start(flip.servers());
            Host victim = flip.servers().get(0);
            List<Host> survivors = flip.cluster().hosts().others(victim);
            ProgramOutput.awaitLines(List.of(flip.join(victim, TTL, PATHS, fields)), flip.elected(), PATHS);
            List<Daemon> successors = survivors.stream()
                    .map(host -> flip.join(host, TTL, PATHS, fields))
                    .toList();
            waitForRandomPhase();
            double memoryBefore = maxMebibytes(flip, flip.servers());
            requireNoLeader(successors, flip);

            long crashed = System.nanoTime();
            victim.crash();
            ProgramOutput.await(successors, "a leader for each path", () -> pathsLed(successors) == PATHS);
            long elected = System.nanoTime();

            BenchFixture.letPass(AFTERMATH);
            double losses = ProgramOutput.count(successors, FlipElections.LOST);
            long moved = flip.cluster().awaitFailover(victim, crashed);
            double memory = Math.max(memoryBefore, maxMebibytes(flip, survivors));
            String name = fields + " fields";
            return List.of(
                    Samples.millis("crash to the last new leader", name, elected - crashed),
                    afterFailover(name, elected - moved),
                    new Samples("locks that the new leaders lost", name, "", List.of(losses)),
                    new Samples("resident memory (bound: 128 MiB)", name, "MiB", List.of(memory)));
        }
    }

    private static long pathsLed(List<Daemon> programs) {
        return programs.stream()
                .flatMap(program -> program.lines(FlipElections.LEADS).stream())
                .distinct()
                .count();
    }

    private static Samples afterFailover(String contender, long nanos) {
        return Samples.millis("of that, after the address failover (bound: 10,700 ms)", contender, nanos);
    }

    private static double maxMebibytes(FlipElections flip, List<Host> hosts) {
        return hosts.stream()
                .mapToDouble(host -> flip.server(host).footprint().residentBytes() / (1024.0 * 1024))
                .max()
                .orElseThrow();
    }

    private static void requireNoLeader(List<Daemon> successors, ElectionContender contender) {
        if (ProgramOutput.count(successors, contender.elected()) > 0) {
            throw new IllegalStateException(
                    contender.name() + " changed its leader before the fault: is the machine busy?");
        }
    }

    /** Spreads faults over the periods of the heartbeats. */
    private static void waitForRandomPhase() {
        BenchFixture.letPass(Duration.ofMillis(ThreadLocalRandom.current().nextLong(250, 1250)));
    }

    private static void report(List<Samples> figures, SamplesTable table) {
        System.err.println(figures.get(0).contender() + ": " + figures);
        figures.forEach(table::add);
    }
}
