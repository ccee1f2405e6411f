package flip.lab.bench;

import com.google.common.base.Ascii;
import flip.lab.bench.FlipContender.ThirdVote;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Measures a crash of the owner's host in a pair with a witness, beside a cluster with an arbiter. */
record WitnessBenchmark(int runs) implements Benchmark {
    @Override
    public String name() {
        return "witness";
    }

    @Override
    public String about() {
        return """
        The owner's host crashes, as above. The third vote comes from an arbiter, a store or the gateway.
        The store is a local folder with `witness_dir`. All three have the timings 250/1000/375.""";
    }

    @Override
    public boolean isFirstFault() {
        return true;
    }

    @Override
    public List<ContenderSpec> contenderSpecs() {
        return Stream.of(ThirdVote.values())
                .map(third -> new ContenderSpec(
                        FlipContender.PROGRAM,
                        name(third),
                        lab -> new FlipContender(lab, Timings.LAN, name(third), Repository.root(), true, third)))
                .toList();
    }

    private static String name(ThirdVote third) {
        return "flip, " + Ascii.toLowerCase(third.name());
    }

    @Override
    public SamplesTable table() {
        String arbiter = name(ThirdVote.ARBITER);
        return new SamplesTable(
                "witness / arbiter", Map.of(name(ThirdVote.STORE), arbiter, name(ThirdVote.GATEWAY), arbiter));
    }

    @Override
    public boolean isFor(ContenderSpec contenderSpec) {
        return true;
    }

    @Override
    public List<Samples> run(BenchFixture benchFixture, int number) {
        benchFixture.waitForPhase(number, runs);
        Duration silence = benchFixture.silenceOfCrash();
        return List.of(
                Samples.millis(CrashBenchmark.SILENCE, benchFixture.contender().name(), silence.toNanos()));
    }
}
