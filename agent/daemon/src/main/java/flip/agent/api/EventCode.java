package flip.agent.api;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.gson.annotations.JsonAdapter;
import flip.systems.diagnosis.Severity;
import java.util.List;

/**
 * Stable name of a kind of event, with its meaning and the names of its fields. {@code bin/reference} makes the tables
 * of docs/reference/events.md from these.
 */
@JsonAdapter(LowerCaseEnums.class)
public enum EventCode {
    FAILOVER_STALLED(
            Topic.FAILOVERS,
            Severity.ERROR,
            "An address or job has had no owner for several seconds. See `flip status`.",
            "failover system datum count from to cause"),
    FAILOVER_ENDED(
            Topic.FAILOVERS,
            Severity.NOTICE,
            "The new owner holds the address or job. `gap_ms` is the downtime, and is absent if that is not known."
                    + " It is an estimate unless `upper_bound` is true.",
            "failover system datum count from to cause gap_ms upper_bound quorum_lost estimated"),
    ASSIGNED(
            Topic.FAILOVERS,
            Severity.INFO,
            Shown.IN_DETAILS,
            "The servers agreed on a new owner.",
            "system group count from to"),
    UNASSIGNED(
            Topic.FAILOVERS,
            Severity.WARNING,
            Shown.IN_DETAILS,
            "No server can take an address or job.",
            "system group count from"),

    DATA_RELEASED(
            Topic.FAILOVERS,
            Severity.WARNING,
            "This server releases addresses or jobs, because it has no quorum.",
            "system datum count"),
    HELD_DOWN(
            Topic.FAILOVERS,
            Severity.WARNING,
            "Failed health checks have moved a system too often, so the failover rate limit keeps"
                    + " it where it is for a minute.",
            "server system"),

    LINGER_STARTED(
            Topic.FAILOVERS,
            Severity.NOTICE,
            "An address has moved, and this server finishes its open connections, as `linger` asks.",
            "system datum"),
    LINGER_ENDED(
            Topic.FAILOVERS,
            Severity.NOTICE,
            "This server no longer finishes the connections of an address. `connections` says how many were still open.",
            "system datum connections"),
    LINGER_FAILED(
            Topic.FAILOVERS,
            Severity.WARNING,
            "An address has moved in the ordinary way, with a reset of its connections, although its system has `linger`.",
            "system datum"),

    SERVER_UP(Topic.SERVERS, Severity.NOTICE, "A server has joined.", "server"),
    SERVER_DOWN(Topic.SERVERS, Severity.WARNING, "A quorum has declared a server down.", "server"),
    SERVER_LEFT(
            Topic.SERVERS, Severity.NOTICE, "An agent has stopped or restarted, and holds nothing any more.", "server"),
    SERVER_SUSPECTED(
            Topic.SERVERS,
            Severity.INFO,
            Shown.IN_DETAILS,
            "A server has not answered for `ping_timeout`.",
            "server silent_ms"),
    SERVER_ANSWERS(Topic.SERVERS, Severity.INFO, Shown.IN_DETAILS, "A suspected server answers again.", "server"),
    SERVER_REFUSED(
            Topic.SERVERS,
            Severity.WARNING,
            "Messages are dropped because they come from an unknown server, a copy of a server, or another cluster.",
            "server"),
    JOIN_WAITING(
            Topic.SERVERS, Severity.INFO, Shown.IN_DETAILS, "This server waits for others before it can join.", ""),
    LEASE_HELD(
            Topic.SERVERS, Severity.INFO, "This server has a lease, because enough voters answer its heartbeats.", ""),
    LEASE_LOST(
            Topic.SERVERS,
            Severity.WARNING,
            "This server has lost its lease, because too few voters answer its heartbeats.",
            ""),
    LEASE_ENDED(
            Topic.SERVERS, Severity.INFO, Shown.IN_DETAILS, "This server needs no lease, because it is not up.", ""),
    ALL_RELEASED(Topic.SERVERS, Severity.WARNING, "This server releases all its addresses and jobs.", ""),
    CLUSTER_LEFT(Topic.SERVERS, Severity.WARNING, "This server halts, or starts afresh in another cluster.", ""),
    RECOVERY_ORDERED(Topic.SERVERS, Severity.WARNING, "An operator ran `flip recover`.", ""),
    RECOVERY_REFUSED(Topic.SERVERS, Severity.WARNING, "A `flip recover` was refused.", ""),

