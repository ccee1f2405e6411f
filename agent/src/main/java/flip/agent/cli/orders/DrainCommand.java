package flip.agent.cli.orders;

import flip.agent.api.OrderAnswer;
import flip.agent.api.OrderRequest;
import flip.agent.cli.common.CommandFailed;
import flip.agent.cli.common.ExitCode;
import flip.agent.os.ShellWords;
import java.util.List;
import java.util.Map;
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
            "Its addresses move one after the other, and only to servers that are ready. It stays empty after a restart, and even when no other server is left."
        },
        footer = {"  flip drain web1 --reason 'new kernel'", "  flip drain web1 --for 2h"})
final class DrainCommand implements Callable<Integer> {
    /** Most groups that move one after the other. A step takes up to a heartbeat. */
    private static final int MAX_STEPS = 32;

    /** Life of a step. If this command is ended half-way, the data return after that. */
    private static final String STEP_LENGTH = "10m";

    @Parameters(index = "0", paramLabel = "ID", description = "The server.")
    private String server = "";

    @Mixin private OrderNote note = new OrderNote();

    @Option(
            names = "--at-once",
            description = "Move all addresses together, as always with more than 32.")
    private boolean atOnce;

    @Mixin private OrderClient client = new OrderClient();

    @Override
    public Integer call() throws CommandFailed {
        Map<String, Object> drain =
                OrderClient.request(
                        "drain", "server", server, "for", note.length, "reason", note.reason);
        OrderAnswer preview = client.send(drain, true);
        if (client.isDryRun()) {
            return client.print(preview);
        }
        // A new owner waits until the old one has released all that moves. So each group has a
        // turn.
        List<List<String>> groups =
                preview.moves().stream()
                        .map(it -> List.of(it.system(), it.group()))
                        .distinct()
                        .toList();
        if (atOnce || groups.size() < 2 || groups.size() > MAX_STEPS) {
            return client.print(client.send(drain, false));
        }
        long revision = preview.revision();
        try {
            for (List<String> group : groups) {
                OrderAnswer step = step(group.get(0), group.get(1), revision);
                revision = step.revision();
                if (!step.complete()) {
                    throw new CommandFailed(
                            ExitCode.UNFINISHED,
                            group.get(1)
                                    + " has not arrived at its next server: see `flip status`");
                }
            }
            OrderAnswer last = client.send(drain, false);
            String message =
                    last.message()
                            + ": "
                            + preview.moves().size()
                            + (last.complete()
                                    ? " data went, one after the other"
                                    : " data were to go");
            return client.print(
                    new OrderAnswer(
                            last.outcome(),
                            last.revision(),
                            message,
                            last.undo(),
                            List.of(),
                            preview.moves(),
                            last.complete()));
        } catch (CommandFailed e) {
            if (revision == preview.revision()) {
                throw e;
            }
            throw new CommandFailed(
                    ExitCode.UNFINISHED,
                    e.getMessage()
                            + "\n"
                            + server
                            + " is partly drained: run this again, or `"
                            + ShellWords.flip("undrain", server)
                            + "`");
        }
    }

    private OrderAnswer step(String system, String group, long revision) throws CommandFailed {
        return client.send(
                OrderClient.request(
                        "ban",
                        "server",
                        server,
                        "system",
                        system,
                        "datum",
                        group,
                        "for",
                        STEP_LENGTH,
                        "reason",
                        OrderRequest.DRAIN_STEP,
                        "revision",
                        revision),
                false);
    }
}
