package flip.lab.bench;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Sniffer;
import flip.lab.measure.Contender;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Measures the time from the start of an agent to its first answer to a ping. */
record StartupBenchmark(int runs) implements Benchmark {
    @Override
    public String name() {
        return "start";
    }

    @Override
    public String about() {
        return """
        The owner's agent is stopped and started again. The time runs from the start of its process to its
        first answer to a ping. With long timings, most of that would be the wait for a ping, so only short ones
        are measured. VRRP has no pings.""";
    }

    @Override
    public boolean isFor(ContenderSpec contenderSpec) {
        return contenderSpec.equals(ContenderSpec.FLIP_SHORTEST);
    }

    @Override
    public List<Samples> run(BenchFixture benchFixture, int number) {
        Contender contender = benchFixture.contender();
        benchFixture.waitForRandomPhase();
        Daemon before = contender.running(Contender.OWNER);
        before.signal(Daemon.TERM);
        if (!before.awaitEnd(contender.limit())) {
            throw new IllegalStateException(before.pid() + " does not end");
        }
        try (Sniffer sniffer = Sniffer.on(benchFixture.lab().hosts(), benchFixture.owner())) {
            long started = System.nanoTime();
            contender.start(Contender.OWNER);
            long answered = firstAnswer(benchFixture, sniffer);
            benchFixture.awaitHome(started);
            return List.of(Samples.millis("start to the first answer", contender.name(), answered - started));
        }
    }

    /**
     * Time of the first answer. Messages are sealed, but their senders are visible. So this is the first datagram of
     * the owner to a server from which it has got one.
     */
    private static long firstAnswer(BenchFixture benchFixture, Sniffer sniffer) {
        String owner = benchFixture.owner().ip();
        Set<String> asked = new TreeSet<>();
        return sniffer.await(
                        frame -> {
                            if (frame.target().equals(owner)) {
                                asked.add(frame.source());
                            }
                            return frame.source().equals(owner) && asked.contains(frame.target());
                        },
                        benchFixture.contender().limit())
                .orElseThrow(() -> new IllegalStateException("the owner never answered"))
                .at();
    }
}