    VOTED(Topic.AGREEMENT, Severity.DEBUG, Shown.IN_DETAILS, "This server voted on a change.", "vote round"),
    VIEW_REFUSED(Topic.AGREEMENT, Severity.DEBUG, Shown.IN_DETAILS, "This server objected to a view.", "epoch"),
    VIEW_CHOSEN(
            Topic.AGREEMENT,
            Severity.DEBUG,
            Shown.IN_DETAILS,
            "A quorum accepted the proposal of this server.",
            "epoch round"),
    VIEW_INSTALLED(Topic.AGREEMENT, Severity.DEBUG, Shown.IN_DETAILS, "This server acts on a new view.", "epoch"),
    VIEW_CONFLICT(
            Topic.AGREEMENT,
            Severity.WARNING,
            "Two servers have different records of one decision of the cluster.",
            "epoch"),
    VIEW_LAGGING(Topic.AGREEMENT, Severity.WARNING, "This server cannot act on the cluster's latest decision.", ""),
    WITNESS_DECIDED(Topic.AGREEMENT, Severity.NOTICE, "One server of a pair has got the casting vote.", "server"),
    WITNESS_FAILED(Topic.AGREEMENT, Severity.WARNING, "The witness cannot be used.", ""),
    WITNESS_READY(Topic.AGREEMENT, Severity.NOTICE, "The witness can be used again.", ""),
    INCARNATION_STARTED(
            Topic.AGREEMENT, Severity.DEBUG, Shown.IN_DETAILS, "This server asks to join or to leave.", "incarnation"),

    SERVER_FIT(
            Topic.DATA,
            Severity.NOTICE,
            "The health or the role of a server has changed, and the server is not unhealthy. The"
                    + " field `fitness` has the new state.",
            "server system fitness reason"),
    SERVER_UNFIT(
            Topic.DATA,
            Severity.WARNING,
            "A server is unhealthy, because a health check, an interface or a driver fails.",
            "server system fitness reason"),
    FENCE_ENDED(
            Topic.DATA, Severity.NOTICE, "A system no longer waits for the fencing of a server.", "server system by"),
    FENCE_TIMED_OUT(
            Topic.DATA,
            Severity.WARNING,
            "An address or job moves although the fencing did not succeed.",
            "server system"),
    HANDOVER_TIMED_OUT(
            Topic.DATA,
            Severity.WARNING,
            "An address or job is acquired although a server has not released it.",
            "system group"),
    DATUM_CONTESTED(Topic.DATA, Severity.WARNING, "Another host claims an address.", "system datum"),
    STOP_CONFIRMED(
            Topic.DATA,
            Severity.WARNING,
            "An operator has confirmed that an address or job has stopped, although its `down` fails.",
            "system datum"),
    DATUM_MISPLACED(
            Topic.DATA,
            Severity.WARNING,
            "This server removes an address that is assigned to another server.",
            "system datum"),
    DATUM_LOST(Topic.DATA, Severity.WARNING, "A held address or job has vanished from this host.", "system datum"),
    DATUM_FAILED(
            Topic.DATA, Severity.WARNING, "A job, a `check`, or a new entry of `data` has failed.", "system datum"),
    SETTINGS_ROLLED_BACK(
            Topic.DATA, Severity.WARNING, "An address or job goes back to its former settings.", "system group"),
    JOB_FINISHED(Topic.DATA, Severity.INFO, "A job has ended, and is not started again.", "system datum"),

