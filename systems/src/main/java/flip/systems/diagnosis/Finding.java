package flip.systems.diagnosis;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import java.util.Collection;
import java.util.Optional;

/**
 * One problem of a cluster, as data. The agent makes the message and the remedy from it.
 *
 * @param cause tells the variants of a code apart
 * @param server the server that it is about, if any
 * @param system name of the system that it is about; empty if there is none
 * @param datum id of the address or job that it is about; empty if there is none
 */
public record Finding(
        ProblemCode code, Cause cause, Optional<ServerId> server, String system, String datum, Detail detail) {

    /** The variant of a problem. Each constant belongs to the codes in its group. */
    public enum Cause {
        /** The code says it all. */
        NONE,

        // NO_CLUSTER, KEY_MISSING and NOT_JOINED.
        OTHER_KEY,
        /** The configuration no longer lists this server. */
        REMOVED,

        // NO_QUORUM in a pair. The server is the one that must return.
        WINNER_UNREACHABLE,
        /** The server with the casting vote answers, but has lost its state, so it no longer counts as that voter. */
        WINNER_LOST_DISK,
        /** This server has yielded the casting vote to the other one. */
        YIELDED,
        BOTH_YIELDED,
        /** This server has the casting vote, but first asks the store whether its cluster was recovered. */
        RECOVERY_UNCHECKED,
        /** The store says that a recovery has replaced this server's cluster. */
        RECOVERED,
        /** Another host answers for a floating IP, so this server does not ask the gateway. */
        ADDRESS_IN_USE,

        // SERVER_DOWN.
        STOPPED,
        AGENT_DIED,
        NEVER_JOINED,
        /** Its agent answers, and is about to be admitted. */
        JOINING,
        /** It was voted down, and its agent answers again. */
        RETURNING,

        // SERVER_LEAVING.
        /** The server is only finishing its connections. */
        LINGERING,

        // SERVER_BEHIND and WITNESS_UNREACHED.
        /** The fault is this server's own, so it does not depend on another server's report. */
        LOCAL,

        // OUTAGE and NOT_HELD: why the owner lacks the datum.
        UNREACHABLE,
        NO_LEASE,
        PAUSED,
        RELEASE,
        /** A former owner has released only some of the steps. */
        PARTIAL_RELEASE,
        FENCE,
        /** A lost server still has time to release the datum. */
        GUARD,
        ACQUIRE,
        /** The owner has acquired only some of the steps. */
        PARTIAL_ACQUIRE,

        // NO_ELIGIBLE_SERVER.
        /** The system follows a leader or a primary, and there is none. */
        NO_LEADER,
        /** The last owner is away, and the others are too unhealthy to run the user's own {@code alive}. */
        NO_HEALTHY_STANDBY,

        // OWNER_UNFIT.
        /** The owner is only deprioritized, but all the checks of its service fail. */
        ALL_CHECKS_FAIL,

        // NO_ANSWER.
        NO_ROUTE,

        // UNFIT.
        /** A health check fails on a server that an operator has drained. */
        DRAINED,

        // UNFIT, on this server only.
        NO_CARRIER,
        DRIVER_FAILED,

        // FAILBACK_WAITING.
        HOLD_DOWN,

        // EXCLUDED.
        /** The datum stays on the server on which it has failed. */
        NO_SUCCESSOR,

        // PATH_LOST.
        /** The path carries only small messages. */
        LARGE_MESSAGES
    }

    /** What a message needs, beyond the names in the finding and the status of the node. */
    public sealed interface Detail {
        Detail NONE = new None();

        /** There is nothing to add. */
        record None() implements Detail {}

        /** The other servers that are involved, such as the former owner or all the primaries. */
        record Servers(ImmutableList<ServerId> ids) implements Detail {}

        /** What the server reports about itself. */
        record Health(HealthCondition condition) implements Detail {}

        /**
         * The error of a {@code down} script.
         *
         * @param holders the other servers that hold the datum all the same
         */
        record FailedDown(String reason, ImmutableList<ServerId> holders) implements Detail {}

        /** The drain, move or pause that the finding is about. */
        record Ordered(Order order) implements Detail {}

        /** The finding is a placeholder for this many others with the same code, which the list leaves out. */
        record Omitted(int count) implements Detail {}

        /**
         * The agent has found this problem on its host.
         *
         * @param index by which the agent finds its own description again
         * @param systems systems that this server cannot serve because of it, besides that of the finding
         */
        record OfHost(int index, ImmutableList<String> systems) implements Detail {}
    }

    /** Makes a finding that is about the whole cluster. */
    public static Finding of(ProblemCode code) {
        return new Finding(code, Cause.NONE, Optional.empty(), "", "", Detail.NONE);
    }

    /** Makes a finding that is about one server. */
    public static Finding of(ProblemCode code, ServerId server) {
        return of(code).on(server);
    }

    public Finding on(ServerId id) {
        return new Finding(code, cause, Optional.of(id), system, datum, detail);
    }

    public Finding in(String name) {
        return new Finding(code, cause, server, name, datum, detail);
    }

    public Finding about(DatumName name) {
        return new Finding(code, cause, server, name.system(), name.datum(), detail);
    }

    public Finding because(Cause why) {
        return new Finding(code, why, server, system, datum, detail);
    }

    public Finding with(Detail more) {
        return new Finding(code, cause, server, system, datum, more);
    }

    Finding involving(Collection<ServerId> others) {
        return with(new Detail.Servers(ImmutableList.copyOf(others)));
    }

    /** The servers of a {@link Detail.Servers}; empty for any other detail. */
    public ImmutableList<ServerId> others() {
        return detail instanceof Detail.Servers servers ? servers.ids() : ImmutableList.of();
    }

    /** The condition of a {@link Detail.Health}; that of a healthy server for any other detail. */
    public HealthCondition health() {
        return detail instanceof Detail.Health health ? health.condition() : HealthCondition.FIT;
    }

    /** Returns whether the problem is an expected part of maintenance, so that the operator needs no alert for it. */
    boolean isPlanned() {
        return cause == Cause.DRAINED
                || (detail instanceof Detail.Ordered ordered
                        && ordered.order().note().expires());
    }

    /**
     * Returns what this finding has in common with those of other addresses or jobs that have the same cause. It is
     * empty if each of them has a cause or a remedy of its own, as a failing script has.
     */
    public Optional<Finding> sharedCause() {
        if (datum.isEmpty()) {
            return Optional.empty();
        }
        return switch (code) {
            // The data of a lost server wait for that server, whichever new owner each of them has.
            case OUTAGE, NOT_HELD ->
                Optional.of(new Finding(code, cause, server.filter(_ -> cause != Cause.GUARD), "", "", detail));
            case NO_ELIGIBLE_SERVER, OWNER_UNFIT, NO_ANSWER, EXCLUDED ->
                Optional.of(new Finding(code, cause, server, system, "", detail));
            default -> Optional.empty();
        };
    }

    public ProblemId id() {
        return new ProblemId(code, server.map(ServerId::value).orElse(""), system);
    }
}
