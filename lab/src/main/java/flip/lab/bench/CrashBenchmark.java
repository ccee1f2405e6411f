package flip.lab.bench;

import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.List;

/** Measures a crash of the owner's host, until its successor answers the client. */
record CrashBenchmark(int runs) implements Benchmark {
    @Override
    public String name() {
        return "crash";
    }

    @Override
    public String about() {
        return """
        The owner's host crashes at a random moment. Its link, its processes and its addresses are gone at
        once. The time runs from the owner's last answer to the client until the first answer of its successor.""";
    }

    @Override
    public boolean isFirstFault() {
        return true;
    }

    @Override
    public boolean isFor(ContenderSpec contenderSpec) {
        return true;
    }

    @Override
    public List<Samples> run(BenchFixture benchFixture, int number) {
        benchFixture.waitForRandomPhase();
        long crashed = System.nanoTime();
        benchFixture.owner().crash();
        long answered = benchFixture.answerFrom(Contender.SUCCESSOR, crashed).at();
        // The command that pulls the cable needs some milliseconds to start.
        Duration silence =
                benchFixture.lab().answers().longestSilence(Contender.ADDRESS, crashed, answered);
        return List.of(
                Samples.millis(
                        "owner's crash to an answer of its successor",
                        benchFixture.contender().name(),
                        silence.toNanos()));
    }
}
