package flip.agent.api;

import flip.systems.diagnosis.ProblemCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Answer to {@code GET /v1/status}: one server, for its operator. The agent writes it. The commands read it, and load
 * no other class of the agent for that.
 *
 * @param server that reports
 * @param time of day at which the node was in this state, as in RFC 3339
 * @param ageMs time since then. Above ping_timeout, the verdict is critical
 * @param agent its process
 * @param health the verdict
 * @param outages data that are on no server. Of those that another server lacks, only the first are known
 * @param problems why the verdict is not {@link Health#HEALTHY}. The worst cause comes first, and the effects of each
 *     follow it
 * @param warnings what the operator should know although all works
 * @param orders of operators that are in force
 * @param phase sweeping, running, leaving or ended
 * @param identity random number of the server with its disk
 * @param incarnation number of the life of that identity
 * @param clusterId id of the cluster; zeros before the cluster is formed
 * @param generation of the voters
 * @param epoch of the view in force here
 * @param settled highest epoch whose plan covers all that is held here
 * @param configurationVersion in force here
 * @param quorum how many voters there are, must agree, and are reached
 * @param failuresTolerated how many more servers may fail, whichever they are, without an outage
 * @param lease whether this server may hold data
 * @param waitingFor why the server has not joined the cluster; empty once it has
 * @param servers by id
 * @param systems by name
 * @param drivers by name
 * @param layers what protects each system that this server carries, by its name
 * @param counters of events since the start, by name
 * @param disk whether the persistent state can be written
 * @param elections of the programs on this server
 * @param witness third vote of a pair; null without one
 */
public record StatusReport(
        String server,
        String time,
        long ageMs,
        AgentProcess agent,
        Health health,
        List<OutageReport> outages,
        List<Problem> problems,
        List<Problem> warnings,
        List<OrderReport> orders,
        String phase,
        String identity,
        long incarnation,
        String clusterId,
        long generation,
        long epoch,
        long settled,
        long configurationVersion,
        Quorum quorum,
        int failuresTolerated,
        Lease lease,
        String waitingFor,
        Map<String, ServerReport> servers,
        Map<String, SystemReport> systems,
        Map<String, DriverReport> drivers,
        Map<String, LayersReport> layers,
        Map<String, Long> counters,
        Disk disk,
        ElectionReport elections,
        @Nullable WitnessReport witness) {
    /** Verdict on the cluster, as this server sees it. */
    public enum Health {
        /** All servers are up, and each datum is where the plan says. */
        @com.google.gson.annotations.SerializedName("healthy")
        HEALTHY,
        /** A quorum is reached, but something is wrong. */
        @com.google.gson.annotations.SerializedName("degraded")
        DEGRADED,
        /** A datum is on no server or is not served, no quorum is reached, or the node stalls. */
        @com.google.gson.annotations.SerializedName("critical")
        CRITICAL
    }

    /**
     * A datum that is on no server.
     *
     * @param certain false if this server cannot know, as without a quorum
     */
    public record OutageReport(String system, String datum, boolean certain) {}

    /**
     * The agent's process.
     *
     * @param version of flip
     * @param pid of the process
     * @param uptimeMs since its start
     */
    public record AgentProcess(String version, long pid, long uptimeMs) {}

    /**
     * Quorum of the voters.
     *
     * @param need how many must agree
     * @param have how many are reached, this server included
     * @param voters how many there are
     */
    public record Quorum(int need, int have, int voters) {}

    /**
     * Lease, which permits this server to hold data.
     *
     * @param held whether there is one
     * @param leftMs time until it ends
     */
    public record Lease(boolean held, long leftMs) {}

    /**
     * One server, as agreed and as seen from here.
     *
     * @param state up, down, out or unknown, as agreed
     * @param sinceMs time since that took effect here; for a server that is down, since it was last heard
     * @param sinceExact false if this agent did not see the change, so that it may be older
     * @param incarnation as agreed
     * @param voter whether its vote counts
     * @param reached whether there was a round trip within ping_timeout
     * @param silentMs time since the last round trip
     * @param roundTripUs smoothed; 0 before the first
     * @param leased whether the server says that it has a lease
     * @param problems problems that the server tells all others: data_missing, detour, disk
     * @param settled the epoch for which the server last said that it settled; -1 for none
     * @param suspected whether the agent suspects it, because it does not answer
     * @param arbiter whether it only votes, while other servers carry systems
     * @param checks agreed result of its checks, for each system that it carries
     * @param links of another server, its addresses as heard from here; of this server, its probed interfaces
     * @param version of flip that its agent runs; empty if that agent does not run, or has not told it
     */
    public record ServerReport(
            String state,
            long sinceMs,
            boolean sinceExact,
            long incarnation,
            boolean voter,
            boolean reached,
            long silentMs,
            long roundTripUs,
            boolean leased,
            List<String> problems,
            long settled,
            boolean suspected,
            boolean arbiter,
            Map<String, CheckReport> checks,
            List<LinkReport> links,
            String version) {
        public boolean isUp() {
            return state.equals("up");
        }

        /** Returns whether a quorum has voted the server down. */
        public boolean isDown() {
            return state.equals("down");
        }

        /** Returns whether the view does not name the server, as before a cluster is formed. */
        public boolean isUnknown() {
            return state.equals("unknown");
        }
    }

    /**
     * Result of the checks of one server for one system.
     *
     * @param fitness fit, waiting, avoided, falling, rising or unfit; or standby, if the system follows a leader or a
     *     primary that is not on this server
     * @param reason why the server is not fit, or else why it is no primary; may be empty
     * @param role primary or standby, by the role checks; empty if there is no result
     * @param penalty sum of the penalties of an avoided server; 0 if a cause has none
     * @param outOfService whether the server is unfit, or fails all its checks, whatever their penalties
     */
    public record CheckReport(String fitness, String reason, String role, int penalty, boolean outOfService) {
        /** Returns whether the server passes the role checks. */
        public boolean isPrimary() {
            return role.equals("primary");
        }
    }

    /**
     * A network path or an interface.
     *
     * @param name address, host name, or name of the interface
     */
    public record LinkReport(String name, boolean working) {}

    /**
     * An order of an operator. Names that do not apply are empty. Times are as in RFC 3339.
     *
     * @param kind drain, ban, move, pause, drain_step, drill, reboot or disable
     * @param until null if it lasts until it is undone
     */
    public record OrderReport(
            String kind,
            String server,
            String system,
            String group,
            String author,
            String reason,
            String since,
            @Nullable String until) {
        /** Returns whether the order empties its server. */
        public boolean isWholeDrain() {
            return kind.equals("drain") || isReboot();
        }

        public boolean isReboot() {
            return kind.equals("reboot");
        }

        public boolean isPause() {
            return kind.equals("pause");
        }
    }

    /**
     * One system.
     *
     * @param type shard, replicate or singleton
     * @param resource what its data are
     * @param noQuorumPolicy freeze or stop
     * @param data by id
     * @param healthChecks that each of its servers runs
     */
    public record SystemReport(
            String type,
            Resource resource,
            String noQuorumPolicy,
            Map<String, DatumReport> data,
            List<HealthCheckReport> healthChecks) {}

    /**
     * Subject of one health check.
     *
     * @param kind key of the check in the configuration, such as http or process
     * @param target URL, address, name, path or program. A query and arguments may have secrets, and are left out
     */
    public record HealthCheckReport(String kind, String target) {}

    /**
     * One datum: its planned owners, and its state on this server.
     *
     * @param group name of the data group with which it moves
     * @param intended servers that should hold it, by the plan
     * @param held servers that are known to hold it now
     * @param here down, acquiring, alive, releasing, lingering, failed or unknown
     * @param failures of its script here, in a row
     * @param lastFailure reason of the last failure; empty after a success
     * @param waitsFor servers that must release the datum before this one acquires it
     * @param steps state here of driver, scripts and job, in this order; empty unless the system has several, and one
     *     has begun
     * @param fault why it is held and not served: {@code unfit} or {@code no_answer}; else empty
     * @param lingering former owners that are finishing their connections, each with the number that is left. That is 0
     *     in the moment before they have been counted
     */
    public record DatumReport(
            String group,
            List<String> intended,
            List<String> held,
            String here,
            int failures,
            String lastFailure,
            List<String> waitsFor,
            Map<String, String> steps,
            String fault,
            Map<String, Long> lingering) {
        /** Each server that holds the datum is unfit. */
        public static final String UNFIT = "unfit";

        /** The address has stopped to answer the pings of other servers. */
        public static final String NO_ANSWER = "no_answer";

        /** Returns whether the reporting server has acquired the datum. */
        public boolean isHeldHere() {
            return here.equals("alive");
        }
    }

    /**
     * One driver.
     *
     * @param state gone, starting, greeted, ready or ending
     * @param sinceMs time since its process said hello, or since the last process ended; 0 before that
     * @param pid of its process; 0 without one
     * @param words abilities that it has named
     * @param hasLastWill whether the driver has confirmed a last will
     * @param trouble why it is not ready; empty when it is
     */
    public record DriverReport(
            String state, long sinceMs, long pid, String words, boolean hasLastWill, String trouble) {
        /** State of a driver that takes requests. */
        public static final String READY = "ready";

        public boolean isReady() {
            return state.equals(READY);
        }
    }

    /**
     * Protection of one system on this server, for the case that the agent is killed.
     *
     * @param driver that then releases the data by itself. Empty with scripts
     * @param lastWill whether the driver can send a last will
     * @param kernelLease what makes the kernel stop the service when the lease ends: {@code nftables}. {@code none} if
     *     it is configured but missing; empty if it is not configured. {@code unknown} while data are held with former
     *     settings. {@code partly} if a config turns it off for some data
     * @param scriptHelper whether the script helper runs {@code down}. Otherwise what scripts have acquired stays until
     *     `flip release` runs
     */
    public record LayersReport(String driver, boolean lastWill, String kernelLease, boolean scriptHelper) {
        /** The kernel lease is configured, but the driver has none. */
        public static final String NONE = "none";

        /** The kernel lease is configured, but data may have been acquired without it. */
        public static final String UNKNOWN = "unknown";

        /** Only some data of the system have a kernel lease. */
        public static final String PARTLY = "partly";
    }

    /**
     * State of the disk.
     *
     * @param behind how many versions of the persistent state wait for the disk
     * @param trouble why they cannot be written; empty when they can
     */
    public record Disk(long behind, String trouble) {}

    /**
     * Returns whether this server serves a datum now. Under {@code stop} that ends with the lease, even if the node has
     * stalled and still lists the datum as alive.
     */
    public boolean serves(String system, String datum) {
        SystemReport ofSystem = systems.get(system);
        if (ofSystem == null || (ofSystem.noQuorumPolicy().equals("stop") && !lease.held())) {
            return false;
        }
        DatumReport ofDatum = ofSystem.data().get(datum);
        return ofDatum != null && ofDatum.isHeldHere();
    }

    /** Returns whether the agent has ended its start sweep, and has not begun to stop. */
    public boolean isRunning() {
        return phase.equals("running");
    }

    /** Returns whether the agent is releasing everything, because it was asked to stop. */
    public boolean isLeaving() {
        return phase.equals("leaving");
    }

    /** Returns the phase as a word for operators, who need not know of the start sweep. */
    public String phaseInWords() {
        return switch (phase) {
            case "sweeping" -> "starting";
            case "leaving" -> "stopping";
            case "ended" -> "stopped";
            default -> phase;
        };
    }

    /**
     * Returns this report as it stands some time later.
     *
     * @param maxAge age above which the node has stalled. It has then reached no voter in time
     * @param leaseLeft time from now until the lease ends
     */
    public StatusReport aged(Duration age, Duration maxAge, Duration leaseLeft) {
        boolean stalled = age.compareTo(maxAge) > 0;
        boolean leased = lease.held() && leaseLeft.compareTo(Duration.ZERO) > 0;
        List<Problem> all = new ArrayList<>(problems);
        if (stalled) {
            String message = "the agent of %s has stalled: this status is %d ms old".formatted(server, age.toMillis());
            all.add(
                    0,
                    Problem.of(ProblemCode.NODE_STALLED, message)
                            .with("server", server)
                            .with("age_ms", age.toMillis()));
        }
        Lease left = new Lease(leased, leased ? leaseLeft.toMillis() : 0);
        return copy(age.toMillis(), stalled, List.copyOf(all), warnings, left, witness);
    }

    /**
     * Returns this report without what it says on any day, such as the risk of a witness or advice on the
     * configuration. In an alert, that would read like a part of the incident.
     */
    public StatusReport withoutCaveats() {
        List<ProblemCode> caveats = List.of(
                ProblemCode.CONFIG_WARNING,
                ProblemCode.CONFIG_DRIFT,
                ProblemCode.PROGRAM_UNLISTED,
                ProblemCode.LINGER_UNAVAILABLE,
                ProblemCode.ALERT_FAILED); // The alert that is being written ends that one.
        List<Problem> current =
                warnings.stream().filter(it -> !caveats.contains(it.code())).toList();
        return copy(ageMs, false, problems, current, lease, witness == null ? null : witness.withoutRisk());
    }

    private StatusReport copy(
            long newAgeMs,
            boolean isStalled,
            List<Problem> newProblems,
            List<Problem> newWarnings,
            Lease newLease,
            @Nullable WitnessReport newWitness) {
        return new StatusReport(
                server,
                time,
                newAgeMs,
                agent,
                isStalled ? Health.CRITICAL : health,
                outages,
                newProblems,
                newWarnings,
                orders,
                phase,
                identity,
                incarnation,
                clusterId,
                generation,
                epoch,
                settled,
                configurationVersion,
                isStalled ? new Quorum(quorum.need(), 0, quorum.voters()) : quorum,
                isStalled ? 0 : failuresTolerated,
                newLease,
                waitingFor,
                servers,
                systems,
                drivers,
                layers,
                counters,
                disk,
                elections,
                newWitness);
    }

    /** Returns words for the connections that a former owner is finishing. They may not have been counted yet. */
    public static String connections(long count) {
        return count == 0 ? "its connections" : count + (count == 1 ? " connection" : " connections");
    }

    /** The text that is sent. */
    public String toJson() {
        return ApiJson.write(this);
    }

    /**
     * Reads the text of {@link #toJson}.
     *
     * @throws com.google.gson.JsonParseException when the text is something else
     */
    public static StatusReport fromJson(String json) {
        StatusReport report = ApiJson.read(json, StatusReport.class);
        if (report.quorum() == null || report.servers() == null || report.layers() == null) {
            throw new com.google.gson.JsonParseException("not a status");
        }
        return report;
    }
}
