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
 * Measures one part. All contenders take turns, so that other load of the machine affects them
 * alike. While one of them is measured, nothing happens to the others.
 */
final class Turns {
    /**
     * Runs in one turn: enough to be worth a start of the contender, and few enough for short
     * turns.
     */
    private static final int RUNS_PER_TURN = 5;

    /** Time for which a cluster stands before its first fault. */
    static final Duration SETTLE_TIME = Duration.ofMinutes(1);

    private final Part part;
    private final List<Entrant> entrants;
    private final Function<Entrant, Stand> stands;
    private final Consumer<Duration> letPass;
    private final PrintStream progress;
    private final FiguresTable table = new FiguresTable();
    private final List<String> failures = new ArrayList<>();

    private Turns(
            Part part,
            List<Entrant> entrants,
            Function<Entrant, Stand> stands,
            Consumer<Duration> letPass,
            PrintStream progress) {
        this.part = part;
        this.entrants = entrants;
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
            Part part,
            List<Entrant> entrants,
            Function<Entrant, Stand> stands,
            Consumer<Duration> letPass,
            PrintStream progress) {
        return new Turns(part, entrants, stands, letPass, progress).measure();
    }

    /** Runs in one turn of a part. */
    static int runsPerTurn(Part part) {
        return part.isFirstFault() ? 1 : Math.min(part.runs(), RUNS_PER_TURN);
    }

    private Section measure() {
        int runs = runsPerTurn(part);
        for (int first = 1; first <= part.runs(); first += runs) {
            turn(first, Math.min(part.runs(), first + runs - 1));
        }
        return new Section(part, table, List.copyOf(failures));
    }

    /** Does one turn of all contenders. They start together, and are measured one by one. */
    private void turn(int first, int last) {
        Map<Entrant, Stand> started = new LinkedHashMap<>();
        for (Entrant entrant : entrants) {
            try {
                started.put(entrant, stands.apply(entrant));
            } catch (RuntimeException e) {
                failed(entrant, first, e);
            }
        }
        if (part.isFirstFault()) {
            letPass.accept(SETTLE_TIME);
        }
        started.forEach((entrant, stand) -> measure(entrant, stand, first, last));
    }

    /** A failure ends the runs of this turn, and the next turn begins afresh. */
    private void measure(Entrant entrant, Stand contender, int first, int last) {
        int number = first;
        try (Stand stand = contender) {
            for (; number <= last; number++) {
                List<Figures> figures = stand.run(number);
                figures.forEach(table::add);
                say(entrant, number, figures);
            }
        } catch (RuntimeException e) {
            failed(entrant, number, e);
        }
    }

    /** The section tells of a failure, too. */
    private void failed(Entrant entrant, int number, RuntimeException e) {
        String message = String.valueOf(e.getMessage());
        failures.add(
                entrant.name() + ", run " + number + ": " + message.lines().findFirst().orElse(""));
        progress.println("FAILED " + place(entrant, number) + ": " + message);
        e.printStackTrace(progress);
    }

    private void say(Entrant entrant, int number, List<Figures> figures) {
        progress.println(
                place(entrant, number)
                        + ": "
                        + String.join("; ", figures.stream().map(Figures::toString).toList()));
    }

    private String place(Entrant entrant, int number) {
        return part.name() + " " + number + "/" + part.runs() + " " + entrant.name();
    }
}
