package flip.lab.bench;

import flip.lab.e2e.ClientConvergence;
import flip.lab.e2e.ClientResponses;
import flip.lab.e2e.Host;
import flip.lab.e2e.Timeline;
import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures an owner that is cut off from the other servers, and in every other run from the client, too. The results
 * are the time on two servers, and the time from the heal until the client reaches the right one.
 */
record IsolationBenchmark(int runs) implements Benchmark {
    /** Length of the cut after the takeover. */
    private static final Duration CUT = Duration.ofSeconds(2);

    /** Time after the heal in which nothing may change, and the client must get its answers. */
    private static final Duration CALM = Duration.ofSeconds(2);

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @Override
    public String name() {
        return "isolation";
    }

    @Override
    public String about() {
        return """
        The owner is cut off from the other servers, and in every other run from the client, too. The cut
        heals two seconds after the takeover. Measured is how long the address was on two servers, and how long
        after the heal the client reached the right server, and only that.""";
    }

    @Override
    public boolean isFor(ContenderSpec contenderSpec) {
        return true;
    }

    @Override
    public List<Samples> run(BenchFixture benchFixture, int number) {
        boolean clientToo = number % 2 == 0;
        benchFixture.waitForRandomPhase();
        long cut = System.nanoTime();
        isolateOwner(benchFixture, clientToo);
        benchFixture.awaitTable(
                "the successor takes over",
                timeline -> timeline.holders(Contender.ADDRESS).contains(Contender.SUCCESSOR));
        BenchFixture.letPass(CUT);

        long healed = System.nanoTime();
        benchFixture.lab().segment().heal();
        awaitCalm(benchFixture, healed);
        long calm = System.nanoTime();
        Timeline timeline = benchFixture.lab().timeline();
        Duration doubled = timeline.onSeveral(Contender.ADDRESS, cut, calm);
        List<ClientResponses.Answer> answers = benchFixture.lab().answers().between(Contender.ADDRESS, healed, calm);
        Duration right = ClientConvergence.after(Contender.ADDRESS, healed, answers, timeline);
        benchFixture.awaitHome(healed);
        String name = benchFixture.contender().name();
        return List.of(
                Samples.millis("isolated owner: on two servers", name, doubled.toNanos()),
                Samples.millis("isolated owner: heal to the right server", name, right.toNanos()));
    }

    private static void isolateOwner(BenchFixture benchFixture, boolean clientToo) {
        Host owner = benchFixture.owner();
        List<Host> others = new ArrayList<>(benchFixture.lab().hosts().others(owner));
        if (clientToo) {
            others.add(benchFixture.lab().hosts().client());
        }
        benchFixture.lab().segment().cut(List.of(owner), others);
    }

    /** Waits until one server has the address, keeps it, and answers the client without a break. */
    private static void awaitCalm(BenchFixture benchFixture, long healed) {
        while (true) {
            long from = System.nanoTime();
            boolean still = benchFixture.lab().timeline().staysAsItIs(CALM);
            long to = System.nanoTime();
            boolean answered = benchFixture
                            .lab()
                            .answers()
                            .longestSilence(Contender.ADDRESS, from, to)
                            .compareTo(ClientConvergence.SILENCE)
                    < 0;
            if (still
                    && answered
                    && benchFixture.lab().timeline().holders(Contender.ADDRESS).size() == 1) {
                return;
            }
            if (to - healed > TIMEOUT.toNanos()) {
                throw new IllegalStateException(benchFixture.contender().name()
                        + ": the client does not reach one server within "
                        + TIMEOUT
                        + " of the heal\n"
                        + benchFixture.lab().timeline().describe(healed)
                        + benchFixture.contender().diagnostics());
            }
        }
    }
}
