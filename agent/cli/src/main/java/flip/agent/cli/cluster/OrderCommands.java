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
                new Disable(),
                new Enable(),
                new Pause(),
                new Resume(),
                new DrillCommand(in),
                new WaitCommand(),
                new DataCommand(),
                ServerCommand.create(in),
                new ApplyCommand(in),
                new ReloadCommand(),
                new ConfigCommand(in),
                new WitnessCommand(in),
                KeyCommand.create(in));
    }

    @Command(
            name = "undrain",
            description = {
                "Ends a drain, so that the server gets its addresses back.",
                "If a system has \"failback\": \"manual\", its addresses return only when you run `flip failback`.",
                "Give the same server, system and address as you gave to `flip drain`. If you name a"
                        + " system, the drains of its individual addresses end too."
            },
            footer = {"  flip undrain web1", "  flip undrain web1 10.0.0.50"})
    static final class Undrain implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "ID", description = "The drained server, or several separated by commas.")
        private String server = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "SYSTEM",
                description = "End only the drain of this system. You can leave it out before an address that is"
                        + " in only one system.")
        private String system = "";

        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "ADDRESS",
                description = "End only the drain of this address or job, and of the rest of its group.")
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
                "Moves an address or job to another server, and keeps it there.",
                "The address still fails over if that server fails, and returns to it afterwards, unless"
                        + " the system has \"failback\": \"manual\". To end the move, run `flip failback`."
            },
            footer = {"  flip move 10.0.0.50 web2", "  flip move ip 10.0.0.50 web2 --for 1h"})
    static final class Move implements Callable<Integer> {
        @Parameters(
                paramLabel = "[SYSTEM] ADDRESS ID",
                hideParamSyntax = true,
                description = "The address or job, and the server to move it to. The rest of its group moves with"
                        + " it. Put the name of the system first if the address is in several systems.")
        private List<String> words = List.of();

        @Mixin
        private OrderOptions options = new OrderOptions();

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            if (words.size() < 2 || words.size() > 3) {
                throw new CliException(
                        ExitCode.USAGE, "name an address or job, and a server, as in `flip move 10.0.0.50 web2`");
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
                "Returns addresses to their preferred servers.",
                "Use it to undo `flip move`, or to let a server that has recovered preempt the current"
                        + " owner now. By default that happens automatically, but the setting `failback` can delay it"
                        + " or leave it to this command, like preempt_delay and nopreempt in keepalived.",
                "If you name no address, the command ends every `flip move`, and names each. It also ends all waits for a"
                        + " failback, including flap"
                        + " damping, gives servers whose scripts have failed another try, and spreads the addresses"
                        + " evenly again."
            },
            footer = {"  flip failback --dry-run", "  flip failback 10.0.0.50"})
    static final class Failback implements Callable<Integer> {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "SYSTEM",
                description = "Only this system, such as ip. You can leave it out before an address that is in"
                        + " only one system.")
        private String system = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "ADDRESS",
                description = "Only this address or job, together with the rest of its group.")
        private String datum = "";

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.Failback(system, datum));
        }
    }

    @Command(
            name = "disable",
            description = {
                "Stops addresses or jobs, and keeps them off all servers.",
                "Use it for one that is broken, so that flip no longer retries it, and it no longer makes drains fail."
                        + " The rest of its group stops with it. It stays in the configuration, and does not count as an outage. To end this, run `flip enable`."
            },
            footer = {"  flip disable 10.0.0.50 --reason 'ticket 4711'", "  flip disable mail tenant7 tenant8 --for 2h"
            })
    static final class Disable implements Callable<Integer> {
        @Mixin
        private ItemNames names = new ItemNames();

        @Mixin
        private OrderOptions options = new OrderOptions();

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(
                    new AdminCommand.Disable(names.system(), names.withCommas(), options.duration, options.reason));
        }
    }

    @Command(
            name = "enable",
            description = {"Starts addresses or jobs again after `flip disable`."},
            footer = {"  flip enable 10.0.0.50"})
    static final class Enable implements Callable<Integer> {
        @Mixin
        private ItemNames names = new ItemNames();

        @Mixin
        private CommandClient client = new CommandClient();

        @Override
        public Integer call() throws CliException {
            return client.run(new AdminCommand.Enable(names.system(), names.withCommas()));
        }
    }

    @Command(
            name = "pause",
            description = {
                "Puts the cluster into maintenance mode, in which nothing fails over.",
                "Use it while you work by hand on the addresses or services that flip manages. Until `flip"
                        + " resume`, flip moves nothing and runs none of your `alive` scripts, on any server. Health checks go on.",
                "A server that is stopped or loses its lease still releases what it holds, and runs `down` to do so."
                        + " When its lease is back, it takes back its addresses, and the jobs and units that were"
                        + " running. A system with your own `alive` waits until the pause ends."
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
            description = {"Ends maintenance mode, so that failover works again."},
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
