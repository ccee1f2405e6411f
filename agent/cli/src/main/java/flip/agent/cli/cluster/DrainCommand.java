package flip.agent.cli.cluster;

import flip.agent.api.AdminCommand;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import java.time.Duration;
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
            "Its leaders are asked to resign. The command waits until they have stopped, and says who leads now.",
            "With a system or an address, only that is kept away from the server.",
            "A drain that has begun goes on after Ctrl-C. `flip undrain` stops it."
        },
        footer = {
            "  flip drain web1 --reason 'new kernel'",
            "  flip drain web1 10.0.0.50 --for 2h",
            "  flip drain --for-reboot && systemctl reboot"
        })
final class DrainCommand implements Callable<Integer> {
    private static final Duration REBOOT_TIMEOUT = Duration.ofHours(1);

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ID",
            description = "The server. Only --for-reboot needs none.")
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
    private OrderOptions options = new OrderOptions();

    @Option(names = "--at-once", description = "Move all addresses together, as always with more than 32.")
    private boolean atOnce;

    @Option(
            names = "--for-reboot",
            description =
                    "Wait up to an hour for this server's turn to reboot: until the cluster can spare it, and no other one has its turn."
                            + " The drain ends when the server is back and works, or after 10 minutes without a reboot.")
    private boolean forReboot;

    @Mixin
    private CommandClient client = new CommandClient();

    @Override
    public Integer call() throws CliException {
        if (server.isEmpty() && !forReboot) {
            throw new CliException(ExitCode.USAGE, "name the server, as in `flip drain web1`");
        }
        String id = server.isEmpty() ? client.agent().status().server() : server;
        AdminCommand drain =
                new AdminCommand.Drain(id, system, datum, atOnce, forReboot, options.duration, options.reason);
        return forReboot && !client.isDryRun() ? client.runWhenPossible(drain, REBOOT_TIMEOUT) : client.run(drain);
    }
}
