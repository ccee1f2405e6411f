package flip.lab.bench;

import static com.google.common.base.Preconditions.checkArgument;

import flip.lab.e2e.Repository;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Options of the bench's command line. */
@Command(
        name = "bin/bench failover",
        sortOptions = false,
        abbreviateSynopsis = true,
        usageHelpWidth = 100,
        description = {
            "Measures flip and keepalived by turns on network namespaces. Needs root.",
            "Writes each part to the page at once, and leaves the other parts as they are."
        },
        footer = "Exit codes: 0 all measured, 1 a failure, 2 wrong usage or no means to measure.")
final class BenchOptions {
    private static final String DOCS_PAGE = "docs/internals/benchmarks.md";
    private static final List<String> PARTS =
            List.of("crash", "planned", "maintenance", "witness", "stall", "snapshot", "reset", "isolation");
    private static final List<String> CONTENDERS = List.of("flip", "keepalived");

    @Option(
            names = "--part",
            paramLabel = "NAME",
            split = ",",
            description = "crash, planned, maintenance, witness, stall, snapshot, reset or isolation. Default: all.")
    private List<String> parts = new ArrayList<>();

    @Option(names = "--runs", paramLabel = "N", description = "Rounds of each part. Default: 10.")
    private Optional<Integer> runs = Optional.empty();

    @Option(names = "--only", paramLabel = "NAME", split = ",", description = "flip or keepalived.")
    private List<String> contenders = new ArrayList<>();

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description = "Time before a crash or a planned move. Default: 60.")
    private Optional<Integer> settleSeconds = Optional.empty();

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = {
                "The page. Default: docs/internals/benchmarks.md.",
                "With --runs, --only or --settle: lab/target/benchmarks.md."
            })
    private Optional<Path> out = Optional.empty();

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    private boolean help;

    /**
     * Parses a command line.
     *
     * @throws ParameterException if an option is wrong
     */
    static BenchOptions read(String... arguments) {
        BenchOptions options = new BenchOptions();
        CommandLine parser = new CommandLine(options).setOverwrittenOptionsAllowed(true);
        parser.parseArgs(arguments);
        try {
            options.validate();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(parser, e.getMessage(), e);
        }
        return options;
    }

    private void validate() {
        runs.ifPresent(it -> checkArgument(it > 0, "--runs needs a number above 0, not %s", it));
        settleSeconds.ifPresent(it -> checkArgument(it > 0, "--settle needs a number above 0, not %s", it));
        for (String part : parts) {
            checkArgument(PARTS.contains(part), "no part %s, but %s", part, PARTS);
        }
        for (String name : contenders) {
            checkArgument(CONTENDERS.contains(name), "no contender %s, but %s", name, CONTENDERS);
        }
    }

    boolean help() {
        return help;
    }

    Optional<Integer> runs() {
        return runs;
    }

    Duration settleTime() {
        return settleSeconds.map(Duration::ofSeconds).orElse(BenchRunner.SETTLE_TIME);
    }

    /** Returns the page to write. By default, a trial does not go to the documents. */
    Path out() {
        boolean isTrial = runs.isPresent() || settleSeconds.isPresent() || !contenders.isEmpty();
        String page = isTrial ? "lab/target/benchmarks.md" : DOCS_PAGE;
        return out.orElseGet(() -> Repository.root().resolve(page));
    }

    boolean wants(Benchmark part) {
        return parts.isEmpty() || parts.contains(part.name());
    }

    boolean wantsContender(String name) {
        return contenders.isEmpty() || contenders.contains(name);
    }
}
