package flip.lab.faults.twin;

import static flip.lab.faults.twin.Layout.FIRST_ADDRESS;
import static flip.lab.faults.twin.Layout.NOPREEMPT;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** Steps and observations for tests, in a short notation. Times are in seconds. */
final class Steps {
    private Steps() {}

    /** Reads faults such as {@code PAUSE lb1 0 2 + CRASH lb2 1 0}. Each has its kind, server, start and size. */
    static Step step(Layout layout, ThirdVote thirdVote, String faults) {
        return new Step(
                layout,
                thirdVote,
                Stream.of(faults.split(" \\+ ", -1))
                        .map(fault -> fault.split(" ", -1))
                        .map(words ->
                                new Fault(Fault.Kind.valueOf(words[0]), words[1], seconds(words[2]), seconds(words[3])))
                        .toList());
    }

    /**
     * Returns an outcome with one address, whose faults were repaired after 30 s. {@code won=lb1} names the winner at
     * the store.
     */
    static Outcome outcome(ThirdVote thirdVote, String faults, String keepalived, String flip) {
        return new Outcome(
                step(NOPREEMPT, thirdVote, faults),
                seconds("30"),
                values(flip, "won").findFirst(),
                observation(keepalived),
                observation(flip));
    }

    /** Reads facts such as {@code none=1-12 two=3-4 moved lost=2 FAULT.lb1=2 critical=5 off.lb1=0-9}. */
    private static Observation observation(String facts) {
        return new Observation(
                Map.of(FIRST_ADDRESS, spans(facts, "none")),
                Map.of(FIRST_ADDRESS, spans(facts, "two")),
                facts.contains("moved"),
                values(facts, "lost").map(Steps::seconds).toList(),
                Layout.SERVERS.stream()
                        .flatMap(server -> values(facts, "FAULT." + server)
                                .map(at -> new Observation.Script(seconds(at), server, "web1", "FAULT")))
                        .toList(),
                Maps.toMap(
                        Layout.SERVERS, it -> ImmutableRangeSet.of(span("0-60")).difference(spans(facts, "off." + it))),
                values(facts, "critical").map(Steps::seconds).toList(),
                Map.of(),
                Map.of());
    }

    private static Stream<String> values(String facts, String key) {
        return Stream.of(facts.split(" ", -1))
                .filter(it -> it.startsWith(key + "="))
                .map(it -> it.substring(key.length() + 1));
    }

    private static ImmutableRangeSet<Duration> spans(String facts, String key) {
        return ImmutableRangeSet.unionOf(values(facts, key).map(Steps::span).toList());
    }

    private static Range<Duration> span(String text) {
        String[] ends = text.split("-", -1);
        return Range.closedOpen(seconds(ends[0]), seconds(ends[1]));
    }

    private static Duration seconds(String text) {
        return Duration.parse("PT" + text + "S");
    }
}
