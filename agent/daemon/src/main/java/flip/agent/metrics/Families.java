package flip.agent.metrics;

import com.google.common.base.Ascii;
import flip.agent.os.Latency;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Collects the series of one scrape. Label values are in the order of {@link Metric#labels}. */
final class Families {
    private final Map<Metric, GaugeSnapshot.Builder> gauges = new EnumMap<>(Metric.class);
    private final Map<Metric, CounterSnapshot.Builder> counters = new EnumMap<>(Metric.class);
    private final Map<Metric, HistogramSnapshot.Builder> histograms = new EnumMap<>(Metric.class);

    /** Adds a series to a gauge or a counter. */
    void add(Metric metric, Number value, String... labelValues) {
        Labels labels = labels(metric, labelValues);
        switch (metric.type()) {
            case GAUGE ->
                gauges.computeIfAbsent(metric, it -> GaugeSnapshot.builder())
                        .dataPoint(GaugeDataPointSnapshot.builder()
                                .value(value.doubleValue())
                                .labels(labels)
                                .build());
            case COUNTER ->
                counters.computeIfAbsent(metric, it -> CounterSnapshot.builder())
                        .dataPoint(CounterDataPointSnapshot.builder()
                                .value(value.doubleValue())
                                .labels(labels)
                                .build());
            case HISTOGRAM -> throw new AssertionError(metric + " is a histogram");
        }
    }

    /** Adds a series that is 1 or 0. */
    void add(Metric metric, boolean value, String... labelValues) {
        add(metric, value ? 1 : 0, labelValues);
    }

    /** Adds a series to a histogram. */
    void add(Metric metric, Latency latency, String... labelValues) {
        histograms
                .computeIfAbsent(metric, it -> HistogramSnapshot.builder())
                .dataPoint(HistogramDataPointSnapshot.builder()
                        .classicHistogramBuckets(ClassicHistogramBuckets.of(Latency.BOUNDS, latency.counts()))
                        .sum(latency.sumSeconds())
                        .labels(labels(metric, labelValues))
                        .build());
    }

    MetricSnapshots build() {
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        gauges.forEach((metric, family) -> all.metricSnapshot(named(metric, family)));
        counters.forEach((metric, family) -> all.metricSnapshot(named(metric, family)));
        histograms.forEach((metric, family) -> all.metricSnapshot(named(metric, family)));
        return all.build();
    }

    private static MetricSnapshot named(Metric metric, MetricSnapshot.Builder<?> family) {
        return family.name(metric.family()).help(metric.help()).build();
    }

    private static Labels labels(Metric metric, String... values) {
        return Labels.of(metric.labels(), List.of(values));
    }

    /** Spells a constant as the API does. */
    static String label(Enum<?> value) {
        return Ascii.toLowerCase(value.name());
    }
}
