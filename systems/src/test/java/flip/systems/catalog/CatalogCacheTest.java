package flip.systems.catalog;

import static flip.systems.Given.catalog;
import static flip.systems.Given.documented;
import static flip.systems.Given.server;
import static flip.systems.Given.view;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CatalogCacheTest {
    private final List<String> read = new ArrayList<>();
    private final CatalogCache catalogCache = new CatalogCache(this::read, documented());

    private Catalog read(String text) {
        read.add(text);
        String prefix = "configuration ";
        if (!text.startsWith(prefix)) {
            throw new IllegalArgumentException("not a configuration: " + text);
        }
        return catalog(Long.parseLong(text.substring(prefix.length())), List.of(server("flip")));
    }

    @Test
    void aTextIsReadOnce() {
        assertThat(catalogCache.read("configuration 4"))
                .isSameAs(catalogCache.read("configuration 4"));
        assertThat(read).containsExactly("configuration 4");
        assertThat(catalogCache.read("configuration 0")).isEqualTo(documented());
        assertThat(read).hasSize(1);
    }

    @Test
    void theCatalogInForceIsFoundByVersionAndDigest() {
        Catalog four = catalogCache.read("configuration 4");

        assertThat(catalogCache.inForce(view(1, four))).contains(four);
        assertThat(catalogCache.inForce(view(1, catalog(5, List.of(server("flip")))))).isEmpty();
    }

    @Test
    void theLeastRecentlyUsedCatalogIsForgotten() {
        for (int version = 1; version <= CatalogCache.MAX_ENTRIES; version++) {
            catalogCache.read("configuration " + version);
        }

        assertThat(catalogCache.inForce(view(1, documented()))).isEmpty();
        catalogCache.read("configuration 1");
        assertThat(read).hasSize(CatalogCache.MAX_ENTRIES);
    }
}
