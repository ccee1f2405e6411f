package flip.membership;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import flip.membership.protocol.Change;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.OwnerHistory;
import flip.membership.protocol.Owners;
import flip.membership.protocol.PrimaryHistory;
import flip.membership.protocol.RecoveryHistory;
import flip.membership.protocol.RecoveryOrder;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServerStates;
import flip.membership.protocol.View;
import flip.membership.protocol.ViewExtensions;
import flip.membership.wire.ConditionCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** Builds the next view from a base and agreed changes. It decides nothing. */
final class ViewBuilder {
    private final View base;
    private final TreeMap<ServerId, ServerState> serverStates;
    private final TreeSet<Exclusion> exclusions;
    private final TreeMap<ServerId, ServerConditions> conditions;
    private final List<Change> made = new ArrayList<>();
    private long generation;
    private ConfigVersion configVersion;
    private Duration longestBinding;
    private int quorum;
    private RecoveryHistory recoveryHistory;
    private long witness;

    ViewBuilder(View base) {
        this.base = base;
        serverStates = new TreeMap<>(base.serverStates());
        exclusions = new TreeSet<>(base.exclusions());
        conditions = new TreeMap<>(base.conditions());
        generation = base.generation();
        configVersion = base.configVersion();
        longestBinding = base.longestBinding();
        quorum = base.quorum();
        recoveryHistory = base.recoveryHistory();
        witness = base.witness();
    }

    /**
     * The first view of a new cluster, in which every server is out. Its epoch is one above the floor. After a recovery
     * the epoch is one above all that the survivors can have heard of.
     *
     * @param configuration the configuration that all voters have
     * @param identities the identity with which each founder has answered
     * @param recovery the recovery order, if the cluster is formed by one
     * @param epochFloor see {@link Membership#setEpochFloor}
     * @param random draws the cluster id
     */
    static View first(
            ClusterConfig configuration,
            Map<ServerId, Long> identities,
            RecoveryOrder recovery,
            long epochFloor,
            RandomGenerator random) {
        int voters = 0;
        ImmutableSortedMap.Builder<ServerId, ServerState> serverStates = ImmutableSortedMap.naturalOrder();
        for (Server server : configuration.roster().servers()) {
            long identity = identities.getOrDefault(server.id(), 0L);
            boolean votes = server.voter() && !recovery.lost().contains(server.id());
            serverStates.put(server.id(), new ServerState(new Incarnation(identity, 0), ServerState.State.OUT, votes));
            voters += votes ? 1 : 0;
        }
        RecoveryHistory recoveryHistory = recovery.isNone()
                ? RecoveryHistory.NONE
                : new RecoveryHistory(recovery.formerClusterIds(), recovery.epoch(), recovery.lost())
                        .withVacant(Sets.intersection(
                                recovery.lost(), configuration.roster().voters()));
        return new View(
                1 + random.nextLong(Long.MAX_VALUE - 1),
                1,
                (recovery.isNone() ? epochFloor : recovery.epoch()) + 1,
                configuration.configVersion(),
                Comparators.max(
                        recovery.longestBinding(), configuration.timing().longestBinding()),
                configuration.quorumOf(voters),
                new ServerStates(serverStates.build()),
                ImmutableSortedSet.of(),
                ImmutableSortedMap.of(),
                recoveryHistory,
                configuration.witnessOf(voters),
                Owners.DEFAULT,
                ViewExtensions.NONE);
    }

    /**
     * Has Java link the switch over the changes, which takes milliseconds at its first use. The first view that a
     * server proposes is often that of a failover.
     */
    static void warmUp(KnownConfigs knownConfigs) {
        new ViewBuilder(View.NONE).make(new Change.Form(View.NONE.configVersion()), knownConfigs);
    }

    /** Makes a change, if it fits the view with the changes so far. */
    void make(Change change, KnownConfigs knownConfigs) {
        // R12: a view that changes the voters changes nothing else, so no further change may follow one that has ended
        // the generation.
        if (generation == base.generation() && apply(change, knownConfigs)) {
            made.add(change);
        }
    }

    private boolean apply(Change change, KnownConfigs knownConfigs) {
        return switch (change) {
            case Change.Down down ->
                isUpAs(down.server(), down.incarnation())
                        && setState(down.server(), ServerState.State.DOWN, down.incarnation());
            case Change.Up up -> {
                ServerState serverState = serverStates.get(up.server());
                yield serverState != null
                        && serverState.isBefore(up.incarnation())
                        && setState(up.server(), ServerState.State.UP, up.incarnation());
            }
            case Change.Leaving leaving -> markLeaving(leaving);
            case Change.Out out -> {
                ServerState serverState = serverStates.get(out.server());
                // The view records the incarnation that has ended, and not the new one that proves it.
                yield serverState != null
                        && serverState.state() == ServerState.State.UP
                        && serverState.isBefore(out.incarnation())
                        && setState(out.server(), ServerState.State.OUT, serverState.incarnation());
            }
            case Change.Admit admit -> admit(admit, knownConfigs);
            case Change.Configure configure ->
                knownConfigs
                        .find(configure.configVersion())
                        .filter(found -> found.version() > configVersion.version())
                        .filter(found -> base.hasRoomFor(found.roster()))
                        // The owners in the base are indexes into its document, so a proposer without that cannot carry
                        // them over to a new one.
                        .filter(found -> knownConfigs.inForce(base).isPresent())
                        .filter(found -> made.isEmpty() || !base.endsGeneration(found))
                        .map(this::configure)
                        .isPresent();
            case Change.Renew renew -> renew(renew);
            case Change.SetConditions set -> setConditions(set.server(), set.conditions());
            case Change.Exclude exclude ->
                isUp(exclude.exclusion().server())
                        && keptExclusions().size() < View.MAX_EXCLUSIONS
                        && exclusions.add(exclude.exclusion());
            case Change.Include include -> exclusions.remove(include.exclusion());
            case Change.Form _ -> false;
        };
    }

