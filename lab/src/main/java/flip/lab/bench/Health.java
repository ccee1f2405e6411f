package flip.lab.bench;

import flip.lab.e2e.Agents;
import flip.lab.e2e.Daemon;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Laboratory;
import flip.lab.e2e.WebServers;
import flip.lab.e2e.WebServers.Trouble;
import flip.lab.measure.Contender;
import flip.lab.measure.Contenders;
import flip.lab.measure.Keepalived;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/** Command {@code bin/bench health}: how long a client waits when a service fails on a host that lives on. */
public final class Health {
    static final String ABOUT = """
        `bin/bench health` puts nginx behind the address. The servers talk over a second network. Both programs check nginx and the
        gateway every second, with `fall` 2. nginx has 1 s to answer, and the gateway 200 ms. keepalived has `track_script` with
        curl and ping, and `track_interface`.

        Each fault is the first of a cluster that has stood for 12 s, and comes at a random moment. The time runs from the fault
        until a client with a warm neighbour cache has an answer from the other nginx.
        The processor time is the owner's, with that of its checks, during one minute without a fault. flip has run for five minutes by then, so that Java has compiled its code.""";

    private static final String USAGE = """
        bin/bench health [RUNS]
          measures five faults of a service, 5 times each, and the cost of the checks, beside keepalived, and writes them to docs/internals/benchmarks.md
          needs root, and Debian's keepalived, nginx, curl and iputils-ping
        exit codes: 0 all measured, 1 something failed, 2 wrong usage or no means to measure
        """;

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Long enough for the agents to finish their start, which would otherwise compete for the processors. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(12);

    /** Long enough for Java to have compiled what an idle agent runs. */
    private static final Duration WARM_UP_TIME = Duration.ofMinutes(5);

    private static final Duration IDLE_WINDOW = Duration.ofMinutes(1);

    private Health() {}

    public static void main(String[] words) {
        boolean equipped = Hosts.whyNot().isEmpty()
                && Stream.of("sbin/keepalived", "sbin/nginx", "bin/curl", "bin/ping")
                        .allMatch(it -> Files.isExecutable(Path.of("/usr", it)));
        if (!equipped || !String.join(" ", words).matches("([1-9]\\d?)?")) {
            System.err.print(USAGE);
            System.exit(List.of(words).contains("--help") ? 0 : 2);
        }
        StringBuilder table = new StringBuilder("""
        | fault | contender | n | best | median | worst | unit | flip / keepalived | of the worst |
        | --- | --- | --: | --: | --: | --: | --- | --: | --: |
        """);
        for (Trouble trouble : Trouble.values()) {
            table.append(rows(trouble, words.length == 0 ? 5 : Integer.parseInt(words[0])));
        }
        table.append(Samples.rows(measureIdle(true), measureIdle(false)));
        Scale.write("health", ABOUT, table.toString());
        System.exit(0);
    }

    private static String rows(Trouble trouble, int runs) {
        Samples flip = measure(trouble, true);
        Samples peer = measure(trouble, false);
        for (int run = 1; run < runs; run++) {
            flip = flip.and(measure(trouble, true));
            peer = peer.and(measure(trouble, false));
        }
        return Samples.rows(flip, peer);
    }

    private static Samples measure(Trouble trouble, boolean isFlip) {
        return withCluster(isFlip, cluster -> {
            WebServers web = cluster.web();
            BenchFixture.letPass(
                    SETTLE_TIME.plusNanos(ThreadLocalRandom.current().nextLong(INTERVAL.toNanos())));
            long before = web.awaitAnswer(Contender.OWNER);
            web.cause(trouble, Contender.OWNER);
            return Samples.millis(trouble.toString(), cluster.name(), web.awaitAnswer(Contender.SUCCESSOR) - before);
        });
    }

    private static Samples measureIdle(boolean isFlip) {
        return withCluster(isFlip, cluster -> {
            BenchFixture.letPass(isFlip ? WARM_UP_TIME : SETTLE_TIME);
            Duration before = Contenders.withChildren(cluster.owner()).processorTime();
            BenchFixture.letPass(IDLE_WINDOW);
            Duration used =
                    Contenders.withChildren(cluster.owner()).processorTime().minus(before);
            double percent = 100.0 * used.toMillis() / IDLE_WINDOW.toMillis();
            return new Samples("none: processor time", cluster.name(), "% of a core", List.of(percent));
        });
    }

    /** A cluster that serves, with the name of its program, and that program's process on the owner. */
    private record RunningCluster(WebServers web, String name, Daemon owner) {}

    private static Samples withCluster(boolean isFlip, Function<RunningCluster, Samples> measurement) {
        try (Laboratory lab =
                        Laboratory.open(List.of("flip", "flip1", "flip2"), List.of(WebServers.ADDRESS), INTERVAL);
                Agents agents = Agents.of(lab, WebServers.file(lab.hosts(), INTERVAL));
                Keepalived peer = new Keepalived(lab, "1").tracking(WebServers.FALL)) {
            WebServers web = new WebServers(lab);
            if (isFlip) {
                agents.startAll();
            } else {
                peer.hosts().forEach(peer::start);
            }
            web.awaitAnswer(Contender.OWNER);
            Samples figures = measurement.apply(
                    isFlip
                            ? new RunningCluster(web, "flip", agents.agent(Contender.OWNER))
                            : new RunningCluster(web, peer.name(), peer.running(Contender.OWNER)));
            System.err.println(figures.contender() + ": " + figures);
            return figures;
        }
    }
}
