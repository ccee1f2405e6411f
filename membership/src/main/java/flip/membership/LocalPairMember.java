package flip.membership;

import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Header;
import flip.membership.protocol.Moment;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.protocol.WitnessState;
import flip.membership.witness.PairMember;
import flip.membership.witness.Peer;
import java.time.Duration;
import java.util.Optional;

/**
 * Shows the package {@code witness} only those parts of this server that it needs, so that the rest can stay
 * package-private.
 */
record LocalPairMember(LocalServer self, LocalIncarnation local, LocalFlags flags) implements PairMember {
    @Override
    public Optional<Peer> peer() {
        View known = knownView();
        return self.peer().map(id -> {
            MemberIdentity peer =
                    self.members().identity(id, known.stateOf(id).orElseThrow().identity());
            return new Peer(
                    id,
                    peer.reachedAt(),
                    peer.flags(),
                    peer.isInGenerationOf(known),
                    peer.isSilentSinceLastWill(),
                    self.members().current(id).heardAt().isAfter(peer.heardAt()),
                    peer.writeLatency());
        });
    }

    @Override
    public ServerId id() {
        return self.id();
    }

    @Override
    public View knownView() {
        return self.knownView();
    }

    @Override
    public Optional<ClusterConfig> configuration() {
        return self.knownConfigs().inForce(knownView());
    }

    @Override
    public ClusterConfig latestConfiguration() {
        return self.knownConfigs().latest();
    }

    @Override
    public ClusterConfig parse(String text) {
        return self.knownConfigs().read(text);
    }

    @Override
    public PersistentState state() {
        return self.state();
    }

    @Override
    public PersistentState durableState() {
        return self.durableState();
    }

    @Override
    public void remember(WitnessState state) {
        self.stateTracker().witness(state);
    }

    @Override
    public void rewriteState() {
        self.stateTracker().rewrite();
    }

    @Override
    public boolean hasWrittenSince(Moment moment) {
        return self.writeLatency().hasWrittenSince(moment);
    }

    @Override
    public Write lastWrite() {
        return self.writeLatency().lastWrite();
    }

    @Override
    public Duration writeLatency(Moment now) {
        return self.writeLatency().estimate(now);
    }

    @Override
    public boolean isDiskFailing() {
        return flags.isDiskFailing();
    }

    @Override
    public boolean isGenerationDurable() {
        return self.isGenerationDurable();
    }

    @Override
    public boolean hasCastingVote(ServerId voter) {
        return self.hasCastingVote(knownView(), voter);
    }

    @Override
    public void suspendVote(boolean isSuspended) {
        self.voteSuspension().set(isSuspended);
    }

    @Override
    public boolean hasFlag(ServerId voter, Header.Flag flag) {
        return self.hasFlag(knownView(), voter, flag);
    }

    @Override
    public ServerConditions conditions() {
        return self.exclusionRequests().conditionsOf(id());
    }

    @Override
    public Moment leaseUntil() {
        return local.leaseUntil();
    }

    @Override
    public boolean isStopping() {
        return local.isStopping();
    }

    @Override
    public Moment releasedAt() {
        return local.releasedAt();
    }
}
