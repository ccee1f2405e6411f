package flip.lab.bench;

import flip.lab.e2e.Agents;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.Repository;
import flip.lab.e2e.Timings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Measures three servers that share thousands of addresses. */
final class ManyAddresses {
    static final String PART = "addresses";

    static final String ABOUT = """
            Three servers share the addresses, with the settings above and heartbeats of 1 s. *All up* is the time from the start
            of the agents. It includes the question whether another machine has each address. 10 s later, one server is cut
            off. *Failed over* is the time until the other two have all addresses.""";

    private static final int COUNT = 5000;
    private static final int RUNS = 10;
    private static final List<String> SERVERS = List.of("a", "b", "c");
    private static final List<String> ADDRESSES = IntStream.range(0, COUNT)
            .mapToObj(n -> "192.168." + n / 250 + "." + (n % 250 + 1))
            .toList();

    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private ManyAddresses() {}

    private record Seconds(double allUp, double failedOver) {}

    /** Measures fresh clusters, one after the other. Returns a table. */
    static String table() {
        List<Seconds> runs = IntStream.range(0, RUNS)
                .mapToObj(number -> run(Repository.root()))
                .toList();
        return "| %d addresses, %d runs | best | median | worst |\n| --- | --: | --: | --: |\n".formatted(COUNT, RUNS)
                + row("all up", runs.stream().map(Seconds::allUp).sorted().toList())
                + row(
                        "failed over",
                        runs.stream().map(Seconds::failedOver).sorted().toList());
    }

    /** Measures one cluster of the flip in a checkout. */
    static List<Samples> samples(String name, Path checkout) {
        Seconds took = run(checkout);
        return List.of(
                new Samples(COUNT + " addresses: all up", name, "s", List.of(took.allUp())),
                new Samples(COUNT + " addresses: failed over", name, "s", List.of(took.failedOver())));
    }

    private static String row(String what, List<Double> sorted) {
        double median = (sorted.get((RUNS - 1) / 2) + sorted.get(RUNS / 2)) / 2;
        return String.format(
                Locale.ROOT, "| %s | %.1f s | %.1f s | %.1f s |%n", what, sorted.get(0), median, sorted.get(RUNS - 1));
    }

    private static Seconds run(Path checkout) {
        try (Laboratory lab = Laboratory.open(SERVERS, ADDRESSES.subList(0, 1), Duration.ofSeconds(1));
                Agents agents = Agents.ofCheckout(checkout, lab, file(lab))) {
            long started = System.nanoTime();
            agents.startAll();
            double allUp = secondsUntilHeld(lab, SERVERS, started);
            BenchFixture.letPass(PAUSE);

            long cut = System.nanoTime();
            lab.segment().pullCable(lab.host("a"));
            return new Seconds(allUp, secondsUntilHeld(lab, List.of("b", "c"), cut));
        }
    }

    private static ClusterFile file(Laboratory lab) {
        ClusterFile file = ClusterFile.bare(Timings.DOCUMENTED);
        lab.hosts().servers().forEach(host -> file.server(host, true));
        file.addresses(ADDRESSES.toArray(String[]::new)).addProperty("kernel_lease", true);
        return file.driver("ip_driver").policy("stop");
    }

    private static double secondsUntilHeld(Laboratory lab, List<String> by, long since) {
        for (String address : ADDRESSES) {
            if (!lab.timeline().await(now -> now.holders(address).stream().anyMatch(by::contains), TIMEOUT)) {
                throw new IllegalStateException("none of " + by + " has " + address);
            }
        }
        return (System.nanoTime() - since) / 1e9;
    }
}
