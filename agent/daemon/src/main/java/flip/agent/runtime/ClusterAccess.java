package flip.agent.runtime;

import com.google.common.collect.ImmutableSortedSet;
import flip.agent.net.KeyRing;
import flip.agent.net.NetworkPaths;
import flip.membership.Notice;
import flip.membership.protocol.AgentVersion;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.command.NewCheck;
import flip.systems.forecast.Observations;
import flip.systems.placement.Move;
import flip.systems.reconciler.FormerOwner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The operations on the running node that the agent's commands need in order to change the cluster: reading what was
 * last agreed, proposing a new document, and waiting for it to take effect.
 *
 * <p>Commands run on other threads than the node, which they must not touch directly. Most calls are therefore handed
 * to the node's event loop, and those that ask a question wait for its answer. A question throws an
 * {@code AgentUnavailableException} if the agent is starting or shutting down, or if the loop does not answer in time.
 */
public interface ClusterAccess {
    /**
     * The last agreement that this server acts on.
     *
     * @param clusterSpec document that the view puts in force
     */
    record Agreed(View view, ClusterSpec clusterSpec, boolean isLeased) {
        public long revision() {
            return clusterSpec.configuration().version();
        }

        public String text() {
            return clusterSpec.configuration().text();
        }

        public long fileVersion() {
            return clusterSpec.configuration().file().version();
        }
    }

    /** Empty before a cluster is formed, and while its document is on its way. */
    Optional<Agreed> agreed();

    /** The last agreement in the latest snapshot, for readers. This call does not wait. */
    default Optional<Agreed> lastAgreed() {
        return agreed();
    }

    /**
     * Waits until a question has an answer. It is asked at once, and after each snapshot of the node. A status then
     * shows what the question has seen.
     *
     * @param question runs on the calling thread. It may use {@link #lastAgreed}, {@link #hasArrived},
     *     {@link #hasArrivedAsConfigured} and {@link #behind}. Other calls force a snapshot, and so would end each wait
     *     at once
     * @return empty after the timeout
     */
    <T> Optional<T> await(Supplier<Optional<T>> question, Duration timeout);

    /** Waits as {@link #await} does, for a condition. Returns whether it came true. */
    default boolean awaitTrue(BooleanSupplier condition, Duration timeout) {
        return await(() -> Optional.of(true).filter(_ -> condition.getAsBoolean()), timeout)
                .isPresent();
    }

    /** Reason why that document would be refused now; empty when there is none. */
    Optional<String> whyNot(ClusterSpec next);

    /** Proposes a document that was made from revision {@code base}. */
    CompletableFuture<Notice.ProposalEnded> propose(long base, ClusterSpec next);

    /** Tells the node what the own file has now. */
    void fileRead(ClusterSpec file);

    /** The data whose {@code down} script fails on this server. */
    Set<DatumName> failingScripts();

    /** Tells the node that these data have stopped, and waits until it has taken that in. */
    void confirmStopped(ImmutableSortedSet<DatumName> names);

    /** Returns whether all these data are held where they were to go. */
    boolean hasArrived(List<Move> moves);

    /** Like {@link #hasArrived}, but the data must also be held with the settings in force. */
    boolean hasArrivedAsConfigured(List<Move> moves);

    /** Servers that are up, and have not confirmed the view of that epoch. This reads the latest snapshot. */
    List<ServerId> behind(long epoch);

    /** Servers that are finishing the connections of an address that has moved. This reads the latest snapshot. */
    default List<FormerOwner> lingering() {
        return List.of();
    }

    /** What this server sees beyond the agreement, for forecasts. This reads the latest snapshot. */
    Observations observations();

    /** Servers that hold data with other settings than those in force. */
    Set<ServerId> outdated();

    /** Versions with which the other servers were last heard, since this agent started. */
    Map<ServerId, AgentVersion> versions();

    /** Voters that could take part in an agreement now. */
    Set<ServerId> workingVoters();

    /** Tries new checks of a configuration on this host, and returns those that fail. Blocks for 10 s at most. */
    List<Message.FailedCheck> tryChecks(ClusterSpec next, List<NewCheck> checks);

    /** Sends a message about keys or validation, past the node. */
    void send(ServerId to, Message.Body body);

    /** Addresses from which nothing arrives here, although their servers are heard. */
    List<NetworkPaths.LostPath> lostPaths();

    void useKeys(KeyRing keys);
}
