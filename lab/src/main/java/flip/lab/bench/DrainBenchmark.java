package flip.lab.bench;

import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.List;

/** Measures {@code flip drain} of the owner. No other planned move can be faster. */
record DrainBenchmark(int runs) implements Benchmark {
    @Override
    public String name() {
        return "drain";
    }

    @Override
    public String about() {
        return "The owner is drained at a random moment. keepalived has no such command: compare it with its stop above.";
    }

    @Override
    public boolean isFirstFault() {
        return true;
    }

    @Override
    public boolean isFor(ContenderSpec contenderSpec) {
        return contenderSpec.program().equals(FlipContender.PROGRAM);
    }

    @Override
    public List<Samples> run(BenchFixture benchFixture, int number) {
        FlipContender flip = (FlipContender) benchFixture.contender();
        benchFixture.waitForRandomPhase();
        long asked = System.nanoTime();
        flip.drain(Contender.OWNER);
        long answered = benchFixture.answerFrom(Contender.SUCCESSOR, asked).at();
        Duration silence = benchFixture.lab().answers().longestSilence(Contender.ADDRESS, asked, answered);
        return List.of(Samples.millis("drain: longest silence", flip.name(), silence.toNanos()));
    }
}
