package flip.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableSortedSet;
import flip.membership.lease.LeaseGrantor;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Moment;
import flip.membership.protocol.Owners;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.View;
import flip.membership.wire.Samples;
import flip.membership.witness.CastingVote;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Reaction to a second view of one epoch. It depends on whose mistake that is. */
final class LearnerTest {
    private static final Moment NOW = new Moment(0);
    private static final View KNOWN = Samples.view();
    private static final View SECOND = new View(
            KNOWN.clusterId(),
            KNOWN.generation(),
            KNOWN.epoch(),
            KNOWN.configVersion(),
            KNOWN.longestBinding(),
            KNOWN.quorum(),
            KNOWN.serverStates(),
            ImmutableSortedSet.of());

    private final LocalServer self = self();
    private final Learner learner = register(self);
    private final Effects effects = new Effects(self.stateTracker());

    private static LocalServer self() {
        ClusterConfig file = Files.of(1, MembershipCluster.quick(), "flip", "flip1");
        Optional<PersistentState> persistentState = Optional.of(Samples.persistentState());
        StateTracker stateTracker = StateTracker.of(persistentState, new SplittableRandom(1));
        return new LocalServer(
                Samples.FLIP,
                AgentVersion.UNKNOWN,
                new SplittableRandom(1),
                stateTracker,
                new Members(Samples.FLIP, NOW),
                new KnownConfigs(text -> file, file, persistentState),
                new SequenceNumbers(stateTracker),
                new ProposedDowns(),
                new ExclusionRequests(),
                new WriteLatency(),
                new VoteSuspension());
    }

    private static Learner register(LocalServer self) {
        LocalIncarnation local = new LocalIncarnation(self, Moment.NEVER);
        LeaseGrantor leaseGrantor = new LeaseGrantor(self);
        CastingVote castingVote = new CastingVote(new LocalPairMember(self, local, new LocalFlags(self, local)), NOW);
        VotePolicy votePolicy = new VotePolicy(self, local, leaseGrantor, new JoinStatus(self, NOW), castingVote, NOW);
        Proposer proposer = new Proposer(
                self,
                new DueChanges(self, local, castingVote),
                votePolicy,
                (former, before, configuration, next) -> next.with(Owners.DEFAULT));
        return new Learner(self, local, votePolicy, proposer, new ForeignViews(self), castingVote);
    }

    @Test
    void aContradictingViewOfAnotherServerIsRefusedAndReportedOnce() {
        assertThat(learner.learned(NOW, SECOND, effects)).isFalse();
        assertThat(learner.learned(NOW, SECOND, effects)).isFalse();

        List<Effect> result = effects.complete();
        assertThat(result).filteredOn(effect -> effect instanceof Effect.Note).hasSize(1);
        assertThat(self.knownView()).isEqualTo(KNOWN);
    }

    /** I1: this server itself counted wrongly or forgot something, so it must stop. */
    @Test
    void aContradictingViewOfAnOwnRoundStopsTheProcess() {
        assertThatThrownBy(() -> learner.chosen(NOW, SECOND, effects))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("I1: two views of one epoch are chosen");
    }

    @Test
    void theKnownViewIsNoNews() {
        assertThat(learner.chosen(NOW, KNOWN, effects)).isFalse();
    }
}
