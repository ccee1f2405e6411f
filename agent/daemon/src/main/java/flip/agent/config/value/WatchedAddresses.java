package flip.agent.config.value;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.MapMaker;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import flip.agent.address.VirtualMac;
import flip.agent.os.IpAddress;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.AddressSettings;
import flip.systems.catalog.AddressTools;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.ResourceAgent;
import flip.systems.catalog.SystemSpec;
import flip.systems.catalog.Verb;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Selects the data that the address watch observes: addresses on an interface with other hosts, which only one server
 * may hold at a time.
 */
public final class WatchedAddresses {
    /** Interfaces without other hosts. */
    private static final ImmutableSet<String> LOOPBACKS = ImmutableSet.of("lo", "lo0");

    /**
     * The results of {@link #of(SystemSpec, boolean)}, by the identity of the system. Each scan of the host needs them,
     * and a change needs them several times. The result for a former revision is dropped only when its segment of the
     * map is used, so there is just one segment.
     */
    private static final Map<SystemSpec, ImmutableSet<Watched>> OURS =
            new MapMaker().concurrencyLevel(1).weakKeys().makeMap();

    private static final Map<SystemSpec, ImmutableSet<Watched>> OF_OTHERS =
            new MapMaker().concurrencyLevel(1).weakKeys().makeMap();

    private WatchedAddresses() {}

    /** Tells whether a datum is an address that the watch observes. */
    public static boolean isWatched(SystemSpec.Kind kind, String datum, AddressSettings settings) {
        return kind != SystemSpec.Kind.REPLICATE
                && settings.interfaceName().filter(it -> !isLoopback(it)).isPresent()
                && IpAddress.ofDatum(datum).isPresent();
    }

    /**
     * Address on an interface.
     *
     * @param name the datum
     * @param group name of the group that it moves with
     * @param interfaceName name of the interface
     * @param ours whether this server may get it
     * @param routed whether routes come with it
     * @param mac the virtual MAC, on whose link the address is held
     * @param configJson the config of the datum
     */
    public record Watched(
            DatumName name,
            String group,
            String interfaceName,
            InetAddress address,
            boolean ours,
            boolean routed,
            Optional<VirtualMac> mac,
            String configJson) {
        /** The name alone tells two apart, and is much faster to hash. */
        @Override
        public int hashCode() {
            return name.hashCode();
        }

        /** Returns the name of the link of its virtual MAC. */
        public Optional<String> macLink() {
            return mac.map(VirtualMac::linkName);
        }
    }

    /**
     * Returns the watched addresses that flip's own scripts or driver hold. A user's script may make the interface
     * itself, so its addresses are left out. The result is empty if several servers share a host, because each would
     * take the others' addresses for misplaced.
     */
    public static ImmutableSet<Watched> all(ClusterSpec clusterSpec, ServerId self) {
        if (!Settings.isAlone(clusterSpec, self)) {
            return ImmutableSet.of();
        }
        return of(
                clusterSpec.systems().values().stream()
                        .filter(WatchedAddresses::isBuiltIn)
                        .toList(),
                self);
    }

    /** The watched addresses of some systems, whichever program holds them. */
    public static ImmutableSet<Watched> of(Collection<SystemSpec> systems, ServerId self) {
        List<ImmutableSet<Watched>> all = systems.stream()
                .map(spec -> of(spec, spec.servers().contains(self)))
                .filter(it -> !it.isEmpty())
                .toList();
        return all.size() == 1 ? all.getFirst() : ImmutableSet.copyOf(Iterables.concat(all));
    }

    private static ImmutableSet<Watched> of(SystemSpec spec, boolean ours) {
        return (ours ? OURS : OF_OTHERS).computeIfAbsent(spec, _ -> {
            ImmutableSet.Builder<Watched> all = ImmutableSet.builder();
            for (DataGroup group : spec.groups()) {
                for (Datum datum : Iterables.filter(group.data(), it -> isWatched(spec, it))) {
                    String interfaceName = datum.settings().interfaceName().orElseThrow();
                    DatumName name = new DatumName(spec.name(), datum.id());
                    boolean routed = datum.settings().routes().isPresent();
                    Optional<VirtualMac> mac = datum.settings().mac().flatMap(VirtualMac::parse);
                    all.add(new Watched(
                            name, group.name(), interfaceName, address(datum), ours, routed, mac, datum.configJson()));
                }
            }
            return all.build();
        });
    }

