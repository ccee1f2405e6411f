package flip.systems.forecast;

import com.google.common.collect.Sets;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.membership.witness.WitnessStatus;
import java.util.Set;

/**
 * The votes that a cluster would have.
 *
 * @param have votes of the working voters, and of the witness if one of them can use it
 * @param need votes that an agreement needs, and so does each failover
 * @param forLease votes that a lease needs. With an even number of voters these are fewer, so that half of the voters
 *     keep what they hold, although they can take nothing over
 * @param lacksWitness whether the cluster has a witness that would not count
 */
public record Votes(int have, int need, int forLease, boolean lacksWitness) {
    /** Counts the votes if only these servers work. */
    static Votes of(View view, Observations observed, Set<ServerId> working) {
        Set<ServerId> voters = Sets.intersection(view.voters(), working);
        boolean witnessCounts = view.hasWitness()
                && voters.stream()
                        .anyMatch(voter -> observed.witness()
                                .map(it -> canUse(it, voter, observed.self().equals(voter)))
                                .orElse(true));
        return new Votes(
                voters.size() + (witnessCounts ? 1 : 0),
                view.quorum(),
                view.grantsForLease(),
                view.hasWitness() && !witnessCounts);
    }

    /** Returns whether a voter has the casting vote, or could get it. */
    private static boolean canUse(WitnessStatus witness, ServerId voter, boolean isSelf) {
        if (witness.winner().filter(voter::equals).isPresent()) {
            return true;
        }
        if (witness.recovery() == WitnessStatus.Recovery.FOUND) {
            return false;
        }
        // A gateway remembers nothing, so it also lets a voter win after the other one has won and failed.
        boolean isOpen = witness.witness() instanceof Witness.Gateway
                || (witness.winner().isEmpty() && !witness.yielded().contains(voter));
        // A test stays unfinished while the peer cannot reach the store, but that does not keep this server from
        // winning.
        return isOpen
                && witness.state() != WitnessStatus.State.SPLIT
                && (isSelf
                        ? witness.state() != WitnessStatus.State.UNREACHED
                        : !witness.notReadyOn().contains(voter));
    }

    public boolean isQuorum() {
        return have >= need;
    }

    boolean grantsLeases() {
        return have >= forLease;
    }
}
