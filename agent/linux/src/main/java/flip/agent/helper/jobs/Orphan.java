package flip.agent.helper.jobs;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.agent.os.ProcFs;
import flip.agent.process.HostProcesses;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A process of some job whose parent has ended. The driver is a subreaper, so it has adopted the process.
 *
 * @param group its process group, or 0
 * @param mark its FLIP_JOB, or ""
 */
record Orphan(ProcessHandle process, int group, String mark) {
    /** Limit for a job that keeps making orphans. */
    private static final int MAX_SCANS = 5;

    /** Collects the orphans that have ended, and returns the others. The first processes of jobs are left alone. */
    static List<Orphan> scan(Kernel kernel, Set<ProcessHandle> firstProcesses) {
        Set<ProcessHandle> seen = new HashSet<>(firstProcesses);
        List<Orphan> orphans = new ArrayList<>();
        boolean changed = true;
        // An orphan may start a child and end during a scan, as a daemon does.
        for (int scans = 0; changed && scans < MAX_SCANS; scans++) {
            changed = false;
            for (ProcessHandle child : ProcFs.children(ProcessHandle.current())) {
                if (seen.add(child)) {
                    changed = true;
                    if (reap(kernel, child).isEmpty()) {
                        Optional<ProcFs.Status> status = ProcFs.status(child);
                        orphans.add(new Orphan(
                                child,
                                status.isPresent() ? status.get().group() : 0,
                                HostProcesses.markOf(JobSweeper.VARIABLE, child)));
                    }
                }
            }
        }
        return orphans;
    }

    /** Collects a child, and returns its wait status. Returns nothing while it runs. */
    static OptionalInt reap(Kernel kernel, ProcessHandle child) {
        try {
            return kernel.waitpid((int) child.pid());
        } catch (ErrnoException noChild) {
            // It was killed during its launch, and a scan took it for an orphan.
            return OptionalInt.of(Kernel.SIGKILL);
        }
    }
}
