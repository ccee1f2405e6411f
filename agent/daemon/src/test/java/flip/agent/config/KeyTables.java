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

    /** The page lists these settings of one server, of a system and of an address at its end. */
    private static final Set<String> RARE = Set.of(
            "$schema",
            "keys",
            "plugins_dir",
            "bind",
            "elections.socket",
            "admin.socket",
            "conflict",
            "failure_timeout",
            "handover_timeout",
            "parallel",
            "ping_check",
            "rules",
            "label",
            "scope",
            "mac",
            "noprefixroute",
            "source",
            "announce");

    /** The tables leave out these keys and values, which the page's section "Second spellings" names. */
    private static final Set<String> SECOND_SPELLINGS = Set.of("system", "sharded", "replicated");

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
        List<Key> own = within(ConfigKeys.OWN)
                .filter(it -> !it.name().matches("(log|admin\\.http)\\..*"))
                .toList();
        Stream<Key> server = keys("", definition("server")).filter(it -> !SECOND_SPELLINGS.contains(it.name()));
        List<Key> system = keys("", definition("system")).toList();
        List<Key> address = keys("", definition("config")).toList();
        return ImmutableMap.<String, String>builder()
                .put("values", values())
                .put("keys of one server", table(common(own)))
                .put("rare keys of one server", table(rare(own)))
                .put("keys of log", table(below("log.")))
                .put("keys of the cluster", table(within(ConfigKeys.SHARED)))
                .put("keys of a server", table(server))
                .put("keys of a system", table(common(system)))
                .put("rare keys of a system", table(rare(system)))
                .put("keys of a health check", table(keys("", definition("health_check"))))
                .put("keys of a datum", table(keys("", definition("datum"))))
                .put("keys of an address", tableWithoutValues(common(address)))
                .put("rare keys of an address", tableWithoutValues(rare(address)))
                .buildOrThrow();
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

    private static String tableWithoutValues(Stream<Key> keys) {
        return Markdown.table(
                List.of("setting", "what it does", "default"),
                keys.map(it -> List.of(Markdown.code(it.name()), meaning(it), defaultValue(it))));
    }

    private static Stream<Key> common(List<Key> keys) {
        return keys.stream().filter(it -> !RARE.contains(it.name()));
    }

    private static Stream<Key> rare(List<Key> keys) {
        return keys.stream().filter(it -> RARE.contains(it.name()));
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
            return Markdown.codes(list(schema, "enum")
                    .map(JsonElement::getAsString)
                    .filter(it -> !SECOND_SPELLINGS.contains(it))
                    .toList());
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
