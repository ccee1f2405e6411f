package flip.systems.placement;

import static flip.systems.Given.clusterSpec;
import static flip.systems.Given.id;
import static flip.systems.Given.server;
import static flip.systems.Given.spec;
import static flip.systems.Given.view;
import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Ownership;
import flip.systems.catalog.ClusterSpec;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** W2: what a plan says about the turn of each server at the witness. */
class OwnershipTest {
    private static List<Ownership> ofBoth(String... data) {
        ClusterSpec pair = clusterSpec(1, List.of(server("a"), server("b")), spec(List.of("a", "b"), data));
        return Stream.of("a", "b")
                .map(it -> new Plan(pair, view(1, pair, "a", "b"), id(it)).ownership())
                .toList();
    }

    @Test
    void theOwnerComesBeforeTheStandby() {
        assertThat(ofBoth("one")).containsExactlyInAnyOrder(Ownership.ALL, Ownership.NONE);
    }

    @Test
    void withoutDataBothComeFirstForTheSakeOfTheirLeaders() {
        assertThat(ofBoth()).containsOnly(Ownership.SOME);
    }
}
