package flip.lab.faults;

import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The page docs/internals/faults.md: one row for each cut, kill and standstill, with the settings of {@code flip init}.
 */
final class Summary {
    static final Setup SETUP = Setup.STOP_DRIVER;

    private static final List<Metric> COLUMNS = List.of(Metric.ANSWERING, Metric.OUTAGE, Metric.REPLACED, Metric.MOVES);

    private static final String INTRODUCTION = """
            # The fault matrix

            `bin/faults --summary` does each of these faults to a real cluster, and writes this page.
            Real agents hold real addresses in network namespaces. They have the settings of `flip init`, but `mature` is 0.
            A fault happens to the owner of an address, unless its row says otherwise.

            | Column | Meaning |
            | --- | --- |
            | on two, answering | How long two servers answered for one address. It must be 0. Each server is asked directly, every 5 ms, past cuts and ARP |
            | no answer | How long a client had no answer, until all was calm again. That includes the way back. Silences below 30 ms do not count |
            | replaced after | Time from the fault until another server answered. Empty if none had to |
            | moves | How often an address went to another server. The way back is a move, too |

            Each fault ran once, or once for each link. Two numbers are the median and the worst.
            One run is no proof: the simulator and the model look for the [rare cases](evidence.md).
            Without `--summary`, the command also measures lost packets, disks, clocks, floods, scripts, `freeze` and keepalived.

            Measured %s on %d cores, with the timings %s.

            """;

    private final List<String> rows = new ArrayList<>();

    /** Returns whether the page has that cell. Links are cut only among three servers. */
    static boolean includes(FaultScenario scenario) {
        Scale scale = Scale.SUMMARY;
        boolean cutsEachOfManyLinks =
                scenario.variants() > 1 && !scenario.size().equals(Size.DOCUMENTED);
        return !cutsEachOfManyLinks
                && Stream.of(
                                CrashScenarios.first(scale),
                                CrashScenarios.more(scale),
                                PauseScenarios.all(scale),
                                PartitionScenarios.first(scale),
                                PartitionScenarios.more(scale))
                        .flatMap(List::stream)
                        .anyMatch(it -> it.name().equals(scenario.name()));
    }

    void add(FaultScenario scenario, ScenarioSection section) {
        List<String> cells = new ArrayList<>(List.of(scenario.name()));
        COLUMNS.forEach(it -> cells.add(section.words(SETUP, it)));
        cells.add(scenario.about().replace('\n', ' '));
        rows.add(row(cells));
    }

    /** Returns the page. The violations are those of all cells. */
    String markdown(LocalDate day, int processors, List<String> violations) {
        List<String> headings = new ArrayList<>(List.of("fault"));
        COLUMNS.forEach(it -> headings.add(it.words() + (it.unit().isEmpty() ? "" : ", " + it.unit())));
        headings.add("what happens");
        StringBuilder text = new StringBuilder(INTRODUCTION.formatted(day, processors, Scale.SUMMARY.timings()));
        text.append(row(headings))
                .append("| --- |")
                .append(" --: |".repeat(COLUMNS.size()))
                .append(" --- |\n");
        rows.forEach(text::append);
        text.append(violations.isEmpty() ? "\nNo limit was missed.\n" : "\nThese limits were missed:\n\n");
        violations.forEach(it -> text.append("- ").append(it).append('\n'));
        return text.toString();
    }

    private static String row(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
