package flip.agent.kernel;

import flip.membership.protocol.Moment;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** A short-lived child that inherits chosen descriptors, which {@link ProcessBuilder} cannot pass. Not thread-safe. */
public final class ChildProcess {
    private static final Duration POLL_PERIOD = Duration.ofMillis(1);
    private final Kernel kernel;
    private final int pid;
    private OptionalInt status = OptionalInt.empty();

    private ChildProcess(Kernel kernel, int pid) {
        this.kernel = kernel;
        this.pid = pid;
    }

    /** Looks for a program on the PATH, and then in the system's folders, which a user's PATH may lack. */
    public static Optional<Path> find(String name) {
        String folders = System.getenv().getOrDefault("PATH", "/usr/bin:/bin") + ":/usr/sbin:/sbin:/usr/local/sbin";
        for (String folder : folders.split(":", -1)) {
            File file = new File(folder, name); // A Path throws for a name outside the locale.
            if (folder.startsWith("/") && file.isFile() && file.canExecute()) {
                return Optional.of(file.toPath());
            }
        }
        return Optional.empty();
    }

    /** Starts a program as {@link Kernel#spawn} does, with the environment of this process. */
    public static ChildProcess start(Kernel kernel, List<String> command, List<Integer> descriptors)
            throws ErrnoException {
        return new ChildProcess(kernel, kernel.spawn(command, System.getenv(), descriptors));
    }

    /** Returns the wait status, 0 for success, or nothing if the child still runs at the deadline. */
    public OptionalInt await(Moment deadline) throws ErrnoException {
        while (!hasEnded() && kernel.now().isBefore(deadline)) {
            kernel.sleep(POLL_PERIOD);
        }
        return status;
    }

    /** Returns whether the child has ended. It stays a zombie until this is true. */
    public boolean hasEnded() throws ErrnoException {
        if (status.isEmpty()) {
            status = kernel.waitpid(pid);
        }
        return status.isPresent();
    }

    /** Kills the child's process group. Does nothing once the child is collected, as its id may be reused. */
    public void kill() throws ErrnoException {
        if (status.isEmpty()) {
            kernel.kill(-pid, Kernel.SIGKILL);
        }
    }
}
