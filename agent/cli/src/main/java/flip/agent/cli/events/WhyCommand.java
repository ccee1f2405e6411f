package flip.agent.cli.events;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import flip.agent.api.ApiJson;
import flip.agent.api.Explanation;
import flip.agent.api.Failover;
import flip.agent.api.IncidentReport;
import flip.agent.api.StatusReport;
import flip.agent.cli.common.AdminClient;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.cli.common.Terminal;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.Severity;
import flip.systems.failover.Stage;
import flip.systems.placement.MoveCause;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows a failover as a time line, and why an address is where it is. */
@Command(
        name = "why",
        description = {
            "Explains the last failover, or why an address is where it is.",
            "Shows the last failover that a failure has caused, and mentions the planned moves since. If nothing has"
                    + " failed, it shows the last planned move. You get a timeline, with advice on what would have"
                    + " shortened the downtime. Run it on the new owner, which has the most accurate times.",
            "If several failovers happened together, as after the loss of a rack, it first sums up which servers"
                    + " failed and what moved where, and then shows the timeline of the slowest move.",
            "If you name an address or job, it first shows which server that is assigned to, and"
                    + " what would make it move. To see whether that server really holds it, run `flip status`."
        },
        exitCodeList = {
            "0:The explanation was printed.",
            "1:The agent remembers no failover, or there is no such address or job.",
            "3:No agent answers."
        },
        footer = {"  flip why", "  flip why 10.0.0.50"})
