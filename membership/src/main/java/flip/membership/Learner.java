package flip.membership;

import flip.membership.protocol.Moment;
import flip.membership.protocol.RateLimit;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import flip.membership.witness.CastingVote;

/**
 * The learner of Paxos: it receives the views that a quorum has chosen, and keeps the newest as this server's known
 * view.
 *
 * <p>A chosen view comes from a round of this server's own {@link Proposer}, or from another server. Each view is
 * complete in itself, so there is no log to replay, and a server that has missed some views simply skips them. Messages
 * can arrive late or twice, which is why a view replaces the known one only if it belongs to the same cluster and has a
 * higher epoch (I1, I2). The server acts on it later, when {@link Membership} hears that it is on the disk.
 *
 * <p>Three kinds of view need more than that. A view of a later generation, that is, of a new set of voters, ends the
 * present generation and any round that is under way in it (R12). A view of another cluster, which can exist after a
 * recovery or a restored disk, is set aside in {@link ForeignViews} and not acted on. Finally, a server that belongs to
 * no cluster yet joins one by adopting its first view here.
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
     * Takes in a view that a round of this server has chosen. A round ends as soon as any view of its epoch is known,
     * so a contradiction here is a bug in this server, and stops it (I1).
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
     * <p>Only a higher epoch of the same cluster is accepted, so that a late message cannot take this server back to an
     * old view, or give it a second view for one epoch (I1, I2).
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
                                    "another server disagrees with this one about the cluster's decision number "
                                            + known.epoch()
                                            + ", so this server keeps its own record of it;"
                                            + " look for a server that runs a different version of flip")
                            .with("epoch", known.epoch()));
            return false;
        }
        // A higher epoch in an earlier generation can only come from a peer that also had the casting vote, and chose
        // views of its own. Those must not replace ours (W8).
        if (view.epoch() <= known.epoch() || view.generation() < known.generation()) {
            return false;
        }
        if (isReplacedIn(view)) {
            effects.add(new Effect.Halt("another machine has joined the cluster as "
                    + self.id()
                    + ": either two machines have the same id, or one machine has two data_dirs; give each"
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
        viewLearned(now, view);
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
        // Normally a server joins the cluster to which a quorum of the voters in its file belongs. But a cluster with
        // vacant seats may have too few voters for that, and an old file may not list them at all, so in these cases a
        // quorum of the view's own voters is enough.
        boolean isFileOld = self.otherClusterMember(now).isPresent() && view.isVoterOrVacant(self.id());
        boolean met =
                (isFileOld || view.isRecovered() || view.isVacant(self.id())) && self.isQuorumActing(now, view, 0);
        return own || met || self.isQuorumIn(now, view.clusterId());
    }

    private boolean adopted(Moment now, View view, Effects effects) {
        ServerState serverState = view.serverStates().get(self.id());
        enterGeneration(now, view);
        viewLearned(now, view);
        if (serverState == null) {
            effects.note(new Notice.Generic(
                            Notice.Code.SERVER_REFUSED,
                            "the cluster does not know " + self.id()
                                    + ": add this server to the cluster's configuration")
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

    private void viewLearned(Moment now, View view) {
        self.proposedDowns().learned(view);
        self.knownConfigs().learned(view);
        self.rememberConfigurations(view);
        self.members().add(now, view.serverStates().keySet());
    }
}
