package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.cli.common.CliException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Empties a server. */
@Command(
        name = "drain",
        description = {
            "Empties a server for maintenance. It still votes.",
            "Its addresses move one after the other, and only to servers that are ready. It stays empty after a restart, and even when no other server is left.",
            "The agent goes on after Ctrl-C. `flip undrain` stops it."
        },
        footer = {"  flip drain web1 --reason 'new kernel'", "  flip drain web1 --for 2h"})
final class DrainCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "ID", description = "The server.")
    private String server = "";

    @Mixin
    private ConstraintOptions note = new ConstraintOptions();

    @Option(names = "--at-once", description = "Move all addresses together, as always with more than 32.")
    private boolean atOnce;

    @Mixin
    private CommandClient client = new CommandClient();

    @Override
    public Integer call() throws CliException {
        return client.run(new AdminCommand.Drain(server, atOnce, note.length, note.reason));
    }
}
