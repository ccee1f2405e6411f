package flip.agent.control.command;

import com.google.common.base.Joiner;
import com.google.common.collect.Sets;
import flip.agent.api.ElectionReport;
import flip.agent.config.edit.ConfigDifferences;
import flip.agent.config.host.HostAddress;
import flip.agent.config.host.HostSubnets;
import flip.agent.control.change.PlannedChange;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.command.Handover;
import flip.systems.forecast.AssumedViews;
import flip.systems.placement.Move;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a command has changed, or would change in a dry run, and the sentences about it that all commands share.
 *
 * @param earlier what the steps of a drain have moved before this change
 */
record Outcome(Agreed before, PlannedChange change, Handover handover, List<Move> earlier, boolean isDryRun) {
    ClusterSpec next() {
        return handover.document();
    }

    /** A preview includes the share of a new server, although that moves only when the server has joined. */
    List<Move> moves() {
        if (!joining().isEmpty()) {
            View joined = AssumedViews.withJoined(next(), change.draft().viewUnder(next()), joining());
            return Move.between(before.clusterSpec(), before.view(), next(), joined);
        }
        return Stream.concat(earlier.stream(), handover.moves().stream()).toList();
    }

    /** The servers that a dry run would add. */
    private Set<ServerId> joining() {
        return isDryRun
                ? Sets.difference(
                        next().configuration().roster().ids(),
                        before.clusterSpec().configuration().roster().ids())
                : Set.of();
    }

    boolean takesEffect() {
        return !change.isEmpty() && !isDryRun;
    }

    /** Returns a clause such as "10.0.0.50 moved from web1 to web2"; empty if no server gets anything. */
    Optional<String> moveClause() {
        if (next().revision().isPaused()) {
            return MoveText.of(moves(), "will move", "will go").map(it -> it + " after `flip resume`");
        }
        if (!isDryRun) {
            return MoveText.of(moves(), "moved", "went");
        }
        List<String> joining = joining().stream().map(ServerId::value).toList();
        String when = joining.isEmpty()
                ? ""
                : ", once " + ConfigDifferences.sentence(joining) + (joining.size() == 1 ? " has" : " have")
                        + " joined";
        return MoveText.of(moves(), "would move", "would go").map(it -> it + when);
    }

    String message(Optional<String> clause) {
        return (isDryRun ? "dry run: " : "")
                + change.summary()
                + clause.map(it -> ": " + it).orElse("");
    }

    /** Says what the operator does next, in sentences that each begin with a full stop. */
    String advice() {
        return (next().revision().isPaused() && !change.plan().differences().isEmpty()
                        ? ". Addresses and jobs that are already held keep their old settings" + " until `flip resume`"
                        : "")
                + change.hints().stream().map(it -> ". " + it).collect(Collectors.joining());
    }

    /** Names the servers that were asked whether the configuration works there, and have not answered. */
    Optional<String> silent() {
        return Optional.of(change.plan().silent())
                .filter(it -> !it.isEmpty())
                .map(it -> Joiner.on(", ").join(it) + " did not report in time whether the configuration works there");
    }

    List<String> warnings(ServerId self, ElectionReport elections) {
        ClusterSpec former = before.clusterSpec();
        List<String> warnings = new ArrayList<>(change.plan().warnings());
        silent().ifPresent(warnings::add);
        warnings.addAll(HostAddress.gatewayWarnings(former, next(), self));
        HostSubnets.added(former, next(), self).stream().findFirst().ifPresent(it -> warnings.add(it.sentence()));
        warnings.addAll(RedundancyLosses.between(former, next()));
        warnings.addAll(MoveText.restartWarnings(moves(), former, next()));
        warnings.addAll(MoveText.followerWarnings(moves(), former, next()));
        warnings.addAll(LeaderText.configWarnings(former, next(), elections));
        return warnings;
    }
}