    LEADER_ELECTED(
            Topic.ELECTIONS,
            Severity.INFO,
            "A program on this server has got the lock of a path.",
            "path candidate token"),
    LEADER_RESUMED(
            Topic.ELECTIONS,
            Severity.INFO,
            "A leader on this server has kept its lock through a restart of the agent, or through a network partition.",
            "path candidate token"),
    LEADER_DEPOSED(
            Topic.ELECTIONS,
            Severity.INFO,
            "A program on this server is no longer the leader. The reason is `left`,"
                    + " `disconnected`, `silent`, `no_lease`, `drained`, `unfit`, `max_ttl` or `not_up`.",
            "path candidate token reason"),
    LEADERS_CHANGED(
            Topic.ELECTIONS,
            Severity.INFO,
            "Counts the changes of leader that got no event of their own.",
            "elected deposed"),
    ELECTION_SOCKET_FAILED(
            Topic.ELECTIONS, Severity.WARNING, "The election socket was deleted, or cannot be opened.", ""),

    SCRIPT_RAN(
            Topic.PROGRAMS,
            Severity.INFO,
            Shown.IN_DETAILS,
            "`alive`, `down` or a hook has ended. The verbs of a job are `start` and `stop`; those"
                    + " of a driver in a system that also has scripts are `acquisition` and `release`.",
            "system datum verb took_ms"),
    SCRIPT_FAILED(
            Topic.PROGRAMS,
            Severity.WARNING,
            "`alive`, `down` or a hook has failed.",
            "system datum verb took_ms reason"),
    SCRIPT_OUTPUT(Topic.PROGRAMS, Severity.INFO, Shown.IN_DETAILS, "A script printed a line.", "system datum"),
    ALERT_FAILED(Topic.PROGRAMS, Severity.WARNING, "The hook `alert` has failed.", "reason"),
    DRIVER_FAILED(Topic.PROGRAMS, Severity.ERROR, "A driver has ended, hangs or cannot start.", "driver"),
    DRIVER_LOCK_FAILED(
            Topic.PROGRAMS, Severity.WARNING, "The lock file of a driver is taken, or cannot be used.", "driver"),
    DRIVER_LINGERS(
            Topic.PROGRAMS,
            Severity.WARNING,
            "A driver is still releasing addresses or jobs as the agent exits.",
            "pid"),
    WATCH_FAILED(Topic.PROGRAMS, Severity.WARNING, "flip can no longer detect that another host uses an address.", ""),
    WATCH_RECOVERED(Topic.PROGRAMS, Severity.INFO, "flip can again detect that another host uses an address.", ""),
    PLUGIN_FAILED(Topic.PROGRAMS, Severity.ERROR, "A plugin has failed, or does not answer.", "plugin"),
    PLUGIN_RECOVERED(Topic.PROGRAMS, Severity.INFO, "A plugin answers in time again.", "plugin"),

    CONFIG_CHANGED(
            Topic.CONFIGURATION, Severity.NOTICE, "An override or a new configuration has taken effect.", "revision"),
    CLUSTER_PAUSED(
            Topic.CONFIGURATION,
            Severity.WARNING,
            "An override or a new configuration has taken effect while flip is paused, so nothing fails over.",
            "revision"),
    ORDER_STOPPED(Topic.CONFIGURATION, Severity.WARNING, "A drain or a drill has stopped before it was complete.", ""),
    CONFIG_UNCHANGED(Topic.CONFIGURATION, Severity.INFO, "A reload found no change.", "file"),
    CONFIG_WARNING(
            Topic.CONFIGURATION,
            Severity.WARNING,
            "The configuration file has a warning, is waiting to be applied, or needs a restart.",
            ""),
    CONFIG_REFUSED(Topic.CONFIGURATION, Severity.ERROR, "A configuration is refused.", ""),
    CONFIG_DIFFERS(
            Topic.CONFIGURATION,
            Severity.WARNING,
            "The configuration files of two servers differ, but have the same version.",
            "server version"),
    CONFIG_UNCHECKED(
            Topic.CONFIGURATION, Severity.WARNING, "A new configuration could not be checked on a server.", "server"),
    KEYS_CHANGED(
            Topic.CONFIGURATION,
            Severity.INFO,
            Shown.IN_DETAILS,
            "The cluster keys that this server uses have changed.",
            ""),
    KEYS_EXPOSED(Topic.CONFIGURATION, Severity.WARNING, "Other users may have read the cluster keys.", "file"),

