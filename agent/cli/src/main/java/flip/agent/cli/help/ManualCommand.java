package flip.agent.cli.help;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.os.FlipVersion;
import flip.agent.os.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes the manual pages and the completion for shells: a part of the installation. */
@Command(
        name = "manual",
        hidden = true,
        description = "Writes the manual pages and the bash completion.",
        exitCodeList = {"0:They were written.", "1:They could not be written."},
        footer = "  flip manual /usr/share")
public final class ManualCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "DIRECTORY", description = "The directory to write to, such as /usr/share.")
    private Path folder = Path.of("");

    @Override
    public Integer call() throws CliException {
        CommandLine flip = spec.root().commandLine();
        Path completions = folder.resolve("bash-completion/completions");
        try {
            Files.createDirectories(completions);
            Files.writeString(completions.resolve(flip.getCommandName()), BashCompletion.of(flip));
            writePages(flip, Files.createDirectories(folder.resolve("man/man1")));
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, "the manual cannot be written: " + IoErrors.reason(e));
        }
        return 0;
    }

    /** One page for a command, and one for each command below it. */
    private static void writePages(CommandLine command, Path pages) throws IOException {
        CommandSpec described = command.getCommandSpec();
        if (!described.usageMessage().hidden()) {
            Files.writeString(
                    pages.resolve(ManPage.name(described) + ".1"),
                    ManPage.of(described, "flip " + FlipVersion.ofJar()));
            for (CommandLine below : command.getSubcommands().values()) {
                writePages(below, pages);
            }
        }
    }
}
