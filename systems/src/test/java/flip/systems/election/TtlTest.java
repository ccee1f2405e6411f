package flip.systems.election;

import static flip.systems.election.ElectorCluster.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import flip.systems.election.ElectorCluster.Client;
import flip.systems.election.ElectorCluster.Host;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Locks that outlast a connection, an incarnation, or all agents. The leader is on b, with a ttl of 10 s. */
class TtlTest {
    private static final int LOCK_DELAY_MILLIS = 10_300;
    private static final int MAX_LOCK_DELAY_MILLIS = 122_500;

    /** Time for the reports of a new term, and for a grant. */
    private static final int TERM_MILLIS = 130;

    private final ElectorCluster cluster = new ElectorCluster();
    private final Host a = cluster.a;
    private final Host b = cluster.b;
    private final Host c = cluster.c;
    private final Client leader = b.candidate("leader");
    private final long token = leader.tokens().get(0);

    TtlTest() {
        leader.ping();
    }

    @Test
    void eachServerListsTheLockWithItsProcess() {
        assertThat(List.of(a, b, c))
                .map(it -> it.status().locks().get("/db"))
                .containsOnly(new LockRecord(
                        b.id,
                        token,
                        new Candidacy("leader", new Peer("www", 100), Duration.ofSeconds(10), SECRET),
                        true,
                        Duration.ZERO));

        leader.leave(1);
        cluster.advance(10);

        assertThat(List.of(a, b, c)).allMatch(it -> it.status().locks().isEmpty());
    }

    @Test
    void theLockOfALostServerIsReservedForItsTtlAndOtherPathsGoOn() {
        Client next = c.candidate("next");
        Client other = c.connect();

        cluster.voteDown(b, a, c);
        other.join(1, "/other", "");
        cluster.advance(TERM_MILLIS);

        assertThat(other.tokens()).hasSize(1);
        assertWinsAfter(next, LOCK_DELAY_MILLIS - TERM_MILLIS);
        assertThat(next.leaders()).containsExactly("leader", "next");
    }

    @Test
    void aLeaderResumesAfterARestartAndCanLeaveAtOnce() {
        Client next = c.candidate("next");
        cluster.restart(b);

        Client again = b.connect().resume(token, SECRET);
        cluster.advance(TERM_MILLIS);
        assertThat(again.tokens()).containsExactly(token);
        assertThat(next.leaders()).containsExactly("leader");
        assertThat(b.resumes).isOne();

        again.leave(1);
        cluster.advance(10);
        assertThat(next.tokens()).hasSize(1);
    }

    @Test
    void anotherTokenOrSecretIsLost() {
        cluster.restart(b);

        List<Client> wrong =
                List.of(b.connect().resume(token - 1, SECRET), b.connect().resume(token, SECRET + 1));
        Client right = b.connect().resume(token, SECRET);
        cluster.advance(TERM_MILLIS);
        Client late = b.connect().resume(token, SECRET + 1);

        assertThat(wrong).allMatch(Client::hasLost);
        assertThat(late.hasLost()).isTrue();
        assertThat(right.tokens()).containsExactly(token);
    }

    @Test
    void aLockThatHasExpiredIsLostEvenIfNobodyTookIt() {
        cluster.restart(b);
        cluster.advance(LOCK_DELAY_MILLIS + 10);

        Client late = b.connect().resume(token, SECRET);
        cluster.advance(10);

        assertThat(late.hasLost()).isTrue();
    }

    @Test
    void aNewConnectionTakesOverFromTheOldOneAndAnswersForItsPermit() {
        Client next = c.candidate("next");

        Client again = b.connect().resume(token, SECRET);
        again.disconnect();

        assertThat(leader.closed).isPresent();
        assertThat(again.tokens()).containsExactly(token);
        assertWinsAfter(next, LOCK_DELAY_MILLIS);
    }

    @Test
    void aResumeThatOnlyFreesTheLockIsReportedAsTheEndOfTheEarlierConnection() {
        leader.disconnect();

        b.connect().resume(token, SECRET).leave(1);

        assertThat(b.resumes).isZero();
        assertThat(b.endReasons).containsExactly(EndReason.DISCONNECTED);
    }

    @Test
    void aLeaderThatLeavesWithoutPermitsHasLostItsLease() {
        b.leased = false;

        leader.ping();
        leader.leave(1);

        assertThat(b.endReasons).containsExactly(EndReason.NO_LEASE);
    }

    @Test
    void onlyTheExitOfAnExclusiveProcessFreesItsLock() {
        Client forking = c.connect();
        forking.send(new ClientRequest.Join(1, "/db", "", "", ElectionLimits.DEFAULT_TTL));
        cluster.advance(10);
        Client last = a.candidate("last");

        leader.exit();
        cluster.advance(10);
        assertThat(b.awaitedExits).hasSize(1);
        assertThat(forking.tokens()).hasSize(1);

        forking.ping();
        forking.exit();
        assertThat(c.awaitedExits).isEmpty();
        assertWinsAfter(last, LOCK_DELAY_MILLIS);
    }

