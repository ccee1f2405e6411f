package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.api.CommandResponse;
import flip.agent.cli.common.CliException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Has the agent read its file again, and reports the outcome. */
@Command(
        name = "reload",
        description = {
            "Makes the agent read flip.json again, and reports the result.",
            "`systemctl reload flip` runs this command. The list of allowed `programs` takes effect at once"
                    + " on this server, and so does the cluster key, unless it has been replaced with `flip key`.",
            "The cluster's settings are applied to all servers only if the file's `version` is higher than"
                    + " the active one. Nobody is asked, even if the change removes something, but a file that"
                    + " weakens the protection against split brain is refused, and needs `flip apply --force`. If the file"
                    + " differs but its `version` is not higher, the exit code is 2, and you need `flip apply`."
        },
        footer = {"  flip reload"})
final class ReloadCommand implements Callable<Integer> {
    @Mixin
    private CommandClient client = new CommandClient();

    @Override
    public Integer call() throws CliException {
        CommandResponse answer = client.send(new AdminCommand.Reload(), Optional.empty(), client.isDryRun());
        // Nobody was asked, so the operator sees afterwards what has changed.
        if (answer.outcome().equals(CommandResponse.DONE)
                && !answer.differences().isEmpty()) {
            client.printPreview(answer);
        }
        return client.print(answer);
    }
}
