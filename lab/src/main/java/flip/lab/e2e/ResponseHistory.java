package flip.lab.e2e;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Record of which servers answered for which address, and when. Each server was asked directly, even those that no
 * client would find. A server answered at some moment between question and answer. So spans contain only what is
 * certain, and are up to two periods too short.
 */
public final class ResponseHistory {
    /** A time in which a server answered, without a noticeable gap. */
    private record Span(long from, long to) {}

    /** One end of a span: how many servers more answer from then on. */
    private record End(long at, int change) {}

    private final Duration gap;
    private final Map<String, Map<String, List<Span>>> spans = new TreeMap<>();

    /** Creates an empty record. Answers with smaller gaps than that belong to one span. */
    public ResponseHistory(Duration gap) {
        this.gap = gap;
    }

    /** A server that was asked answered; answers of one server come in the order of their time. */
    public synchronized void answered(String address, String host, long askedAt, long at) {
        List<Span> of = spans.computeIfAbsent(address, each -> new TreeMap<>())
                .computeIfAbsent(host, each -> new ArrayList<>());
        if (!of.isEmpty() && askedAt - of.get(of.size() - 1).to() <= gap.toNanos()) {
            Span last = of.remove(of.size() - 1);
            of.add(new Span(last.from(), Math.max(last.to(), askedAt)));
        } else {
            of.add(new Span(at, at));
        }
    }

    /** How long in all more than one server answered under the address between two moments. */
    public Duration onSeveral(String address, long from, long to) {
        return Duration.ofNanos(overlaps(address, from, to).asRanges().stream()
                .mapToLong(it -> it.upperEndpoint() - it.lowerEndpoint())
                .sum());
    }

    /** The times between two moments in which more than one server answered under the address. */
    public synchronized RangeSet<Long> overlaps(String address, long from, long to) {
        List<End> ends = new ArrayList<>();
        for (List<Span> each : spans.getOrDefault(address, Map.of()).values()) {
            for (Span span : each) {
                long begin = Math.max(span.from(), from);
                long end = Math.min(span.to(), to);
                if (begin < end) {
                    ends.add(new End(begin, 1));
                    ends.add(new End(end, -1));
                }
            }
        }
        ends.sort(Comparator.comparingLong(End::at));
        RangeSet<Long> overlaps = TreeRangeSet.create();
        long last = from;
        int answering = 0;
        for (End end : ends) {
            if (answering > 1) {
                overlaps.add(Range.closedOpen(last, end.at()));
            }
            answering += end.change();
            last = end.at();
        }
        return overlaps;
    }
}
