package flip.agent.metrics;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import flip.agent.api.ElectionReport;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.DatumReport;
import flip.agent.api.StatusReport.SystemReport;
import flip.agent.api.WitnessReport;
import flip.agent.net.NetworkEvent;
import flip.systems.diagnosis.ProblemCode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Turns a status into metrics. Label values are constants, or names from the configuration. */
final class StatusMetrics {
    /** Most series of {@code flip_datum_owner}. */
    static final int MAX_OWNERS = 1000;

    private final StatusReport status;
    private final Families out;

    StatusMetrics(StatusReport status, Families out) {
        this.status = status;
        this.out = out;
    }

    void collect() {
        agent();
        quorum();
        servers();
        checks();
        data();
        owners();
        elections();
        problems();
        configuration();
        network();
    }

    private void agent() {
        out.add(Metric.BUILD_INFO, 1, status.agent().version());
        out.add(Metric.SERVER_INFO, 1, status.server());
        out.add(Metric.SNAPSHOT_AGE_SECONDS, status.ageMs() / 1e3);
        for (StatusReport.Health state : StatusReport.Health.values()) {
            out.add(Metric.HEALTH, state == status.health(), Families.label(state));
        }
    }

    private void quorum() {
        out.add(Metric.VOTERS, status.quorum().voters());
        out.add(Metric.QUORUM_REACHED, status.quorum().have());
        out.add(Metric.QUORUM_NEEDED, status.quorum().need());
        out.add(Metric.FAILURES_TOLERATED, status.failuresTolerated());
        WitnessReport witness = status.witness();
        if (witness != null) {
            WitnessReport.STATES.forEach(state -> out.add(Metric.WITNESS_STATE, state.equals(witness.state()), state));
        }
        out.add(Metric.LEASE_REMAINING_SECONDS, status.lease().leftMs() / 1e3);
    }

    private void servers() {
        for (String state : List.of("up", "down", "out", "unknown")) {
            out.add(
                    Metric.SERVERS,
                    count(status.servers().values(), it -> it.state().equals(state)),
                    state);
        }
        status.servers().forEach((id, server) -> {
            out.add(Metric.SERVER_UP, server.isUp(), id);
            if (server.reached() && server.roundTripUs() > 0) {
                out.add(Metric.ROUND_TRIP_SECONDS, server.roundTripUs() / 1e6, id);
            }
        });
    }

    private void checks() {
        StatusReport.ServerReport self = status.servers().get(status.server());
        if (self == null) {
            return; // It was removed from the cluster.
        }
        self.checks().forEach((system, check) -> {
            out.add(Metric.PRIMARY, check.isPrimary(), system);
            out.add(Metric.PENALTY, check.penalty(), system);
        });
    }

    private void data() {
        Multiset<String> certain = HashMultiset.create();
        Multiset<String> uncertain = HashMultiset.create();
        status.outages().forEach(it -> (it.certain() ? certain : uncertain).add(it.system()));
        for (Map.Entry<String, SystemReport> system : status.systems().entrySet()) {
            String name = system.getKey();
            Collection<DatumReport> data = system.getValue().data().values();
            out.add(Metric.DATA, data.size(), name);
            out.add(Metric.DATA_HELD, count(data, DatumReport::isHeldHere), name);
            out.add(Metric.DATA_UNOWNED, certain.count(name), name);
            out.add(Metric.DATA_UNKNOWN, uncertain.count(name), name);
            out.add(Metric.DATA_UNFIT, count(data, it -> it.fault().equals(DatumReport.UNFIT)), name);
            Map<String, Long> lingering = new TreeMap<>();
            data.forEach(it -> it.lingering().forEach((server, count) -> lingering.merge(server, count, Long::sum)));
            lingering.forEach((server, count) -> out.add(Metric.LINGERING_CONNECTIONS, count, name, server));
        }
    }

    private void owners() {
        int series = 0;
        for (Map.Entry<String, SystemReport> system : status.systems().entrySet()) {
            for (Map.Entry<String, DatumReport> datum : system.getValue().data().entrySet()) {
                for (String server : datum.getValue().held()) {
                    if (++series <= MAX_OWNERS) {
                        out.add(Metric.DATUM_OWNER, 1, system.getKey(), datum.getKey(), server);
                    }
                }
            }
        }
        out.add(Metric.DATUM_OWNERS_OMITTED, Math.max(0, series - MAX_OWNERS));
    }

    /** No path is a label: programs choose them, without a bound over time. */
    private void elections() {
        ElectionReport elections = status.elections();
        out.add(Metric.ELECTION_COORDINATOR, elections.coordinator().equals(status.server()));
        out.add(Metric.ELECTION_CONNECTIONS, elections.connections());
        out.add(Metric.ELECTION_CANDIDATES, elections.candidates());
        out.add(Metric.ELECTION_WATCHERS, elections.watchers());
        out.add(Metric.ELECTION_REFS_LIMIT, elections.maxRefs());
        out.add(Metric.ELECTION_LOCKS, elections.locks());
        out.add(Metric.LEADERS_ELECTED, elections.elected());
        elections.deposed().forEach((reason, count) -> out.add(Metric.LEADERS_DEPOSED, count, reason));
    }

    private void problems() {
        Multiset<ProblemCode> found = HashMultiset.create();
        Iterables.concat(status.problems(), status.warnings()).forEach(it -> found.add(it.code()));
        for (ProblemCode code : ProblemCode.values()) {
            out.add(Metric.PROBLEMS, found.count(code), code.label(), Families.label(code.severity()));
        }
        out.add(Metric.CONFIG_DRIFT, found.contains(ProblemCode.CONFIG_DRIFT));
    }

    private void configuration() {
        out.add(Metric.CONFIG_VERSION, status.configurationVersion());
        for (String kind : List.of("drain", "ban", "move", "pause", "reboot", "disable")) {
            out.add(Metric.ORDERS, count(status.orders(), it -> it.kind().equals(kind)), kind);
        }
    }

    private void network() {
        for (NetworkEvent event : NetworkEvent.values()) {
            long count = status.counters().getOrDefault(event.label(), 0L);
            switch (event) {
                case DATAGRAM_SENT -> out.add(Metric.PACKETS_SENT, count, "udp");
                case TRANSFER_SENT -> out.add(Metric.PACKETS_SENT, count, "tcp");
                case DATAGRAM_RECEIVED -> out.add(Metric.PACKETS_RECEIVED, count, "udp");
                case TRANSFER_RECEIVED -> out.add(Metric.PACKETS_RECEIVED, count, "tcp");
                default -> out.add(Metric.PACKETS_DROPPED, count, event.label());
            }
        }
    }

    private static <T> long count(Collection<T> items, Predicate<T> wanted) {
        return items.stream().filter(wanted).count();
    }
}
