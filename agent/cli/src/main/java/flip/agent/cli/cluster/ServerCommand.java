package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.api.CommandResponse;
import flip.agent.cli.common.CliException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds and removes servers. */
@Command(
        name = "server",
        description = {"Adds or removes a server."},
        synopsisSubcommandLabel = "COMMAND",
        footer = {"  flip server add web3 10.0.0.4", "  flip server remove web1"})
final class ServerCommand {
    private ServerCommand() {}

    /** Makes the command with its subcommands. They read the operator's answers from the stream. */
    static CommandLine create(InputStream in) {
        return new CommandLine(new ServerCommand()).addSubcommand(new Add()).addSubcommand(new Remove(in));
    }

    @Command(
            name = "add",
            description = {
                "Adds a server, which votes and carries all systems.",
                "Above seven servers it gets no vote, if five others have one. An arbiter always votes.",
                "Its vote counts, and it gets its share of the addresses, when its agent runs. To start that, run `flip config --save` here, and copy the file to the new server."
            },
            footer = {"  flip server add web3 10.0.0.4", "  flip server add arbiter2 10.0.0.5:2201 --arbiter"})
    static final class Add implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "ID", description = "Its name, best its host name.")
        private String server = "";

        @Parameters(
                index = "1",
                paramLabel = "ADDRESS",
                description = "Its address or name, with or without a port. For several networks: 10.0.0.4,10.1.0.4.")
        private String address = "";

        @Option(names = "--systems", paramLabel = "SYSTEM", split = ",", description = "Carry only these systems.")
        private List<String> systems = List.of();

        @Option(names = "--arbiter", description = "Only vote, and carry no system.")
        private boolean arbiter;

        @Option(names = "--no-vote", description = "Do not count for the quorum.")
        private boolean noVote;

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.AddServer(server, address, systems, arbiter, noVote));
        }
    }

    @Command(
            name = "remove",
            description = {
                "Removes a server, running or not.",
                "Its addresses and jobs go to the others, and the quorum shrinks with the voters. It asks first if the cluster would tolerate fewer failures."
            },
            footer = {"  flip server remove web1"})
    static final class Remove implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "ID", description = "The server.")
        private String server = "";

        @Mixin
        private CommandClient client = new CommandClient();

        @Mixin
        private final ConfirmationPrompt confirmation;

        Remove(InputStream in) {
            confirmation = new ConfirmationPrompt(in);
        }

        @Override
        public Integer call() throws CliException, IOException {
            AdminCommand command = new AdminCommand.RemoveServer(server);
            CommandResponse preview = client.preview(command);
            if (client.isDryRun()) {
                return client.print(preview);
            }
            if (!preview.warnings().isEmpty()) {
                client.printPreview(preview);
                confirmation.require("Remove " + server + "?");
            }
            return client.run(command, preview);
        }
    }
}
