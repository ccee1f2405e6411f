package flip.agent.script;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.os.Threads;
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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Processes of this host, by parent and by the mark of their run. A search for a mark reads the
 * environment of every process. When a lease ends, many runs are ended at once, so one search
 * serves all callers that asked before it began.
 */
public final class HostProcesses {
    /** Environment variable that has the mark. */
    static final String VARIABLE = "FLIP_RUN";

    private static final Path ALL = Path.of("/proc");
    private static final Pattern MARK = Pattern.compile(VARIABLE + "=([^\0]{0,100})\0");

    /**
     * More than the environment of any run. Each user can give a process one of gigabytes. So this
     * also limits what a search reads of all other users together: a release waits for it (I3).
     */
    private static final int MAX_BYTES = 512 * 1024;

    /**
     * Longest wait for the processes of other users. One that hangs on a file system blocks each
     * read of its environment, and any user can arrange that.
     */
    private static final Duration FOREIGN_TIMEOUT = Duration.ofMillis(200);

    /** Most reads of a process that starts another program, and the pause between two. */
    private static final int MAX_READS = 50;

    private static final Duration START_PAUSE = Duration.ofMillis(1);

    /** Places of {@code vsize} and {@code env_end} after the name in {@code stat}: proc(5). */
    private static final int MEMORY = 20;

    private static final int ENVIRONMENT_END = 48;

    /** Some kernels do not offer this file. */
    private static final boolean HAS_CHILDREN =
            Files.isReadable(ALL.resolve("thread-self").resolve("children"));

    private static final Logger log = LoggerFactory.getLogger(HostProcesses.class);

    /** Result of one search, and its number. */
    private record Snapshot(long number, Map<String, List<ProcessHandle>> marked) {}

    private final Supplier<Map<String, List<ProcessHandle>>> looking;
    private volatile long begun;

    // Guarded by this.
    private Snapshot latest = new Snapshot(0, Map.of());

    /** Reads the processes of this host from {@code /proc}. */
    HostProcesses() {
        this(new Search(ALL, owner(ALL.resolve("self"))));
    }

    HostProcesses(Supplier<Map<String, List<ProcessHandle>>> looking) {
        this.looking = looking;
    }

    /** Returns the processes whose environment has that mark. The search begins now or later. */
    List<ProcessHandle> marked(String mark) {
        long before = begun;
        return lookAfter(before).marked().getOrDefault(mark, List.of());
    }

    /** The same for several marks, in one search. */
    List<ProcessHandle> marked(List<String> marks) {
        Snapshot look = lookAfter(begun);
        return marks.stream()
                .flatMap(it -> look.marked().getOrDefault(it, List.of()).stream())
                .toList();
    }

    private synchronized Snapshot lookAfter(long before) {
        if (latest.number() <= before) {
            long number = begun + 1;
            begun = number;
            latest = new Snapshot(number, looking.get());
        }
        return latest;
    }

    /** Search for marks. Only one thread at a time uses it. */
    static final class Search implements Supplier<Map<String, List<ProcessHandle>>> {
        private final Path all;
        private final Optional<Object> own;

        /** Reads the processes of other users. It may wait for ever. */
        private Thread reader = Threads.create("flip-processes", () -> {});

        Search(Path all, Optional<Object> own) {
            this.all = all;
            this.own = own;
        }

        @Override
        public Map<String, List<ProcessHandle>> get() {
            Map<String, List<ProcessHandle>> marked = new ConcurrentHashMap<>();
            List<Path> foreign = new ArrayList<>();
            // The newest first, as far as their numbers tell.
            for (Path each : Lists.reverse(numbered(all))) {
                if (owner(each).equals(own) && isStartedByItsOwner(each)) {
                    note(each, ownEnvironment(each), marked);
                } else {
                    foreign.add(each);
                }
            }
            if (!foreign.isEmpty() && !reader.isAlive()) {
                readForeign(foreign, marked);
            }
            return Map.copyOf(marked);
        }

        /** A setuid program runs as root, but any user chooses its environment. */
        private boolean isStartedByItsOwner(Path process) {
            return text(process.resolve("status")).contains("\nUid:\t" + own.orElse("") + "\t");
        }

