package flip.lab.bench;

import flip.lab.e2e.Daemon;
import flip.lab.e2e.Proxies;
import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Measures what planned maintenance costs the clients of a busy HAProxy. */
final class MaintenanceBenchmark extends ProxyBenchmark {
    private static final int DOWNLOADS = 10;

    /** Time for which the load runs before the move, and after it. */
    private static final Duration MARGIN = Duration.ofSeconds(1);

    private final int runs;

    MaintenanceBenchmark(int runs) {
        this.runs = runs;
    }

    @Override
    public String name() {
        return "maintenance";
    }

    @Override
    public String about() {
        return """
        Both servers run HAProxy. wrk keeps 32 connections busy, and %d downloads of three seconds each have just begun, when the owner is
        taken out of service: keepalived is stopped, and flip is drained. With `linger`, `notify` reloads HAProxy, as the guide recommends.""".formatted(DOWNLOADS);
    }

    @Override
    public int runs() {
        return runs;
    }

    @Override
    public List<Samples> run(BenchFixture benchFixture, int number) {
        Proxies started = takeProxies(benchFixture);
        Contender contender = benchFixture.contender();
        Proxies.Load load = started.load(Contender.ADDRESS);
        BenchFixture.letPass(MARGIN);
        List<CompletableFuture<Boolean>> downloads = started.download(Contender.ADDRESS, DOWNLOADS);

        long asked = System.nanoTime();
        if (contender instanceof FlipContender flip) {
            flip.drain(Contender.OWNER);
        } else {
            contender.running(Contender.OWNER).signal(Daemon.TERM);
        }
        benchFixture.answerFrom(Contender.SUCCESSOR, asked);

        long broken = downloads.stream().filter(it -> !it.join()).count();
        BenchFixture.letPass(MARGIN);
        return List.of(
                new Samples("failed requests", contender.name(), "requests", List.of((double)
                        load.stop().failures())),
                new Samples(
                        "broken downloads, of " + DOWNLOADS, contender.name(), "downloads", List.of((double) broken)));
    }
}
