package flip.lab.check;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Placement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * I26: a stale primary gets nothing. The checker follows the reports and the owners through the chosen views, and never
 * reads what flip itself has noted in them. I13 and I21 ask it which servers are stale, so they fail if flip keeps a
 * group from any other primary.
 */
public final class NoStalePrimary implements Invariant {
    /** What is known of one system in one cluster. */
    private static final class Past {
        private Set<ServerId> lastOwners = ImmutableSet.of();
        private final Set<ServerId> stale = new TreeSet<>();

        /** Owners in the latest view that had any, and was not paused. */
        private Set<ServerId> lastHolders = ImmutableSet.of();

        /** Servers that have been live replicas since they last were among those. */
        private final Set<ServerId> replicas = new TreeSet<>();

        /** Servers that were stale when the latest view was placed. Its owners may have made further ones so. */
        private Set<ServerId> ruledOut = ImmutableSet.of();
    }

    private final GroundTruth truth;

    /** By the id of the cluster, and the name of the system. */
    private final Map<Long, Map<String, Past>> clusters = new TreeMap<>();

    NoStalePrimary(GroundTruth truth) {
        this.truth = truth;
    }

    @Override
    public void chosen(ChosenView choice) {
        View view = choice.view();
        if (!choice.anew() || choice.before().isEmpty() || view.owners().isDue()) {
            return;
        }
        if (view.generation() != choice.before().get().generation()
                && view.configVersion().equals(choice.before().get().configVersion())) {
            return; // R12: only the voters change.
        }
        ClusterSpec document = truth.document(view.configVersion());
        Map<String, Past> systems = clusters.computeIfAbsent(view.clusterId(), it -> new TreeMap<>());
        systems.keySet().retainAll(document.systems().keySet());
        for (SystemSpec spec : document.systems().values()) {
            Past past = systems.computeIfAbsent(spec.name(), it -> new Past());
            Set<ServerId> owners = Placement.allOwners(spec, view);
            if (spec.tracksStalePrimaries()) {
                follow(past, spec, choice.before().get(), view, owners);
                boolean isSettled = !owners.isEmpty() && !document.revision().isPaused();
                past.lastHolders = new TreeSet<>(isSettled ? owners : past.lastHolders);
                past.lastHolders.retainAll(spec.servers());
                past.lastOwners = owners.isEmpty() ? past.lastHolders : owners;
                if (past.lastHolders.isEmpty()) {
                    past.lastHolders = owners; // The first owner was chosen during a pause.
                }
            } else {
                past.stale.clear();
                past.ruledOut = ImmutableSet.of();
                past.replicas.clear();
                past.lastOwners = owners;
                past.lastHolders = owners;
            }
        }
    }

    private void follow(Past past, SystemSpec spec, View before, View view, Set<ServerId> owners) {
        past.stale.retainAll(spec.servers());
        spec.servers().stream()
                .filter(it -> before.health(it, spec.name()).isLiveReplica())
                .forEach(past.replicas::add);
        past.replicas.retainAll(spec.servers());
        boolean isPaused = truth.document(view.configVersion()).revision().isPaused();
        boolean isPromotion = owners.stream().anyMatch(past.replicas::contains);
        boolean isOwnerPrimary = past.lastOwners.stream().anyMatch(it -> isPrimary(view.health(it, spec.name())));
        boolean canReplicate =
                isOwnerPrimary || owners.stream().anyMatch(it -> isPrimary(view.health(it, spec.name())));
        boolean isOverdue = past.lastOwners.stream()
                .anyMatch(it ->
                        (view.isUp(it) ? view : before).health(it, spec.name()).has(Flag.SWITCHOVER_OVERDUE));
        Set<ServerId> passedOver = new TreeSet<>();
        for (ServerId server : spec.servers()) {
            HealthCondition was = before.health(server, spec.name());
            HealthCondition is = view.health(server, spec.name());
            if ((is.isLiveReplica() && canReplicate)
                    || !moves(before, spec, server).containsAll(moves(view, spec, server))) {
                past.stale.remove(server);
            } else if (isOverdue && isPrimary(was) && !past.lastOwners.contains(server)) {
                past.stale.add(server);
            } else if (isPrimary(is) && !isPrimary(was) && !was.isLiveReplica() && !past.lastOwners.contains(server)) {
                (isOwnerPrimary ? past.stale : passedOver).add(server);
            } else if (past.lastHolders.contains(server) && !isPaused && (isPromotion || isPrimary(is))) {
                passedOver.add(server);
            }
            if (past.stale.contains(server) && owners.contains(server)) {
                throw new Violation(
                        "I26", "the stale primary %s gets system %s: %s".formatted(server, spec.name(), view));
            }
        }
        past.ruledOut = ImmutableSet.copyOf(past.stale);
        if (!owners.isEmpty()) {
            passedOver.removeAll(owners);
            past.stale.addAll(passedOver);
        }
        if (!isPaused) {
            past.replicas.removeAll(owners);
        }
    }

    private List<Order.Metadata> moves(View view, SystemSpec spec, ServerId to) {
        return truth.document(view.configVersion()).revision().orders().stream()
                .filter(it -> it.kind() == Order.Kind.MOVE
                        && it.system().equals(spec.name())
                        && it.server().equals(to.value()))
                .map(Order::note)
                .toList();
    }

    private static boolean isPrimary(HealthCondition health) {
        return health.role() == ServiceRole.PRIMARY;
    }

    /** Finds a primary that runs beside the owner and is not stale. No calm cluster has one for long. */
    Optional<String> unmarkedPrimary(View view) {
        for (SystemSpec spec : truth.document(view.configVersion()).systems().values()) {
            Set<ServerId> owners = spec.tracksStalePrimaries() ? Placement.allOwners(spec, view) : ImmutableSet.of();
            for (ServerId server : spec.servers()) {
                if (!owners.isEmpty()
                        && !owners.contains(server)
                        && isPrimary(view.health(server, spec.name()))
                        && !isStale(view, spec.name(), server)) {
                    return Optional.of(server + " is a second primary of " + spec.name() + ", and not stale");
                }
            }
        }
        return Optional.empty();
    }

    /** Servers to which the latest view of that view's cluster had to give nothing. */
    Set<ServerId> ruledOut(View view, String system) {
        return past(view, system).ruledOut;
    }

    /** Returns whether the server is stale now, in the cluster of that view. */
    public boolean isStale(View view, String system, ServerId server) {
        return past(view, system).stale.contains(server);
    }

    private Past past(View view, String system) {
        return clusters.getOrDefault(view.clusterId(), ImmutableMap.of()).getOrDefault(system, new Past());
    }
}
