package flip.agent.metrics;

import com.google.common.collect.ImmutableList;

/**
 * The metrics of flip, each with its help and the names of its labels. {@code bin/reference} makes the tables of
 * docs/reference/metrics.md from these.
 */
enum Metric {
    HEALTH(Scope.CLUSTER, Type.GAUGE, "1 for the verdict of flip status: healthy, degraded or critical.", "state"),
    PROBLEMS(Scope.CLUSTER, Type.GAUGE, "Problems and warnings in flip status.", "code", "severity"),
    VOTERS(Scope.CLUSTER, Type.GAUGE, "Voters of the cluster. A witness counts as one."),
    QUORUM_NEEDED(Scope.CLUSTER, Type.GAUGE, "Voters that must agree."),
    QUORUM_REACHED(Scope.CLUSTER, Type.GAUGE, "Voters that this server reaches, with itself."),
    FAILURES_TOLERATED(Scope.CLUSTER, Type.GAUGE, "Servers that may still fail without an outage."),
    WITNESS_STATE(
            Scope.CLUSTER,
            Type.GAUGE,
            "1 for the state of the witness: ready, untested, decided, unreached or split. Absent without one.",
            "state"),
    SERVERS(Scope.CLUSTER, Type.GAUGE, "Servers by their agreed state: up, down, out or unknown.", "state"),
    SERVER_UP(Scope.CLUSTER, Type.GAUGE, "1 if the server is up by agreement.", "server"),
    DATA(Scope.CLUSTER, Type.GAUGE, "Addresses, jobs or other entries of the system.", "system"),
    DATA_UNOWNED(Scope.CLUSTER, Type.GAUGE, "Addresses and jobs that are on no server.", "system"),
    DATA_UNFIT(
            Scope.CLUSTER,
            Type.GAUGE,
            "Addresses and jobs that are held only by servers whose health checks fail.",
            "system"),
    DATA_UNKNOWN(
            Scope.CLUSTER, Type.GAUGE, "Addresses and jobs that may be on no server, as without a quorum.", "system"),
    DATUM_OWNER(
            Scope.CLUSTER,
            Type.GAUGE,
            "1 for each server that is known to hold the address or job. At most " + StatusMetrics.MAX_OWNERS
                    + " series.",
            "system",
            "datum",
            "server"),
    DATUM_OWNERS_OMITTED(Scope.CLUSTER, Type.GAUGE, "Series of flip_datum_owner beyond its limit."),
    MOVES(
            Scope.CLUSTER,
            Type.COUNTER,
            "Failovers and planned moves that have ended, as in flip events. One may move many addresses or jobs.",
            "system",
            "cause"),
    UNOWNED_SECONDS(
            Scope.CLUSTER,
            Type.COUNTER,
            "Time in which addresses or jobs were not served: the sum of the gaps of moves. It grows at the end of a move.",
            "system"),
    ORDERS(
            Scope.CLUSTER,
            Type.GAUGE,
            "Orders of operators that are in force: drain, ban (a drain of one system or address), move, pause, or reboot (a drain for one).",
            "kind"),
    CONFIG_VERSION(Scope.CLUSTER, Type.GAUGE, "Version of the configuration in force."),
    CONFIG_DRIFT(Scope.SERVER, Type.GAUGE, "1 if the file of this server differs from the configuration in force."),
    BUILD_INFO(Scope.SERVER, Type.GAUGE, "Always 1. The label is the version of flip.", "version"),
    SERVER_INFO(Scope.SERVER, Type.GAUGE, "Always 1. The label is the id of this server.", "server"),
    DATA_HELD(Scope.SERVER, Type.GAUGE, "Addresses and jobs that this server holds.", "system"),
    PRIMARY(
            Scope.SERVER,
            Type.GAUGE,
            "1 if this server passes the role checks of the system. 0 if the system has none.",
            "system"),
    PENALTY(
            Scope.SERVER,
            Type.GAUGE,
            "Sum of the penalties of failed health checks, for which this server is avoided.",
            "system"),
    LEASE_REMAINING_SECONDS(Scope.SERVER, Type.GAUGE, "Time left of this server's lease."),
    SNAPSHOT_AGE_SECONDS(Scope.SERVER, Type.GAUGE, "Age of the status that these metrics show."),
    ROUND_TRIP_SECONDS(Scope.SERVER, Type.GAUGE, "Smoothed round trip to each server that answers.", "server"),
    PACKETS_SENT(Scope.SERVER, Type.COUNTER, "Packets to other agents.", "transport"),
    PACKETS_RECEIVED(Scope.SERVER, Type.COUNTER, "Packets from other agents.", "transport"),
    PACKETS_DROPPED(Scope.SERVER, Type.COUNTER, "Packets, bursts and connections that were refused or lost.", "reason"),
    HTTP_WRONG_TOKENS(
            Scope.SERVER, Type.COUNTER, "HTTP requests with a wrong token. The log names a sender once a minute."),
    ELECTION_COORDINATOR(Scope.SERVER, Type.GAUGE, "1 if this server grants the locks of elections."),
    ELECTION_CONNECTIONS(Scope.SERVER, Type.GAUGE, "Connections to the election socket."),
    ELECTION_CANDIDATES(Scope.SERVER, Type.GAUGE, "Candidates on this server, with the leaders."),
    ELECTION_WATCHERS(Scope.SERVER, Type.GAUGE, "Watchers on this server."),
    ELECTION_REFS_LIMIT(Scope.SERVER, Type.GAUGE, "Limit for the sum of candidates and watchers on this server."),
    ELECTION_LOCKS(Scope.SERVER, Type.GAUGE, "Paths whose lock is on this server. flip status --elections names them."),
    LEADERS_ELECTED(Scope.SERVER, Type.COUNTER, "Leaders that began on this server."),
    LEADERS_DEPOSED(
            Scope.SERVER,
            Type.COUNTER,
            "Leaders that ended on this server. The reasons left and drained are planned; disconnected, silent, no_lease and not_up are losses.",
            "reason"),
    SCRIPT_DURATION_SECONDS(
            Scope.SERVER,
            Type.HISTOGRAM,
            "Runs of alive and down, by script or driver. The verb hook is change and fence.",
            "verb"),
    CHECK_DURATION_SECONDS(Scope.SERVER, Type.HISTOGRAM, "Runs of health checks."),
    FSYNC_DURATION_SECONDS(Scope.SERVER, Type.HISTOGRAM, "Durable writes of the state file."),
    LOOP_LAG_SECONDS(Scope.SERVER, Type.HISTOGRAM, "Delay of the thread that renews the lease.");

    /** What a metric is about. */
    enum Scope {
        /** The whole cluster, as this server sees it. */
        CLUSTER,
        SERVER
    }

    enum Type {
        GAUGE,
        COUNTER,
        HISTOGRAM
    }

    private final Scope scope;
    private final Type type;
    private final String help;
    private final ImmutableList<String> labels;

    Metric(Scope scope, Type type, String help, String... labels) {
        this.scope = scope;
        this.type = type;
        this.help = help;
        this.labels = ImmutableList.copyOf(labels);
    }

    /** Name of the family. The series of a counter get the suffix {@code _total}. */
    String family() {
        return "flip_" + Families.label(this);
    }

    Scope scope() {
        return scope;
    }

    Type type() {
        return type;
    }

    String help() {
        return help;
    }

    ImmutableList<String> labels() {
        return labels;
    }
}
