package flip.agent.helper.scripts;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Splitter;
import flip.agent.os.PercentEncoding;
import flip.agent.script.ScriptRun;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.RunAs;
import flip.systems.event.RunOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads and writes a line of the script helper, which consists of percent-encoded words. */
final class Words {
    private final Iterator<String> rest;

    /** Begins to read a line. A method that finds something else than it expects throws IllegalArgumentException. */
    Words(String line) {
        rest = Splitter.on(' ').split(line).iterator();
    }

    /** Returns the line of these values, each of which the method of its type reads again. */
    static String line(Object... values) {
        return Stream.of(values).flatMap(Words::of).collect(joining(" "));
    }

    private static Stream<String> of(Object value) {
        return switch (value) {
            case Duration duration -> of(duration.toNanos());
            case DatumName name -> all(name.system(), name.datum());
            case Collection<?> list -> Stream.concat(of(list.size()), all(list.toArray()));
            case Map.Entry<?, ?> entry -> all(entry.getKey(), entry.getValue());
            case RunOutcome outcome -> all(kind(outcome), outcome.took(), outcome.reason());
            case ScriptRun run ->
                all(
                        run.id(),
                        run.script(),
                        run.arguments(),
                        run.environment().entrySet(),
                        run.workingDirectory(),
                        run.timeLimit(),
                        run.releases(),
                        run.user().map(RunAs::toString).orElse(""));
            default -> Stream.of(PercentEncoding.encode(value.toString()));
        };
    }

    private static Stream<String> all(Object... values) {
        return Stream.of(values).flatMap(Words::of);
    }

    private static String kind(RunOutcome outcome) {
        return switch (outcome) {
            case RunOutcome.Succeeded _ -> "succeeded";
            case RunOutcome.Failed _ -> "failed";
            case RunOutcome.Unleased _ -> "unleased";
            case RunOutcome.NotStarted _ -> "not_started";
            case RunOutcome.Cancelled _ -> "cancelled";
        };
    }

    /** Returns the next word. Empty words at the end of a line may have been stripped, so there is always one. */
    String text() {
        return rest.hasNext() ? PercentEncoding.decode(rest.next()) : "";
    }

    long number() {
        return Long.parseLong(text());
    }

    boolean flag() {
        return Boolean.parseBoolean(text());
    }

    Duration duration() {
        return Duration.ofNanos(number());
    }

    DatumName name() {
        return new DatumName(text(), text());
    }

    List<String> texts() {
        List<String> texts = new ArrayList<>();
        for (long left = number(); left > 0; left--) {
            texts.add(text());
        }
        return texts;
    }

    private Map<String, String> variables() {
        Map<String, String> variables = new HashMap<>();
        for (long left = number(); left > 0; left--) {
            variables.put(text(), text());
        }
        return variables;
    }

    RunOutcome outcome() {
        String kind = text();
        Duration took = duration();
        String reason = text();
        return switch (kind) {
            case "succeeded" -> new RunOutcome.Succeeded(took);
            case "failed" -> new RunOutcome.Failed(took, reason);
            case "unleased" -> new RunOutcome.Unleased(took, reason);
            case "not_started" -> new RunOutcome.NotStarted(reason);
            case "cancelled" -> new RunOutcome.Cancelled(took);
            default -> throw new IllegalArgumentException("there is no outcome " + kind);
        };
    }

    /** Reads a run, which does not have its lease yet. */
    ScriptRun run() {
        return new ScriptRun(
                number(),
                text(),
                texts(),
                variables(),
                Path.of(text()),
                duration(),
                flag(),
                ScriptRun.NO_LEASE,
                RunAs.parse(text()));
    }
}
