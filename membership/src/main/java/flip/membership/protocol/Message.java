package flip.membership.protocol;

import com.google.common.collect.ImmutableList;
import java.time.Duration;

/**
 * A message from one server to another, which consists of a {@link Header} and one of the bodies declared below. These
 * bodies are the whole protocol between the servers, except for leader elections, which have packets of their own.
 *
 * <p>Messages may be lost, duplicated or reordered. Every header repeats the sender's present state, so that any
 * message, even a plain ping, brings the receiver up to date on it. A later version of flip may add kinds of body. This
 * version reads those as {@link Unknown} and still uses their header, which lets servers of different versions work
 * together during a rolling upgrade.
 *
 * @param header who the sender is, in which incarnation, and what it knows, such as its newest view
 * @param body the request, answer or report itself
 */
public record Message(Header header, Body body) {
    /**
     * Highest number that a message may contain. So a counter that continues from a received number cannot overflow.
     */
    public static final long MAX_NUMBER = 1L << 62;

    /** Content of a message beyond its header. */
    public sealed interface Body {}

    // Probing (SWIM §3.1; docs/internals/messages.md) and leases
    // (docs/internals/agreement.md).

    /** Asks whether the receiver answers, and for its lease grant. */
    public record Ping() implements Body {}

    /**
     * Answers a ping.
     *
     * @param pingNumber sequence number of the ping
     * @param grant permission to hold data, counted from the moment when the ping was sent
     */
    public record Ack(long pingNumber, LeaseGrant grant) implements Body {}

    /**
     * Asks the receiver to forward a ping or its answer unchanged (SWIM's ping-req). The target treats the inner
     * message as if it had come directly.
     *
     * @param target final receiver
     * @param inner a ping or an ack, never another relay
     */
    public record Relay(ServerId target, Message inner) implements Body {
        public Relay {
            if (!(inner.body() instanceof Ping) && !(inner.body() instanceof Ack)) {
                throw new IllegalArgumentException("only a ping or an ack is relayed, not "
                        + inner.body().getClass().getSimpleName());
            }
        }
    }

    // Agreement (CASPaxos; docs/internals/agreement.md).

    /** A step of a Paxos round, which counts only if it comes from a voter. */
    public sealed interface Paxos extends Body {}

    /** The first phase of a Paxos round: asks a voter to promise the ballot, and to vote on the changes. */
    public record Prepare(Round round, ImmutableList<Change> changes) implements Paxos {
        /** Most changes in one round. */
        public static final int MAX_CHANGES = 64;

        public Prepare {
            if (changes.size() > MAX_CHANGES) {
                throw new IllegalArgumentException(
                        "a round has at most " + MAX_CHANGES + " changes, not " + changes.size());
            }
        }
    }

    /**
     * Answers a {@link Prepare}.
     *
     * @param round round whose ballot is promised
     * @param acceptedBallot ballot of the view that the voter accepted last
     * @param accepted that view
     * @param knownView newest view that the voter knows to be chosen
     * @param votes one vote for each change, in the same order
     */
    public record Promised(Round round, Ballot acceptedBallot, View accepted, View knownView, ImmutableList<Vote> votes)
            implements Paxos {}

    /** The second phase of a Paxos round: asks a voter to accept the view. */
    public record Accept(Round round, View view) implements Paxos {}

    /** Answers an {@link Accept}. A voter that objects to the view does not answer. */
    public record Accepted(Round round) implements Paxos {}

    /** Answers a {@link Prepare} or an {@link Accept} when the voter has promised a higher ballot. */
    public record Refused(Round round, Ballot promised) implements Paxos {}

    /** Tells that a quorum has accepted the view. */
    public record Chosen(View view) implements Body {}

    /** Asks for the view that the receiver knows. */
    public record ViewWanted() implements Body {}

    // Configuration and requests.

    /** Asks for the configuration with this version and digest. */
    public record ConfigurationWanted(ConfigVersion configVersion) implements Body {}

    /**
     * Carries the text of a configuration. The receiver checks it.
     *
     * @param configVersion version and digest that were asked for
     * @param text configuration text, as the sender reads it
     */
    public record ConfigurationOffered(ConfigVersion configVersion, String text) implements Body {}