    AGENT_STARTED(Topic.AGENT, Severity.NOTICE, "The agent has started.", "server version pid"),
    AGENT_STOPPING(Topic.AGENT, Severity.NOTICE, "The agent was asked to stop.", ""),
    AGENT_STOPPED(Topic.AGENT, Severity.NOTICE, "The agent has handed everything over.", ""),
    AGENT_ABORTED(Topic.AGENT, Severity.WARNING, "The agent was asked to stop a second time, and exits at once.", ""),
    AGENT_FAILED(Topic.AGENT, Severity.ERROR, "The agent cannot start, continue, or hand over.", ""),
    INTERNAL_ERROR(
            Topic.AGENT,
            Severity.ERROR,
            "A task of the agent or its helper has hit a bug. The agent keeps running.",
            ""),
    HTTP_UNAVAILABLE(
            Topic.AGENT, Severity.ERROR, "The port, a token or the certificate of `admin.http` cannot be used.", ""),
    CERTIFICATE_EXPIRED(Topic.AGENT, Severity.ERROR, "The certificate of `admin.http` is not valid now.", ""),
    CERTIFICATE_EXPIRING(Topic.AGENT, Severity.WARNING, "The certificate of `admin.http` expires soon.", ""),
    PROCESS_PAUSED(Topic.AGENT, Severity.WARNING, "The agent stalled: it did not run for a while.", "paused_ms"),
    CLOCK_JUMPED(Topic.AGENT, Severity.WARNING, "The clock jumped ahead.", ""),
    DISK_SLOW(Topic.AGENT, Severity.WARNING, "Writes to `data_dir` pile up.", ""),
    FILE_FAILED(Topic.AGENT, Severity.WARNING, "A file in `data_dir` cannot be read or written.", ""),
    EVENTS_DROPPED(
            Topic.AGENT,
            Severity.INFO,
            Shown.IN_DETAILS,
            "More events about single addresses or jobs follow than the journal keeps.",
            "");

    /** Section of the reference. */
    public enum Topic {
        FAILOVERS("Failovers"),
        SERVERS("Servers and quorum"),
        AGREEMENT("Agreement"),
        DATA("Health and data"),
        ELECTIONS("Elections"),
        PROGRAMS("Scripts, drivers and plugins"),
        CONFIGURATION("Configuration and overrides"),
        AGENT("The agent");

        private final String title;

        Topic(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }
    }

    private enum Shown {
        ALWAYS,
        IN_DETAILS
    }

    private final Topic topic;
    private final Severity severity;
    private final Shown shown;
    private final String meaning;
    private final String fields;

    EventCode(Topic topic, Severity severity, String meaning, String fields) {
        this(topic, severity, Shown.ALWAYS, meaning, fields);
    }

    EventCode(Topic topic, Severity severity, Shown shown, String meaning, String fields) {
        this.topic = topic;
        this.severity = severity;
        this.shown = shown;
        this.meaning = meaning;
        this.fields = fields;
    }

    public Topic topic() {
        return topic;
    }

    public Severity severity() {
        return severity;
    }

    /** Returns whether only {@code flip events --details} shows such events. */
    public boolean isDetail() {
        return shown == Shown.IN_DETAILS;
    }

    public String meaning() {
        return meaning;
    }

    /** Names of the fields that such an event may have. */
    public List<String> fields() {
        return Splitter.on(' ').omitEmptyStrings().splitToList(fields);
    }

    /** The code as JSON and logs have it. */
    public String label() {
        return Ascii.toLowerCase(name());
    }
}
