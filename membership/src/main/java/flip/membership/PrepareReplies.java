package flip.membership;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Vote;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Latest reply of each voter to step 1 of a round, and when it came. */
final class PrepareReplies {
    private record Answer(Moment came, long identity, Message.Promised promised) {
        Vote opinion(int change) {
            return promised.votes().get(change);
        }
    }

    private final TreeMap<ServerId, Answer> answers = new TreeMap<>();

    /** Begins another round. */
    void clear() {
        answers.clear();
    }

    void put(Moment now, ServerId from, long identity, Message.Promised promised) {
        answers.put(from, new Answer(now, identity, promised));
    }

    /** Number of voters that have replied. */
    int count() {
        return answers.size();
    }

    boolean has(ServerId voter) {
        return answers.containsKey(voter);
    }

    /**
     * The reply whose accepted view is the base of the round (R3). At most N - Q voters can lack a chosen view. So
     * among Q or more replies, sorted by ballot, the (N - Q + 1)-th lowest is the lowest that may have been chosen.
     *
     * @param voters N
     * @param quorum Q; at least so many have replied
     * @param rules without R3 the highest ballot is taken, as in plain Paxos
     */
    Message.Promised base(int voters, int quorum, Rules rules) {
        List<Message.Promised> sorted = answers.values().stream()
                .map(Answer::promised)
                .sorted(Comparator.comparing(Message.Promised::acceptedBallot))
                .toList();
        int at = sorted.size() - 1;
        if (rules.has(Rule.BASE_IS_LOWEST_POSSIBLY_CHOSEN)) {
            at = Math.min(at, voters - quorum);
        }
        return sorted.get(at);
    }

    /** Returns the identity with which each voter replied. */
    ImmutableSortedMap<ServerId, Long> identities() {
        return ImmutableSortedMap.copyOf(Maps.transformValues(answers, Answer::identity));
    }

    /** Returns the number of voters that agree to a change, and know that epoch. */
    int votes(int change, long leastEpoch) {
        return (int) answers.values().stream()
                .filter(answer -> answer.promised().knownView().epoch() >= leastEpoch)
                .filter(answer -> answer.opinion(change) instanceof Vote.Agreed)
                .count();
    }

    /** Returns when enough voters may agree to one of the changes at the earliest. */
    Optional<Moment> quorumPossibleAt(int needed) {
        int changes = answers.values().stream()
                .mapToInt(answer -> answer.promised().votes().size())
                .findFirst()
                .orElse(0);
        return IntStream.range(0, changes)
                .mapToObj(change -> quorumPossibleAt(change, needed))
                .flatMap(Optional::stream)
                .min(Moment::compareTo);
    }

    /** Returns when enough voters may agree to a change. */
    private Optional<Moment> quorumPossibleAt(int change, int needed) {
        List<Moment> from = new ArrayList<>();
        for (Answer answer : answers.values()) {
            Vote vote = answer.opinion(change);
            // The wait of a "not yet" counts from when the reply came.
            if (vote instanceof Vote.Agreed) {
                from.add(Moment.NEVER);
            } else if (vote instanceof Vote.NotYet notYet) {
                from.add(answer.came().plus(notYet.in()));
            }
        }
        from.sort(Moment::compareTo);
        return from.size() < needed ? Optional.empty() : Optional.of(from.get(needed - 1));
    }
}
