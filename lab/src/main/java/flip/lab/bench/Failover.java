package flip.lab.bench;

import flip.lab.e2e.Hosts;
import flip.lab.e2e.Laboratory;
import flip.lab.measure.Contender;
import flip.lab.measure.Keepalived;
import flip.lab.measure.Page;
import java.io.PrintStream;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Command {@code bin/bench failover}: measures flip and keepalived in turns, on equal hosts. */
public final class Failover {
    private static final Duration QUESTION_PERIOD = Duration.ofMillis(2);
    private static final int RUNS = 10;

    static final String INTRODUCTION = """
            # Benchmarks

            `bin/bench failover` measures flip beside keepalived, and writes this page. Real programs hold real addresses in
            network namespaces of one machine, which a bridge joins. A client asks each address a question every %d ms.

            - flip runs on three servers with the settings that `flip init` writes: the driver, a kernel lease, and
              `"no_quorum_policy": "stop"`. Its timings are `gossip_interval`/`ping_timeout`/`guard` in milliseconds.
            - `mature` is 0, except behind HAProxy. With the usual 5 s, a server that starts gets its data 5 s later.
            - keepalived is Debian's, on two servers, with VRRP 3 and priorities 150 and 100.
            - The last two columns divide the median and the worst of flip by those of keepalived. Below 1, flip is better.
              250/1000/375, the default, is compared with `advert_int 1`, and 100/150/50 with `advert_int 0.1`.
              Only 500/3000/375, the profile `vm`, outlasts as long a pause as `advert_int 1`. It is compared with that, too.
            """.formatted(QUESTION_PERIOD.toMillis());

    /** Sections of the page, in order. */
    static final List<String> SECTIONS = List.of(
            "crash",
            "planned",
            "maintenance",
            "witness",
            "stall",
            "snapshot",
            "reset",
            "isolation",
            Scale.PART,
            ManyAddresses.PART);

    private final BenchOptions options;
    private final PrintStream out;
    private final PrintStream progress;
    private final SplittableRandom random;
    private boolean failed;

    private Failover(BenchOptions options, PrintStream out, PrintStream progress, long seed) {
        this.options = options;
        this.out = out;
        this.progress = progress;
        this.random = new SplittableRandom(seed);
    }

    public static void main(String[] words) {
        System.exit(run(words, System.out, System.err));
    }

    private static int run(String[] words, PrintStream out, PrintStream progress) {
        BenchOptions options;
        try {
            options = BenchOptions.read(words);
        } catch (ParameterException e) {
            progress.println(e.getMessage());
            e.getCommandLine().usage(progress);
            return 2;
        }
        if (options.help()) {
            CommandLine.usage(options, out);
            return 0;
        }
        Optional<String> whyNot = Hosts.whyNot();
        if (whyNot.isPresent()) {
            progress.println("cannot measure here: " + whyNot.get());
            return 2;
        }
        long seed = System.nanoTime();
        progress.println("phases of the faults grow from seed " + seed);
        return new Failover(options, out, progress, seed).measureAll();
    }

    private int measureAll() {
        List<Benchmark> parts = parts();
        Page page = new Page(options.out(), INTRODUCTION, SECTIONS);
        for (Benchmark part : parts) {
            if (options.wants(part)) {
                measure(part, contenderSpecs(part), page);
            }
        }
        return failed ? 1 : 0;
    }

    private void measure(Benchmark part, List<ContenderSpec> contenderSpecs, Page page) {
        Section section = BenchRunner.measure(
                part,
                options.settleTime(),
                contenderSpecs,
                contenderSpec -> stand(contenderSpec, part),
                BenchFixture::letPass,
                progress);
        failed |= !section.failures().isEmpty();
        if (section.isEmpty()) {
            failed = true;
            progress.println("nothing was measured of " + part.name());
            return;
        }
        LocalDate today = LocalDate.now(ZoneId.systemDefault());
        String text = section.markdown(today, Runtime.getRuntime().availableProcessors());
        page.replace(part.name(), text);
        out.println("## " + part.name() + "\n\n" + text);
        progress.println(part.name() + " is written to " + options.out());
    }

    private List<Benchmark> parts() {
        return List.of(
                new CrashBenchmark(options.runs().orElse(RUNS)),
                new PlannedMoveBenchmark(options.runs().orElse(RUNS)),
                new MaintenanceBenchmark(options.runs().orElse(RUNS)),
                new WitnessBenchmark(options.runs().orElse(RUNS)),
                new StallBenchmark(),
                new ProxyStallBenchmark(),
                new ProxyCrashBenchmark(options.runs().orElse(RUNS)),
                new IsolationBenchmark(options.runs().orElse(RUNS)));
    }

    private List<ContenderSpec> contenderSpecs(Benchmark part) {
        return part.contenderSpecs().stream()
                .filter(part::isFor)
                .filter(contenderSpec -> options.wantsContender(contenderSpec.program()))
                .filter(this::isThere)
                .toList();
    }

    private boolean isThere(ContenderSpec contenderSpec) {
        Optional<String> whyNot =
                contenderSpec.program().equals(FlipContender.PROGRAM) ? FlipContender.whyNot() : Keepalived.whyNot();
        whyNot.ifPresent(reason -> {
            failed = true;
            progress.println(contenderSpec.name() + " is left out: " + reason);
        });
        return whyNot.isEmpty();
    }

    /** Creates three servers and a client. */
    static Laboratory openLaboratory() {
        return Laboratory.open(
                List.of("flip", "flip1", "flip2"),
                List.of(Contender.ADDRESS, Contender.OTHER_ADDRESS),
                QUESTION_PERIOD);
    }

    /** Creates hosts, and starts the contender on all of them. */
    private RunningContender stand(ContenderSpec contenderSpec, Benchmark part) {
        Laboratory lab = openLaboratory();
        try {
            return started(lab, contenderSpec.contender().apply(lab), part);
        } catch (RuntimeException e) {
            lab.close();
            throw e;
        }
    }

    private RunningContender started(Laboratory lab, Contender contender, Benchmark part) {
        BenchFixture benchFixture = new BenchFixture(lab, contender, random.split());
        try {
            benchFixture.startAll();
        } catch (RuntimeException e) {
            contender.close();
            throw e;
        }
        return new RunningContender() {
            @Override
            public List<Samples> run(int number) {
                return part.run(benchFixture, number);
            }

            @Override
            public void close() {
                contender.close();
                lab.close();
            }
        };
    }
}
