package flip.agent.api;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import com.google.gson.TypeAdapter;
import com.google.gson.annotations.JsonAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Stable code of a {@link Problem}, with its severity and usual remedy. Each has an entry in docs/on-call/problems.md.
 */
@JsonAdapter(ProblemCode.Adapter.class)
public enum ProblemCode {
    // Cluster.
    NO_QUORUM(
            Severity.CRITICAL,
            "Start the missing servers, or repair the network. In a pair, also check the witness. If a server is lost for good, see `flip recover --help`."),
    NO_CLUSTER(
            Severity.CRITICAL,
            "Start the agent on each server, with the same file. If all run, try `flip doctor`, and `flip status` on another server."),
    NODE_STALLED(
            Severity.CRITICAL,
            "Check this host for overload or swapping, and run `flip status` on another server. If it lasts, restart the agent."),
    NOT_JOINED(Severity.ERROR, "Wait a few seconds. If it lasts, run `flip doctor`."),
    OTHER_CLUSTER(
            Severity.ERROR,
            "Stop the agents of the wrong cluster, give them the right file, and empty their data_dir."),
    PAUSED(Severity.ERROR, "Run `flip resume` when the work is done."),
    ORDER_IN_FORCE(Severity.NOTICE, "End the order when it is no longer needed."),

    WITNESS_UNREACHED(
            Severity.ERROR, "Repair the witness, or the network to it. `flip doctor` on that server tests it."),
    WITNESS_SPLIT(
            Severity.ERROR,
            "Point both servers at the same witness. `flip doctor` checks that it never overwrites what it has stored."),
    WITNESS_SLOW(Severity.WARNING, "Use a nearer witness, or raise ping_timeout."),
    WITNESS_DECIDED(
            Severity.NOTICE,
            "That ends by itself when both servers reach each other. Until then, keep that server running."),

    // Servers.
    SERVER_DOWN(Severity.ERROR, "Start its agent. If that runs already, run `flip doctor` there."),
    SERVER_SUSPECTED(Severity.ERROR, "Check that server, and the network to it."),
    SERVER_BEHIND(
            Severity.ERROR,
            "Look for a slow `down` or a full disk on that server, or a network that drops long packets."),
    SERVER_LEAVING(Severity.ERROR, "Wait for its `down` scripts. Its log shows which still run."),
    NO_LEASE(
            Severity.ERROR,
            "Check that the server reaches the other servers, or the witness: run `flip doctor` there."),
    DATA_DIR_STALE(
            Severity.ERROR,
            "Make sure that no other machine runs as that server. Then stop its agent, empty its data_dir, and start it."),
    DISK_FAILED(Severity.ERROR, "Free space in data_dir, or repair its disk."),
    DISK_SLOW(Severity.ERROR, "Put data_dir on a faster or less busy disk."),

    // Data.
    NO_ELIGIBLE_SERVER(
            Severity.CRITICAL,
            "Start or repair a server of the system. `flip why ADDRESS` tells why each is ruled out."),
    OUTAGE(Severity.CRITICAL, "Run `flip status` on the server that should hold it, and repair what that names."),
    OWNER_UNFIT(Severity.CRITICAL, "Repair what the check names, on any server of the system."),
    NO_ANSWER(
            Severity.CRITICAL,
            "Check the firewall and the routes of that server. If pings are blocked on purpose, write \"ping_check\": false in the system."),
    NOT_HELD(Severity.ERROR, "Wait for the move to end. If it lasts, read the log of that server."),
    SCRIPT_FAILED(Severity.ERROR, remedyForFailed("script")),
    EXCLUDED(Severity.ERROR, "Repair the cause, which is in the log of that server. Then run `flip failback`."),
    OUTDATED_SETTINGS(Severity.ERROR, "Correct the new settings, or try them again with `flip failback`."),
    UNFIT(Severity.ERROR, "Repair what the check names. flip notices that by itself."),
    MULTIPLE_PRIMARIES(Severity.ERROR, "Demote all but one. If only one is a primary, correct the role check."),
    FAILBACK_WAITING(Severity.NOTICE, "Run `flip failback` to end the wait."),
    ALERT_FAILED(Severity.WARNING, "Repair the cause, and try it with `flip doctor --test-alert`."),
    NOTIFY_FAILED(Severity.WARNING, "Repair the program, and do its work by hand. flip does not run it again."),
    RELEASE_SLOW(Severity.WARNING, "Make `down` faster, or raise `guard`."),

    // Elections.
    ELECTIONS_STALLED(
            Severity.ERROR,
            "Check the load and disk of that server, and the network to it. If it lasts, restart its agent."),
    ELECTION_SOCKET_FAILED(Severity.ERROR, "Repair the cause, or correct `elections.socket`. Then restart the agent."),

