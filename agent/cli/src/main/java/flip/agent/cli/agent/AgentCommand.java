package flip.agent.cli.agent;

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
            "Runs the agent, which is the flip daemon, in the foreground.",
            "On TERM or INT, the agent hands its addresses and jobs over to the other servers and leaves"
                    + " the cluster. A second signal, at least a second later, ends it at once, also while it waits for a `down` script that keeps failing. With `linger`, the agent first finishes its open connections, and a second signal only ends that wait. On HUP, it reads its"
                    + " configuration file again, as with `flip reload`."
        },
        exitCodeList = {
            "0:The agent handed everything over and left the cluster.",
            "1:It could not start, or could not rejoin the cluster. The last line of the log says why.",
            "2:It halted, or has no valid configuration. The log says what you need to do.",
            "3:It left the cluster before everything was handed over.",
            "70:An internal safety check failed. Run `flip release` to release what is still held."
        },
        footer = {"  flip agent", "  flip agent --config web.json --name web1", "  flip agent --dev"})
public final class AgentCommand implements Callable<Integer> {
    private final AgentRunner agents;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(
            names = "--dev",
            description = "Run a cluster of one server on the loopback interface, to try out leader elections."
                    + " This needs neither root nor a configuration file. The agent listens on"
                    + " FLIP_ELECT_SOCKET, if that is set.")
    private boolean dev;

    @Option(
            names = "--max-ttl",
            paramLabel = "TIME",
            description = "With --dev: the longest ttl that a candidate may ask for, from 2s to 120s. Default: 15s.")
    private String maxTtl = ClusterSpec.DEFAULT_MAX_TTL.toSeconds() + "s";

    public AgentCommand(AgentRunner agents) {
        this.agents = agents;
    }

    @Override
    public Integer call() throws CliException {
        ParseResult given = spec.commandLine().getParseResult();
        if (!dev) {
            if (given.hasMatchedOption("--max-ttl")) {
                throw new CliException(
                        ExitCode.USAGE, "--max-ttl needs --dev: for a real cluster, set max_ttl in flip.json");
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
