package flip.lab.bench;

import com.google.common.collect.Comparators;
import flip.lab.e2e.BusyLoops;
import flip.lab.e2e.Footprint;
import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Measures agents to which nothing happens. Every alarm is false, and what the program uses is what it costs. The
 * shorter timings are measured on busy processors.
 */
record IdleBenchmark(Duration idleTime) implements Benchmark {
    private static final Duration MAX_WINDOW = Duration.ofMinutes(1);

    private static final Duration BUSY_BELOW = Duration.ofMillis(200);

    /** Time for the steps before and after the measurement itself. */
    private static final Duration TIME_MARGIN = Duration.ofMinutes(1);

    @Override
    public String name() {
        return "idle";
    }

    @Override
    public int runs() {
        return 1;
    }

    @Override
    public String about() {
        return """
        Nothing happens to the programs for %d s. Then each is watched for %d s.
        A server that it takes for lost is a false alarm. What it uses is what it costs on each server.
        The shorter timings are watched beside two busy loops of normal priority.""".formatted(idleTime.toSeconds(), window().toSeconds());
    }

    @Override
    public Duration settleTime(Duration beforeFirstFault) {
        return idleTime;
    }

    private Duration window() {
        return Comparators.min(idleTime, MAX_WINDOW);
    }

    @Override
    public boolean isFor(ContenderSpec contenderSpec) {
        return true;
    }

    @Override
    public List<Samples> run(BenchFixture benchFixture, int number) {
        Duration length = window();
        Contender contender = benchFixture.contender();
        boolean busy = contender.period().compareTo(BUSY_BELOW) < 0;
        String name = contender.name() + (busy ? ", two busy loops" : "");
        try (BusyLoops loops = BusyLoops.start(busy ? 2 : 0, length.plus(TIME_MARGIN))) {
            long start = System.nanoTime();
            long suspicions = contender.suspicions();
            long alarms = contender.alarms();
            List<Footprint> before =
                    contender.hosts().stream().map(contender::footprint).toList();
            BenchFixture.letPass(length);
            double moved = benchFixture.lab().timeline().since(start).size();
            double suspected = contender.suspicions() - suspicions;
            double falseAlarms = contender.alarms() - alarms;
            double seconds = (System.nanoTime() - start) / 1e9;
            List<Footprint> after =
                    contender.hosts().stream().map(contender::footprint).toList();

            loops.check();

            String idling = " in " + length.toSeconds() + " s of idling";
            return List.of(
                    new Samples("false alarms" + idling, name, "", List.of(falseAlarms)),
                    new Samples("suspicions" + idling, name, "", List.of(suspected)),
                    new Samples("addresses moved" + idling, name, "", List.of(moved)),
                    new Samples("resident memory", name, "MB", megabytes(after)),
                    new Samples("processor, idle", name, "% of a core", cost(before, after, seconds)));
        }
    }

    private static List<Double> megabytes(List<Footprint> footprints) {
        return footprints.stream().map(each -> each.residentBytes() / 1e6).toList();
    }

    private static List<Double> cost(List<Footprint> before, List<Footprint> after, double seconds) {
        return IntStream.range(0, before.size())
                .mapToObj(each -> after.get(each)
                                .processorTime()
                                .minus(before.get(each).processorTime())
                                .toMillis()
                        / 10.0
                        / seconds)
                .toList();
    }
}
