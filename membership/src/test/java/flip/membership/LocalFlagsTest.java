package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Header;
import flip.membership.protocol.ServerId;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Problems of one server that all others hear of. */
class LocalFlagsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final MembershipCluster cluster = new MembershipCluster(MembershipCluster.quick(), "a", "b", "c");

    @BeforeEach
    void aClusterForms() {
        cluster.start("a", "b", "c").runFor(SECOND);
        assertThat(cluster.view("a")).isEqualTo("a up, b up, c up");
        assertThat(heardBy("c", "a")).isEmpty();
    }

    private Set<Header.Flag> heardBy(String listener, String of) {
        MemberStatus status = cluster.get(listener).members(cluster.now()).get(new ServerId(of));
        return Objects.requireNonNull(status).flags();
    }

    @Test
    void aCutLinkIsTold() {
        cluster.cut("a", "b").cut("b", "a").runFor(SECOND.multipliedBy(2));
        assertThat(heardBy("c", "a")).containsExactly(Header.Flag.DETOUR);
        assertThat(heardBy("c", "b")).containsExactly(Header.Flag.DETOUR);

        cluster.heal().runFor(SECOND);
        assertThat(heardBy("c", "a")).isEmpty();
    }
}
