package flip.lab.e2e;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The configuration of a laboratory's cluster: the documented one, with the hosts' addresses in place of loopback. It
 * can be changed before it is written.
 */
public final class ClusterFile {
    /** The system that holds the addresses. */
    public static final String SYSTEM = "ip";

    public static final int PORT = 2200;
    private static final Gson GSON = new GsonBuilder().setPrettyPrinting().create();

    private final JsonObject json;

    private ClusterFile(JsonObject json) {
        this.json = json;
    }

    /** The cluster of the documented example: flip1 first, then flip, and flip2 as arbiter. */
    public static ClusterFile documented(Hosts hosts, Timings timings) {
        ClusterFile file = bare(timings);
        file.server(hosts.server("flip"), true);
        file.server(hosts.server("flip1"), true).addProperty("priority", 1);
        file.server(hosts.server("flip2"), false);
        file.addresses("192.168.0.2", "192.168.0.1");
        return file;
    }

    /** A cluster without servers and without data yet. */
    public static ClusterFile bare(Timings timings) {
        JsonObject json = new JsonObject();
        json.addProperty("key", "the key of the laboratory");
        json.addProperty("gossip_interval", timings.gossipInterval().toMillis());
        json.addProperty("ping_timeout", timings.pingTimeout().toMillis());
        json.addProperty("guard", timings.guard().toMillis());
        json.addProperty("mature", 0);
        json.addProperty("log_level", "info");
        json.addProperty("scripts_dir", Repository.root().resolve("scripts").toString());
        json.add("servers", new JsonObject());
        JsonObject cluster = new JsonObject();
        cluster.add("config", new JsonObject());
        cluster.add("system", new JsonObject());
        json.add("cluster", cluster);
        return new ClusterFile(json);
    }

    /** The cluster that a command has written. */
    public static ClusterFile of(String text) {
        return new ClusterFile(JsonParser.parseString(text).getAsJsonObject());
    }

    /** Adds keys to a system, which is made if it is missing. Single quotes are allowed. */
    public ClusterFile with(String name, String keys) {
        JsonObject system = systems().has(name) ? system(name) : new JsonObject();
        JsonParser.parseString(keys).getAsJsonObject().asMap().forEach(system::add);
        systems().add(name, system);
        return this;
    }

    /** Has the agents look into this folder before the shipped scripts. */
    public ClusterFile withScripts(Path folder) {
        JsonArray folders = new JsonArray();
        Stream.of(folder, Repository.root().resolve("scripts"))
                .filter(Files::exists)
                .forEach(it -> folders.add(it.toString()));
        json.add("scripts_dir", folders);
        return this;
    }

    /** Copy that can be changed separately. */
    public ClusterFile copy() {
        return new ClusterFile(json.deepCopy());
    }

    private JsonObject servers() {
        return json.getAsJsonObject("servers");
    }

    private JsonObject systems() {
        return json.getAsJsonObject("cluster").getAsJsonObject("system");
    }

    /** Adds a server that carries the addresses, or an arbiter; returns it for more settings. */
    public JsonObject server(Host host, boolean carriesAddresses) {
        JsonObject server = new JsonObject();
        server.addProperty("ip", host.ip());
        server.addProperty("port", PORT);
        if (carriesAddresses) {
            JsonArray names = new JsonArray();
            names.add(SYSTEM);
            server.add("systems", names);
        }
        servers().add(host.name(), server);
        return server;
    }

    /** Adds the system of addresses with the shipped scripts on the hosts' interface. */
    public JsonObject addresses(String... data) {
        JsonObject system = system(SYSTEM, "ip_up", "ip_down", data);
        JsonObject config = new JsonObject();
        config.addProperty("interface", Host.INTERFACE);
        system.add("config", config);
        return system;
    }

    /** Adds a system with other scripts. */
    public JsonObject system(String name, String alive, String down, String... data) {
        JsonObject system = new JsonObject();
        system.addProperty("alive", alive);
        system.addProperty("down", down);
        system.addProperty("type", "shard");
        JsonArray list = new JsonArray();
        List.of(data).forEach(list::add);
        system.add("data", list);
        systems().add(name, system);
        return system;
    }

    /** Has a driver hold the addresses, in place of the scripts. */
    public ClusterFile driver(String name) {
        JsonObject system = system(SYSTEM);
        system.remove("alive");
        system.remove("down");
        system.addProperty("driver", name);
        return this;
    }

    /** The settings of a system that is there already. */
    public JsonObject system(String name) {
        return systems().getAsJsonObject(name);
    }

    /** The settings of a server that is there already. */
    public JsonObject server(String name) {
        return servers().getAsJsonObject(name);
    }

    /** Sets the policy for servers without a lease: {@code freeze} or {@code stop}. */
    public ClusterFile policy(String noQuorumPolicy) {
        system(SYSTEM).addProperty("no_quorum_policy", noQuorumPolicy);
        return this;
    }

    /** The policy for servers without a lease: the one that was set, or the default. */
    public String policy() {
        JsonElement policy = system(SYSTEM).get("no_quorum_policy");
        if (policy != null) {
            return policy.getAsString();
        }
        JsonElement alive = system(SYSTEM).get("alive");
        return alive != null && alive.getAsString().contains("ip_up") ? "freeze" : "stop";
    }

    /** Makes the configuration so long that it travels over TCP. */
    public void padBeyondADatagram() {
        system("padding", "up", "down"); // Only programs of the user may have unknown keys.
        json.getAsJsonObject("cluster").getAsJsonObject("config").addProperty("padding", "long ".repeat(2000));
    }

    /** Sets {@code max_ttl}. A new cluster elects nobody for so long. */
    public ClusterFile maxTtl(Duration maxTtl) {
        json.addProperty("max_ttl", maxTtl.toMillis());
        return this;
    }

    /** The ids of all servers. */
    public List<String> serverIds() {
        return List.copyOf(servers().keySet());
    }

    /** The whole file, for settings that have no verb here. */
    public JsonObject json() {
        return json;
    }

    /** Writes the file for one server, with what differs from server to server. */
    public Path write(Path file, Path dataDir, Path socket) {
        JsonObject own = json.deepCopy();
        own.addProperty("data_dir", dataDir.toString());
        JsonObject admin = own.has("admin") ? own.getAsJsonObject("admin") : new JsonObject();
        admin.addProperty("socket", socket.toString());
        own.add("admin", admin);
        if (!own.has("elections")) {
            // The hosts share /run with this machine, where a real agent may run.
            JsonObject elections = new JsonObject();
            elections.addProperty("socket", socket.toString().replaceFirst("sock$", "el"));
            own.add("elections", elections);
        }
        if (!own.has("programs")) {
            own.add("programs", programs());
        }
        try {
            Files.writeString(file, GSON.toJson(own) + "\n");
            return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Absolute paths among the scripts and drivers. */
    private JsonArray programs() {
        JsonArray paths = new JsonArray();
        for (String name : systems().keySet()) {
            Stream.of("alive", "down", "driver", "run", "check", "change", "notify", "fence")
                    .map(system(name)::get)
                    .filter(tool -> tool != null
                            && tool.isJsonPrimitive()
                            && tool.getAsString().startsWith("/"))
                    .forEach(paths::add);
        }
        return paths;
    }
}
