package flip.agent.metrics;

import com.google.common.collect.ImmutableList;

/**
 * The metrics of flip, each with its help and the names of its labels. {@code bin/reference} makes the tables of
 * docs/reference/metrics.md from these.
 */
enum Metric {
    HEALTH(Scope.CLUSTER, Type.GAUGE, "1 for the current cluster status: healthy, degraded or critical.", "state"),
    PROBLEMS(Scope.CLUSTER, Type.GAUGE, "Problems and warnings that flip status reports.", "code", "severity"),
    VOTERS(Scope.CLUSTER, Type.GAUGE, "Voters of the cluster. A witness counts as one."),
    QUORUM_NEEDED(Scope.CLUSTER, Type.GAUGE, "Votes that are needed for a quorum."),
    QUORUM_REACHED(Scope.CLUSTER, Type.GAUGE, "Voters that this server reaches, including itself."),
    FAILURES_TOLERATED(Scope.CLUSTER, Type.GAUGE, "How many more servers can fail without an outage."),
    WITNESS_STATE(
            Scope.CLUSTER,
            Type.GAUGE,
            "1 for the current state of the witness: ready, untested, decided, unreached or split. Absent if"
                    + " there is no witness.",
            "state"),
    SERVERS(
            Scope.CLUSTER,
            Type.GAUGE,
            "Servers by the state on which the cluster has agreed: up, down, out (stopped or not joined yet) or"
                    + " unknown.",
            "state"),
    SERVER_UP(Scope.CLUSTER, Type.GAUGE, "1 if the cluster has agreed that the server is up.", "server"),
    DATA(Scope.CLUSTER, Type.GAUGE, "Addresses, jobs or other entries of the system.", "system"),
    DATA_UNOWNED(Scope.CLUSTER, Type.GAUGE, "Addresses and jobs that have no owner.", "system"),
    DATA_UNFIT(
            Scope.CLUSTER,
            Type.GAUGE,
            "Addresses and jobs that are held only by servers whose health checks fail.",
            "system"),
    DATA_UNKNOWN(
            Scope.CLUSTER,
            Type.GAUGE,
            "Addresses and jobs that may have no owner. This server cannot tell, for example because it"
                    + " has no quorum.",
            "system"),
    DATUM_OWNER(
            Scope.CLUSTER,
            Type.GAUGE,
            "1 for each server that is known to hold the address or job. At most " + StatusMetrics.MAX_OWNERS
                    + " series.",
            "system",
            "datum",
            "server"),
    LINGERING_CONNECTIONS(
            Scope.CLUSTER,
            Type.GAUGE,
            "Connections that a former owner is finishing after a planned move or a stall. Absent unless a server lingers.",
            "system",
            "server"),
    DATUM_OWNERS_OMITTED(Scope.CLUSTER, Type.GAUGE, "Series that flip_datum_owner leaves out because of its limit."),
    MOVES(
            Scope.CLUSTER,
            Type.COUNTER,
            "Completed failovers and planned moves, as flip events lists them. Each counts once, however many"
                    + " addresses or jobs it moved.",
            "system",
            "cause"),
    UNOWNED_SECONDS(
            Scope.CLUSTER,
            Type.COUNTER,
            "Total downtime of all failovers and planned moves. The downtime of a move is added when that move"
                    + " ends, unless this server could not measure it.",
            "system"),
    UNMEASURED_MOVES(
            Scope.CLUSTER,
            Type.COUNTER,
            "Failovers and planned moves whose downtime this server could not measure, for example because it started"
                    + " during the outage.",
            "system"),
    ORDERS(
            Scope.CLUSTER,
            Type.GAUGE,
            "Active overrides: drain, ban (a drain of one system or address), move, pause, reboot (a drain"
                    + " for a reboot), or disable.",
            "kind"),
    CONFIG_VERSION(Scope.CLUSTER, Type.GAUGE, "Version of the active configuration."),
    CONFIG_DRIFT(Scope.SERVER, Type.GAUGE, "1 if this server's flip.json differs from the active configuration."),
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
            "Sum of the penalties of the failed health checks for which this server is deprioritized.",
            "system"),
    LEASE_REMAINING_SECONDS(Scope.SERVER, Type.GAUGE, "Time until this server's lease expires."),
    SNAPSHOT_AGE_SECONDS(Scope.SERVER, Type.GAUGE, "Age of the status that these metrics show."),
    ROUND_TRIP_SECONDS(Scope.SERVER, Type.GAUGE, "Smoothed round-trip time to each server that answers.", "server"),
    PACKETS_SENT(Scope.SERVER, Type.COUNTER, "Packets to other agents.", "transport"),
    PACKETS_RECEIVED(Scope.SERVER, Type.COUNTER, "Packets from other agents.", "transport"),
    PACKETS_DROPPED(Scope.SERVER, Type.COUNTER, "Packets, bursts and connections that were refused or lost.", "reason"),
    HTTP_WRONG_TOKENS(
            Scope.SERVER, Type.COUNTER, "HTTP requests with a wrong token. The log reports a sender once a minute."),
    ELECTION_COORDINATOR(Scope.SERVER, Type.GAUGE, "1 if this server grants the locks of elections."),
    ELECTION_CONNECTIONS(Scope.SERVER, Type.GAUGE, "Connections to the election socket."),
    ELECTION_CANDIDATES(Scope.SERVER, Type.GAUGE, "Candidates on this server, including the leaders."),
    ELECTION_WATCHERS(Scope.SERVER, Type.GAUGE, "Watchers on this server."),
    ELECTION_REFS_LIMIT(Scope.SERVER, Type.GAUGE, "Limit for the sum of candidates and watchers on this server."),
    ELECTION_LOCKS(Scope.SERVER, Type.GAUGE, "Paths whose lock is on this server. flip status --elections lists them."),
    LEADERS_ELECTED(Scope.SERVER, Type.COUNTER, "Times that a candidate on this server became leader."),
    LEADERS_DEPOSED(
            Scope.SERVER,
            Type.COUNTER,
            "Times that a leader on this server stopped leading. The reasons left and drained are planned, while"
                    + " disconnected, silent, no_lease and not_up are failures.",
            "reason"),
    SCRIPT_DURATION_SECONDS(
            Scope.SERVER,
            Type.HISTOGRAM,
            "Duration of alive and down, whether a script or a driver runs them. The verb hook covers the change"
                    + " and fence hooks.",
            "verb"),
    CHECK_DURATION_SECONDS(Scope.SERVER, Type.HISTOGRAM, "Duration of health checks."),
    FSYNC_DURATION_SECONDS(Scope.SERVER, Type.HISTOGRAM, "Duration of durable writes of the state file."),
    LOOP_LAG_SECONDS(Scope.SERVER, Type.HISTOGRAM, "How late the thread that renews the lease runs.");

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
