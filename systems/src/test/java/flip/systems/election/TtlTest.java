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

    /** The lock delay of a max_ttl of 15 s. */
    private static final int MAX_LOCK_DELAY_MILLIS = 15_400;

    /** Time for the reports of a new term, and for a grant. */
    private static final int TERM_MILLIS = 130;

    private final ElectorCluster cluster = new ElectorCluster();
    private final Host a = cluster.a;
    private final Host b = cluster.b;
    private final Host c = cluster.c;
    private final Client leader = b.candidate("leader");
    private final long token = leader.tokens().get(0);

    TtlTest() {
        cluster.configure(15, 15, a, b, c);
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
    void afterARestartOfAllAgentsALeaderResumesAndOthersWaitForMaxTtl() {
        cluster.restart(a, b, c);
        Client again = b.connect().resume(token, SECRET);
        Client other = c.connect();
        other.join(1, "/other", "");
        cluster.advance(TERM_MILLIS);

        assertThat(again.tokens()).containsExactly(token);
        assertThat(c.status().unknownPermitsFor()).isBetween(Duration.ofSeconds(15), Duration.ofSeconds(16));
        assertWinsAfter(other, MAX_LOCK_DELAY_MILLIS - TERM_MILLIS);
    }

    @Test
    void aMissingServerCostsNoMoreThanMaxTtl() {
        cluster.voteDown(b);

        cluster.restart(a, c);

        assertWinsAfter(c.candidate("next"), MAX_LOCK_DELAY_MILLIS - 10);
    }

    @Test
    void theWaitDoesNotBeginAnewWhileOneTableSurvives() {
        cluster.restart(a, b, c);
        cluster.advance(10_000);

        cluster.restart(a, b);

        assertWinsAfter(c.candidate("next"), MAX_LOCK_DELAY_MILLIS - 10_010);
    }

    @Test
    void aRestartJustAfterALoweringWaitsForTheFormerBound() {
        cluster.configure(2, 15, a, b, c);

        cluster.restart(a, b, c);

        Client next = c.connect();
        next.send(new ClientRequest.Join(1, "/db", "", "", ElectionLimits.MIN_TTL));
        keepAlive(15_000, next);
        assertThat(a.longerPermitsEnded).isEmpty();
        assertWinsAfter(next, MAX_LOCK_DELAY_MILLIS - 15_000);
        keepAlive(1_000, next);
        assertThat(a.longerPermitsEnded).contains(a.view);
    }

    @Test
    void aCoordinatorWithoutTheDocumentGrantsNothing() {
        a.bounds = Optional.empty();
        cluster.nextView(a, b, c);
        Client next = c.candidate("next");
        leader.leave(1);
        cluster.advance(10);
        assertThat(next.tokens()).isEmpty();

        cluster.configure(15, 15, a);
        cluster.advance(10);

        assertThat(next.tokens()).hasSize(1);
    }

    @Test
    void aTtlAboveMaxTtlIsRefusedWithTheBound() {
        Client client = c.connect();

        client.send(new ClientRequest.Join(1, "/long", "", "", Duration.ofMillis(15_001)));
        client.send(new ClientRequest.Join(2, "/longest", "", "", Duration.ofSeconds(15)));
        cluster.advance(10);

        assertThat(client.eventsOf(ClientEvent.Refused.class)).containsExactly(badTtl(15_000));
        assertThat(client.tokens()).hasSize(1);
    }

    @Test
    void aLoweringEndsLongerCandidatesAndKeepsTheBoundUntilTheLeaderHasLeft() {
        Client next = c.candidate("next");

        cluster.configure(5, 15, a, b, c);
        keepAlive(2_000, leader);

        assertThat(next.events).endsWith(badTtl(5_000));
        assertThat(leader.events).contains(new ClientEvent.Resign(1, ResignReason.MAX_TTL));
        assertThat(a.longerPermitsEnded).isEmpty();

        leader.leave(1);
        cluster.advance(1_010);

        assertThat(a.longerPermitsEnded).contains(a.view);
        assertThat(b.endReasons).containsExactly(EndReason.MAX_TTL);
    }

    @Test
    void aLoweringWaitsForTheReservationOfALostServer() {
        cluster.voteDown(b, a, c);
        cluster.configure(5, 15, a, c);

        cluster.advance(LOCK_DELAY_MILLIS - 10);
        assertThat(a.longerPermitsEnded).isEmpty();
        cluster.advance(1_020);

        assertThat(a.longerPermitsEnded).isNotEmpty();
    }

    @Test
    void aServerThatHasMissedALoweringGetsNoLongerLock() {
        cluster.configure(5, 15, a, b);
        Client next = c.candidate("next");

        leader.leave(1);
        cluster.advance(10);

        assertThat(next.tokens()).isEmpty();
    }

    @Test
    void aLeaderCannotResumeWithATtlAboveMaxTtl() {
        cluster.configure(5, 15, a, b, c);
        cluster.restart(a, b, c);

        Client again = b.connect().resume(token, SECRET);
        cluster.advance(TERM_MILLIS);

        assertThat(again.hasLost()).isTrue();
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

    private static ClientEvent.Refused badTtl(long boundMillis) {
        return new ClientEvent.Refused(1, ClientEvent.Refusal.BAD_TTL, boundMillis);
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
