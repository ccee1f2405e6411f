package flip.lab.bench;

import flip.lab.e2e.Hosts;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Timings;
import flip.lab.measure.Contender;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Command {@code bin/bench monitoring}: a failover with and without heavy monitoring. */
public final class Monitoring {
    private static final Duration SETTLE_TIME = Duration.ofSeconds(12);
    private static final Duration QUESTION_PERIOD = Duration.ofMillis(2);
    private static final int DEFAULT_RUNS = 10;

    private static final String ABOUT =
            """
            `bin/bench monitoring` crashes the owner, with and without load on the agent of its successor.
            The load is %d scrapes a second and %d event streams, half of them never read.
            The crash comes at a random moment between two heartbeats. That alone spreads the times over a second.
            Each crash is the first fault of a cluster that has stood for %d s. Memory is that of the successor's agent alone.""".formatted(MonitoringLoad.SCRAPES_PER_SECOND, MonitoringLoad.STREAMS, SETTLE_TIME.toSeconds());

    private static final String USAGE = """
            bin/bench monitoring [RUNS]   measures a failover with and without heavy monitoring, 10 times each
                                          (as root), and writes them to docs/internals/benchmarks.md
            exit codes: 0 all measured, 1 something failed, 2 wrong usage or no means to measure
            """;

    private Monitoring() {}

    public static void main(String[] words) throws IOException {
        if (Hosts.whyNot().isPresent() || !String.join(" ", words).matches("([1-9]\\d?)?")) {
            System.err.print(USAGE);
            System.exit(List.of(words).contains("--help") ? 0 : 2);
        }
        int runs = words.length == 0 ? DEFAULT_RUNS : Integer.parseInt(words[0]);
        SamplesTable table = new SamplesTable("monitored / idle", Map.of("monitored", "idle"));
        for (int run = 1; run <= runs; run++) {
            for (boolean monitored : List.of(true, false)) {
                List<Samples> figures = measure(monitored, run);
                System.err.println(figures.get(0).contender() + ": " + figures);
                figures.forEach(table::add);
            }
        }
        Scale.write("monitoring", ABOUT, table.markdown());
        System.exit(0);
    }

    private static List<Samples> measure(boolean monitored, int run) throws IOException {
        try (Laboratory lab = Laboratory.open(
                        List.of("flip", "flip1", "flip2"),
                        List.of(Contender.ADDRESS, Contender.OTHER_ADDRESS),
                        QUESTION_PERIOD);
                FlipContender flip = new FlipContender(lab, Timings.DOCUMENTED);
                MonitoringLoad load = new MonitoringLoad()) {
            BenchFixture fixture = new BenchFixture(lab, flip, new SplittableRandom());
            fixture.startAll();
            long start = System.nanoTime();
            if (monitored) {
                load.start(lab.host(Contender.SUCCESSOR));
            }
            BenchFixture.letPass(SETTLE_TIME);
            double moved = lab.timeline().since(start).size();
            double mebibytes = flip.running(Contender.SUCCESSOR).footprint().residentBytes() / (1024.0 * 1024);
            Samples crash = new CrashBenchmark(1).run(fixture, run).get(0);

            String name = monitored ? "monitored" : "idle";
            return List.of(
                    new Samples(crash.measure(), name, crash.unit(), crash.values()),
                    new Samples("addresses moved before the crash", name, "", List.of(moved)),
                    new Samples("resident memory", name, "MiB", List.of(mebibytes)),
                    new Samples("scrapes answered", name, "1/s", List.of(load.scrapeRate())));
        }
    }
}
