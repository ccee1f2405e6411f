package flip.systems.diagnosis;

import flip.membership.protocol.ServerId;
import flip.membership.witness.WitnessRequest;
import flip.membership.witness.WitnessStatus;
import flip.membership.witness.WitnessStatus.State;
import flip.systems.diagnosis.Finding.Cause;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Judges what a node knows of the witness of its pair. */
public final class WitnessHealth {
    /** Time that both servers get for their first test of the witness, before a missing result is a problem. */
    private static final Duration TEST_TIMEOUT = WitnessRequest.Claim.TIMEOUT.plusSeconds(2);

    private final NodeStatus status;
    private final WitnessStatus witness;
    private final boolean isTestOverdue;

    /** Whether the pair could use its witness. */
    public enum Summary {
        READY,
        /** A first test has not ended yet. */
        UNTESTED,
        /** A server has the casting vote, or has yielded it. */
        DECIDED,
        /** One of the two servers cannot use the witness. */
        UNREACHED,
        /** The two servers have read different winners. */
        SPLIT
    }

    private WitnessHealth(NodeStatus status, WitnessStatus witness, Duration generationAge) {
        this.status = status;
        this.witness = witness;
        isTestOverdue = generationAge.compareTo(TEST_TIMEOUT) > 0;
    }

    /**
     * Returns the health of the witness; empty if the generation has none.
     *
     * @param generationAge time for which this agent has run in this generation
     */
    public static Optional<WitnessHealth> of(NodeStatus status, Duration generationAge) {
        return status.witness().map(it -> new WitnessHealth(status, it, generationAge));
    }

    public Summary summary() {
        if (witness.state() == State.SPLIT) {
            return Summary.SPLIT;
        }
        if (witness.state() == State.UNREACHED || !failingPeers().isEmpty()) {
            return Summary.UNREACHED;
        }
        if (witness.winner().isPresent() || !witness.yielded().isEmpty()) {
            return Summary.DECIDED;
        }
        return witness.isReady() ? Summary.READY : Summary.UNTESTED;
    }

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        if (witness.state() == State.SPLIT) {
            findings.add(Finding.of(ProblemCode.WITNESS_SPLIT));
        } else if (witness.state() == State.UNREACHED) {
            // The other server's test needs this server's part, so its failure would only repeat this problem.
            findings.add(
                    Finding.of(ProblemCode.WITNESS_UNREACHED, status.self()).because(Cause.LOCAL));
        } else {
            failingPeers().forEach(it -> findings.add(Finding.of(ProblemCode.WITNESS_UNREACHED, it)));
        }
        if (!witness.slowAnswer().isZero() && witness.state() != State.UNREACHED) {
            findings.add(Finding.of(ProblemCode.WITNESS_SLOW, status.self()));
        }
        witness.winner()
                .filter(it -> isReached(it) && status.reachedVoters() >= status.quorum())
                .ifPresent(it -> findings.add(Finding.of(ProblemCode.WITNESS_DECIDED, it)));
        return findings;
    }

    /** Says why the witness does not make up for the missing voter, if the casting vote is the reason. */
    Optional<Finding> missingQuorum() {
        List<ServerId> others = status.view().voters().stream()
                .filter(it -> !it.equals(status.self()))
                .toList();
        if (witness.recovery() != WitnessStatus.Recovery.NONE) {
            boolean isFound = witness.recovery() == WitnessStatus.Recovery.FOUND;
            return Optional.of(noQuorum(others.getFirst(), isFound ? Cause.RECOVERED : Cause.RECOVERY_UNCHECKED));
        }
        boolean hasYielded = witness.yielded().contains(status.self());
        boolean cannotGetVote =
                hasYielded || witness.winner().filter(others::contains).isPresent();
        // If the other server answers and there is still no quorum, it has lost its state and with it its vote.
        if (cannotGetVote && others.size() == 1 && isReachedOutsideOtherClusters(others.get(0))) {
            return Optional.of(noQuorum(others.get(0), Cause.WINNER_LOST_DISK));
        }
        Optional<ServerId> peer = others.stream().filter(it -> !isReached(it)).findFirst();
        if (witness.isAddressInUse()) {
            return peer.map(it -> noQuorum(it, Cause.ADDRESS_IN_USE));
        }
        return witness.winner()
                .filter(it -> !isReached(it))
                .map(it -> noQuorum(it, Cause.WINNER_UNREACHABLE))
                .or(() -> peer.filter(it -> hasYielded)
                        .map(it -> noQuorum(it, witness.yielded().contains(it) ? Cause.BOTH_YIELDED : Cause.YIELDED)));
    }

    private static Finding noQuorum(ServerId missing, Cause cause) {
        return Finding.of(ProblemCode.NO_QUORUM, missing).because(cause);
    }

    /**
     * Other servers that have not passed their test. A server that is gone is left out, because its last report is
     * stale.
     */
    private List<ServerId> failingPeers() {
        return witness.notReadyOn().stream()
                .filter(it ->
                        isTestOverdue && isReached(it) && !witness.yielded().contains(it))
                .toList();
    }

    /**
     * A server that has joined another cluster may be serving there. It must not be reported as having lost its disk,
     * because the remedy for that is a recovery, which would give each address two owners.
     */
    private boolean isReachedOutsideOtherClusters(ServerId id) {
        NodeStatus.ServerStatus server = status.servers().get(id);
        return server != null && server.reached() && !server.inOtherCluster();
    }

    private boolean isReached(ServerId id) {
        NodeStatus.ServerStatus server = status.servers().get(id);
        return id.equals(status.self()) || (server != null && server.reached());
    }
}
