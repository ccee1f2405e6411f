package flip.agent.config.value;

import flip.systems.catalog.ClusterSpec;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** Keeps a cluster from growing beyond {@link ClusterSpec#MAX_DATA}. */
public final class SizeLimit {
    private SizeLimit() {}

    /**
     * Tells why a configuration is too large, in words that follow its name. One that is no larger than the active one
     * is always allowed, so that a cluster beyond the limit can still change and shrink.
     *
     * @param active finds the active configuration, if there is one
     */
    public static Optional<String> whyTooLarge(ClusterSpec next, Supplier<Optional<ClusterSpec>> active) {
        int size = size(next);
        if (size <= ClusterSpec.MAX_DATA
                || size <= active.get().map(SizeLimit::size).orElse(0)) {
            return Optional.empty();
        }
        return Optional.of(String.format(
                Locale.ROOT,
                "has %,d addresses and jobs, but a cluster may have at most %,d: remove some, or divide them among several clusters",
                size,
                ClusterSpec.MAX_DATA));
    }

    private static int size(ClusterSpec cluster) {
        return cluster.systems().values().stream()
                .flatMap(it -> it.groups().stream())
                .mapToInt(it -> it.data().size())
                .sum();
    }
}
