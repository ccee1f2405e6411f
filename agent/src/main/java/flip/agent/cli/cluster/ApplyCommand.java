package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.api.CommandResponse;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.AgreedSpecReader;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.json.Problems;
import flip.membership.protocol.ServerId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Puts a configuration in force. */
@Command(
        name = "apply",
        description = {
            "Puts a changed configuration in force on all servers.",
            "It shows the differences and what would move, and asks. The file needs no key, and no higher version. Orders stay."
        },
        footer = {"  flip config > new.json", "  flip apply new.json"})
final class ApplyCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The new configuration.")
    private Path file = Path.of("");

    @Mixin private final ConfirmationPrompt consent;

    @Mixin private CommandClient client = new CommandClient();

    ApplyCommand(InputStream in) {
        consent = new ConfirmationPrompt(in);
    }

    @Override
    public Integer call() throws CliException, IOException {
        AdminCommand command = new AdminCommand.Apply(clusterPart());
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

    /** Reads the file here, so that no key leaves it, and each error has its line. */
    private String clusterPart() throws CliException {
        Problems problems;
        try {
            problems = new Problems(file.toString(), ConfigurationFile.text(file), false);
        } catch (ConfigurationFile.UnreadableFileException e) {
            throw new CliException(
                    ExitCode.FAILED, file + ": " + e.getMessage() + ". " + e.remedy());
        }
        try {
            return new AgreedSpecReader(new ServerId("nobody"))
                    .check(problems)
                    .configuration()
                    .text();
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.FAILED, file + " has errors: nothing changes");
        } finally {
            problems.all().forEach(problem -> client.err().println(problem.report()));
        }
    }
}
