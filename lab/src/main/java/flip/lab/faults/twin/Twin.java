package flip.lab.faults.twin;

import flip.lab.e2e.Hosts;
import flip.lab.e2e.Repository;
import flip.lab.faults.FakeClock;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Command {@code bin/faults --twin}. */
@CommandLine.Command(
        name = "bin/faults",
        sortOptions = false,
        sortSynopsis = false,
        usageHelpWidth = 100,
        description = {
            "Runs one pair of files under keepalived and, imported, under flip. Needs root.",
            "Each step gives both the same faults, and takes about 25 s."
        },
        footer = "Exit codes: 0 all findings are known, 1 a step failed, 2 wrong usage or no means to run.")
public final class Twin implements Callable<Integer> {
    private static final int MAX_STEPS = 100_000;

    @Option(names = "--twin", required = true, description = "Runs the twin, and not the fault matrix.")
    boolean twin;

    @Option(names = "--third-vote", paramLabel = "KIND", description = "arbiter, store or gateway. Default: arbiter.")
    private ThirdVote thirdVote = ThirdVote.ARBITER;

    @Option(names = "--seed", paramLabel = "N", description = "Seed of the faults. Default: a new one.")
    private long seed = new SplittableRandom().nextInt(Integer.MAX_VALUE);

    @Option(names = "--from", paramLabel = "N", description = "Number of the first step. Default: 1.")
    private int from = 1;

    @Option(names = "--steps", paramLabel = "N", description = "Steps to run. Default: 21.")
    private int steps = 21;

    @Option(names = "--list", description = "Lists the steps, and runs none.")
    private boolean list;

    @Option(names = "--help", usageHelp = true, description = "Shows this help.")
    boolean help;

    private final PrintWriter out;
    private final PrintWriter err;
    private int number;
    private volatile boolean interrupted;

    private Twin(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    /** Runs the command, and exits with its code. */
    public static void main(String[] arguments) {
        System.exit(run(
                new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8),
                arguments));
    }

    static int run(PrintWriter out, PrintWriter err, String... arguments) {
        return new CommandLine(new Twin(out, err)).setOut(out).setErr(err).execute(arguments);
    }

    @Override
    public Integer call() {
        Optional<String> refusal = outOfRange("--from", from)
                .or(() -> outOfRange("--steps", steps))
                .or(() -> list ? Optional.empty() : whyNot().map(it -> "cannot run the twin here: " + it));
        if (refusal.isPresent()) {
            err.println(refusal.get());
            return 2;
        }
        out.println("seed " + seed);
        number = from;
        if (list) {
            for (; hasStep(); number++) {
                printStep();
            }
            return 0;
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupted = true));
        Report report = new Report(out);
        while (hasStep()) {
            runOnNewHosts(report);
        }
        return report.finish() && !interrupted ? 0 : 1;
    }

    /** Runs the next step, and those after it that can use the same hosts. */
    private void runOnNewHosts(Report report) {
        Path folder = Repository.newScratch("twin-" + thirdVote + "-" + number);
        try (StepRunner runner = StepRunner.open(step().layout(), thirdVote, folder)) {
            do {
                printStep();
                report.add(runner.run(step()), command(), folder);
                runner.awaitHealth();
                number++;
            } while (hasStep() && runner.canGoOnWith(step()));
        } catch (IOException | RuntimeException e) {
            if (interrupted) {
                // Ctrl-C removes the hosts under the running step.
                out.println("  interrupted");
            } else {
                report.addBroken(e, command(), folder);
            }
            number++;
        }
    }

    private boolean hasStep() {
        return number < from + steps && !interrupted;
    }

    private Step step() {
        return Step.random(seed, number, thirdVote);
    }

    private void printStep() {
        out.println("step " + number + ", " + step());
    }

    private String command() {
        return "bin/faults --twin --third-vote %s --seed %s --from %s --steps 1".formatted(thirdVote, seed, number);
    }

    private static Optional<String> outOfRange(String option, int value) {
        return value >= 1 && value <= MAX_STEPS
                ? Optional.empty()
                : Optional.of(option + " needs a number from 1 to " + MAX_STEPS + ", not " + value);
    }

    private static Optional<String> whyNot() {
        return Hosts.whyNot()
                .or(() -> Stream.of("/usr/sbin/keepalived", Site.HAPROXY, "/usr/bin/curl")
                        .map(Path::of)
                        .filter(program -> !Files.isExecutable(program))
                        .map(program -> program + " is missing (Debian: " + program.getFileName() + ")")
                        .findFirst())
                .or(new FakeClock()::whyNot);
    }
}
