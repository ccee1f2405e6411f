package flip.lab.bench;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Netns;
import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Finds the longest stall of the owner's program that moves no address. */
record StallBenchmark() implements Benchmark {
    private static final int TRIES = 5;

    /** The lengths that a bisection chooses from, in milliseconds. */
    private static final List<Integer> LENGTHS = List.of(
            0, 25, 50, 100, 150, 200, 300, 400, 500, 600, 700, 800, 1000, 1500, 2000, 2200, 2400, 2500, 2600, 3000);

    @Override
    public String name() {
        return "stall";
    }

    @Override
    public String about() {
        return """
                The owner's program gets a SIGSTOP, and later a SIGCONT. For flip that is the agent, and not its driver.
                Measured is the longest stall after which no address has come or gone, in %d of %d tries that are spread
                evenly over a heartbeat. Here, longer is better. The lengths are %s ms.""".formatted(TRIES, TRIES, LENGTHS.toString().replaceAll("[\\[\\]]", ""));
    }

    @Override
    public int runs() {
        return 1;
    }

    @Override
    public boolean isFor(ContenderSpec contenderSpec) {
        return true;
    }

    @Override
    public List<Samples> run(BenchFixture benchFixture, int number) {
        int survived = lastSurvived(
                LENGTHS.size(),
                at -> IntStream.rangeClosed(1, TRIES)
                        .allMatch(it -> survives(benchFixture, Duration.ofMillis(LENGTHS.get(at)), it)));
        long nanos = Duration.ofMillis(LENGTHS.get(survived)).toNanos();
        return List.of(Samples.millis(
                "longest stall that is survived", benchFixture.contender().name(), nanos));
    }

    /** Finds the highest number below that limit which is survived, by bisection. Zero is taken for granted. */
    static int lastSurvived(int limit, IntPredicate isSurvived) {
        int survived = 0;
        int lost = limit;
        while (lost - survived > 1) {
            int middle = (survived + lost) / 2;
            if (isSurvived.test(middle)) {
                survived = middle;
            } else {
                lost = middle;
            }
        }
        return survived;
    }

    private static boolean survives(BenchFixture benchFixture, Duration length, int number) {
        List<Integer> processes = benchFixture.contender().deciders(Contender.OWNER);
        benchFixture.waitForPhase(number, TRIES);
        long stalled = System.nanoTime();
        processes.forEach(pid -> Netns.signal(pid, Daemon.STOP));
        try {
            BenchFixture.letPass(length);
        } finally {
            processes.forEach(pid -> Netns.signal(pid, Daemon.CONTINUE));
        }
        benchFixture.awaitHome(stalled);
        return benchFixture.lab().timeline().since(stalled).isEmpty();
    }
}
