package flip.agent.control.file;

import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.api.AgentUnavailableException;
import flip.agent.api.CommandException;
import flip.agent.api.EventCode;
import flip.agent.api.Problem;
import flip.agent.config.ReadResult;
import flip.agent.config.edit.RestartKeys;
import flip.agent.config.value.RoleChecks;
import flip.agent.config.value.Settings;
import flip.agent.config.value.Tiebreaker;
import flip.agent.control.change.HostValidator;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.disk.DataDirException;
import flip.agent.runtime.ClusterAccess;
import flip.agent.script.ProgramAllowlist;
import flip.agent.script.ScriptResolver;
import flip.agent.telemetry.Events;
import flip.systems.catalog.Program;
import flip.systems.diagnosis.ProblemCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Reads the configuration file again on request. The key, the offered programs and the alert hook count at once. The
 * cluster's part is proposed if its version is higher. Other keys of this server need a restart. A file with errors
 * changes nothing.
 */
public final class ConfigReloader implements Runnable {
    /** Longest wait for the outcome. The management socket closes a connection after 30 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    /**
     * Outcome of a reload that was not refused.
     *
     * @param takenIn changed keys of this server that count at once
     * @param restartNeeded changed keys of this server that count only after a restart
     */
    public record Result(ConfigReconciler.FileChange change, List<String> takenIn, List<String> restartNeeded) {}

    private final LocalConfigFile file;
    private final Settings settings;
    private final ProgramAllowlist programs;
    private final ClusterKeys keys;
    private final ClusterAccess cluster;
    private final ConfigReconciler configReconciler;

    /** Unsafe settings that the agent runs with, and changed ones that wait for a restart. */
    private volatile List<Problem> settingsProblems;

    private volatile Program alert;
    private volatile Consumer<Program> alertListener = it -> {};

    public ConfigReloader(
            LocalConfigFile file,
            HostValidator host,
            ClusterKeys keys,
            ClusterAccess cluster,
            ConfigReconciler configReconciler) {
        this.file = file;
        this.settings = host.settings();
        this.programs = host.allowlist();
        this.keys = keys;
        this.cluster = cluster;
        this.configReconciler = configReconciler;
        settingsProblems = unsafe(settings);
        alert = settings.alert();
    }

    /** Sets who gets the hook {@code alert} of each file that is reloaded. */
    public void setAlertListener(Consumer<Program> listener) {
        alertListener = listener;
    }

    private static List<Problem> unsafe(Settings read) {
        return read.unsafe().stream()
                .map(it -> Problem.of(ProblemCode.CONFIG_UNSAFE, it))
                .toList();
    }

    /** Problems of the file, the keys and the programs, for the status. A changed file is read first. */
    public List<Problem> problems() {
        Optional<ClusterAccess.Agreed> agreed = lastAgreed();
        List<Problem> problems = new ArrayList<>(file.problems(agreed));
        problems.addAll(settingsProblems);
        // The active configuration counts, because a command can add or remove a tiebreaker without any file.
        Settings active = agreed.map(it -> settings.inForce(it.clusterSpec())).orElse(settings);
        if (active.lacksTiebreaker()) {
            problems.add(Problem.of(ProblemCode.NO_TIEBREAKER, Tiebreaker.MISSING));
        }
        for (String system : active.systemsWithUnsafeRoleCheck()) {
            problems.add(Problem.of(ProblemCode.ROLE_CHECK_UNSAFE, RoleChecks.fault(system)));
        }
        // A test alert from `flip doctor` uses the file, so it would not show that the agent sends none.
        if (file.hasOtherAlert(alert)) {
            problems.add(Problem.of(
                            ProblemCode.CONFIG_WARNING, "the agent does not use the `alert` of " + file.path() + " yet")
                    .withRemedy("Run `flip reload` on this server."));
        }
        keys.problem().ifPresent(problems::add);
        keys.warning().ifPresent(problems::add);
        programs.leftOver().forEach(it -> problems.add(Problem.of(ProblemCode.PROGRAM_UNLISTED, it)));
        return problems;
    }

