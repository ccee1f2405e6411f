package flip.agent.helper.jobs;

import flip.agent.helper.io.DriverLock;
import flip.agent.helper.io.Log;
import flip.agent.kernel.ErrnoException;
import flip.agent.kernel.Kernel;
import flip.agent.os.ProcFs;
import flip.agent.process.Cgroup;
import flip.agent.process.HostProcesses;
import flip.membership.protocol.Moment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Kills what the jobs of a killed driver have left: processes outside the reach of their {@link KillPipe}.
 *
 * <p>Each job has a mark, flip-job-OWNER-DRIVER_PID-NUMBER. It is the name of its cgroup, and the value of FLIP_JOB.
 * OWNER is the same for all drivers with one lock file.
 */
public final class JobSweeper {
    static final String VARIABLE = "FLIP_JOB";

    private static final Pattern MARK = Pattern.compile("flip-job-.+-(\\d{1,9})-\\d+");
    private static final Duration RETRY_DELAY = Duration.ofMillis(5);

    /**
     * The mark is no secret, so any user could keep a sweep from ending by starting one marked process after the other.
     * A process of another user that first appears after so many rounds is still killed, but no longer waited for.
     */
    private static final int MAX_FOREIGN_ROUNDS = 20;

    private final String prefix;
    private final Optional<Cgroup> parent = Cgroup.delegated();

    /** A file that names the cgroup of the last driver. Its successor may run in another one. */
    private final Optional<Path> note;

    private JobSweeper(String owner, Optional<Path> note) {
        this.prefix = "flip-job-" + owner + "-";
        this.note = note;
    }

    /** Returns the sweeper for the drivers of an agent. Sweep only while holding the lock. */
    public static JobSweeper of(DriverLock lock) throws IOException {
        // The owner is the inode, not the path. A host sees the processes of its containers, which may use the same
        // path.
        Map<String, Object> file = Files.readAttributes(Path.of("/proc/self/fd/" + lock.fd()), "unix:dev,ino");
        return new JobSweeper(file.get("dev") + "-" + file.get("ino"), Optional.of(Path.of(lock.path() + ".cgroup")));
    }

    /** Returns the sweeper for a driver without a lock. No other driver may have that owner. */
    public static JobSweeper of(String owner) {
        return new JobSweeper(owner, Optional.empty());
    }

    /** Kills all processes of the owner, and removes its cgroups. Returns whether that was done by the deadline. */
    public boolean sweep(Kernel kernel, Moment deadline) throws ErrnoException {
        Set<ProcessHandle> seenEarly = new HashSet<>();
        Predicate<ProcessHandle> early = process -> {
            seenEarly.add(process);
            return true;
        };
        Predicate<ProcessHandle> late = process -> seenEarly.contains(process) || ProcFs.isOfOwnUser(process);
        for (long round = 0; killRemaining(round < MAX_FOREIGN_ROUNDS ? early : late); round++) {
            if (kernel.now().isAfter(deadline)) {
                return false;
            }
            kernel.sleep(RETRY_DELAY);
        }
        return true;
    }

    /** Returns the cgroup below which new jobs go, and notes it for the next sweep. */
    Optional<Cgroup> claimParent(Log log) {
        if (parent.isPresent()) {
            removeAbandoned(parent.get());
            note.ifPresent(file -> writeNote(file, parent.get(), log));
        }
        return parent;
    }

    String mark(long number) {
        return prefix + ProcessHandle.current().pid() + "-" + number;
    }

    /** Returns whether anything was left. The steps that may hang come last. */
    private boolean killRemaining(Predicate<ProcessHandle> counts) {
        boolean found = parent.isPresent() && killCgroups(parent.get());
        found |= HostProcesses.sweep(VARIABLE, prefix, counts);
        String noted = note.map(ProcFs::text).orElse("");
        found |= noted.matches("/[ -~]+") && killCgroups(new Cgroup(Path.of(noted)));
        return found;
    }

    private boolean killCgroups(Cgroup below) {
        boolean found = false;
        for (Cgroup each : below.children()) {
            if (each.name().startsWith(prefix) && each.isGenuine()) {
                each.kill();
                found |= each.isPopulated();
                each.remove();
            }
        }
        return found;
    }

    /** Nobody sweeps for a {@code flip elect} that was killed together with its driver. */
    private static void removeAbandoned(Cgroup below) {
        for (Cgroup each : below.children()) {
            Matcher mark = MARK.matcher(each.name());
            if (mark.matches()
                    && ProcessHandle.of(Long.parseLong(mark.group(1))).isEmpty()
                    && !each.isPopulated()) {
                each.remove();
            }
        }
    }

    private static void writeNote(Path file, Cgroup cgroup, Log log) {
        String text = cgroup.folder().toString();
        try {
            if (!ProcFs.text(file).equals(text)) {
                Files.deleteIfExists(file);
                Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
            }
        } catch (IOException e) {
            log.warn("cannot note the cgroup of the jobs for `flip release`: " + e.getMessage());
        }
    }
}
