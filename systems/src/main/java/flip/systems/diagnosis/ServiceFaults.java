package flip.systems.diagnosis;

import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.diagnosis.Finding.Cause;
import flip.systems.status.AddressPings;
import flip.systems.status.NodeStatus;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the addresses and jobs that have an owner but give no service, because its health check or a ping fails. */
public final class ServiceFaults {
    private final NodeStatus status;
    private final Map<DatumName, AddressPings.Silence> silences = new TreeMap<>();

    public ServiceFaults(NodeStatus status, LocalFacts facts) {
        this(status, facts.isPaused(), facts.silences());
    }

    public ServiceFaults(NodeStatus status, boolean isPaused, Collection<AddressPings.Silence> silences) {
        this.status = status;
        if (!isPaused) {
            silences.forEach(it -> this.silences.put(it.datum(), it));
        }
    }

    /**
     * Returns a {@link ProblemCode#OWNER_UNFIT} or {@link ProblemCode#NO_ANSWER} if the datum is held but not served.
     */
    public Optional<Finding> find(DatumName name, NodeStatus.GroupStatus group) {
        if (!group.holders().isEmpty() && group.holders().stream().allMatch(it -> isOutOfService(it, name.system()))) {
            ServerId holder = group.holders().get(0);
            boolean isUnfit = health(holder, name.system()).fitness() == Fitness.UNFIT;
            return Optional.of(Finding.of(ProblemCode.OWNER_UNFIT, holder)
                    .about(name)
                    .because(isUnfit ? Cause.NONE : Cause.ALL_CHECKS_FAIL));
        }
        // Pings that failed before a move say nothing about the new owner.
        return Optional.ofNullable(silences.get(name))
                .filter(it -> group.holders().contains(it.owner()))
                .map(it -> Finding.of(ProblemCode.NO_ANSWER, it.owner())
                        .about(name)
                        .because(
                                health(it.owner(), name.system()).has(HealthCondition.Flag.NO_ROUTE)
                                        ? Cause.NO_ROUTE
                                        : Cause.NONE)
                        .involving(it.observers()));
    }

    private boolean isOutOfService(ServerId server, String system) {
        HealthCondition health = health(server, system);
        return health.isOutOfService() && health.fitness() != Fitness.RISING;
    }

    /**
     * Returns the health that a server has last reported. The view is not enough, because a server that has the casting
     * vote and cannot write to its disk keeps its addresses, but can never bring the death of its service into a view.
     */
    private HealthCondition health(ServerId server, String system) {
        return Optional.ofNullable(status.servers().get(server))
                .flatMap(NodeStatus.ServerStatus::unagreed)
                .orElseGet(() -> status.view().conditionsOf(server))
                .healthOf(system);
    }
}
