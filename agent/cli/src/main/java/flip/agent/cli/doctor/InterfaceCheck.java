package flip.agent.cli.doctor;

import flip.agent.config.value.WatchedAddresses;
import flip.agent.os.Interfaces;
import flip.agent.os.ShellQuoting;
import flip.systems.catalog.SystemSpec;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the interfaces on which this host will hold addresses. */
final class InterfaceCheck {
    private final List<SystemSpec> systems;

    /** IPv4 addresses that move between the servers. */
    private final Set<InetAddress> moving;

    InterfaceCheck(List<SystemSpec> systems) {
        this.systems = systems;
        this.moving = systems.stream()
                .flatMap(spec -> WatchedAddresses.of(spec).stream())
                .filter(Inet4Address.class::isInstance)
                .collect(Collectors.toSet());
    }

    List<Finding> findings() throws SocketException {
        List<Finding> findings = new ArrayList<>();
        for (SystemSpec spec : systems) {
            for (String configured : WatchedAddresses.interfaces(spec)) {
                // On Linux, lo0 means lo, as it does for the scripts.
                String name = configured.equals("lo0") ? "lo" : configured;
                findings.addAll(findings(spec, name));
            }
        }
        return findings;
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    private List<Finding> findings(SystemSpec system, String name) throws SocketException {
        String check = "interface " + name;
        Optional<String> primaryName = Interfaces.primaryName(name);
        if (primaryName.isEmpty()) {
            return List.of(); // FaultCheck reports that, unless a script of the user may make the interface.
        }
        List<Finding> findings = new ArrayList<>();
        if (!Interfaces.hasCarrier(primaryName.get())) {
            findings.add(Finding.warn(
                    check,
                    "has no carrier, so other servers hold system " + system.name(),
                    "check its cable, or run `ip link set dev " + ShellQuoting.quoted(name) + " up`"));
        }
        // The kernel drops all routes of an interface together with its last IPv4 address.
        if (!moving.isEmpty() && !name.equals("lo") && !hasOwnAddress(primaryName.get())) {
            findings.add(Finding.warn(
                    check,
                    "has no IPv4 address of its own, so the kernel deletes its routes when flip"
                            + " releases the last floating IP",
                    "give it a static address, or list its routes under `routes` in the system's `config`"));
        } else {
            findings.add(Finding.ok(check, "exists, and is used by system " + system.name()));
        }
        return findings;
    }

    private boolean hasOwnAddress(String primaryName) throws SocketException {
        // Java does not find an interface that has no address.
        return Optional.ofNullable(NetworkInterface.getByName(primaryName)).stream()
                .flatMap(NetworkInterface::inetAddresses)
                .anyMatch(address -> address instanceof Inet4Address && !moving.contains(address));
    }
}
