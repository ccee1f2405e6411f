package flip.agent.driver;

import com.google.common.base.Splitter;
import java.time.Duration;

/**
 * State of one driver at one moment.
 *
 * @param phase stage in the life of its process
 * @param age time since its process said hello, or since the last process ended; zero before that
 * @param pid id of its process; 0 without one
 * @param capabilities the words of its hello, with its latest word on kernel leases
 * @param hasLastWill whether the driver has confirmed a last will
 * @param problem why it is not ready; empty when it is
 * @param startingNormally whether a process is starting, and nothing has gone wrong with that
 */
public record DriverStatus(
        Supervisor.Phase phase,
        Duration age,
        long pid,
        String capabilities,
        boolean hasLastWill,
        String problem,
        boolean startingNormally) {
    /** Returns whether the driver takes requests. */
    public boolean isReady() {
        return phase == Supervisor.Phase.READY;
    }

    /** Returns whether the driver has said that this host has no kernel leases. */
    public boolean lacksKernelLeases() {
        return Splitter.on(' ').splitToList(capabilities).contains("kernel_lease=none");
    }
}
