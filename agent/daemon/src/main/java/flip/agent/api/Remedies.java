package flip.agent.api;

import flip.systems.diagnosis.ProblemCode;

/** What an operator should usually do about each problem. A {@link Problem} may carry a more exact remedy. */
public final class Remedies {
    /** The remedy of {@link ProblemCode#SCRIPT_FAILED} for a {@code down} that has run without an {@code alive}. */
    public static final String FAILED_CLEANUP =
            "flip also runs `down` when it starts, in case something was left behind,"
                    + " so the script must exit with 0 when there is nothing to stop. Repair it, and flip tries again by itself.";

    /** The remedy of {@link ProblemCode#SCRIPT_FAILED} for a unit of systemd, whose output is not in flip's log. */
    public static final String FAILED_UNIT =
            "Find the cause in the unit's journal, with `journalctl -u`, and repair it. flip tries again by itself.";

    /** Says how to make a role check safe, in the same words for a file and for a running cluster. */
    public static final String UNSAFE_ROLE_CHECK =
            "Beside the role check, add an ordinary check that passes only while the service answers requests, such"
                    + " as a command that runs pg_isready; a tcp or process check passes too early. If the role check asks"
                    + " whoever chooses the primary, such as Patroni or a container scheduler, give it \"authoritative\": true"
                    + " instead, which needs flip 3.0.0 on all servers.";

    /** Follows the failed check of a stale server, because repairing that check may take a new copy of the data. */
    public static final String STALE_AND_UNHEALTHY =
            "This server is also stale: it may lack the writes of another primary. If it cannot follow the present"
                    + " primary as a replica, it has to be rebuilt from that primary.";

    private Remedies() {}

