package flip.membership;

import static java.util.stream.Collectors.joining;

import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.Moment;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.View;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Reason why this server is not part of the cluster yet. Each new reason is reported. */
final class JoinStatus {
    private final LocalServer self;
    private final Moment startedAt;
    private Optional<Reason> reason = Optional.empty();

    /** A reason, and the same in words that do not change while it counts down. */
    private record Reason(String sentence, String steady) {
        static Reason of(String sentence) {
            return new Reason(sentence, sentence);
        }
    }

    JoinStatus(LocalServer self, Moment startedAt) {
        this.self = self;
        this.startedAt = startedAt;
    }

    /** Present reason; empty when this server is part of the cluster. */
    Optional<String> reason() {
        return reason.map(Reason::sentence);
    }

    /** Present reason without its countdown. */
    Optional<String> steadyReason() {
        return reason.map(Reason::steady);
    }

    /** Finds the present reason, and reports it if it is new. */
    void update(Moment now, Effects effects) {
        View known = self.knownView();
        Optional<Reason> next = known.isFormed()
                ? foreignClusterReason(now).or(() -> admissionReason(known)).map(Reason::of)
                : Optional.of(formationReason(now));
        if (next.isPresent() && !next.map(Reason::steady).equals(steadyReason())) {
            effects.note(new Notice.Generic(
                    Notice.Code.JOIN_WAITING, "waiting: " + next.get().sentence()));
        }
        reason = next;
    }

    private Reason formationReason(Moment now) {
        Optional<String> obstacle = formationObstacle(now);
        if (obstacle.isPresent()) {
            return Reason.of(obstacle.get());
        }
        Duration left = formationLeft(now);
        String start = "every voter is there" + (order().isNone() ? "" : " that is not lost") + "; the cluster is ";
        return left.isNegative()
                ? Reason.of(start + "being formed")
                : new Reason(start + "formed in " + left.toMillis() + " ms", start + "formed soon");
    }

    /** Time until this voter has run for long enough to form a cluster; negative after that. */
    Duration formationLeft(Moment now) {
        return self.formationWait().minus(now.since(startedAt));
    }

    /**
     * Reason why this voter cannot agree to form a cluster. All founders must be reached, without a cluster and with
     * the same file. And nobody may be there that was declared lost, or that runs a cluster already.
     */
    Optional<String> formationObstacle(Moment now) {
        ClusterConfig file = self.knownConfigs().latest();
        String formed = founders(id -> isInCluster(now, id));
        if (!formed.isEmpty()) {
            return Optional.of(formed
                    + " belongs to a cluster already, whose quorum must let this server in: run `flip status` there");
        }
        Optional<ServerId> running = self.otherClusterMember(now);
        if (running.isPresent()) {
            return Optional.of(
                    running.get()
                            + " runs in a cluster with this key, so no second one is formed: copy its file here, or choose another key, and restart this agent");
        }
        String missing = founders(id -> !self.isReached(now, id));
        if (!missing.isEmpty()) {
            return Optional.of("no answer yet from " + missing + "; a new cluster needs all its voters");
        }
        String differing = founders(
                id -> !id.equals(self.id()) && !self.members().current(id).offers(file));
        if (!differing.isEmpty()) {
            return Optional.of(differing
                    + " has another configuration than "
                    + self.id()
                    + ", which has version "
                    + file.version()
                    + ": the cluster is formed when every voter has the same");
        }
        return order().lost().stream()
                .filter(id -> isInCluster(now, id))
                .findFirst()
                .map(lost ->
                        lost + " was said to be lost for good, and is there: stop it until the cluster is" + " formed");
    }

    private RecoveryOrder order() {
        return self.stateTracker().current().recovery();
    }

    private String founders(Predicate<ServerId> which) {
        return self.founders().stream().filter(which).map(ServerId::value).collect(joining(", "));
    }

    private boolean isInCluster(Moment now, ServerId id) {
        return self.isReached(now, id) && self.members().current(id).clusterId() != 0;
    }

    /** Reason for a server without a quorum that reaches servers of another cluster. */
    private Optional<String> foreignClusterReason(Moment now) {
        if (self.reachesQuorum(now)) {
            return Optional.empty();
        }
        List<Long> ours = self.knownView().lineage();
        return self.members().all().stream()
                .map(Member::id)
                .filter(id -> isInCluster(now, id)
                        && !ours.contains(self.members().current(id).clusterId()))
                .findFirst()
                .map(id -> "data_dir here is of another cluster than that of "
                        + id
                        + ": on the server that is wrong, stop the agent, copy the right file, and empty data_dir");
    }

    private Optional<String> admissionReason(View known) {
        Optional<String> unusable = self.knownConfigs().whyUnusable(known, self.id());
        if (unusable.isPresent()) {
            return unusable;
        }
        if (self.knownConfigs().inForce(known).isEmpty()) {
            return Optional.of(
                    "the configuration of version " + known.configVersion().version() + " is on its way");
        }
        ServerState state = known.serverStates().get(self.id());
        if (state == null) {
            return Optional.of("the cluster's configuration does not name " + self.id());
        }
        if (state.identity() == self.stateTracker().current().identity()) {
            return Optional.empty();
        }
        return Optional.of(
                state.state() == ServerState.State.UP
                        ? self.id()
                                + " is up in the cluster with another data_dir; this one is let in when"
                                + " that one is down"
                        : self.id() + " is new here; a quorum has to let it in");
    }
}
