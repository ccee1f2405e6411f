package flip.agent.cli;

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
            "Prints this agent's token for the page and the API.",
            "The admin token allows drain, move, pause and failback. Only the management socket tells it."
        },
        exitCodeList = {"0:The token is printed.", "1:The agent has no such token.", "3:No agent answers."},
        footer = {"  sudo flip token", "  sudo flip token --read | install -m 600 /dev/stdin read.token"})
final class TokenCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--read", description = "Print the token that may only read.")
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
                    "this agent has no such token: set admin.http and restart it, or see `flip status` for a problem with the token's file");
        }
        spec.commandLine().getOut().println(json ? ApiJson.write(Map.of("token", token)) : token);
        return 0;
    }
}
