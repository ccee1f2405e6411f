package flip.agent.api;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import flip.membership.protocol.Incarnation;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServerState;
import flip.membership.protocol.ServerStates;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Leadership;
import flip.systems.placement.Placement;
import flip.systems.placement.PlacementRules;
import flip.systems.placement.Primaries;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Preview of the plan: who would hold what if some servers were down and others up. */
public final class PlanPreview {
    private static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().setPrettyPrinting().create();

    private PlanPreview() {}

    /**
     * The preview, as it is printed and sent: {@code {"systems": {NAME: {DATUM: [SERVER, ...]}}}}.
     *
     * @param systems owners by system and datum
     * @param follows path of each system that follows a leader; null if there is none. Such a system has owners only
     *     where its present leader stays
     * @param roles systems that have a role check; null if there is none. Such a system has owners only where a present
     *     primary stays
     */
    public record Answer(
            SortedMap<String, SortedMap<String, List<String>>> systems,
            @Nullable SortedMap<String, String> follows,
            @Nullable List<String> roles) {
        public boolean hasRoleCheck(String system) {
            return roles != null && roles.contains(system);
        }

        public Optional<String> followedPath(String system) {
            return Optional.ofNullable(follows).map(it -> it.get(system));
        }

        /** Owners of a datum; empty if there are none. */
        public List<String> owners(String system, String datum) {
            return systems.getOrDefault(system, new TreeMap<>()).getOrDefault(datum, List.of());
        }

        public String toJson() {
            return GSON.toJson(this);
        }

        /**
         * Reads the text of {@link #toJson}.
         *
         * @throws com.google.gson.JsonParseException when the text is something else
         */
        public static Answer fromJson(String json) {
            Answer answer = GSON.fromJson(json, Answer.class);
            if (answer == null || answer.systems() == null) {
                throw new com.google.gson.JsonParseException("not a plan");
            }
            return answer;
        }
    }

    /** Makes a view of this configuration in which every server is up. */
    public static View allUp(ClusterSpec clusterSpec) {
        ImmutableSortedMap.Builder<ServerId, ServerState> serverStates = ImmutableSortedMap.naturalOrder();
        for (Server server : clusterSpec.configuration().roster().servers()) {
            serverStates.put(server.id(), new ServerState(new Incarnation(1, 1), ServerState.State.UP, server.voter()));
        }
        return new View(
                1,
                1,
                1,
                clusterSpec.configuration().configVersion(),
                Duration.ZERO,
                clusterSpec.configuration().quorum(),
                serverStates.buildOrThrow(),
                ImmutableSortedSet.of());
    }

    /**
     * Previews the plan of this view, with some servers changed.
     *
     * @throws BadRequestException when an id is no server's; the message lists the servers
     */
    public static Answer answer(ClusterSpec clusterSpec, View view, List<String> down, List<String> up) {
        TreeMap<ServerId, ServerState> serverStates = new TreeMap<>(view.serverStates());
        down.forEach(id -> set(serverStates, clusterSpec, id, ServerState.State.DOWN));
        up.forEach(id -> set(serverStates, clusterSpec, id, ServerState.State.UP));
        View changed = new View(
                view.clusterId(),
                view.generation(),
                view.epoch(),
                view.configVersion(),
                view.longestBinding(),
                view.quorum(),
                new ServerStates(serverStates),
                view.exclusions(),
                view.conditions(),
                view.recoveryHistory(),
                view.witness(),
                view.owners(),
                view.extensions());
        View placed = down.isEmpty() && up.isEmpty()
                ? view
                : changed.with(PlacementRules.place(clusterSpec, view, clusterSpec, changed));
        SortedMap<String, SortedMap<String, List<String>>> systems = new TreeMap<>();
        SortedMap<String, String> follows = new TreeMap<>();
        for (SystemSpec spec : clusterSpec.systems().values()) {
            spec.supervision().ownership().follow().ifPresent(path -> follows.put(spec.name(), path));
            Map<String, ImmutableList<ServerId>> owners = Placement.of(spec, placed);
            SortedMap<String, List<String>> data = new TreeMap<>();
            for (DataGroup group : spec.groups()) {
                List<String> names = owners.getOrDefault(group.name(), ImmutableList.of()).stream()
                        .filter(it -> !Leadership.lacksLock(spec, changed, it))
                        .filter(it -> !Primaries.lacksRole(spec, changed, it))
                        .map(ServerId::value)
                        .toList();
                group.data().forEach(datum -> data.put(datum.id(), names));
            }
            systems.put(spec.name(), data);
        }
        List<String> roles = clusterSpec.systems().values().stream()
                .filter(SystemSpec::hasRoleCheck)
                .map(SystemSpec::name)
                .toList();
        return new Answer(systems, follows.isEmpty() ? null : follows, roles.isEmpty() ? null : roles);
    }

    private static void set(
            Map<ServerId, ServerState> serverStates, ClusterSpec clusterSpec, String id, ServerState.State state) {
        Server server = clusterSpec.configuration().roster().servers().stream()
                .filter(known -> known.id().value().equals(id))
                .findFirst()
                .orElseThrow(() -> new BadRequestException(
                        state == ServerState.State.UP ? "up" : "down", unknown(clusterSpec, id)));
        ServerState before = serverStates.get(server.id());
        serverStates.put(
                server.id(),
                before == null
                        ? new ServerState(new Incarnation(1, 1), state, server.voter())
                        : new ServerState(before.incarnation(), state, before.voter()));
    }

    private static String unknown(ClusterSpec clusterSpec, String id) {
        String known = clusterSpec.configuration().roster().ids().stream()
                .map(ServerId::value)
                .collect(Collectors.joining(", "));
        return "there is no server " + id + "; the servers are " + known;
    }
}
