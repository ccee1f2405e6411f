package flip.agent.cli.orders;

import flip.agent.api.OrderAnswer;
import flip.agent.cli.common.CommandFailed;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.AgreedCatalogReader;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.json.Problems;
import flip.membership.protocol.ServerId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Puts a configuration in force. */
@Command(
        name = "apply",
        description = {
            "Puts a changed configuration in force on all servers.",
            "It shows the differences and what would move, and asks. The file needs no key, and no higher version. Orders stay."
        },
        footer = {"  flip config > new.json", "  flip apply new.json"})
final class ApplyCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The new configuration.")
    private Path file = Path.of("");

    @Mixin private final Consent consent;

    @Mixin private OrderClient client = new OrderClient();

    ApplyCommand(InputStream in) {
        consent = new Consent(in);
    }

    @Override
    public Integer call() throws CommandFailed, IOException {
        Map<String, Object> request = OrderClient.request("apply", "configuration", clusterPart());
        OrderAnswer preview = client.send(request, true);
        if (client.isDryRun()) {
            return client.print(preview);
        }
        if (!preview.outcome().equals(OrderAnswer.UNCHANGED)) {
            client.printPreview(preview);
            consent.require("Apply this?");
        }
        // What the operator has seen is applied, or nothing.
        request.put("revision", preview.revision());
        return client.print(client.send(request, false));
    }

    /** Reads the file here, so that no key leaves it, and each error has its line. */
    private String clusterPart() throws CommandFailed {
        Problems problems;
        try {
            problems = new Problems(file.toString(), ConfigurationFile.text(file), false);
        } catch (ConfigurationFile.Unreadable e) {
            throw new CommandFailed(
                    ExitCode.FAILED, file + ": " + e.getMessage() + ". " + e.remedy());
        }
        try {
            return new AgreedCatalogReader(new ServerId("nobody"))
                    .check(problems)
                    .configuration()
                    .text();
        } catch (IllegalArgumentException e) {
            throw new CommandFailed(ExitCode.FAILED, file + " has errors: nothing changes");
        } finally {
            problems.all().forEach(problem -> client.err().println(problem.report()));
        }
    }
}
