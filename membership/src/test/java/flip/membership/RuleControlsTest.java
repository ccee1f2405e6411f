package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.mutant.Rule;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Controls of the rules about rounds and grants that random simulation does not find. The same steps do harm without
 * the rule, and none with it.
 */
@Tag("slow")
final class RuleControlsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration LEASE = MembershipCluster.quick().pingTimeout();

    private static MembershipCluster formed(String... servers) {
        return new MembershipCluster(MembershipCluster.quick(), servers)
                .start(servers)
                .runFor(SECOND);
    }

    private static long nextEpoch(MembershipCluster all) {
        return nextEpoch(all, "a");
    }

    private static long nextEpoch(MembershipCluster all, String of) {
        return all.get(of).view().epoch() + 1;
    }

    private static boolean hasAccepted(MembershipCluster all, String server, long epoch) {
        return !all.noticesWith(" " + server + ": accepted view " + epoch + " ").isEmpty();
    }

    private static boolean isAgreement(InFlightMessage letter) {
        Message.Body body = letter.body();
        return body instanceof Message.Prepare
                || body instanceof Message.Promised
                || body instanceof Message.Accept
                || body instanceof Message.Accepted
                || body instanceof Message.Refused
                || body instanceof Message.Chosen;
    }

    /**
     * Server a is cut off from three of five voters. The proposer b asks c to accept that a is down, and dies before it
     * asks the others. At that moment the link heals.
     */
    private static MembershipCluster oneVoterAccepted() {
        MembershipCluster all = formed("a", "b", "c", "d", "e");
        long epoch = nextEpoch(all);
        all.cutBoth("a", "b").cutBoth("a", "c").cutBoth("a", "d");
        all.lose(letter -> letter.body() instanceof Message.Relay
                || (letter.body() instanceof Message.Accept && !letter.to().equals("c")));
        all.runUntil(() -> hasAccepted(all, "c", epoch));
        return all.crash("b").heal().runFor(SECOND);
    }

    @Test
    void withoutR3AProposalThatOneVoterAcceptedTakesDownAHealthyServer() {
        Rule.BASE_IS_LOWEST_POSSIBLY_CHOSEN.verifyWithout(() -> {
            MembershipCluster off = oneVoterAccepted();
            assertThat(off.get("a").incarnation().number())
                    .as("its first life ended")
                    .isGreaterThan(1);
        });

        MembershipCluster on = oneVoterAccepted();
        assertThat(on.get("a").incarnation().number()).isEqualTo(1);
        assertThat(on.view("a")).isEqualTo("a up, b down, c up, d up, e up");
        assertThat(on.isLeased("a")).isTrue();
    }

    /**
     * Voters a and b accept the view that admits c again and ends the generation. The last answer to the proposer a is
     * late. Meanwhile b asks for an exclusion.
     */
    private static MembershipCluster anAnswerIsLate() {
        MembershipCluster all = formed("a", "b", "c").crash("c");
        all.runUntil(() -> all.view("a").endsWith("c down")).loseDisk("c");
        all.hold(letter -> letter.from().equals("b")
                && letter.to().equals("a")
                && (letter.body() instanceof Message.Accepted || letter.body() instanceof Message.Refused));
        all.start("c").runUntil(all::isHolding);
        all.excluding("b", "ip", "10.0.0.1");
        all.runUntil(() -> all.notices().stream().anyMatch(line -> line.matches(".* b: view .* is chosen.*")));
        return all.isolate("b").release().runFor(SECOND);
    }

    @Test
    void withoutR4TwoViewsOfOneEpochAreChosenInTwoGenerations() {
        Rule.CHANGE_ONLY_ON_CHOSEN.verifyWithout(
                () -> assertThat(anAnswerIsLate().violations()).anyMatch(broken -> broken.startsWith("I1: ")));

        MembershipCluster on = anAnswerIsLate();
        assertThat(on.violations()).isEmpty();
        assertThat(on.view("a")).isEqualTo("a up, b down, c up");
    }

    /** Server a is cut off, and b accepts that it is down. The message to c is late, and a reaches b again. */
    private static MembershipCluster aQuestionIsLate() {
        MembershipCluster all = formed("a", "b", "c");
        long epoch = nextEpoch(all);
        all.isolate("a");
        all.hold(letter -> letter.to().equals("c") && letter.body() instanceof Message.Accept);
        all.runUntil(() -> hasAccepted(all, "b", epoch));
        all.heal().cutBoth("a", "c").lose(letter -> letter.body() instanceof Message.Relay);
        all.runFor(Duration.ofMillis(10)).release();
        return all.runUntil(() -> all.view("c").startsWith("a down")).runFor(SECOND);
    }

    @Test
    void withoutR8AVoterGrantsToAnIncarnationThatItAgreedToEnd() {
        Rule.PROPOSED_DOWN_GETS_NO_GRANT.verifyWithout(
                () -> assertThat(aQuestionIsLate().violations()).anyMatch(broken -> broken.startsWith("I10: a ")));
        assertThat(aQuestionIsLate().violations()).isEmpty();
    }

    /** Voters a and b accept the view that admits c again. They do not hear each other's answers until c is gone. */
    private static MembershipCluster nobodyKnowsThatItIsChosen() {
        MembershipCluster all = formed("a", "b", "c").crash("c");
        all.runUntil(() -> all.view("a").endsWith("c down")).loseDisk("c");
        long epoch = nextEpoch(all);
        all.lose(letter -> letter.body() instanceof Message.Accepted);
        all.start("c").runUntil(() -> hasAccepted(all, "b", epoch)).crash("c");
        all.lose(letter -> letter.isBetween("a", "b") && isAgreement(letter));
        return all.runFor(Duration.ofMillis(600)).heal().runFor(Duration.ofSeconds(10));
    }

    @Test
    void withoutR9AnUnchosenViewBlocksGrantsForEver() {
        Rule.REPAIR_UNCHOSEN.verifyWithout(() -> {
            MembershipCluster off = nobodyKnowsThatItIsChosen();
            assertThat(List.of(off.isLeased("a"), off.isLeased("b"))).containsOnly(false);
            assertThat(off.view("a")).isEqualTo("a up, b up, c down");
            assertThat(off.get("a").members(off.now()))
                    .extractingByKey(new ServerId("b"))
                    .extracting(MemberStatus::reached)
                    .isEqualTo(true);
        });

        MembershipCluster on = nobodyKnowsThatItIsChosen();
        assertThat(List.of(on.isLeased("a"), on.isLeased("b"))).containsOnly(true);
    }

    /**
     * Server a is cut off from three of five voters. Voters b and c accept that it is down. Nobody else is asked, and
     * the links heal. So d and e, which reach a, refuse for ever.
     */
    private static MembershipCluster anEndIsHalfAccepted() {
        MembershipCluster all = formed("a", "b", "c", "d", "e");
        long epoch = nextEpoch(all);
        all.cutBoth("a", "b").cutBoth("a", "c").cutBoth("a", "d");
        all.lose(letter -> letter.body() instanceof Message.Relay
                || (letter.body() instanceof Message.Accept && !letter.to().equals("c")));
        all.runUntil(() -> hasAccepted(all, "c", epoch));
        all.mendBoth("a", "b").mendBoth("a", "c").mendBoth("a", "d");
        return all.runFor(SECOND).heal().runFor(SECOND.multipliedBy(2));
    }

    @Test
    void withoutR9VotersStayBoundByADownThatTheOthersRefuse() {
        Rule.UNCHOSEN_DOWN_IS_UNDONE.verifyWithout(() -> {
            MembershipCluster off = anEndIsHalfAccepted();
            off.notices().clear();
            off.runFor(SECOND);
            assertThat(off.noticesWith("vote on Down[server=a"))
                    .as("it is asked for still")
                    .isNotEmpty();
            off.crash("d").runFor(LEASE);
            assertThat(off.noticesWith(" a: no lease"))
                    .as("b and c grant it nothing")
                    .isNotEmpty();
        });

        assertUndone(anEndIsHalfAccepted());
    }

    private static void assertUndone(MembershipCluster all) {
        assertThat(all.violations()).isEmpty();
        assertThat(all.get("a").incarnation().number()).isEqualTo(1);
        all.notices().clear();
        all.runFor(SECOND);
        assertThat(all.notices()).isEmpty();
        all.crash("d").runFor(LEASE);
        assertThat(all.noticesWith(" a: no lease")).isEmpty();
    }

    /**
     * The same with other voters that accepted "a down": b, and maybe another one. From the moment when a is reached
     * again, some messages never arrive.
     */
    private static MembershipCluster anEndIsAcceptedBy(String last, Predicate<InFlightMessage> never) {
        MembershipCluster all = formed("a", "b", "c", "d", "e");
        long epoch = nextEpoch(all);
        all.cutBoth("a", "b").cutBoth("a", "c").cutBoth("a", "d");
        all.lose(letter -> letter.body() instanceof Message.Relay || isAccept(letter, last));
        all.runUntil(() -> hasAccepted(all, last, epoch));
        all.mendBoth("a", "b").mendBoth("a", "c").mendBoth("a", "d");
        all.lose(letter -> isAccept(letter, last) || never.test(letter));
        return all.runFor(SECOND).heal().lose(never).runFor(SECOND.multipliedBy(2));
    }

    private static boolean isAccept(InFlightMessage letter, String butTo) {
        return letter.body() instanceof Message.Accept && !letter.to().equals(butTo);
    }

    /** Relays carry only pings and their answers. So b asks d in vain, although d answers all pings. */
    @Test
    void r9DoesNotWaitForEverForAVoterBehindRelays() {
        MembershipCluster all = anEndIsAcceptedBy("b", letter -> letter.isBetween("b", "d"));

        assertThat(all.get("b").members(all.now()))
                .extractingByKey(new ServerId("d"))
                .extracting(MemberStatus::reached)
                .isEqualTo(true);
        assertUndone(all);
    }

    @Test
    void r9DoesNotWaitForEverForAVoterWithAFullDisk() {
        assertUndone(anEndIsAcceptedBy("b", letter -> letter.from().equals("d") && isAgreement(letter)));
    }

    @Test
    void r9FreesTwoBoundVotersThatDoNotHearEachOther() {
        assertUndone(anEndIsAcceptedBy("c", letter -> letter.isBetween("b", "c")));
    }

    @Test
    void r9FinishesAHalfAcceptedDownOfADeadServer() {
        MembershipCluster all = formed("a", "b", "c", "d", "e").crash("a");
        long epoch = nextEpoch(all, "b");
        all.lose(letter -> letter.body() instanceof Message.Accept);
        all.runUntil(() -> hasAccepted(all, "b", epoch)).runFor(SECOND);

        all.heal().runUntil(() -> all.view("b").startsWith("a down"));

        assertThat(all.get("b").view().epoch()).isEqualTo(epoch);
    }
}