    private Optional<ClusterAccess.Agreed> lastAgreed() {
        try {
            return cluster.lastAgreed();
        } catch (AgentUnavailableException starting) {
            return Optional.empty();
        }
    }

    /** Reads the file, and does not wait for the outcome. The log and the status tell it. */
    @Override
    public void run() {
        var _ = reload();
    }

    /**
     * Reads the file, and waits until it is agreed.
     *
     * @param dryRun whether to report what would happen, and change nothing
     * @throws CommandException when the file is refused, or the outcome is not known
     */
    public Result reloadAndWait(boolean dryRun) {
        if (dryRun) {
            ReadResult readResult = file.read();
            if (readResult instanceof ReadResult.Accepted accepted) {
                Settings read = accepted.settings();
                return new Result(
                        configReconciler.preview(read.clusterSpec()),
                        takenIn(read),
                        RestartKeys.changed(settings, read));
            }
            throw refusal(readResult);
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
                    "the reload is still in progress: `flip config --diff` shows whether the file is active");
        }
    }

    private CommandException refusal(ReadResult readResult) {
        return new CommandException(CommandException.REFUSED, file.errors(readResult));
    }

    private synchronized CompletableFuture<Result> reload() {
        ReadResult readResult = file.read();
        for (var problem : readResult.problems()) {
            if (problem.isError()) {
                Events.of(EventCode.CONFIG_REFUSED).publish("{}", problem.line());
            } else {
                Events.of(EventCode.CONFIG_WARNING).publish("{}", problem.line());
            }
        }
        if (readResult instanceof ReadResult.Accepted accepted) {
            return apply(accepted.settings());
        }

        Events.of(EventCode.CONFIG_REFUSED).publish("{} has errors, and is refused: nothing changes", file.path());
        return CompletableFuture.failedFuture(refusal(readResult));
    }

    private List<String> takenIn(Settings read) {
        List<String> changed = new ArrayList<>();
        if (keys.wouldReplace(read.keys())) {
            changed.add("key");
        }
        if (!programs.listed().equals(read.scriptsDirs().programs())) {
            changed.add("programs");
        }
        if (!alert.equals(read.alert())) {
            changed.add("alert");
        }
        return changed;
    }

    private CompletableFuture<Result> refuse(String why) {
        String message = file.path() + " is refused, because " + why;
        Events.of(EventCode.CONFIG_REFUSED).publish("{}", message);
        return CompletableFuture.failedFuture(new CommandException(CommandException.REFUSED, message));
    }

    private CompletableFuture<Result> apply(Settings read) {
        List<String> takenIn = takenIn(read);
        // A mistyped hook would replace one that works, and nobody would hear of the next failure.
        if (!alert.equals(read.alert())
                && read.alert().isPresent()
                && new ScriptResolver(settings.scriptsDirs().folders(), settings.scriptsDirs()::trusts)
                                .find(read.alert().name())
                        instanceof ScriptResolver.Found.Missing missing) {
            return refuse("its `alert` cannot run: " + missing.reason());
        }
        try {
            programs.reload(read);
        } catch (DataDirException e) {
            return refuse("its list of programs cannot be saved: " + e.getMessage());
        }
        keys.reload(read.keys());
        alert = read.alert();
        alertListener.accept(alert);
        LastValidFile.update(file.path(), settings);
        List<String> restart = RestartKeys.changed(settings, read);
        Set<Problem> problems = new LinkedHashSet<>(unsafe(read));
        if (!restart.isEmpty()) {
            Events.of(EventCode.CONFIG_WARNING)
                    .publish("{}: needs a restart: {}", file.path(), String.join(", ", restart));
            problems.addAll(unsafe(settings));
        }
        // An operator must not believe that a reload has revoked a folder of scripts.
        if (restart.contains("scripts_dir")) {
            problems.add(Problem.of(
                    ProblemCode.RESTART_NEEDED, "the old `scripts_dir` stays in use until this agent is restarted"));
        }
        settingsProblems = List.copyOf(problems);
        return configReconciler.reload(read.clusterSpec()).thenApply(it -> new Result(it, takenIn, restart));
    }
}