    /** Tells whether a script or driver that comes with flip holds the addresses of a system. */
    public static boolean isBuiltIn(SystemSpec spec) {
        return AddressTools.acquires(spec.firstStep().name(Verb.ALIVE));
    }

    /**
     * Tells whether the watch may remove an address in the place of a hung agent. It knows only how to undo
     * {@code ip_up}, and must not bypass a {@code down} script of the user. A driver releases by itself.
     */
    public static boolean isYieldedByWatch(SystemSpec.Conflict conflict, ResourceAgent holder) {
        return conflict == SystemSpec.Conflict.YIELD
                && holder instanceof ResourceAgent.Scripts scripts
                && AddressTools.acquires(scripts.alive())
                && AddressTools.contains(scripts.down());
    }

    /** Returns a config for the watch. For a program of the user, {@code mac} names no link of flip. */
    public static String configForWatch(SystemSpec spec, String configJson) {
        if (!configJson.contains("\"mac\"") || isBuiltIn(spec)) {
            return configJson;
        }
        JsonObject config = JsonParser.parseString(configJson).getAsJsonObject();
        config.remove("mac");
        return config.toString();
    }

    /** Returns a config for which the watch sends no tickle ACKs. */
    public static String withoutTickle(String configJson) {
        if (!configJson.contains("\"tickle\"")) {
            return configJson;
        }
        JsonObject config = JsonParser.parseString(configJson).getAsJsonObject();
        config.remove("connections");
        return config.toString();
    }

    /** Names of the watched addresses that yield to another host. */
    public static ImmutableSet<DatumName> yielding(ClusterSpec clusterSpec) {
        return clusterSpec.systems().values().stream()
                .filter(spec -> spec.conflict() == SystemSpec.Conflict.YIELD)
                .flatMap(spec -> of(spec, true).stream())
                .map(Watched::name)
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Tells whether an interface is one without other hosts. */
    public static boolean isLoopback(String interfaceName) {
        return LOOPBACKS.contains(interfaceName);
    }

    private static InetAddress address(Datum datum) {
        return IpAddress.ofDatum(datum.id()).orElseThrow().inetAddress();
    }

    /** The watched addresses of a system. */
    public static ImmutableSet<InetAddress> of(SystemSpec spec) {
        return of(spec, true).stream().map(Watched::address).collect(ImmutableSet.toImmutableSet());
    }

    /** Interfaces that the data of a system name. */
    public static ImmutableSet<String> interfaces(SystemSpec spec) {
        return spec.data()
                .flatMap(datum -> datum.settings().interfaceName().stream())
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Interfaces of the addresses that are announced to "arp-cache". */
    public static Set<String> withSharedNeighbours(ClusterSpec clusterSpec) {
        Set<String> interfaces = new TreeSet<>();
        for (SystemSpec spec : clusterSpec.systems().values()) {
            for (Datum datum : spec.data().toList()) {
                if (datum.configJson().contains("\"arp-cache\"") && isWatched(spec, datum)) {
                    interfaces.add(datum.settings().interfaceName().orElseThrow());
                }
            }
        }
        return interfaces;
    }

    /** Tells whether this server carries a system with a watched address. */
    public static boolean isAnyOf(ClusterSpec clusterSpec, ServerId self) {
        return clusterSpec.systems().values().stream()
                .filter(spec -> spec.servers().contains(self))
                .anyMatch(spec -> spec.data().anyMatch(datum -> isWatched(spec, datum)));
    }

    /** Tells whether all data of a system are watched addresses. */
    public static boolean isAll(SystemSpec spec) {
        return spec.data().allMatch(datum -> isWatched(spec, datum));
    }

    private static boolean isWatched(SystemSpec spec, Datum datum) {
        return isWatched(spec.kind(), datum.id(), datum.settings());
    }
}
