package flip.systems;

import static flip.systems.Given.documented;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.Rules;
import flip.membership.protocol.Fitness;
import flip.systems.catalog.Catalog;
import flip.systems.catalog.CatalogReader;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A host that lacks the interface of a system. */
class UnfitHostTest {
    private static final CatalogReader NONE =
            text -> {
                throw new IllegalArgumentException(text);
            };

    private final Catalog catalog = documented();
    private final Neighborhood all = new Neighborhood(catalog, NONE);

    /** Otherwise the server that has the datum would give it up in vain. */
    @Test
    void aServerThatComesBackIsGivenNothingThatItCannotHold() {
        all.allStart();
        all.until(() -> all.table().equals(List.of("192.168.0.1 flip1", "192.168.0.2 flip")));
        all.house("flip1").dies();
        all.house("flip1").held.clear();
        List<String> both = List.of("192.168.0.1 flip", "192.168.0.2 flip");
        all.until(() -> all.table().equals(both));
        int runs = all.house("flip").runs.size();

        all.house("flip1").starts(catalog, NONE, Rules.ALL);
        all.house("flip1").step(new Event.Checked("ip", Fitness.UNFIT, "no carrier"));
        all.passes(Duration.ofSeconds(30));

        assertThat(all.table()).isEqualTo(both);
        assertThat(all.house("flip").runs).hasSize(runs);

        all.house("flip1").step(new Event.Checked("ip", Fitness.FIT, ""));
        all.until(() -> all.table().contains("192.168.0.1 flip1"));
    }
}
