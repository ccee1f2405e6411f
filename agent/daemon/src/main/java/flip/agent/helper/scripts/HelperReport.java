package flip.agent.helper.scripts;

import flip.systems.scripts.ItemReport;
import java.util.Optional;

/** A line from the script helper to its agent. */
sealed interface HelperReport {
    /** The helper takes all requests. It also answers each {@link HelperRequest.Ping} with this. */
    record Ready() implements HelperReport {}

    /** A report about one item. */
    record OfItem(ItemReport report) implements HelperReport {}

    default String line() {
        return switch (this) {
            case Ready _ -> "ready";
            case OfItem(ItemReport.Launched(var item)) -> Words.line("launched", item);
            case OfItem(ItemReport.Said(var item, var script, var text)) -> Words.line("said", item, script, text);
            case OfItem(ItemReport.Ended(var item, var outcome)) -> Words.line("ended", item, outcome);
            case OfItem(ItemReport.Stopping(var item)) -> Words.line("stopping", item);
            case OfItem(ItemReport.Stopped(var item, var took)) -> Words.line("stopped", item, took);
            case OfItem(ItemReport.Dropped(var item)) -> Words.line("dropped", item);
        };
    }

    /** Reads a line. The result is empty if it is no report, because an option of Java may print anything. */
    static Optional<HelperReport> of(String line) {
        Words words = new Words(line);
        try {
            return Optional.of(
                    switch (words.text()) {
                        case "ready" -> new Ready();
                        case "launched" -> new OfItem(new ItemReport.Launched(words.number()));
                        case "said" -> new OfItem(new ItemReport.Said(words.number(), words.text(), words.text()));
                        case "ended" -> new OfItem(new ItemReport.Ended(words.number(), words.outcome()));
                        case "stopping" -> new OfItem(new ItemReport.Stopping(words.number()));
                        case "stopped" -> new OfItem(new ItemReport.Stopped(words.number(), words.duration()));
                        case "dropped" -> new OfItem(new ItemReport.Dropped(words.number()));
                        default -> throw new IllegalArgumentException(line);
                    });
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
