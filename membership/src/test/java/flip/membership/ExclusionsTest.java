package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Change;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Exclusions in a view last no longer than the incarnation that asked for them. */
final class ExclusionsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Exclusion OF_C = new Exclusion(new ServerId("c"), "ip", "1");

    private final MembershipCluster cluster = new MembershipCluster(MembershipCluster.quick(), "a", "b", "c");

    @BeforeEach
    void allAreUp() {
        cluster.start("a", "b", "c").runFor(SECOND);
        assertThat(cluster.view("a")).isEqualTo("a up, b up, c up");
    }

    private List<Exclusion> exclusions() {
        return cluster.get("a").view().exclusions().asList();
    }

    private void excludeC() {
        cluster.excluding("c", "ip", "1");
        cluster.runUntil(() -> exclusions().equals(List.of(OF_C)));
    }

    @Test
    void aViewDropsTheExclusionsOfAServerThatIsDown() {
        excludeC();

        cluster.crash("c").runUntil(() -> cluster.view("a").endsWith("c down"));

        assertThat(exclusions()).isEmpty();
    }

    @Test
    void aViewDropsTheExclusionsOfAServerThatIsOut() {
        excludeC();

        cluster.leave("c");
        cluster.runUntil(() -> cluster.view("a").endsWith("c out"));

        assertThat(exclusions()).isEmpty();
    }

    /** Seed 33004507: b does not hear c any more, and would propose the exclusion again and again. */
    @Test
    void anExclusionThatWasWithdrawnUnheardIsNotProposedForEver() {
        List<InFlightMessage> proposals = new ArrayList<>();
        cluster.lose(letter -> proposesAnExclusion(letter) && proposals.add(letter));
        cluster.excluding("c", "ip", "1");
        cluster.runUntil(() -> proposals.stream().anyMatch(it -> it.from().equals("b")));
        cluster.cutBoth("b", "c").excluding("c", "ip");
        cluster.lose(letter -> proposesAnExclusion(letter) && !proposals.add(letter));
        cluster.runFor(SECOND.multipliedBy(4));
        proposals.clear();

        cluster.runFor(SECOND.multipliedBy(10));

        assertThat(proposals).isEmpty();
        assertThat(exclusions()).isEmpty();
    }

    private static boolean proposesAnExclusion(InFlightMessage letter) {
        return letter.body() instanceof Message.Prepare prepare
                && prepare.changes().stream().anyMatch(it -> it instanceof Change.Exclude);
    }

    @Test
    void exclusionsOfServersThatNeverComeBackTakeNoRoom() {
        String[] all = IntStream.range(0, View.MAX_EXCLUSIONS)
                .mapToObj(String::valueOf)
                .toArray(String[]::new);
        cluster.excluding("c", "ip", all);
        cluster.runUntil(() -> exclusions().size() == View.MAX_EXCLUSIONS);
        cluster.crash("c").runUntil(() -> cluster.view("a").endsWith("c down"));

        cluster.excluding("b", "ip", "1");

        cluster.runUntil(() -> exclusions().equals(List.of(new Exclusion(new ServerId("b"), "ip", "1"))));
    }

    /** Otherwise the group would move to this server, and at once away again. */
    @Test
    void aServerComesUpWithItsExclusions() {
        excludeC();
        cluster.isolate("c").runUntil(() -> cluster.view("a").endsWith("c down"));
        assertThat(exclusions()).isEmpty();

        cluster.heal().runUntil(() -> cluster.view("a").endsWith("c up"));

        assertThat(exclusions()).containsExactly(OF_C);
    }

    @Test
    void aServerThatRestartsDoesNotComeUpWithTheRequestOfItsLastProcess() {
        excludeC();
        cluster.isolate("c").runUntil(() -> cluster.view("a").endsWith("c down"));
        List<InFlightMessage> proposals = new ArrayList<>();
        cluster.heal().lose(letter -> proposesAnExclusion(letter) && proposals.add(letter));
        cluster.runUntil(() -> !proposals.isEmpty());

        cluster.crash("c").start("c").heal().runUntil(() -> cluster.view("a").endsWith("c up"));

        assertThat(exclusions()).isEmpty();
    }

    @Test
    void aServerWhoseRequestChangesDuringTheVoteComesUpWithTheNewOne() {
        excludeC();
        cluster.isolate("c").runUntil(() -> cluster.view("a").endsWith("c down"));
        cluster.hold(ExclusionsTest::proposesAnExclusion).heal().runUntil(cluster::isHolding);

        cluster.lose(letter -> letter.to().equals("a") && letter.body() instanceof Message.ExclusionRequest);
        cluster.excluding("c", "ip", "2");
        cluster.runFor(Duration.ofMillis(2)).release().runFor(Duration.ofMillis(10));
        cluster.heal().runUntil(() -> cluster.view("a").endsWith("c up"));

        assertThat(exclusions()).containsExactly(new Exclusion(new ServerId("c"), "ip", "2"));
    }

    @Test
    void aRestartedServerHasNoExclusions() {
        excludeC();

        cluster.crash("c").start("c").runFor(SECOND);

        assertThat(cluster.view("a")).isEqualTo("a up, b up, c up");
        assertThat(exclusions()).isEmpty();
    }

    /** Such a view may come from an older version of flip, or from a test. */
    @Test
    void theNextViewDropsExclusionsOfServersThatAreNotUp() {
        cluster.crash("c").runUntil(() -> cluster.view("a").endsWith("c down"));
        View view = cluster.get("a").view();
        View keeping = new View(
                view.clusterId(),
                view.generation(),
                view.epoch(),
                view.configVersion(),
                view.longestBinding(),
                view.quorum(),
                view.serverStates(),
                ImmutableSortedSet.of(OF_C));

        assertThat(new ViewBuilder(keeping).view().exclusions()).isEmpty();
    }
}
