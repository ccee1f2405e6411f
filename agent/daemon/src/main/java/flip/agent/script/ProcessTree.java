package flip.agent.script;

import flip.agent.os.ProcFs;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * A process and everything that it started: its descendants, and the processes that have the mark of the run in their
 * environment. The mark finds processes whose parents are gone, or that began a session of their own. A process that
 * was seen once stays known. A process that clears its environment and leaves its parents is left to the service
 * manager.
 */
final class ProcessTree {
    /** Limit for a tree that grows while it is being killed. */
    private static final int MAX_SCANS = 5;

    private static final long POLL_NANOS = 5_000_000;

    private final Set<ProcessHandle> known;
    private final HostProcesses processes;
    private final String mark;

    /**
     * Tree of a process that runs.
     *
     * @param root that process; empty when it is not known
     * @param mark value of {@link HostProcesses#VARIABLE} that no other run has
     */
    ProcessTree(Set<ProcessHandle> root, HostProcesses processes, String mark) {
        known = new LinkedHashSet<>(root);
        this.processes = processes;
        this.mark = mark;
    }

    /**
     * Asks all descendants to end (TERM). Later searches ask those that they find. The search comes first, because a
     * process that cleared its environment cannot be found once its parents are gone.
     */
    synchronized void terminate() {
        scan();
        known.forEach(ProcessHandle::destroy);
    }

    /** Ends all processes (KILL). Strays come last, because the search for them takes time. */
    synchronized void kill() {
        for (int looks = 0; looks < MAX_SCANS; looks++) {
            boolean more = scan();
            known.forEach(ProcessHandle::destroyForcibly);
            Set<ProcessHandle> strays = strays();
            strays.forEach(ProcessHandle::destroyForcibly);
            if (!more && strays.isEmpty()) {
                return;
            }
        }
    }

    /**
     * Waits until all processes are gone, or until the limit. Only the end of a direct child is reported, so this
     * searches again and again. Only runs that were cut short come here.
     */
    boolean isGoneWithin(Duration limit) {
        long until = System.nanoTime() + limit.toNanos();
        while (!isGone()) {
            if (System.nanoTime() - until >= 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }

    /** Searches for strays only when nothing else is left, because that reads every process of the host. */
    private synchronized boolean isGone() {
        if (known.stream().anyMatch(ProcFs::canStillAct)) {
            return false;
        }
        Set<ProcessHandle> strays = strays();
        strays.forEach(ProcessHandle::destroy);
        return strays.isEmpty();
    }

    /** Finds processes that have the mark and were not known. */
    private Set<ProcessHandle> strays() {
        Set<ProcessHandle> strays = new LinkedHashSet<>(processes.marked(mark));
        strays.removeIf(each -> !known.add(each));
        return strays;
    }

    /** Adds processes that were started since the last search. Returns whether there were any. */
    private boolean scan() {
        int before = known.size();
        ProcFs.addDescendants(known, known);
        return known.size() > before;
    }
}
