package flip.agent.cli.doctor;

import static com.google.common.collect.ImmutableSetMultimap.flatteningToImmutableSetMultimap;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.Sets;
import flip.agent.api.StatusReport;
import flip.agent.config.value.WatchedAddresses.Watched;
import flip.agent.os.Interfaces;
import flip.systems.catalog.DatumName;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds moving addresses on other interfaces than the configured ones. flip never removes them there, so this host
 * answers each client that reaches it. A server behind a load balancer does that on purpose, with the address on lo.
 */
final class OtherInterfacesCheck {
    private OtherInterfacesCheck() {}

    /**
     * One warning for each such interface. An address that lingers is left out, because flip itself has put it on lo.
     */
    static List<Finding> findings(Set<Watched> configured, Optional<StatusReport> agent) throws SocketException {
        ImmutableSetMultimap<InetAddress, String> places = places(Sets.filter(
                configured,
                it -> agent.filter(report -> lingers(report, it.name())).isEmpty()));
        List<Finding> findings = new ArrayList<>();
        for (NetworkInterface card : NetworkInterface.networkInterfaces().toList()) {
            card.inetAddresses()
                    .filter(address -> places.containsKey(address) && !address.isLinkLocalAddress())
                    .filter(address -> places.get(address).stream().noneMatch(place -> isName(place, card)))
                    .findFirst()
                    .ifPresent(address -> findings.add(warning(address, card)));
        }
        return findings;
    }

    private static boolean lingers(StatusReport report, DatumName name) {
        return Optional.ofNullable(report.systems().get(name.system()))
                .map(system -> system.data().get(name.datum()))
                .filter(datum -> datum.here().equals("lingering"))
                .isPresent();
    }

    /** The interfaces from which flip removes each address. */
    static ImmutableSetMultimap<InetAddress, String> places(Set<Watched> configured) {
        return configured.stream()
                .collect(flatteningToImmutableSetMultimap(Watched::address, OtherInterfacesCheck::placesOf));
    }

    private static Stream<String> placesOf(Watched address) {
        return Stream.concat(Stream.of(address.interfaceName()), address.macLink().stream());
    }

    private static boolean isName(String place, NetworkInterface card) {
        return place.equals(card.getName())
                || Interfaces.primaryName(place).filter(card.getName()::equals).isPresent();
    }

    private static Finding warning(InetAddress address, NetworkInterface card) {
        return Finding.warn(
                "interface " + card.getName(),
                "has "
                        + address.getHostAddress().replaceFirst("%.*", "")
                        + ", but flip never removes it from this interface, so this host may answer for"
                        + " it as well as the owner",
                "remove it, unless a load balancer needs it there");
    }
}
