package flip.agent.cli.elect;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import flip.agent.api.ApiJson;
import flip.agent.driver.DriverMessage;
import flip.agent.os.ProcessLauncher;
import flip.agent.os.TemporaryFolder;
import flip.agent.os.Threads;
import flip.agent.script.ScriptResolver;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A driver of jobs (docs/reference/driver.md) that runs one command on this process's standard
 * streams. The driver kills the command when its lease ends, or this process does.
 *
 * <p>Java passes only three descriptors to a child, and a socket cannot be opened again through
 * /proc. So the child inherits the standard streams, and moves them to 7, 8 and 9. They pass
 * through the driver, and the job moves them back. The protocol runs over two named pipes.
 */
final class JobDriver {
    /**
     * Ctrl-Z must not stop the driver, so it gets its own session. Descriptor 6 keeps the open from
     * blocking.
     */
    private static final String START_DRIVER =
            """
            exec 7<&0 8>&1 9>&2 6<>"$2/requests" <"$2/requests" 6>&- 1<>"$2/replies" 2>&1
            # Java 17 leaves QUIT blocked in its children. Only GNU's env can undo that.
            unblock='env --default-signal=QUIT'
            $unblock true 2>/dev/null || unblock=
            exec setsid $unblock "$1" "$2/lock"
            """;

    /** The launcher sets FLIP_CALLER. */
    private static final String START_JOB =
            """
            echo "pid $$"
            exec <&7 >&8 2>&9 7<&- 8>&- 9>&-
            eval "unset FLIP_CALLER; $FLIP_CALLER"
            exec "$@"
            """;

    private static final Pattern PID = Pattern.compile("elect command: pid (\\d+)");
    private static final Pattern ENDED =
            Pattern.compile("the job ended (by signal|with exit code) (\\d+)");

    /** Stands for the end of the replies, which a pipe that is open for writing never reports. */
    private static final String EXITED = "exited";

    /** Without a lease, the driver sends KILL a quarter of this after TERM. */
    private static final Duration GUARD = Duration.ofMillis(400);

    /** Time from TERM to KILL for the processes that a command leaves behind. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final Duration RENEW_PERIOD = Duration.ofMillis(100);

    // The numbers of the requests.
    private static final int CLOCK = 1;
    private static final int ALIVE = 2;
    private static final int DOWN = 3;

    private final RandomAccessFile requests;
    private final RandomAccessFile replies;
    private final CompletableFuture<String> pid = new CompletableFuture<>();
    private volatile @Nullable Integer exitCode;

    /** The last line outside the protocol. It says why the driver has failed. */
    private String lastOutput = "";

    private JobDriver(Path folder) throws IOException {
        requests = new RandomAccessFile(folder.resolve("requests").toFile(), "rw");
        replies = new RandomAccessFile(folder.resolve("replies").toFile(), "rw");
    }

