package flip.systems.diagnosis;

import com.google.common.base.Ascii;

/**
 * The stable code of a problem, with its severity. Both are frozen for all 1.x versions, and each code has an entry in
 * docs/on-call/problems.md. The order of the constants is the order in which problems of one severity are shown.
 */
public enum ProblemCode {
    // Cluster.
    NO_QUORUM(Severity.CRITICAL),
    NO_CLUSTER(Severity.CRITICAL),
    NODE_STALLED(Severity.CRITICAL),
    NOT_JOINED(Severity.ERROR),
    OTHER_CLUSTER(Severity.ERROR),
    PAUSED(Severity.ERROR),
    ORDER_IN_FORCE(Severity.NOTICE),
    DRAIN_FORGOTTEN(Severity.ERROR),
    DISABLE_FORGOTTEN(Severity.ERROR),
    NO_TIEBREAKER(Severity.ERROR),
    WITNESS_UNREACHED(Severity.ERROR),
    WITNESS_SPLIT(Severity.ERROR),
    WITNESS_SLOW(Severity.WARNING),
    WITNESS_DECIDED(Severity.NOTICE),

    // Servers.
    SERVER_DOWN(Severity.ERROR),
    SERVER_SUSPECTED(Severity.ERROR),
    SERVER_BEHIND(Severity.ERROR),
    SERVER_LEAVING(Severity.ERROR),
    NO_LEASE(Severity.ERROR),
    DATA_DIR_STALE(Severity.ERROR),
    DISK_FAILED(Severity.ERROR),
    DISK_SLOW(Severity.ERROR),

    // Data.
    TWO_OWNERS(Severity.CRITICAL),
    RELEASE_FAILED(Severity.CRITICAL),
    NO_ELIGIBLE_SERVER(Severity.CRITICAL),
    OUTAGE(Severity.CRITICAL),
    OWNER_UNFIT(Severity.CRITICAL),
    NO_ANSWER(Severity.CRITICAL),
    NOT_HELD(Severity.ERROR),
    SCRIPT_FAILED(Severity.ERROR),
    EXCLUDED(Severity.ERROR),
    OUTDATED_SETTINGS(Severity.ERROR),
    UNFIT(Severity.ERROR),
    STALE_PRIMARY(Severity.ERROR),
    MULTIPLE_PRIMARIES(Severity.ERROR),
    ROLE_CHECK_UNSAFE(Severity.ERROR),
    FAILBACK_WAITING(Severity.NOTICE),
    ALERT_FAILED(Severity.WARNING),
    NOTIFY_FAILED(Severity.WARNING),
    RELEASE_SLOW(Severity.WARNING),
    UNIT_UNSAFE(Severity.WARNING),

    // Elections.
    ELECTIONS_STALLED(Severity.ERROR),
    ELECTION_SOCKET_FAILED(Severity.ERROR),

    // Addresses and network.
    ADDRESS_CONFLICT(Severity.ERROR),
    ADDRESS_MISPLACED(Severity.ERROR),
    ADDRESS_REMOVED(Severity.ERROR),
    ADDRESS_UNROUTABLE(Severity.ERROR),
    ADDRESS_IN_USE(Severity.NOTICE),
    LISTEN_ADDRESS_LOST(Severity.ERROR),
    NO_CARRIER(Severity.ERROR),
    LINK_SILENT(Severity.ERROR),
    PATH_LOST(Severity.ERROR),
    DETOUR(Severity.ERROR),

    // Programs.
    DRIVER_NOT_READY(Severity.ERROR),
    KERNEL_LEASE_MISSING(Severity.ERROR),
    PRIVILEGE_MISSING(Severity.ERROR),
    PROGRAM_MISSING(Severity.ERROR),
    PROGRAM_UNLISTED(Severity.WARNING),
    PLUGIN_FAILED(Severity.ERROR),
    WATCH_FAILED(Severity.WARNING),
    LINGER_UNAVAILABLE(Severity.WARNING),
    SCRIPT_HELPER_MISSING(Severity.WARNING),

    // Configuration and keys.
    CONFIG_DRIFT(Severity.NOTICE),
    CONFIG_REFUSED(Severity.ERROR),
    CONFIG_UNSAFE(Severity.ERROR),
    CONFIG_WARNING(Severity.WARNING),
    CHANGE_LOST(Severity.WARNING),
    RESTART_NEEDED(Severity.ERROR),
    KEY_MISSING(Severity.ERROR),
    KEY_WEAK(Severity.ERROR),
    KEY_DRIFT(Severity.WARNING),

    // The agent itself.
    INTERNAL_ERROR(Severity.ERROR),

    // Monitoring.
    HTTP_UNAVAILABLE(Severity.ERROR),
    CERTIFICATE_EXPIRED(Severity.ERROR),
    CERTIFICATE_EXPIRING(Severity.WARNING),
    SYSLOG_UNREACHABLE(Severity.ERROR);

    private final Severity severity;

    ProblemCode(Severity severity) {
        this.severity = severity;
    }

    public Severity severity() {
        return severity;
    }

    /** Returns whether this problem makes a cluster unhealthy. The others are only warnings. */
    public boolean isError() {
        return severity.isAtLeast(Severity.ERROR);
    }

    /** Returns whether this problem says that the clients of an address or job get no service. */
    public boolean isOutage() {
        return this == NO_ELIGIBLE_SERVER || this == OUTAGE || this == OWNER_UNFIT || this == NO_ANSWER;
    }

    /**
     * Returns whether short spells of this error add up for an alert. Most others appear for a moment in each planned
     * move or restart, so that their sum would send an alert for a rolling drain or upgrade.
     */
    public boolean mayFlap() {
        return switch (this) {
            case UNFIT, OWNER_UNFIT, NO_ELIGIBLE_SERVER, NO_ANSWER, NO_QUORUM -> true;
            default -> false;
        };
    }

    /** Returns whether the server that has this error is usually the only one whose status shows it. */
    boolean isLocal() {
        return switch (this) {
            case ELECTIONS_STALLED,
                    ELECTION_SOCKET_FAILED,
                    ADDRESS_CONFLICT,
                    ADDRESS_MISPLACED,
                    ADDRESS_REMOVED,
                    LISTEN_ADDRESS_LOST,
                    NO_CARRIER,
                    LINK_SILENT,
                    PATH_LOST,
                    DRIVER_NOT_READY,
                    KERNEL_LEASE_MISSING,
                    PRIVILEGE_MISSING,
                    PROGRAM_MISSING,
                    PLUGIN_FAILED,
                    CONFIG_REFUSED,
                    CONFIG_UNSAFE,
                    RESTART_NEEDED,
                    KEY_WEAK,
                    INTERNAL_ERROR,
                    HTTP_UNAVAILABLE,
                    CERTIFICATE_EXPIRED,
                    SYSLOG_UNREACHABLE -> true;
            default -> false;
        };
    }

    /** The code as JSON, metrics and the runbook spell it. */
    public String label() {
        return Ascii.toLowerCase(name());
    }
}
