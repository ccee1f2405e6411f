package flip.agent.health;

import com.google.common.base.Ascii;
import com.google.common.primitives.Ints;
import flip.agent.helper.https.HttpGet;
import flip.agent.helper.https.TlsTrust;
import flip.agent.os.HostNameResolver;
import flip.agent.os.Interfaces;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.HttpOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Health check that needs no program. It may block until its thread is interrupted. */
final class BuiltInCheck {
    /** Linux keeps so many characters of the name of a process. */
    private static final int NAME_LENGTH = 15;

    /** Process that was found last. To look at all of them each time would cost too much. */
    private volatile String pid = "self";

    private final HealthCheck check;

    BuiltInCheck(HealthCheck check) {
        this.check = check;
    }

    /** Returns why the check fails; empty if it passes. */
    Optional<String> failure() {
        String target = check.target();
        try {
            return switch (check.kind()) {
                case HTTP -> statusFailure(HttpGet.status(URI.create(target), TlsTrust.DEFAULT), check.http());
                case TCP -> tcp(URI.create("tcp://" + target));
                case PROCESS -> unless(isRunning(), "no such process runs");
                case PING ->
                    unless(
                            HostNameResolver.SYSTEM
                                    .lookUp(target)
                                    .get(0)
                                    .isReachable(
                                            Ints.saturatedCast(check.timeout().toMillis())),
                            "no answer");
                case FILE ->
                    check.exists()
                            ? unless(Files.exists(Path.of(target)), "it is missing")
                            : unless(Files.notExists(Path.of(target)), "it exists");
                case INTERFACE ->
                    Interfaces.main(target)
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

    private static Optional<String> unless(boolean well, String reason) {
        return well ? Optional.empty() : Optional.of(reason);
    }

    private static Optional<String> tcp(URI url) throws IOException {
        HttpGet.connect(url, url.getPort()).close();
        return Optional.empty();
    }

    private boolean isRunning() throws IOException {
        if (isRunning(pid)) {
            return true;
        }
        try (Stream<Path> all = Files.list(Path.of("/proc"))) {
            Optional<String> found = all.map(it -> String.valueOf(it.getFileName()))
                    .filter(it -> Character.isDigit(it.charAt(0)) && isRunning(it))
                    .findFirst();
            pid = found.orElse(pid);
            return found.isPresent();
        }
    }

    /** A process that has ended or was stopped does not run. */
    private boolean isRunning(String process) {
        try {
            String stat = Files.readString(Path.of("/proc", process, "stat"), StandardCharsets.ISO_8859_1);
            String start = "(" + Ascii.truncate(check.target(), NAME_LENGTH, "") + ") ";
            int at = stat.indexOf(start);
            return at > 0 && "ZXT".indexOf(stat.charAt(at + start.length())) < 0;
        } catch (IOException e) {
            return false; // It has ended.
        }
    }
}