    private boolean renew(Change.Renew change) {
        if (!made.isEmpty() || change.generation() != generation) {
            return false;
        }
        generation++;
        return true;
    }

    private boolean markLeaving(Change.Leaving change) {
        ServerState was = serverStates.get(change.server());
        if (was == null || !was.isUp(change.incarnation()) || was.leaving()) {
            return false;
        }
        serverStates.put(change.server(), new ServerState(was.incarnation(), was.state(), was.voter(), true));
        return true;
    }

    private boolean isUpAs(ServerId id, Incarnation incarnation) {
        ServerState serverState = serverStates.get(id);
        return serverState != null && serverState.isUp(incarnation);
    }

    private boolean setState(ServerId id, ServerState.State state, Incarnation incarnation) {
        serverStates.computeIfPresent(id, (same, was) -> new ServerState(incarnation, state, was.voter()));
        return true;
    }

    private boolean admit(Change.Admit admit, KnownConfigs knownConfigs) {
        ServerState serverState = serverStates.get(admit.server());
        boolean seat = base.isVoterOrVacant(admit.server());
        if (serverState == null || !view().fits(admit) || (seat && !made.isEmpty())) {
            return false;
        }
        if (base.isVacant(admit.server())) {
            Optional<ClusterConfig> found = knownConfigs.inForce(base);
            if (found.isEmpty()) {
                return false;
            }
            quorum = found.get().quorumOf(base.countVoters() + 1);
            witness = found.get().witnessOf(base.countVoters() + 1);
            recoveryHistory = recoveryHistory.without(admit.server());
        }
        serverStates.put(
                admit.server(),
                admit.identity() == admit.formerIdentity()
                        ? serverState.withVoter(seat)
                        : new ServerState(new Incarnation(admit.identity(), 0), ServerState.State.OUT, seat));
        if (seat) {
            generation++; // R12: a voter is added.
        }
        return true;
    }

    private ClusterConfig configure(ClusterConfig configuration) {
        configVersion = configuration.configVersion();
        longestBinding = Comparators.max(longestBinding, configuration.timing().longestBinding());
        ImmutableSortedSet<ServerId> staying = base.votersUnder(configuration);
        recoveryHistory = recoveryHistory.withVacant(
                Sets.difference(configuration.roster().voters(), staying));
        if (base.endsGeneration(configuration)) {
            serverStates.replaceAll((id, was) -> was.withVoter(staying.contains(id)));
            quorum = configuration.quorumOf(staying.size());
            witness = configuration.witnessOf(staying.size());
            generation++; // R12: the voters or their quorum change.
        }
        for (Server server : configuration.roster().servers()) {
            // A new server gets its vote only in a later generation, once it answers, so that a mistyped address costs
            // no quorum. A removed server stays in the view, so that the others know when it is down or out.
            serverStates.putIfAbsent(server.id(), new ServerState(Incarnation.NONE, ServerState.State.OUT, false));
        }
        return configuration;
    }

    private boolean setConditions(ServerId server, ServerConditions next) {
        if (!isUp(server)
                || next.equals(conditions.getOrDefault(server, ServerConditions.NONE))
                || !ConditionCodec.hasRoom(keptConditions(), server, next)) {
            return false;
        }
        conditions.put(server, next);
        return true;
    }

    private ImmutableSortedMap<ServerId, ServerConditions> keptConditions() {
        return ImmutableSortedMap.copyOf(Maps.filterEntries(
                conditions, it -> isUp(it.getKey()) && !it.getValue().isEmpty()));
    }

    private boolean isUp(ServerId server) {
        ServerState serverState = serverStates.get(server);
        return serverState != null && serverState.state() == ServerState.State.UP;
    }

    /**
     * Exclusions of servers that are up. A server that is not up is given nothing anyway. If it never came back, nobody
     * would end its exclusions.
     */
    private ImmutableSortedSet<Exclusion> keptExclusions() {
        return ImmutableSortedSet.copyOf(Sets.filter(exclusions, it -> isUp(it.server())));
    }

    ImmutableList<Change> made() {
        return ImmutableList.copyOf(made);
    }

    /** Returns the next view with its owners. */
    View placed(KnownConfigs knownConfigs, Placer placer) {
        View next = view();
        if (generation != base.generation() && configVersion.equals(base.configVersion())) {
            return next; // A view that only begins a generation keeps the owners (R12).
        }
        return knownConfigs
                .inForce(base)
                .map(former ->
                        placer.place(former, base, knownConfigs.inForce(next).orElseThrow(), next))
                .orElseGet(() -> next.with(next.owners().copiedFrom(base)));
    }

    View view() {
        return new View(
                base.clusterId(),
                generation,
                base.epoch() + 1,
                configVersion,
                longestBinding,
                quorum,
                new ServerStates(serverStates),
                keptExclusions(),
                keptConditions(),
                recoveryHistory,
                witness,
                base.owners()
                        .with(PrimaryHistory.of(base.epoch() + 1, PrimaryHistory.in(base)))
                        .with(OwnerHistory.of(base.epoch() + 1, OwnerHistory.in(base))),
                base.extensions());
    }
}
