package flip.agent.helper.jobs;

import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import java.util.List;

/**
 * A pipe that has the kernel kill a process group when this process ends, even by KILL.
 *
 * <p>This process holds both ends. When one closes, the other raises its I/O signal, which is set to KILL: see
 * fcntl(2). The kernel remembers the group itself, so a later group with the same id is safe.
 */
final class KillPipe {
    // asm-generic/fcntl.h
    private static final int F_SETOWN = 8;
    private static final int F_SETSIG = 10;
    private static final int O_ASYNC = 0x2000;

    private final Kernel kernel;
    private List<Integer> ends;

    KillPipe(Kernel kernel) throws ErrnoException {
        this.kernel = kernel;
        Kernel.Pipe pipe = kernel.pipe();
        ends = List.of(pipe.readEnd(), pipe.writeEnd());
    }

    void attach(int group) throws ErrnoException {
        for (int fd : ends) {
            kernel.fcntl(fd, F_SETOWN, -group);
            kernel.fcntl(fd, F_SETSIG, Kernel.SIGKILL);
            kernel.fcntl(fd, Kernel.F_SETFL, O_ASYNC);
        }
    }

    /** Closes the pipe, which kills the group. Further calls do nothing. */
    void close() {
        for (int fd : ends) {
            kernel.close(fd);
        }
        ends = List.of();
    }
}
