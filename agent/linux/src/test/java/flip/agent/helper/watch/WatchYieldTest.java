package flip.agent.helper.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** When the watch gives up an address for its agent, in virtual time. All times are milliseconds. */
class WatchYieldTest {
    private static final String ADDRESS = "10.0.0.1";
    private static final String RIVAL = "02:00:00:00:00:07";
    private static final String YIELD = "yield ip " + ADDRESS + " {\"interface\": \"sim2\"}";

    private final SimulatedNetwork host = new SimulatedNetwork();

    /** The address is here, and the lease ends at 1000. */
    WatchYieldTest() throws IOException {
        host.add(2, ADDRESS);
        host.say("renew 1000", YIELD);
    }

    private void claimAt(long time) {
        host.at(time, () -> host.claim(ADDRESS, RIVAL));
    }

    @Test
    void theAddressOfAHungAgentGoesAsSoonAsItsSuccessorIsHeard() throws IOException {
        claimAt(1400);
        claimAt(1700);

        host.runUntil(20_000);

        assertThat(host.times("ping")).containsExactly(1000L);
        assertThat(host.times("removes")).containsExactly(1400L);
        assertThat(host.texts("yielded")).containsExactly("yielded ip " + ADDRESS + " " + RIVAL);
        assertThat(host.times("gone")).isEmpty();
    }

    @Test
    void anEarlyClaimWaitsUntilTheAnswerIsOverdue() throws IOException {
        claimAt(1100);

        host.runUntil(5000);

        assertThat(host.times("removes")).containsExactly(1250L);
    }

    @Test
    void aClaimDuringTheLeaseTakesNothingEvenAfterItsEnd() throws IOException {
        claimAt(999);

        host.runUntil(60_000);

        assertThat(host.times("rival")).containsExactly(999L);
        assertThat(host.times("removes")).isEmpty();
    }

    @Test
    void anAgentThatAnswersDecidesForItselfUntilItHangs() throws IOException {
        host.at(1010, "pong");
        claimAt(2000);
        host.at(2240, "pong");
        claimAt(4000);

        host.runUntil(5000);

        assertThat(host.times("ping")).containsExactly(1000L, 2000L, 4000L);
        assertThat(host.times("removes")).containsExactly(4250L);
    }

    @Test
    void aNewLeaseOutweighsAnEarlierClaim() throws IOException {
        claimAt(1100);
        host.at(1200, "renew 1000");
        claimAt(2100);

        host.runUntil(5000);

        assertThat(host.times("removes")).isEmpty();
    }

    @Test
    void aPacketOfThisHostIsNoClaim() throws IOException {
        host.at(2000, () -> host.claim(ADDRESS, SimulatedNetwork.OWN_MAC));

        host.runUntil(5000);

        assertThat(host.times("removes")).isEmpty();
    }

    @Test
    void anAddressThatIsOnlyWatchedAgainStays() throws IOException {
        host.at(500, YIELD.replace("yield", "watch"));
        claimAt(2000);

        host.runUntil(5000);

        assertThat(host.times("ping")).isEmpty();
        assertThat(host.times("removes")).isEmpty();
    }

    @Test
    void onlyTheClaimedAddressGoes() throws IOException {
        host.add(2, "10.0.0.2");
        host.say(YIELD.replace(ADDRESS, "10.0.0.2"));
        claimAt(2000);

        host.runUntil(5000);

        assertThat(host.texts("removes")).containsExactly("removes " + ADDRESS);
    }

    @Test
    void aFailedRemovalIsLoggedAndTriedAgainAtTheNextClaim() throws IOException {
        host.refusesRemovals = true;
        claimAt(2000);
        host.at(2500, () -> host.refusesRemovals = false);
        claimAt(3000);

        host.runUntil(5000);

        assertThat(host.times("cannot remove")).containsExactly(2000L);
        assertThat(host.times("yielded")).containsExactly(3000L);
    }

    @Test
    void anAgentWhoseAliveRanJustBeforeTheRemovalLearnsThatTheAddressIsGone() throws IOException {
        claimAt(2000);
        host.at(2001, "unwatch ip " + ADDRESS, "renew 60000", YIELD);

        host.runUntil(10_000);

        assertThat(host.times("gone")).containsExactly(4100L);
    }
}
