package flip.lab.bench;

import com.google.common.collect.Table;
import com.google.common.collect.Tables;
import flip.lab.e2e.Command;
import flip.lab.e2e.Footprint;
import flip.lab.e2e.Hosts;
import flip.lab.e2e.Repository;
import flip.lab.measure.Keepalived;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Command {@code bin/bench addresses}: times what users call, in clusters with few and with many addresses. */
@CommandLine.Command(
        name = "bin/bench addresses",
        sortOptions = false,
        usageHelpWidth = 100,
        description = {
            "Times the start, the commands, the web UI and a failover, beside keepalived, and writes the table to"
                    + " docs/internals/benchmarks.md. Needs root, and Debian's keepalived, curl and chromium-driver."
        },
        footer = "Exit codes: 0 all measured, 1 a failure, 2 wrong usage or no means to measure.")
public final class ManyAddresses implements Callable<Integer> {
    static final String PART = "addresses";

    private static final Duration SETTLE_TIME = Duration.ofSeconds(8);
    private static final Duration IDLE_TIME = Duration.ofSeconds(5);

    private static final String ABOUT = """
            `bin/bench addresses` spreads addresses evenly over two servers with a storage witness, or over six, of which five vote.
            Both programs have their default timings. keepalived has one instance for each server. In the rows *in groups*,
            flip has one group for each server, as after an import. All servers share the processors of one machine, which slows the start most.

            A start or a failover is over when the last address is on a server, and a client has an answer from each of a sample of %d.
            Memory and processor are those of one idle server, %d s after the start. The commands that read run after the crash,
            and each time includes the start of the command. The web UI counts as painted when Chromium shows the first address.

            A start or a drain of thousands of addresses keeps an agent busy for several hundred milliseconds at a time, and so do hundreds on a busy machine without `flip.service`.
            That can cost the lease, and the addresses are down until it returns. Give such a cluster a longer `ping_timeout`, and try a drain before you rely on it.

            Each figure is the median of %d runs, except that the losses are a sum over %d runs.
            Each of those is a first start, a drain and an undrain, while four other processes keep the processors busy.
            In the row *weighted*, flip has about ten times their share of the processors, as `flip.service` gives it.""";

    @Option(names = "--servers", paramLabel = "N", split = ",", description = "From 2 to 10. Default: 2,6.")
    private List<Integer> serverCounts = List.of(2, 6);

    @Option(names = "--addresses", paramLabel = "N", split = ",", description = "Up to 5000. Default: 2,500,5000.")
    private List<Integer> addressCounts = List.of(2, 500, 5000);

    @Option(names = "--runs", paramLabel = "N", description = "Runs of each size. Default: 3.")
    private int runs = 3;

    @Option(names = "--busy-runs", paramLabel = "N", description = "Runs of a pair on a busy machine. Default: 5.")
    private int busyRuns = 5;

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    boolean help;

    /** The figures by measure and size, each in the order of its first measurement. */
    private final Table<String, String, Samples> table =
            Tables.newCustomTable(new LinkedHashMap<>(), LinkedHashMap::new);

    private final List<String> failures = new ArrayList<>();

