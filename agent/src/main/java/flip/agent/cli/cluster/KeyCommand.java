package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.api.KeyReport;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Replaces the key of a running cluster. */
@Command(
        name = "key",
        description = {
            "Replaces the key, without a restart.",
            "That takes three commands: add, use, remove. Each acts on all servers, and is refused if it would cut one off."
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            KeyCommand.Add.class,
            KeyCommand.Use.class,
            KeyCommand.Remove.class,
            KeyCommand.ListKeys.class
        },
        footer = {"  flip key add", "  flip key use 5be0c1a7", "  flip key remove 90d1e2f3"})
final class KeyCommand {

    @Command(
            name = "add",
            description = {"Makes a new key, which all servers accept."},
            footer = {"  flip key add"})
    static final class Add implements Callable<Integer> {

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.AddKey());
        }
    }

    @Command(
            name = "use",
            description = {"Has all servers encrypt with that key."},
            footer = {"  flip key use 5be0c1a7"})
    static final class Use implements Callable<Integer> {
        @Parameters(
                index = "0",
                paramLabel = "KEY",
                description = "The id of the key, as `flip key list` shows it.")
        private String key = "";

        @Option(
                names = "--without",
                paramLabel = "ID",
                description = "Go on although this server may be cut off. Repeat it for more.")
        private List<String> without = List.of();

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.UseKey(key, without));
        }
    }

    @Command(
            name = "remove",
            description = {"Has all servers forget that key."},
            footer = {"  flip key remove 90d1e2f3"})
    static final class Remove implements Callable<Integer> {
        @Parameters(
                index = "0",
                paramLabel = "KEY",
                description = "The id of the key, as `flip key list` shows it.")
        private String key = "";

        @Option(
                names = "--without",
                paramLabel = "ID",
                description = "Go on although this server may be cut off. Repeat it for more.")
        private List<String> without = List.of();

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.RemoveKey(key, without));
        }
    }

    @Command(
            name = "list",
            description = "Shows which servers have which key. It prints no secret.",
            exitCodeList = {
                "0:The keys are listed.",
                "1:This server is in no cluster.",
                "3:No agent answers."
            },
            footer = "  flip key list")
    static final class ListKeys implements Callable<Integer> {
        @Mixin private QueryCommand question = new QueryCommand();

        @Override
        public Integer call() throws CliException {
            return question.show("/v1/keys", KeyReport.class, ListKeys::lines);
        }

        private static List<String> lines(KeyReport report) {
            Table table = new Table("KEY", "ACCEPTED BY", "USED BY");
            report.keys()
                    .forEach(
                            it ->
                                    table.add(
                                            it.id(),
                                            CommandClient.names(it.heldBy()),
                                            CommandClient.names(it.usedBy())));
            List<String> lines =
                    new ArrayList<>(table.lines(TextColors.ofOutput(), Terminal.columns()));
            report.silent().forEach(it -> lines.add(it + " does not answer"));
            return lines;
        }
    }
}