public final class WhyCommand implements Callable<Integer> {
    private static final int COLUMNS = 80;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--id",
            paramLabel = "NUMBER",
            description = "Show the failover with this number. Each server numbers its failovers separately.")
    private Optional<Long> id = Optional.empty();

    @Mixin
    private EventFilter filter = new EventFilter();

    @Option(
            names = "--json",
            description = "Print the failover as JSON. If you name an address, the object has the members"
                    + " `placement` and `failover`.")
    private boolean json;

    @Mixin
    private AdminClient client = new AdminClient();

    static List<Failover> failovers(AdminClient client) throws CliException {
        return List.of(client.get("/v1/failovers").<Failover[]>as(text -> ApiJson.read(text, Failover[].class)));
    }

    @Override
    public Integer call() throws CliException {
        List<Failover> all = failovers(client);
        StatusReport status = client.status();
        if (!json) {
            printPresentOutage(status);
        }
        List<Failover> filtered = all.stream().filter(filter::matches).toList();
        List<Failover> matching =
                filtered.stream().filter(it -> id.orElse(it.id()) == it.id()).toList();
        PrintWriter out = spec.commandLine().getOut();
        if (filter.datum().isPresent()) {
            Explanation placement = explain(filter.datum().get());
            if (json) {
                out.println(ApiJson.write(new Answer(placement, Iterables.getLast(matching, null))));
                return 0;
            }
            if (status.problems().stream().anyMatch(it -> it.code() == ProblemCode.NO_QUORUM)) {
                out.println("Without a quorum, this server knows only the last state that was agreed:");
            }
            ExplanationTable.lines(placement, hasRoleCheck(status, placement.system()))
                    .forEach(out::println);
            if (matching.isEmpty() && id.isEmpty()) {
                return 0;
            }
            out.println();
        }
        if (matching.isEmpty()) {
            throw new CliException(
                    ExitCode.FAILED,
                    all.isEmpty()
                            ? "this agent has seen no failover yet; `flip why ADDRESS` explains why an address is"
                                    + " where it is"
                            : "no failover matches; this agent remembers failovers %d to %d"
                                    .formatted(
                                            all.get(0).id(),
                                            all.get(all.size() - 1).id()));
        }
        if (json) {
            out.println(ApiJson.write(matching.getLast()));
            return 0;
        }
        // The failback would often hide the failure that the reader looks for.
        Failover last = Streams.findLast(
                        matching.stream().filter(it -> it.cause().isUnplanned()))
                .orElse(matching.getLast());
        IncidentReport incident = incidentOf(last, filtered);
        Failover shown = id.isPresent() ? last : incident.slowest();
        List<String> lines = new ArrayList<>();
        if (incident.failovers().size() > 1) {
            lines.addAll(overview(incident, shown, all.get(0)));
        }
        lines.addAll(timeline(shown, status.server()));
        List<Failover> since =
                matching.stream().filter(it -> it.id() > last.id()).toList();
        if (!since.isEmpty()) {
            IncidentReport latest = incidentOf(since.getLast(), filtered);
            lines.add("");
            lines.add("Moved as planned since then: %s. Run `flip why --id %d` for the latest (%s)."
                    .formatted(IncidentReport.of(since).affected(), latest.slowestId(), latest.cause()));
        }
        lines.forEach(line -> out.println(Terminal.wrapped(line, COLUMNS)));
        return 0;
    }

    /** A reader who names an address asks for one move of it alone. */
    private IncidentReport incidentOf(Failover failover, List<Failover> journal) {
        return IncidentReport.all(filter.datum().isPresent() ? List.of(failover) : journal).stream()
                .filter(it -> it.failovers().contains(failover))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> overview(IncidentReport incident, Failover shown, Failover oldestRemembered) {
        List<String> lines = new ArrayList<>(new IncidentText(incident).lines(COLUMNS));
        if (oldestRemembered.id() > 1 && incident.failovers().contains(oldestRemembered)) {
            lines.add("More may have moved, because this agent remembers no failover before number %d."
                    .formatted(oldestRemembered.id()));
        }
        lines.add("");
        if (shown.equals(incident.slowest()) && shown.gapMs() != null) {
            lines.add("The slowest move:");
        }
        return lines;
    }

    /** What {@code --json} prints for an address or job. */
    private record Answer(Explanation placement, @Nullable Failover failover) {}

    private static boolean hasRoleCheck(StatusReport status, String system) {
        return status.servers().values().stream()
                .map(server -> server.checks().get(system))
                .anyMatch(check -> check != null && !check.role().isEmpty());
    }

    private Explanation explain(String datum) throws CliException {
        AdminClient.Response answer = client.get(
                "/v1/explain?system=" + URLEncoder.encode(filter.system().orElse(""), StandardCharsets.UTF_8)
                        + "&datum=" + URLEncoder.encode(datum, StandardCharsets.UTF_8));
        if (!answer.isOk()) {
            throw new CliException(ExitCode.FAILED, answer.errorMessage());
        }
        return answer.as(text -> ApiJson.read(text, Explanation.class));
    }

    /** An outage without a quorum is no failover yet, but it is what the reader asks about. */
    private void printPresentOutage(StatusReport status) {
        status.problems().stream()
                .filter(it -> it.severity() == Severity.CRITICAL)
                .findFirst()
                .map(it -> (filter.matches(it) ? "Now: " : "Elsewhere: ") + it.message() + ". See `flip status`.")
                .map(it -> Terminal.wrapped(it, COLUMNS) + "\n")
                .ifPresent(spec.commandLine().getOut()::println);
        spec.commandLine().getOut().flush();
    }

    private static List<String> timeline(Failover failover, String self) {
        List<String> lines = new ArrayList<>();
        lines.add("Failover " + failover.id() + ": " + failover.summary() + ".");
        lines.add("Result: " + failover.gapText() + ".");
        if (!failover.steps().isEmpty()) {
            lines.add("");
            failover.steps().forEach(step -> lines.add(line(failover, step)));
            lines.add("");
        }
        if (failover.steps().stream().anyMatch(Failover.Step::estimated)) {
            lines.add("~ marks a time that is estimated from the lease, or from when a report arrived.");
        }
        boolean isMeasured = failover.steps().stream().anyMatch(it -> it.step() == Stage.ACQUIRED && !it.estimated());
        if (failover.endedAt() == null) {
            lines.add("`flip status` shows what the move is waiting for.");
        } else if (!isMeasured && !failover.to().isEmpty() && !failover.to().contains(self)) {
            lines.add("The new owner may know more: run `flip why` on "
                    + failover.to().get(0) + ".");
        }
        if (!failover.advice().isEmpty()) {
            lines.add(failover.advice());
        }
        return lines;
    }

    private static String line(Failover failover, Failover.Step step) {
        Duration offset = Duration.between(Instant.parse(failover.startedAt()), Instant.parse(step.time()));
        String what = switch (step.step()) {
            case LAST_SERVED -> step.server() + " was last seen working";
            case LAST_HEARD -> step.server() + " was last heard";
            case SUSPECTED -> step.server() + " was suspected";
            case AGREED ->
                failover.to().isEmpty() ? "a quorum agreed that no server can take it" : "a quorum agreed on the move";
            case RELEASED ->
                step.server()
                        + (failover.cause() == MoveCause.SERVER_DOWN ? " lost the right to hold it" : " released it");
            case ACQUIRED -> step.server() + " acquired it";
        };
        return String.format(
                Locale.ROOT,
                "%s %s %+9.3f s  %s",
                step.estimated() ? "~" : " ",
                TimeText.format(step.time()),
                offset.toMillis() / 1000.0,
                what);
    }
}
