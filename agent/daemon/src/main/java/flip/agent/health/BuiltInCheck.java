package flip.agent.health;

import com.google.common.base.Ascii;
import com.google.common.primitives.Ints;
import flip.agent.helper.https.HttpGet;
import flip.agent.helper.https.TlsTrust;
import flip.agent.os.HostNameResolver;
import flip.agent.os.Interfaces;
import flip.agent.os.Threads;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.HttpOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Health check that needs no program. It may block until its thread is interrupted. */
public final class BuiltInCheck {
    /** Linux keeps so many characters of the name of a process. */
    private static final int NAME_LENGTH = 15;

    /** Words by which bin/flip marks the command line of each of flip's JVMs. */
    private static final Pattern OWN_JVM = Pattern.compile("\0(-Dflip\\.home=|flip\\.agent\\.helper\\.)");

    /** Any user can give a process the name that a check looks for, and a command line that would fill the heap. */
    private static final int MAX_COMMAND_LINE_BYTES = 64 * 1024;

    /** Process that was found last. A search through all processes in each try would cost too much. */
    private volatile Optional<String> pid = Optional.empty();

    private final HealthCheck check;

    BuiltInCheck(HealthCheck check) {
        this.check = check;
    }

    /**
     * Tries a check once, within its timeout, and returns why it fails. A command, a plugin or an https check is not
     * tried.
     */
    public static Optional<String> tryOnce(HealthCheck check) throws InterruptedException {
        boolean isBuiltIn = switch (check.kind()) {
            case HTTP -> !check.target().startsWith("https:");
            case TCP, PROCESS, PING, FILE, INTERFACE -> true;
            case COMMAND, PLUGIN -> false;
        };
        if (!isBuiltIn) {
            return Optional.empty();
        }
        try {
            // This process has yet to load the code of the check, which the agent does only once.
            return Threads.callWithTimeout(check.timeout().plusSeconds(1), new BuiltInCheck(check)::failure);
        } catch (TimeoutException e) {
            return Optional.of("it did not answer in time");
        } catch (ExecutionException e) {
            return Optional.of(String.valueOf(e.getCause()));
        }
    }

    /** Returns why the check fails; empty if it passes. */
    Optional<String> failure() {
        String target = check.target();
        try {
            return switch (check.kind()) {
                case HTTP -> statusFailure(HttpGet.status(URI.create(target), TlsTrust.DEFAULT), check.http());
                case TCP -> tcp(URI.create("tcp://" + target));
                case PROCESS ->
                    unless(
                            isRunning(),
                            "no such process runs"
                                    + (target.contains(" ")
                                            ? "; the whole text counts as its name, so it cannot contain arguments"
                                            : ""));
                case PING -> unless(answersPing(), "no answer");
                case FILE ->
                    check.exists()
                            ? unless(Files.exists(Path.of(target)), "it is missing")
                            : unless(Files.notExists(Path.of(target)), "it exists");
                case INTERFACE ->
                    Interfaces.primaryName(target)
                            .map(main -> unless(Interfaces.hasCarrier(main), "it has no carrier"))
                            .orElse(Optional.of("it is missing"));
                case COMMAND, PLUGIN -> throw new AssertionError(check + " is not built in");
            };
        } catch (IOException e) {
            return Optional.of(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
    }

    /** Returns why the status code of an answer fails a check; empty if it passes. */
    static Optional<String> statusFailure(int status, HttpOptions options) {
        return unless(options.accepts(status), "status " + status);
    }

    /** Returns whether an http check has failed with 429 (Too Many Requests) or 503 (Service Unavailable). */
    static boolean isBusyStatus(Optional<String> failure) {
        return IntStream.of(429, 503)
                .anyMatch(status -> statusFailure(status, HttpOptions.DEFAULT).equals(failure));
    }

    private static Optional<String> unless(boolean passes, String reason) {
        return passes ? Optional.empty() : Optional.of(reason);
    }

    private static Optional<String> tcp(URI url) throws IOException {
        HttpGet.connect(url, url.getPort()).close();
        return Optional.empty();
    }

    /** Each address of a name gets an equal share of the time. */
    private boolean answersPing() throws IOException {
        List<InetAddress> addresses = HostNameResolver.SYSTEM.lookUp(check.target());
        int millis = Math.max(1, Ints.saturatedCast(check.timeout().toMillis() / addresses.size()));
        List<IOException> failures = new ArrayList<>();
        for (InetAddress address : addresses) {
            try {
                if (address.isReachable(millis)) {
                    return true;
                }
            } catch (IOException e) {
                failures.add(e);
            }
        }
        if (failures.size() == addresses.size()) {
            throw failures.get(0);
        }
        return false;
    }

    private boolean isRunning() throws IOException {
        if (pid.filter(this::isRunning).isPresent()) {
            return true;
        }
        try (Stream<Path> all = Files.list(Path.of("/proc"))) {
            Optional<String> found = all.map(it -> String.valueOf(it.getFileName()))
                    .filter(it -> Character.isDigit(it.charAt(0)) && isRunning(it))
                    .findFirst();
            pid = found.or(() -> pid);
            return found.isPresent();
        }
    }

    /** A process that has ended or was stopped does not run. Those of flip do not count, because they always run. */
    private boolean isRunning(String process) {
        try {
            String stat = Files.readString(Path.of("/proc", process, "stat"), StandardCharsets.ISO_8859_1);
            String start = "(" + Ascii.truncate(check.target(), NAME_LENGTH, "") + ") ";
            int at = stat.indexOf(start);
            return at > 0 && "ZXT".indexOf(stat.charAt(at + start.length())) < 0 && !isOfFlip(process);
        } catch (IOException e) {
            return false; // The process has ended.
        }
    }

    private static boolean isOfFlip(String process) throws IOException {
        if (process.equals(Long.toString(ProcessHandle.current().pid()))) {
            return true;
        }
        try (InputStream words = Files.newInputStream(Path.of("/proc", process, "cmdline"))) {
            return OWN_JVM.matcher(new String(words.readNBytes(MAX_COMMAND_LINE_BYTES), StandardCharsets.ISO_8859_1))
                    .find();
        }
    }
}
