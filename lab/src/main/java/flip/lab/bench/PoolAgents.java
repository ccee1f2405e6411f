package flip.lab.bench;

import com.google.gson.Gson;
import com.google.gson.JsonParser;
import flip.lab.e2e.Agents;
import flip.lab.e2e.ClusterFile;
import flip.lab.e2e.Footprint;
import flip.lab.e2e.Timings;
import flip.lab.measure.Contenders;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** flip on the servers of an {@link AddressPool}, with the default timings. A pair gets a storage witness. */
final class PoolAgents implements AutoCloseable {
    static final Timings TIMINGS = Timings.LAN;

    static final int HTTP_PORT = 2280;

    private static final int MAX_VOTERS = 5;

    private final AddressPool pool;
    private final ClusterFile file = ClusterFile.bare(TIMINGS);
    private final Agents agents;
    private final Optional<Path> witnessConf;

    /** If {@code isGrouped}, each server's share is one group, as after an import from keepalived. */
    PoolAgents(AddressPool pool, Path checkout, boolean isGrouped) {
        this.pool = pool;
        for (String server : pool.servers()) {
            file.server(pool.lab().host(server), true)
                    .addProperty("voter", pool.servers().indexOf(server) < MAX_VOTERS);
        }
        file.addresses(pool.addresses().toArray(String[]::new)).addProperty("kernel_lease", true);
        if (isGrouped) {
            var groups = pool.shares().stream().map(it -> Map.of("group", it)).toList();
            file.system(ClusterFile.SYSTEM).add("data", new Gson().toJsonTree(groups));
        }
        file.driver("ip_driver").policy("stop");
        file.json().add("admin", JsonParser.parseString("{http: {port: " + HTTP_PORT + "}}"));
        boolean isPair = pool.servers().size() == 2;
        if (isPair) {
            file.json().add("witness", JsonParser.parseString("{program: witness_dir}"));
        }
        agents = Agents.ofCheckout(checkout, pool.lab(), file);
        witnessConf = isPair ? Optional.of(FlipContender.makeStore(agents.folder())) : Optional.empty();
    }

    void startAll() {
        String shell = witnessConf.map(it -> "export WITNESS_CONF=" + it).orElse("true");
        pool.servers().forEach(server -> agents.startAfter(server, shell));
    }

    Agents agents() {
        return agents;
    }

    /** Returns a copy of the configuration with which the agents started. */
    ClusterFile file() {
        return file.copy();
    }

    Footprint footprint(String server) {
        return Contenders.withChildren(agents.agent(server));
    }

    @Override
    public void close() {
        agents.close();
    }
}
