package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes that one voter proposes, and that the others cannot agree to. */
final class ProposalBackoffTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Timing TIMING = MembershipCluster.quick();

    private final MembershipCluster cluster = new MembershipCluster(TIMING, "a", "b", "c", "n");
    private final List<InFlightMessage> prepares = new ArrayList<>();

    /** Server n wants to be up, and a is the only voter that reaches it. */
    @BeforeEach
    void onlyOneReachesN() {
        cluster.start("a", "b", "c", "n").runFor(SECOND).crash("n");
        cluster.runUntil(() -> cluster.view("a").endsWith("n down"));
        cluster.cutBoth("b", "n").cutBoth("c", "n").lose(this::isLost);
        cluster.start("n").runFor(SECOND);
        assertThat(prepares).isNotEmpty();
    }

    private boolean isLost(InFlightMessage letter) {
        if (letter.body() instanceof Message.Prepare && letter.to().equals("b")) {
            prepares.add(letter);
        }
        return letter.body() instanceof Message.Relay;
    }

    @Test
    void aChangeWithoutAQuorumIsProposedMoreAndMoreRarely() {
        cluster.runFor(SECOND.multipliedBy(4));
        prepares.clear();

        cluster.runFor(SECOND.multipliedBy(10));

        long most = SECOND.multipliedBy(10).dividedBy(TIMING.longestBinding().multipliedBy(2));
        assertThat(prepares).as("rounds of ten seconds").hasSizeBetween(1, (int) most);
        assertThat(cluster.view("a")).isEqualTo("a up, b up, c up, n down");
    }

    @Test
    void aChangeWithoutAQuorumDelaysNoOther() {
        for (int times = 0; times < 20; times++) {
            cluster.runFor(Duration.ofMillis(401)).crash("c");
            Moment crashed = cluster.now();

            cluster.runUntil(() -> cluster.view("a").contains("c down"));

            assertThat(cluster.now().since(crashed))
                    .as("time %s", times)
                    .isLessThan(TIMING.longestBinding().plusMillis(10));
            cluster.start("c").runUntil(() -> cluster.view("a").contains("c up"));
            cluster.runFor(TIMING.longestBinding().multipliedBy(2));
        }
    }

    @Test
    void aChangeIsMadeSoonAfterAQuorumCanAgree() {
        cluster.runFor(SECOND.multipliedBy(10));
        Moment healed = cluster.now();

        cluster.heal().runUntil(() -> cluster.view("a").endsWith("n up"));

        assertThat(cluster.now().since(healed))
                .isLessThan(TIMING.longestBinding().multipliedBy(2).plus(SECOND.dividedBy(5)));
    }
}
