package flip.agent.config.edit;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import flip.agent.config.json.CanonicalJson;
import flip.agent.config.json.Json;
import flip.agent.config.json.JsonParser;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.systems.catalog.Document;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Differences between agreed texts. Data and a server's systems count one by one. */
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
        Map<String, String> old = values(before);
        Map<String, String> now = values(after);
        return differing(old, now).stream()
                .filter(path -> !path.equals(VERSION))
                .map(path -> line(path, old, now))
                .toList();
    }

    /** The path of each value that is added, removed or changed. The version does not count. */
    public static List<String> paths(String before, String after) {
        return List.copyOf(differing(settings(before), settings(after)));
    }

    private static String line(String path, Map<String, String> old, Map<String, String> now) {
        if (old.containsKey(path) && now.containsKey(path)) {
            return "~ " + path + ": " + old.get(path) + " -> " + now.get(path);
        }
        String value = old.getOrDefault(path, now.getOrDefault(path, ""));
        return (now.containsKey(path) ? "+ " : "- ") + path + (value.isEmpty() ? "" : ": " + value);
    }

    private static Map<String, String> settings(String text) {
        return Maps.filterKeys(values(text), path -> !path.equals(VERSION));
    }

    /** The first items, and the number of the others. */
    public static String sentence(List<String> items) {
        int named = Math.min(items.size(), MAX_NAMED);
        int more = items.size() - named;
        return String.join(", ", items.subList(0, named)) + (more == 0 ? "" : " and " + more + " more");
    }

    private static Set<String> differing(Map<String, String> one, Map<String, String> other) {
        Set<String> equal = Maps.difference(one, other).entriesInCommon().keySet();
        return new TreeSet<>(Sets.difference(Sets.union(one.keySet(), other.keySet()), equal));
    }

    /** Each value by its path. An item that is only a name has an empty value. */
    private static Map<String, String> values(String text) {
        Map<String, String> values = new TreeMap<>();
        JsonParser.parse(new Problems("the cluster's configuration", Document.filePart(text), false))
                .ifPresent(root -> add("", root, values));
        return values;
    }

    private static void add(String path, Json value, Map<String, String> values) {
        if (value instanceof Json.ObjectNode object) {
            for (Json.Member member : object.members()) {
                String key = part(member.key(), "[].\"");
                add(path.isEmpty() ? key : path + "." + key, member.value(), values);
            }
        } else if (value instanceof Json.ArrayNode list && isSet(path)) {
            list.items().forEach(item -> addItem(path, item, values));
        } else {
            values.put(path, CanonicalJson.of(value));
        }
    }

    /** Quotes a name that has one of these characters. Two values must never get one path. */
    private static String part(String name, String special) {
        return name.isEmpty() || CharMatcher.anyOf(special).matchesAnyOf(name)
                ? CanonicalJson.of(new Json.TextNode(SourcePosition.WHOLE, name))
                : name;
    }

    private static boolean isSet(String path) {
        return !path.contains(".config.")
                && (path.endsWith(".data") || path.endsWith(".group") || path.endsWith(".systems"));
    }

    private static void addItem(String path, Json item, Map<String, String> values) {
        String here = path + "[" + part(name(item), "[]\"") + "]";
        values.put(here, "");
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
