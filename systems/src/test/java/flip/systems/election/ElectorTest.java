package flip.systems.election;

import static org.assertj.core.api.Assertions.assertThat;

import flip.membership.protocol.Moment;
import flip.membership.protocol.RecoveryOrder;
import flip.systems.election.ClientEvent.Refusal;
import flip.systems.election.ClientEvent.WaitReason;
import flip.systems.election.ElectorCluster.Client;
import flip.systems.election.ElectorCluster.Host;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectorTest {
    private final ElectorCluster cluster = new ElectorCluster();
    private final Host a = cluster.a;
    private final Host b = cluster.b;
    private final Host c = cluster.c;

    @Test
    void candidatesWinInTheOrderOfTheirArrivalEvenWithEqualIds() {
        List<Client> all = List.of(c.candidate("x"), c.candidate("x"), a.candidate("x"), b.candidate("x"));

        for (int turn = 0; turn < all.size(); turn++) {
            assertThat(all.get(turn).tokens()).containsExactly(1_000_001L + turn);
            assertThat(all.subList(turn + 1, all.size()))
                    .allMatch(it -> it.tokens().isEmpty());
            all.get(turn).leave(1);
            cluster.advance(10);
        }
    }

    @Test
    void aWatcherHearsOfEachLeaderOnceAndOfVacancies() {
        Client watcher = c.connect();
        watcher.send(new ClientRequest.Watch(1, "/db"));
        cluster.advance(10);
        Client first = c.candidate("first");
        Client second = b.candidate("second");

        first.leave(1);
        cluster.advance(10);
        cluster.voteDown(a, b, c);
        cluster.advance(2000);
        second.leave(1);
        cluster.advance(10);

        assertThat(watcher.leaders()).containsExactly("nobody", "first", "second", "nobody");
    }

    @Test
    void aClosedConnectionKeepsItsLockUntilItsPermitIsSurelyOver() {
        Client leader = b.candidate("old");
        leader.ping();
        leader.disconnect();
        Client restarted = b.connect();
        restarted.send(new ClientRequest.Join(1, "/db", "new", "", Duration.ofSeconds(20)));
        cluster.advance(10);

        cluster.advance(10_289);
        assertThat(restarted.tokens()).isEmpty();
        assertThat(b.followedLocks).isEmpty();
        cluster.advance(10);
        assertThat(restarted.tokens()).hasSize(1);
        assertThat(b.followedLocks).containsExactly("/db");
    }

    @Test
    void theSmallestTtlClosesASilentConnection() {
        Client client = b.candidate("x");
        client.send(new ClientRequest.Join(2, "/other", "", "", Duration.ofSeconds(2)));

        cluster.advance(1999);
        assertThat(client.closed).isEmpty();
        cluster.advance(1);
        assertThat(client.closed).contains(EndReason.SILENT);
    }

    @Test
    void aPingAfterTheQuestionNeedsTheNextAnswer() {
        Client client = b.connect();
        client.send(new ClientRequest.Ping(1));
        client.send(new ClientRequest.Ping(2));
        client.send(new ClientRequest.Ping(3));

        b.nodeAnswers();
        b.leased = false;
        b.nodeAnswers();

        assertThat(b.questions).isEqualTo(2);
        assertThat(client.events)
                .containsExactly(new ClientEvent.Permit(1), new ClientEvent.Wait(3, WaitReason.NOT_UP));
    }

    @Test
    void aNewCoordinatorWaitsForAllReports() {
        a.candidate("lost");
        Client next = b.connect();
        next.send(new ClientRequest.Join(1, "/db", "next", "", ElectionLimits.MAX_TTL));

        cluster.voteDown(a, b);
        cluster.advance(12_000);
        assertThat(next.tokens()).isEmpty();
        assertThat(b.status().awaited()).containsOnlyKeys(c.id);

        cluster.nextView(b, c);
        cluster.advance(300);
        assertThat(next.tokens()).containsExactly(3_000_001L);
    }

    @Test
    void aViewWithTheSameServersCostsNoPacket() {
        b.candidate("x");
        b.sent.clear();

        cluster.nextView(a, b, c);
        cluster.advance(3000);

        assertThat(b.sent).isEmpty();
    }

    @Test
    void aGrantThatCrossesAWithdrawalIsNotTaken() {
        a.connect().join(1, "/other", "");
        Client first = b.connect();
        first.join(1, "/db", "first");
        cluster.advance(4);

        first.leave(1);
        Client second = a.connect();
        second.join(1, "/db", "second");
        first.join(2, "/db", "again");
        cluster.advance(20);

        assertThat(first.tokens()).isEmpty();
        assertThat(second.tokens()).containsExactly(1_000_003L);
        assertThat(first.leaders()).endsWith("second");
    }

    @Test
    void withALeaseButNoQuorumLeadersStayAndNobodyIsElected() {
        Client leader = a.candidate("leader");
        Client next = a.candidate("next");
        a.quorum = false;

        assertThat(leader.ping()).isEqualTo(new ClientEvent.Permit(1));
        leader.leave(1);
        cluster.advance(10);

        assertThat(next.tokens()).isEmpty();
        assertThat(next.ping()).isEqualTo(new ClientEvent.Wait(1, WaitReason.NO_QUORUM));
    }

    @Test
    void aLockWithoutPermitsIsGivenUpAfterItsTtl() {
        Client stuck = b.candidate("stuck");
        Client next = c.candidate("next");
        b.leased = false;

        for (int second = 0; second < 11; second++) {
            stuck.ping();
            next.ping();
            cluster.advance(1000);
        }

        assertThat(stuck.closed).contains(EndReason.NO_LEASE);
        assertThat(next.tokens()).hasSize(1);
    }

    @Test
    void aLeaderThatGivesUpWithoutPermitsHasLostItsLease() {
        Client leader = b.candidate("leader");
        b.leased = false;

        leader.ping();
        leader.exit();

        assertThat(b.endReasons).containsExactly(EndReason.NO_LEASE);
    }

    @Test
    void aPausedCandidateIsPassedOverAndKeepsItsPlace() {
        Client leader = a.candidate("leader");
        Client paused = b.candidate("paused");
        Client live = c.candidate("live");
        a.candidate("last");
        paused.ping();
        cluster.advance(1010);

        leader.leave(1);
        cluster.advance(10);
        assertThat(live.tokens()).hasSize(1);

        paused.ping();
        cluster.advance(10);
        live.leave(1);
        cluster.advance(10);
        assertThat(paused.tokens()).hasSize(1);
    }

    @Test
    void afterARefusedPingACandidateWinsOnlyWithAFreshPermit() {
        a.quorum = false;
        a.nodeChanged();
        Client client = a.candidate("x");
        client.ping();

        a.quorum = true;
        a.nodeChanged();
        assertThat(client.tokens()).isEmpty();

        client.ping();
        cluster.advance(10);
        assertThat(client.tokens()).hasSize(1);
    }

    @Test
    void aDrainedServerAsksItsLeadersToResignAndEntersNobody() {
        Client leader = b.candidate("leader");
        Client neighbour = b.candidate("neighbour");
        Client other = c.candidate("other");

        b.drained = true;
        b.nodeChanged();
        cluster.advance(2999);
        assertThat(leader.events).endsWith(new ClientEvent.Resign(1, ResignReason.DRAINED));
        assertThat(leader.ping()).isEqualTo(new ClientEvent.Permit(1));
        cluster.advance(1);
        assertThat(leader.ping()).isEqualTo(new ClientEvent.Wait(1, WaitReason.RESIGNED));
        assertThat(other.tokens()).isEmpty();
        leader.leave(1);
        cluster.advance(10);

        assertThat(b.endReasons).containsExactly(EndReason.DRAINED);
        assertThat(neighbour.ping()).isEqualTo(new ClientEvent.Wait(1, WaitReason.DRAINED));
        assertThat(other.tokens()).hasSize(1);
    }

    @Test
    void theEndOfAnIncarnationClosesEverything() {
        Client leader = b.candidate("leader");
        leader.ping();

        cluster.voteDown(b, b);

        assertThat(leader.closed).contains(EndReason.NOT_UP);
        assertThat(b.status().paths()).isEmpty();
        assertThat(b.endReasons).as("it may still resume").isEmpty();
        cluster.advance(12_000);
        assertThat(b.endReasons).containsExactly(EndReason.NOT_UP);
        assertThat(b.elector.wakeAt()).isEqualTo(Moment.FOREVER);
    }

    @Test
    void aLinkThatIsCutOneWayIsBypassed() {
        a.unreachable.add(b.id);
        Client client = b.connect();

        for (int ref = 0; ref < 1000; ref++) {
            client.join(ref, "/path/" + ref, "");
        }
        cluster.advance(600);

        assertThat(client.tokens()).hasSize(1000);
    }

    @Test
    void tokensThatRunOutWaitForTheRequestedView() {
        ElectorCluster small = new ElectorCluster(2);
        Client client = small.b.connect();
        for (int ref = 0; ref < 3; ref++) {
            client.join(ref, "/" + ref, "");
        }

        small.advance(6000);
        assertThat(small.a.viewRequests).isEqualTo(2);
        small.nextView(small.a);
        small.advance(10);

        assertThat(client.tokens()).containsExactly(1_000_001L, 1_000_002L, 2_000_001L);
    }

    @Test
    void tokensFitALongAfterTheHighestRecovery() {
        long epochsLeft = Long.MAX_VALUE / ElectionLimits.TOKENS_PER_EPOCH - RecoveryOrder.MAX_FLOOR;

        assertThat(epochsLeft).isGreaterThan(100_000_000_000L);
    }

    @Test
    void replayedPacketsChangeNothingAndTheirAnswersKeepToTheRate() {
        Client leader = b.candidate("leader");
        Client next = c.candidate("next");
        List<Packet> recorded = List.copyOf(b.sent);
        a.sent.clear();

        for (int copy = 0; copy < 1000; copy++) {
            recorded.forEach(it -> a.step(new ElectionEvent.Received(it)));
        }
        cluster.advance(10);

        assertThat(a.sent).hasSizeBetween(90, 110);
        assertThat(leader.tokens()).hasSize(1);
        assertThat(next.tokens()).isEmpty();
    }

    @Test
    void theLongestPathsAndValuesDelayNoGrant() {
        List<Client> clients = List.of(a.connect(), c.connect(), b.connect());
        for (Client client : clients) {
            for (int ref = 0; ref < 1000; ref++) {
                client.send(new ClientRequest.Join(
                        ref, "%0128d".formatted(ref), "i".repeat(64), "v".repeat(512), ElectionLimits.MAX_TTL));
            }
            cluster.advance(3000);
        }
        assertThat(clients.get(0).tokens()).hasSize(1000);

        cluster.voteDown(a, b, c);
        for (int second = 0; second < 122; second++) {
            clients.subList(1, 3).forEach(it -> it.leave(-1)); // Any line keeps a connection open.
            cluster.advance(1000);
        }
        cluster.advance(499);
        assertThat(clients.get(1).tokens()).isEmpty();
        cluster.advance(1500);

        assertThat(clients.get(1).tokens()).hasSize(1000);
    }

    @Test
    void aRefusedRequestChangesNothing() {
        Client client = b.candidate("x");
        ElectionStatus before = b.status();

        client.join(2, "a b", "");
        client.join(2, "/a", "é".repeat(33));
        client.send(new ClientRequest.Join(2, "/a", "", "\ud800", ElectionLimits.MIN_TTL));
        client.send(new ClientRequest.Join(2, "/a", "", "", Duration.ofMillis(1999)));
        client.send(new ClientRequest.Join(2, "/a", "", "", Duration.ofMillis(120_001)));
        client.send(new ClientRequest.Join(2, "/a", "", "", ElectionLimits.MIN_TTL, Duration.ofHours(1), 0, 0, false));
        client.join(1, "/a", "");
        client.leave(2);

        assertThat(client.eventsOf(ClientEvent.Refused.class).map(ClientEvent.Refused::refusal))
                .containsExactly(
                        Refusal.BAD_PATH,
                        Refusal.BAD_ID,
                        Refusal.BAD_VALUE,
                        Refusal.BAD_TTL,
                        Refusal.BAD_TTL,
                        Refusal.BAD_GRACE,
                        Refusal.STALE_REF,
                        Refusal.UNKNOWN_REF);
        assertThat(b.status()).isEqualTo(before);
    }

    @Test
    void oneUsersWatchersLeaveEachOtherUserAShare() {
        Client greedy = b.connect("greedy");
        Client other = b.connect("other");

        watch(greedy, 1001);
        watch(other, 51);

        assertThat(greedy.eventsOf(ClientEvent.Refused.class))
                .map(ClientEvent.Refused::ref)
                .containsExactly(1001L);
        assertThat(other.eventsOf(ClientEvent.Refused.class))
                .map(ClientEvent.Refused::ref)
                .containsExactly(51L);
        assertThat(b.candidate("third").tokens()).hasSize(1);
        other.leave(1);
        assertThat(b.status().usersWithoutRoom()).containsExactly("greedy");
    }

    @Test
    void theSharesOfAllUsersAreBounded() {
        watch(b.connect("greedy"), 1000);
        for (int user = 0; user < 5; user++) {
            watch(b.connect("user" + user), 50);
        }

        assertThat(b.candidate("late").events).containsExactly(new ClientEvent.Refused(1, Refusal.TOO_MANY_REFS, 1000));
    }

    private static void watch(Client client, int count) {
        for (int ref = 1; ref <= count; ref++) {
            client.send(new ClientRequest.Watch(ref, "/watched"));
        }
    }

    @Test
    void updatesForAnUnreachableCoordinatorAreBounded() {
        b.unreachable.addAll(List.of(a.id, c.id));
        Client client = b.connect();

        for (int ref = 0; ref <= 2500; ref++) {
            client.join(ref, "/" + ref, "");
            client.leave(ref);
        }

        assertThat(client.events).contains(new ClientEvent.Refused(2500, Refusal.TOO_MANY_REFS, 1000));
        assertThat(b.status().awaited()).containsOnlyKeys(a.id);
    }
}