    private record Size(int servers, int addresses) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%,d on %d", addresses, servers);
        }
    }

    private ManyAddresses() {}

    public static void main(String[] words) {
        System.exit(new CommandLine(new ManyAddresses()).execute(words));
    }

    @Override
    public Integer call() {
        Optional<String> whyNot = whyNot();
        if (whyNot.isPresent()) {
            System.err.println("cannot measure: " + whyNot.get());
            return 2;
        }
        for (int run = 0; run < runs; run++) {
            for (int servers : serverCounts) {
                for (int addresses : addressCounts) {
                    Size size = new Size(servers, addresses);
                    attempt(size, this::measureFlip);
                    attempt(size, this::measureChanges);
                    attempt(size, this::measureGroups);
                    attempt(size, this::measureKeepalived);
                }
            }
        }
        if (busyRuns > 0 && serverCounts.contains(2)) {
            for (int addresses : addressCounts.stream().filter(it -> it > 2).toList()) {
                attempt(new Size(2, addresses), size -> measureLosses(size, true));
                attempt(new Size(2, addresses), size -> measureLosses(size, false));
            }
        }
        Scale.write(
                PART, ABOUT.formatted(AddressPool.SAMPLE_SIZE, SETTLE_TIME.toSeconds(), runs, busyRuns), markdown());
        return failures.isEmpty() ? 0 : 1;
    }

    /** A cluster that fails is a result too, and must not cost the figures of the others. */
    private void attempt(Size size, Consumer<Size> measurement) {
        try {
            measurement.accept(size);
        } catch (IllegalStateException e) {
            System.err.println(size + " failed: " + e.getMessage());
            failures.add("- " + size + ": "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    private Optional<String> whyNot() {
        if (runs < 0
                || serverCounts.stream().anyMatch(it -> it < 2 || it > 10)
                || addressCounts.stream().anyMatch(it -> it < 1 || it > AddressPool.MAX_ADDRESSES)) {
            return Optional.of("a number is out of range: see --help");
        }
        return Command.exists("chromedriver")
                ? Hosts.whyNot().or(Keepalived::whyNot)
                : Optional.of("apt-get install chromium-driver");
    }

    private void measureFlip(Size size) {
        try (AddressPool pool = new AddressPool(size.servers(), size.addresses());
                PoolAgents flip = new PoolAgents(pool, Repository.root(), false)) {
            add("first start: flip", size, pool.timeStart(flip::startAll));
            String owner = pool.ownerOf(pool.addresses().get(0));
            measureIdle("flip", size, () -> flip.footprint(owner));
            add("most addresses on one server", size, "", pool.largestShare());
            add("crash: flip", size, pool.timeCrash(PoolAgents.TIMINGS.gossipInterval()));
            BenchFixture.letPass(IDLE_TIME.dividedBy(2));
            String successor = pool.ownerOf(pool.addresses().get(0));
            new InterfaceTimes(pool, flip, successor, (measure, time) -> add(measure, size, time)).timeReads();
        }
    }

    private void measureChanges(Size size) {
        int addresses = Math.min(size.addresses(), AddressPool.MAX_ADDRESSES - 2); // Two more are added.
        try (AddressPool pool = new AddressPool(size.servers(), addresses);
                PoolAgents flip = new PoolAgents(pool, Repository.root(), false)) {
            InterfaceTimes times =
                    new InterfaceTimes(pool, flip, pool.servers().get(0), (measure, time) -> add(measure, size, time));
            times.timeImport();
            pool.timeStart(flip::startAll);
            BenchFixture.letPass(SETTLE_TIME);
            times.timeChanges();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void measureLosses(Size size, boolean isWeighted) {
        int losses = IntStream.range(0, busyRuns)
                .map(_ -> BusyPair.countLosses(size.addresses(), isWeighted))
                .sum();
        add("leases and drivers lost: " + (isWeighted ? "weighted" : "unweighted"), size, "", losses);
    }

    private void measureGroups(Size size) {
        List<Duration> times = startAndCrash(size, Repository.root(), true);
        add("first start: flip in groups", size, times.get(0));
        add("crash: flip in groups", size, times.get(1));
    }

    private static List<Duration> startAndCrash(Size size, Path checkout, boolean isGrouped) {
        try (AddressPool pool = new AddressPool(size.servers(), size.addresses());
                PoolAgents flip = new PoolAgents(pool, checkout, isGrouped)) {
            Duration start = pool.timeStart(flip::startAll);
            BenchFixture.letPass(SETTLE_TIME);
            return List.of(start, pool.timeCrash(PoolAgents.TIMINGS.gossipInterval()));
        }
    }

    /** Measures three servers with 5,000 addresses, which run the flip of any checkout. */
    static List<Samples> samples(String name, Path checkout) {
        List<Duration> times = startAndCrash(new Size(3, 5000), checkout, false);
        return List.of(
                Samples.millis(
                        "5,000 addresses: first start", name, times.get(0).toNanos()),
                Samples.millis("5,000 addresses: crash", name, times.get(1).toNanos()));
    }

    private void measureKeepalived(Size size) {
        try (AddressPool pool = new AddressPool(size.servers(), size.addresses());
                PoolKeepalived peer = new PoolKeepalived(pool)) {
            add("first start: keepalived", size, pool.timeStart(peer::startAll));
            measureIdle("keepalived", size, () -> peer.footprint(pool.servers().get(0)));
            add("crash: keepalived", size, pool.timeCrash(PoolKeepalived.HEARTBEAT));
        }
    }

    private void measureIdle(String program, Size size, Supplier<Footprint> footprint) {
        BenchFixture.letPass(SETTLE_TIME);
        Duration before = footprint.get().processorTime();
        BenchFixture.letPass(IDLE_TIME);
        Footprint after = footprint.get();
        double used = after.processorTime().minus(before).toMillis();
        add("memory: " + program, size, "MB", after.residentBytes() / 1e6);
        add("processor: " + program, size, "%", 100 * used / IDLE_TIME.toMillis());
    }

    private void add(String measure, Size size, Duration time) {
        add(measure, size, "s", time.toNanos() / 1e9);
    }

    private void add(String measure, Size size, String unit, double value) {
        Samples figure = new Samples(measure, size.toString(), unit, List.of(value));
        System.err.println(size + ": " + figure);
        table.row(measure).merge(size.toString(), figure, Samples::and);
    }

    /** The rows that differ only in the program, which follows the colon, stand together. */
    private String markdown() {
        List<String> sizes = List.copyOf(table.columnKeySet());
        StringBuilder text = new StringBuilder("| addresses on servers | " + String.join(" | ", sizes) + " |\n| --- |")
                .append(" --: |".repeat(sizes.size()))
                .append('\n');
        Map<String, StringBuilder> blocks = new LinkedHashMap<>();
        table.rowMap().forEach((measure, row) -> {
            StringBuilder block = blocks.computeIfAbsent(measure.split(":", 2)[0], it -> new StringBuilder());
            block.append("| ").append(measure).append(" |");
            for (String size : sizes) {
                block.append(Optional.ofNullable(row.get(size))
                        .map(Samples::medianWithUnit)
                        .map(it -> " " + it + " |")
                        .orElse(" |"));
            }
            block.append('\n');
        });
        text.append(String.join("", blocks.values()));
        return failures.isEmpty() ? text.toString() : text + "\nThese failed:\n\n" + String.join("\n", failures);
    }
}
