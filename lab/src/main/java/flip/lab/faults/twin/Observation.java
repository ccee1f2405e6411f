package flip.lab.faults.twin;

import com.google.common.collect.ImmutableRangeSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The behaviour of one program during a step. All times count from the start of the step.
 *
 * @param unanswered for each address, when the client got no answer from HAProxy
 * @param twoOwners for each address, when both servers answered a direct question
 * @param moved whether an address came to a server or left one
 * @param lostConnections when an open connection broke
 * @param scripts the runs of the notify script
 * @param running for each host, when the program ran there
 * @param critical when an agent said {@code critical} during an outage
 * @param ownersBeforeRepair the server that answered for each address at the end of the faults, if one did
 * @param ownersAtEnd the same, at the end of the step
 */
record Observation(
        Map<String, ImmutableRangeSet<Duration>> unanswered,
        Map<String, ImmutableRangeSet<Duration>> twoOwners,
        boolean moved,
        List<Duration> lostConnections,
        List<Script> scripts,
        Map<String, ImmutableRangeSet<Duration>> running,
        List<Duration> critical,
        Map<String, String> ownersBeforeRepair,
        Map<String, String> ownersAtEnd) {

    /** A run of the notify script, for a state such as MASTER. */
    record Script(Duration at, String server, String instance, String state) {}

    ImmutableRangeSet<Duration> unanswered(String address) {
        return unanswered.getOrDefault(address, ImmutableRangeSet.of());
    }

    ImmutableRangeSet<Duration> twoOwners(String address) {
        return twoOwners.getOrDefault(address, ImmutableRangeSet.of());
    }

    List<Script> faultScripts() {
        return scripts.stream().filter(script -> script.state().equals("FAULT")).toList();
    }
}
