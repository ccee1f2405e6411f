package flip.agent.runtime;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableSetMultimap;
import flip.agent.net.NetworkPaths;
import flip.membership.StaleState;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.forecast.Observations;
import flip.systems.health.HostFacts;
import flip.systems.status.AddressPings;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Immutable state of the node between two steps, for any thread.
 *
 * @param nanos when it was taken, by {@link System#nanoTime}
 * @param time the same, as a time of day
 * @param status builds the status, which takes milliseconds with thousands of data
 * @param clusterSpec in force, or that of the file until it is known
 */
public record NodeSnapshot(
        long nanos, Instant time, Supplier<NodeStatus> status, View view, ClusterSpec clusterSpec, Probes probes) {

    /**
     * What this server has found by itself, without a quorum.
     *
     * @param failingChecks by system
     * @param hostDefects what the last scan has found missing on this host
     * @param links whether each probed interface works
     * @param silentLinks a sentence for each interface on which this server is not heard
     * @param lostPaths addresses of other servers from which nothing arrives
     * @param withOtherKey servers whose last packets no key of this server opens
     * @param staleStates servers that are refused for an old copy of their state
     * @param silences addresses that no longer answer a ping
     * @param brokenPaths for each server that long messages do not reach, their senders
     * @param versions of flip, as the other servers that run have told them
     * @param generationAge time for which this agent has run in the present generation
     */
    public record Probes(
            ImmutableListMultimap<String, HealthCondition> failingChecks,
            List<HostFacts.Defect> hostDefects,
            Map<String, Boolean> links,
            List<String> silentLinks,
            List<NetworkPaths.LostPath> lostPaths,
            List<ServerId> withOtherKey,
            List<StaleState> staleStates,
            List<AddressPings.Silence> silences,
            ImmutableSetMultimap<ServerId, ServerId> brokenPaths,
            Map<ServerId, String> versions,
            Duration generationAge) {}

    /** Returns what a forecast needs to know beyond the view. */
    public Observations observations() {
        return Observations.of(status.get(), clusterSpec.configuration().timing(), probes.silences());
    }

    public Duration age() {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /** Age above which the node counts as stalled: ping_timeout, after which the others suspect it. */
    public Duration maxAge() {
        return clusterSpec.configuration().timing().pingTimeout();
    }
}
