package flip.lab.faults.twin;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import java.time.Duration;

/** A way in which flip did badly in a step, and when. A disruption has single moments. */
record Finding(Kind kind, ImmutableRangeSet<Duration> times) {
    enum Kind {
        OUTAGE("keepalived served with one owner, and flip did not"),
        DISRUPTION("keepalived moved nothing, and flip lost connections or ran FAULT"),
        SILENT_OUTAGE("flip did not serve, and no agent said critical"),
        TWO_OWNERS("flip had two owners");

        private final String sentence;

        Kind(String sentence) {
            this.sentence = sentence;
        }
    }

    @Override
    public String toString() {
        Range<Duration> span = times.span();
        return "from %s to %s %s"
                .formatted(Times.seconds(span.lowerEndpoint()), Times.seconds(span.upperEndpoint()), kind.sentence);
    }
}
