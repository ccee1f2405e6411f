package flip.agent.cli.migrate;

import com.google.common.collect.ImmutableMap;
import com.google.common.io.MoreFiles;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import flip.agent.cli.common.WitnessOption;
import flip.agent.config.value.HttpSettings;
import flip.agent.config.value.SharedSecrets;
import flip.agent.os.IpAddress;
import flip.agent.os.TextSanitizer;
import flip.membership.protocol.Witness;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A configuration that is made from that of another program, and what could not be carried over. */
final class Translation {
    private static final int PORT = 2200;
    private static final long DEFAULT_INTERVAL_MILLIS = 250;
    private static final Gson GSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    private final Map<String, Object> keys = new LinkedHashMap<>(Map.of("key", SharedSecrets.random()));
    private final Map<String, String> servers = new LinkedHashMap<>();
    private final Map<String, Object> cluster = new LinkedHashMap<>();
    private final Map<String, Object> systems = new LinkedHashMap<>();
    private final Map<Rank, Set<String>> notes = new EnumMap<>(Rank.class);
    private final NotifyScript notifyScript = new NotifyScript();
    private final Path target;

    /** The servers of each system. A missing system has all. */
    private final Map<String, Collection<String>> carriers = new HashMap<>();

    /** The configs of each server, by system. */
    private final Map<String, Map<String, Object>> overrides = new HashMap<>();

    /** Makes an empty translation that will be written to this file. */
    Translation(Path target) {
        this.target = target;
    }

    /** Sets a key at the top of the file. */
    void put(String key, Object value) {
        keys.put(key, value);
    }

    /** Sets the config that all systems share. */
    void shareConfig(Map<String, Object> config) {
        cluster.put("config", config);
    }

    /** Adds a witness, after the timings are known. The heartbeat is shortened to what a witness needs. */
    void useWitness(Witness witness) {
        put("witness", WitnessOption.toJson(witness));
        if (witness instanceof Witness.Gateway) {
            note(Rank.INFO, "--witness", WitnessOption.advice(witness));
        }
        if (keys.containsKey("profile")) {
            return; // It suits a witness as it is.
        }
        long interval = keys.get("gossip_interval") instanceof Long written ? written : DEFAULT_INTERVAL_MILLIS;
        long timeout = keys.get("ping_timeout") instanceof Long written
                ? written
                : Math.max(WitnessOption.STORE_PING_TIMEOUT_MILLIS, 3 * interval);
        put("ping_timeout", timeout);
        if (3 * interval > timeout) {
            put("gossip_interval", timeout / 3);
            note(Rank.INFO, "gossip_interval", "a witness needs a heartbeat every " + timeout / 3 + " ms");
        }
    }

    /** Address or host name of each server that holds addresses, the preferred one first. */
    Map<String, String> servers() {
        return servers;
    }

    /** Adds a system of addresses with the safe settings, and returns it for more. */
    Map<String, Object> system(String name) {
        Map<String, Object> system = new LinkedHashMap<>(
                ImmutableMap.of("driver", "ip_driver", "kernel_lease", true, "no_quorum_policy", "stop"));
        systems.put(name, system);
        return system;
    }

    /** Returns the name, with a number after it if a system has it already. */
    String unusedSystemName(String name) {
        String unused = name;
        for (int i = 2; systems.containsKey(unused); i++) {
            unused = name + "-" + i;
        }
        return unused;
    }

    /** Lets only these servers carry a system. */
    void restrict(String system, List<String> ids) {
        carriers.put(system, ids);
        if (ids.size() == 1) {
            note(
                    Rank.ACTION,
                    system,
                    "only the file of "
                            + ids.get(0)
                            + " has it, so it cannot fail over; give it the same addresses in each file, or else the same name");
        }
    }

    /** Sets what differs on one server in the config of a system. */
    void override(String server, String system, Map<String, Object> config) {
        overrides.computeIfAbsent(server, it -> new LinkedHashMap<>()).put(system, config);
    }

    NotifyScript notifyScript() {
        return notifyScript;
    }

    /** The name of the notify script in the configuration. */
    String scriptName() {
        return MoreFiles.getNameWithoutExtension(target) + "_notify";
    }

    /** The place of the notify script: the first default folder of scripts. */
    Path scriptFile() {
        return target.resolveSibling("scripts").resolve(scriptName() + ".sh");
    }

    /** Names something that flip does in another way, or not at all. */
    void note(Rank rank, String subject, String advice) {
        notes.computeIfAbsent(rank, it -> new LinkedHashSet<>())
                .add(TextSanitizer.printableJson(subject + ": " + advice));
    }

    void note(Rank rank, Directive line, String advice) {
        note(rank, line.toString(), advice);
    }

    /** The notes of each rank that has any, the highest first. */
    Map<Rank, Set<String>> notes() {
        return notes;
    }

    String toJson(Map<String, String> arbiters) {
        Map<String, Object> all = new LinkedHashMap<>();
        servers.forEach((id, ip) -> all.put(id, server(id, ip, all.size() + 1)));
        arbiters.forEach((id, ip) -> all.put(id, ImmutableMap.of("ip", ip, "port", PORT)));
        if (Stream.concat(servers.values().stream(), arbiters.values().stream())
                .flatMap(it -> IpAddress.parse(it).stream())
                .noneMatch(IpAddress::isLoopback)) { // Servers on one host would compete for the port.
            put(
                    "admin",
                    Map.of("http", ImmutableMap.of("ip", HttpSettings.DEFAULT_IP, "port", HttpSettings.DEFAULT_PORT)));
        }
        put("servers", all);
        cluster.put("system", systems);
        put("cluster", cluster);
        return GSON.toJson(keys) + "\n";
    }

    private Map<String, Object> server(String id, String ip, int priority) {
        Map<String, Object> server = new LinkedHashMap<>(ImmutableMap.of("ip", ip, "port", PORT, "priority", priority));
        server.put(
                "systems",
                systems.keySet().stream()
                        .filter(it ->
                                carriers.getOrDefault(it, servers.keySet()).contains(id))
                        .toList());
        if (overrides.containsKey(id)) {
            server.put("config", overrides.get(id));
        }
        return server;
    }

    /** Reads a whole number. */
    static long number(String key, String written) {
        if (!written.matches("\\d{1,18}")) {
            throw new IllegalArgumentException(key + " is \"" + written + "\", and must be a whole number");
        }
        return Long.parseLong(written);
    }

    /** Reads a number of seconds, which may have a fraction. */
    static long millis(String seconds) {
        if (!seconds.matches("\\d*\\.?\\d+")) {
            throw new IllegalArgumentException("\"" + seconds + "\" is not a number of seconds");
        }
        return Math.round(Double.parseDouble(seconds) * 1000);
    }
}
