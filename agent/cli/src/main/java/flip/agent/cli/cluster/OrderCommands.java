package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Commands that give an order, or end one. */
public final class OrderCommands {
    private OrderCommands() {}

    /** All commands of this package. */
    public static List<Object> all(InputStream in) {
        return List.of(
                new DrainCommand(),
                new Undrain(),
                new Move(),
                new Failback(),
                new Pause(),
                new Resume(),
                new DrillCommand(in),
                new WaitCommand(),
                new DataCommand(),
                ServerCommand.create(in),
                new ApplyCommand(in),
                new ReloadCommand(),
                new ConfigCommand(in),
                KeyCommand.create(in));
    }

    @Command(
            name = "undrain",
            description = {
                "Gives a drained server its addresses back.",
                "With a manual failback, they return only after `flip failback`.",
                "Name what the drain has named. A system also ends the drains of its single addresses."
            },
            footer = {"  flip undrain web1", "  flip undrain web1 10.0.0.50"})
    static final class Undrain implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "ID", description = "The server.")
        private String server = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "SYSTEM",
                description = "Only this system. An address that only one system has needs none.")
        private String system = "";

        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "ADDRESS",
                description = "Only this address or job, with its whole group.")
        private String datum = "";

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.Undrain(server, system, datum));
        }
    }

    @Command(
            name = "move",
            description = {
                "Moves one address to another server, and keeps it there.",
                "It still fails over when that server fails, and returns unless the failback is manual. `flip failback` ends this."
            },
            footer = {"  flip move 10.0.0.50 web2", "  flip move ip 10.0.0.50 web2 --for 1h"})
    static final class Move implements Callable<Integer> {
        @Parameters(
                paramLabel = "[SYSTEM] ADDRESS ID",
                hideParamSyntax = true,
                description =
                        "The address or job, and the server that gets it with its whole group. Name the system if several have it.")
        private List<String> words = List.of();

        @Mixin
        private OrderOptions options = new OrderOptions();

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            if (words.size() < 2 || words.size() > 3) {
                throw new CliException(
                        ExitCode.USAGE, "name an address or job, and a server: flip move 10.0.0.50 web2");
            }
            return client.run(new AdminCommand.Move(
                    words.size() == 3 ? words.get(0) : "",
                    words.get(words.size() - 2),
                    words.get(words.size() - 1),
                    options.duration,
                    options.reason));
        }
    }

    @Command(
            name = "failback",
            description = {
                "Sends addresses back to their home servers.",
                "It ends each `flip move`. Without an address, it also ends the waits for a failback, forgives failed scripts, and evens out the servers."
            },
            footer = {"  flip failback --dry-run", "  flip failback 10.0.0.50"})
    static final class Failback implements Callable<Integer> {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "SYSTEM",
                description = "The system, such as ip. An address that only one system has needs none.")
        private String system = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "ADDRESS",
                description = "The address or job. Its whole group goes with it.")
        private String datum = "";

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.Failback(system, datum));
        }
    }

    @Command(
            name = "pause",
            description = {
                "Runs no script, and fails nothing over, on all servers.",
                "It is for work on what flip manages. A server that stops or loses its lease still releases its addresses. Nobody takes them before `flip resume`."
            },
            footer = {"  flip pause --for 15m --reason 'new nginx'"})
    static final class Pause implements Callable<Integer> {
        @Mixin
        private OrderOptions options = new OrderOptions();

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.Pause(options.duration, options.reason));
        }
    }

    @Command(
            name = "resume",
            description = {"Ends the pause."},
            footer = {"  flip resume"})
    static final class Resume implements Callable<Integer> {

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.Resume());
        }
    }
}
