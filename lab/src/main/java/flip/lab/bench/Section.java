package flip.lab.bench;

import java.time.Duration;
import java.time.LocalDate;
import java.util.List;

/** Results of one part, as a section of the page. */
record Section(Benchmark part, Duration settleTime, SamplesTable table, List<String> failures) {
    boolean isEmpty() {
        return table.isEmpty();
    }

    /** Text of the section, without its heading. */
    String markdown(LocalDate day, int processors) {
        StringBuilder text = new StringBuilder()
                .append(part.about())
                .append("\n\n")
                .append(runs())
                .append(" Measured ")
                .append(day)
                .append(" on ")
                .append(processors)
                .append(processors == 1 ? " core.\n\n" : " cores.\n\n")
                .append(table.markdown());
        if (!failures.isEmpty()) {
            text.append("\nNot measured, because they failed:\n\n");
            failures.forEach(each -> text.append("- ").append(each).append('\n'));
        }
        return text.toString();
    }

    private String runs() {
        if (part.runs() == 1) {
            return "One run of each contender, one after the other.";
        }
        if (part.isFirstFault()) {
            return "%d runs of each contender, by turns. Each is the first fault of a cluster that has stood for %d s."
                    .formatted(part.runs(), settleTime.toSeconds());
        }
        return "%d runs of each contender, in turns of %d. All start anew for each turn."
                .formatted(part.runs(), BenchRunner.runsPerTurn(part));
    }
}
