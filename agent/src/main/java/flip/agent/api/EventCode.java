package flip.agent.api;

import com.google.common.base.Ascii;
import com.google.gson.annotations.JsonAdapter;

/**
 * Stable name of a kind of event. docs/reference/events.md has the meaning and the fields of each.
 */
@JsonAdapter(LowerCaseEnums.class)
public enum EventCode {
    // Failovers.
    FAILOVER_STALLED(Severity.ERROR),
    FAILOVER_ENDED(Severity.NOTICE),
    ASSIGNED(Severity.INFO, Shown.IN_DETAILS),
    UNASSIGNED(Severity.WARNING, Shown.IN_DETAILS),

    // Servers and quorum.
    SERVER_UP(Severity.NOTICE),
    SERVER_DOWN(Severity.WARNING),
    SERVER_LEFT(Severity.NOTICE),
    SERVER_SUSPECTED(Severity.INFO, Shown.IN_DETAILS),
    SERVER_ANSWERS(Severity.INFO, Shown.IN_DETAILS),
    SERVER_REFUSED(Severity.WARNING),
    JOIN_WAITING(Severity.INFO, Shown.IN_DETAILS),
    LEASE_HELD(Severity.INFO),
    LEASE_LOST(Severity.WARNING),
    LEASE_ENDED(Severity.INFO, Shown.IN_DETAILS),
    ALL_RELEASED(Severity.WARNING),
    CLUSTER_LEFT(Severity.WARNING),
    RECOVERY_ORDERED(Severity.WARNING),
    RECOVERY_REFUSED(Severity.WARNING),

    // Agreement.
    VOTED(Severity.DEBUG, Shown.IN_DETAILS),
    VIEW_REFUSED(Severity.DEBUG, Shown.IN_DETAILS),
    VIEW_CHOSEN(Severity.DEBUG, Shown.IN_DETAILS),
    VIEW_INSTALLED(Severity.DEBUG, Shown.IN_DETAILS),
    VIEW_CONFLICT(Severity.WARNING),
    VIEW_LAGGING(Severity.WARNING),
    INCARNATION_STARTED(Severity.DEBUG, Shown.IN_DETAILS),

    // Health and data.
    SERVER_FIT(Severity.NOTICE),
    SERVER_UNFIT(Severity.WARNING),
    FENCE_ENDED(Severity.NOTICE),
    FENCE_TIMED_OUT(Severity.WARNING),
    HANDOVER_TIMED_OUT(Severity.WARNING),
    DATUM_CONTESTED(Severity.WARNING),
    DATUM_MISPLACED(Severity.WARNING),
    DATUM_LOST(Severity.WARNING),
    DATUM_FAILED(Severity.WARNING),
    SETTINGS_ROLLED_BACK(Severity.WARNING),
    JOB_FINISHED(Severity.INFO),

    // Elections.
    LEADER_ELECTED(Severity.INFO),
    LEADER_DEPOSED(Severity.INFO),
    LEADERS_CHANGED(Severity.INFO),
    ELECTION_SOCKET_FAILED(Severity.WARNING),

    // Scripts, drivers and plugins.
    SCRIPT_RAN(Severity.INFO, Shown.IN_DETAILS),
    SCRIPT_FAILED(Severity.WARNING),
    SCRIPT_OUTPUT(Severity.INFO, Shown.IN_DETAILS),
    DRIVER_FAILED(Severity.ERROR),
    DRIVER_LOCK_FAILED(Severity.WARNING),
    DRIVER_LINGERS(Severity.WARNING),
    WATCH_FAILED(Severity.WARNING),
    WATCH_RECOVERED(Severity.INFO),
    PLUGIN_FAILED(Severity.ERROR),
    PLUGIN_RECOVERED(Severity.INFO),

    // Configuration and orders.
    CONFIG_CHANGED(Severity.NOTICE),
    CLUSTER_PAUSED(Severity.WARNING),
    ORDER_STOPPED(Severity.WARNING),
    CONFIG_UNCHANGED(Severity.INFO),
    CONFIG_WARNING(Severity.WARNING),
    CONFIG_REFUSED(Severity.ERROR),
    CONFIG_DIFFERS(Severity.WARNING),
    CONFIG_UNCHECKED(Severity.WARNING),
    KEYS_CHANGED(Severity.INFO, Shown.IN_DETAILS),
    KEYS_EXPOSED(Severity.WARNING),

    // The agent.
    AGENT_STARTED(Severity.NOTICE),
    AGENT_STOPPING(Severity.NOTICE),
    AGENT_STOPPED(Severity.NOTICE),
    AGENT_ABORTED(Severity.WARNING),
    AGENT_FAILED(Severity.ERROR),
    HTTP_UNAVAILABLE(Severity.ERROR),
    CERTIFICATE_EXPIRED(Severity.ERROR),
    CERTIFICATE_EXPIRING(Severity.WARNING),
    PROCESS_PAUSED(Severity.WARNING),
    CLOCK_JUMPED(Severity.WARNING),
    DISK_SLOW(Severity.WARNING),
    FILE_FAILED(Severity.WARNING),
    EVENTS_DROPPED(Severity.INFO, Shown.IN_DETAILS);

    private enum Shown {
        ALWAYS,
        IN_DETAILS
    }

    private final Severity severity;
    private final Shown shown;

    EventCode(Severity severity) {
        this(severity, Shown.ALWAYS);
    }

    EventCode(Severity severity, Shown shown) {
        this.severity = severity;
        this.shown = shown;
    }

    public Severity severity() {
        return severity;
    }

    /** Returns whether only {@code flip events --details} shows such events. */
    public boolean isDetail() {
        return shown == Shown.IN_DETAILS;
    }

    /** The code as JSON and logs have it. */
    public String label() {
        return Ascii.toLowerCase(name());
    }
}
