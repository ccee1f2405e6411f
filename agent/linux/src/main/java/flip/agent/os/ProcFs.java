package flip.agent.os;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Reads processes from {@code /proc}. A process may end at any moment, so that is no error. */
public final class ProcFs {
    public static final Path ALL = Path.of("/proc");

    /** More than the environment of any run. Each user can give a process one of gigabytes. */
    private static final int MAX_BYTES = 512 * 1024;

    /** Most reads of a process that starts another program, and the pause between two. */
    private static final int MAX_READS = 50;

    private static final Duration RETRY_DELAY = Duration.ofMillis(1);

    /** Places of {@code vsize} and {@code env_end} after the name in {@code stat}: proc(5). */
    private static final int VSIZE_FIELD = 20;

    private static final int ENV_END_FIELD = 48;

    /** Some kernels do not offer this file. */
    private static final boolean HAS_CHILDREN =
            Files.isReadable(ALL.resolve("thread-self").resolve("children"));

    private static final Pattern ENDED = Pattern.compile(" [ZXx] ");

    /**
     * The scheduling of a process.
     *
     * @param foregroundGroup the process group that may read its terminal; -1 without a terminal
     */
    public record Status(boolean stopped, int group, int foregroundGroup, int nice) {}

    private ProcFs() {}

    /** Returns the folder of a process. */
    public static Path folder(ProcessHandle process) {
        return ALL.resolve(Long.toString(process.pid()));
    }

    /** Returns the status of a process, unless it is gone. */
    public static Optional<Status> status(ProcessHandle process) {
        List<String> fields = stat(folder(process));
        return fields.size() <= VSIZE_FIELD
                ? Optional.empty()
                : Optional.of(new Status(
                        fields.get(0).equals("T"),
                        Integer.parseInt(fields.get(2)),
                        Integer.parseInt(fields.get(5)),
                        Integer.parseInt(fields.get(16))));
    }

    /**
     * Returns whether one of these threads of a process runs, or waits only for a processor. That tells a process with
     * much to do from one that is stopped or blocked.
     *
     * @param threads selects by name, which Linux cuts to 15 characters
     */
    public static boolean isAtWork(long pid, Predicate<String> threads) {
        for (Path thread : numbered(ALL.resolve(pid + "/task"))) {
            String stat = text(thread.resolve("stat"));
            int end = stat.lastIndexOf(')');
            if (end > 0 && stat.startsWith(") R", end) && threads.test(stat.substring(stat.indexOf('(') + 1, end))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether this process's user has started a process. A setuid program belongs to whoever called it. */
    public static boolean isOfOwnUser(ProcessHandle process) {
        return text(folder(process).resolve("status")).contains("\nUid:\t" + ownStatus("Uid") + "\t");
    }

    /** Returns the first value of a line in {@code /proc/self/status}, or "". */
    static String ownStatus(String name) {
        return text(ALL.resolve("self/status"))
                .lines()
                .filter(line -> line.startsWith(name + ":\t"))
                .map(line -> line.split("\t", -1)[1])
                .findFirst()
                .orElse("");
    }

    /**
     * Returns {@code PID:START} as a process knows them: its pid in its own namespace, and its start in clock ticks
     * (proc_pid_stat(5), field 22). Empty if it cannot be seen. The user of that process can make this hang.
     */
    public static Optional<String> identity(long pid) {
        Path process = ALL.resolve(Long.toString(pid));
        List<String> fields = stat(process);
        return text(process.resolve("status"))
                .lines()
                .filter(line -> line.startsWith("NSpid:\t") && fields.size() > 19)
                .map(line -> line.substring(line.lastIndexOf('\t') + 1) + ":" + fields.get(19))
                .findFirst();
    }

    private static List<String> stat(Path process) {
        String stat = text(process.resolve("stat"));
        return List.of(stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1));
    }

    /**
     * Returns the descendants of a process. Unlike the JDK, this reads no other process: any user can make that hang.
     */
    public static Set<ProcessHandle> descendants(ProcessHandle root) {
        Set<ProcessHandle> found = new LinkedHashSet<>();
        addDescendants(List.of(root), found);
        return found;
    }

    /** Adds the descendants of processes to a set, parents first. */
    public static void addDescendants(Collection<ProcessHandle> roots, Set<ProcessHandle> found) {
        Deque<ProcessHandle> parents = new ArrayDeque<>(roots);
        while (!parents.isEmpty()) {
            children(parents.remove()).stream().filter(found::add).forEach(parents::add);
        }
    }

    /** Returns the children of a process. Where the kernel has no list of children, all descendants. */
    @SuppressWarnings("MixedMutabilityReturnType")
    public static List<ProcessHandle> children(ProcessHandle parent) {
        if (!parent.isAlive()) {
            return List.of(); // Another process may have its id by now.
        }
        if (!HAS_CHILDREN) {
            return parent.descendants().toList();
        }
        List<ProcessHandle> children = new ArrayList<>();
        for (Path thread : numbered(ALL.resolve(parent.pid() + "/task"))) {
            for (String child : text(thread.resolve("children")).split(" ", -1)) {
                if (!child.isEmpty()) {
                    ProcessHandle.of(Long.parseLong(child)).ifPresent(children::add);
                }
            }
        }
        return children;
    }

    /** Returns the numbered folders in a folder. None where this is not a Linux, or the process is gone. */
    public static List<Path> numbered(Path folder) {
        List<Path> all = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, "[0-9]*")) {
            found.forEach(all::add);
        } catch (IOException | DirectoryIteratorException e) {
            return all;
        }
        return all;
    }

    /**
     * Returns whether a process can still do anything. The kernel lists an ended process until its parent has asked for
     * the exit code. For an orphan, that is the first process of the host or container, and some of those never ask.
     */
    public static boolean canStillAct(ProcessHandle process) {
        if (!process.isAlive()) {
            return false;
        }
        try {
            String stat = Files.readString(
                    Path.of("/proc", Long.toString(process.pid()), "stat"), StandardCharsets.ISO_8859_1);
            return !ENDED.matcher(stat.substring(stat.lastIndexOf(')') + 1)).lookingAt();
        } catch (IOException e) {
            // The process has gone, or this system has no such files. Then the JDK's answer counts.
            return process.isAlive();
        }
    }

    /**
     * Reads the environment of a process. The kernel shows none while the process starts another program, as the child
     * of a script does at once.
     */
    public static String environment(Path process) {
        int seenWithout = 0;
        for (int reads = 0; reads < MAX_READS && seenWithout < 3; reads++) {
            Optional<String> environment = readable(process.resolve("environ"));
            // The stat of a process that flip may not read always looks like a start.
            if (!environment.equals(Optional.of(""))) {
                return environment.orElse("");
            }
            List<String> fields = stat(process);
            if (fields.size() <= ENV_END_FIELD || fields.get(VSIZE_FIELD).equals("0")) {
                break; // It has ended, or is a thread of the kernel.
            } else if (fields.get(ENV_END_FIELD).equals("0")) {
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            } else if (fields.get(ENV_END_FIELD).equals(fields.get(ENV_END_FIELD - 1))) {
                seenWithout++; // It has none, or the kernel is just filling it in.
            }
        }
        return "";
    }

    /** Returns the process of a folder, unless it is gone. */
    public static Optional<ProcessHandle> handle(Path process) {
        return ProcessHandle.of(Long.parseLong(String.valueOf(process.getFileName())));
    }

    /** Returns the text of a file. Empty when the process is gone, or belongs to another user. */
    public static String text(Path file) {
        return readable(file).orElse("");
    }

    private static Optional<String> readable(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
