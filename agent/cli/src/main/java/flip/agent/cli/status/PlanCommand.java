package flip.agent.cli.status;

import flip.agent.api.ApiJson;
import flip.agent.api.ElectionReport;
import flip.agent.api.PlanPreview;
import flip.agent.api.StatusReport;
import flip.agent.api.WitnessReport;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.Table;
import flip.agent.cli.common.Terminal;
import flip.agent.cli.common.TextColors;
import flip.agent.config.ConfigurationFile;
import flip.agent.config.LocalIdSource;
import flip.agent.config.ReadResult;
import flip.membership.protocol.ClusterConfig;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Witness;
import flip.systems.catalog.ClusterSpec;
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
import java.util.stream.Stream;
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
            "Nothing is moved. Servers that you do not name keep the state in which the agent on"
                    + " this host sees them. With --config, they are assumed to be up.",
            "Without --config, --down also lists the election leaders that would be lost."
        },
        exitCodeList = {
            "0:The plan is shown.",
            "1:The configuration file cannot be used, or there is no such server.",
            "3:No agent answers."
        },
        footer = {"  flip plan --down web1", "  flip plan --config new.json"})
public final class PlanCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--down", paramLabel = "ID", description = "Assume that this server is down. May be repeated.")
    private List<String> down = List.of();

    @Option(names = "--up", paramLabel = "ID", description = "Assume that this server is up. May be repeated.")
    private List<String> up = List.of();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Show the plan for this configuration file, without asking an agent.")
    private Optional<Path> config = Optional.empty();

    @Mixin
    private AdminClient client = new AdminClient();

    @Option(names = "--json", description = "Print JSON: {\"systems\": {NAME: {ADDRESS: [SERVER, ...]}}}.")
    private boolean json;

    @Override
    public Integer call() throws CliException {
        PrintWriter out = spec.commandLine().getOut();
        PlanPreview.Answer planned;
        PlanPreview.Answer current;
        if (config.isPresent()) {
            ClusterSpec clusterSpec = clusterSpec(config.get());
            planned = answer(clusterSpec, down, up);
            current = answer(clusterSpec, List.of(), List.of());
            ClusterConfig configuration = clusterSpec.configuration();
            checkQuorum(
                    configuration.roster().voters().stream().map(ServerId::value),
                    !configuration.witness().equals(Witness.NONE),
                    configuration.quorum());
        } else {
            planned = fetch(path());
            current = json ? planned : fetch("/v1/plan");
            StatusReport status = client.status();
            boolean hasQuorum = checkQuorum(
                    status.servers().entrySet().stream()
                            .filter(it -> it.getValue().voter())
                            .filter(it -> answers(status, it.getKey()))
                            .map(Map.Entry::getKey),
                    witnessVotes(status),
                    status.quorum().need());
            if (!down.isEmpty()) {
                warnOfLeaders(hasQuorum ? down : status.servers().keySet());
            }
        }
        if (json) {
            out.println(planned.toJson());
        } else {
            table(current, planned)
                    .lines(TextColors.ofOutput(), Terminal.columns())
                    .forEach(out::println);
        }
        out.flush();
        return 0;
    }

    /** Once a server has the casting vote, the witness counts only together with that server. */
    private boolean witnessVotes(StatusReport status) {
        WitnessReport witness = status.witness();
        if (witness == null) {
            return false;
        }
        String holder = witness.winner();
        return holder.isEmpty()
                ? witness.state().equals(WitnessReport.READY)
                : answers(status, holder) && !down.contains(holder);
    }

    private boolean answers(StatusReport status, String id) {
        StatusReport.ServerReport server = status.servers().get(id);
        return (server != null && server.reached()) || id.equals(status.server()) || up.contains(id);
    }

    /** Returns whether a quorum is left, and warns if not. A plan assumes that one agrees to it. */
    private boolean checkQuorum(Stream<String> voters, boolean witnessVotes, int quorum) {
        long left = voters.filter(it -> !down.contains(it)).count() + (witnessVotes ? 1 : 0);
        if (left < quorum) {
            String warning =
                    "warning: there would be no quorum for this plan (%d of %d needed voters). Nothing would fail over, and with \"no_quorum_policy\": \"stop\" no server would hold anything"
                            .formatted(left, quorum);
            warn(warning);
        }
        return left >= quorum;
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

    private static Table table(PlanPreview.Answer current, PlanPreview.Answer planned) {
        TextColors textColors = TextColors.ofOutput();
        Table table = new Table(
                "SYSTEM",
                Table.dataHeading(planned.systems().values().stream().flatMap(it -> it.keySet().stream())),
                "SERVER",
                "");
        planned.systems()
                .forEach((system, data) -> data.forEach((datum, servers) -> table.add(
                        system,
                        textColors.strong(datum),
                        servers.isEmpty() ? unowned(planned, system, textColors) : joinNames(servers),
                        textColors.warning(describeMove(current.owners(system, datum), servers)))));
        return table;
    }

    private static String unowned(PlanPreview.Answer plan, String system, TextColors textColors) {
        return plan.followedPath(system)
                .map(path -> "next leader of " + path)
                .orElse(plan.hasRoleCheck(system) ? "next primary" : textColors.bad("no owner"));
    }

    private static String describeMove(List<String> before, List<String> after) {
        if (before.equals(after)) {
            return "";
        }
        return before.isEmpty() ? "has no owner now" : "moves from " + joinNames(before);
    }

    private static String joinNames(List<String> servers) {
        return String.join(", ", servers);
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

    private PlanPreview.Answer fetch(String path) throws CliException {
        AdminClient.Response answer = client.get(path);
        if (!answer.isOk()) {
            throw new CliException(ExitCode.FAILED, answer.errorMessage());
        }
        return answer.as(PlanPreview.Answer::fromJson);
    }

    private static PlanPreview.Answer answer(ClusterSpec clusterSpec, List<String> down, List<String> up)
            throws CliException {
        try {
            return PlanPreview.answer(clusterSpec, PlanPreview.allUp(clusterSpec), down, up);
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()));
        }
    }

    /** Reads the cluster's part of a file, whichever server this host is. */
    static ClusterSpec clusterSpec(Path file) throws CliException {
        ReadResult readResult = ConfigurationFile.read(file, new LocalIdSource.Anyone(), false);
        if (readResult instanceof ReadResult.Accepted accepted) {
            return accepted.settings().clusterSpec();
        }
        throw new CliException(ExitCode.FAILED, readResult.errors());
    }
}
