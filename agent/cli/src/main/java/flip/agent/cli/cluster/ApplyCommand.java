package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.api.CommandResponse;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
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
            "To deploy or roll back, install the file as this server's own, and apply that. Any other file counts as a change by command."
        },
        footer = {"  flip config > new.json", "  flip apply new.json", "  flip apply --yes /etc/flip/flip.json"})
final class ApplyCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The new configuration.")
    private Path file = Path.of("");

    @Option(
            names = "--force",
            description = "Also undo changes that were made by command. With --yes alone, such a file is refused.")
    private boolean force;

    @Mixin
    private final ConfirmationPrompt consent;

    @Mixin
    private CommandClient client = new CommandClient();

    ApplyCommand(InputStream in) {
        consent = new ConfirmationPrompt(in);
    }

    @Override
    public Integer call() throws CliException, IOException {
        // Who is asked sees a warning first, so a yes is on purpose.
        boolean mayUndo = force || (consent.asks() && !client.isDryRun());
        AdminCommand command =
                new AdminCommand.Apply(ClusterPartReader.read(file, client.err(), ExitCode.FAILED), mayUndo);
        CommandResponse preview = client.preview(command);
        if (client.isDryRun()) {
            return client.print(preview);
        }
        if (!preview.outcome().equals(CommandResponse.UNCHANGED)) {
            client.printPreview(preview);
            consent.require("Apply this?");
        }
        // What the operator has seen is applied, or nothing.
        return client.run(command, preview);
    }
}
