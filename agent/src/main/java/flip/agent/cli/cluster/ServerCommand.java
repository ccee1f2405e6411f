package flip.agent.cli.cluster;

import flip.agent.cli.common.CliException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds and removes servers. */
@Command(
        name = "server",
        description = {"Adds or removes a server."},
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {ServerCommand.Add.class, ServerCommand.Remove.class},
        footer = {"  flip server add web3 10.0.0.4", "  flip server remove web1"})
final class ServerCommand {

    @Command(
            name = "add",
            description = {
                "Adds a server, which votes and carries all systems.",
                "It counts for the quorum, and gets its share of the data, when its agent runs. To start that, run `flip config --save` here, and copy the file to the new server."
            },
            footer = {
                "  flip server add web3 10.0.0.4",
                "  flip server add arbiter2 10.0.0.5:2201 --arbiter"
            })
    static final class Add implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "ID", description = "Its name, best its host name.")
        private String server = "";

        @Parameters(
                index = "1",
                paramLabel = "ADDRESS",
                description = "Its address or name, with or without a port.")
        private String address = "";

        @Option(
                names = "--systems",
                paramLabel = "SYSTEM",
                split = ",",
                description = "Carry only these systems.")
        private List<String> systems = List.of();

        @Option(names = "--arbiter", description = "Only vote, and carry no system.")
        private boolean arbiter;

        @Option(names = "--no-vote", description = "Do not count for the quorum.")
        private boolean noVote;

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(
                    "server add",
                    "server",
                    server,
                    "address",
                    address,
                    "systems",
                    systems,
                    "arbiter",
                    arbiter,
                    "no_vote",
                    noVote);
        }
    }

    @Command(
            name = "remove",
            description = {
                "Removes a server, running or not.",
                "Its data go to the others, and the quorum shrinks with the voters."
            },
            footer = {"  flip server remove web1"})
    static final class Remove implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "ID", description = "The server.")
        private String server = "";

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run("server remove", "server", server);
        }
    }
}
