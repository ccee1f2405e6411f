package flip.agent.api;

import com.google.common.collect.Lists;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import flip.systems.forecast.Forecast;
import flip.systems.forecast.Forecaster;
import flip.systems.forecast.Votes;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Answer to {@code GET /v1/plan}: the {@link Forecast} for some servers that fail, and others that come back.
 *
 * @param served whether everything would be served
 * @param systems the servers that would hold each datum, by system and datum
 * @param follows path of each system that follows a leader; null if there is none
 * @param roles systems that have a role check; null if there is none
 */
public record PlanPreview(
        boolean served,
        Quorum quorum,
        boolean paused,
        List<Unserved> unserved,
        List<CommandResponse.Moved> moves,
        SortedMap<String, SortedMap<String, List<String>>> systems,
        @Nullable SortedMap<String, String> follows,
        @Nullable List<String> roles) {
    private static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().setPrettyPrinting().create();

    /**
     * The votes that would be left, and those that a failover needs.
     *
     * @param detail the same in words, with the part of the witness
     */
    public record Quorum(int have, int need, String detail) {
        static Quorum of(Votes votes) {
            return new Quorum(
                    votes.have(),
                    votes.need(),
                    "%d %s left, %d needed%s"
                            .formatted(
                                    votes.have(),
                                    votes.have() == 1 ? "vote" : "votes",
                                    votes.need(),
                                    votes.lacksWitness() && votes.have() > 0 ? ", and none from the witness" : ""));
        }

        public boolean isLost() {
            return have < need;
        }
    }

    /**
     * Takes the forecast for these servers.
     *
     * @throws BadRequestException when an id is no server's, or is in both lists
     */
    public static PlanPreview of(Forecaster forecaster, List<String> down, List<String> up) {
        ClusterSpec document = forecaster.document();
        up.stream().filter(down::contains).findFirst().ifPresent(id -> {
            throw new BadRequestException("up", id + " cannot be both down and up");
        });
        Forecast forecast = forecaster.ifChanged(servers(document, "down", down), servers(document, "up", up));
        SortedMap<String, SortedMap<String, List<String>>> systems = new TreeMap<>();
        SortedMap<String, String> follows = new TreeMap<>();
        for (SystemSpec spec : document.systems().values()) {
            systems.put(spec.name(), new TreeMap<>());
            spec.supervision().ownership().follow().ifPresent(path -> follows.put(spec.name(), path));
        }
        forecast.data()
                .forEach((name, outcome) -> systems.computeIfAbsent(name.system(), it -> new TreeMap<>())
                        .put(name.datum(), Lists.transform(outcome.to(), ServerId::value)));
        List<String> roles = document.systems().values().stream()
                .filter(SystemSpec::hasRoleCheck)
                .map(SystemSpec::name)
                .toList();
        return new PlanPreview(
                forecast.isServed(),
                Quorum.of(forecast.votes()),
                forecast.isPaused(),
                Unserved.of(forecast, document),
                CommandResponse.Moved.of(forecast.moves(), document),
                systems,
                follows.isEmpty() ? null : follows,
                roles.isEmpty() ? null : roles);
    }

    private static Set<ServerId> servers(ClusterSpec document, String field, List<String> ids) {
        Set<ServerId> known = document.configuration().roster().ids();
        Set<ServerId> servers = new TreeSet<>();
        for (String id : ids) {
            servers.add(known.stream()
                    .filter(it -> it.value().equals(id))
                    .findFirst()
                    .orElseThrow(() -> new BadRequestException(
                            field,
                            "there is no server " + id + "; the servers are "
                                    + known.stream().map(ServerId::value).collect(Collectors.joining(", ")))));
        }
        return servers;
    }

    public String toJson() {
        return GSON.toJson(this);
    }

    /**
     * Reads the text of {@link #toJson}.
     *
     * @throws JsonParseException when the text is something else
     */
    public static PlanPreview fromJson(String json) {
        PlanPreview answer = GSON.fromJson(json, PlanPreview.class);
        if (answer == null || answer.systems() == null) {
            throw new JsonParseException("not a plan");
        }
        return answer;
    }
}
