package flip.agent.control.command;

import com.google.common.base.Ascii;
import com.google.common.base.Stopwatch;
import flip.agent.api.AdminCommand;
import flip.agent.api.AgentUnavailableException;
import flip.agent.api.BadRequestException;
import flip.agent.api.Caller;
import flip.agent.api.CommandException;
import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.api.ConfigReport;
import flip.agent.api.ElectionReport;
import flip.agent.api.Explanation;
import flip.agent.api.KeyReport;
import flip.agent.config.edit.ConfigEdit;
import flip.agent.control.change.ClusterValidator;
import flip.agent.control.change.ConfigPlanner;
import flip.agent.control.change.HostValidator;
import flip.agent.control.change.ProposalSubmitter;
import flip.agent.control.file.ConfigReconciler;
import flip.agent.control.file.ConfigReloader;
import flip.agent.control.file.LocalConfigFile;
import flip.agent.control.keys.ClusterKeys;
import flip.agent.os.TextSanitizer;
import flip.agent.os.Threads;
import flip.agent.runtime.ClusterAccess;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.Order;
import flip.systems.catalog.RefusedChangeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Carries out the commands of operators, each on a thread of its own. It hands a command to the class of its family,
 * which runs it through the common sequence of {@link Execution}. Thread-safe.
 */
public final class CommandExecutor {
    /** Wait for the servers after an agreement, in addition to the time that their scripts may take. */
    private static final Duration ARRIVAL_TIMEOUT = Duration.ofSeconds(8);

