package flip.agent.helper.scripts;

import static com.google.common.collect.ImmutableList.toImmutableList;
import static com.google.common.collect.ImmutableSet.toImmutableSet;

import flip.agent.config.value.ScriptsDirs;
import flip.agent.script.ScriptRun;
import flip.systems.scripts.ItemOrder;
import java.nio.file.Path;
import java.time.Duration;

/** A line from the agent to its script helper. */
sealed interface HelperRequest {
    /**
     * The first request, which {@link HelperReport.Ready} answers.
     *
     * @param markPrefix the beginning of the marks of all runs, by which the agent finds them if the helper dies
     */
    record Setup(String markPrefix, Path dataDir, ScriptsDirs dirs) implements HelperRequest {}

    /** Sets the end of the lease, and the time that an {@code alive} gets to end by itself after that. */
    record Renew(SharedLease lease, Duration grace) implements HelperRequest {}

    /** An order about one item. */
    record OfItem(ItemOrder<ScriptRun> order) implements HelperRequest {}

    /** Asks for a sign of life. */
    record Ping() implements HelperRequest {}

    default String line() {
        return switch (this) {
            case Setup(var prefix, var dataDir, var dirs) ->
                Words.line("setup", prefix, dataDir, dirs.folders(), dirs.owners());
            case Renew(var lease, var grace) -> Words.line("renew", lease.untilNanos(), lease.untilMillis(), grace);
            case OfItem(ItemOrder.Hold<ScriptRun>(var name, var isStarted, var marks, var down)) ->
                Words.line("hold", name, isStarted, marks, down);
            case OfItem(ItemOrder.Start<ScriptRun>(var item, var run)) -> Words.line("start", item, run);
            case OfItem(ItemOrder.Cancel<ScriptRun>(var item, var grace)) -> Words.line("cancel", item, grace);
            case OfItem(ItemOrder.Drop<ScriptRun>(var item)) -> Words.line("drop", item);
            case Ping _ -> "ping";
        };
    }

    /** Reads a line, and throws IllegalArgumentException if it is no request. */
    static HelperRequest of(String line) {
        Words words = new Words(line);
        return switch (words.text()) {
            case "setup" ->
                new Setup(
                        words.text(),
                        Path.of(words.text()),
                        new ScriptsDirs(
                                words.texts().stream().map(Path::of).collect(toImmutableList()),
                                words.texts().stream().map(Integer::valueOf).collect(toImmutableSet())));
            case "renew" -> new Renew(new SharedLease(words.number(), words.number()), words.duration());
            case "hold" -> new OfItem(new ItemOrder.Hold<>(words.name(), words.flag(), words.texts(), words.run()));
            case "start" -> new OfItem(new ItemOrder.Start<>(words.number(), words.run()));
            case "cancel" -> new OfItem(new ItemOrder.Cancel<>(words.number(), words.duration()));
            case "drop" -> new OfItem(new ItemOrder.Drop<>(words.number()));
            case "ping" -> new Ping();
            default -> throw new IllegalArgumentException("this is no request: " + line);
        };
    }
}
