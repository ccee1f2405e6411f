package flip.lab.bench;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Measures one part. All contenders take turns, so that other load of the machine affects them alike. While one of them
 * is measured, nothing happens to the others.
 */
final class BenchRunner {
    /** Runs in one turn: enough to be worth a start of the contender, and few enough for short turns. */
    private static final int RUNS_PER_TURN = 5;

    /** Default time for which a cluster stands before its first fault. */
    static final Duration SETTLE_TIME = Duration.ofMinutes(1);

    private final Benchmark part;
    private final Duration settleTime;
    private final List<ContenderSpec> contenderSpecs;
    private final Function<ContenderSpec, RunningContender> stands;
    private final Consumer<Duration> letPass;
    private final PrintStream progress;
    private final SamplesTable table;
    private final List<String> failures = new ArrayList<>();

    private BenchRunner(
            Benchmark part,
            Duration settleTime,
            List<ContenderSpec> contenderSpecs,
            Function<ContenderSpec, RunningContender> stands,
            Consumer<Duration> letPass,
            PrintStream progress) {
        this.part = part;
        this.table = part.table();
        this.settleTime = settleTime;
        this.contenderSpecs = contenderSpecs;
        this.stands = stands;
        this.letPass = letPass;
        this.progress = progress;
    }

    /**
     * Does all runs of a part, and reports on each.
     *
     * @param letPass lets time pass in which the clusters only stand
     */
    static Section measure(
            Benchmark part,
            Duration settleTime,
            List<ContenderSpec> contenderSpecs,
            Function<ContenderSpec, RunningContender> stands,
            Consumer<Duration> letPass,
            PrintStream progress) {
        return new BenchRunner(part, settleTime, contenderSpecs, stands, letPass, progress).measure();
    }

    /** Runs in one turn of a part. */
    static int runsPerTurn(Benchmark part) {
        return part.isFirstFault() ? 1 : Math.min(part.runs(), RUNS_PER_TURN);
    }

    private Section measure() {
        int runs = runsPerTurn(part);
        for (int first = 1; first <= part.runs(); first += runs) {
            turn(first, Math.min(part.runs(), first + runs - 1));
        }
        return new Section(part, settleTime, table, List.copyOf(failures));
    }

    /** Does one turn of all contenders. They start together, and are measured one by one. */
    private void turn(int first, int last) {
        Map<ContenderSpec, RunningContender> started = new LinkedHashMap<>();
        for (ContenderSpec contenderSpec : contenderSpecs) {
            try {
                started.put(contenderSpec, stands.apply(contenderSpec));
            } catch (RuntimeException e) {
                failed(contenderSpec, first, e);
            }
        }
        if (part.isFirstFault()) {
            letPass.accept(settleTime);
        }
        started.forEach((contenderSpec, stand) -> measure(contenderSpec, stand, first, last));
    }

    /** A failure ends the runs of this turn, and the next turn begins afresh. */
    private void measure(ContenderSpec contenderSpec, RunningContender contender, int first, int last) {
        int number = first;
        try (RunningContender stand = contender) {
            for (; number <= last; number++) {
                List<Samples> figures = stand.run(number);
                figures.forEach(table::add);
                say(contenderSpec, number, figures);
            }
        } catch (RuntimeException e) {
            failed(contenderSpec, number, e);
        }
    }

    /** The section tells of a failure, too. */
    private void failed(ContenderSpec contenderSpec, int number, RuntimeException e) {
        String message = String.valueOf(e.getMessage());
        failures.add(contenderSpec.name()
                + ", run "
                + number
                + ": "
                + message.lines().findFirst().orElse(""));
        progress.println("FAILED " + place(contenderSpec, number) + ": " + message);
        e.printStackTrace(progress);
    }

    private void say(ContenderSpec contenderSpec, int number, List<Samples> figures) {
        progress.println(place(contenderSpec, number)
                + ": "
                + String.join("; ", figures.stream().map(Samples::toString).toList()));
    }

    private String place(ContenderSpec contenderSpec, int number) {
        return part.name() + " " + number + "/" + part.runs() + " " + contenderSpec.name();
    }
}
