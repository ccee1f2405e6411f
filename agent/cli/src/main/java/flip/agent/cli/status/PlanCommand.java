package flip.agent.cli.status;

import flip.agent.api.ApiJson;
import flip.agent.api.ElectionReport;
import flip.agent.api.PlanPreview;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ConfigText;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.json.Problem;
import flip.agent.config.json.Problems;
import flip.systems.catalog.ClusterSpec;
import flip.systems.forecast.Forecaster;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows which server would hold what. */
@Command(
        name = "plan",
        description = {
            "Shows which server would hold what if some servers failed or came back.",
            "It marks each address or job that would not be served, and says why: for example, the quorum"
                    + " would be lost, flip is paused, or the remaining server fails its health check.",
            "Nothing is moved. Servers that you do not name keep the state in which the agent on"
                    + " this host sees them. With --config, they and the witness are assumed to work.",
            "Without --config, --down also lists the election leaders that would be lost."
        },
        exitCodeList = {
            "0:The plan is shown.",
            "1:The configuration file cannot be used, or there is no such server.",
            "2:With --check: something would not be served.",
            "3:No agent answers."
        },
        footer = {"  flip plan --down web1", "  flip plan --down web1,web2 --check", "  flip plan --config new.json"})
public final class PlanCommand implements Callable<Integer> {
    /** Allows spaces, so that a list can be pasted from the output of another command. */
    private static final String SEPARATOR = " *, *";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--down",
            paramLabel = "ID",
            split = SEPARATOR,
            splitSynopsisLabel = ",",
            description = "Assume that these servers crash. Separate them with commas, or repeat the option.")
    private List<String> down = List.of();

    @Option(
            names = "--up",
            paramLabel = "ID",
            split = SEPARATOR,
            splitSynopsisLabel = ",",
            description = "Assume that these servers are up and healthy.")
    private List<String> up = List.of();

    @Option(
            names = "--all",
            description =
                    "List every address and job. Above 20, the default is to list only those that would not be served.")
    private boolean all;

    @Option(names = "--check", description = "Exit with 2 if any address or job would not be served.")
    private boolean check;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description =
                    "Show the plan for this configuration file, without asking an agent. The cluster key is not needed.")
    private Optional<Path> config = Optional.empty();

    @Mixin
    private AdminClient client = new AdminClient();

    @Option(
            names = "--json",
            description =
                    "Print JSON, which has {\"served\": true or false, \"systems\": {NAME: {ADDRESS: [SERVER, ...]}}} and more.")
    private boolean json;

    @Override
    public Integer call() throws CliException {
        PlanPreview plan = config.isPresent() ? forecast(clusterSpec(config.get())) : fetch();
        PlanPreview.Quorum quorum = plan.quorum();
        if (quorum.isLost()) {
            warn("warning: there would be no quorum (" + quorum.detail() + "), so nothing would fail over");
        } else if (plan.paused()) {
            warn("warning: flip is paused, so nothing fails over until `flip resume`");
        }
        if (config.isEmpty() && !down.isEmpty()) {
            warnOfLeaders(quorum.isLost() ? client.status().servers().keySet() : down);
        }
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(plan.toJson());
        } else {
            new PlanTable(TextColors.ofOutput(), Terminal.columns())
                    .lines(plan, all)
                    .forEach(out::println);
        }
        out.flush();
        return check && !plan.served() ? ExitCode.CRITICAL : 0;
    }

    /** Names the leaders on the servers that would give no more permits. */
    private void warnOfLeaders(Collection<String> servers) throws CliException {
        ElectionReport elections = ApiJson.read(ElectionPages.readAll(client), ElectionReport.class);
        for (String server : new TreeSet<>(servers)) {
            List<ElectionReport.LockReport> locks = elections.locksOn(server);
            if (!locks.isEmpty()) {
                warn("warning: " + ElectionReport.leaders(locks) + " on " + server + " would be lost");
            }
        }
    }

    private void warn(String warning) {
        spec.commandLine().getErr().println(Terminal.wrapped(warning, Terminal.columns()));
    }

    private String path() {
        StringBuilder path = new StringBuilder("/v1/plan");
        for (Map.Entry<String, List<String>> each : List.of(Map.entry("down", down), Map.entry("up", up))) {
            for (String id : each.getValue()) {
                path.append(path.indexOf("?") < 0 ? '?' : '&')
                        .append(each.getKey())
                        .append('=')
                        .append(URLEncoder.encode(id, StandardCharsets.UTF_8));
            }
        }
        return path.toString();
    }

    private PlanPreview fetch() throws CliException {
        AdminClient.Response answer = client.get(path());
        if (!answer.isOk()) {
            throw new CliException(ExitCode.FAILED, answer.errorMessage());
        }
        return answer.as(PlanPreview::fromJson);
    }

    private PlanPreview forecast(ClusterSpec file) throws CliException {
        try {
            return PlanPreview.of(Forecaster.ofFile(file), down, up);
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()));
        }
    }

    /** Reads the cluster's part of a file. That needs neither the cluster key nor anything else of this host. */
    private static ClusterSpec clusterSpec(Path file) throws CliException {
        Problems problems = ConfigText.read(file, false, ExitCode.FAILED);
        return ConfigurationFile.checkOffline(problems)
                .orElseThrow(() -> new CliException(ExitCode.FAILED, Problem.errors(problems.all())));
    }
}
