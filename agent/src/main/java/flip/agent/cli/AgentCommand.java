package flip.agent.cli;

import flip.agent.cli.common.ServerOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the agent of this server. */
@Command(
        name = "agent",
        description = {
            "Runs the agent of this server in the foreground.",
            "TERM and INT stop it: it hands over what it holds, and leaves. A second signal, at least"
                    + " a second later, ends it at once. HUP has it read its file again; a file with a"
                    + " higher `version` is proposed to the other servers."
        },
        exitCodeList = {
            "0:The agent handed everything over, and left.",
            "1:It could not start, or could not rejoin the cluster. The last line says why.",
            "2:It halted, and an operator must act: the log says how.",
            "3:It left before everything was handed over.",
            "70:An invariant was broken. `flip release` gives up what is still held."
        },
        footer = {"  flip agent", "  flip agent --config web.json --name web1"})
final class AgentCommand implements Callable<Integer> {
    private final Commands.AgentRunner agents;

    @Mixin private ServerOptions server = new ServerOptions();

    AgentCommand(Commands.AgentRunner agents) {
        this.agents = agents;
    }

    @Override
    public Integer call() {
        return agents.run(server.config(), server.id());
    }
}
