package flip.agent.os;

import com.google.common.base.Throwables;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.apache.commons.exec.CommandLine;
import org.apache.commons.exec.DefaultExecutor;
import org.apache.commons.exec.ProcessDestroyer;
import org.apache.commons.exec.PumpStreamHandler;

/**
 * The one place where flip sets up child processes, and decides which environment they inherit. It distinguishes three
 * kinds: {@linkplain #userProgram the user's scripts and drivers}, {@linkplain #helper flip's own helpers}, and
 * {@linkplain #run short commands} whose output the caller waits for.
 */
public final class ProcessLauncher {
    private static final String DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /** Short commands take milliseconds, so one that takes longer hangs. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    static final int MAX_OUTPUT_BYTES = 256 * 1024;

    // Exit codes as a shell and timeout(1) have them.
    static final int TIMED_OUT = 124;
    static final int NOT_STARTED = 127;
    static final int INTERRUPTED = 130;

    private static final Set<String> NOTIFY_VARIABLES = Set.of("NOTIFY_SOCKET", "WATCHDOG_PID", "WATCHDOG_USEC");

    /** Prefix of the variables that {@code bin/flip} hides from the Java of a helper. */
    public static final String SAVED = "FLIP_SAVED_";

    private ProcessLauncher() {}

    /**
     * Result of a short command.
     *
     * @param code its exit code; 124 after the timeout, 127 if it could not start, 130 after an interrupt
     * @param output the first 256 KiB of its standard output and error, or why it did not run to its end
     */
    public record Result(int code, String output) {
        public boolean isOk() {
            return code == 0;
        }

        /** The first line that the program printed, or its exit code. */
        public String errorMessage() {
            return output.lines().filter(line -> !line.isBlank()).findFirst().orElse("exit code " + code);
        }
    }

    /**
     * Prepares a script or a driver. It inherits no {@code FLIP_} variable, and none of systemd's notifications,
     * because it would take those for its own. It gets the agent's options for Java even if a helper starts it.
     */
    public static ProcessBuilder userProgram(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command));
        System.getenv().forEach((name, value) -> {
            if (name.startsWith(SAVED)) {
                builder.environment().put(name.substring(SAVED.length()), value);
            }
        });
        builder.environment().keySet().removeIf(name -> name.startsWith("FLIP_"));
        builder.environment().keySet().removeAll(NOTIFY_VARIABLES);
        builder.environment().putIfAbsent("PATH", DEFAULT_PATH);
        return builder;
    }

    /** Prepares a process that is part of flip. It inherits all variables, and its standard error joins its output. */
    public static ProcessBuilder helper(List<String> command) {
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    /**
     * Runs a short command to its end, in the root folder. It is killed after 10 s, or when the calling thread is
     * interrupted.
     */
    public static Result run(List<String> command) {
        return run(command, TIMEOUT);
    }

    /** Runs a short command like {@link #run(List)}, with another timeout. */
    public static Result run(List<String> command, Duration timeout) {
        ProcessKiller killer = new ProcessKiller();
        try {
            // ExecuteWatchdog would send only TERM, and the caller would wait for a process
            // that ignores it, or for a child that holds the output.
            return Threads.callWithTimeout(timeout, () -> execute(command, killer));
        } catch (TimeoutException e) {
            return new Result(TIMED_OUT, command.get(0) + " did not end within " + timeout.toSeconds() + " s");
        } catch (ExecutionException | OutOfMemoryError e) { // Also when the host is out of threads.
            return new Result(
                    NOT_STARTED,
                    "cannot run "
                            + command.get(0)
                            + ": "
                            + Throwables.getRootCause(e).getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Result(INTERRUPTED, "interrupted");
        } finally {
            killer.kill();
        }
    }

    private static Result execute(List<String> command, ProcessKiller killer) throws IOException {
        CommandLine line = new CommandLine(command.get(0));
        command.stream().skip(1).forEach(argument -> line.addArgument(argument, false));
        Map<String, String> environment = new HashMap<>(System.getenv());
        // The path of an unprivileged user may lack these folders.
        environment.put("PATH", environment.getOrDefault("PATH", DEFAULT_PATH) + ":/usr/sbin:/sbin");
        BoundedOutput output = new BoundedOutput();
        DefaultExecutor executor = DefaultExecutor.builder()
                .setExecuteStreamHandler(new PumpStreamHandler(output))
                .setWorkingDirectory(Path.of("/"))
                .get();
        executor.setExitValues(null);
        executor.setProcessDestroyer(killer);
        return new Result(executor.execute(line, environment), output.text());
    }

    /** Kills one process, even if it starts only after the request. */
    private static final class ProcessKiller implements ProcessDestroyer {
        private final CompletableFuture<Process> started = new CompletableFuture<>();

        void kill() {
            Future<?> _ = started.thenAccept(process -> process.toHandle().destroyForcibly());
        }

        @Override
        public boolean add(Process process) {
            return started.complete(process);
        }

        @Override
        public boolean remove(Process process) {
            return true;
        }

        @Override
        public int size() {
            return started.isDone() ? 1 : 0;
        }
    }

    /** Keeps the beginning of an output, and drops the rest. */
    private static final class BoundedOutput extends OutputStream {
        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            kept.write(bytes, offset, Math.min(length, MAX_OUTPUT_BYTES - kept.size()));
        }

        String text() {
            return kept.toString(StandardCharsets.UTF_8);
        }
    }
}
