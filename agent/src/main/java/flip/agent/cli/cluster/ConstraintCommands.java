package flip.agent.cli.cluster;

import flip.agent.cli.common.CliException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Commands that give an order, or end one. */
public final class ConstraintCommands {
    private ConstraintCommands() {}

    /** All commands of this package, in the order of the help. */
    public static List<Object> all(InputStream in) {
        return List.of(
                new ExplainCommand(),
                new DrainCommand(),
                new Undrain(),
                new Move(),
                new Failback(),
                new Ban(),
                new Unban(),
                new Pause(),
                new Resume(),
                new DataCommand(),
                ServerCommand.create(in),
                new ApplyCommand(in),
                new ConfigCommand(in),
                new KeyCommand());
    }

    @Command(
            name = "undrain",
            description = {"Gives a drained server its addresses back."},
            footer = {"  flip undrain web1"})
    static final class Undrain implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "ID", description = "The server.")
        private String server = "";

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run("undrain", "server", server);
        }
    }

    @Command(
            name = "move",
            description = {
                "Moves one address to another server, and keeps it there.",
                "It still fails over when that server fails, and returns when that is back. `flip failback` ends this."
            },
            footer = {"  flip move ip 10.0.0.50 web2", "  flip move ip 10.0.0.50 web2 --for 1h"})
    static final class Move implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "SYSTEM", description = "The system, such as ip.")
        private String system = "";

        @Parameters(
                index = "1",
                paramLabel = "DATUM",
                description = "The address or job. Its whole group goes with it.")
        private String datum = "";

        @Parameters(index = "2", paramLabel = "ID", description = "The server that gets it.")
        private String server = "";

        @Mixin private ConstraintOptions note = new ConstraintOptions();

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(
                    "move",
                    "system",
                    system,
                    "datum",
                    datum,
                    "server",
                    server,
                    "for",
                    note.length,
                    "reason",
                    note.reason);
        }
    }

    @Command(
            name = "failback",
            description = {
                "Sends addresses back to their home servers.",
                "It ends each `flip move`. Without a datum, it also ends the waits for a failback, forgives failed scripts, and evens out the servers."
            },
            footer = {"  flip failback --dry-run", "  flip failback ip 10.0.0.50"})
    static final class Failback implements Callable<Integer> {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "SYSTEM",
                description = "The system, such as ip.")
        private String system = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "DATUM",
                description = "The address or job. Its whole group goes with it.")
        private String datum = "";

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run("failback", "system", system, "datum", datum);
        }
    }

    @Command(
            name = "ban",
            description = {
                "Keeps a system, or one address, away from a server.",
                "That holds even when no other server is left."
            },
            footer = {"  flip ban web1 ip 10.0.0.50 --for 10m"})
    static final class Ban implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "ID", description = "The server.")
        private String server = "";

        @Parameters(index = "1", paramLabel = "SYSTEM", description = "The system, such as ip.")
        private String system = "";

        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "DATUM",
                description = "The address or job. Its whole group goes with it.")
        private String datum = "";

        @Mixin private ConstraintOptions note = new ConstraintOptions();

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(
                    "ban",
                    "server",
                    server,
                    "system",
                    system,
                    "datum",
                    datum,
                    "for",
                    note.length,
                    "reason",
                    note.reason);
        }
    }

    @Command(
            name = "unban",
            description = {
                "Ends a ban.",
                "Without a datum, it ends all bans of the server from that system."
            },
            footer = {"  flip unban web1 ip"})
    static final class Unban implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "ID", description = "The server.")
        private String server = "";

        @Parameters(index = "1", paramLabel = "SYSTEM", description = "The system, such as ip.")
        private String system = "";

        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "DATUM",
                description = "The address or job. Its whole group goes with it.")
        private String datum = "";

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run("unban", "server", server, "system", system, "datum", datum);
        }
    }

    @Command(
            name = "pause",
            description = {
                "Runs no script, and fails nothing over, on all servers.",
                "It is for work on what flip manages. A server that stops or loses its lease still releases its data. Nobody takes them before `flip resume`."
            },
            footer = {"  flip pause --for 15m --reason 'new nginx'"})
    static final class Pause implements Callable<Integer> {
        @Mixin private ConstraintOptions note = new ConstraintOptions();

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run("pause", "for", note.length, "reason", note.reason);
        }
    }

    @Command(
            name = "resume",
            description = {"Ends the pause."},
            footer = {"  flip resume"})
    static final class Resume implements Callable<Integer> {

        @Mixin private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run("resume");
        }
    }
}
