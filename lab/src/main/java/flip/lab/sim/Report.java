package flip.lab.sim;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import flip.lab.check.Availability;
import flip.lab.check.Violation;
import java.time.Duration;
import java.util.Optional;

/**
 * Result of one seed.
 *
 * @param seed the seed
 * @param violation broken invariant, if any
 * @param hash hash of the trace, which is the same for the same seed
 * @param elapsed virtual time
 * @param servers number of servers
 * @param nonVoters number of servers that do not vote
 * @param steps steps of all nodes
 * @param messages sent messages
 * @param views chosen views
 * @param scripts script runs
 * @param leaders leaders of elections
 * @param checks events that were shown to invariants
 * @param availability outages, and how much of the run was judged (I21)
 * @param faults faults that the run could have
 * @param counts how often each of them happened
 */
public record Report(
        long seed,
        Optional<Violation> violation,
        long hash,
        Duration elapsed,
        int servers,
        int nonVoters,
        long steps,
        long messages,
        long views,
        long scripts,
        long leaders,
        long checks,
        Availability.Summary availability,
        ImmutableSet<Fault> faults,
        ImmutableMap<Fault, Long> counts) {

    /**
     * Reads the figures of a cluster at the end of its run.
     *
     * @param initial the configuration with which it started
     * @param ownChecks events that the trial has judged itself
     */
    static Report of(
            Cluster cluster,
            SimConfig initial,
            Optional<Violation> violation,
            long ownChecks,
            Availability.Summary availability,
            ImmutableSet<Fault> faults,
            ImmutableMap<Fault, Long> counts) {
        return new Report(
                cluster.simulation().seed(),
                violation,
                cluster.simulation().trace().hash(),
                cluster.elapsed(),
                cluster.hosts().size(),
                initial.servers().size() - initial.voters().size(),
                cluster.hosts().stream().mapToLong(SimHost::steps).sum(),
                cluster.network().sent(),
                cluster.checks().chosenViews().count(),
                cluster.hosts().stream().mapToLong(it -> it.scripts().count()).sum(),
                cluster.checks().oneLeader().count(),
                cluster.checks().count() + ownChecks,
                availability,
                faults,
                counts);
    }
}
