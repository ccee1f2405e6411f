package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.api.KeyReport;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import flip.agent.config.value.SharedSecrets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Replaces the key of a running cluster. */
@Command(
        name = "key",
        description = {
            "Generates a cluster key, or replaces it without a restart.",
            "The cluster key is the shared secret with which the agents encrypt their messages. To replace"
                    + " it, run three commands in turn: add, use and remove. Each acts on all servers, and is refused"
                    + " if it would cut a server off from the cluster."
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {"  flip key add", "  flip key use 5be0c1a7", "  flip key remove 90d1e2f3"})
final class KeyCommand {
    private KeyCommand() {}

    static CommandLine create(InputStream in) {
        return new CommandLine(new KeyCommand())
                .addSubcommand(new Add(in))
                .addSubcommand(new Use())
                .addSubcommand(new Remove())
                .addSubcommand(new ListKeys())
                .addSubcommand(new Generate());
    }

    @Command(
            name = "add",
            description = {
                "Makes all servers accept an additional cluster key.",
                "This is the first step in replacing the key. flip generates the new key, unless you"
                        + " supply one with --key-file."
            },
            footer = {"  flip key add", "  vault kv get -field=key secret/flip | flip key add --key-file -"})
    static final class Add implements Callable<Integer> {
        private final InputStream in;

        @Option(
                names = "--key-file",
                paramLabel = "FILE",
                description = "Read the key from the first line of this file. Write - for standard input.")
        private Optional<String> keyFile = Optional.empty();

        @Mixin
        private CommandClient client = new CommandClient();

        Add(InputStream in) {
            this.in = in;
        }

        @Override
        public Integer call() throws CliException {
            if (keyFile.isEmpty()) {
                return client.run(new AdminCommand.AddKey(""));
            }
            String secret = read(keyFile.get());
            // Whoever answers gets the key, so it must be the real agent.
            var _ = client.agent().status();
            client.agent().requireTrustedAgent();
            return client.run(new AdminCommand.AddKey(secret));
        }

        private String read(String name) throws CliException {
            boolean isInput = name.equals("-");
            try {
                return isInput ? SharedSecrets.read(in) : SharedSecrets.read(Path.of(name));
            } catch (IOException e) {
                // The name is not repeated: it may be the key itself, given by mistake.
                throw new CliException(
                        ExitCode.FAILED,
                        (isInput ? "the standard input " : "the key file ")
                                + e.getMessage()
                                + ": it must contain one line with the key");
            }
        }
    }

    @Command(
            name = "use",
            description = {
                "Makes all servers encrypt their messages with the given key.",
                "This is the second step in replacing the key. The servers still accept the old key"
                        + " until you remove it."
            },
            footer = {"  flip key use 5be0c1a7"})
    static final class Use implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "KEY", description = "The id of the key, as `flip key list` shows it.")
        private String key = "";

        @Option(
                names = "--without",
                paramLabel = "ID",
                description = "Continue even if this server would be cut off. You can repeat this option.")
        private List<String> without = List.of();

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.UseKey(key, without));
        }
    }

    @Command(
            name = "remove",
            description = {
                "Removes a cluster key from all servers.",
                "This is the last step in replacing the key. Afterwards, run `flip config --save` on"
                        + " each server to update its flip.json."
            },
            footer = {"  flip key remove 90d1e2f3"})
    static final class Remove implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "KEY", description = "The id of the key, as `flip key list` shows it.")
        private String key = "";

        @Option(
                names = "--without",
                paramLabel = "ID",
                description = "Continue even if this server would be cut off. You can repeat this option.")
        private List<String> without = List.of();

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.RemoveKey(key, without));
        }
    }

    @Command(
            name = "list",
            description = "Shows which keys each server accepts and uses. It prints only their ids.",
            exitCodeList = {"0:The keys were listed.", "1:This server has not joined a cluster.", "3:No agent answers."
            },
            footer = "  flip key list")
    static final class ListKeys implements Callable<Integer> {
        @Mixin
        private QueryCommand query = new QueryCommand();

        @Override
        public Integer call() throws CliException {
            return query.show("/v1/keys", KeyReport.class, ListKeys::lines);
        }

        private static List<String> lines(KeyReport report) {
            Table table = new Table("KEY", "ACCEPTED BY", "USED BY");
            report.keys()
                    .forEach(it ->
                            table.add(it.id(), CommandClient.names(it.heldBy()), CommandClient.names(it.usedBy())));
            List<String> lines = new ArrayList<>(table.lines(TextColors.ofOutput(), Terminal.columns()));
            report.silent().forEach(it -> lines.add(it + " does not answer"));
            return lines;
        }
    }

    @Command(
            name = "generate",
            description = "Prints a new random cluster key for flip.json. It does not need a running agent.",
            exitCodeList = "0:The key was printed.",
            footer = "  flip key generate")
    static final class Generate implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Override
        public Integer call() {
            spec.commandLine().getOut().println(SharedSecrets.random());
            return 0;
        }
    }
}
