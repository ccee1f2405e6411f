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
            "Applies a changed configuration to all servers.",
            "It shows what would change and what would move, and then asks for confirmation. The file does"
                    + " not have to contain the cluster key or a higher `version`. Drains, moves and a pause are not"
                    + " affected.",
            "For a risky change, --yes is not enough: you must confirm it at the prompt, or use --force. A"
                    + " change is risky if it removes an address, a job, a server, a check, a `user` or a step,"
                    + " weakens the protection against split brain, or adds a health check that fails on every"
                    + " server, or a role check that fails on the present owner."
        },
        footer = {"  flip apply", "  flip config > new.json", "  flip apply new.json"})
final class ApplyCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "The new configuration. Default: this server's flip.json.")
    private Optional<Path> file = Optional.empty();

    @Option(names = "--force", description = "Do not ask for confirmation, even for a risky change.")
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
