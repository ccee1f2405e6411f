package flip.agent.cli.migrate;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableMap;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Translates a configuration of vippy. That is JavaScript, so single quotes and comments are read, too. */
final class VippyFile {
    private static final String UNDOCUMENTED = "vippy does not document this key; it is left out";

    private static final ImmutableMap<String, String> ALTERNATIVES = ImmutableMap.of(
            "chat", "flip needs no multicast; the \"ip\" of each server must reach it on UDP and TCP port 2200",
            "chat_interface", "the servers talk over the network of their \"ip\"",
            "arp-cache", "nothing to set; flip shares new neighbours every second",
            "management", "run `flip status`; its socket is /run/flip/flip.sock, or \"admin\": {\"socket\": PATH}",
            "plugins", "write \"health\" checks, a \"change\" script, or a plugin in Java");

    private VippyFile() {}

    /**
     * Fills the translation.
     *
     * @throws IllegalArgumentException when the text is no such configuration
     */
    static void translate(String text, Translation to) {
        String where = "the file";
        try {
            // The parser's own report of a wrong type would quote the file, with its secret.
            if (!(JsonParser.parseString(text) instanceof JsonObject file) || !file.has("vips") || !file.has("nodes")) {
                throw new IllegalArgumentException("it lacks \"vips\" or \"nodes\"");
            }
            for (String key : file.keySet()) {
                where = key;
                translate(key, file, to);
            }
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException e) {
            throw new IllegalArgumentException(
                    where
                            + " is not as vippy documents it: "
                            + String.valueOf(Throwables.getRootCause(e).getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse(""),
                    e);
        }
    }

    private static void translate(String key, JsonObject file, Translation to) {
        JsonElement value = file.get(key);
        switch (key) {
            case "secret" -> to.note(Rank.REVIEW, key, "the file has a new \"key\", which nobody can guess");
            case "version" -> to.put(key, Translation.number(key, value.getAsString()));
            case "mature" -> to.put(key, Translation.millis(value.getAsString()));
            case "interval" -> to.put("gossip_interval", Translation.millis(value.getAsString()));
            case "stale" -> {
                long stale = Translation.millis(value.getAsString());
                to.put("ping_timeout", stale);
                to.put("guard", Math.max(375, stale / 25));
            }
            case "nodes" -> items(value).forEach(it -> to.servers().put(it.getAsString(), it.getAsString()));
            case "vips" ->
                to.system("ip")
                        .put(
                                "data",
                                items(value).stream().map(it -> group(it, file)).toList());
            case "logging" -> to.put("log", log(value.getAsJsonObject(), to));
            case "notify" -> {} // Each address has its part of it.
            default ->
                to.note(
                        ALTERNATIVES.containsKey(key) ? Rank.REVIEW : Rank.CHANGED,
                        key,
                        ALTERNATIVES.getOrDefault(key, UNDOCUMENTED));
        }
    }

    private static JsonObject log(JsonObject logging, Translation to) {
        JsonObject log = new JsonObject();
        for (String key : logging.keySet()) {
            switch (key) {
                case "driver", "facility", "mask" -> log.add(key, logging.get(key));
                default -> to.note(Rank.REVIEW, "logging." + key, UNDOCUMENTED);
            }
        }
        if (log.get("mask") instanceof JsonObject mask && !new JsonPrimitive(true).equals(mask.get("warning"))) {
            to.note(
                    Rank.REVIEW,
                    "logging.mask",
                    "it hides warnings, such as a server that is down; consider \"warning\": true");
        }
        return log;
    }

    /** A comma after the last item reads as null. */
    private static List<JsonElement> items(JsonElement list) {
        return list.getAsJsonArray().asList().stream()
                .filter(it -> !it.isJsonNull())
                .toList();
    }

    private static Map<String, Object> group(JsonElement vips, JsonObject file) {
        Map<String, Object> group = new LinkedHashMap<>();
        List<Object> data = new ArrayList<>();
        for (JsonElement item : items(vips)) {
            if (item.isJsonPrimitive()) {
                group.put("prefer", item);
            } else {
                String device = field(item, "interface");
                data.add(ImmutableMap.of(
                        "id",
                        field(item, "ip"),
                        "config",
                        ImmutableMap.of("interface", device, "announce", Map.of("to", notified(file, device)))));
            }
        }
        group.put("group", data);
        return group;
    }

    private static List<String> notified(JsonObject file, String device) {
        return file.has("notify")
                ? items(file.get("notify")).stream()
                        .filter(it ->
                                it.isJsonPrimitive() || field(it, "interface").equals(device))
                        .map(it -> it.isJsonPrimitive() ? it.getAsString() : field(it, "ip"))
                        .toList()
                : List.of();
    }

    private static String field(JsonElement object, String key) {
        if (!object.getAsJsonObject().has(key)) {
            throw new IllegalArgumentException(object + " lacks \"" + key + "\"");
        }
        return object.getAsJsonObject().get(key).getAsString();
    }
}
