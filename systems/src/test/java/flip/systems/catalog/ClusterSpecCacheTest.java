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
    private final ClusterSpecCache catalogCache = new ClusterSpecCache(this::read, documented());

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
        assertThat(catalogCache.read("configuration 4")).isSameAs(catalogCache.read("configuration 4"));
        assertThat(read).containsExactly("configuration 4");
        assertThat(catalogCache.read("configuration 0")).isEqualTo(documented());
        assertThat(read).hasSize(1);
    }

    @Test
    void theCatalogInForceIsFoundByVersionAndDigest() {
        ClusterSpec four = catalogCache.read("configuration 4");

        assertThat(catalogCache.inForce(view(1, four))).contains(four);
        assertThat(catalogCache.inForce(view(1, clusterSpec(5, List.of(server("flip"))))))
                .isEmpty();
    }

    @Test
    void theLeastRecentlyUsedCatalogIsForgotten() {
        for (int version = 1; version <= ClusterSpecCache.MAX_ENTRIES; version++) {
            catalogCache.read("configuration " + version);
        }

        assertThat(catalogCache.inForce(view(1, documented()))).isEmpty();
        catalogCache.read("configuration 1");
        assertThat(read).hasSize(ClusterSpecCache.MAX_ENTRIES);
    }
}
