package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.api.ApiJson;
import flip.agent.api.CommandResponse;
import flip.agent.api.ConfigReport;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Puts a configuration in force. */
@Command(
        name = "apply",
        description = {
            "Puts a changed configuration in force on all servers.",
            "It shows the differences and what would move, and asks. The file needs no key, and no higher version. Orders stay.",
            "--yes is not enough for a change that removes an address, a job or a server, or weakens the protection from two owners. Nor is it for a new health check that fails on every server. That needs --force, or an answer."
        },
        footer = {"  flip apply", "  flip config > new.json", "  flip apply new.json"})
final class ApplyCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", arity = "0..1", description = "The new configuration (this server's own file).")
    private Optional<Path> file = Optional.empty();

    @Option(names = "--force", description = "Do not ask, whatever the change removes or weakens.")
    private boolean force;

    @Mixin
    private final ConfirmationPrompt confirmation;

    @Mixin
    private CommandClient client = new CommandClient();

    ApplyCommand(InputStream in) {
        confirmation = new ConfirmationPrompt(in);
    }

    @Override
    public Integer call() throws CliException, IOException {
        Path path = file.isPresent() ? file.get() : ownFile();
        // The prompt follows the warnings, so an answer counts as --force.
        AdminCommand command = new AdminCommand.Apply(
                ClusterPartReader.read(path, client.err(), ExitCode.FAILED), force || confirmation.asks());
        CommandResponse preview = client.preview(command);
        if (client.isDryRun()) {
            return client.print(preview);
        }
        if (!preview.outcome().equals(CommandResponse.UNCHANGED)) {
            client.printPreview(preview);
            if (!force) {
                confirmation.require("Apply this?");
            }
        }
        // What the operator has seen is applied, or nothing.
        return client.run(command, preview);
    }

    private Path ownFile() throws CliException {
        AdminClient.Response answer = client.agent().get("/v1/config");
        if (!answer.isOk()) {
            throw new CliException(ExitCode.FAILED, "refused: " + answer.errorMessage());
        }
        client.agent().requireTrustedAgent(); // Its answer names the file that is read, and sent to it.
        return Path.of(answer.<ConfigReport>as(text -> ApiJson.read(text, ConfigReport.class))
                .file());
    }
}
