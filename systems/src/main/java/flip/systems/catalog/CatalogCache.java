package flip.systems.catalog;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.View;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Catalogs of the configurations that were read last. */
public final class CatalogCache implements CatalogReader {
    /**
     * Most catalogs in the cache, more than can be in force or proposed at a time. A forgotten one
     * is read again.
     */
    static final int MAX_ENTRIES = 8;

    private final CatalogReader reader;

    /** Most recently used first. */
    private final Deque<Catalog> catalogs = new ArrayDeque<>();

    public CatalogCache(CatalogReader reader, Catalog file) {
        this.reader = reader;
        catalogs.add(file);
    }

    @Override
    public Catalog read(String text) {
        return used(
                catalogs.stream()
                        .filter(catalog -> catalog.configuration().text().equals(text))
                        .findFirst()
                        .orElseGet(() -> reader.read(text)));
    }

    /** Catalogs in the cache. */
    public ImmutableList<Catalog> all() {
        return ImmutableList.copyOf(catalogs);
    }

    /** Catalog of the configuration that the view puts in force, if it is in the cache. */
    public Optional<Catalog> inForce(View view) {
        return catalogs.stream().filter(catalog -> isOf(view, catalog)).findFirst().map(this::used);
    }

    /** Returns whether the view puts the configuration of this catalog in force. */
    public static boolean isOf(View view, Catalog catalog) {
        ClusterConfig configuration = catalog.configuration();
        return configuration.configVersion().equals(view.configVersion());
    }

    private Catalog used(Catalog catalog) {
        catalogs.removeIf(known -> known.configuration().equals(catalog.configuration()));
        catalogs.addFirst(catalog);
        if (catalogs.size() > MAX_ENTRIES) {
            catalogs.removeLast();
        }
        return catalog;
    }
}
