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
            "Has the agent read its file again, and tells the outcome.",
            "The offered programs count at once, and so does the key unless `flip key` has replaced it. The rest comes into force on all servers if its `version` is higher, removals too. If it only differs, the exit code is 2: use `flip apply`. `systemctl reload flip` runs this command."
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
