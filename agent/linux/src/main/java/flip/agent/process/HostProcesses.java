package flip.agent.process;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.os.Account;
import flip.agent.os.ProcFs;
import flip.agent.os.ProcessLauncher;
import flip.agent.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Processes of this host, by their mark: the value of a variable in their environment. Thread-safe.
 *
 * <p>A search reads the environment of every process, and any user can make that slow, or endless. So there are two
 * searches. {@link #marked} serves a release that cannot wait, and limits what it reads of other users. {@link #sweep}
 * must miss nothing. When a lease ends, many runs are ended at once, so one search of the first kind serves all callers
 * that asked before it began.
 */
public final class HostProcesses {
    /** A longer value is no mark of flip's, and is not kept. */
    private static final int MAX_MARK_LENGTH = 100;

    /** Limits what a search reads of all other users together: a release waits for it (I3). */
    private static final int MAX_BYTES = 512 * 1024;

    /**
     * Longest wait for the processes of other users. One that hangs on a file system blocks each read of its
     * environment, and any user can arrange that.
     */
    private static final Duration FOREIGN_TIMEOUT = Duration.ofMillis(200);

    /** Longest wait for the search as a configured user, which needs a process. */
    private static final Duration ACCOUNT_TIMEOUT = Duration.ofSeconds(1);

    private static final Pattern GREP_MATCH = Pattern.compile("(?<![^\0])(/proc/\\d{1,9})/environ:([^\0]*\0)");

    /** Result of one search, and its number. */
    private record Snapshot(long number, Map<String, List<ProcessHandle>> marked) {}

    private final String variable;
    private final Consumer<String> warnings;
    private final Supplier<Map<String, List<ProcessHandle>>> search;
    private final Set<Account> accounts = ConcurrentHashMap.newKeySet();
    private volatile long searchCount;

    // Guarded by this.
    private Snapshot latest = new Snapshot(0, Map.of());

    /**
     * Reads the processes of this host from {@code /proc}.
     *
     * @param variable name of the variable that has the mark
     * @param warnings gets a sentence when a search may have missed processes
     */
    public HostProcesses(String variable, Consumer<String> warnings) {
        this(variable, warnings, new Search(ProcFs.ALL, owner(ProcFs.ALL.resolve("self")), variable, warnings));
    }

    /** Makes an instance with another search, which returns the processes by their marks. */
    public HostProcesses(
            String variable, Consumer<String> warnings, Supplier<Map<String, List<ProcessHandle>>> search) {
        this.variable = variable;
        this.warnings = warnings;
        this.search = search;
    }

    /**
     * Kills each process whose mark begins with a prefix, with its descendants. It dies as soon as it is found, because
     * the next read may wait for ever.
     *
     * @param counts is asked about each process before it is killed
     * @return whether any was left that counts, and that this process may kill
     */
    public static boolean sweep(String variable, String prefix, Predicate<ProcessHandle> counts) {
        boolean found = false;
        for (Path folder : ProcFs.numbered(ProcFs.ALL)) {
            // First the handle: a process can delay the reading until its id belongs to another.
            Optional<ProcessHandle> process = ProcFs.handle(folder);
            if (process.isPresent() && markOf(variable, process.get()).startsWith(prefix)) {
                boolean isCounted = counts.test(process.get());
                found |= new ProcessTree(process.get()).kill() && isCounted;
            }
        }
        return found;
    }

    /** Returns the mark of one process, or "". */
    public static String markOf(String variable, ProcessHandle process) {
        return markIn(variable, ProcFs.environment(ProcFs.folder(process)));
    }

    private static String markIn(String variable, String environment) {
        int at = ("\0" + environment).indexOf("\0" + variable + "=");
        int start = at + variable.length() + 1;
        int end = at < 0 ? -1 : environment.indexOf('\0', start);
        return end < 0 || end - start > MAX_MARK_LENGTH ? "" : environment.substring(start, end);
    }

    /** Adds the process of a folder. A handle costs a read, so only a process with a mark gets one. */
    private static void add(String mark, Path folder, Map<String, List<ProcessHandle>> marked) {
        if (!mark.isEmpty()) {
            ProcFs.handle(folder).ifPresent(marked.computeIfAbsent(mark, _ -> new CopyOnWriteArrayList<>())::add);
        }
    }

    /** Has each later search also cover the processes of this user. */
    public void include(Account account) {
        if (!account.isCurrent()) {
            accounts.add(account);
        }
    }

    /** Returns the processes whose environment has that mark. The search begins now or later. */
    public List<ProcessHandle> marked(String mark) {
        long before = searchCount;
        return snapshotAfter(before).marked().getOrDefault(mark, List.of());
    }

    /** Returns the processes with any of these marks, in one search. */
    public List<ProcessHandle> marked(List<String> marks) {
        Snapshot snapshot = snapshotAfter(searchCount);
        return marks.stream()
                .flatMap(it -> snapshot.marked().getOrDefault(it, List.of()).stream())
                .toList();
    }

    private synchronized Snapshot snapshotAfter(long before) {
        if (latest.number() <= before) {
            long number = searchCount + 1;
            searchCount = number;
            Map<String, List<ProcessHandle>> marked = new HashMap<>(search.get());
            accounts.forEach(account -> searchAs(account, marked));
            latest = new Snapshot(number, marked);
        }
        return latest;
    }

    /**
     * Has a user read the marks of its own processes. The agent itself would need CAP_SYS_PTRACE, which opens a way out
     * of the sandbox.
     */
    private void searchAs(Account account, Map<String, List<ProcessHandle>> marked) {
        List<String> files = ProcFs.numbered(ProcFs.ALL).stream()
                .filter(process -> owner(process).equals(Optional.of(account.uid())))
                .map(process -> process + "/environ")
                .toList();
        if (files.isEmpty()) {
            return;
        }
        List<String> grep = new ArrayList<>(List.of("grep", "-Hasz", "-m1", "^" + variable + "="));
        grep.addAll(files);
        // The exit code tells nothing: a process may have ended, or none may have a mark.
        String output =
                ProcessLauncher.run(account.command(grep), ACCOUNT_TIMEOUT).output();
        if (!output.isEmpty() && !output.contains("\0")) {
            warnings.accept("children of scripts of user " + account.name() + " may be missed: " + output);
        }
        Matcher match = GREP_MATCH.matcher(output);
        while (match.find()) {
            Path process = Path.of(match.group(1));
            // The user can tamper with grep, and must not have the agent kill for it.
            if (files.contains(process + "/environ")) {
                add(markIn(variable, match.group(2)), process, marked);
            }
        }
    }

    /** Search for marks. Only one thread at a time uses it. */
    static final class Search implements Supplier<Map<String, List<ProcessHandle>>> {
        private final Path all;
        private final Optional<Object> own;
        private final String variable;
        private final Consumer<String> warnings;

        /** Reads the processes of other users. It may wait for ever. */
        private Thread reader = Threads.create("flip-processes", () -> {});

        Search(Path all, Optional<Object> own, String variable, Consumer<String> warnings) {
            this.variable = variable;
            this.warnings = warnings;
            this.all = all;
            this.own = own;
        }

        @Override
        public Map<String, List<ProcessHandle>> get() {
            Map<String, List<ProcessHandle>> marked = new ConcurrentHashMap<>();
            List<Path> foreign = new ArrayList<>();
            // The newest first, as far as their numbers tell.
            for (Path each : Lists.reverse(ProcFs.numbered(all))) {
                if (owner(each).equals(own) && isStartedByItsOwner(each)) {
                    add(markIn(variable, ProcFs.environment(each)), each, marked);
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
            return ProcFs.text(process.resolve("status")).contains("\nUid:\t" + own.orElse("") + "\t");
        }

        private void readForeign(List<Path> foreign, Map<String, List<ProcessHandle>> marked) {
            Runnable reading = () -> {
                long bytes = 0;
                for (int at = 0; at < foreign.size() && bytes < MAX_BYTES; at++) {
                    String environment = ProcFs.text(foreign.get(at).resolve("environ"));
                    add(markIn(variable, environment), foreign.get(at), marked);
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
                warnings.accept("the processes of other users cannot be read within " + FOREIGN_TIMEOUT.toMillis()
                        + " ms: one may hang. Children of scripts that run as another user may be missed");
            }
        }
    }

    /** Number of the user of a process. Empty when it is gone. */
    private static Optional<Object> owner(Path process) {
        try {
            return Optional.of(Files.getAttribute(process, "unix:uid"));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
