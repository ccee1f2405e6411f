package flip.systems.catalog;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.documented;
import static flip.systems.Given.server;
import static flip.systems.Given.view;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterSpecCacheTest {
    private final List<String> read = new ArrayList<>();
    private final ClusterSpecCache specCache = new ClusterSpecCache(this::read, documented());

    private ClusterSpec read(String text) {
        read.add(text);
        String prefix = "configuration ";
        if (!text.startsWith(prefix)) {
            throw new IllegalArgumentException("not a configuration: " + text);
        }
        return clusterSpec(Long.parseLong(text.substring(prefix.length())), List.of(server("flip")));
    }

    @Test
    void aTextIsReadOnce() {
        assertThat(specCache.read("configuration 4")).isSameAs(specCache.read("configuration 4"));
        assertThat(read).containsExactly("configuration 4");
        assertThat(specCache.read("configuration 0")).isEqualTo(documented());
        assertThat(read).hasSize(1);
    }

    @Test
    void theCatalogInForceIsFoundByVersionAndDigest() {
        ClusterSpec four = specCache.read("configuration 4");

        assertThat(specCache.inForce(view(1, four))).contains(four);
        assertThat(specCache.inForce(view(1, clusterSpec(5, List.of(server("flip"))))))
                .isEmpty();
    }

    @Test
    void theLeastRecentlyUsedCatalogIsForgotten() {
        for (int version = 1; version <= ClusterSpecCache.MAX_ENTRIES; version++) {
            specCache.read("configuration " + version);
        }

        assertThat(specCache.inForce(view(1, documented()))).isEmpty();
        specCache.read("configuration 1");
        assertThat(read).hasSize(ClusterSpecCache.MAX_ENTRIES);
    }
}
