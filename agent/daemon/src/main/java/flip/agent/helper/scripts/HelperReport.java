package flip.agent.helper.scripts;

import flip.systems.event.RunOutcome;
import java.time.Duration;
import java.util.Optional;

/** A line from the script helper to its agent. Items go by the numbers that {@link HelperRequest} explains. */
sealed interface HelperReport {
    /** The helper takes all requests. It also answers each {@link HelperRequest.Ping} with this. */
    record Ready() implements HelperReport {}

    /** A report about one item. */
    sealed interface OfItem extends HelperReport {
        long item();
    }

    /** The script that the agent has asked for has started. */
    record Launched(long item) implements OfItem {}

    /** A script of the item has printed a line. */
    record Said(long item, String script, String text) implements OfItem {}

    /** The run that the agent has asked for has ended. */
    record Ended(long item, RunOutcome outcome) implements OfItem {}

    /** The lease has ended, so the helper starts {@code down} without a request. */
    record Stopping(long item) implements OfItem {}

    /** Such a {@code down} has succeeded before the agent has asked for one. */
    record Stopped(long item, Duration took) implements OfItem {}

    /** The helper has forgotten the item, and runs none of its scripts. */
    record Dropped(long item) implements OfItem {}

    default String line() {
        return switch (this) {
            case Ready _ -> "ready";
            case Launched(var item) -> Words.line("launched", item);
            case Said(var item, var script, var text) -> Words.line("said", item, script, text);
            case Ended(var item, var outcome) -> Words.line("ended", item, outcome);
            case Stopping(var item) -> Words.line("stopping", item);
            case Stopped(var item, var took) -> Words.line("stopped", item, took);
            case Dropped(var item) -> Words.line("dropped", item);
        };
    }

    /** Reads a line. The result is empty if it is no report, because an option of Java may print anything. */
    static Optional<HelperReport> of(String line) {
        Words words = new Words(line);
        try {
            return Optional.of(
                    switch (words.text()) {
                        case "ready" -> new Ready();
                        case "launched" -> new Launched(words.number());
                        case "said" -> new Said(words.number(), words.text(), words.text());
                        case "ended" -> new Ended(words.number(), words.outcome());
                        case "stopping" -> new Stopping(words.number());
                        case "stopped" -> new Stopped(words.number(), words.duration());
                        case "dropped" -> new Dropped(words.number());
                        default -> throw new IllegalArgumentException(line);
                    });
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
