package flip.agent.config.read;

import com.google.common.collect.ImmutableList;
import flip.agent.config.json.Json;
import flip.membership.protocol.Server;
import flip.membership.protocol.ServerId;

/**
 * One server of the configuration.
 *
 * @param server as the membership needs it
 * @param weight its share of the data
 * @param systems that the server carries
 * @param overrides of the systems' configs on this server, by system
 */
record ServerEntry(Server server, int weight, ImmutableList<String> systems, Json.ObjectNode overrides) {
    ServerId id() {
        return server.id();
    }
}
