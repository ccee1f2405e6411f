package flip.agent.election;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.gson.JsonObject;
import flip.systems.election.ClientEvent;
import flip.systems.election.ElectionLimits;
import flip.systems.election.EndReason;
import flip.systems.election.Leader;
import java.math.BigDecimal;
import java.util.Optional;

/** Makes the lines for programs, each with its line feed (docs/reference/elections.md). */
final class EventEncoder {
    static final String TTL_BOUNDS = "ttl must be a number of seconds from %s to %s, and at most the cluster's max_ttl"
            .formatted(ElectionLimits.MIN_TTL.toSeconds(), ElectionLimits.MAX_TTL.toSeconds());
    static final String GRACE_BOUNDS =
            "grace must be a number of seconds from 0 to " + ElectionLimits.MAX_GRACE.toSeconds();

    private EventEncoder() {}

    static byte[] encode(ClientEvent event) {
        JsonObject json;
        switch (event) {
            case ClientEvent.Permit permit -> json = event("permit", "n", permit.n());
            case ClientEvent.Wait wait -> {
                json = event("wait", "n", wait.n());
                json.addProperty("reason", Ascii.toLowerCase(wait.reason().name()));
                json.addProperty("message", describe(wait.reason()));
            }
            case ClientEvent.Selected selected -> {
                json = event("selected", "ref", selected.ref());
                json.addProperty("token", Long.toString(selected.token()));
            }
            case ClientEvent.Changed changed -> {
                json = event("changed", "ref", changed.ref());
                json.add("leader", changed.leader().map(EventEncoder::leader).orElse(null));
            }
            case ClientEvent.Resign resign -> {
                json = event("resign", "ref", resign.ref());
                json.addProperty("reason", Ascii.toLowerCase(resign.reason().name()));
                json.addProperty("message", describe(resign.reason().endReason()));
            }
            case ClientEvent.Left left -> json = event("left", "ref", left.ref());
            case ClientEvent.Refused refused -> {
                String code = switch (refused.refusal()) {
                    case TOO_MANY_REFS -> "limit";
                    case LOST -> "lost";
                    default -> "invalid";
                };
                json = error(Optional.of(refused.ref()), code, describe(refused));
                if (refused.refusal() == ClientEvent.Refusal.BAD_TTL) {
                    json.addProperty("max_ttl", seconds(refused.bound()));
                }
            }
        }
        return line(json);
    }

    static byte[] invalid(InvalidRequestException cause) {
        return line(error(cause.ref(), "invalid", String.valueOf(cause.getMessage())));
    }

    static byte[] closed(String message) {
        return line(error(Optional.empty(), "closed", message));
    }

    static String describe(EndReason reason) {
        return switch (reason) {
            case LEFT -> "the program has left";
            case DISCONNECTED -> "the connection has ended";
            case SILENT -> "the connection was silent for its ttl";
            case NO_LEASE -> "this server has lost its lease";
            case DRAINED -> "this server is drained";
            case UNFIT -> "this server cannot hold the system that follows the path, and another candidate's can";
            case MAX_TTL -> "its ttl is above the cluster's max_ttl, which was lowered";
            case NOT_UP -> "this server has left the cluster, or was declared down";
        };
    }

    private static String describe(ClientEvent.WaitReason reason) {
        return switch (reason) {
            case NO_QUORUM -> "this server reaches no quorum";
            case NOT_UP -> "this server is not up, or has no lease";
            case DRAINED -> "this server is drained, or its agent stops";
            case RESIGNED -> "a leader of this connection was asked to resign, and its grace is over";
        };
    }

    private static String describe(ClientEvent.Refused refused) {
        long bound = refused.bound();
        return switch (refused.refusal()) {
            case BAD_PATH -> "path must have 1 to " + bound + " visible ASCII characters";
            case BAD_ID -> "id must be at most " + bound + " bytes of UTF-8";
            case BAD_VALUE -> "value must be at most " + bound + " bytes of UTF-8";
            case BAD_TTL ->
                "ttl must be a number of seconds from %s to %s, the cluster's max_ttl"
                        .formatted(ElectionLimits.MIN_TTL.toSeconds(), seconds(bound));
            case BAD_GRACE -> GRACE_BOUNDS;
            case LOST -> "the lock is lost: that token and secret are not its leader's any more";
            case STALE_REF -> "ref must be above " + bound + ", the last one of this connection";
            case UNKNOWN_REF -> "ref must name a candidate or watcher of this connection";
            case TOO_MANY_REFS ->
                "this server takes at most " + bound
                        + " candidates and watchers, and a small share for each further user";
        };
    }

    /** Returns a number without needless digits, such as 15 or 2.5. */
    private static BigDecimal seconds(long millis) {
        return BigDecimal.valueOf(millis).divide(BigDecimal.valueOf(1000));
    }

    private static JsonObject event(String name, String key, long number) {
        JsonObject json = new JsonObject();
        json.addProperty("event", name);
        json.addProperty(key, number);
        return json;
    }

    private static JsonObject leader(Leader leader) {
        JsonObject json = new JsonObject();
        json.addProperty("id", leader.id());
        json.addProperty("value", leader.value());
        json.addProperty("server", leader.server().value());
        json.addProperty("token", Long.toString(leader.token()));
        return json;
    }

    private static JsonObject error(Optional<Long> ref, String code, String message) {
        JsonObject json = new JsonObject();
        json.addProperty("event", "error");
        ref.ifPresent(it -> json.addProperty("ref", it));
        json.addProperty("code", code);
        json.addProperty("message", message);
        return json;
    }

    private static byte[] line(JsonObject json) {
        return (json + "\n").getBytes(UTF_8);
    }
}
