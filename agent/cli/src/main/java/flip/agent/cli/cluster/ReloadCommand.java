package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.cli.common.CliException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Has the agent read its file again, and reports the outcome. */
@Command(
        name = "reload",
        description = {
            "Has the agent read its file again, and tells the outcome.",
            "A changed file comes into force on all servers if its `version` is higher. `flip apply` needs no version. `systemctl reload flip` runs this command."
        },
        footer = {"  flip reload"})
final class ReloadCommand implements Callable<Integer> {
    @Mixin
    private CommandClient client = new CommandClient();

    @Override
    public Integer call() throws CliException {
        return client.run(new AdminCommand.Reload());
    }
}
