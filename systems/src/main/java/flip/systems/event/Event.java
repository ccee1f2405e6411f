package flip.systems.event;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedSet;
import flip.membership.protocol.Fence;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.membership.witness.WitnessAnswer;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.health.LinkProbe;
import flip.systems.health.Routing;
import java.util.Optional;

/**
 * Something that has happened to a node, such as the arrival of a message, the end of a script or an operator's
 * command.
 *
 * <p>Once a node is running, everything that it learns about the outside arrives as an event passed to
 * {@code Node.step}, including the outcome of the work that it has started through its {@code World}. Events are plain
 * records, so that they can be queued between threads, written to a dump, and replayed to reproduce what a node did.
 */
public sealed interface Event {
    /** A message arrived. It was sealed with a key of this cluster, and could be decoded. */
    record Received(Message message) implements Event {}

    /** The moment {@code Node.wakeAt} has come. */
    record Ticked() implements Event {}

    /** All states up to that number are durable. */
    record Persisted(long number) implements Event {}

    /** A run has ended. */
    record RunEnded(long run, RunOutcome runOutcome) implements Report {}

    /** Report of this host about its data or systems. Thousands may come at once. */
    sealed interface Report extends Event {}

    /** What this host, or its operator, has found out, and only the reconciler needs to know. */
    sealed interface Finding extends Event {}

    /** Several reports have come, in this order. The node reconciles only once for all of them. */
    record Reported(ImmutableList<Report> reports) implements Event {}

    /** A datum may be gone from this server: its driver ended, or released it. */
    record Lost(String system, String datum, Step step, String reason) implements Report, Finding {}

    /** Somebody else removed a held datum from this host. */
    record Removed(String system, String datum) implements Report, Finding {}

    /** A job has ended by itself, and its {@code restart} setting says that it stays so. It still counts as held. */
    record Finished(String system, String datum) implements Finding {}

    /**
     * A driver has begun to linger on an address. This comes just before the success of that run.
     *
     * @param nextHop this server's own IP on the link of the address
     */
    record LingerBegan(String system, String datum, String nextHop) implements Report, Finding {}

    /** A driver has counted the open connections of an address on which it lingers. */
    record ConnectionsLeft(String system, String datum, long connections) implements Report, Finding {}

    /** A datum is on this host, and may belong to another server. Somebody else put it here. */
    record Found(String system, String datum) implements Report, Finding {}

    /** A search of {@code World.lookForAddress} has ended. */
    record AddressSought(String system, String datum, boolean isHere) implements Report, Finding {}

    /**
     * A question of {@code World.probeAddress} has ended.
     *
     * @param answeredBy hardware address of another machine that has the address, if one has answered
     */
    record AddressProbed(String system, String datum, Optional<String> answeredBy) implements Report, Finding {}

    /**
     * One try of a health check of {@code Node.plan} has ended.
     *
     * @param check id of the check
     * @param failure why the try failed; empty if it passed
     * @param isSlow whether the try suggests an overload: it took half of its timeout or more, or got the HTTP status
     *     429 or 503. The try of a role check is slow only if it timed out
     */
    record Probed(String system, long check, Optional<String> failure, boolean isSlow) implements Report, Finding {
        /** A try that ended quickly. */
        public Probed(String system, long check, Optional<String> failure) {
            this(system, check, failure, false);
        }
    }

    /** {@link flip.systems.health.HostFitness} has another verdict for a system. */
    record Checked(String system, Fitness fitness, String reason, Routing routing) implements Report, Finding {
        public Checked(String system, Fitness fitness, String reason) {
            this(system, fitness, reason, Routing.COMPLETE);
        }

        public Checked(String system, HealthCondition verdict) {
            this(system, verdict.fitness(), verdict.reason(), Routing.of(verdict));
        }
    }

