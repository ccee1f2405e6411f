package flip.agent.cli;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.ServerOptions;
import flip.systems.catalog.ClusterSpec;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** Runs the agent of this server. */
@Command(
        name = "agent",
        description = {
            "Runs the agent of this server in the foreground.",
            "TERM and INT stop it: it hands over what it holds, and leaves. A second signal, at least"
                    + " a second later, ends it at once. HUP has it read its file again, as"
                    + " `flip reload` does."
        },
        exitCodeList = {
            "0:The agent handed everything over, and left.",
            "1:It could not start, or could not rejoin the cluster. The last line says why.",
            "2:It halted, or has no valid configuration. An operator must act: the log says how.",
            "3:It left before everything was handed over.",
            "70:An invariant was broken. `flip release` gives up what is still held."
        },
        footer = {"  flip agent", "  flip agent --config web.json --name web1", "  flip agent --dev"})
final class AgentCommand implements Callable<Integer> {
    private final Commands.AgentRunner agents;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(
            names = "--dev",
            description =
                    "Run a cluster of one server on loopback, to try elections. Needs neither root nor a file. Listens on FLIP_ELECT_SOCKET, if that is set.")
    private boolean dev;

    @Option(
            names = "--max-ttl",
            paramLabel = "TIME",
            description = "With --dev: the longest ttl of a candidate, 2s to 120s. Default: 15s.")
    private String maxTtl = ClusterSpec.DEFAULT_MAX_TTL.toSeconds() + "s";

    AgentCommand(Commands.AgentRunner agents) {
        this.agents = agents;
    }

    @Override
    public Integer call() throws CliException {
        ParseResult given = spec.commandLine().getParseResult();
        if (!dev) {
            if (given.hasMatchedOption("--max-ttl")) {
                throw new CliException(ExitCode.USAGE, "--max-ttl needs --dev: otherwise write max_ttl in the file");
            }
            return agents.run(server.config(), server.id());
        }
        if (given.hasMatchedOption("--config") || given.hasMatchedOption("--name")) {
            throw new CliException(
                    ExitCode.USAGE, "--dev makes its own configuration: leave out --config and --name, or --dev");
        }
        return DevServer.ofEnvironment().run(agents, maxTtl, spec.commandLine().getOut());
    }
}
