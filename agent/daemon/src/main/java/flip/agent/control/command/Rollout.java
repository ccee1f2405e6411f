package flip.agent.control.command;

import flip.agent.runtime.ClusterAccess.Agreed;
import flip.systems.command.Handover;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The waits for an agreed change, from which each command puts together its own. Each returns what is still missing.
 *
 * @param progress gets a sentence on what is awaited
 */
record Rollout(Execution execution, Agreed before, Handover handover, Consumer<String> progress) {
    /** Returns whether a pause goes on. Servers then keep data that the plan gives to others, so they do not settle. */
    boolean staysPaused() {
        return isPaused() && before.clusterSpec().revision().isPaused();
    }

    private boolean isPaused() {
        return handover.document().revision().isPaused();
    }

    /** The wait of most commands. {@link HandoverMonitor#awaitData} explains the parameter. */
    Optional<String> await(boolean isPlanned) {
        return staysPaused()
                ? Optional.empty()
                : awaitOwners(isPlanned, Duration.ZERO).or(this::awaitLeaders).map(Rollout::seeStatus);
    }

    /** Waits until the data have arrived, and no server acts on an earlier view. */
    Optional<String> awaitOwners(boolean isPlanned, Duration releaseTimeout) {
        HandoverMonitor monitor = execution.monitor();
        Optional<String> missing = isPaused() ? Optional.empty() : monitor.awaitData(handover, isPlanned, progress);
        return missing.or(() ->
                monitor.awaitServers(execution.proposals().awaitAgreed().view().epoch(), releaseTimeout, progress));
    }

    Optional<String> awaitLeaders() {
        return isPaused()
                ? Optional.empty()
                : execution.monitor().awaitLeaders(handover, execution.electionsBefore(), progress);
    }

    static String seeStatus(String missing) {
        return missing + ": see `flip status`";
    }
}
