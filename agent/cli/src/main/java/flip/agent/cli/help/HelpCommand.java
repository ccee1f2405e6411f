package flip.agent.cli.help;

import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Explains a command, as its {@code --help} does. */
@Command(
        name = "help",
        description = "Shows the help of a command, with examples.",
        exitCodeList = "0:The help was shown.",
        footer = {"  flip help", "  flip help status", "  flip help debug dump"})
public final class HelpCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "The command to explain.")
    private List<String> names = List.of();

    @Override
    public Integer call() throws CliException {
        CommandLine command = spec.parent().commandLine();
        for (String name : names) {
            CommandLine next = command.getSubcommands().get(name);
            if (next == null) {
                throw new CliException(ExitCode.USAGE, UsageError.noCommand(name, command.getCommandSpec()));
            }
            command = next;
        }
        command.usage(spec.commandLine().getOut());
        return 0;
    }
}
