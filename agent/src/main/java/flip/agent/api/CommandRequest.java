package flip.agent.api;

import com.google.common.collect.ImmutableSortedSet;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Body of {@code POST /v1/orders} (docs/guides/changes.md, "The API"). A field of the wrong type is
 * an {@link IllegalArgumentException}, and so is one that the command does not take.
 */
public final class CommandRequest {
    /** Reason of the bans by which a drain moves one group after the other. The drain ends them. */
    public static final String DRAIN_STEP = "a step of its drain";

    /** Fields that every command takes. */
    private static final Set<String> COMMON = Set.of("command", "author", "revision", "dry_run");

    private final JsonObject json;

    private CommandRequest(JsonObject json) {
        this.json = json;
    }

    public static CommandRequest of(String body) {
        String example =
                "the body must be an object, such as {\"command\": \"drain\", \"server\": \"web1\"}";
        try {
            if (JsonParser.parseString(body) instanceof JsonObject object) {
                return new CommandRequest(object);
            }
        } catch (JsonParseException e) {
            throw new IllegalArgumentException(example, e);
        }
        throw new IllegalArgumentException(example);
    }

    /** Refuses other fields than these. A mistyped {@code dry_run} must not change anything. */
    public void takes(String... fields) {
        Set<String> known =
                ImmutableSortedSet.<String>naturalOrder().add(fields).addAll(COMMON).build();
        for (String field : json.keySet()) {
            if (!known.contains(field)) {
                throw new IllegalArgumentException(
                        "this command has no field " + field + "; its fields are " + known);
            }
        }
    }

    /** A text that must be there. */
    public String text(String field) {
        return optional(field)
                .orElseThrow(
                        () -> new IllegalArgumentException("the field " + field + " is missing"));
    }

    /** A text that may be missing. An empty one counts as missing. */
    public Optional<String> optional(String field) {
        return Optional.ofNullable(json.get(field))
                .map(it -> text(field, it))
                .filter(it -> !it.isEmpty());
    }

    private static String text(String field, JsonElement value) {
        if (value instanceof JsonPrimitive primitive && primitive.isString()) {
            return primitive.getAsString();
        }
        throw new IllegalArgumentException(field + " must have text");
    }

    /** A list of texts; empty if it is missing. */
    public List<String> list(String field) {
        if (!json.has(field)) {
            return List.of();
        }
        if (json.get(field) instanceof JsonArray items) {
            return items.asList().stream().map(it -> text(field, it)).toList();
        }
        throw new IllegalArgumentException(field + " must be a list");
    }

    public boolean flag(String field) {
        if (!json.has(field)) {
            return false;
        }
        if (json.get(field) instanceof JsonPrimitive value && value.isBoolean()) {
            return value.getAsBoolean();
        }
        throw new IllegalArgumentException(field + " must be true or false");
    }

    /** Revision that the operator has seen. The command is refused if another one is in force. */
    public Optional<Long> revision() {
        if (!json.has("revision")) {
            return Optional.empty();
        }
        if (json.get("revision") instanceof JsonPrimitive value
                && value.getAsString().matches("\\d{1,19}")) {
            return Optional.of(value.getAsLong());
        }
        throw new IllegalArgumentException("revision must be a whole number");
    }

    /** Whether only the management socket takes this command. */
    public boolean isSocketOnly() {
        return !Set.of("drain", "undrain", "move", "failback", "ban", "unban", "pause", "resume")
                .contains(text("command"));
    }
}
