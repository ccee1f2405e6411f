package flip.systems.forecast;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Owners;
import flip.membership.protocol.RecoveryHistory;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServerStates;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.membership.protocol.ViewExtensions;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.PlacementRules;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Makes up views on which nobody has agreed. */
public final class AssumedViews {
    private static final Incarnation FIRST = new Incarnation(1, 1);

    private AssumedViews() {}

    /** Makes a view of this configuration in which every server is up. */
    public static View allUp(ClusterSpec file) {
        ClusterConfig configuration = file.configuration();
        Map<ServerId, ServerState> states = new TreeMap<>();
        for (Server server : configuration.roster().servers()) {
            states.put(server.id(), new ServerState(FIRST, ServerState.State.UP, server.voter()));
        }
        return new View(
                1,
                1,
                1,
                configuration.configVersion(),
                Duration.ZERO,
                configuration.quorum(),
                new ServerStates(states),
                ImmutableSortedSet.of(),
                ImmutableSortedMap.of(),
                RecoveryHistory.NONE,
                configuration.witnessOf(configuration.roster().voters().size()),
                Owners.DEFAULT,
                ViewExtensions.NONE);
    }

    /** Returns the view that follows when these servers, which the document has added, come up for the first time. */
    public static View withJoined(ClusterSpec document, View view, Set<ServerId> added) {
        Map<ServerId, ServerState> states = new TreeMap<>(view.serverStates());
        for (ServerId id : added) {
            // A new voter begins a new generation, so the rule for first starts in a new cluster does not apply to it.
            boolean votes = document.configuration().roster().voters().contains(id);
            states.putIfAbsent(id, new ServerState(votes ? FIRST : Incarnation.NONE, ServerState.State.OUT, false));
        }
        return withStates(document, with(view, states, ImmutableSet.of()), ImmutableSet.of(), added);
    }

    /** Makes a view in which every server is up, and none is a leader or a primary, which a file cannot tell. */
    static View withoutRoles(ClusterSpec file) {
        ServerConditions standby = new ServerConditions(
                ImmutableSortedMap.copyOf(Maps.transformValues(
                        Maps.filterValues(file.systems(), SystemSpec::followsRole),
                        spec -> HealthCondition.FIT.withRole(ServiceRole.STANDBY))),
                ImmutableSortedSet.of(),
                ServerConditions.NONE.fenced());
        View allUp = allUp(file);
        View view = allUp.with(
                ImmutableSortedSet.of(), Maps.toMap(allUp.serverStates().keySet(), it -> standby));
        return view.with(PlacementRules.place(file, allUp, file, view));
    }

    /** Returns the view that follows when some servers are voted down, and others come up. */
    static View withStates(ClusterSpec document, View view, Set<ServerId> down, Set<ServerId> up) {
        Map<ServerId, ServerState> states = new TreeMap<>(view.serverStates());
        states.replaceAll((id, was) -> {
            if (view.isUp(id) ? down.contains(id) : up.contains(id)) {
                ServerState.State state = view.isUp(id) ? ServerState.State.DOWN : ServerState.State.UP;
                return new ServerState(was.incarnation(), state, was.voter());
            }
            return was;
        });
        if (states.equals(view.serverStates())) {
            return view;
        }
        View changed = with(view, states, down);
        return changed.with(PlacementRules.place(document, view, document, changed));
    }

    private static View with(View view, Map<ServerId, ServerState> states, Set<ServerId> down) {
        return new View(
                view.clusterId(),
                view.generation(),
                view.epoch(),
                view.configVersion(),
                view.longestBinding(),
                view.quorum(),
                new ServerStates(states),
                ImmutableSortedSet.copyOf(Sets.filter(view.exclusions(), it -> !down.contains(it.server()))),
                ImmutableSortedMap.copyOf(Maps.filterKeys(view.conditions(), it -> !down.contains(it))),
                view.recoveryHistory(),
                view.witness(),
                view.owners(),
                view.extensions());
    }
}
