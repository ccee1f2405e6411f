package flip.agent.api;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Elections as one server sees them. A server knows only the paths of its own programs.
 *
 * @param socket path to which programs connect; empty while the agent does not listen
 * @param coordinator server that grants the locks; empty while this server is not up
 * @param awaitedMs servers whose answer is missing here, each with the time of that wait
 * @param waitReason why this server enters no candidates: no_quorum, not_up or drained. Empty if it does
 * @param candidates on this server, with the leaders
 * @param maxRefs most candidates and watchers on this server
 * @param locks number of paths whose lock is on this server
 * @param elected leaders that began on this server since the agent's start
 * @param deposed leaders that ended on this server since then, by reason
 * @param pathCount number of paths, with those that are not listed
 * @param paths sorted by name. A status lists at most {@link #MAX_STATUS_PATHS}, and prefers local locks
 */
public record ElectionReport(
        String socket,
        String coordinator,
        Map<String, Long> awaitedMs,
        String waitReason,
        int connections,
        int candidates,
        int watchers,
        int maxRefs,
        int locks,
        long elected,
        Map<String, Long> deposed,
        int pathCount,
        List<PathReport> paths) {

    /** The page asks for the status every second, and all paths may take a megabyte. */
    public static final int MAX_STATUS_PATHS = 10;

    /** Report of an agent that runs no elections. */
    public static final ElectionReport NONE =
            new ElectionReport("", "", Map.of(), "", 0, 0, 0, 0, 0, 0, Map.of(), 0, List.of());

    /**
     * One path.
     *
     * @param leader last one that this server has heard of; null if there is none, or none is known
     * @param locked whether this server has the lock
     * @param candidates on this server, with the leader
     * @param watchers on this server
     */
    public record PathReport(
            String path, @Nullable LeaderReport leader, boolean locked, int candidates, int watchers) {}

    /**
     * A leader. Any user of the socket chooses id and value.
     *
     * @param token decimal. A number of JavaScript would lose its last digits
     */
    public record LeaderReport(String id, String value, String server, String token) {}

    /** Returns this report with only the paths that a status lists. */
    public ElectionReport abridged() {
        List<PathReport> listed = paths.stream()
                .sorted(Comparator.comparing(it -> !it.locked()))
                .limit(MAX_STATUS_PATHS)
                .sorted(Comparator.comparing(PathReport::path))
                .toList();
        return new ElectionReport(
                socket,
                coordinator,
                awaitedMs,
                waitReason,
                connections,
                candidates,
                watchers,
                maxRefs,
                locks,
                elected,
                deposed,
                pathCount,
                listed);
    }
}