    /**
     * This host was checked against a document. Held data get new settings only after that.
     *
     * @param unusable systems whose interface is missing here, or has no carrier
     */
    record Validated(long revision, ImmutableSortedSet<String> unusable) implements Report, Finding {}

    /**
     * A held datum does not work: its job has ended, or its check has failed. A failed check names the step of the
     * scripts, which means the first step if the system has no scripts.
     */
    record Failed(String system, String datum, Step step, String reason) implements Report, Finding {}

    /** The set of election paths that a system follows, and whose leader is on this server, has changed. */
    record LocksChanged(ImmutableSortedSet<String> paths) implements Finding {}

    /** A leader on this server wants to resume its lock. It cannot wait until the server is mature. */
    record LeaderReturned() implements Event {}

    /** A try of one of {@code Node.dueFences} has ended. */
    record FenceEnded(Fence fence, boolean succeeded) implements Finding {}

    /** A request of {@code World.askWitness} has ended. */
    record WitnessAnswered(WitnessAnswer answer) implements Event {}

    /**
     * An interface of this server's addresses has lost its carrier, or all have one again.
     *
     * @param isCutOff whether all of them have lost it, and so has the interface towards the other servers
     */
    record CarrierChanged(boolean isMissing, boolean isCutOff) implements Event {}

    /** Names the systems whose addresses now wait until their interface has its own address again. */
    record InterfacesAwaited(ImmutableSortedSet<String> systems) implements Finding {}

    /** A round of link probes is over. An interface that is not listed is not probed any more. */
    record LinksProbed(ImmutableList<LinkProbe> results) implements Event {}

    /**
     * A query of {@code World.askRouter} has ended.
     *
     * @param answeredBy IP address of the router that has answered, if one has
     */
    record RouterQueried(String interfaceName, Optional<String> answeredBy) implements Event {}

    /** The agent has a report for other servers. */
    record SendReport(ImmutableList<ServerId> to, Message.Report report) implements Event {}

    /** This host knows neighbours or clients that the other servers should know, too. */
    record ContactsFound(String text) implements Event {}

    /**
     * Another host claims a datum.
     *
     * @param rival that host, as far as it is known, so that an operator can find it
     */
    record Contested(String system, String datum, String rival) implements Report {}

    /** A process of the driver has started, and accepts requests. */
    record DriverStarted(String driver) implements Event {}

    /** A process of the driver is ready, and can keep a last will. */
    record DriverReady(String driver) implements Event {}

    /**
     * The process of the driver has ended, or is about to be ended. It may have sent its last will, or may still send
     * it.
     */
    record DriverEnded(String driver) implements Event {}

    /** The driver returned its last will, and never sent it. */
    record WillTakenBack(String driver) implements Event {}

    /** The wall clock ran ahead of the monotonic clock by more than half of {@code guard}. */
    record ClockJumped() implements Event {}

    /** This server has read its configuration file again. The text is the document that this file alone would give. */
    record ConfigRead(String text) implements Event {}

    /** An operator proposes a document, which was made from revision {@code base}. */
    record Propose(long base, String text) implements Event {}

    /** An operator states that these voters are lost for good. The new epochs are higher than {@code above}. */
    record Recover(ImmutableSortedSet<ServerId> lost, long above) implements Event {}

    /**
     * An earlier agent has run the {@code alive} script of these data since the host booted, and no {@code down} has
     * succeeded since. If there are any, this is the first event of a node.
     */
    record LeftRunning(ImmutableSortedSet<DatumName> names) implements Finding {}

    /** An operator has made sure that these data have stopped on this server, although their {@code down} fails. */
    record StopConfirmed(ImmutableSortedSet<DatumName> names) implements Finding {}

    /** An operator wants this server to hand everything over, and to leave. */
    record Leave() implements Event {}

    /**
     * The agent is about to fail, or an operator cuts a stop with {@code linger} short. The node releases everything
     * without waiting for a handover or for connections, and leaves.
     */
    record LeaveAtOnce() implements Event {}
}