    // Addresses and network.
    ADDRESS_CONFLICT(
            Severity.ERROR, "Find that machine with `ip neighbour` or in the switch, and take the address off it."),
    ADDRESS_MISPLACED(
            Severity.ERROR,
            "Take the address out of this host's network configuration, and stop other programs that manage it."),
    ADDRESS_REMOVED(Severity.ERROR, "Tell the network manager to leave the address alone."),
    ADDRESS_UNROUTABLE(Severity.ERROR, "Give the interface an address of its own, or set `prefix`."),
    ADDRESS_IN_USE(
            Severity.NOTICE,
            "Start the other agents. Stop the program that has managed the address only after `flip wait --healthy`."),
    LISTEN_ADDRESS_LOST(
            Severity.ERROR, "Restore the address, or put the new `ip` in force with `flip apply` on another server."),
    NO_CARRIER(Severity.ERROR, "Check the cable and the switch port."),
    LINK_SILENT(Severity.ERROR, "Check the switch ports, VLANs and firewalls of that network."),
    PATH_LOST(Severity.ERROR, "Check the cables, the switch and the firewall of that path."),
    DETOUR(Severity.ERROR, "Repair the link or the firewall between the servers that have this problem."),

    // Programs.
    DRIVER_NOT_READY(Severity.ERROR, "Repair the cause, which is in the log. flip starts the driver again by itself."),
    KERNEL_LEASE_MISSING(Severity.ERROR, "Run `flip doctor`, which says what this host lacks."),
    PRIVILEGE_MISSING(
            Severity.ERROR, "Give the agent CAP_NET_ADMIN and CAP_NET_RAW in its unit or container, and restart it."),
    PROGRAM_MISSING(Severity.ERROR, "Install the program, or correct its permissions."),
    PROGRAM_UNLISTED(
            Severity.WARNING,
            "Remove the program from the cluster's configuration, wait until `down` has succeeded here, and then run `flip reload`."),
    PLUGIN_FAILED(Severity.ERROR, "Repair or remove the plugin, and restart the agent."),
    WATCH_FAILED(Severity.WARNING, "Repair the cause. flip starts the watch again by itself."),

    // Configuration and keys.
    CONFIG_DRIFT(
            Severity.NOTICE,
            "`flip apply` puts the file in force, and `flip config --save` overwrites it. `flip config --diff` compares them."),
    CONFIG_REFUSED(Severity.ERROR, "Correct the file. `flip validate` shows the line."),
    CONFIG_UNSAFE(Severity.ERROR, "Correct the setting, and restart the agent."),
    CONFIG_WARNING(Severity.WARNING, "Correct the file. `flip validate` shows the line."),
    CHANGE_LOST(
            Severity.WARNING,
            "Repeat that change if you need it, and check the ones before it. The next `flip apply` ends this warning."),
    RESTART_NEEDED(Severity.ERROR, "Restart this agent."),
    KEY_MISSING(Severity.ERROR, "Compare the servers with `flip key list`, and check that data_dir can be written."),
    KEY_WEAK(Severity.ERROR, "Change to a key from `flip key generate`, and remove this one with `flip key remove`."),
    KEY_DRIFT(Severity.WARNING, "Run `flip config --save` on this server."),

    // The agent itself.
    INTERNAL_ERROR(
            Severity.ERROR, "Report this bug, with the stack trace from the log. If it repeats, restart the agent."),

    // Monitoring.
    HTTP_UNAVAILABLE(Severity.ERROR, "Free the port, or correct `admin.http` and restart the agent."),
    CERTIFICATE_EXPIRED(Severity.ERROR, "Renew the certificate of `admin.http.tls`."),
    CERTIFICATE_EXPIRING(Severity.WARNING, "Renew the certificate of `admin.http.tls`."),
    SYSLOG_UNREACHABLE(Severity.ERROR, "Start the syslog server, or correct its address in the file.");

    private final Severity severity;
    private final String remedy;

    ProblemCode(Severity severity, String remedy) {
        this.severity = severity;
        this.remedy = remedy;
    }

    public Severity severity() {
        return severity;
    }

    /** The code as JSON, metrics and the runbook spell it. */
    public String label() {
        return Ascii.toLowerCase(name());
    }

    public String remedy() {
        return remedy;
    }

    /** Remedy of {@link #SCRIPT_FAILED} for one kind of step: "script", "driver" or "job". */
    public static String remedyForFailed(String step) {
        return "Repair the cause. The log has the output of the " + step + ". flip tries again by itself.";
    }

    /** Writes the label. Reads an unknown one as null, as Gson does for other enums. */
    static final class Adapter extends TypeAdapter<ProblemCode> {
        @Override
        public void write(JsonWriter out, ProblemCode code) throws IOException {
            out.value(code.label());
        }

        @Override
        public @Nullable ProblemCode read(JsonReader in) throws IOException {
            return Enums.getIfPresent(ProblemCode.class, Ascii.toUpperCase(in.nextString()))
                    .orNull();
        }
    }
}
