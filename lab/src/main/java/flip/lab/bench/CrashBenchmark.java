package flip.lab.bench;

import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.List;

/** Measures a crash of the owner's host, until its successor answers the client. */
record CrashBenchmark(int runs) implements Benchmark {
    static final String SILENCE = "owner's crash to an answer of its successor";
    static final String MEMORY = "resident memory on the owner";

    @Override
    public String name() {
        return "crash";
    }

    @Override
    public String about() {
        return """
        The owner's host crashes; the runs are spread evenly over a heartbeat. Its link, its processes and its addresses are gone at
        once. The time runs from the owner's last answer to the client until the first answer of its successor.
        Memory is read before the crash. It is the sum over all processes, so pages that they share count twice.
        Then the host boots again, and takes its address back.""";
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
        Contender contender = benchFixture.contender();
        double megabytes = contender.footprint(Contender.OWNER).residentBytes() / 1e6;
        benchFixture.waitForPhase(number, runs);
        Duration silence = benchFixture.silenceOfCrash();
        benchFixture.owner().boot();
        Duration returning = benchFixture.silenceOfReturn();
        return List.of(
                Samples.millis(SILENCE, contender.name(), silence.toNanos()),
                Samples.millis("return after the crash: longest silence", contender.name(), returning.toNanos()),
                new Samples(MEMORY, contender.name(), "MB", List.of(megabytes)));
    }
}