    /** Returns the usual remedy for a code, in whole sentences. */
    public static String of(ProblemCode code) {
        return switch (code) {
            case NO_QUORUM ->
                "Nothing fails over without a quorum, which is a majority of the votes. Start the missing servers or"
                        + " repair the network, and in a pair also check the witness. If a server is lost for good,"
                        + " see `flip recover --help`.";
            case NO_CLUSTER ->
                "A new cluster forms only when all its voters are running, so start the agent on each server, with the"
                        + " same flip.json. If they are all running, try `flip doctor` here and `flip status` on"
                        + " another server.";
            case NODE_STALLED ->
                "Check this host for overload or swapping, and run `flip status` on another server to see the current"
                        + " state. If the stall lasts, restart the agent.";
            case NOT_JOINED ->
                "This server has not joined the cluster yet, which is normal for a few seconds after a start. If it"
                        + " lasts, run `flip doctor`.";
            case OTHER_CLUSTER ->
                "Decide which cluster to keep. Stop the agents of the other one, give them the right flip.json and empty"
                        + " their data_dir, so that they join when you start them again.";
            case PAUSED -> "Run `flip resume` to leave maintenance mode when the work is done.";
            case ORDER_IN_FORCE -> "Undo the override when it is no longer needed.";
            case DRAIN_FORGOTTEN -> "Undrain the server, or drain it again with `--for` if the work goes on.";
            case DISABLE_FORGOTTEN ->
                "Enable the address or job, or disable it again with `--for` if it must stay off.";
            case NO_TIEBREAKER ->
                "Add a witness or an arbiter to flip.json, and run `flip apply`. If you want no automatic failover,"
                        + " add `\"quorum\": 2` instead.";
            case WITNESS_UNREACHED ->
                "Repair the witness or the network to it, because until then there may be no failover if a server"
                        + " crashes. To test the witness, run `flip doctor` on the server that cannot use it.";
            case WITNESS_SPLIT ->
                "Make sure that both servers use the same witness, and run `flip doctor` to check that it never"
                        + " overwrites what it has stored. Until this is fixed, there is no failover if a server"
                        + " crashes.";
            case WITNESS_SLOW -> "Use a witness that answers faster, or raise ping_timeout.";
            case WITNESS_DECIDED ->
                "That server may act alone until the two servers are in contact again. Keep it running until then,"
                        + " because if it crashed, the other server might not be able to take over.";
            case SERVER_DOWN ->
                "Start that server, or its agent with `systemctl start flip`. If the agent is already running, run `flip"
                        + " doctor` there.";
            case SERVER_SUSPECTED ->
                "Check that server and the network to it. Nothing moves until a majority of the votes declares it down.";
            case SERVER_BEHIND ->
                "Look for a slow `down` script or a full disk on that server, or for a network that drops large packets.";
            case SERVER_LEAVING ->
                "Wait for its `down` scripts, or with `linger` its connections, to finish. The log on that server shows what is left.";
            case NO_LEASE ->
                "A server needs a lease to acquire addresses, and gets it from the answers to its heartbeats. Run `flip"
                        + " doctor` on that server to check that it reaches the other servers or the witness.";
            case DATA_DIR_STALE ->
                "Make sure that no other machine is running under that server's name. Then stop its agent, empty its"
                        + " data_dir and start it again, so that it joins as a new server.";
            case DISK_FAILED ->
                "Free some space in data_dir on that server, or repair its disk. The agent then carries on by itself.";
            case DISK_SLOW -> "Put data_dir on a faster or less busy disk.";
            case TWO_OWNERS ->
                "Stop it by hand on the server that cannot release it. Then repair `down` there, or run `flip release --stopped NAME` on that server. Check your data, because both copies have been at work.";
            case RELEASE_FAILED ->
                "Repair `down` on that server, and flip tries again within 30 s. Or make sure that the address or job has stopped there, and run `flip release --stopped NAME` on that server.";
            case NO_ELIGIBLE_SERVER ->
                "Start, repair or undrain one of the servers that could hold it. `flip why ADDRESS` shows why each of"
                        + " them is ruled out.";
            case OUTAGE ->
                "Run `flip status` on the server to which it is assigned, and repair what is reported there.";
            case OWNER_UNFIT ->
                "Repair what the health check reports. One healthy server is enough, because flip prefers it to the"
                        + " unhealthy ones.";
            case NO_ANSWER ->
                "Check the firewall and the routes of the server that holds the address, because flip does not move it"
                        + " for this reason. If you block pings on purpose, set \"ping_check\": false for its system"
                        + " in flip.json.";
            case NOT_HELD -> "This is normal during a move. If it lasts, read the log on that server.";
            case SCRIPT_FAILED -> ofFailed("script");
            case EXCLUDED ->
                "Find the cause in the log on that server, and repair it. Then run `flip failback`, so that flip tries"
                        + " that server again.";
            case OUTDATED_SETTINGS ->
                "Correct the new settings, or try them again with `flip failback`. If they are wrong, a failover will"
                        + " fail, because the next owner has only the new ones.";
            case UNFIT ->
                "Repair the reported fault on that server. flip keeps checking, and notices the recovery by itself.";
            case STALE_PRIMARY ->
                "First find out which server has the newest data. If it is another one, rebuild this one as its replica."
                        + " If it is this one, give it the address with `flip move ADDRESS SERVER`.";
            case MULTIPLE_PRIMARIES ->
                "Demote all but one of them to replicas. If only one really is a primary, correct the role check,"
                        + " because the others pass it too.";
            case ROLE_CHECK_UNSAFE -> UNSAFE_ROLE_CHECK + " Then run `flip apply`.";
            case FAILBACK_WAITING -> "To end the wait now, run `flip failback`.";
            case ALERT_FAILED -> "Repair the cause, and then send a test alert with `flip doctor --test-alert`.";
            case NOTIFY_FAILED ->
                "Repair the notify program, and do by hand what it should have done, because flip does not repeat the"
                        + " call.";
            case UNIT_UNSAFE ->
                "Do what the message says. Until then, the unit may run on two servers after a failure, or may not start on this one.";
            case RELEASE_SLOW ->
                "Make the `down` script faster, or raise the `guard` of its system. Otherwise, if this server is cut off,"
                        + " another one may take over before this one has let go.";
            case ELECTIONS_STALLED ->
                "Check the load and the disk of that server, and the network to it. If this lasts, restart its agent.";
            case ELECTION_SOCKET_FAILED ->
                "Repair the cause, or correct `elections.socket` in flip.json. Then restart the agent.";
            case ADDRESS_CONFLICT ->
                "Another machine is using the same IP address. Find it by its MAC address, with `ip neighbour` or on the"
                        + " switch, and remove the IP address from it.";
            case ADDRESS_MISPLACED ->
                "Remove the address from this host's network configuration, and stop any other program that manages it,"
                        + " such as keepalived. Otherwise two servers may answer for it.";
            case ADDRESS_REMOVED -> "Configure the network manager of this host to leave the address alone.";
            case ADDRESS_UNROUTABLE ->
                "Give the interface an IP address of its own, or set `prefix` in flip.json, so that the host has a route"
                        + " for its replies.";
            case ADDRESS_IN_USE ->
                "Start the agents on the other servers. Keep the program that has managed the address so far running"
                        + " until `flip wait --healthy` succeeds.";
            case LISTEN_ADDRESS_LOST ->
                "Restore that IP address, because the other servers use it to reach this one. If it has changed for"
                        + " good, correct this server's `ip` in flip.json on another server, and run `flip apply`"
                        + " there.";
            case NO_CARRIER -> "Check the cable and the switch port.";
            case LINK_SILENT ->
                "Check the switch ports, VLANs and firewalls of that network, because something there drops the packets"
                        + " with which the servers test each other.";
            case PATH_LOST -> "Check the cables, the switch and the firewall on that network path.";
            case DETOUR ->
                "Repair the link or the firewall between the servers that report this problem. Otherwise one more"
                        + " failure may cut one of them off.";
            case DRIVER_NOT_READY ->
                "The driver is the process that holds the addresses or jobs, so this server cannot hold them without it."
                        + " Find the cause in the log, and repair it. flip restarts the driver by itself.";
            case KERNEL_LEASE_MISSING ->
                "Repair what the log names after \"no kernel leases on this host\", such as a missing nft or CAP_NET_ADMIN."
                        + " Unless that was the interface lo, restart the agent."
                        + " Without the kernel lease, nothing blocks the addresses here if both the agent and the driver hang.";
            case PRIVILEGE_MISSING ->
                "Give the agent CAP_NET_ADMIN and CAP_NET_RAW in its systemd unit or container, and restart it.";
            case PROGRAM_MISSING -> "Install the program, or correct its permissions.";
            case PROGRAM_UNLISTED ->
                "Remove the program from the cluster's configuration, wait until its `down` script has succeeded on this"
                        + " server, and then run `flip reload`.";
            case PLUGIN_FAILED -> "Repair or remove the plugin, and restart the agent.";
            case WATCH_FAILED ->
                "Repair the cause, and flip restarts the watch by itself. Until then, it does not notice when another"
                        + " machine claims one of its addresses.";
            case LINGER_UNAVAILABLE ->
                "Run `flip doctor` to see which kernel module this host lacks, or remove \"linger\". Until then, a"
                        + " planned move to or from this server works, but resets the open connections.";
            case SCRIPT_HELPER_MISSING ->
                "Repair the cause that the message names, and flip starts the script helper by itself. Until then, the"
                        + " agent runs the scripts.";
            case CONFIG_DRIFT ->
                "Run `flip config --diff` to see the differences. Then either overwrite the file with the active"
                        + " configuration (`flip config --save`), or apply the file to the cluster (`flip apply`).";
            case CONFIG_REFUSED ->
                "Correct the configuration file; `flip validate` shows the line. Until then, the agent keeps using the"
                        + " active configuration.";
            case CONFIG_UNSAFE -> "Correct the setting, and restart the agent.";
            case CONFIG_WARNING -> "Correct the configuration file; `flip validate` shows the line.";
            case CHANGE_LOST ->
                "Make that change again if you still need it, and check whether earlier ones were lost too. The next"
                        + " `flip apply` clears this warning.";
            case RESTART_NEEDED -> "Restart this agent.";
            case KEY_MISSING ->
                "Run `flip key list` to compare the cluster keys of the servers, and check that the agent can write to"
                        + " data_dir.";
            case KEY_WEAK ->
                "Switch to a new cluster key from `flip key generate`, and then remove the weak one with `flip key"
                        + " remove`.";
            case KEY_DRIFT ->
                "Run `flip config --save` on this server to save the current cluster key. With the old one, it could not"
                        + " rejoin if it lost its data_dir.";
            case INTERNAL_ERROR ->
                "This is a bug in flip. Please report it, with the stack trace from the log. If it happens again,"
                        + " restart the agent.";
            case HTTP_UNAVAILABLE -> "Free the port, or correct `admin.http` in flip.json and restart the agent.";
            case CERTIFICATE_EXPIRED -> "Renew the certificate of `admin.http.tls`.";
            case CERTIFICATE_EXPIRING -> "Renew the certificate of `admin.http.tls`.";
            case SYSLOG_UNREACHABLE -> "Start the syslog server, or correct its address in flip.json.";
        };
    }

    /** Returns the remedy of {@link ProblemCode#SCRIPT_FAILED} for one kind of step: "script", "driver" or "job". */
    public static String ofFailed(String step) {
        return "Find the cause in the log, which contains the output of the " + step
                + ", and repair it. flip tries again by itself.";
    }
}
