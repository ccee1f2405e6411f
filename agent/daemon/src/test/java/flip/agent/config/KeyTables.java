package flip.agent.config;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import flip.agent.config.read.ConfigKeys;
import flip.agent.reference.Markdown;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The tables of the configuration's keys, from flip-configuration.schema.json. */
public final class KeyTables {
    private static final String DEFAULT = " Default: ";

    private final JsonObject root = JsonParser.parseString(Fixtures.text(Path.of(
                    System.getProperty("flip.repository", "../.."),
                    "agent/daemon/src/main/resources/flip-configuration.schema.json")))
            .getAsJsonObject();

    /** A key. Its name has dots if it is within another key. */
    private record Key(String name, JsonObject schema, boolean isRequired) {
        String description() {
            if (!schema.has("description")) {
                throw new AssertionError("the schema has no description of " + name);
            }
            return schema.get("description").getAsString();
        }
    }

    /** The sections of configuration.md, by name. */
    public ImmutableMap<String, String> ofFile() {
        return ImmutableMap.of(
                "values", values(),
                "keys of one server",
                        table(within(ConfigKeys.OWN).filter(it -> !it.name().matches("(log|admin\\.http)\\..*"))),
                "keys of log", table(below("log.")),
                "keys of the cluster", table(within(ConfigKeys.SHARED)),
                "keys of a server", table(keys("", definition("server"))),
                "keys of a system", table(keys("", definition("system"))),
                "keys of a health check", table(keys("", definition("health_check"))),
                "keys of a datum", table(keys("", definition("datum"))),
                "keys of an address",
                        Markdown.table(
                                List.of("setting", "what it does", "default"),
                                keys("", definition("config"))
                                        .map(it -> List.of(Markdown.code(it.name()), meaning(it), defaultValue(it)))));
    }

    public String ofHttp() {
        return table(below("admin.http."));
    }

    private String values() {
        return Markdown.table(
                List.of("value", "how it is written"),
                objects(root.getAsJsonObject("$defs").asMap().values().stream())
                        .filter(it -> it.has("title") && it.has("description"))
                        .map(it -> List.of(text(it, "title"), Markdown.text(text(it, "description")))));
    }

    private String table(Stream<Key> keys) {
        return Markdown.table(
                List.of("setting", "what it does", "value", "default"),
                keys.map(it -> List.of(Markdown.code(it.name()), meaning(it), value(it.schema()), defaultValue(it))));
    }

    private Stream<Key> within(Set<String> topKeys) {
        return keys("", root).filter(it -> topKeys.contains(it.name().replaceFirst("\\..*", "")));
    }

    private Stream<Key> below(String prefix) {
        return keys("", root)
                .filter(it -> it.name().startsWith(prefix))
                .map(it -> new Key(it.name().substring(prefix.length()), it.schema(), it.isRequired()));
    }

    /** All keys of an object, and those within them. It does not follow a {@code $ref}. */
    private static Stream<Key> keys(String prefix, JsonObject schema) {
        List<Key> keys = new ArrayList<>();
        if (schema.has("properties")) {
            JsonObject properties = schema.getAsJsonObject("properties");
            for (String name : properties.keySet()) {
                JsonObject property = properties.getAsJsonObject(name);
                List<Key> inner = keys(prefix + name + ".", property).toList();
                if (inner.isEmpty() || property.has("description")) {
                    boolean isRequired = list(schema, "required").anyMatch(new JsonPrimitive(name)::equals);
                    keys.add(new Key(prefix + name, property, isRequired));
                }
                keys.addAll(inner);
            }
        }
        alternatives(schema).forEach(it -> keys(prefix, it).forEach(keys::add));
        if (schema.has("items")) {
            keys(prefix, schema.getAsJsonObject("items")).forEach(keys::add);
        }
        return keys.stream();
    }

    private static String meaning(Key key) {
        String meaning = Markdown.text(
                Splitter.on(DEFAULT).splitToList(key.description()).get(0));
        return key.schema().has("x-see")
                ? meaning + " [More](" + text(key.schema(), "x-see").replaceFirst("^configuration\\.md", "") + ")"
                : meaning;
    }

    private static String defaultValue(Key key) {
        List<String> parts = Splitter.on(DEFAULT).splitToList(key.description());
        if (parts.size() > 1) {
            return Markdown.text(parts.get(1).replaceFirst("\\.$", ""));
        }
        if (key.schema().has("default")) {
            return Markdown.code(text(key.schema(), "default"));
        }
        return key.isRequired() ? "needed" : "none";
    }

    /** Says in words which values a schema allows. */
    private String value(JsonObject schema) {
        if (schema.has("title")) {
            return text(schema, "title");
        }
        if (schema.has("$ref")) {
            String value = value(definition(text(schema, "$ref").replace("#/$defs/", "")));
            // Only durations have a minimum beside a reference.
            return schema.has("minimum") ? value + ", at least " + text(schema, "minimum") + " ms" : value;
        }
        if (schema.has("enum")) {
            return Markdown.codes(
                    list(schema, "enum").map(JsonElement::getAsString).toList());
        }
        if (alternatives(schema).findAny().isPresent()) {
            return alternatives(schema).map(this::value).collect(joining("; or "));
        }
        return switch (schema.has("type") ? text(schema, "type") : "string") {
            case "string" -> "text";
            case "boolean" -> "`true`, `false`";
            case "integer" -> text(schema, "minimum") + " to " + text(schema, "maximum");
            case "array" -> "list" + limit(schema, "maxItems") + ": " + value(schema.getAsJsonObject("items"));
            case "object" -> object(schema);
            default -> throw new AssertionError("no words for " + schema);
        };
    }

    private String object(JsonObject schema) {
        if (!schema.has("propertyNames")) {
            return "object";
        }
        return "object"
                + limit(schema, "maxProperties")
                + ": "
                + value(schema.getAsJsonObject("additionalProperties"))
                + " for each "
                + value(schema.getAsJsonObject("propertyNames"));
    }

    private static String limit(JsonObject schema, String keyword) {
        return schema.has(keyword) ? " of up to " + text(schema, keyword) : "";
    }

    private JsonObject definition(String name) {
        return root.getAsJsonObject("$defs").getAsJsonObject(name);
    }

    private static Stream<JsonObject> alternatives(JsonObject schema) {
        return objects(Stream.concat(list(schema, "oneOf"), list(schema, "anyOf")));
    }

    private static Stream<JsonObject> objects(Stream<JsonElement> elements) {
        return elements.map(JsonElement::getAsJsonObject);
    }

    private static Stream<JsonElement> list(JsonObject schema, String keyword) {
        return schema.has(keyword) ? schema.getAsJsonArray(keyword).asList().stream() : Stream.of();
    }

    private static String text(JsonObject schema, String keyword) {
        return schema.get(keyword).getAsString();
    }
}