        private void readForeign(List<Path> foreign, Map<String, List<ProcessHandle>> marked) {
            Runnable reading =
                    () -> {
                        long bytes = 0;
                        for (int at = 0; at < foreign.size() && bytes < MAX_BYTES; at++) {
                            String environment = text(foreign.get(at).resolve("environ"));
                            note(foreign.get(at), environment, marked);
                            bytes += environment.length();
                        }
                    };
            reader = Threads.create("flip-processes", reading);
            try {
                reader.start();
            } catch (OutOfMemoryError noThread) {
                reading.run(); // A release goes on when the host has no thread to spare.
            }
            Uninterruptibles.joinUninterruptibly(reader, FOREIGN_TIMEOUT);
            if (reader.isAlive()) {
                log.warn(
                        "the processes of other users cannot be read within {} ms: one may hang."
                                + " Children of scripts that run as another user may be missed",
                        FOREIGN_TIMEOUT.toMillis());
            }
        }

        /**
         * Reads the environment of a process of this user. The kernel shows none while the process
         * starts another program, as the child of a script does at once.
         */
        private static String ownEnvironment(Path process) {
            int seenWithout = 0;
            for (int reads = 0; reads < MAX_READS && seenWithout < 3; reads++) {
                Optional<String> environment = readable(process.resolve("environ"));
                // The stat of a process that flip may not read always looks like a start.
                if (!environment.equals(Optional.of(""))) {
                    return environment.orElse("");
                }
                String stat = text(process.resolve("stat"));
                List<String> fields =
                        Splitter.on(' ')
                                .splitToList(stat.substring(stat.lastIndexOf(')') + 1).strip());
                if (fields.size() <= ENVIRONMENT_END || fields.get(MEMORY).equals("0")) {
                    break; // It has ended, or is a thread of the kernel.
                } else if (fields.get(ENVIRONMENT_END).equals("0")) {
                    LockSupport.parkNanos(START_PAUSE.toNanos());
                } else if (fields.get(ENVIRONMENT_END).equals(fields.get(ENVIRONMENT_END - 1))) {
                    seenWithout++; // It has none, or the kernel is just filling it in.
                }
            }
            return "";
        }

        /** Notes the mark of a process, if it has one. */
        private static void note(
                Path process, String environment, Map<String, List<ProcessHandle>> marked) {
            // A search by the pattern would take much longer.
            int at = ("\0" + environment).indexOf("\0" + VARIABLE + "=");
            Matcher mark = MARK.matcher(environment);
            if (at >= 0 && mark.region(at, environment.length()).lookingAt()) {
                handle(process)
                        .ifPresent(
                                marked.computeIfAbsent(
                                                mark.group(1), its -> new CopyOnWriteArrayList<>())
                                        ::add);
            }
        }
    }

    /**
     * Returns the descendants of a process. Unlike the JDK, this reads no other process: any user
     * can make that hang.
     */
    public static Set<ProcessHandle> descendants(ProcessHandle root) {
        Set<ProcessHandle> found = new LinkedHashSet<>();
        addDescendants(List.of(root), found);
        return found;
    }

    /** Adds the descendants of processes to a set, parents first. */
    static void addDescendants(Collection<ProcessHandle> roots, Set<ProcessHandle> found) {
        Deque<ProcessHandle> parents = new ArrayDeque<>(roots);
        while (!parents.isEmpty()) {
            children(parents.remove()).stream().filter(found::add).forEach(parents::add);
        }
    }

    /**
     * Returns the children of a process. Where the kernel has no list of children, all descendants.
     */
    static List<ProcessHandle> children(ProcessHandle parent) {
        if (!parent.isAlive()) {
            return List.of(); // Its number may be another's.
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

    /**
     * Returns the numbered folders in a folder. None where this is not a Linux, or the process is
     * gone.
     */
    private static List<Path> numbered(Path folder) {
        List<Path> all = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, "[0-9]*")) {
            found.forEach(all::add);
        } catch (IOException | DirectoryIteratorException e) {
            return all;
        }
        return all;
    }

    /** Number of the user of a process. Empty when it is gone. */
    private static Optional<Object> owner(Path process) {
        try {
            return Optional.of(Files.getAttribute(process, "unix:uid"));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<ProcessHandle> handle(Path process) {
        return ProcessHandle.of(Long.parseLong(String.valueOf(process.getFileName())));
    }

    /** Returns the text of a file. Empty when the process is gone, or belongs to another user. */
    private static String text(Path file) {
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
