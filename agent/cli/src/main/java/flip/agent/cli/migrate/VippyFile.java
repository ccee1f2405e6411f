package flip.agent.cli.migrate;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableMap;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Translates a configuration of vippy. Its README writes JavaScript, so single quotes, comments and trailing commas are
 * read, too.
 */
final class VippyFile {
    private static final String SYSTEM = "ip";
    private static final String INTERFACE = "interface";
    private static final String UNDOCUMENTED = "vippy does not document this setting; it is left out";

    private static final ImmutableMap<String, String> ALTERNATIVES = ImmutableMap.of(
            "chat_interface", "the servers talk over the network of their \"ip\"",
            "arp-cache", "nothing to set; flip shares new neighbours every second",
            "management", "run `flip status`; its socket is /run/flip/flip.sock, or \"admin\": {\"socket\": PATH}");

    /** A comment, which may run to the end of the file. */
    private static final String COMMENT = "(?://|#)[^\\r\\n]*+|/\\*.*?(?:\\*/|\\z)";

    /** A comma before a closing brace, or else a string or a comment, in which such a comma means nothing. */
    private static final Pattern TRAILING_COMMA = Pattern.compile(
            "(?<kept>\"(?:[^\"\\\\]|\\\\.)*+\"?|'(?:[^'\\\\]|\\\\.)*+'?|" + COMMENT + ")|,(?=(?:\\s|" + COMMENT
                    + ")*+})",
            Pattern.DOTALL);

    private VippyFile() {}

