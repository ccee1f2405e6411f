package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.cli.common.CliException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Adds and removes data. */
@Command(
        name = "data",
        description = {"Adds or removes addresses."},
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {DataCommand.Add.class, DataCommand.Remove.class},
        footer = {"  flip data add ip 10.0.0.51", "  flip data remove ip 10.0.0.51"})
final class DataCommand {

    @Command(
            name = "add",
            description = {
                "Adds addresses to a system.",
                "Each goes to the server that has the least. Nothing else moves."
            },
            footer = {"  flip data add ip 10.0.0.51 10.0.0.52"})
    static final class Add implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "SYSTEM", description = "The system, such as ip.")
        private String system = "";

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "DATUM", description = "The addresses or jobs.")
        private List<String> data = List.of();

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.AddData(system, data));
        }
    }

    @Command(
            name = "remove",
            description = {"Removes addresses from a system, and from their servers."},
            footer = {"  flip data remove ip 10.0.0.51"})
    static final class Remove implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "SYSTEM", description = "The system, such as ip.")
        private String system = "";

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "DATUM", description = "The addresses or jobs.")
        private List<String> data = List.of();

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.RemoveData(system, data));
        }
    }
}
