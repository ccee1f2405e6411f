package flip.agent.config.edit;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import flip.agent.config.json.CanonicalJson;
import flip.agent.config.json.Json;
import flip.agent.config.json.JsonParser;
import flip.agent.config.json.Problems;
import flip.agent.config.json.PublicSettings;
import flip.agent.config.json.SecretMask;
import flip.agent.config.json.SourcePosition;
import flip.systems.catalog.Document;
import flip.systems.catalog.HealthCheck;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Differences between agreed texts. Data, health checks and a server's systems count one by one. The values are
 * compared in full, but shown only as far as {@link PublicSettings} allows.
 */
public final class ConfigDifferences {
    /** Most keys that are named in a sentence. With more of them, a reader compares the files. */
    private static final int MAX_NAMED = 5;

    private static final String VERSION = "version";

    private ConfigDifferences() {}

    /** Lists the paths of the keys that differ, for a sentence. */
    public static String between(String one, String other) {
        return sentence(List.copyOf(differing(values(one), values(other))));
    }

    /** A line for each value that is added, removed or changed. The version does not count. */
    public static List<String> lines(String before, String after) {
        Map<String, Optional<Json>> old = values(before);
        Map<String, Optional<Json>> now = values(after);
        return differing(old, now).stream()
                .filter(path -> !path.equals(VERSION))
                .map(path -> line(path, old, now))
                .toList();
    }

    /** The path of each value that is added, removed or changed. The version does not count. */
    public static List<String> paths(String before, String after) {
        return List.copyOf(differing(settings(before), settings(after)));
    }

    private static String line(String path, Map<String, Optional<Json>> old, Map<String, Optional<Json>> now) {
        String values = Stream.of(old, now)
                .flatMap(it -> it.getOrDefault(path, Optional.empty()).stream())
                .map(ConfigDifferences::shown)
                .collect(Collectors.joining(" -> "));
        String sign = !old.containsKey(path) ? "+ " : now.containsKey(path) ? "~ " : "- ";
        return sign + path + (values.isEmpty() ? "" : ": " + values);
    }

    private static String shown(Json value) {
        if (PublicSettings.contains(value)) {
            return CanonicalJson.of(value);
        }
        if (PublicSettings.isUrl(value)) {
            String url = value.scalar().orElse("");
            String shown = HealthCheck.withoutSecrets(url);
            return quoted(shown.equals(url) ? url : shown + "?" + SecretMask.HIDDEN);
        }
        return PublicSettings.isProgram(value) ? quoted(program(value)) : SecretMask.HIDDEN;
    }

    private static String program(Json value) {
        List<Json> words =
                value.as(Json.ArrayNode.class).map(Json.ArrayNode::items).orElse(ImmutableList.of(value));
        return SecretMask.inProgram(
                words.stream().map(it -> it.scalar().orElse("")).collect(Collectors.joining(" ")));
    }

    private static String quoted(String text) {
        return CanonicalJson.of(new Json.TextNode(SourcePosition.WHOLE, text));
    }

    private static Map<String, Optional<Json>> settings(String text) {
        return Maps.filterKeys(values(text), path -> !path.equals(VERSION));
    }

    /** The first items, and the number of the others. */
    public static String sentence(List<String> items) {
        int named = Math.min(items.size(), MAX_NAMED);
        int more = items.size() - named;
        return String.join(", ", items.subList(0, named)) + (more == 0 ? "" : " and " + more + " more");
    }

    private static Set<String> differing(Map<String, Optional<Json>> one, Map<String, Optional<Json>> other) {
        return Sets.union(one.keySet(), other.keySet()).stream()
                .filter(path -> !canonical(one, path).equals(canonical(other, path)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Optional<String> canonical(Map<String, Optional<Json>> values, String path) {
        return Optional.ofNullable(values.get(path))
                .map(it -> it.map(CanonicalJson::of).orElse(""));
    }

    /** Each value by its path. An item that is only a name has no value. */
    private static Map<String, Optional<Json>> values(String text) {
        Map<String, Optional<Json>> values = new HashMap<>();
        JsonParser.parse(new Problems("the cluster's configuration", Document.filePart(text), false))
                .ifPresent(root -> add("", root, values));
        return values;
    }

    private static void add(String path, Json value, Map<String, Optional<Json>> values) {
        if (PublicSettings.isUserConfig(value)) {
            values.put(path, Optional.of(value));
        } else if (value instanceof Json.ObjectNode object) {
            for (Json.Member member : object.members()) {
                String key = part(member.key(), "[].\"");
                add(path.isEmpty() ? key : path + "." + key, member.value(), values);
            }
        } else if (value instanceof Json.ArrayNode list && isSet(path)) {
            list.items().forEach(item -> addItem(path, item, values));
        } else if (value instanceof Json.ArrayNode list && path.endsWith(".health")) {
            for (int index = 0; index < list.items().size(); index++) {
                add(path + "[" + index + "]", list.items().get(index), values);
            }
        } else {
            values.put(path, Optional.of(value));
        }
    }

    /** Quotes a name that has one of these characters. Two values must never get one path. */
    private static String part(String name, String special) {
        return name.isEmpty() || CharMatcher.anyOf(special).matchesAnyOf(name) ? quoted(name) : name;
    }

    private static boolean isSet(String path) {
        return path.endsWith(".data") || path.endsWith(".group") || path.endsWith(".systems");
    }

    private static void addItem(String path, Json item, Map<String, Optional<Json>> values) {
        String here = path + "[" + part(name(item), "[]\"") + "]";
        values.put(here, Optional.empty());
        if (item instanceof Json.ObjectNode object) {
            object.members().stream()
                    .filter(member -> !member.key().equals("id"))
                    .forEach(member -> add(here + "." + member.key(), member.value(), values));
        }
    }

    private static String name(Json item) {
        return item instanceof Json.ObjectNode object
                ? object.find("id")
                        .or(() -> object.items("group").stream().findFirst())
                        .map(ConfigDifferences::name)
                        .orElse("")
                : item.scalar().orElse("");
    }
}