    /**
     * Fills the translation.
     *
     * @param texts at least one file, in the order of the nodes. Of the others, only the interfaces count
     * @throws IllegalArgumentException when a text is no such configuration
     */
    static void translate(List<String> texts, Translation to) {
        String where = "the file";
        try {
            List<JsonObject> files = texts.stream().map(VippyFile::parse).toList();
            for (String key : files.get(0).keySet()) {
                where = key;
                translate(key, files.get(0), to);
            }
            where = "vips";
            addresses(files, to);
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException e) {
            throw new IllegalArgumentException(
                    where
                            + " is not as vippy documents it: "
                            + String.valueOf(Throwables.getRootCause(e).getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse("")
                                    .replaceFirst("^Use JsonReader.* to accept ", ""),
                    e);
        }
    }

    private static JsonObject parse(String text) {
        Limit.VIPPY_LENGTH.check(text.length(), "the file is too long");
        // Gson accepts a comma at the end of a list, but not at the end of an object.
        String json = TRAILING_COMMA.matcher(text).replaceAll("${kept}");
        // The parser's own report of a wrong type would quote the file, with its secret.
        if (JsonParser.parseString(json) instanceof JsonObject file && file.has("vips") && file.has("nodes")) {
            // vippy uses its default for a setting that is null, but it has none for these two.
            file.entrySet()
                    .removeIf(it -> it.getValue().isJsonNull() && !it.getKey().matches("vips|nodes"));
            return file;
        }
        throw new IllegalArgumentException("it lacks \"vips\" or \"nodes\"");
    }

    private static void translate(String key, JsonObject file, Translation to) {
        JsonElement value = file.get(key);
        switch (key) {
            case "secret", "chat" -> {} // Each file has them, so the guide says what replaces them.
            case "version" -> to.put(key, Translation.number(key, digits(key, value)));
            case "mature" -> to.put(key, Translation.millis(digits(key, value)));
            case "interval" -> to.put("gossip_interval", Translation.millis(digits(key, value)));
            case "stale" -> to.put("ping_timeout", Translation.millis(digits(key, value)));
            case "nodes" -> items(value).forEach(it -> to.servers().put(it.getAsString(), it.getAsString()));
            case "logging" -> to.put("log", log(value.getAsJsonObject(), to));
            case "vips", "notify" -> {} // They need the files of all nodes.
            case "plugins" ->
                to.note(
                        value instanceof JsonArray list && list.isEmpty() ? Rank.INFO : Rank.ACTION,
                        key,
                        "flip cannot run vippy's plugins; write \"health\" checks, a \"change\" script,"
                                + " or a plugin in Java");
            default -> to.note(Rank.INFO, key, ALTERNATIVES.getOrDefault(key, UNDOCUMENTED));
        }
    }

    /** Writes a number plainly, because a program that has generated the file may write 5.0 or 5E-1. */
    private static String digits(String key, JsonElement value) {
        try {
            return value.getAsBigDecimal().stripTrailingZeros().toPlainString();
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(key + " is " + value + ", and must be a number", e);
        }
    }

    private static JsonObject log(JsonObject logging, Translation to) {
        JsonObject log = new JsonObject();
        for (String key : logging.keySet()) {
            switch (key) {
                case "driver", "facility", "mask" -> log.add(key, logging.get(key));
                default -> to.note(Rank.INFO, "logging." + key, UNDOCUMENTED);
            }
        }
        if (log.get("mask") instanceof JsonObject mask && !new JsonPrimitive(true).equals(mask.get("warning"))) {
            to.note(
                    Rank.INFO,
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

    /** One interface stands in the config of the system, because a server cannot override that of a datum. */
    private static void addresses(List<JsonObject> files, Translation to) {
        List<String> nodes = List.copyOf(to.servers().keySet());
        if (files.size() > Math.max(1, nodes.size())) {
            throw new IllegalArgumentException("there are more files than \"nodes\": give one for each node at most");
        }
        List<Map<String, String>> devices =
                files.stream().map(VippyFile::interfaces).toList();
        Map<String, String> usual = devices.get(0);
        if (devices.stream().anyMatch(it -> !it.keySet().equals(usual.keySet()))) {
            throw new IllegalArgumentException("the files have different addresses, which vippy forbids: correct them");
        }
        Map<String, Object> system = to.system(SYSTEM);
        Optional<String> leading = usual.keySet().stream()
                .filter(ip -> devices.stream().anyMatch(it -> !Objects.equals(it.get(ip), usual.get(ip))))
                .findFirst()
                .or(() -> usual.keySet().stream().findFirst());
        String main = leading.map(usual::get).orElse("");
        leading.ifPresent(it -> system.put("config", Map.of(INTERFACE, main)));
        JsonObject file = files.get(0);
        if (file.has("notify")) {
            long addresses = items(file.get("vips")).stream()
                    .flatMap(it -> items(it).stream())
                    .filter(JsonElement::isJsonObject)
                    .count();
            Limit.ANNOUNCEMENTS.check(
                    addresses * file.get("notify").getAsJsonArray().size(), "notify");
        }
        system.put(
                "data",
                items(file.get("vips")).stream()
                        .map(it -> group(it, file, main))
                        .toList());
        for (int i = 1; i < files.size(); i++) {
            String node = nodes.get(i);
            String own = leading.map(devices.get(i)::get).orElse(main);
            if (!own.equals(main)) {
                to.override(node, SYSTEM, Map.of(INTERFACE, own));
            }
            devices.get(i).forEach((ip, device) -> {
                String given = main.equals(usual.get(ip)) ? own : usual.get(ip);
                if (!device.equals(given)) {
                    to.note(
                            Rank.ACTION,
                            ip,
                            ("%s has it on %s, but flip would put it on %s. Only one interface of a"
                                            + " system can differ between servers, so move the address to a system of its"
                                            + " own")
                                    .formatted(node, device, given));
                }
            });
        }
    }

    /** Returns the interface of each address. */
    private static Map<String, String> interfaces(JsonObject file) {
        Map<String, String> devices = new LinkedHashMap<>();
        items(file.get("vips")).stream()
                .flatMap(it -> items(it).stream())
                .filter(it -> !it.isJsonPrimitive())
                .forEach(it -> {
                    String device = field(it, INTERFACE);
                    devices.put(field(it, "ip"), device);
                });
        return devices;
    }

    private static Map<String, Object> group(JsonElement vips, JsonObject file, String mainInterface) {
        Map<String, Object> group = new LinkedHashMap<>();
        List<Object> data = new ArrayList<>();
        for (JsonElement item : items(vips)) {
            if (item.isJsonPrimitive()) {
                group.put("prefer", item);
            } else {
                String device = field(item, INTERFACE);
                Map<String, Object> config = new LinkedHashMap<>(Map.of(INTERFACE, device));
                config.remove(INTERFACE, mainInterface);
                config.put("announce", Map.of("to", notified(file, device)));
                data.add(ImmutableMap.of("id", field(item, "ip"), "config", config));
            }
        }
        group.put("group", data);
        return group;
    }

    private static List<String> notified(JsonObject file, String device) {
        return file.has("notify")
                ? items(file.get("notify")).stream()
                        .filter(it ->
                                it.isJsonPrimitive() || field(it, INTERFACE).equals(device))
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
