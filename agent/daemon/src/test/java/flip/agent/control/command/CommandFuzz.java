package flip.agent.control.command;

import flip.agent.api.ApiJson;
import flip.agent.api.BadRequestException;
import flip.agent.api.Caller;
import flip.agent.api.CommandException;
import flip.agent.api.CommandRequest;
import flip.agent.config.AgreedSpecReader;
import flip.agent.fuzz.Folder;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.SystemSpec;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionException;

/**
 * Fuzz test: each line is the body of an order. It is refused in words and changes nothing, or makes a document that
 * every server reads alike.
 */
public final class CommandFuzz {
    private static final int MAX_ORDERS = 12;

    private CommandFuzz() {}

    /** Entry point of the fuzzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        try (Folder folder = new Folder()) {
            InstantCluster cluster = new InstantCluster(folder.path());
            new String(input, StandardCharsets.UTF_8).lines().limit(MAX_ORDERS).forEach(body -> give(cluster, body));
        }
    }

    private static void give(InstantCluster cluster, String body) {
        ClusterConfig before = cluster.document.configuration();
        try {
            ApiJson.write(cluster.commandExecutor
                    .execute(CommandRequest.of(body), new Caller("ann"))
                    .join());
        } catch (IllegalArgumentException | CompletionException e) {
            Throwable refusal = e instanceof CompletionException ? e.getCause() : e;
            boolean isInWords =
                    (refusal instanceof CommandException it && !it.code().equals(CommandException.UNKNOWN))
                            || refusal instanceof BadRequestException;
            if (!isInWords || !cluster.document.configuration().equals(before)) {
                throw new AssertionError("no clean refusal of " + body, e);
            }
            return;
        }
        ClusterConfig made = cluster.document.configuration();
        for (ServerId server : made.roster().ids()) {
            if (!new AgreedSpecReader(server).read(made.text()).configuration().equals(made)) {
                throw new AssertionError(server + " reads another document after " + body);
            }
        }
        for (SystemSpec spec : cluster.document.systems().values()) {
            for (DataGroup group : spec.groups()) {
                ApiJson.write(cluster.commandExecutor.explain(spec.name(), group.name()));
            }
        }
    }
}