    /** Starts a driver, and waits until it is ready. It ends with this process. */
    static JobDriver start() throws IOException {
        Path folder = createFolder();
        try {
            ProcessLauncher.Result made =
                    ProcessLauncher.run(
                            List.of("mkfifo", folder + "/requests", folder + "/replies"));
            if (!made.isOk()) {
                throw new IOException(made.errorMessage());
            }
            JobDriver driver = new JobDriver(folder);
            driver.launch(folder);
            return driver;
        } finally {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    private static Path createFolder() throws IOException {
        String named = System.getenv("TMPDIR");
        Path parent = Strings.isNullOrEmpty(named) ? TemporaryFolder.path() : Path.of(named);
        try {
            return Files.createTempDirectory(parent.toAbsolutePath(), "flip-elect");
        } catch (IOException e) {
            throw new IOException(
                    "cannot write to " + parent + ": set TMPDIR to a writable folder", e);
        }
    }

    private void launch(Path folder) throws IOException {
        List<String> command =
                shell(
                        START_DRIVER,
                        List.of(ScriptResolver.jobDriver().toString(), folder.toString()));
        Process process =
                ProcessLauncher.helper(command).redirectErrorStream(false).inheritIO().start();
        Future<?> unused = process.onExit().thenRun(() -> send(replies, EXITED));
        if (!(receive() instanceof DriverMessage.Hello)) {
            throw new IOException("the driver of jobs did not say hello");
        }
        send(requests, "guard " + GUARD.toMillis());
    }

    /**
     * Runs a command, and returns when it and all its descendants have ended.
     *
     * @param lease tells for how much longer the command may run
     * @return the exit code as a shell has it, or nothing if the lease ended first
     * @throws IOException if the driver has failed; then the command may still be dying
     */
    OptionalInt run(List<String> command, Map<String, String> environment, Supplier<Duration> lease)
            throws IOException {
        String job =
                ApiJson.writeLine(
                        Map.of(
                                "command",
                                shell(START_JOB, command),
                                "environment",
                                environment,
                                "restart",
                                "never",
                                "grace",
                                GRACE.toMillis()));
        boolean started = false;
        requestClock();
        for (DriverMessage message = receive(); !isGone(message); message = receive()) {
            if (message instanceof DriverMessage.Finished finished) {
                exitCode = parseExitCode(finished.how());
                send(requests, DOWN + " down elect command {}");
            } else if (message instanceof DriverMessage.Answer answer && !answer.ok()) {
                throw new IOException("cannot start the command: " + answer.rest());
            } else if (message instanceof DriverMessage.Answer answer && answer.number() == CLOCK) {
                // E1: the driver read its clock before we read the lease, so a delay only shortens
                // it.
                send(
                        requests,
                        "renew elect "
                                + ((long) Double.parseDouble(answer.rest())
                                        + lease.get().toMillis()));
                if (!started) {
                    send(requests, ALIVE + " alive elect command " + job);
                    started = true;
                }
                Future<?> unused = Threads.schedule(RENEW_PERIOD, this::requestClock);
            }
        }
        return exitCode == null ? OptionalInt.empty() : OptionalInt.of(exitCode);
    }

    /**
     * Sends a signal to the command, or to its process group. Waits until the command has started.
     */
    void signal(String name, boolean toGroup) {
        String target = (toGroup ? "-" : "") + pid.join();
        if (exitCode == null) { // This fails only if the command has just ended.
            ProcessLauncher.run(shell("kill -s \"$1\" -- \"$2\"", List.of(name, target)));
        }
    }

    private void requestClock() {
        send(requests, CLOCK + " clock");
    }

    /** Waits for the next line of the protocol. */
    private DriverMessage receive() throws IOException {
        for (String line = replies.readLine(); !line.equals(EXITED); line = replies.readLine()) {
            DriverMessage message = DriverMessage.of(line);
            Matcher announced = PID.matcher(line);
            if (announced.matches()) {
                pid.complete(announced.group(1));
            } else if (message instanceof DriverMessage.Unknown) {
                lastOutput = ": " + line;
            } else {
                return message;
            }
        }
        throw new IOException(
                "the driver of jobs, which guards the command, has ended" + lastOutput);
    }

    private static boolean isGone(DriverMessage message) {
        return message instanceof DriverMessage.Released
                || (message instanceof DriverMessage.Answer answer
                        && (answer.number() == DOWN
                                || answer.verdict() == DriverMessage.Verdict.UNLEASED));
    }

    private static int parseExitCode(String how) throws IOException {
        Matcher ended = ENDED.matcher(how);
        if (!ended.lookingAt()) {
            throw new IOException("the driver of jobs names no exit code: " + how);
        }
        return Integer.parseInt(ended.group(2)) + (ended.group(1).equals("by signal") ? 128 : 0);
    }

    private static void send(RandomAccessFile pipe, String line) {
        try {
            pipe.write((line + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> shell(String script, List<String> arguments) {
        List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", script, "flip"));
        words.addAll(arguments);
        return words;
    }
}
