package flip.agent.metrics;

import com.google.common.base.Suppliers;
import flip.agent.api.MetricsResponse;
import flip.agent.api.StatusReport;
import flip.agent.os.Latency;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Answers scrapes. It loads the Prometheus client and JMX, so make it at the first scrape. Thread-safe. */
public final class MetricsExporter {
    /** Scrapes within this time share one answer, so that their cost does not grow with their rate. */
    public static final Duration CACHE_TIME = Duration.ofMillis(250);

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final Format text;
    private final Format openMetrics;

    private record Format(ExpositionFormatWriter writer, Supplier<byte[]> body) {}

    public MetricsExporter(
            Supplier<StatusReport> status, MoveCounter moves, LongSupplier wrongTokens, Duration cacheTime) {
        MultiCollector flip = () -> collect(status.get(), moves, wrongTokens.getAsLong());
        registry.register(flip);
        // Not the metrics of threads: their search for deadlocks pauses the node's thread.
        JvmMemoryMetrics.builder().register(registry);
        JvmGarbageCollectorMetrics.builder().register(registry);
        JvmRuntimeInfoMetric.builder().register(registry);
        ProcessMetrics.builder().register(registry);
        text = cached(PrometheusTextFormatWriter.create(), cacheTime);
        openMetrics = cached(OpenMetricsTextFormatWriter.create(), cacheTime);
    }

    /** Answers in OpenMetrics if the header {@code Accept} names it, or else in the text format. */
    public MetricsResponse scrape(String accept) {
        Format format = openMetrics.writer().accepts(accept) ? openMetrics : text;
        return new MetricsResponse(
                format.writer().getContentType(),
                ByteBuffer.wrap(format.body().get()).asReadOnlyBuffer());
    }

    private Format cached(ExpositionFormatWriter writer, Duration cacheTime) {
        return new Format(writer, Suppliers.memoizeWithExpiration(() -> encode(writer), cacheTime));
    }

    private byte[] encode(ExpositionFormatWriter writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writer.write(bytes, registry.scrape());
        } catch (IOException e) {
            throw new UncheckedIOException("in memory", e);
        }
        return bytes.toByteArray();
    }

    private static MetricSnapshots collect(StatusReport status, MoveCounter moves, long wrongTokens) {
        Families out = new Families();
        new StatusMetrics(status, out).collect();
        moves.collect(status.systems().keySet(), out);
        out.add(Metric.HTTP_WRONG_TOKENS, wrongTokens);
        out.add(Metric.SCRIPT_DURATION_SECONDS, Latency.ALIVE, "alive");
        out.add(Metric.SCRIPT_DURATION_SECONDS, Latency.DOWN, "down");
        out.add(Metric.SCRIPT_DURATION_SECONDS, Latency.HOOK, "hook");
        out.add(Metric.CHECK_DURATION_SECONDS, Latency.CHECK);
        out.add(Metric.FSYNC_DURATION_SECONDS, Latency.FSYNC);
        out.add(Metric.LOOP_LAG_SECONDS, Latency.LOOP_LAG);
        return out.build();
    }
}
