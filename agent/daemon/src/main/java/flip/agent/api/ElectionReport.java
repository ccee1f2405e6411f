package flip.agent.api;

import com.google.common.collect.Lists;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Elections as one server sees them. A server knows the paths of its own programs, and all locks of the cluster.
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
 * @param unknownPermitsMs time for which the cluster grants no lock, because it cannot know all earlier permits
 * @param clusterLockCount number of locks on all servers, with those that are not listed
 * @param clusterLocks sorted by path. A status lists none. Empty while this server is not up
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
        List<PathReport> paths,
        long unknownPermitsMs,
        int clusterLockCount,
        List<LockReport> clusterLocks) {

    /** The page asks for the status every second, and all paths may take a megabyte. */
    public static final int MAX_STATUS_PATHS = 10;

    /** Most locks in one answer. All locks of a cluster may not fit into the memory as JSON. */
    public static final int MAX_PAGE_LOCKS = 1000;

    /** Most leaders that a sentence names. More are counted. */
    public static final int MAX_NAMED_LEADERS = 5;

    /** Report of an agent that runs no elections. */
    public static final ElectionReport NONE =
            new ElectionReport("", "", Map.of(), "", 0, 0, 0, 0, 0, 0, Map.of(), 0, List.of(), 0, 0, List.of());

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

    /**
     * One lock of the cluster.
     *
     * @param server where its leader is, or was last
     * @param id label that the program chose
     * @param token decimal
     * @param user name or number of the program's user; empty if unknown
     * @param pid of the process that has connected; 0 if unknown
     * @param held false if that server is away or has restarted
     * @param reservedMs time for which a lock that is not held is kept for its leader
     */
    public record LockReport(
            String path,
            String server,
            String id,
            String token,
            long ttlMs,
            String user,
            long pid,
            boolean held,
            long reservedMs) {}

    /** Returns whether this server enters no candidates because it reaches no quorum. */
    public boolean lacksQuorum() {
        return waitReason.equals("no_quorum");
    }

    /** Returns whether this server reaches no quorum, or is not up. Its list of locks then proves nothing. */
    public boolean isCutOff() {
        return lacksQuorum() || waitReason.equals("not_up");
    }

    /** Finds the lock of a path in {@link #clusterLocks}. */
    public Optional<LockReport> lock(String path) {
        int index = search(path);
        return index < 0 ? Optional.empty() : Optional.of(clusterLocks.get(index));
    }

    /** Returns the locks that one server holds, or that are reserved for a leader there. */
    public List<LockReport> locksOn(String server) {
        return clusterLocks.stream().filter(it -> it.server().equals(server)).toList();
    }

    /** Names the leaders of these locks, such as "the leaders of /a, /b". There must be a lock. */
    public static String leaders(List<LockReport> locks) {
        int omitted = locks.size() - MAX_NAMED_LEADERS;
        return (locks.size() == 1 ? "the leader of " : "the leaders of ")
                + locks.stream().limit(MAX_NAMED_LEADERS).map(LockReport::path).collect(Collectors.joining(", "))
                + (omitted > 0 ? " and " + omitted + " more" : "");
    }

    /** Returns this report with only the paths that a status lists, and without the locks of the cluster. */
    public ElectionReport abridged() {
        List<PathReport> listed = paths.stream()
                .sorted(Comparator.comparing(it -> !it.locked()))
                .limit(MAX_STATUS_PATHS)
                .sorted(Comparator.comparing(PathReport::path))
                .toList();
        return with(listed, List.of());
    }

    /** Returns this report with the next {@link #MAX_PAGE_LOCKS} locks after a path, which may be empty. */
    public ElectionReport page(String after) {
        int index = search(after);
        int first = index < 0 ? -index - 1 : index + 1;
        int end = Math.min(clusterLocks.size(), first + MAX_PAGE_LOCKS);
        return with(paths, List.copyOf(clusterLocks.subList(first, end)));
    }

    /** Returns this report with other lists. The counts stay. */
    public ElectionReport with(List<PathReport> listedPaths, List<LockReport> listedLocks) {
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
                listedPaths,
                unknownPermitsMs,
                clusterLockCount,
                listedLocks);
    }

    private int search(String path) {
        return Collections.binarySearch(Lists.transform(clusterLocks, LockReport::path), path);
    }
}
