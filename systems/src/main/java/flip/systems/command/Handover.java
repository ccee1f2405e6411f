package flip.systems.command;

import com.google.common.collect.Maps;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.Backoff;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Move;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The moves that a command waits for: how long they may take, and whether they can still succeed.
 *
 * @param document that orders the moves
 * @param before view in which they were ordered
 */
public record Handover(ClusterSpec document, View before, List<Move> moves) {
    public Handover {
        moves = List.copyOf(moves);
    }

    /** Time that the configuration allows for each {@code down}, and for each {@code alive} with its retries. */
    public Duration timeout() {
        Duration total = Duration.ZERO;
        for (SystemSpec spec : document.systems().values()) {
            long count = moves.stream()
                    .filter(it -> it.isHandover() && it.datum().system().equals(spec.name()))
                    .count();
            if (count > 0) {
                // The data of one group run one after the other.
                int largest = spec.groups().stream()
                        .mapToInt(it -> it.data().size())
                        .max()
                        .orElse(1);
                long turns = Math.min(count, (count - 1) / spec.parallel() + largest);
                total = total.plus(timeoutOfOne(spec).multipliedBy(turns));
            } else if (spec.has(Step.SCRIPTS) && isAnyGained(spec)) {
                // A new or enabled datum gets the time for one alive, because a failure would not end the wait.
                total = total.plus(spec.totalTimeout());
            }
        }
        return total;
    }

    private boolean isAnyGained(SystemSpec spec) {
        return moves.stream()
                .anyMatch(it ->
                        it.datum().system().equals(spec.name()) && !it.gainers().isEmpty());
    }

    /** Time that the configuration allows for one run of its slowest script. */
    public static Duration longestRun(ClusterSpec document) {
        return document.systems().values().stream()
                .map(SystemSpec::totalTimeout)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    private static Duration timeoutOfOne(SystemSpec spec) {
        Duration downAndAlive = spec.totalTimeout().multipliedBy(2);
        Duration total = downAndAlive;
        for (int retry = 1; retry <= spec.retries(); retry++) {
            total = total.plus(new Backoff(spec.retryDelay()).after(retry)).plus(downAndAlive);
        }
        return total;
    }

    /** Finds a move whose target has given up on the datum since the move was ordered, as a new exclusion shows. */
    public Optional<Move> failed(View now) {
        return moves.stream()
                .filter(it -> it.isHandover() && isExcluded(it, now) && !isExcluded(it, before))
                .findFirst();
    }

    private boolean isExcluded(Move move, View view) {
        String system = move.datum().system();
        ServerId to = move.to().get(0);
        return !view.exclusions().isEmpty()
                && view.isExcluded(to, system, move.group(document).group());
    }

    /**
     * Leaves out the further copies of a replicated datum that go only to servers which had given up on it before. An
     * undrain hands those back with the rest, and they may never arrive.
     */
    public Handover withoutBrokenCopies() {
        return new Handover(
                document, before, moves.stream().filter(it -> !isBrokenCopy(it)).toList());
    }

    private boolean isBrokenCopy(Move move) {
        if (move.isHandover() || move.from().isEmpty() || move.gainers().isEmpty()) {
            return false;
        }
        DataGroupName group = move.group(document);
        return move.gainers().stream().allMatch(it -> before.isExcluded(it, group.system(), group.group()));
    }

    /**
     * Returns whether any server has given up on the datum of a move, which that document must have. A server that has
     * given up on the whole system says nothing about this datum, so it counts only if the move leads there.
     */
    public static boolean hasFailedSomewhere(Move move, ClusterSpec inForce, View view) {
        DataGroupName group = move.group(inForce);
        return move.to().stream().anyMatch(it -> view.isExcluded(it, group.system(), group.group()))
                || view.exclusions().stream()
                        .anyMatch(it ->
                                it.system().equals(group.system()) && it.group().equals(group.group()));
    }

    /** Finds a move whose datum belongs elsewhere by now. */
    public Optional<Move> diverted(ClusterSpec inForce, View now) {
        Map<DatumName, Move> planned = Maps.uniqueIndex(Move.ofAll(inForce, now), Move::datum);
        return moves.stream()
                .filter(it -> !it.from().isEmpty() && !it.gainers().isEmpty())
                .filter(it -> Optional.ofNullable(planned.get(it.datum()))
                        .filter(plan -> plan.to().containsAll(it.gainers()))
                        .isEmpty())
                .findFirst();
    }

    /** Systems that follow a leader, and whose data leave it for no server. */
    public List<SystemSpec> leaderless() {
        return document.systems().values().stream()
                .filter(spec -> spec.isFollower() && moves.stream().anyMatch(it -> it.unassigns(spec)))
                .toList();
    }
}
