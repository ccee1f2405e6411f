package flip.lab.bench;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Laboratory;
import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.List;

/** Measures a planned move: the owner's program is asked to end. */
record PlannedMoveBenchmark(int runs) implements Benchmark {
    private static final String SILENCE = "planned move: longest silence";

    @Override
    public String name() {
        return "planned";
    }

    @Override
    public String about() {
        return """
        The owner's program gets a SIGTERM at a random moment. Measured is how long the client had no answer,
        and how long the address was on no server, or on two. Then the program starts again, and takes its address back.""";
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
        long asked = System.nanoTime();
        Daemon owner = benchFixture.contender().running(Contender.OWNER);
        owner.signal(Daemon.TERM);
        long answered = benchFixture.answerFrom(Contender.SUCCESSOR, asked).at();
        if (!owner.awaitEnd(benchFixture.contender().limit())) {
            throw new IllegalStateException(owner.pid() + " does not end when it is asked to");
        }
        Laboratory lab = benchFixture.lab();
        long now = System.nanoTime();
        Duration silence = lab.answers().longestSilence(Contender.ADDRESS, asked, answered);
        Duration nowhere = lab.timeline().onNone(Contender.ADDRESS, asked, now);
        Duration doubled = lab.timeline().onSeveral(Contender.ADDRESS, asked, now);
        String name = benchFixture.contender().name();
        return List.of(
                Samples.millis(SILENCE, name, silence.toNanos()),
                Samples.millis("planned move: on no server", name, nowhere.toNanos()),
                Samples.millis("planned move: on two servers", name, doubled.toNanos()),
                Samples.millis(
                        "return after the stop: longest silence",
                        name,
                        benchFixture.silenceOfReturn().toNanos()));
    }
}
