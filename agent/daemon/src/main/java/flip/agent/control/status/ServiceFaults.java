package flip.agent.control.status;

import flip.agent.api.StatusReport.DatumReport;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.View;
import flip.systems.catalog.DatumName;
import flip.systems.status.AddressPings.Silence;
import flip.systems.status.NodeStatus.GroupStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Tells which data are held, and still of no use to a client. */
final class ServiceFaults {
    private final View view;
    private final Map<DatumName, Silence> silences = new HashMap<>();

    ServiceFaults(View view, StatusReportBuilder.AgentPart agent) {
        this.view = view;
        if (!agent.isPaused()) {
            agent.probes().silences().forEach(it -> silences.put(it.datum(), it));
        }
    }

    /** Returns whether a group is held, and only by servers that are unfit or fail all their checks. */
    boolean isUnfit(String system, GroupStatus group) {
        return !group.holders().isEmpty()
                && group.holders().stream()
                        .map(it -> view.health(it, system))
                        .allMatch(it -> it.isOutOfService() && it.fitness() != Fitness.RISING);
    }

    /** Finds the report that an address answers no pings. A report about a former owner is ignored. */
    Optional<Silence> silence(DatumName name, GroupStatus group) {
        return Optional.ofNullable(silences.get(name))
                .filter(it -> group.holders().contains(it.owner()));
    }

    /** Returns the {@link DatumReport#fault} of a datum. */
    String of(DatumName name, GroupStatus group) {
        if (isUnfit(name.system(), group)) {
            return DatumReport.UNFIT;
        }
        return silence(name, group).isPresent() ? DatumReport.NO_ANSWER : "";
    }
}
