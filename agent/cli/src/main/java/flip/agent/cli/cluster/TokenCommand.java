package flip.agent.cli.cluster;

import flip.agent.api.ApiJson;
import flip.agent.api.Tokens;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints a token of the running agent. */
@Command(
        name = "token",
        description = {
            "Prints this agent's access token for the web UI and the API.",
            "By default this is the admin token, which allows drain, move, pause and failback. The agent"
                    + " gives its tokens out only over the management socket, so run the command on the server"
                    + " itself."
        },
        exitCodeList = {"0:The token was printed.", "1:The agent has no such token.", "3:No agent answers."},
        footer = {"  sudo flip token", "  (umask 077 && sudo flip token --read >read.token)"})
public final class TokenCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--read", description = "Print the read-only token instead.")
    private boolean read;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Mixin
    private AdminClient client = new AdminClient();

    @Override
    public Integer call() throws CliException {
        Tokens tokens = client.get("/v1/tokens").as(text -> ApiJson.read(text, Tokens.class));
        String token = read ? tokens.read() : tokens.admin();
        if (token.isEmpty()) {
            throw new CliException(
                    ExitCode.FAILED,
                    "this agent has no such token: set admin.http in flip.json and restart the agent, or"
                            + " check `flip status` for a problem with the token file");
        }
        spec.commandLine().getOut().println(json ? ApiJson.write(Map.of("token", token)) : token);
        return 0;
    }
}
