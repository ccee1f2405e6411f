package flip.agent.cli.status;

import flip.agent.api.ApiJson;
import flip.agent.api.ElectionReport;
import flip.agent.api.StatusReport;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows the cluster as the agent of this host sees it. */
@Command(
        name = "status",
        description = {
            "Shows the cluster status, any problems with their remedies, and which server holds each address or"
                    + " job.",
            "It asks the agent on this host, so you see the cluster as this server sees it."
        },
        exitCodeList = {
            "0:The cluster is healthy.",
            "1:Degraded: the cluster works, but something is wrong.",
            "2:Critical: an address or job has no owner or is not served, there is no quorum, or the agent has"
                    + " stalled.",
            "3:Unknown: no agent answers, or the command line is wrong."
        },
        footer = {"  flip status", "  flip status --watch"})
public final class StatusCommand implements Callable<Integer> {
    private static final long WATCH_PERIOD_MS = 1000;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--json", description = "Print the status as JSON.")
    private boolean json;

    @Option(
            names = "--all",
            description =
                    "List every address and job. Above 20, the default is to list only those that have a problem.")
    private boolean all;

    @Option(
            names = "--details",
            description = "Also show leases, round-trip times, the epoch, and what releases the addresses if the"
                    + " agent is killed.")
    private boolean details;

    @Option(
            names = "--elections",
            description = "Show only the leader elections: all paths that are used on this server, and all locks in"
                    + " the cluster. With --json, the values are included.")
    private boolean elections;

    @Option(names = "--watch", description = "Refresh the status every second, until interrupted.")
    private boolean watch;

    @Mixin
    private AdminClient client = new AdminClient();

    @Override
    public Integer call() throws CliException, InterruptedException {
        TextColors textColors = TextColors.ofOutput();
        while (watch) {
            String text;
            try {
                text = render(client.get("/v1/status"), textColors);
            } catch (CliException e) {
                text = "flip: " + e.getMessage() + "\n";
            }
            print((TextColors.isTerminal(1) && !json ? Terminal.CLEAR : "") + text);
            if (spec.commandLine().getOut().checkError()) {
                return 0; // The reader has closed the pipe.
            }
            Thread.sleep(WATCH_PERIOD_MS);
        }
        AdminClient.Response answer = client.get("/v1/status");
        print(render(answer, textColors));
        return switch (answer.as(StatusReport::fromJson).health()) {
            case HEALTHY -> 0;
            case DEGRADED -> ExitCode.DEGRADED;
            case CRITICAL -> ExitCode.CRITICAL;
        };
    }

    private String render(AdminClient.Response answer, TextColors textColors) throws CliException {
        StatusReport report = answer.as(StatusReport::fromJson);
        if (elections) {
            return renderElections(textColors);
        }
        if (json) {
            return answer.body();
        }

        StatusTable table = new StatusTable(textColors, Terminal.columns());
        List<String> lines = new ArrayList<>(table.lines(report, all));
        if (details) {
            lines.addAll(table.details(report));
        }
        return String.join("\n", lines) + "\n";
    }

    private String renderElections(TextColors textColors) throws CliException {
        String text = ElectionPages.readAll(client);
        ElectionTable table = new ElectionTable(textColors, Terminal.columns());
        return (json ? text : String.join("\n", table.lines(ApiJson.read(text, ElectionReport.class)))) + "\n";
    }

    private void print(String text) {
        spec.commandLine().getOut().print(text);
        spec.commandLine().getOut().flush();
    }
}
