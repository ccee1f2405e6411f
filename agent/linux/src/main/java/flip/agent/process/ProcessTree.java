package flip.agent.process;

import flip.agent.os.ProcFs;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Some processes and everything that they started. Scripts, drivers and jobs all end through this class. Thread-safe.
 *
 * <p>The kernel only lists descendants. A <em>stray</em> is a process whose parents are gone. The owner of the tree
 * must know it by another sign, such as a mark in its environment, or a cgroup. A process that was seen once stays
 * known.
 */
public final class ProcessTree {
    /** Limit for a tree that grows while it is being killed. */
    private static final int MAX_SCANS = 5;

    private static final long POLL_NANOS = 5_000_000;

    private final Set<ProcessHandle> known;
    private final Set<ProcessHandle> terminated = new HashSet<>();
    private final Supplier<List<ProcessHandle>> straySearch;

    /** Makes the tree of a process, without a search for strays. */
    public ProcessTree(ProcessHandle root) {
        this(Set.of(root), List::of);
    }

    /**
     * Makes the tree of some processes.
     *
     * @param roots may be empty, if only strays can be found
     * @param straySearch may be slow, so it is asked last
     */
    public ProcessTree(Set<ProcessHandle> roots, Supplier<List<ProcessHandle>> straySearch) {
        this.known = new LinkedHashSet<>(roots);
        this.straySearch = straySearch;
    }

    /** Forgets the processes that are gone. Then adds these strays, and the descendants of all. */
    public synchronized void refresh(Collection<ProcessHandle> strays) {
        known.removeIf(process -> !process.isAlive());
        terminated.retainAll(known);
        known.addAll(strays);
        scan();
    }

    /** Returns whether the last {@link #refresh} found nothing, not even a zombie. */
    public synchronized boolean isEmpty() {
        return known.isEmpty();
    }

    /**
     * Sends TERM to each process that has not got it yet. The search comes first, because a process without any sign
     * cannot be found once its parents are gone.
     */
    public synchronized void terminate() {
        scan();
        for (ProcessHandle process : known) {
            if (terminated.add(process)) {
                process.destroy();
            }
        }
    }

    /**
     * Sends KILL to all processes, and searches again while the tree grows. Does not wait for their end. A child that
     * begins between the search and the KILL of its parent becomes a stray.
     *
     * @return whether any signal was delivered
     */
    public synchronized boolean kill() {
        boolean delivered = false;
        boolean grew = true;
        for (int scans = 0; grew && scans < MAX_SCANS; scans++) {
            grew = scan();
            delivered |= kill(known);
            Set<ProcessHandle> strays = newStrays();
            delivered |= kill(strays);
            grew |= !strays.isEmpty();
        }
        return delivered;
    }

    private static boolean kill(Set<ProcessHandle> processes) {
        boolean delivered = false;
        for (ProcessHandle process : processes) {
            delivered |= process.destroyForcibly();
        }
        return delivered;
    }

    /**
     * Waits until all processes are gone, or until the limit. New strays get TERM. The kernel reports only the end of a
     * direct child, so this searches again and again.
     */
    public boolean isGoneWithin(Duration limit) {
        long until = System.nanoTime() + limit.toNanos();
        while (!isGone()) {
            if (System.nanoTime() - until >= 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }

    private synchronized boolean isGone() {
        if (known.stream().anyMatch(ProcFs::canStillAct)) {
            return false;
        }
        Set<ProcessHandle> strays = newStrays();
        strays.forEach(ProcessHandle::destroy);
        return strays.isEmpty();
    }

    private Set<ProcessHandle> newStrays() {
        Set<ProcessHandle> strays = new LinkedHashSet<>(straySearch.get());
        strays.removeAll(known);
        known.addAll(strays);
        return strays;
    }

    /** Adds processes that were started since the last search. Returns whether there were any. */
    private boolean scan() {
        int before = known.size();
        ProcFs.addDescendants(known, known);
        return known.size() > before;
    }
}
