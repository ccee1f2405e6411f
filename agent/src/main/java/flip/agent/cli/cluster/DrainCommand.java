package flip.agent.cli.cluster;

import flip.agent.api.CommandRequest;
import flip.agent.api.CommandResponse;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.os.ShellQuoting;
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

    @Mixin private ConstraintOptions note = new ConstraintOptions();

    @Option(
            names = "--at-once",
            description = "Move all addresses together, as always with more than 32.")
    private boolean atOnce;

    @Mixin private CommandClient client = new CommandClient();

    @Override
    public Integer call() throws CliException {
        Map<String, Object> drain =
                CommandClient.request(
                        "drain", "server", server, "for", note.length, "reason", note.reason);
        CommandResponse preview = client.send(drain, true);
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
                CommandResponse step = step(group.get(0), group.get(1), revision);
                revision = step.revision();
                if (!step.complete()) {
                    throw new CliException(
                            ExitCode.UNFINISHED,
                            group.get(1)
                                    + " has not arrived at its next server: see `flip status`");
                }
            }
            CommandResponse last = client.send(drain, false);
            String message =
                    last.message()
                            + ": "
                            + preview.moves().size()
                            + (last.complete()
                                    ? " data went, one after the other"
                                    : " data were to go");
            return client.print(
                    new CommandResponse(
                            last.outcome(),
                            last.revision(),
                            message,
                            last.undo(),
                            List.of(),
                            preview.moves(),
                            last.warnings(),
                            last.complete()));
        } catch (CliException e) {
            if (revision == preview.revision()) {
                throw e;
            }
            throw new CliException(
                    ExitCode.UNFINISHED,
                    e.getMessage()
                            + "\n"
                            + server
                            + " is partly drained: run this again, or `"
                            + ShellQuoting.flip("undrain", server)
                            + "`");
        }
    }

    private CommandResponse step(String system, String group, long revision) throws CliException {
        return client.send(
                CommandClient.request(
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
                        CommandRequest.DRAIN_STEP,
                        "revision",
                        revision),
                false);
    }
}
