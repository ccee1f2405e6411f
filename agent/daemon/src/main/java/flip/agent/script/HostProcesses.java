package flip.agent.script;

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
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Processes of this host, by the mark of their run. A search for a mark reads the environment of every process. When a
 * lease ends, many runs are ended at once, so one search serves all callers that asked before it began.
 */
final class HostProcesses {
    /** Environment variable that has the mark. */
    static final String VARIABLE = "FLIP_RUN";

    private static final Pattern MARK = Pattern.compile(VARIABLE + "=([^\0]{0,100})\0");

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

    private static final Logger log = LoggerFactory.getLogger(HostProcesses.class);

    /** Result of one search, and its number. */
    private record Snapshot(long number, Map<String, List<ProcessHandle>> marked) {}

    private final Supplier<Map<String, List<ProcessHandle>>> looking;
    private final Set<Account> accounts = ConcurrentHashMap.newKeySet();
    private volatile long begun;

    // Guarded by this.
    private Snapshot latest = new Snapshot(0, Map.of());

    /** Reads the processes of this host from {@code /proc}. */
    HostProcesses() {
        this(new Search(ProcFs.ALL, owner(ProcFs.ALL.resolve("self"))));
    }

    HostProcesses(Supplier<Map<String, List<ProcessHandle>>> looking) {
        this.looking = looking;
    }

    /** Has each later search also cover the processes of this user. */
    void include(Account account) {
        if (!account.isCurrent()) {
            accounts.add(account);
        }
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
            Map<String, List<ProcessHandle>> marked = new HashMap<>(looking.get());
            accounts.forEach(account -> searchAs(account, marked));
            latest = new Snapshot(number, marked);
        }
        return latest;
    }

    /**
     * Has a user read the marks of its own processes. The agent itself would need CAP_SYS_PTRACE, which opens a way out
     * of the sandbox.
     */
    private static void searchAs(Account account, Map<String, List<ProcessHandle>> marked) {
        List<String> files = ProcFs.numbered(ProcFs.ALL).stream()
                .filter(process -> owner(process).equals(Optional.of(account.uid())))
                .map(process -> process + "/environ")
                .toList();
        if (files.isEmpty()) {
            return;
        }
        List<String> grep = new ArrayList<>(List.of("grep", "-Hasz", "-m1", "^" + VARIABLE + "="));
        grep.addAll(files);
        // The exit code tells nothing: a process may have ended, or none may have a mark.
        String output =
                ProcessLauncher.run(account.command(grep), ACCOUNT_TIMEOUT).output();
        if (!output.isEmpty() && !output.contains("\0")) {
            log.warn("children of scripts of user {} may be missed: {}", account.name(), output);
        }
        Matcher match = GREP_MATCH.matcher(output);
        while (match.find()) {
            Path process = Path.of(match.group(1));
            // The user can tamper with grep, and must not have the agent kill for it.
            if (files.contains(process + "/environ")) {
                Search.note(process, match.group(2), marked);
            }
        }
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
            for (Path each : Lists.reverse(ProcFs.numbered(all))) {
                if (owner(each).equals(own) && isStartedByItsOwner(each)) {
                    note(each, ProcFs.environment(each), marked);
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

        /** Notes the mark of a process, if it has one. */
        private static void note(Path process, String environment, Map<String, List<ProcessHandle>> marked) {
            // A search by the pattern would take much longer.
            int at = ("\0" + environment).indexOf("\0" + VARIABLE + "=");
            Matcher mark = MARK.matcher(environment);
            if (at >= 0 && mark.region(at, environment.length()).lookingAt()) {
                ProcFs.handle(process)
                        .ifPresent(marked.computeIfAbsent(mark.group(1), its -> new CopyOnWriteArrayList<>())::add);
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
