package flip.systems.catalog;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.View;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Cluster specs of the configurations that were read last. */
public final class ClusterSpecCache implements ClusterSpecReader {
    /**
     * Most cluster specs in the cache, more than can be in force or proposed at a time. A forgotten one is read again.
     */
    static final int MAX_ENTRIES = 8;

    private final ClusterSpecReader reader;

    /** Most recently used first. */
    private final Deque<ClusterSpec> clusterSpecs = new ArrayDeque<>();

    public ClusterSpecCache(ClusterSpecReader reader, ClusterSpec file) {
        this.reader = reader;
        clusterSpecs.add(file);
    }

    @Override
    public ClusterSpec read(String text) {
        return used(clusterSpecs.stream()
                .filter(clusterSpec -> clusterSpec.configuration().text().equals(text))
                .findFirst()
                .orElseGet(() -> reader.read(text)));
    }

    /** Cluster specs in the cache. */
    public ImmutableList<ClusterSpec> all() {
        return ImmutableList.copyOf(clusterSpecs);
    }

    /** Cluster spec of the configuration that the view puts in force, if it is in the cache. */
    public Optional<ClusterSpec> inForce(View view) {
        return peek(view).map(this::used);
    }

    /** Returns the same as {@link #inForce}, and leaves the order of the cache alone. */
    public Optional<ClusterSpec> peek(View view) {
        return clusterSpecs.stream()
                .filter(clusterSpec -> isOf(view, clusterSpec))
                .findFirst();
    }

    /** Returns whether the view puts the configuration of this cluster spec in force. */
    public static boolean isOf(View view, ClusterSpec clusterSpec) {
        ClusterConfig configuration = clusterSpec.configuration();
        return configuration.configVersion().equals(view.configVersion());
    }

    private ClusterSpec used(ClusterSpec clusterSpec) {
        clusterSpecs.removeIf(known -> known.configuration().equals(clusterSpec.configuration()));
        clusterSpecs.addFirst(clusterSpec);
        if (clusterSpecs.size() > MAX_ENTRIES) {
            clusterSpecs.removeLast();
        }
        return clusterSpec;
    }
}
