package flip.lab.bench;

import flip.lab.e2e.Footprint;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import flip.lab.measure.Page;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Command {@code bin/bench scale}: measures clusters of several sizes, one after the other. */
public final class Scale {
    static final String PART = "scale";

    static final String ABOUT = """
            Clusters of several sizes, with all agents on one machine and five voters. *All up* is the time from the start. *Sends*
            is the most that a server sends, in IP packets a second, of what `flip validate` says. The ARP packets of the
            kernel come on top. *Crash* is how long the client waits
            when the owner of the address crashes. Then all agents stand still for 10 s. 10 s later they are measured again.
            Processor and memory are those of one agent with its driver and the address watch.""";

    private static final String USAGE = """
            bin/bench scale [SERVERS]...
              measures clusters of these sizes (3 7 13 25 50) on network namespaces (as root), and writes
              them to docs/internals/benchmarks.md
            exit codes: 0 all measured, 1 something failed, 2 wrong usage or no means to measure
            """;

    private static final Pattern SIZE = Pattern.compile("[3-9]|[1-9]\\d|1\\d\\d");
    private static final List<Integer> SIZES = List.of(3, 7, 13, 25, 50);

    /** Above this size, two cores are too few for heartbeats of a second. */
    private static final int MAX_SERVERS_AT_ONE_SECOND = 25;

    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration WATCHED = Duration.ofSeconds(20);

    private Scale() {}

    public static void main(String[] words) {
        System.exit(run(words));
    }

    private static int run(String[] words) {
        if (List.of(words).contains("--help")) {
            System.out.print(USAGE);
            return 0;
        }
        Optional<String> whyNot = Hosts.whyNot();
        if (whyNot.isPresent()) {
            System.err.println("cannot measure here: " + whyNot.get());
            return 2;
        }
        if (!Arrays.stream(words).allMatch(SIZE.asMatchPredicate())) {
            System.err.println("a size is a number from 3 to 199, not " + String.join(" ", words));
            System.err.print(USAGE);
            return 2;
        }
        List<Integer> sizes = words.length == 0
                ? SIZES
                : Arrays.stream(words).map(Integer::valueOf).toList();
        return measureAll(sizes);
    }

    private static int measureAll(List<Integer> sizes) {
        List<String> rows = new ArrayList<>();
        boolean failed = false;
        for (int size : sizes) {
            try {
                rows.add(row(size));
                System.err.println(rows.get(rows.size() - 1));
            } catch (RuntimeException e) {
                failed = true;
                System.err.println(size + " servers failed: " + e.getMessage());
            }
        }
        String head = """
                | servers | timings | all up | a voter sends | another sends | crash | standstill: a voter sends | another sends | crash | processor | memory |
                | --: | --: | --: | --: | --: | --: | --: | --: | --: | --: | --: |
                """;
        write(PART, ABOUT, head + String.join("\n", rows));
        return failed ? 1 : 0;
    }

    static void write(String part, String about, String table) {
        String text = "%s\n\nMeasured %s on %d cores.\n\n%s"
                .formatted(
                        about,
                        LocalDate.now(ZoneId.systemDefault()),
                        Runtime.getRuntime().availableProcessors(),
                        table);
        new Page(Repository.root().resolve("docs/internals/benchmarks.md"), Failover.INTRODUCTION, Failover.SECTIONS)
                .replace(part, text);
        System.out.println(text);
    }

    private static String row(int size) {
        Timings timings =
                size > MAX_SERVERS_AT_ONE_SECOND ? Timings.DOCUMENTED.withHalfTheHeartbeats() : Timings.DOCUMENTED;
        try (LargeCluster largeCluster = new LargeCluster(size, timings)) {
            List<Integer> promised = largeCluster.promisedPackets();
            Duration formed = largeCluster.start();
            BenchFixture.letPass(PAUSE);
            Footprint before = largeCluster.footprint();
            Map<String, Double> calm = largeCluster.packets(WATCHED);
            Footprint after = largeCluster.footprint();
            Duration first = largeCluster.crash();
            BenchFixture.letPass(PAUSE);
            largeCluster.standStill(PAUSE);
            BenchFixture.letPass(PAUSE);
            Map<String, Double> later = largeCluster.packets(PAUSE);
            largeCluster.awaitAllUp();
            Duration second = largeCluster.crash();
            double used = after.processorTime().minus(before.processorTime()).toMillis();
            return String.format(
                    Locale.ROOT,
                    "| %d | %s | %.0f s | %.0f of %d | %s | %.1f s | %.0f | %s | %.1f s | %.1f %% | %.0f MB |",
                    size,
                    timings,
                    formed.toMillis() / 1e3,
                    LargeCluster.most(calm, true),
                    promised.get(0),
                    others(calm) + (promised.size() > 1 ? " of " + promised.get(1) : ""),
                    first.toMillis() / 1e3,
                    LargeCluster.most(later, true),
                    others(later),
                    second.toMillis() / 1e3,
                    100 * used / WATCHED.toMillis() / size,
                    after.residentBytes() / 1e6 / size);
        }
    }

    /** The most packets of a server without a vote. Small clusters have none. */
    private static String others(Map<String, Double> packets) {
        double most = LargeCluster.most(packets, false);
        return most == 0 ? "" : String.format(Locale.ROOT, "%.0f", most);
    }
}
