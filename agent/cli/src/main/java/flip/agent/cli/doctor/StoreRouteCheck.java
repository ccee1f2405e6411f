package flip.agent.cli.doctor;

import flip.agent.address.Route;
import flip.agent.address.Subnet;
import flip.agent.os.Interfaces;
import flip.systems.catalog.Datum;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the {@code routes} of a floating IP that lead to the storage witness. The owner then asks the witness from that
 * address, which it loses together with its lease, and the standby may have no route there at all.
 */
final class StoreRouteCheck {
    private StoreRouteCheck() {}

    static List<Finding> findings(List<SystemSpec> systems, String host) {
        List<InetAddress> addresses = HostCheck.addresses(host).toList();
        return systems.stream()
                .flatMap(SystemSpec::data)
                .flatMap(datum -> routesOf(datum)
                        .filter(route -> addresses.stream().anyMatch(it -> leadsTo(route, it)))
                        .map(route -> Finding.warn(
                                "witness route",
                                ("the route \"%s\" of %s covers the witness %s, so a server may lose its way to the"
                                                + " witness just when it has to ask for the casting vote")
                                        .formatted(route.text(), datum.id(), host),
                                "give each server a static route to the witness alone, or narrow `routes`")))
                .limit(1)
                .toList();
    }

    private static Stream<Route> routesOf(Datum datum) {
        return datum.settings().routes().filter(Route::isList).stream().flatMap(it -> Route.parseAll(it).stream());
    }

    /** Another table is used only through a rule, which usually selects the packets from the floating IP. */
    private static boolean leadsTo(Route route, InetAddress witness) {
        return route.isInMainTable()
                && route.destination().contains(witness)
                && !hasNarrowerRoute(witness, route.destination().prefix());
    }

    private static boolean hasNarrowerRoute(InetAddress witness, int prefix) {
        try {
            return Interfaces.routedNetworks().stream()
                    .anyMatch(it -> it.prefix() > prefix && new Subnet(it.network(), it.prefix()).contains(witness));
        } catch (IOException unreadable) {
            return false;
        }
    }
}
