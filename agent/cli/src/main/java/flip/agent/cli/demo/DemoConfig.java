package flip.agent.cli.demo;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.cli.init.NewCluster;
import flip.agent.config.value.SharedSecrets;
import flip.agent.net.FreePort;
import java.nio.file.Path;
import java.util.List;

/**
 * Configuration of the demo's servers, as {@code flip init} writes it: two servers hold an address each, and the third
 * only votes. In a pair, a witness takes the place of the third.
 */
final class DemoConfig {
    /** The server that {@link DemoScenario} breaks. */
    static final String FIRST = "web1";

    static final String SECOND = "web2";
    static final String ARBITER = "arbiter";
    static final List<String> SERVERS = List.of(FIRST, SECOND, ARBITER);
    static final String WITNESS = "witness";
    static final List<String> PAIR = List.of(FIRST, SECOND, WITNESS);

    static final String FIRST_ADDRESS = "10.0.0.50";
    static final String SECOND_ADDRESS = "10.0.0.51";
    static final String INTERFACE = "eth0";
    static final String TOKEN_FILE = "token";

    private static final int PORT = 2200;

    private final JsonObject root;
    private final List<Integer> httpPorts =
            SERVERS.stream().map(server -> FreePort.onLoopback()).toList();

    /** Makes the part that all servers share. */
    DemoConfig(DemoNetwork network, boolean isPair) {
        ImmutableMap.Builder<String, String> servers = ImmutableMap.builder();
        for (int server = 0; server < SERVERS.size(); server++) {
            servers.put(SERVERS.get(server), address(server));
        }
        ImmutableList<String> addresses = ImmutableList.of(FIRST_ADDRESS, SECOND_ADDRESS);
        NewCluster cluster = new NewCluster(servers.buildOrThrow(), true, PORT, addresses, INTERFACE, "");
        root = JsonParser.parseString(cluster.toJson(SharedSecrets.random())).getAsJsonObject();
        // The demo must run on a host without nftables.
        JsonObject systems = root.getAsJsonObject("cluster").getAsJsonObject("system");
        systems.getAsJsonObject("ip").addProperty("kernel_lease", false);
        network.adapt(root);
        if (isPair) {
            root.getAsJsonObject("servers").remove(ARBITER);
            JsonObject witness = new JsonObject();
            witness.addProperty("program", "witness_dir");
            root.add("witness", witness);
        }
    }

    /** Own address of a server, which does not move. */
    static String address(int server) {
        return "10.0.0." + (server + 1);
    }

    int httpPort(int server) {
        return httpPorts.get(server);
    }

    /** The file of one server, which keeps everything in its folder. */
    String of(int server, Path folder) {
        JsonObject own = root.deepCopy();
        JsonObject http = new JsonObject();
        http.addProperty("port", httpPort(server));
        http.addProperty("token_file", folder.resolve(TOKEN_FILE).toString());
        JsonObject admin = new JsonObject();
        admin.add("http", http);
        admin.addProperty("socket", folder.resolve("flip.sock").toString());
        own.addProperty("id", SERVERS.get(server));
        own.addProperty("data_dir", folder.resolve("data").toString());
        own.add("admin", admin);
        JsonObject elections = new JsonObject();
        elections.addProperty("socket", folder.resolve("elect").toString());
        own.add("elections", elections);
        return own.toString();
    }
}
