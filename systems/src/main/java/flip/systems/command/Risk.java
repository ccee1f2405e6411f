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
 * @param part name of the health check, or key of the step, that the risk concerns; otherwise empty
 */
public record Risk(Kind kind, String subject, String part) {
    /** Groups the kinds by who may accept them, which {@link ConfigPolicy} decides. */
    public enum Category {
        /** The cluster loses an address, a job or a server. */
        REMOVED_RESOURCE,
        /** A system loses a check, a user or a step, as happens when the file is outdated. */
        REMOVED_SETTING,
        /** A split brain becomes more likely. */
        WEAKER_PROTECTION
    }

    /** Kind of a risk. */
    public enum Kind {
        /** The datum is gone from its system, or no server carries that any more. */
        DATUM_REMOVED(Category.REMOVED_RESOURCE),
        SERVER_REMOVED(Category.REMOVED_RESOURCE),
        HEALTH_CHECK_REMOVED(Category.REMOVED_SETTING),
        /** The system's {@code check} is gone. */
        CHECK_REMOVED(Category.REMOVED_SETTING),
        /** The programs of the system run as the agent's user. */
        USER_REMOVED(Category.REMOVED_SETTING),
        /** The command of a health check runs as the agent's user. */
        HEALTH_CHECK_USER_REMOVED(Category.REMOVED_SETTING),
        STEP_REMOVED(Category.REMOVED_SETTING),
        /** The system becomes replicated, so each server gets what had one owner. */
        REPLICATED(Category.WEAKER_PROTECTION),
        /** The policy goes from {@code stop} to {@code freeze}. */
        FREEZE(Category.WEAKER_PROTECTION),
        /** Scripts replace the driver, so nothing releases the data of a killed agent. */
        DRIVER_REMOVED(Category.WEAKER_PROTECTION),
        KERNEL_LEASE_REMOVED(Category.WEAKER_PROTECTION),
        /** The fence is gone, or the wait for it is shorter. */
        FENCE_WEAKENED(Category.WEAKER_PROTECTION),
        /** The system no longer yields to another host that has an address. */
        NOT_YIELDING(Category.WEAKER_PROTECTION),
        /** A server that is cut off has less time to release what no kernel lease stops. */
        GUARD_SHORTENED(Category.WEAKER_PROTECTION),
        /** The gateway becomes the witness, so both servers can get the casting vote. */
        GATEWAY_WITNESS(Category.WEAKER_PROTECTION);

        private final Category category;

        Kind(Category category) {
            this.category = category;
        }

        public Category category() {
            return category;
        }
    }

    /** A datum with the system that it belongs to. */
    private record Entry(SystemSpec system, Datum datum) {}

    /** Makes a risk that concerns its whole subject. */
    public Risk(Kind kind, String subject) {
        this(kind, subject, "");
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
        Map<String, Entry> added = added(before, next);
        for (SystemSpec was : before.systems().values()) {
            Optional<SystemSpec> now = Optional.ofNullable(next.systems().get(was.name()))
                    .filter(it -> !it.servers().isEmpty() || was.servers().isEmpty());
            now.ifPresent(it -> risks.addAll(RemovedSettings.between(was, it)));
            Map<String, Datum> kept = now.map(Risk::data).orElseGet(TreeMap::new);
            Map<String, SystemSpec> successors = new TreeMap<>();
            now.ifPresent(it -> successors.put(it.name(), it));
            boolean losesLease = false;
            for (Datum datum : data(was).values()) {
                Datum later = kept.get(datum.id());
                if (later == null) {
                    risks.add(new Risk(Kind.DATUM_REMOVED, datum.id()));
                    // A reload accepts removals, so a new name of the system or a new prefix length must not hide
                    // that the same address has less protection.
                    Entry renamed = added.get(withoutPrefixLength(datum));
                    if (renamed != null) {
                        successors.put(renamed.system().name(), renamed.system());
                        later = renamed.datum();
                    }
                }
                losesLease |= later != null && datum.hasKernelLease() && !later.hasKernelLease();
            }
            if (was.kind() == SystemSpec.Kind.REPLICATE) {
                continue;
            }
            for (SystemSpec successor : successors.values()) {
                Duration guard = successor.guardTime(next.configuration().timing());
                boolean isGuardShorter =
                        guard.compareTo(chosenGuard(was, before.configuration().timing())) < 0;
                weakenings(was, successor, losesLease, isGuardShorter)
                        .forEach(it -> risks.add(new Risk(it, was.name())));
            }
        }
        return risks.build();
    }

    /** Finds the data that are new in their systems, by their ids {@link #withoutPrefixLength}. */
    private static Map<String, Entry> added(ClusterSpec before, ClusterSpec next) {
        Map<String, Entry> added = new TreeMap<>();
        for (SystemSpec system : next.systems().values()) {
            SystemSpec was = before.systems().get(system.name());
            Map<String, Datum> known = was == null ? new TreeMap<>() : data(was);
            system.data()
                    .filter(it -> !known.containsKey(it.id()))
                    .forEach(it -> added.put(withoutPrefixLength(it), new Entry(system, it)));
        }
        return added;
    }

    private static String withoutPrefixLength(Datum datum) {
        return datum.id().replaceFirst("/\\d+$", "");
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
