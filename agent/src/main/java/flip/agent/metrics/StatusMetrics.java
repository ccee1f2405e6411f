package flip.agent.metrics;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import flip.agent.api.ElectionReport;
import flip.agent.api.ProblemCode;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.DatumReport;
import flip.agent.api.StatusReport.SystemReport;
import flip.agent.metrics.Families.Family;
import flip.agent.net.NetworkEvent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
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
        out.gauge("build_info", "Version of flip.").add(1, "version", status.agent().version());
        out.gauge("server_info", "Id of this server.").add(1, "server", status.server());
        out.gauge("snapshot_age_seconds", "Age of the status that these metrics show.")
                .add(status.ageMs() / 1e3);
        Family<Boolean> health = out.flag("health", "1 for the verdict of flip status.");
        for (StatusReport.Health state : StatusReport.Health.values()) {
            health.add(state == status.health(), "state", Families.label(state));
        }
    }

    private void quorum() {
        out.gauge("voters", "Voters of the cluster.").add(status.quorum().voters());
        out.gauge("quorum_reached", "Voters that this server reaches, with itself.")
                .add(status.quorum().have());
        out.gauge("quorum_needed", "Voters that must agree.").add(status.quorum().need());
        out.gauge("failures_tolerated", "Servers that may still fail without an outage.")
                .add(status.failuresTolerated());
        out.gauge("lease_remaining_seconds", "Time left of this server's lease.")
                .add(status.lease().leftMs() / 1e3);
    }

    private void servers() {
        Family<Number> states = out.gauge("servers", "Servers by their agreed state.");
        for (String state : List.of("up", "down", "out", "unknown")) {
            states.add(
                    count(status.servers().values(), it -> it.state().equals(state)),
                    "state",
                    state);
        }
        Family<Boolean> up = out.flag("server_up", "1 if the server is up by agreement.");
        Family<Number> roundTrip =
                out.gauge("round_trip_seconds", "Smoothed round trip to each server that answers.");
        status.servers()
                .forEach(
                        (id, server) -> {
                            up.add(server.state().equals("up"), "server", id);
                            if (server.reached() && server.roundTripUs() > 0) {
                                roundTrip.add(server.roundTripUs() / 1e6, "server", id);
                            }
                        });
    }

    private void checks() {
        Family<Boolean> primary =
                out.flag("primary", "1 if this server passes the role checks of the system.");
        Family<Number> penalty =
                out.gauge("penalty", "Sum of the penalties for which this server is avoided.");
        StatusReport.ServerReport self = status.servers().get(status.server());
        if (self == null) {
            return; // It was removed from the cluster.
        }
        self.checks()
                .forEach(
                        (system, check) -> {
                            primary.add(check.role().equals("primary"), "system", system);
                            penalty.add(check.penalty(), "system", system);
                        });
    }

    private void data() {
        Family<Number> all = out.gauge("data", "Addresses, jobs or other data of the system.");
        Family<Number> held = out.gauge("data_held", "Data that this server holds.");
        Family<Number> unowned = out.gauge("data_unowned", "Data that are on no server.");
        Family<Number> unknown =
                out.gauge("data_unknown", "Data that may be on no server, as without a quorum.");
        Multiset<String> certain = HashMultiset.create();
        Multiset<String> uncertain = HashMultiset.create();
        status.outages().forEach(it -> (it.certain() ? certain : uncertain).add(it.system()));
        for (Map.Entry<String, SystemReport> system : status.systems().entrySet()) {
            String name = system.getKey();
            Collection<DatumReport> data = system.getValue().data().values();
            all.add(data.size(), "system", name);
            held.add(count(data, it -> it.here().equals("alive")), "system", name);
            unowned.add(certain.count(name), "system", name);
            unknown.add(uncertain.count(name), "system", name);
        }
    }

    private void owners() {
        Family<Number> owners =
                out.gauge("datum_owner", "1 for each server that is known to hold the datum.");
        int series = 0;
        for (Map.Entry<String, SystemReport> system : status.systems().entrySet()) {
            for (Map.Entry<String, DatumReport> datum : system.getValue().data().entrySet()) {
                for (String server : datum.getValue().held()) {
                    if (++series <= MAX_OWNERS) {
                        owners.add(
                                1,
                                "system",
                                system.getKey(),
                                "datum",
                                datum.getKey(),
                                "server",
                                server);
                    }
                }
            }
        }
        out.gauge("datum_owners_omitted", "Series of flip_datum_owner beyond its limit.")
                .add(Math.max(0, series - MAX_OWNERS));
    }

    /** No path is a label: programs choose them, without a bound over time. */
    private void elections() {
        ElectionReport elections = status.elections();
        out.flag("election_coordinator", "1 if this server grants the locks.")
                .add(elections.coordinator().equals(status.server()));
        out.gauge("election_connections", "Connections to the election socket.")
                .add(elections.connections());
        out.gauge("election_candidates", "Candidates on this server, with the leaders.")
                .add(elections.candidates());
        out.gauge("election_watchers", "Watchers on this server.").add(elections.watchers());
        out.gauge("election_refs_limit", "Most candidates and watchers on this server.")
                .add(elections.maxRefs());
        out.gauge("election_locks", "Paths whose lock is on this server.").add(elections.locks());
        out.counter("leaders_elected", "Leaders that began on this server.")
                .add(elections.elected());
        Family<Number> deposed =
                out.counter("leaders_deposed", "Leaders that ended on this server.");
        elections.deposed().forEach((reason, count) -> deposed.add(count, "reason", reason));
    }

    private void problems() {
        Multiset<ProblemCode> found = HashMultiset.create();
        Iterables.concat(status.problems(), status.warnings()).forEach(it -> found.add(it.code()));
        Family<Number> problems = out.gauge("problems", "Problems and warnings in flip status.");
        for (ProblemCode code : ProblemCode.values()) {
            problems.add(
                    found.count(code),
                    "code",
                    code.label(),
                    "severity",
                    Families.label(code.severity()));
        }
        out.flag("config_drift", "1 if the file of a server is not the one in force.")
                .add(found.contains(ProblemCode.CONFIG_DRIFT));
    }

    private void configuration() {
        out.gauge("config_version", "Version of the configuration in force.")
                .add(status.configurationVersion());
        Family<Number> orders = out.gauge("orders", "Orders of operators that are in force.");
        for (String kind : List.of("drain", "ban", "move", "pause")) {
            orders.add(count(status.orders(), it -> it.kind().equals(kind)), "kind", kind);
        }
    }

    private void network() {
        Family<Number> sent = out.counter("packets_sent", "Packets to other agents.");
        Family<Number> received = out.counter("packets_received", "Packets from other agents.");
        Family<Number> dropped =
                out.counter("packets_dropped", "Packets, bursts and connections refused or lost.");
        for (NetworkEvent event : NetworkEvent.values()) {
            long count = status.counters().getOrDefault(event.label(), 0L);
            switch (event) {
                case DATAGRAM_SENT -> sent.add(count, "transport", "udp");
                case TRANSFER_SENT -> sent.add(count, "transport", "tcp");
                case DATAGRAM_RECEIVED -> received.add(count, "transport", "udp");
                case TRANSFER_RECEIVED -> received.add(count, "transport", "tcp");
                default -> dropped.add(count, "reason", event.label());
            }
        }
    }

    private static <T> long count(Collection<T> items, Predicate<T> wanted) {
        return items.stream().filter(wanted).count();
    }
}