    /** Time in which a command that other changes overtake tries again. Its client waits for 30 s at most. */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);

    /** Most questions about the keys at a time. */
    private static final int MAX_KEY_QUERIES = 4;

    private static final int MAX_USER_LENGTH = 64;

    private final Semaphore keyQueries = new Semaphore(MAX_KEY_QUERIES);
    private final Operations operations = new Operations();
    private final ProposalSubmitter proposals;
    private final HostValidator host;
    private final UndoFiles undoFiles;
    private final ClusterValidator validator;
    private final ClusterKeys keys;
    private final ConfigReconciler configReconciler;
    private final ConfigReloader configReloader;
    private final LocalConfigFile ownFile;
    private final HandoverMonitor monitor;
    private final Duration retryTimeout;
    private final ClusterAccess cluster;
    private final ConfigCommands config;
    private final KeyCommands rotation;
    private volatile Supplier<ElectionReport> elections = () -> ElectionReport.NONE;

    /**
     * Makes the executor.
     *
     * @param file this server's configuration
     */
    public CommandExecutor(Path file, HostValidator host, ClusterAccess cluster, ClusterKeys keys) {
        this(file, host, cluster, keys, ARRIVAL_TIMEOUT, RETRY_TIMEOUT);
    }

    CommandExecutor(
            Path file,
            HostValidator host,
            ClusterAccess cluster,
            ClusterKeys keys,
            Duration arrivalTimeout,
            Duration retryTimeout) {
        this.retryTimeout = retryTimeout;
        ownFile = new LocalConfigFile(file, host.self(), keys);
        this.host = host;
        undoFiles = new UndoFiles(host.settings().dataDir());
        this.keys = keys;
        monitor = new HandoverMonitor(cluster, arrivalTimeout);
        proposals = new ProposalSubmitter(cluster);
        validator = new ClusterValidator(host, cluster);
        ConfigPlanner planner = new ConfigPlanner(host.self(), validator);
        configReconciler = new ConfigReconciler(file, host, planner, cluster, proposals, keys);
        configReloader = new ConfigReloader(ownFile, host, keys, cluster, configReconciler);
        this.cluster = cluster;
        config = new ConfigCommands(host, planner, ownFile, configReloader, keys);
        rotation = new KeyCommands(keys);
    }

    /** Hands a command to the method that carries it out. */
    private CommandResponse dispatch(Execution run) {
        return switch (run.request().command()) {
            case AdminCommand.Drain it -> new DrainCommands(run, it, cluster, () -> elections.get()).drain();
            case AdminCommand.Undrain it -> UndrainCommands.undrain(run, it);
            case AdminCommand.Move it -> MoveCommands.move(run, it);
            case AdminCommand.Failback it -> MoveCommands.failback(run, it);
            case AdminCommand.Drill it -> MoveCommands.drill(run, it);
            case AdminCommand.Disable it -> DisableCommands.disable(run, it);
            case AdminCommand.Enable it -> run.run(draft -> DisableCommands.enable(draft, it));
            case AdminCommand.Pause it -> run.run(draft -> PauseCommands.pause(draft, it));
            case AdminCommand.Resume _ -> PauseCommands.resume(run);
            case AdminCommand.ConfirmStopped it -> StopConfirmation.confirm(run, it, cluster);
            case AdminCommand.Apply it -> config.apply(run, it);
            case AdminCommand.Reload _ -> config.reload(run);
            case AdminCommand.AddServer it -> run.run(draft -> config.addServer(draft, it));
            case AdminCommand.RemoveServer it -> config.removeServer(run, it);
            case AdminCommand.AddData it -> run.run(draft -> config.addData(draft, it));
            case AdminCommand.RemoveData it -> run.run(draft -> config.removeData(draft, it));
            case AdminCommand.AddKey it -> rotation.add(run, it);
            case AdminCommand.UseKey it -> rotation.use(run, it);
            case AdminCommand.RemoveKey it -> rotation.remove(run, it);
        };
    }

    /** Sets the source of reports on elections, which must not block. */
    public void setElectionSource(Supplier<ElectionReport> source) {
        elections = source;
    }

    /** Reader of this server's file. */
    public ConfigReloader configReloader() {
        return configReloader;
    }

    /** Reconciler for the changes that no command asks for. */
    public ConfigReconciler configReconciler() {
        return configReconciler;
    }

    public ClusterValidator validator() {
        return validator;
    }

    public ConfigReport config() {
        Agreed agreed = proposals.lastAgreed();
        ClusterSpec clusterSpec = agreed.clusterSpec();
        return new ConfigReport(
                agreed.revision(),
                clusterSpec.revision().summary().isEmpty()
                        ? ""
                        : clusterSpec.revision().sentence(),
                host.self().value(),
                ownFile.path().toAbsolutePath().toString(),
                new ConfigEdit(agreed.text()).json(),
                ConfigReport.sentences(
                        clusterSpec.revision().orders(), clusterSpec.systems().values()));
    }

    public Explanation explain(String system, String datum) {
        return Explanation.of(proposals.forecaster(proposals.lastAgreed()), elections.get(), system, datum);
    }

    public CompletableFuture<KeyReport> keys() {
        if (!keyQueries.tryAcquire()) {
            throw new CommandException(
                    CommandException.REFUSED, "too many clients are asking for the cluster keys: try again");
        }
        return Threads.supplyAsync(() -> keys.report(proposals.agreed()))
                .whenComplete((result, fault) -> keyQueries.release());
    }

    /** Starts a command, and returns its first answer. That names an operation if the command goes on. */
    public CompletableFuture<CommandResponse> execute(CommandRequest request, Caller caller) {
        return operations.start(request, progress -> {
            try {
                String author = author(caller, request.remark());
                Execution execution = new Execution(
                        request, author, progress, elections.get(), host.self(), proposals, monitor, undoFiles);
                return run(execution);
            } catch (RefusedChangeException | AgentUnavailableException e) {
                // Both are thrown only before a proposal, so nothing has changed.
                throw new CommandException(CommandException.REFUSED, String.valueOf(e.getMessage()));
            } catch (BadRequestException | CommandException e) {
                throw e;
            } catch (RuntimeException e) {
                throw Execution.internalError("the change may or may not have taken effect", e);
            }
        });
    }

    /**
     * Runs a command. If another change comes first, nothing has happened, so the command is planned and checked anew,
     * just as if it had been given a moment later. That is not done if the operator has confirmed a preview, which the
     * other change may have made wrong.
     */
    private CommandResponse run(Execution execution) {
        CommandRequest request = execution.request();
        Stopwatch watch = Stopwatch.createStarted();
        while (true) {
            try {
                return dispatch(execution);
            } catch (CommandException e) {
                if (!e.code().equals(CommandException.OVERTAKEN)
                        || request.revision().isPresent()
                        || watch.elapsed().compareTo(retryTimeout) >= 0) {
                    throw e;
                }
            }
        }
    }

    /** The latest answer of a command that has answered early. */
    public CommandResponse operation(String id) {
        return operations.latest(id);
    }

    private String author(Caller caller, String remark) {
        if (remark.length() > MAX_USER_LENGTH
                || !Order.isLine(remark)
                || !TextSanitizer.printable(remark).equals(remark)) {
            throw new BadRequestException(
                    "author", "author must be a single line of at most " + MAX_USER_LENGTH + " characters");
        }
        String known = Ascii.truncate(TextSanitizer.printable(caller.name()), MAX_USER_LENGTH, "") + "@" + host.self();
        String author = remark.isEmpty() || remark.equals(caller.name()) ? known : known + " (remark: " + remark + ")";
        return Ascii.truncate(author, Order.Metadata.MAX_LENGTH, "...");
    }
}
