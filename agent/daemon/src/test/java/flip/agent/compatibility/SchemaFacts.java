package flip.agent.compatibility;

import com.google.common.base.Splitter;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists what a JSON Schema promises: the names, types, values and defaults.
 *
 * @param root the file in which references are looked up
 * @param isInput whether flip reads such JSON. Then an optional member must stay optional. In an answer, a required one
 *     must stay required
 */
record SchemaFacts(JsonObject root, boolean isInput) {
    List<String> of(String path, JsonObject schema) {
        List<String> facts = new ArrayList<>();
        if (schema.has("$ref")) {
            facts.addAll(of(path, resolve(schema)));
        }
        if (isInput) {
            items(schema, "type").forEach(it -> facts.add(path + " is " + it));
        } else if (schema.has("type")) {
            facts.add(path + " is " + schema.get("type")); // One more type would surprise a client.
        }
        items(schema, "enum").forEach(it -> facts.add(path + " may be " + it));
        items(schema, "default").forEach(it -> facts.add(path + " has the default " + it));
        for (String choice : List.of("oneOf", "anyOf")) {
            items(schema, choice).forEach(it -> facts.addAll(of(path, it.getAsJsonObject())));
        }
        if (schema.get("items") instanceof JsonObject item) {
            facts.addAll(of(path + "[]", item));
        }
        if (schema.get("additionalProperties") instanceof JsonObject member) {
            facts.addAll(of(path + ".*", member));
        }
        if (schema.get("properties") instanceof JsonObject members) {
            for (String name : members.keySet()) {
                boolean isRequired = items(schema, "required").contains(new JsonPrimitive(name));
                if (isRequired != isInput) {
                    facts.add(path + "." + name + (isInput ? " is optional" : " is always there"));
                }
                facts.addAll(of(path + "." + name, members.getAsJsonObject(name)));
            }
        }
        return facts;
    }

    /** Follows the reference of an object, if it has one. */
    JsonObject resolve(JsonObject object) {
        if (!object.has("$ref")) {
            return object;
        }
        JsonObject found = root;
        for (String name :
                Splitter.on('/').split(object.get("$ref").getAsString().substring(2))) {
            found = found.getAsJsonObject(name);
        }
        return found;
    }

    /** The value of a keyword, as a list. */
    static List<JsonElement> items(JsonObject object, String keyword) {
        JsonElement value = object.get(keyword);
        if (value == null) {
            return List.of();
        }
        return value instanceof JsonArray items ? items.asList() : List.of(value);
    }
}
