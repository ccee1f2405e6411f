package flip.agent.config.rules;

import com.google.common.collect.Maps;
import flip.agent.address.VirtualMac;
import flip.agent.config.json.ProblemText;
import flip.agent.config.json.Problems;
import flip.agent.config.json.SourcePosition;
import flip.agent.config.value.WatchedAddresses;
import flip.agent.config.value.WrittenAddresses.AddressSystem;
import flip.agent.config.value.WrittenAddresses.Config;
import flip.agent.config.value.WrittenAddresses.FloatingIp;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.AddressSettings;
import flip.systems.catalog.SystemSpec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Check that each virtual MAC has one owner at a time, and that this owner can hold it. */
final class VirtualMacCheck {
    private final Problems problems;
    private final Map<Integer, Use> firstUseByLink = new HashMap<>();

    /** A MAC in the config of a system gets one error, not one for each of its data. */
    private final Set<SourcePosition> reported = new HashSet<>();

    private record Use(VirtualMac mac, SourcePosition position, AddressSystem system, FloatingIp datum) {
        String user() {
            return ProblemText.quoted(datum.id()) + " of system " + system.name();
        }

        boolean movesWith(Use other) {
            return system.name().equals(other.system.name())
                    && (datum.item().equals(other.datum.item()) || system.kind() == SystemSpec.Kind.SINGLETON);
        }

        Map<ServerId, String> interfaces() {
            return Maps.transformValues(
                    datum.configs(), it -> it.settings().interfaceName().orElse(""));
        }
    }

    VirtualMacCheck(Problems problems) {
        this.problems = problems;
    }

    /** Checks one datum, also against those before it. */
    void check(AddressSystem system, FloatingIp datum) {
        Optional<Config> withMac = datum.configs().values().stream()
                .filter(it -> mac(it.settings()).isPresent())
                .findFirst();
        if (withMac.isEmpty()) {
            return;
        }
        Use use = new Use(
                mac(withMac.get().settings()).orElseThrow(),
                withMac.get().positions().of("mac"),
                system,
                datum);
        if (system.scripts().isPresent()) {
            refuse(
                    use,
                    "cannot be moved by the scripts of system " + system.name(),
                    "Write \"driver\": \"ip_driver\" in place of \"alive\" and \"down\".");
        } else if (system.kind() == SystemSpec.Kind.REPLICATE) {
            refuse(
                    use,
                    "would be on every server of system " + system.name(),
                    "Remove \"mac\", or choose another \"type\".");
        }
        datum.configs().forEach((server, config) -> checkServer(use, server, config.settings()));
        Use first = firstUseByLink.putIfAbsent(use.mac().linkIndex(), use);
        if (first != null) {
            checkSharing(first, use);
        }
    }

    private void checkServer(Use use, ServerId server, AddressSettings config) {
        if (!mac(config).equals(Optional.of(use.mac()))) {
            refuse(
                    use,
                    "would not move to server " + server + " with " + use.user(),
                    "Write \"mac\" in the config of the address or group, and not in that of a server.");
        } else if (WatchedAddresses.isLoopback(config.interfaceName().orElse(""))) {
            refuse(use, "cannot be on a loopback", "Remove \"mac\", or choose an Ethernet interface.");
        } else if (config.label().isPresent()) {
            refuse(
                    use,
                    "cannot be used with \"label\"",
                    "Remove \"label\": the address gets an interface of its own, "
                            + use.mac().linkName()
                            + ".");
        }
    }

    private void checkSharing(Use first, Use use) {
        String both = first.user() + " and " + use.user();
        if (!first.mac().equals(use.mac())) {
            refuse(use, "would get the same macvlan interface as " + first.mac(), "Change its last byte.");
        } else if (!first.movesWith(use)) {
            refuse(
                    use,
                    "could be on two servers at once, with " + both,
                    "Write another \"mac\" in the config of each address, or put both into one \"group\".");
        } else if (!first.interfaces().equals(use.interfaces())) {
            refuse(use, "would be on two interfaces, with " + both, "Write another \"mac\" for each interface.");
        }
    }

    private void refuse(Use use, String fault, String remedy) {
        if (reported.add(use.position())) {
            problems.error(use.position(), "the MAC " + use.mac() + " " + fault, remedy);
        }
    }

    private static Optional<VirtualMac> mac(AddressSettings config) {
        return config.mac().flatMap(VirtualMac::parse);
    }
}
