package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Message;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Controls of the rules about voters. The same steps do harm without the rule, and none with it. */
final class VoterControlsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration LEASE = MembershipCluster.quick().pingTimeout();

    private static MembershipCluster formed(Rules rules, String... servers) {
        return new MembershipCluster(MembershipCluster.quick(), rules, servers)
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
    private static MembershipCluster aReplacedVoterStillGrants(Rules rules) {
        MembershipCluster all = formed(rules, "a", "b", "c").isolate("c");
        all.runUntil(() -> all.view("a").endsWith("c down")).start("c'");
        all.runUntil(() -> all.view("b").equals("a up, b up, c up")).runFor(SECOND);
        all.heal().cutBoth("a", "c").cutBoth("a", "b").cutBoth("b", "c'").cutBoth("b", "c");
        all.lose(letter -> letter.isBetween("b", "c") && isOfAView(letter.body()));
        all.runFor(LEASE.dividedBy(2)).mendBoth("b", "c");
        return all.runUntil(() -> all.view("a").equals("a up, b down, c up")).runFor(SECOND);
    }

    @Test
    void withoutR12TheGrantOfAReplacedVoterCountsBesideItsSuccessorsVote() {
        Rules off = Rules.without(Rule.VOTERS_CHANGE_BY_GENERATION);
        assertThat(aReplacedVoterStillGrants(off).violations()).anyMatch(broken -> broken.startsWith("I10: b "));
        assertThat(aReplacedVoterStillGrants(Rules.ALL).violations()).isEmpty();
    }

    /** A voter loses its disk, and comes back as a new voter in the next generation. */
    private static MembershipCluster aVoterIsReplaced(Rules rules) {
        MembershipCluster all = formed(rules, "a", "b", "c").crash("c").loseDisk("c");
        all.runUntil(() -> all.view("a").endsWith("c down"));
        long generation = all.get("a").view().generation();
        all.notices().clear();
        all.start("c").runUntil(() -> all.get("a").view().generation() > generation);
        return all.runUntil(() -> all.view("a").equals("a up, b up, c up")).runFor(SECOND);
    }

    @Test
    void withoutR13AllServersReleaseTheirDataWhenTheVotersChange() {
        MembershipCluster off = aVoterIsReplaced(Rules.without(Rule.LEASE_CARRIES_OVER));
        assertThat(off.noticesWith(" a: no lease")).isNotEmpty();
        assertThat(off.noticesWith(" b: no lease")).isNotEmpty();

        assertThat(aVoterIsReplaced(Rules.ALL).noticesWith("no lease")).isEmpty();
    }

    /** All voters lose their disks together, while n is cut off and still has their grants. */
    private static MembershipCluster allVotersBeginAnew(Rules rules) {
        MembershipCluster all = formed(rules, "a", "b", "c", "n").isolate("n").crash("a", "b", "c");
        all.loseDisk("a").loseDisk("b").loseDisk("c").start("a", "b", "c");
        return all.runFor(SECOND);
    }

    @Test
    void withoutTheWaitANewClusterFormsBeforeTheOldLeasesEnd() {
        assertThat(allVotersBeginAnew(Rules.without(Rule.FORMATION_WAITS)).violations())
                .contains("I3: a and n hold leases of two clusters at once");

        MembershipCluster on = allVotersBeginAnew(Rules.ALL);
        assertThat(on.violations()).isEmpty();
        assertThat(on.isLeased("a")).isTrue();
    }
}
