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
import java.util.ArrayList;
import java.util.List;

/** Collects the metric families of one scrape. Each name gets the prefix {@code flip_}. */
final class Families {
    private static final String PREFIX = "flip_";

    /** One family. */
    @FunctionalInterface
    interface Family<T> {
        /** Adds a series. The labels are pairs of a name and a value. */
        void add(T value, String... labels);
    }

    private final List<MetricSnapshot.Builder<?>> builders = new ArrayList<>();

    Family<Number> gauge(String name, String help) {
        GaugeSnapshot.Builder family = GaugeSnapshot.builder().name(PREFIX + name).help(help);
        builders.add(family);
        return (value, labels) ->
                family.dataPoint(
                        GaugeDataPointSnapshot.builder()
                                .value(value.doubleValue())
                                .labels(Labels.of(labels))
                                .build());
    }

    /** A gauge that is 1 or 0. */
    Family<Boolean> flag(String name, String help) {
        Family<Number> gauge = gauge(name, help);
        return (value, labels) -> gauge.add(value ? 1 : 0, labels);
    }

    /** The name gets the suffix {@code _total}. */
    Family<Number> counter(String name, String help) {
        CounterSnapshot.Builder family = CounterSnapshot.builder().name(PREFIX + name).help(help);
        builders.add(family);
        return (value, labels) ->
                family.dataPoint(
                        CounterDataPointSnapshot.builder()
                                .value(value.doubleValue())
                                .labels(Labels.of(labels))
                                .build());
    }

    Family<Latency> histogram(String name, String help) {
        HistogramSnapshot.Builder family =
                HistogramSnapshot.builder().name(PREFIX + name).help(help);
        builders.add(family);
        return (latency, labels) ->
                family.dataPoint(
                        HistogramDataPointSnapshot.builder()
                                .classicHistogramBuckets(
                                        ClassicHistogramBuckets.of(
                                                Latency.BOUNDS, latency.counts()))
                                .sum(latency.sumSeconds())
                                .labels(Labels.of(labels))
                                .build());
    }

    MetricSnapshots build() {
        return new MetricSnapshots(
                builders.stream().<MetricSnapshot>map(MetricSnapshot.Builder::build).toList());
    }

    /** Spells a constant as the API does. */
    static String label(Enum<?> value) {
        return Ascii.toLowerCase(value.name());
    }
}
