package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Message;
import flip.mutant.Rule;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Controls of the rules about voters. The same steps do harm without the rule, and none with it. */
final class VoterControlsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration LEASE = MembershipCluster.quick().pingTimeout();

    private static MembershipCluster formed(String... servers) {
        return new MembershipCluster(MembershipCluster.quick(), servers)
                .start(servers)
                .runFor(SECOND);
    }

    /** Returns whether the message carries a whole view. */
    private static boolean isOfAView(Message.Body body) {
        return body instanceof Message.Promised || body instanceof Message.Accept || body instanceof Message.Chosen;
    }

    /**
     * The voter c is cut off, and another machine replaces it. Then b is cut off from both other voters. It reaches
     * only the old c, which never hears of its successor.
     */
    private static MembershipCluster aReplacedVoterStillGrants() {
        MembershipCluster all = formed("a", "b", "c").isolate("c");
        all.runUntil(() -> all.view("a").endsWith("c down")).start("c'");
        all.runUntil(() -> all.view("b").equals("a up, b up, c up")).runFor(SECOND);
        all.heal().cutBoth("a", "c").cutBoth("a", "b").cutBoth("b", "c'").cutBoth("b", "c");
        all.lose(letter -> letter.isBetween("b", "c") && isOfAView(letter.body()));
        all.runFor(LEASE.dividedBy(2)).mendBoth("b", "c");
        return all.runUntil(() -> all.view("a").equals("a up, b down, c up")).runFor(SECOND);
    }

    @Test
    void withoutR12TheGrantOfAReplacedVoterCountsBesideItsSuccessorsVote() {
        Rule.VOTERS_CHANGE_BY_GENERATION.verifyWithout(() ->
                assertThat(aReplacedVoterStillGrants().violations()).anyMatch(broken -> broken.startsWith("I10: b ")));
        assertThat(aReplacedVoterStillGrants().violations()).isEmpty();
    }

    /** A voter loses its disk, and comes back as a new voter in the next generation. */
    private static MembershipCluster aVoterIsReplaced() {
        MembershipCluster all = formed("a", "b", "c").crash("c").loseDisk("c");
        all.runUntil(() -> all.view("a").endsWith("c down"));
        long generation = all.get("a").view().generation();
        all.notices().clear();
        all.start("c").runUntil(() -> all.get("a").view().generation() > generation);
        return all.runUntil(() -> all.view("a").equals("a up, b up, c up")).runFor(SECOND);
    }

    @Test
    void withoutR13AllServersReleaseTheirDataWhenTheVotersChange() {
        Rule.LEASE_CARRIES_OVER.verifyWithout(() -> {
            MembershipCluster off = aVoterIsReplaced();
            assertThat(off.noticesWith(" a: no lease")).isNotEmpty();
            assertThat(off.noticesWith(" b: no lease")).isNotEmpty();
        });

        assertThat(aVoterIsReplaced().noticesWith("no lease")).isEmpty();
    }

    /** All voters lose their disks together, while n is cut off and still has their grants. */
    private static MembershipCluster allVotersBeginAnew() {
        MembershipCluster all = formed("a", "b", "c", "n").isolate("n").crash("a", "b", "c");
        all.loseDisk("a").loseDisk("b").loseDisk("c").start("a", "b", "c");
        return all.runFor(SECOND);
    }

    @Test
    void withoutTheWaitANewClusterFormsBeforeTheOldLeasesEnd() {
        Rule.FORMATION_WAITS.verifyWithout(() -> assertThat(allVotersBeginAnew().violations())
                .contains("I3: a and n hold leases of two clusters at once"));

        MembershipCluster on = allVotersBeginAnew();
        assertThat(on.violations()).isEmpty();
        assertThat(on.isLeased("a")).isTrue();
    }
}
