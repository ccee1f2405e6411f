package flip.agent.driver;

import flip.agent.os.ProcessLauncher;
import flip.agent.os.Threads;
import flip.agent.process.HelperLauncher;
import flip.agent.process.LineSplitter;
import flip.agent.process.ProcessTree;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One process of a {@link ResidentProgram}. Lines are limited in both directions. A thread of its own writes to the
 * process, so a hung process blocks no caller.
 */
public final class DriverProcess {
    /** Longest line of the protocol, as docs/reference/driver.md says. The rest is cut off. */
    static final int MAX_LINE_BYTES = 1 << 20;

    /** Longest line on standard error. */
    private static final int MAX_ERROR_LINE_BYTES = 1024;

    private static final int BUFFER_BYTES = 8192;

    /** Most lines that the process has not read: a few for each datum that one server can sensibly hold. */
    private static final int MAX_UNREAD = 50_000;

    /** Time for the last output of an ended process. */
    private static final long DRAIN_TIMEOUT_MILLIS = 1000;

    /** Time for its last lines on standard error. A child may keep that open, and a release may wait. */
    private static final long ERROR_DRAIN_TIMEOUT_MILLIS = 100;

    /** Exit codes from here on stand for signals. */
    static final int SIGNALLED = 128;

    /** Time to end by itself after its input was closed or its output ended. Then it is killed. */
    static final Duration GRACE = Duration.ofSeconds(2);

    private static final List<String> SESSION_STARTERS = List.of("/usr/bin/setsid", "/bin/setsid");
    private static final String END = "";
    private static final Logger log = LoggerFactory.getLogger("flip.drivers");

    private final Process process;
    private final Optional<Path> lock;
    private final HelperHandshake helper;
    private final BlockingQueue<String> unwritten = new LinkedBlockingQueue<>(MAX_UNREAD);

    /** Wakes the thread that writes. */
    private final Semaphore flushes = new Semaphore(0);

    /** Takes the events of a process, on threads of its own. */
    interface Listener {
        void onLine(DriverProcess from, String line);

        /** Called for a line on standard error. */
        void onErrorLine(String line);

        /** Called at the end of standard output, which may come well before that of the process. */
        default void onOutputClosed(DriverProcess which) {}

        void ended(DriverProcess which, int exitCode);
    }

    DriverProcess(Process process, Optional<Path> lock) {
        this.process = process;
        this.lock = lock;
        helper = new HelperHandshake(process);
    }

    /**
     * Starts a program in a folder, in a session of its own where the host has {@code setsid}.
     *
     * @param lock file that the process should lock, which becomes its last argument
     */
    static DriverProcess start(List<String> program, Optional<Path> lock, Path folder) throws IOException {
        List<String> command = new ArrayList<>(program);
        lock.ifPresent(each -> command.add(each.toString()));
        ProcessBuilder builder =
                inOwnSession(command, HelperLauncher.environment()).directory(folder.toFile());
        return new DriverProcess(builder.start(), lock);
    }

    /** Starts a command that locks nothing, in the folder of this process. The variables add to those of a script. */
    public static DriverProcess start(List<String> command, Map<String, String> variables) throws IOException {
        return new DriverProcess(inOwnSession(command, variables).start(), Optional.empty());
    }

    private static ProcessBuilder inOwnSession(List<String> program, Map<String, String> variables) {
        List<String> command = new ArrayList<>();
        SESSION_STARTERS.stream()
                .filter(path -> Files.isExecutable(Path.of(path)))
                .findFirst()
                .ifPresent(command::add);
        command.addAll(program);
        ProcessBuilder builder = ProcessLauncher.userProgram(command);
        builder.environment().putAll(variables);
        builder.environment()
                .put("FLIP_AGENT_PID", Long.toString(ProcessHandle.current().pid()));
        return builder;
    }

    /** Reports all events to the listener from now on. */
    void begin(String name, Listener listener) {
        Thread reader = thread(name + "-answers", () -> readAnswers(listener));
        Thread errors = thread(name + "-errors", () -> readErrors(listener));
        errors.start();
        thread(name + "-requests", this::write).start();
        reader.start();
        thread(name + "-end", () -> awaitEnd(reader, errors, listener)).start();
    }

