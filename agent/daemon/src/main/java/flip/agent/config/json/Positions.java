package flip.agent.config.json;

import com.google.common.collect.ImmutableMap;
import java.util.Optional;

/** Where an object and its values are written. A rule gets this beside the typed values, in place of the JSON. */
public record Positions(SourcePosition object, ImmutableMap<String, SourcePosition> values) {
    public static Positions in(Json.ObjectNode object) {
        return new Positions(
                object.position(),
                object.members().stream()
                        .collect(ImmutableMap.toImmutableMap(
                                Json.Member::key, it -> it.value().position())));
    }

    public boolean has(String key) {
        return values.containsKey(key);
    }

    /** Position of a key's value, or of the object if the key is missing. */
    public SourcePosition of(String key) {
        return Optional.ofNullable(values.get(key)).orElse(object);
    }
}
