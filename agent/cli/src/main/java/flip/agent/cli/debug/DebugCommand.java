package flip.agent.cli.debug;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Groups the commands that show afterwards what an agent did. */
@Command(
        name = "debug",
        description = "Records what an agent did and replays it, to track down a bug.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {DumpCommand.class, ReplayCommand.class},
        footer = {"  flip debug dump -o web1.dump.gz", "  flip debug replay web1.dump.gz"})
public final class DebugCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
