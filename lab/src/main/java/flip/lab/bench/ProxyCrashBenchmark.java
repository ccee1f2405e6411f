package flip.lab.bench;

import com.google.common.base.Preconditions;
import flip.lab.e2e.Proxies.Session;
import flip.lab.measure.Contender;
import java.util.List;

/** Measures what a crash of the owner means for new clients, and for the client of an open connection. */
final class ProxyCrashBenchmark extends ProxyBenchmark {
    private final int runs;

    ProxyCrashBenchmark(int runs) {
        this.runs = runs;
    }

    @Override
    public String name() {
        return "reset";
    }

    @Override
    public String about() {
        return """
        Both servers run HAProxy, and the owner's host crashes. A client then sends a request on a connection that it has had open.
        It gets its reset with the first retransmission that the successor answers, and Linux retransmits after about 0.2, 0.6, 1.4, 3, 6 and 13 s.
        Memory is read before the crash, and does not include HAProxy.""";
    }

    @Override
    public int runs() {
        return runs;
    }

    @Override
    public List<Samples> run(BenchFixture benchFixture, int number) {
        String contender = benchFixture.contender().name();
        try (Session old = takeProxies(benchFixture).awaitSession(Contender.ADDRESS, Contender.OWNER)) {
            double megabytes =
                    benchFixture.contender().footprint(Contender.OWNER).residentBytes() / 1e6;
            benchFixture.waitForPhase(number, runs);
            long crashed = System.nanoTime();
            benchFixture.owner().crash();
            String answer = old.ask();
            long reset = System.nanoTime();
            Preconditions.checkState(answer.equals(Session.RESET), "the old connection got %s", answer);
            long answered =
                    benchFixture.answerFrom(Contender.SUCCESSOR, crashed).at();
            return List.of(
                    Samples.millis(
                            "downtime after a crash",
                            contender,
                            benchFixture
                                    .lab()
                                    .answers()
                                    .longestSilence(Contender.ADDRESS, crashed, answered)
                                    .toNanos()),
                    Samples.millis("crash to the reset of an old connection", contender, reset - crashed),
                    new Samples(CrashBenchmark.MEMORY, contender, "MB", List.of(megabytes)));
        }
    }
}