    @Test
    void aLeaderStaysWhileItsAgentStops() {
        b.stopping = true;
        b.nodeChanged();

        assertThat(leader.eventsOf(ClientEvent.Resign.class)).isEmpty();
        assertThat(leader.ping()).isEqualTo(new ClientEvent.Permit(1));
    }

    @Test
    void onlyALeaderThatResumesBringsAnImmatureServerUp() {
        b.mature = false;
        cluster.restart(b);
        b.candidate("new");
        assertThat(b.earlyStarts).isZero();

        b.connect().resume(token, SECRET);
        cluster.advance(10);

        assertThat(b.earlyStarts).isOne();
    }

    @Test
    void afterARestartOfAllAgentsALeaderResumesAndOthersWaitForTheLongestTtl() {
        cluster.restart(a, b, c);
        Client again = b.connect().resume(token, SECRET);
        Client other = c.connect();
        other.join(1, "/other", "");
        cluster.advance(TERM_MILLIS);

        assertThat(again.tokens()).containsExactly(token);
        assertThat(c.status().unknownPermitsFor()).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(11));
        assertWinsAfter(other, LOCK_DELAY_MILLIS - TERM_MILLIS);
    }

    @Test
    void withoutALeaderARestartOfAllAgentsCostsNoWait() {
        leader.leave(1);
        cluster.advance(1010);

        cluster.restart(a, b, c);
        cluster.advance(TERM_MILLIS);

        assertThat(c.candidate("next").tokens()).hasSize(1);
    }

    @Test
    void aMissingServerCostsTheLongestPossibleTtlUntilItIsBack() {
        b.diskWorks = false; // It is off.
        cluster.voteDown(b);
        cluster.restart(a, c);
        cluster.advance(20_000);
        assertThat(a.status().unknownPermitsFor()).isGreaterThan(Duration.ofSeconds(100));

        cluster.restart(b);

        assertWinsAfter(c.candidate("next"), LOCK_DELAY_MILLIS - 10);
    }

    @Test
    void aLostDiskCostsTheLongestPossibleTtl() {
        b.saved = Optional.empty();

        cluster.restart(a, b, c);

        assertWinsAfter(c.candidate("next"), MAX_LOCK_DELAY_MILLIS - 10);
    }

    @Test
    void aServerThatWasJustRemovedCostsTheLongestPossibleTtl() {
        cluster.servers = ImmutableSet.of(a.id, c.id);
        cluster.voteDown(b);

        cluster.restart(a, c);

        assertWinsAfter(c.candidate("next"), MAX_LOCK_DELAY_MILLIS - 10);
    }

    @Test
    void aServerThatWasRemovedLongAgoCostsNothing() {
        cluster.servers = ImmutableSet.of(a.id, c.id);
        cluster.voteDown(b, a, c);
        cluster.advance(LOCK_DELAY_MILLIS + 2000);
        a.nodeChanged();
        c.nodeChanged();
        cluster.advance(2000);

        cluster.restart(a, c);
        cluster.advance(TERM_MILLIS);

        assertThat(c.candidate("next").tokens()).hasSize(1);
    }

    @Test
    void aCandidateWaitsUntilItsTtlIsOnTheDisk() {
        c.diskWorks = false;
        Client client = c.connect();
        client.join(1, "/other", "");
        cluster.advance(3000);
        assertThat(client.tokens()).isEmpty();

        c.diskWorks = true;
        cluster.advance(1010);

        assertThat(client.tokens()).hasSize(1);
    }

    @Test
    void aServerThatCanHoldTheDataComesFirst() {
        cannotServe(a);
        Client unfit = a.candidate("unfit");
        Client fit = c.candidate("fit");

        leader.leave(1);
        cluster.advance(10);

        assertThat(unfit.tokens()).isEmpty();
        assertThat(fit.tokens()).hasSize(1);
    }

    @Test
    void aLeaderThatCannotHoldTheDataResignsForAFitCandidateAtMostOnceAMinute() {
        cannotServe(b);
        keepAlive(20_000, leader);
        assertThat(leader.eventsOf(ClientEvent.Resign.class)).isEmpty();

        Client second = c.candidate("second");
        assertThat(leader.events).endsWith(new ClientEvent.Resign(1, ResignReason.UNFIT));
        leader.leave(1);
        cluster.advance(10);
        cannotServe(c);
        Client third = a.candidate("third");
        keepAlive(59_000, second, third);
        assertThat(second.eventsOf(ClientEvent.Resign.class)).isEmpty();
        keepAlive(1000, second, third);

        assertThat(second.eventsOf(ClientEvent.Resign.class)).hasSize(1);
        assertThat(b.endReasons).containsExactly(EndReason.UNFIT);
    }

    private static void cannotServe(Host host) {
        host.unservedPaths = ImmutableSet.of("/db");
        host.nodeChanged();
    }

    private void assertWinsAfter(Client candidate, int millis) {
        keepAlive(millis - 1, candidate);
        assertThat(candidate.tokens()).isEmpty();
        keepAlive(20, candidate);
        assertThat(candidate.tokens()).hasSize(1);
    }

    private void keepAlive(int millis, Client... clients) {
        for (int left = millis; left > 0; left -= 250) {
            List.of(clients).forEach(Client::ping);
            cluster.advance(Math.min(left, 250));
        }
    }
}
