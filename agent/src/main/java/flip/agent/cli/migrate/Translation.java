package flip.agent.cli.migrate;

import com.google.common.collect.ImmutableMap;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import flip.agent.config.SharedSecrets;
import flip.agent.os.TextSanitizer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * A configuration that is made from that of another program, and what could not be carried over.
 */
final class Translation {
    private static final int PORT = 2200;
    private static final Gson GSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    private final Map<String, Object> keys =
            new LinkedHashMap<>(Map.of("key", SharedSecrets.random()));
    private final Map<String, String> servers = new LinkedHashMap<>();
    private final Map<String, Object> systems = new LinkedHashMap<>();
    private final Set<String> notes = new LinkedHashSet<>();

    /** Sets a key at the top of the file. */
    void put(String key, Object value) {
        keys.put(key, value);
    }

    /** Address or host name of each server that holds addresses, the preferred one first. */
    Map<String, String> servers() {
        return servers;
    }

    /** Adds a system of addresses with the safe settings, and returns it for more. */
    Map<String, Object> system(String name) {
        Map<String, Object> system =
                new LinkedHashMap<>(
                        ImmutableMap.of(
                                "driver",
                                "ip_driver",
                                "kernel_lease",
                                true,
                                "no_quorum_policy",
                                "stop"));
        systems.put(name, system);
        return system;
    }

    /** Names something that flip does in another way, or not at all. */
    void note(String what, String instead) {
        notes.add(TextSanitizer.printableJson(what + ": " + instead));
    }

    Set<String> notes() {
        return notes;
    }

    String toJson(Map<String, String> arbiters) {
        Map<String, Object> all = new LinkedHashMap<>();
        servers.forEach(
                (id, ip) ->
                        all.put(
                                id,
                                ImmutableMap.of(
                                        "ip",
                                        ip,
                                        "port",
                                        PORT,
                                        "priority",
                                        all.size() + 1,
                                        "systems",
                                        systems.keySet())));
        arbiters.forEach((id, ip) -> all.put(id, ImmutableMap.of("ip", ip, "port", PORT)));
        put("servers", all);
        put("cluster", Map.of("system", systems));
        return GSON.toJson(keys) + "\n";
    }

    /** Reads a whole number. */
    static long number(String key, String written) {
        if (!written.matches("\\d{1,18}")) {
            throw new IllegalArgumentException(
                    key + " is \"" + written + "\", and must be a whole number");
        }
        return Long.parseLong(written);
    }

    /** Reads a number of seconds, which may have a fraction. */
    static long millis(String seconds) {
        if (!seconds.matches("\\d*\\.?\\d+")) {
            throw new IllegalArgumentException("\"" + seconds + "\" is no number of seconds");
        }
        return Math.round(Double.parseDouble(seconds) * 1000);
    }
}
