package flip.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.harrel.jsonschema.Validator;
import dev.harrel.jsonschema.ValidatorFactory;
import dev.harrel.jsonschema.providers.GsonNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** The OpenAPI file, as a judge of answers. */
public final class OpenApi {
    static final JsonObject FILE = JsonParser.parseString(StandardCharsets.UTF_8
                    .decode(StaticFiles.get("http/openapi.json").body())
                    .toString())
            .getAsJsonObject();

    private OpenApi() {}

    public static List<Operation> operations() {
        JsonObject paths = FILE.getAsJsonObject("paths");
        return paths.keySet().stream()
                .flatMap(path -> at(paths, path).keySet().stream()
                        .map(method -> new Operation(Ascii.toUpperCase(method) + " " + path, at(paths, path, method))))
                .toList();
    }

    /** One operation, with a name such as {@code GET /health}. */
    public record Operation(String name, JsonObject json) {
        public String permission() {
            return json.getAsJsonArray("tags").get(0).getAsString();
        }

        List<JsonObject> parameters(String place) {
            JsonArray all = json.has("parameters") ? json.getAsJsonArray("parameters") : new JsonArray();
            return all.asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .filter(it -> it.get("in").getAsString().equals(place))
                    .toList();
        }

        /** Method and target, with the examples of the file. */
        public String exampleLine() {
            String line = name;
            for (JsonObject it : parameters("path")) {
                line = line.replace(
                        "{" + it.get("name").getAsString() + "}",
                        it.get("example").getAsString());
            }
            return parameters("query").stream()
                    .filter(it -> it.has("example"))
                    .map(it -> it.get("name").getAsString() + "="
                            + it.get("example").getAsString())
                    .collect(Collectors.joining("&", line + "?", ""));
        }

        public String exampleBody() {
            return json.has("requestBody")
                    ? at(json, "requestBody", "content", "application/json", "example")
                            .toString()
                    : "";
        }

        /** Fails unless the file describes this answer, with each of its members. */
        public void assertDescribes(Exchange answer) {
            String status = String.valueOf(answer.status());
            JsonObject content = at(json, "responses").has(status)
                    ? at(json, "responses", status, "content")
                    : at(FILE, "components", "responses", "Error", "content");
            assertThat(content.keySet()).as("%s: %s", name, answer).contains(answer.mediaType());
            if (at(content, answer.mediaType()).has("schema")) {
                JsonObject schema = at(content, answer.mediaType(), "schema").deepCopy();
                schema.add("components", FILE.get("components").deepCopy());
                forbidOtherMembers(schema);
                Validator.Result result = new ValidatorFactory()
                        .withJsonNodeFactory(new GsonNode.Factory())
                        .validate(schema.toString(), answer.body());
                assertThat(result.isValid())
                        .as("%s: %s", name, result.getErrors())
                        .isTrue();
            }
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static JsonObject at(JsonObject root, String... keys) {
        JsonObject found = root;
        for (String key : keys) {
            found = Objects.requireNonNull(found.getAsJsonObject(key), "openapi.json lacks " + key);
        }
        return found;
    }

    /** The file allows them, so that generated clients survive an upgrade. */
    private static void forbidOtherMembers(JsonElement schema) {
        if (schema instanceof JsonArray items) {
            items.forEach(OpenApi::forbidOtherMembers);
        } else if (schema instanceof JsonObject object) {
            object.asMap().values().forEach(OpenApi::forbidOtherMembers);
            if (object.has("properties")) {
                object.addProperty("additionalProperties", false);
            }
        }
    }
}
