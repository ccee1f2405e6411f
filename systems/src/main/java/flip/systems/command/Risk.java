package flip.systems.command;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Datum;
import flip.systems.catalog.Step;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An effect of a new configuration that an operator must accept: it removes something, or weakens the protection from
 * two owners.
 *
 * @param subject id of the datum or server that is removed, address of a gateway, or else the name of the system
 */
public record Risk(Kind kind, String subject) {
    /** Kind of a risk. */
    public enum Kind {
        /** The datum is gone from its system, or no server carries that any more. */
        DATUM_REMOVED,
        SERVER_REMOVED,
        /** The system becomes replicated, so each server gets what had one owner. */
        REPLICATED,
        /** The policy goes from {@code stop} to {@code freeze}. */
        FREEZE,
        /** Scripts replace the driver, so nothing releases the data of a killed agent. */
        DRIVER_REMOVED,
        KERNEL_LEASE_REMOVED,
        /** The fence is gone, or the wait for it is shorter. */
        FENCE_WEAKENED,
        /** The system no longer yields to another host that has an address. */
        NOT_YIELDING,
        /** A server that is cut off has less time to release what no kernel lease stops. */
        GUARD_SHORTENED,
        /** The gateway becomes the witness, so both servers can get the casting vote. */
        GATEWAY_WITNESS
    }

    /** Finds the risks of a change. Both configurations must be as the same server reads them. */
    public static ImmutableSet<Risk> between(ClusterSpec before, ClusterSpec next) {
        ImmutableSet.Builder<Risk> risks = ImmutableSet.builder();
        for (ServerId server : Sets.difference(
                before.configuration().roster().ids(),
                next.configuration().roster().ids())) {
            risks.add(new Risk(Kind.SERVER_REMOVED, server.value()));
        }
        if (next.configuration().witness() instanceof Witness.Gateway gateway
                && !(before.configuration().witness() instanceof Witness.Gateway)) {
            risks.add(new Risk(Kind.GATEWAY_WITNESS, gateway.address()));
        }
        for (SystemSpec was : before.systems().values()) {
            Optional<SystemSpec> now = Optional.ofNullable(next.systems().get(was.name()))
                    .filter(it -> !it.servers().isEmpty() || was.servers().isEmpty());
            Map<String, Datum> kept = now.map(Risk::data).orElseGet(TreeMap::new);
            boolean losesLease = false;
            for (Datum datum : data(was).values()) {
                Datum later = kept.get(datum.id());
                if (later == null) {
                    risks.add(new Risk(Kind.DATUM_REMOVED, datum.id()));
                } else {
                    losesLease |= datum.hasKernelLease() && !later.hasKernelLease();
                }
            }
            if (now.isPresent() && was.kind() != SystemSpec.Kind.REPLICATE) {
                Duration guard = now.get().guardTime(next.configuration().timing());
                boolean isGuardShorter =
                        guard.compareTo(chosenGuard(was, before.configuration().timing())) < 0;
                weakenings(was, now.get(), losesLease, isGuardShorter)
                        .forEach(it -> risks.add(new Risk(it, was.name())));
            }
        }
        return risks.build();
    }

    /** A system's default guard is only flip's guess, so an operator who replaces it takes no protection away. */
    private static Duration chosenGuard(SystemSpec spec, Timing timing) {
        return spec.guard().isDefault() ? timing.guard() : spec.guardTime(timing);
    }

    private static ImmutableSet<Kind> weakenings(
            SystemSpec was, SystemSpec now, boolean losesLease, boolean isGuardShorter) {
        ImmutableSet.Builder<Kind> kinds = ImmutableSet.builder();
        if (now.kind() == SystemSpec.Kind.REPLICATE) {
            kinds.add(Kind.REPLICATED);
        }
        boolean stops = now.policy() == SystemSpec.NoQuorumPolicy.STOP;
        if (was.policy() == SystemSpec.NoQuorumPolicy.STOP && !stops) {
            kinds.add(Kind.FREEZE);
        }
        if (was.firstStep().step() != Step.SCRIPTS && now.firstStep().step() == Step.SCRIPTS) {
            kinds.add(Kind.DRIVER_REMOVED);
        }
        if (losesLease) {
            kinds.add(Kind.KERNEL_LEASE_REMOVED);
        }
        if (isFenceWeaker(was.supervision(), now.supervision())) {
            kinds.add(Kind.FENCE_WEAKENED);
        }
        if (was.conflict() == SystemSpec.Conflict.YIELD && now.conflict() != SystemSpec.Conflict.YIELD) {
            kinds.add(Kind.NOT_YIELDING);
        }
        if (isGuardShorter
                && stops
                && (now.has(Step.SCRIPTS) || !data(now).values().stream().allMatch(Datum::hasKernelLease))) {
            kinds.add(Kind.GUARD_SHORTENED);
        }
        return kinds.build();
    }

    private static boolean isFenceWeaker(Supervision was, Supervision now) {
        return was.fence().isPresent()
                && (!now.fence().isPresent()
                        || now.fence().timeout().compareTo(was.fence().timeout()) < 0);
    }

    private static Map<String, Datum> data(SystemSpec spec) {
        Map<String, Datum> data = new TreeMap<>();
        spec.groups().forEach(group -> group.data().forEach(it -> data.put(it.id(), it)));
        return data;
    }
}
