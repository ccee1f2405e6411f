package flip.agent.cli.cluster;

import com.google.common.base.Ascii;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import flip.agent.api.Readiness;
import flip.agent.api.Selection;
import flip.agent.api.StatusReport;
import flip.agent.api.StatusReport.DatumReport;
import flip.agent.api.WitnessReport;
import flip.agent.cli.common.CliException;
import flip.agent.cli.common.ExitCode;
import flip.agent.config.json.Durations;
import flip.agent.config.json.Json;
import flip.agent.config.json.SourcePosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Waits for a state of the cluster. */
@Command(
        name = "wait",
        description = {
            "Waits until the cluster or this server reaches a given state.",
            "Use it in deployment scripts. It also waits for an agent that is still starting. If you give"
                    + " several conditions, they must all be met at the same time."
        },
        exitCodeList = {
            "0:The conditions are met.",
            "1:There is no such address, job or server.",
            "2:The timeout has expired.",
            "3:No agent answers in time, or access is denied."
        },
        footer = {"  flip wait --healthy --timeout 2m", "  flip wait --ready", "  flip wait --owner 10.0.0.50 web2"})
final class WaitCommand implements Callable<Integer> {
    private static final Duration POLL_PERIOD = Duration.ofMillis(200);

    /** The output of {@code --json}. */
    private record Result(boolean met, long waitedMs, String message) {}

    /** A condition, and the present state in words. */
    private record State(boolean met, String text) {}

    @Option(
            names = "--healthy",
            description =
                    "Wait until `flip status` reports healthy, and both servers have finished testing the witness,"
                            + " if there is one.")
    private boolean healthy;

    @Option(
            names = "--ready",
            description = "Wait until this server is up, holds what is assigned to it, and could take over more."
                    + " In a rolling restart, wait for this before you go on to the next server.")
    private boolean ready;

    @Option(
            names = "--owner",
            arity = "2",
            paramLabel = "ADDRESS SERVER",
            hideParamSyntax = true,
            description = "Wait until the server holds this address or job. Write SYSTEM/ADDRESS if the address"
                    + " is in several systems. You can repeat this option.")
    private List<String> owners = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Give up after this time. With 0s, check only once. Default: 60s.")
    private String timeout = "60s";

    @Mixin
    private QueryCommand query = new QueryCommand();

    @Override
    public Integer call() throws CliException {
        if (!healthy && !ready && owners.isEmpty()) {
            throw new CliException(
                    ExitCode.USAGE, "say what to wait for: --healthy, --ready, or --owner ADDRESS SERVER");
        }
        Optional<Duration> limit = Durations.of(new Json.TextNode(SourcePosition.WHOLE, timeout));
        if (limit.isEmpty()) {
            throw new CliException(ExitCode.USAGE, "--timeout " + timeout + " is not a duration: write 30s, 10m or 2h");
        }
        Stopwatch watch = Stopwatch.createStarted();
        while (true) {
            State state;
            int code = ExitCode.UNFINISHED;
            try {
                state = check(query.client().status());
            } catch (CliException e) {
                if (!e.isRetryable()) {
                    throw e;
                }
                state = new State(false, String.valueOf(e.getMessage()));
                code = ExitCode.NO_AGENT;
            }
            Result result = new Result(state.met(), watch.elapsed().toMillis(), state.text());
            if (state.met()) {
                return query.print(result, List.of(state.text()));
            }
            if (watch.elapsed().compareTo(limit.get()) >= 0) {
                query.print(result, List.of());
                throw new CliException(code, "gave up after " + timeout + ": " + state.text());
            }
            Uninterruptibles.sleepUninterruptibly(POLL_PERIOD);
        }
    }

    private State check(StatusReport report) throws CliException {
        List<State> states = new ArrayList<>();
        if (healthy) {
            states.add(health(report));
        }
        if (ready) {
            states.add(Readiness.obstacle(report)
                    .map(why -> new State(false, why))
                    .orElse(new State(true, report.server() + " is ready")));
        }
        for (List<String> pair : Lists.partition(owners, 2)) {
            states.add(owner(report, pair.get(0), pair.get(1)));
        }
        return states.stream()
                .filter(it -> !it.met())
                .findFirst()
                .orElse(new State(true, String.join("; ", Lists.transform(states, State::text))));
    }

    private static State health(StatusReport report) {
        boolean isHealthy = report.health() == StatusReport.Health.HEALTHY;
        WitnessReport witness = report.witness();
        // The status reports a witness that a server cannot use only after several tries.
        if (isHealthy && witness != null && witness.state().equals(WitnessReport.UNTESTED)) {
            return new State(false, "the servers have not both finished testing the witness");
        }
        String why = report.problems().stream()
                .findFirst()
                .map(it -> ": " + it.message())
                .orElse("");
        return new State(
                isHealthy, "the cluster is " + Ascii.toLowerCase(report.health().name()) + why);
    }

    private static State owner(StatusReport report, String name, String server) throws CliException {
        // Without a lease, even the names may be those of an old configuration.
        if (!report.lease().held()) {
            return new State(false, report.server() + " has no lease, so it cannot tell who holds " + name);
        }
        if (!report.servers().containsKey(server)) {
            throw new CliException(
                    ExitCode.FAILED,
                    "there is no server "
                            + server
                            + "; the servers are "
                            + report.servers().keySet());
        }
        DatumReport datum = find(report, name);
        boolean isHeld = datum.held().contains(server);
        if (isHeld && !datum.intended().contains(server)) {
            return new State(false, name + " is leaving " + server);
        }
        return new State(
                isHeld,
                datum.held().isEmpty()
                        ? "no server is known to hold " + name
                        : name + " is on " + String.join(", ", datum.held()));
    }

    private static DatumReport find(StatusReport report, String name) throws CliException {
        Map<String, DatumReport> found = new TreeMap<>();
        report.systems().forEach((system, content) -> {
            String bare = name.startsWith(system + "/") ? name.substring(system.length() + 1) : name;
            Maps.filterKeys(content.data(), id -> id.equals(name) || Selection.matches(bare, id))
                    .forEach((id, datum) -> found.put(system + "/" + id, datum));
        });
        if (found.size() != 1) {
            throw new CliException(
                    ExitCode.FAILED,
                    found.isEmpty()
                            ? "there is no address or job " + name + "; `flip status --all` lists them"
                            : "several systems contain " + name + ": write one of " + found.keySet());
        }
        return found.values().iterator().next();
    }
}
