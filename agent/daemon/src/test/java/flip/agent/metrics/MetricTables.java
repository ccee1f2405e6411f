package flip.agent.metrics;

import flip.agent.reference.Markdown;
import java.util.List;
import java.util.stream.Stream;

/** The tables of docs/reference/metrics.md. */
public final class MetricTables {
    private MetricTables() {}

    public static String ofCluster() {
        return table(Metric.Scope.CLUSTER);
    }

    public static String ofServer() {
        return table(Metric.Scope.SERVER);
    }

    private static String table(Metric.Scope scope) {
        return Markdown.table(
                List.of("Metric", "Type", "Labels", "Meaning"),
                Stream.of(Metric.values()).filter(it -> it.scope() == scope).map(MetricTables::row));
    }

    private static List<String> row(Metric metric) {
        return List.of(
                Markdown.code(metric.family() + (metric.type() == Metric.Type.COUNTER ? "_total" : "")),
                Families.label(metric.type()),
                Markdown.codes(metric.labels()),
                Markdown.text(metric.help()));
    }
}
