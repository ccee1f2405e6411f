package flip.agent.helper.jobs;

import flip.agent.kernel.Kernel;
import flip.agent.os.ProcFs;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The processes of one job. These are its first process, the members of its cgroup, the orphans with its process group
 * or its mark, and the descendants of them all. A process that was seen once stays known.
 *
 * <p>A cgroup alone would not do: {@code su} may move a process to the cgroup of a new login session.
 */
final class JobProcesses {
    private final Kernel kernel;
    private final ProcessHandle first;
    private final String mark;
    private final Leash leash;
    private final Optional<Cgroup> cgroup;
    private final Set<ProcessHandle> known = new LinkedHashSet<>();
    private final Set<ProcessHandle> terminated = new HashSet<>();
    private OptionalInt status = OptionalInt.empty();

    JobProcesses(Kernel kernel, ProcessHandle first, String mark, Leash leash, Optional<Cgroup> cgroup) {
        this.kernel = kernel;
        this.first = first;
        this.mark = mark;
        this.leash = leash;
        this.cgroup = cgroup;
        known.add(first);
    }

    ProcessHandle first() {
        return first;
    }

    String mark() {
        return mark;
    }

    /** Returns the wait status of the first process, once {@link #reap} has seen its end. */
    OptionalInt status() {
        return status;
    }

    /** Collects the first process if it has ended. Returns true that one time. */
    boolean reap() {
        if (status.isPresent()) {
            return false;
        }
        status = Orphan.reap(kernel, first);
        return status.isPresent();
    }

    /**
     * Searches for processes.
     *
     * @param onlyJob whether no other job has processes. Then all orphans count, even those without any sign
     */
    void refresh(List<Orphan> orphans, boolean onlyJob) {
        known.removeIf(process -> !process.isAlive());
        for (Orphan orphan : orphans) {
            if (onlyJob || orphan.group() == first.pid() || orphan.mark().equals(mark)) {
                known.add(orphan.process());
            }
        }
        if (cgroup.isPresent()) {
            known.addAll(cgroup.get().processes());
        }
        ProcFs.addDescendants(known, known);
    }

    /** Sends TERM to each known process that has not got it yet. */
    void terminate() {
        for (ProcessHandle process : known) {
            if (terminated.add(process)) {
                process.destroy();
            }
        }
    }

    /** Kills the process group. This never waits. */
    void killGroup() {
        leash.close();
    }

    /** Kills the cgroup, and each known process. */
    void killOthers() {
        if (cgroup.isPresent()) {
            cgroup.get().kill();
        }
        for (ProcessHandle process : known) {
            process.destroyForcibly();
        }
    }

    /** Frees the leash and the cgroup if the last search found nothing. Returns whether it did. */
    boolean closeIfEmpty() {
        if (status.isEmpty()
                || !known.isEmpty()
                || (cgroup.isPresent() && cgroup.get().isPopulated())) {
            return false;
        }
        leash.close();
        if (cgroup.isPresent()) {
            cgroup.get().remove();
        }
        return true;
    }
}
