package flip.lab.faults;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Sets;
import flip.lab.e2e.Repository;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Options of the command line. */
@Command(
        name = "bin/faults",
        sortOptions = false,
        abbreviateSynopsis = true,
        usageHelpWidth = 100,
        description = {
            "Causes every fault for flip, and for keepalived where possible. Needs root.",
            "Writes each cell to the page as soon as it is measured.",
            "bin/faults --twin --help tells how to compare an imported pair with keepalived."
        },
        footer = "Exit codes: 0 no violation, 1 a violation, 2 wrong usage or no means to measure.")
final class MatrixOptions {
    private static final int MAX_RUNS = 1000;
    private static final int MAX_PARALLEL_CELLS = 16;

    @Option(names = "--list", description = "Lists the selected cells, and about how long each takes.")
    private boolean list;

    @Option(names = "--cell", paramLabel = "NAME", description = "A cell to measure. Default: all.")
    private List<String> scenarios = new ArrayList<>();

    @Option(names = "--runs", paramLabel = "N", description = "Runs of each cell. Default: 20 or 5.")
    private Optional<Integer> runs = Optional.empty();

    @Option(
            names = "--only",
            paramLabel = "SETUP",
            description = "flip, keepalived, freeze-scripts, freeze-driver, stop-scripts or stop-driver.")
    private List<String> setupNames = new ArrayList<>();

    @Option(names = "--quick", description = "Runs each cell once, at short timings.")
    private boolean quick;

    @Option(names = "--fast", description = "Uses the timings of the profile fast.")
    private boolean fast;

    @Option(
            names = "--summary",
            description = {
                "Runs each cut, kill and standstill once, with the settings of flip init.",
                "Writes docs/internals/faults.md, too."
            })
    private boolean summary;

    @Option(names = "--resume", description = "Leaves out the cells that the page has already.")
    private boolean resume;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of the moments at which faults begin. Each run prints its seed.")
    private Optional<Long> seed = Optional.empty();

    @Option(
            names = "--at-a-time",
            paramLabel = "N",
            description = {
                "Cells to measure in parallel, each on hosts of its own. Default: 1.",
                "Cells with tight limits, and those that load the machine, run alone."
            })
    private int atATime = 1;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "The page with all measures. Default: lab/target/faults.md.")
    private Optional<Path> out = Optional.empty();

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    private boolean help;

    /**
     * Parses a command line.
     *
     * @throws ParameterException if an option is wrong
     */
    static MatrixOptions read(String... arguments) {
        MatrixOptions options = new MatrixOptions();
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
        runs.ifPresent(it -> checkRange("--runs", it, MAX_RUNS));
        checkRange("--at-a-time", atATime, MAX_PARALLEL_CELLS);
        checkArgument(
                !summary
                        || !(quick
                                || fast
                                || resume
                                || runs.isPresent()
                                || !scenarios.isEmpty()
                                || !setupNames.isEmpty()),
                "--summary chooses the cells, setups, runs and timings by itself");
        for (String name : scenarios) {
            checkArgument(
                    FaultScenarios.all(Scale.WHOLE).stream()
                            .anyMatch(scenario -> scenario.name().equals(name)),
                    "no cell \"%s\": bin/faults --list says which there are",
                    name);
        }
        List<String> known = Arrays.stream(Setup.values()).map(Setup::option).toList();
        for (String name : setupNames) {
            checkArgument(
                    name.equals("flip") || known.contains(name),
                    "no setup %s, but flip, %s",
                    name,
                    String.join(", ", known));
        }
    }

    private static void checkRange(String option, int value, int max) {
        checkArgument(value >= 1 && value <= max, "%s needs a number from 1 to %s, not %s", option, max, value);
    }

    boolean help() {
        return help;
    }

    boolean list() {
        return list;
    }

    boolean resume() {
        return resume;
    }

    Optional<Long> seed() {
        return seed;
    }

    int atATime() {
        return atATime;
    }

    Set<Setup> setups() {
        return Arrays.stream(Setup.values()).filter(this::isSelected).collect(Sets.toImmutableEnumSet());
    }

    private boolean isSelected(Setup setup) {
        if (summary) {
            return setup == Summary.SETUP;
        }
        return setupNames.isEmpty()
                || setupNames.contains(setup.option())
                || (setup.isFlip() && setupNames.contains("flip"));
    }

    boolean summary() {
        return summary;
    }

    Scale scale() {
        if (summary) {
            return Scale.SUMMARY;
        }
        if (fast) {
            return Scale.FAST;
        }
        return quick ? Scale.QUICK : Scale.WHOLE;
    }

    /** Number of runs for each variant of a cell. */
    int runsOf(FaultScenario scenario) {
        return runs.orElse(quick || summary ? 1 : scenario.runs());
    }

    boolean wants(FaultScenario scenario) {
        return (!summary || Summary.includes(scenario))
                && (scenarios.isEmpty() || scenarios.contains(scenario.name()))
                && scenario.setups().stream().anyMatch(this::isSelected);
    }

    /** Returns the page with all measures. */
    Path out() {
        return out.orElseGet(() -> Repository.root().resolve("lab/target/faults.md"));
    }
}