    private static Thread thread(String name, Runnable task) {
        return Threads.create("flip-driver-" + name, task);
    }

    public long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Returns how the agent can release what this process leaves, once it has said hello. */
    Optional<Cleanup> cleanup() {
        return lock.filter(it -> helper.isOwnDriver()).map(AddressCleanup::new);
    }

    Optional<DriverProcess> startEmbeddedWatch() {
        return helper.startWatch().map(watch -> new DriverProcess(watch, Optional.empty()));
    }

    /** Returns the file that the process locks. */
    Optional<Path> lock() {
        return lock;
    }

    /** Takes a line for {@link #flush}. Returns false if the process has not read for long. */
    boolean send(String line) {
        return unwritten.offer(line + "\n");
    }

    /** Has the lines written together, so that the process wakes once. */
    void flush() {
        if (!unwritten.isEmpty()) {
            flushes.release();
        }
    }

    /** Closes the input. The process should release everything, and end. */
    void closeInput() {
        if (!unwritten.offer(END)) {
            kill();
        }
        flush();
    }

    /**
     * Kills the process with its children, because those have its lock. Once a process has ended, its number may belong
     * to another one.
     */
    public void kill() {
        if (process instanceof EmbeddedWatch) {
            process.destroy();
        } else if (process.isAlive()) {
            new ProcessTree(process.toHandle()).kill();
            process.destroyForcibly(); // This closes its pipes.
        }
    }

    public boolean awaitEnd(long millis) throws InterruptedException {
        return process.waitFor(millis, TimeUnit.MILLISECONDS);
    }

    /** Writes all waiting lines at once. A driver that reads them together is faster. */
    private void write() {
        List<String> lines = new ArrayList<>();
        try (OutputStream out = process.getOutputStream()) {
            while (true) {
                flushes.acquire();
                flushes.drainPermits();
                unwritten.drainTo(lines);
                int end = lines.indexOf(END);
                String text = String.join("", end < 0 ? lines : lines.subList(0, end));
                out.write(text.getBytes(StandardCharsets.UTF_8));
                out.flush();
                if (end >= 0) {
                    return;
                }
                lines.clear();
            }
        } catch (IOException e) {
            log.debug("process {} reads no more: {}", pid(), e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readAnswers(Listener listener) {
        read(process.getInputStream(), MAX_LINE_BYTES, line -> {
            if (!helper.accept(line)) {
                listener.onLine(this, line);
            }
        });
        listener.onOutputClosed(this);
        closeInput(); // A process without output cannot answer, so it is told to end.
        try {
            if (!awaitEnd(GRACE.toMillis())) {
                kill();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readErrors(Listener listener) {
        read(process.getErrorStream(), MAX_ERROR_LINE_BYTES, listener::onErrorLine);
    }

    private static void read(InputStream stream, int maxLineBytes, Consumer<String> sink) {
        LineSplitter line = new LineSplitter(maxLineBytes);
        byte[] buffer = new byte[BUFFER_BYTES];
        try (stream) {
            for (int count = stream.read(buffer); count >= 0; count = stream.read(buffer)) {
                for (int at = 0; at < count; ) {
                    at = line.take(buffer, at, count);
                    if (line.isComplete()) {
                        sink.accept(line.text());
                    }
                }
            }
        } catch (IOException e) {
            log.debug("a driver's output ended: {}", e.getMessage());
        }
    }

    /** Children of the process may keep its output open. Its last lines arrive within a moment. */
    private void awaitEnd(Thread reader, Thread errors, Listener listener) {
        try {
            int exitCode = process.waitFor();
            reader.join(DRAIN_TIMEOUT_MILLIS);
            if (exitCode < SIGNALLED) {
                errors.join(ERROR_DRAIN_TIMEOUT_MILLIS);
            }
            unwritten.offer(END);
            flush();
            listener.ended(this, exitCode);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
