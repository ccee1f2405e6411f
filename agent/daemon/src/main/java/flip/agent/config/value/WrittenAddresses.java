package flip.agent.config.value;

import com.google.common.collect.ImmutableSet;
import flip.agent.config.json.Positions;
import flip.agent.config.json.SourcePosition;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.AddressSettings;
import flip.systems.catalog.SystemSpec;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * All addresses that one text names, with their positions.
 *
 * @param systems those whose data {@code ip_up} or {@code ip_driver} holds, in the order of the file
 */
public record WrittenAddresses(List<ServerIp> serverIps, List<AddressSystem> systems) {
    /** An address of a server, with the position of that server. */
    public record ServerIp(String server, InetAddress address, SourcePosition position) {}

    /**
     * A system of addresses.
     *
     * @param scripts position of {@code alive}; empty if a driver holds the addresses
     */
    public record AddressSystem(
            String name, SystemSpec.Kind kind, Optional<SourcePosition> scripts, List<FloatingIp> addresses) {}

    /**
     * A datum that is an address.
     *
     * @param prefix the prefix length in its id
     * @param item position of the entry of {@code data} with which it moves
     * @param configs its merged config on each server that carries the system
     */
    public record FloatingIp(
            String id,
            InetAddress address,
            Optional<String> prefix,
            SourcePosition position,
            SourcePosition item,
            Map<ServerId, Config> configs) {
        /** The values that one setting has on the servers. */
        public ImmutableSet<String> values(Function<AddressSettings, Optional<String>> setting) {
            return configs.values().stream()
                    .flatMap(config -> setting.apply(config.settings()).stream())
                    .collect(ImmutableSet.toImmutableSet());
        }
    }

    /** The merged config of an address on one server. */
    public record Config(AddressSettings settings, Positions positions) {}
}
