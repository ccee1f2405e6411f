package flip.agent.cli.release;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Joiner;
import flip.agent.api.AdminCommand;
import flip.agent.api.ApiJson;
import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.ServerOptions;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.host.DefaultPaths;
import flip.agent.disk.AgentPaths;
import flip.agent.disk.DataDir;
import flip.agent.disk.DataDirException;
import flip.agent.driver.DriverRegistry;
import flip.agent.os.IoErrors;
import flip.agent.os.TextSanitizer;
import flip.agent.script.ProgramAllowlist;
import flip.agent.script.ScriptResolver;
import flip.agent.script.ScriptRunner;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Releases what a stopped or killed agent may have left on this host. */
@Command(
        name = "release",
        description = {
            "Releases what a stopped or killed agent has left on this host.",
            "systemd runs this command whenever the agent has ended. It runs `down` for every address and"
                    + " job that the agent last recorded in its state file, or for all configured ones if that file"
                    + " cannot be read. It does nothing while the agent is running.",
            "Without --name, it acts for the server whose files are in `data_dir`. It works even if"
                    + " flip.json is broken, because the agent records its directories when it starts.",
            "With --stopped, it asks the running agent instead. If a `down` script keeps failing, no other server takes over. Make sure that the address or job has really stopped, and then say so with that option, on the server where `down` fails."
        },
        exitCodeList = {
            "0:Everything was released.",
            "1:Something could not be released, or an agent is running. With --stopped: the agent has refused.",
            "3:With --stopped: no agent answers."
        },
        footer = {"  flip release", "  flip release --stopped worker/billing"})
public final class ReleaseCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(
            names = "--stopped",
            arity = "1..*",
            paramLabel = "NAME",
            description =
                    "Count these addresses, jobs or systems as released although their `down` fails. If they still run, they will have two owners.")
    private List<String> stopped = new ArrayList<>();

    @Option(
            names = {"-s", "--socket"},
            paramLabel = "SOCKET",
            description =
                    "For --stopped: the agent's management socket. Default: FLIP_SOCKET, or else /run/flip/flip.sock.")
    private Optional<Path> socket = Optional.empty();

    private final Optional<Path> service;

    /**
     * The command.
     *
     * @param service the folder that the service manager keeps for the agent, if it keeps one
     */
    public ReleaseCommand(Optional<Path> service) {
        this.service = service;
    }

    @Override
    public Integer call() throws CliException {
        if (!stopped.isEmpty()) {
            return confirmStopped();
        }
        ReleaseTarget releaseTarget = ReleaseTarget.of(server.config(), server.id(), service, notedPaths());
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        out.println("for server %s (%s), with data_dir %s:"
                .formatted(releaseTarget.self(), releaseTarget.source(), releaseTarget.dataDir()));
        out.flush();
        Optional<DataDir> lock = lockAgainstAgents(releaseTarget.dataDir(), err);
        try {
            if (releaseTarget.clusterSpec().isEmpty()) {
                err.println(refusedFileWarning(releaseTarget));
            }
            return release(ReleaseList.of(releaseTarget), out, err) ? 0 : ExitCode.FAILED;
        } finally {
            lock.ifPresent(DataDir::close);
            out.flush();
            err.flush();
        }
    }

    private int confirmStopped() throws CliException {
        AdminClient.Response answer = socket.map(AdminClient::new)
                .orElseGet(AdminClient::new)
                .post(
                        "/v1/orders",
                        new CommandRequest(new AdminCommand.ConfirmStopped(stopped), "", Optional.empty(), false)
                                .toJson());
        if (!answer.isOk()) {
            throw new CliException(ExitCode.FAILED, "refused: " + answer.errorMessage());
        }
        spec.commandLine()
                .getOut()
                .println(answer.as(text -> ApiJson.read(text, CommandResponse.class))
                        .message());
        return 0;
    }

    private List<AgentPaths> notedPaths() {
        try {
            return AgentPaths.find(DefaultPaths.notesDir(server.config()), server.config());
        } catch (IOException e) {
            spec.commandLine()
                    .getErr()
                    .println("flip: cannot find out which data_dir the agent used: " + IoErrors.reason(e));
            return List.of();
        }
    }

    private static String refusedFileWarning(ReleaseTarget releaseTarget) {
        return ("flip: the configuration is invalid, so flip releases what the state file in %s lists,"
                        + " using the scripts in %s: %s")
                .formatted(
                        releaseTarget.dataDir(),
                        Joiner.on(" or ").join(releaseTarget.scriptsDirs().folders()),
                        releaseTarget.configErrors().lines().collect(joining("; ")));
    }

    /**
     * Locks the folder against agents. The result is empty where no lock is possible, as on a broken disk: not to
     * release would be worse. If only this user may not lock it, the command fails.
     */
    private static Optional<DataDir> lockAgainstAgents(Path dataDir, PrintWriter err) throws CliException {
        try {
            return DataDir.withoutAgents(dataDir);
        } catch (DataDirException e) {
            if (e.isInUse()) {
                throw new CliException(
                        ExitCode.FAILED, "nothing was released, because an agent is running here: " + e.getMessage());
            }
            if (e.isForbidden()) {
                throw new CliException(
                        ExitCode.FAILED,
                        "nothing was released, because this user may not check whether an agent is running here: "
                                + e.getMessage()
                                + "; or do this as root");
            }
            err.println("flip: cannot check whether an agent is running here: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static boolean release(ReleaseList list, PrintWriter out, PrintWriter err) {
        list.fallbackReason()
                .ifPresent(reason ->
                        err.println("flip: releasing everything that is configured, because it is not known what this"
                                + " server holds: "
                                + reason));
        if (list.data().isEmpty()) {
            out.println("nothing to release: there is no record that this server holds anything");
        }
        boolean isAllReleased = true;
        ReleaseTarget target = list.releaseTarget();
        ScriptResolver folders = ProgramAllowlist.of(
                        target.scriptsDirs(),
                        target.clusterSpec(),
                        target.dataDir(),
                        new AgreedSpecReader(target.self()))
                .folders();
        try (ScriptRunner runner = new ScriptRunner(folders);
                DriverRegistry drivers =
                        new DriverRegistry(folders, list.releaseTarget().dataDir());
                ReleaseRuns releaseRuns = new ReleaseRuns(runner, drivers, list)) {
            Map<String, CompletableFuture<Optional<String>>> runs =
                    releaseRuns.start(name -> line -> err.println(name + ": " + line));
            for (Map.Entry<String, CompletableFuture<Optional<String>>> run : runs.entrySet()) {
                Optional<String> failure = run.getValue().join();
                failure.ifPresentOrElse(
                        reason -> err.println(
                                TextSanitizer.printable("flip: " + run.getKey() + ": not released: " + reason)),
                        () -> out.println(run.getKey() + " released"));
                isAllReleased &= failure.isEmpty();
            }
        }
        return isAllReleased;
    }
}
