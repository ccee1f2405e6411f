package flip.agent.control.file;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.api.CommandException;
import flip.agent.api.EventCode;
import flip.agent.api.Problem;
import flip.agent.api.ProblemCode;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.agent.config.RestartKeys;
import flip.agent.config.Settings;
import flip.agent.telemetry.Events;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Reads the configuration file again on request. The cluster's part is proposed to the quorum. For other changed keys a
 * log line says that they need a restart. A file with errors changes nothing.
 */
public final class ConfigReloader implements Runnable {
    /** Most errors in the status. {@code flip validate} shows all. */
    private static final int MAX_SHOWN_ERRORS = 3;

    /** Longest wait for the outcome. The management socket closes a connection after 30 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    /**
     * Outcome of a reload that was not refused.
     *
     * @param restartNeeded changed keys of this server that count only after a restart
     */
    public record Result(ConfigReconciler.FileChange change, List<String> restartNeeded) {}

    private final Path config;
    private final Settings settings;
    private final ConfigReconciler configReconciler;

    /** Says so if the file had errors at the last reading. */
    private volatile List<Problem> refusal;

    /** Unsafe settings at the last reading. Those of the start stay in force, too. */
    private volatile List<Problem> unsafe = List.of();

    public ConfigReloader(Path config, Settings settings, ConfigReconciler configReconciler) {
        this.config = config;
        this.settings = settings;
        this.configReconciler = configReconciler;
        refusal = refusal(config, settings.fileErrors());
    }

    /** The problem of a file with errors; none without. */
    private static List<Problem> refusal(Path config, List<flip.agent.config.json.Problem> found) {
        List<String> errors = found.stream()
                .filter(it -> it.isError())
                .limit(MAX_SHOWN_ERRORS)
                .map(it -> it.line())
                .toList();
        String message =
                config + " has errors, and is refused: the configuration in force stays. " + String.join("; ", errors);
        return errors.isEmpty() ? List.of() : List.of(Problem.of(ProblemCode.CONFIG_REFUSED, message));
    }

    private static List<Problem> unsafe(Settings read) {
        return read.unsafe().stream()
                .map(it -> Problem.of(ProblemCode.CONFIG_UNSAFE, it))
                .toList();
    }

    /** Problems for the status: unsafe settings, and a file that was refused. */
    public List<Problem> problems() {
        return Stream.of(unsafe(settings), unsafe, refusal, configReconciler.problems())
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** Reads the file, and does not wait for the outcome. The log and the status tell it. */
    @Override
    public void run() {
        Future<?> unused = reload();
    }

    /**
     * Reads the file, and waits until it is agreed.
     *
     * @param dryRun whether only to tell what would happen
     * @throws CommandException when the file is refused, or the outcome is not known
     */
    public Result reloadAndWait(boolean dryRun) {
        if (dryRun) {
            ReadResult readResult = read();
            if (readResult instanceof ReadResult.Accepted accepted) {
                Settings read = accepted.settings();
                return new Result(configReconciler.preview(read.clusterSpec()), restartKeys(read));
            }
            throw hasErrors(readResult);
        }
        try {
            return Objects.requireNonNull(Uninterruptibles.getUninterruptibly(reload(), TIMEOUT));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof CommandException cause) {
                throw cause;
            }
            throw new IllegalStateException("the reload has failed", e);
        } catch (TimeoutException e) {
            throw new CommandException(
                    CommandException.UNKNOWN,
                    "the reload goes on: `flip config --diff` tells whether the file is in force");
        }
    }

    private ReadResult read() {
        return ConfigurationFile.read(
                config, new LocalIdSource.Named(settings.self().value()), false);
    }

    private CommandException hasErrors(ReadResult readResult) {
        return new CommandException(
                CommandException.REFUSED,
                refusal(config, readResult.problems()).get(0).message());
    }

    private List<String> restartKeys(Settings read) {
        return RestartKeys.changed(settings, read).stream()
                .filter(key -> !key.equals("key") || configReconciler.usesKeysOfFile())
                .toList();
    }

    private synchronized CompletableFuture<Result> reload() {
        ReadResult readResult = read();
        for (var problem : readResult.problems()) {
            if (problem.isError()) {
                Events.of(EventCode.CONFIG_REFUSED).publish("{}", problem.line());
            } else {
                Events.of(EventCode.CONFIG_WARNING).publish("{}", problem.line());
            }
        }
        if (readResult instanceof ReadResult.Accepted accepted) {
            return take(accepted.settings());
        }
        refusal = refusal(config, readResult.problems());
        Events.of(EventCode.CONFIG_REFUSED).publish("{} has errors, and is refused: nothing changes", config);
        return CompletableFuture.failedFuture(hasErrors(readResult));
    }

    private CompletableFuture<Result> take(Settings read) {
        refusal = List.of();
        LastValidFile.update(config, settings);
        configReconciler.reloadKeys(read.keys());
        List<String> restart = restartKeys(read);
        if (!restart.isEmpty()) {
            Events.of(EventCode.CONFIG_WARNING).publish("{}: needs a restart: {}", config, String.join(", ", restart));
        }
        // An operator must not believe that a reload has revoked a key or a program.
        Stream<Problem> notRevoked = restart.stream()
                .filter(Set.of("key", "programs", "scripts_dir")::contains)
                .map(key -> "the old `" + key + "` is in force until this agent is restarted")
                .map(it -> Problem.of(ProblemCode.RESTART_NEEDED, it));
        unsafe = Stream.concat(unsafe(read).stream(), notRevoked).toList();
        return configReconciler.reload(read.clusterSpec()).thenApply(it -> new Result(it, restart));
    }
}
