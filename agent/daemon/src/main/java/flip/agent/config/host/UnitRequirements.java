package flip.agent.config.host;

import flip.agent.unit.Systemctl;
import flip.agent.unit.UnitInspector;
import flip.agent.unit.UnitNames;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds what would let the {@code unit} of a system run on two servers, or on none. A new cluster and a change refuse
 * such a fault. A running cluster only reports it, because a package update can cause one.
 *
 * <p>The methods that return faults ask systemd, so they block.
 */
public final class UnitRequirements {
    private UnitRequirements() {}

    /** Returns the systems with a unit that a server carries. */
    public static List<SystemSpec> systems(ClusterSpec cluster, ServerId self) {
        return cluster.systems().values().stream()
                .filter(it -> it.unit().isPresent() && it.servers().contains(self))
                .toList();
    }

    /** Returns the units that a system may start. */
    public static List<String> units(SystemSpec system) {
        return system.unit().stream()
                .flatMap(unit -> system.data().map(datum -> UnitNames.instantiate(unit, datum.id())))
                .distinct()
                .toList();
    }

    /** Returns whether the units of a changed system can have no fault that they did not have before. */
    static boolean covers(SystemSpec known, SystemSpec next) {
        return known.unit().equals(next.unit())
                && (known.guard().isDefault() || !next.guard().isDefault())
                && (known.hasOneOwner() || !next.hasOneOwner())
                && Set.copyOf(units(known)).containsAll(units(next));
    }

    /** Returns the first fault of each system that a server carries, for the agent of that server. */
    public static List<String> faults(ClusterSpec cluster, ServerId self) {
        return systems(cluster, self).stream().flatMap(it -> fault(it).stream()).toList();
    }

    /** Returns the first fault of a system on this host, with its remedy, if this process were to run the units. */
    public static Optional<String> fault(SystemSpec system) {
        return UnitInspector.whyHostIsUnfit().or(() -> faultOfUnits(system));
    }

    /** Like {@link #fault}, but leaves out what depends on the privileges of this process. */
    public static Optional<String> faultOfUnits(SystemSpec system) {
        if (!Systemctl.isAvailable()) {
            return UnitInspector.whyHostIsUnfit();
        }
        UnitInspector inspector = new UnitInspector();
        try {
            inspector.load(units(system));
            for (String unit : units(system)) {
                Optional<String> fault = inspector.whyNotManageable(unit);
                if (fault.isEmpty() && system.hasOneOwner() && system.guard().isDefault()) {
                    fault = inspector.whyKillIsNotEnough(unit).map(reason -> needsGuard(system, unit, reason));
                }
                if (fault.isPresent()) {
                    return fault;
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("flip cannot inspect the unit of system " + system.name() + ": " + e.getMessage());
        }
    }

    private static String needsGuard(SystemSpec system, String unit, String reason) {
        return ("killing %s may not release all that it holds, because %s: give system %s a \"guard\" that is well above"
                        + " the time that the unit needs to stop, such as \"guard\": \"10 s\"")
                .formatted(unit, reason, system.name());
    }
}
