package flip.membership;

import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;

/**
 * Takes in views that are said to be chosen, like the learner of Paxos. Within a cluster, a higher epoch replaces the
 * known view. A view with another generation ends the present one (R12). Views of other clusters are kept apart, and
 * never acted on. A server without a cluster adopts its first view here.
 */
final class Learner {
    private final LocalServer self;
    private final LocalIncarnation local;
    private final VotePolicy votePolicy;
    private final Proposer proposer;
    private final ForeignViews foreignViews;
    private final CastingVote castingVote;
    private final RateLimit contradictions = Effects.warningLimit();

    Learner(
            LocalServer self,
            LocalIncarnation local,
            VotePolicy votePolicy,
            Proposer proposer,
            ForeignViews foreignViews,
            CastingVote castingVote) {
        this.self = self;
        this.local = local;
        this.votePolicy = votePolicy;
        this.proposer = proposer;
        this.foreignViews = foreignViews;
        this.castingVote = castingVote;
    }

    /**
     * Takes in a view that a round of this server has chosen. Only this server can break I1 here, because a round ends
     * as soon as a view of its epoch is known.
     *
     * @return whether the view was news
     */
    boolean chosen(Moment now, View view, Effects effects) {
        View known = self.knownView();
        if (contradictsKnown(view, known)) {
            throw new AssertionError("I1: two views of one epoch are chosen: " + known + ", " + view);
        }
        return learned(now, view, effects);
    }

    /**
     * Takes in a view that another server calls chosen.
     *
     * <p>I1 and I2 depend on this method: it accepts only a higher epoch of the same cluster.
     *
     * @return whether the view was news
     */
    boolean learned(Moment now, View view, Effects effects) {
        View known = self.knownView();
        if (!known.isFormed()) {
            return shouldAdopt(now, view) && adopted(now, view, effects);
        }
        if (view.clusterId() != known.clusterId()) {
            if (view.isFormed()) {
                foreignViews.received(view);
            }
            return false;
        }
        if (contradictsKnown(view, known)) {
            // One of the two servers has a wrong view. This server keeps its own, so that a faulty peer cannot stop it.
            effects.note(
                    now,
                    contradictions,
                    new Notice.Generic(
                                    Notice.Code.VIEW_CONFLICT,
                                    "a server says that another view "
                                            + known.epoch()
                                            + " was agreed to than the one that is known here; its view is not taken:"
                                            + " look for a server that runs another version of flip")
                            .with("epoch", known.epoch()));
            return false;
        }
        // Only a second winner has a higher epoch in an earlier generation (W8).
        if (view.epoch() <= known.epoch() || view.generation() < known.generation()) {
            return false;
        }
        if (isReplacedIn(view)) {
            effects.add(new Effect.Halt("another machine has come in as "
                    + self.id()
                    + ": two machines have one id, or one machine two data_dirs; give each"
                    + " its own id"));
            return false;
        }
        if (view.generation() != known.generation()) {
            local.leaseHolder().generationEnds(known, local.incarnation());
            enterGeneration(now, view);
        } else {
            self.stateTracker().learned(view);
            proposer.learned();
        }
        viewLearned(view);
        return true;
    }

    /**
     * Returns whether a view has the epoch of the known one and another content. At most one of them was chosen (I1).
     */
    private static boolean contradictsKnown(View view, View known) {
        return view.clusterId() == known.clusterId() && view.epoch() == known.epoch() && !view.equals(known);
    }

    private boolean isReplacedIn(View view) {
        long identity = self.stateTracker().current().identity();
        return self.serverState().isPresent()
                && view.stateOf(self.id())
                        .filter(after -> after.identity() != identity)
                        .isPresent();
    }

    private boolean shouldAdopt(Moment now, View view) {
        if (!view.isFormed()) {
            return false;
        }
        ServerState serverState = view.serverStates().get(self.id());
        boolean own = serverState != null
                && serverState.identity() == self.stateTracker().current().identity();
        // A cluster with vacant seats may have fewer voters than the quorum of the file.
        // An old file may lack the voters altogether.
        boolean isFileOld = self.otherClusterMember(now).isPresent() && view.isVoterOrVacant(self.id());
        boolean met =
                (isFileOld || view.isRecovered() || view.isVacant(self.id())) && self.isQuorumActing(now, view, 0);
        return own || met || self.isQuorumIn(now, view.clusterId());
    }

    private boolean adopted(Moment now, View view, Effects effects) {
        ServerState serverState = view.serverStates().get(self.id());
        enterGeneration(now, view);
        viewLearned(view);
        if (serverState == null) {
            effects.note(new Notice.Generic(
                            Notice.Code.SERVER_REFUSED,
                            "the cluster does not know " + self.id() + ": its configuration has to name this server")
                    .with("server", self.id()));
        }
        return true;
    }

    private void enterGeneration(Moment now, View view) {
        self.stateTracker().entered(view);
        votePolicy.generationEntered(now);
        proposer.generationEntered();
        castingVote.generationEntered();
    }

    private void viewLearned(View view) {
        self.proposedDowns().learned(view);
        self.knownConfigs().learned(view);
        self.rememberConfigurations(view);
        self.members().add(view.serverStates().keySet());
    }
}
