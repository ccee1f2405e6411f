package flip.systems.forecast;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.membership.witness.WitnessStatus;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.placement.Move;
import flip.systems.status.AddressPings;
import flip.systems.status.NodeStatus;
import flip.systems.status.TakeoverWait;
import java.util.List;
import java.util.Optional;

/**
 * What one server sees of its cluster beyond the agreed view. The view alone is misleading just when there is trouble:
 * without a quorum it still has dead servers as up, and in a pause it names owners that have not taken over.
 *
 * @param silent servers that do not answer, whatever the view says
 * @param unableToVote voters that are not reached, cannot write to their disks, or belong to another cluster
 * @param unagreed what servers have reported about their health, if the view does not have that yet
 * @param witness empty if there is none, or if it is assumed to work
 * @param holders servers that are known to hold each datum
 * @param missing data that their owners should have acquired by now, or that have failed and found no new holder
 * @param unreleased data whose takeover is blocked, each with the servers on which its {@code down} fails
 * @param unanswered addresses that no longer answer the pings of the other servers, each with its holder
 * @param waits data that an owner lacks because it may not take them over yet
 */
public record Observations(
        ServerId self,
        ImmutableSet<ServerId> silent,
        ImmutableSet<ServerId> unableToVote,
        ImmutableMap<ServerId, ServerConditions> unagreed,
        Optional<WitnessStatus> witness,
        ImmutableMap<DatumName, ImmutableList<ServerId>> holders,
        ImmutableSet<DatumName> missing,
        ImmutableSetMultimap<DatumName, ServerId> unreleased,
        ImmutableSetMultimap<DatumName, ServerId> unanswered,
        ImmutableMap<DatumName, TakeoverWait> waits) {

    public static Observations of(NodeStatus status, Timing timing, List<AddressPings.Silence> silences) {
        ImmutableSortedSet<ServerId> silent = ImmutableSortedSet.copyOf(Sets.union(
                NodeStatus.unheardNonVoters(
                        status.self(),
                        status.view(),
                        status.servers(),
                        status.reachedVoters() >= status.quorum(),
                        timing),
                Maps.filterValues(status.servers(), NodeStatus.ServerStatus::suspected)
                        .keySet()));
        ImmutableMap.Builder<DatumName, ImmutableList<ServerId>> holders = ImmutableMap.builder();
        ImmutableSet.Builder<DatumName> missing = ImmutableSet.builder();
        ImmutableMap.Builder<DatumName, TakeoverWait> waits = ImmutableMap.builder();
        status.systems().forEach((name, system) -> {
            system.groups().forEach((groupName, group) -> {
                boolean isMissing = isMissing(status.view(), name, groupName, group);
                Optional<TakeoverWait> wait =
                        group.holders().containsAll(group.owners()) ? Optional.empty() : TakeoverWait.of(system, group);
                for (String id : group.data().keySet()) {
                    wait.ifPresent(it -> waits.put(new DatumName(name, id), it));
                    holders.put(new DatumName(name, id), group.holders());
                    if (isMissing) {
                        missing.add(new DatumName(name, id));
                    }
                }
            });
        });
        ImmutableMap.Builder<ServerId, ServerConditions> unagreed = ImmutableMap.builder();
        status.servers().forEach((id, server) -> server.unagreed().ifPresent(it -> unagreed.put(id, it)));
        return new Observations(
                status.self(),
                silent,
                ImmutableSortedSet.copyOf(
                        Maps.filterValues(status.servers(), it -> !it.canVote()).keySet()),
                unagreed.buildOrThrow(),
                status.witness(),
                holders.buildKeepingLast(),
                missing.build(),
                unreleased(status),
                silences.stream()
                        .collect(ImmutableSetMultimap.toImmutableSetMultimap(
                                AddressPings.Silence::datum, AddressPings.Silence::owner)),
                waits.buildKeepingLast());
    }

    private static ImmutableSetMultimap<DatumName, ServerId> unreleased(NodeStatus status) {
        return status.blockingReleases().stream()
                .collect(ImmutableSetMultimap.toImmutableSetMultimap(it -> it.name(), it -> it.server()));
    }

    /** While flip tries a failing group on one server after the other, the present owner is seldom overdue yet. */
    private static boolean isMissing(View view, String system, String groupName, NodeStatus.GroupStatus group) {
        return switch (group.outage()) {
            case NONE -> false;
            case POSSIBLE ->
                group.holders().isEmpty()
                        && view.serverStates().keySet().stream().anyMatch(it -> view.isExcluded(it, system, groupName));
            case CERTAIN -> true;
        };
    }

    /** Assumes that all servers and the witness work, and that each datum is held by its owners. */
    public static Observations flawless(ClusterSpec document, View view) {
        return new Observations(
                document.configuration().roster().ids().first(),
                ImmutableSet.of(),
                ImmutableSet.of(),
                ImmutableMap.of(),
                Optional.empty(),
                Move.ofAll(document, view).stream().collect(ImmutableMap.toImmutableMap(Move::datum, Move::to)),
                ImmutableSet.of(),
                ImmutableSetMultimap.of(),
                ImmutableSetMultimap.of(),
                ImmutableMap.of());
    }

    public ImmutableList<ServerId> holders(DatumName datum) {
        return holders.getOrDefault(datum, ImmutableList.of());
    }
}