    /**
     * Asks not to be given these groups for now, and reports the conditions of the sender. The request replaces every
     * earlier one of the sender.
     *
     * @param incarnation incarnation of the sender; a request ends with its incarnation
     * @param exclusions all exclusions that the sender wants, each with the sender as its server
     */
    public record ExclusionRequest(long incarnation, ImmutableList<Exclusion> exclusions, ServerConditions conditions)
            implements Body {}

    /**
     * Tells which neighbours and TCP clients the sender knows, so that the next owner of an address can tell them about
     * the move.
     *
     * @param text a line of the address watch (docs/reference/watch.md)
     */
    public record Contacts(String text) implements Body {
        /** Longest text in bytes. It fits into one datagram. */
        public static final int MAX_BYTES = 1000;
    }

    // Keys (docs/internals/agreement.md, "Changes"). The agent handles these itself, so that no key reaches the core or
    // a
    // debug dump.

    /** Asks for the keys of the receiver. The answer repeats the random number. */
    public record KeysWanted(long nonce) implements Body {}

    /** Carries the cluster keys of the sender. The first is the one with which it encrypts. */
    public record KeysOffered(long nonce, ImmutableList<String> secrets) implements Body {
        /** Most keys of a server. */
        public static final int MAX_KEYS = 8;

        @Override
        public String toString() {
            return "KeysOffered[" + secrets.size() + " keys]";
        }
    }

    // Validation (docs/internals/agreement.md, "Changes"). The agent handles these itself.

    /** Asks whether a configuration can work on the host of the receiver. The answer repeats the random number. */
    public record ValidationRequest(long nonce, String text) implements Body {}

    /**
     * Answers a {@link ValidationRequest}.
     *
     * @param refusal reason why the configuration cannot work there; empty if it can
     * @param failedChecks new health checks whose first try has failed there
     */
    public record ValidationResult(long nonce, String refusal, ImmutableList<FailedCheck> failedChecks)
            implements Body {
        /** Most failed checks in one answer. */
        public static final int MAX_FAILED_CHECKS = 64;

        /** Longest reason, in bytes of UTF-8. */
        public static final int MAX_REFUSAL_BYTES = 1500;
    }

    /**
     * A health check that has failed a try.
     *
     * @param index position among the checks of the system, from 0
     * @param reason is cut to {@link HealthCondition#MAX_REASON_BYTES}
     */
    public record FailedCheck(String system, int index, String reason) {
        public FailedCheck {
            reason = HealthCondition.truncate(reason, HealthCondition.MAX_REASON_BYTES);
        }
    }

    /**
     * Tells the receiver that its messages are refused, because it has used higher sequence numbers before, which means
     * that its state file is an old copy.
     *
     * @param sequenceNumber of the refused message
     * @param hasQuorum whether the sender reaches a quorum without the receiver
     */
    public record StateRefused(long sequenceNumber, boolean hasQuorum) implements Body {}

    /** What the sender finds on the network segment of a floating IP. */
    public sealed interface SegmentReport extends Body {
        /** Number by which all servers know that segment. */
        long segment();
    }

    /**
     * Reports whose link probes the sender hears on one network segment. Two servers exchange these only while one of
     * them does not hear the other there.
     *
     * @param hearsOthers whether the sender hears a third server
     * @param everHeard whether the sender has heard any server there since it began to listen
     */
    public record LinkReport(long segment, boolean hearsYou, boolean hearsOthers, boolean everHeard)
            implements SegmentReport {}

    /** Reports whether the router of a segment answers the sender. It is sent only while link probes fail there. */
    public record RouterReport(long segment, boolean isAnswered) implements SegmentReport {}

    /**
     * Tells the other voter which winner the witness named in the sender's test of that generation. If the two get
     * different answers, the witness could give the casting vote to both (W7).
     */
    public record WitnessTested(long generation, ServerId winner) implements Body {}

    // Reports (docs/internals/messages.md).

    /** Content that may be lost without harm to the cluster, because no view and no move depends on it. */
    public sealed interface Report extends Body {}

    /**
     * Results of the sender's pings, for the floating IPs that do not answer some server's pings. Each report replaces
     * the last one.
     */
    public record PingReport(ImmutableList<PingResult> results) implements Report {
        /** Most results. They fit into one datagram. */
        public static final int MAX_RESULTS = 96;
    }

    /**
     * Result of one server's pings to one address.
     *
     * @param target digest of the datum and its owner
     */
    public record PingResult(long target, Verdict verdict) {
        /** The order is part of the wire format. */
        public enum Verdict {
            /** The address has never answered the sender, or the sender's own network may be at fault. */
            UNKNOWN,
            ANSWERS,
            /** The address has answered before, and does not now. */
            SILENT
        }
    }

