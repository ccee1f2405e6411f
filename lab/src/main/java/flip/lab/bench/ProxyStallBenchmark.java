package flip.lab.bench;

import flip.lab.e2e.Proxies;
import flip.lab.e2e.Proxies.Session;
import flip.lab.measure.Contender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the longest stall of the owner's whole host that costs no connection. */
final class ProxyStallBenchmark extends ProxyBenchmark {
    private static final int TRIES = 3;
    private static final Duration STEP = Duration.ofMillis(250);
    private static final int MAX_STEPS = 32;

    /** One connection alone could miss the successor with all its retransmissions. */
    private static final Duration REQUEST_PERIOD = Duration.ofMillis(100);

    @Override
    public String name() {
        return "snapshot";
    }

    @Override
    public String about() {
        return """
        Both servers run HAProxy. All processes of the owner stand still and its port is silent, as in the snapshot of a virtual machine.
        Every %d ms of that time, another open connection sends a request. Measured is the longest stall after which all of them are answered,
        in %d tries that are spread evenly over a heartbeat, and in steps of %d ms. Here, longer is better.""".formatted(REQUEST_PERIOD.toMillis(), TRIES, STEP.toMillis());
    }

    @Override
    public int runs() {
        return 1;
    }

    @Override
    public List<Samples> run(BenchFixture benchFixture, int number) {
        Proxies proxies = takeProxies(benchFixture);
        Duration longest = STEP.multipliedBy(StallBenchmark.lastSurvived(
                MAX_STEPS,
                steps -> IntStream.rangeClosed(1, TRIES)
                        .allMatch(it -> survives(benchFixture, proxies, STEP.multipliedBy(steps), it))));
        return List.of(Samples.millis(
                "longest stall that costs no connection",
                benchFixture.contender().name(),
                longest.toNanos()));
    }

    private static boolean survives(BenchFixture benchFixture, Proxies proxies, Duration length, int number) {
        List<Session> sessions = Stream.generate(() -> proxies.awaitSession(Contender.ADDRESS, Contender.OWNER))
                .limit(length.dividedBy(REQUEST_PERIOD))
                .toList();
        benchFixture.waitForPhase(number, TRIES);
        List<CompletableFuture<String>> answers = new ArrayList<>();
        for (Session session : sessions) {
            Duration delay = REQUEST_PERIOD.multipliedBy(answers.size() + 1L);
            answers.add(CompletableFuture.supplyAsync(
                    () -> {
                        BenchFixture.letPass(delay);
                        return session.ask();
                    },
                    task -> new Thread(task, "lab-request").start()));
        }
        benchFixture.lab().stall(Contender.OWNER, length, List.of());
        List<String> servers = answers.stream().map(CompletableFuture::join).toList();
        sessions.forEach(Session::close);
        benchFixture.awaitHome(System.nanoTime());
        return servers.stream().allMatch(Contender.OWNER::equals);
    }
}
