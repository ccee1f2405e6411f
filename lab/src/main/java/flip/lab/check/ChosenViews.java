package flip.lab.check;

import static java.util.Comparator.comparingLong;

import flip.membership.protocol.Ballot;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.PersistentState;
import flip.membership.protocol.Round;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * All views that were ever chosen, as the disks show it. A view is chosen as soon as a quorum of voters has durably
 * accepted it with one ballot (Paxos Made Simple, §2.2).
 */
public final class ChosenViews {
    private static final Comparator<Round> ROUNDS =
            comparingLong(Round::clusterId).thenComparingLong(Round::generation).thenComparing(Round::ballot);

    private record Term(long clusterId, long number) implements Comparable<Term> {
        private static final Comparator<Term> ORDER =
                comparingLong(Term::clusterId).thenComparingLong(Term::number);

        @Override
        public int compareTo(Term other) {
            return ORDER.compare(this, other);
        }
    }

    private record Proposal(View view, TreeSet<ServerId> accepted) {}

    private static final int ROUNDS_KEPT = 512;

    private final TreeMap<Term, View> byEpoch = new TreeMap<>();
    private final TreeMap<Term, VoterSet> byGeneration = new TreeMap<>();
    private final TreeMap<Round, Proposal> open = new TreeMap<>(ROUNDS);
    /** Winner of the casting vote of each generation, as its disk shows it. */
    private final TreeMap<Term, ServerId> winners = new TreeMap<>();

    private final EndedIncarnations ended = new EndedIncarnations();
    private Optional<View> highest = Optional.empty();
    private long count;

    /** Takes in a persistent state that has become durable. Returns the choice that it completes, if any. */
    Optional<ChosenView> durable(ServerId server, PersistentState persistentState) {
        View known = persistentState.knownView();
        Term term = new Term(known.clusterId(), known.generation());
        boolean wins = persistentState.witness().outcome().hasWon() && !winners.containsKey(term);
        if (wins) {
            winners.put(term, server);
        }
        if (persistentState.acceptedBallot().equals(Ballot.ZERO)) {
            return Optional.empty();
        }
        View view = persistentState.accepted();
        // Before a cluster forms, a server with a new disk may use a ballot again for another one.
        long clusterId = known.isFormed() ? known.clusterId() : view.clusterId();
        Round round = new Round(clusterId, known.generation(), persistentState.acceptedBallot());
        Proposal proposal = open.computeIfAbsent(round, unknown -> new Proposal(view, new TreeSet<>()));
        if (!proposal.view().equals(view)) {
            throw new Violation("I1", "two views with ballot " + round + ": " + proposal.view() + ", " + view);
        }
        VoterSet electorate = electorate(round, view);
        if (!electorate.has(server, persistentState.identity())) {
            return Optional.empty();
        }
        // W3: a win makes a quorum of what the winner has accepted before.
        int before = wins ? proposal.accepted().size() : countVotes(term, proposal.accepted());
        proposal.accepted().add(server);
        return before < electorate.quorum() && countVotes(term, proposal.accepted()) >= electorate.quorum()
                ? Optional.of(choose(round, view))
                : Optional.empty();
    }

    /** Number of votes of these voters. The winner of that generation has two. */
    int countVotes(long clusterId, long generation, Collection<ServerId> voters) {
        return countVotes(new Term(clusterId, generation), voters);
    }

    private int countVotes(Term generation, Collection<ServerId> voters) {
        ServerId winner = winners.get(generation);
        return voters.size() + (winner != null && voters.contains(winner) ? 1 : 0);
    }

    private ChosenView choose(Round round, View view) {
        Term epoch = new Term(view.clusterId(), view.epoch());
        View same = byEpoch.get(epoch);
        if (same != null && !same.equals(view)) {
            throw new Violation("I1", "two views chosen for epoch " + view.epoch() + ": " + same + ", " + view);
        }
        byEpoch.put(epoch, view);
        byGeneration.putIfAbsent(new Term(view.clusterId(), view.generation()), VoterSet.of(view));
        if (highest.isEmpty() || isAhead(round, view, highest.get())) {
            highest = Optional.of(view);
        }
        count += same == null ? 1 : 0;
        while (open.size() > ROUNDS_KEPT) {
            open.pollFirstEntry();
        }
        Optional<View> before = Optional.ofNullable(byEpoch.get(new Term(view.clusterId(), view.epoch() - 1)));
        ended.chosen(view, before.orElse(View.NONE).serverStates());
        return new ChosenView(round, view, before, same == null);
    }

    /** Returns whether a view is ahead: of two related clusters the successor, else the one that formed last. */
    private static boolean isAhead(Round round, View view, View highest) {
        if (view.clusterId() == highest.clusterId()) {
            return view.epoch() > highest.epoch();
        }
        return view.succeeds(highest) || (round.generation() == 0 && !highest.succeeds(view));
    }

    private VoterSet electorate(Round round, View view) {
        if (round.generation() == 0) {
            return VoterSet.forming(view);
        }
        VoterSet found = byGeneration.get(new Term(round.clusterId(), round.generation()));
        if (found == null) {
            throw new Violation("I5", "accepted in a generation that nobody chose: " + round + ", " + view);
        }
        return found;
    }

    /** Number of voters that must agree in that round. */
    int quorum(Round round, View view) {
        return electorate(round, view).quorum();
    }

    /** Whether that identity of the server votes in that round. */
    boolean isVoter(Round round, View view, ServerId server, long identity) {
        return electorate(round, view).has(server, identity);
    }

    /** Chosen view of that epoch. */
    Optional<View> chosen(long clusterId, long epoch) {
        return Optional.ofNullable(byEpoch.get(new Term(clusterId, epoch)));
    }

    /** Returns whether a chosen view shows that this incarnation has ended. */
    boolean isOver(long clusterId, ServerId server, Incarnation incarnation) {
        return ended.isOver(clusterId, server, incarnation);
    }

    /** Chosen view with the highest epoch. */
    public Optional<View> highest() {
        return highest;
    }

    /** Number of chosen views. */
    public long count() {
        return count;
    }

    /**
     * Returns whether these servers, with their present identities, are a quorum of each generation since that one.
     * Then they can find out what was chosen, and go on from there.
     */
    public boolean canGoOn(Map<ServerId, Long> identities, long clusterId, long fromGeneration) {
        return byGeneration
                .subMap(new Term(clusterId, fromGeneration), true, new Term(clusterId, Long.MAX_VALUE), true)
                .entrySet()
                .stream()
                .allMatch(it -> countVotes(it.getKey(), it.getValue().among(identities))
                        >= it.getValue().quorum());
    }
}