    /**
     * Asks for a {@link PathTestAnswer}.
     *
     * @param isLong whether the message is padded to {@link #PADDING_BYTES}, so that it travels over TCP
     * @param unreached servers that the sender's long messages do not reach
     */
    public record PathTest(boolean isLong, ImmutableList<ServerId> unreached) implements Report {
        /** This is more than a jumbo frame holds, so that the message needs packets of the full MTU. */
        public static final int PADDING_BYTES = 10_000;

        public static final int MAX_UNREACHED = 8;
    }

    /** Tells that a {@link PathTest} has arrived. */
    public record PathTestAnswer(boolean wasLong) implements Report {}

    /**
     * The former owner of a system's data tells how long they have not been served.
     *
     * @param ago time since its health check last passed, or since the start of a planned release
     */
    public record LastServed(String system, Duration ago) implements Report {}

    /**
     * The new owner has just acquired the data of a failover.
     *
     * @param group the first group that moved in that failover
     * @param gap the downtime, as the new owner has measured it
     */
    public record Acquired(String system, String group, Duration gap) implements Report {}

    /**
     * Tells on which addresses the sender is still finishing connections after a planned move
     * (docs/internals/handover.md, "Lingering"). The sender repeats this, and each entry counts for
     * {@code ping_timeout} after its arrival.
     */
    public record Lingering(String system, ImmutableList<LingeringAddress> addresses) implements Report {
        /** Most addresses in one message. They fit into one datagram. */
        public static final int MAX_ADDRESSES = 6;
    }

    /**
     * An address on which the sender lingers.
     *
     * @param nextHop the sender's own IP on that link, to which the owner passes the packets of the old connections. It
     *     is empty when the lingering has ended
     * @param connections how many connections are left, or 0 before they have been counted
     */
    public record LingeringAddress(String datum, String nextHop, long connections) {
        /** Longest next hop, in bytes. An IPv6 address has at most 45. */
        public static final int MAX_NEXT_HOP_BYTES = 45;
    }

    /**
     * Tells why the sender cannot release some of its {@link Header#unreleased} data. Each report replaces the last
     * one.
     */
    public record FailedReleases(ImmutableList<FailedDown> entries) implements Report {
        /** Most entries. The status lists no more data for one kind of problem. */
        public static final int MAX_ENTRIES = 10;
    }

    /**
     * A {@code down} script that has failed.
     *
     * @param reason is cut to {@link HealthCondition#MAX_REASON_BYTES}
     */
    public record FailedDown(String system, String datum, String reason) {
        public FailedDown {
            reason = HealthCondition.truncate(reason, HealthCondition.MAX_REASON_BYTES);
        }
    }

    // Recovery by an operator (docs/internals/lifecycle.md).

    /**
     * Asks a voter whether it agrees to a {@link RecoveryOrder}. After all have agreed, the same message tells them to
     * follow the order.
     *
     * @param recovery recovery order of the operator
     * @param configVersion version and digest of the configuration that the new cluster will have
     * @param ordered whether the receiver must follow the order; false while it is only asked
     */
    public record RecoveryAsked(RecoveryOrder recovery, ConfigVersion configVersion, boolean ordered) implements Body {}

    /**
     * Answers a recovery order.
     *
     * @param orderDigest digest of the recovery order
     * @param ordered whether the request told the answering server to follow the order, rather than only to agree
     * @param refusal reason for a refusal; empty when the sender agrees, or follows
     */
    public record RecoveryAnswered(long orderDigest, boolean ordered, String refusal) implements Body {
        /** Longest reason in bytes of UTF-8; every reason in the code is shorter. */
        public static final int MAX_REFUSAL_LENGTH = 512;
    }

    // Last will (docs/internals/handover.md).

    /**
     * Tells that the sender's agent is gone and holds nothing, so that the others need not wait for its lease to
     * expire. The agent prepares this message, and its driver sends it after releasing everything. The header names the
     * agent's next incarnation, which wants to be out.
     */
    public record LastWill() implements Body {}

    // Other versions of flip.

    /**
     * Content of a kind that only later versions know. The body is skipped, but the header is still used.
     *
     * @param kind number of the kind
     */
    public record Unknown(int kind) implements Body {}
}
