package flip.lab.bench;

import flip.lab.e2e.Command;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Command {@code bin/bench service}: how soon a systemd service answers again after its server has crashed. */
public final class Service {
    private static final int RUNS = 5;

    /** Time for which all clusters stand before the first crash, so that the work of their start is over. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(5);

    private static final String MEASURE = "owner's crash to the service's first answer";

    private static final String ABOUT =
            """
        `bin/bench service` keeps a floating IP and a systemd service, which is nginx, on one of several hosts with a real systemd. Then it crashes that host.
        The time runs from the last answer before the crash until a client, which connects every %d ms, has an answer from the service on another host.
        Each crash is the first fault of a new cluster that has served for at least %d s, and the crashes are spread evenly over a heartbeat.

        - flip runs from its package, with `"unit": "app.service"` and the default timings. The pair has an ssh account as its witness, and the `ping_timeout` of 1500 ms that `flip init` writes for it.
        - keepalived has its default `advert_int 1`, and starts the service from `notify_master`. Nothing keeps it from running two copies.
        - Pacemaker has three nodes, Corosync's default timings, and a group of `IPaddr2` and `systemd:app`. Fencing, which it needs to rule out two copies, would add to its time.""".formatted(ServiceCluster.QUESTION_PERIOD.toMillis(), SETTLE_TIME.toSeconds());

    private static final String USAGE = """
        bin/bench service [RUNS]
          measures 5 crashes of the server of a systemd service, beside keepalived and Pacemaker, and writes them to docs/internals/benchmarks.md
          needs root, and installs Debian's systemd, dbus, nginx, openssh-server, keepalived, corosync and pacemaker
        exit codes: 0 all measured, 1 something failed, 2 wrong usage or no means to measure
        """;

    /** Causes a fault in one of so many runs, counted from 1, and returns how long the client had no answer. */
    interface Fault {
        Duration silence(ServiceCluster cluster, int run, int runs);
    }

    /** A row of the table. Each of its runs has a cluster of its own. */
    record Row(String measure, ServiceContender contender, Fault fault) {
        static Row ofCrash(String measure, ServiceContender contender) {
            return new Row(measure, contender, contender::silenceOfCrash);
        }
    }

    private final Path folder = Repository.newScratch("service");
    private final Path deb = buildPackage(folder);
    private final SamplesTable table = new SamplesTable(
            "flip / keepalived",
            Map.of(
                    ServiceContender.FLIP.title(), ServiceContender.KEEPALIVED.title(),
                    ServiceContender.FLIP_PAIR.title(), ServiceContender.KEEPALIVED.title(),
                    ServiceContender.FLIP_HAPROXY.title(), ServiceContender.KEEPALIVED_HAPROXY.title()));

    private Service() {}

    public static void main(String[] words) throws IOException {
        int runs = readRuns(words, USAGE, "corosync", "pacemakerd");
        // Pacemaker takes longest to form its cluster, so it starts first.
        List<Row> rows = Stream.of(
                        ServiceContender.PACEMAKER,
                        ServiceContender.KEEPALIVED,
                        ServiceContender.FLIP_PAIR,
                        ServiceContender.FLIP)
                .map(contender -> Row.ofCrash(MEASURE, contender))
                .toList();
        Scale.write("service", ABOUT, measure(rows, runs));
        System.exit(0);
    }

    /** Returns the number of runs, or exits if the command line is wrong or a program is missing. */
    static int readRuns(String[] words, String usage, String... furtherPrograms) {
        boolean equipped = Hosts.whyNot().isEmpty()
                && Stream.of("systemctl", "dbus-daemon", "nginx", "sshd", "keepalived")
                        .allMatch(Command::exists)
                && Stream.of(furtherPrograms).allMatch(Command::exists);
        if (!equipped || !String.join(" ", words).matches("([1-9]\\d?)?")) {
            System.err.print(usage);
            System.exit(List.of(words).contains("--help") ? 0 : 2);
        }
        return words.length == 0 ? RUNS : Integer.parseInt(words[0]);
    }

    /** Returns the table as Markdown. */
    static String measure(List<Row> rows, int runs) throws IOException {
        Service bench = new Service();
        for (int run = 1; run <= runs; run++) {
            bench.measureOnce(rows, run, runs);
        }
        return bench.table.markdown();
    }

    private static Path buildPackage(Path folder) {
        String tool = Repository.root().resolve("bin/package").toString();
        Command.Result result = Command.attempt(
                "", Duration.ofMinutes(10), tool, "--version", "0.0.0", "--output", folder.toString(), "deb");
        if (result.exitCode() != 0) {
            throw new IllegalStateException("bin/package has failed: " + result.output());
        }
        return folder.resolve("flip_0.0.0_all.deb");
    }

    /**
     * The contenders start together, and are measured one by one, so that the load of the machine affects them alike.
     */
    private void measureOnce(List<Row> rows, int run, int runs) throws IOException {
        Deque<ServiceCluster> clusters = new ArrayDeque<>();
        try {
            for (Row row : rows) {
                ServiceCluster cluster = new ServiceCluster();
                clusters.add(cluster);
                cluster.boot(deb);
                row.contender().start(cluster.systems());
            }
            clusters.forEach(ServiceCluster::awaitOwner);
            BenchFixture.letPass(SETTLE_TIME);
            for (Row row : rows) {
                try (ServiceCluster cluster = clusters.remove()) {
                    Duration silence = row.fault().silence(cluster, run, runs);
                    String title = row.contender().title();
                    table.add(Samples.millis(row.measure(), title, silence.toNanos()));
                    System.err.printf("%d/%d %s, %s: %d ms%n", run, runs, row.measure(), title, silence.toMillis());
                }
            }
        } finally {
            clusters.forEach(ServiceCluster::close);
        }
    }
}
