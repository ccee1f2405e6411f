package flip.agent.control.command;

import static flip.agent.os.ShellQuoting.flip;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import flip.agent.api.AdminCommand.Drain;
import flip.agent.api.AgentUnavailableException;
import flip.agent.api.BadRequestException;
import flip.agent.api.CommandException;
import flip.agent.api.CommandResponse;
import flip.agent.api.ElectionReport;
import flip.agent.api.Selection;
import flip.agent.control.change.PlannedChange;
import flip.agent.os.HostBoot;
import flip.agent.runtime.ClusterAccess;
import flip.agent.runtime.ClusterAccess.Agreed;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.Order;
import flip.systems.catalog.Order.Kind;
import flip.systems.catalog.RefusedChangeException;
import flip.systems.catalog.SystemSpec;
import flip.systems.command.Handover;
import flip.systems.command.RebootDrain;
import flip.systems.command.RollingDrain;
import flip.systems.placement.Move;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Drains a server, or several as one change. An instance runs one drain.
 *
 * <p>A drain of a whole server first moves its groups away one by one, each with an order of its own, and takes them
 * back if one fails to arrive. Only then does it place the drain itself. The other drains place their order at once:
 * that of one system or address (a ban), that with {@code --at-once}, and that for a reboot. Each then waits until the
 * server is really free of what it has given up, which includes its leaders and its open connections.
 *
 * <p>{@link Outcome} adds the warnings that all commands share, and {@link Operations} lets a repeated drain join the
 * one that runs.
 */
final class DrainCommands implements CommandHandler {
    /** Time for which the steps of an abandoned drain outlast their handovers. */
    private static final Duration STEP_GRACE = Duration.ofMinutes(10);

    /** Pause before a server that waits for its reboot asks again whether the cluster can spare it. */
    private static final Duration REBOOT_POLL_PERIOD = Duration.ofSeconds(1);

    private final Execution execution;
    private final Drain command;
    private final ClusterAccess cluster;
    private final Supplier<ElectionReport> elections;
    private final HandoverMonitor monitor;

    /** For each system, the time since this drain last set out to move one of its data. */
    private final Map<String, Stopwatch> sinceMove = new HashMap<>();

    /** The servers of the command. They are read whenever it is planned, which precedes everything else. */
    private List<String> servers = List.of();

    /** Those of the servers for which a step was placed. */
    private final Set<String> stepped = new HashSet<>();

    /** The moves of the step that has not arrived yet. */
    private List<Move> movesOfStep = List.of();

    /** The time limit that has reset connections for which this drain was waiting. */
    private Optional<Duration> limitReached = Optional.empty();

    DrainCommands(Execution execution, Drain command, ClusterAccess cluster, Supplier<ElectionReport> elections) {
        this.execution = execution;
        this.command = command;
        this.cluster = cluster;
        this.elections = elections;
        monitor = execution.monitor();
    }

    CommandResponse drain() {
        if (!command.isWhole()
                || command.atOnce()
                || command.forReboot()
                || execution.request().dryRun()) {
            return execution.run(this);
        }
        String server = command.server();
        StepRunner steps = new StepRunner(execution);
        try {
            Optional<CommandResponse> answer = Optional.empty();
            while (answer.isEmpty()) {
                answer = steps.retrying(() -> moveNextGroup(steps)
                        ? Optional.empty()
                        : Optional.of(execution.finish(this, steps.agreed(), steps.arrived())));
            }
            return answer.get();
        } catch (CommandException | BadRequestException | RefusedChangeException | AgentUnavailableException e) {
            if (e instanceof CommandException it && it.code().equals(CommandException.UNKNOWN)) {
                throw e;
            }
            String hint = disableHint(movesOfStep);
            CommandResponse answer = steps.abort(
                    "the drain of " + server,
                    e,
                    draft -> RollingDrain.withoutSteps(draft, servers),
                    flip("undrain", server));
            return answer.with(answer.outcome(), answer.message() + hint);
        }
    }

    /** Moves one group. Returns false if none is left. */
    private boolean moveNextGroup(StepRunner steps) {
        Agreed agreed = steps.agreed();
        if (stepped.stream().anyMatch(it -> RollingDrain.isCancelled(agreed.clusterSpec(), it))) {
            throw new RefusedChangeException("somebody has cancelled it");
        }
        Handover rest = execution.prepare(this, agreed, List.of()).handover();
        List<DataGroupName> groups = RollingDrain.remaining(agreed.clusterSpec(), servers, rest.moves());
        if (groups.isEmpty()) {
            return false;
        }
        Duration lifetime = monitor.timeout(rest).multipliedBy(groups.size()).plus(STEP_GRACE);
        List<String> banned = RollingDrain.serversOfStep(agreed.clusterSpec(), servers, groups.get(0));
        Handover step = steps.placeOrders(Kind.DRAIN_STEP, banned, groups.get(0), lifetime, command.reason());
        stepped.addAll(banned);
        movesOfStep = step.moves();
        steps.await(step, "draining " + command.server() + ", " + groups.size() + " to go");
        movesOfStep = List.of();
        return true;
    }

    // The plan.

    @Override
    public PlannedChange plan(CommandDraft draft) {
        servers = draft.servers(command.server());
        if (command.forReboot()) {
            return planReboot(draft, command.server());
        }
        String ids = String.join(",", servers);
        if (command.isWhole()) {
            RollingDrain.withoutSteps(draft.document(), servers);
            Order.Metadata note = draft.metadata(command.duration(), command.reason());
            return draft.placeOrders(Lists.transform(servers, it -> Order.drain(it, note)), command.duration())
                    .undoneBy(flip("undrain", ids));
        }
        Selection what = draft.selectAfter(command.server(), command.system(), command.datum());
        Order.Metadata note = draft.metadata(command.duration(), command.reason());
        List<Order> bans =
                Lists.transform(servers, it -> new Order(Kind.BAN, it, what.systemName(), what.group(), note));
        return draft.placeOrders(bans, command.duration())
                .undoneBy(flip("undrain", ids, what.systemName(), what.datum()));
    }

    private PlannedChange planReboot(CommandDraft draft, String id) {
        if (servers.size() > 1) {
            throw new BadRequestException(
                    "server", "servers reboot one at a time: run `flip drain --for-reboot` on each of them");
        }
        if (!id.equals(execution.self().value())) {
            throw new BadRequestException(
                    "server", "only %s itself can ask for its reboot: run the command there".formatted(id));
        }
        if (!command.isWhole() || !command.duration().isEmpty()) {
            throw new BadRequestException(
                    "for_reboot", "a drain for a reboot is for the whole server, and ends by itself");
        }
        Order.Metadata metadata = draft.metadata(CommandDraft.NO_DURATION, command.reason());
        return draft.placeOrder(Order.reboot(id, metadata.inBoot(HostBoot.id())), CommandDraft.NO_DURATION)
                .undoneBy(flip("undrain", id));
    }

    @Override
    public ClusterSpec build(CommandDraft draft, PlannedChange change) {
        ClusterSpec next = draft.build(change, change.summary());
        if (command.forReboot()) {
            RebootDrain.whyVoteIsNeeded(execution.self(), draft.agreed().view(), cluster.workingVoters())
                    .ifPresent(why -> {
                        throw new RefusedChangeException(why);
                    });
        }
        return next;
    }

    /** A drain comes here before each of its steps. */
    @Override
    public void check(Handover handover) {
        handover.moves().forEach(it -> sinceMove.put(it.datum().system(), Stopwatch.createStarted()));
        monitor.requireCurrentSettings(handover);
    }

    // The waits.

    @Override
    public Optional<String> await(Rollout rollout) {
        Consumer<String> waits = rollout.progress();
        if (rollout.staysPaused()) { // No data move, but leaders still resign.
            return awaitResignations(waits).map(Rollout::seeStatus);
        }
        ClusterSpec next = rollout.handover().document();
        View before = rollout.before().view();
        // An earlier change may have begun the moves that a whole drain promises.
        Duration extra = command.isWhole() ? Handover.longestRun(next) : Duration.ZERO;
        Optional<String> missing = rollout.awaitOwners(true, extra)
                .or(() -> awaitResignations(waits))
                .or(rollout::awaitLeaders)
                .or(() -> command.isWhole() ? monitor.awaitAll(before, extra, waits) : Optional.empty());
        if (missing.isEmpty() && command.forReboot()) {
            return next.longestLinger().isZero() ? whyStillNeeded() : awaitReboot(next, before, waits);
        }
        return missing.map(it ->
                        Rollout.seeStatus(it) + disableHint(rollout.handover().moves()))
                .or(() -> awaitConnections(next, waits).map(Rollout::seeStatus));
    }

    /** Only the drain of a whole server ends its leaders. */
    private Optional<String> awaitResignations(Consumer<String> waits) {
        return command.isWhole() ? awaitEach(it -> monitor.awaitResignations(it, elections, waits)) : Optional.empty();
    }

    private Optional<String> awaitConnections(ClusterSpec document, Consumer<String> waits) {
        return awaitEach(it ->
                monitor.awaitConnections(it, document, sinceMove, waits, limit -> limitReached = Optional.of(limit)));
    }

    /** Waits for one server after the other, and returns the first failure. */
    private Optional<String> awaitEach(Function<String, Optional<String>> wait) {
        return servers.stream().flatMap(it -> wait.apply(it).stream()).findFirst();
    }

    /**
     * Waits until this server has finished its connections, and the cluster can still spare it. That may take minutes.
     * If the successor fails meanwhile, the addresses come back here, and leave again when it has returned. The wait
     * ends with the server's turn at the latest.
     */
    private Optional<String> awaitReboot(ClusterSpec document, View before, Consumer<String> waits) {
        while (true) {
            Optional<String> obstacle = awaitConnections(document, waits);
            if (hasLostTurn(execution.proposals().awaitAgreed())) {
                return Optional.of(
                        "somebody has cancelled it, or its " + RebootDrain.TIMEOUT.toMinutes() + " minutes are over");
            }
            Optional<String> unfinished = obstacle.or(this::whyStillNeeded)
                    .or(() -> monitor.awaitAll(before, Handover.longestRun(document), wait -> {}));
            // This comes last, because a voter may have failed during any of the waits.
            obstacle = whyStillNeeded().or(() -> unfinished);
            if (obstacle.isEmpty() && monitor.lingeringOn(command.server()).isEmpty()) {
                return obstacle;
            }
            obstacle.ifPresent(it -> waits.accept("waiting: " + it));
            sinceMove.clear(); // What lingers in the next round has left this server again, at an unknown time.
            cluster.awaitTrue(() -> false, REBOOT_POLL_PERIOD);
        }
    }

    /** Another server may have failed during the handover. Then the same request would be refused now. */
    private Optional<String> whyStillNeeded() {
        Agreed now = execution.proposals().awaitAgreed();
        if (hasLostTurn(now)) {
            return Optional.of("somebody has cancelled it");
        }
        try {
            var _ = execution.prepare(this, now, List.of());
            return Optional.empty();
        } catch (RefusedChangeException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private boolean hasLostTurn(Agreed now) {
        return now.clusterSpec().revision().rebootOf(execution.self()).isEmpty();
    }

    // The sentences of the answer.

    /** Suggests a way past the first of these data on which a server has given up; empty if there is none. */
    private String disableHint(List<Move> moves) {
        return cluster.lastAgreed().stream()
                .flatMap(now -> moves.stream().filter(it -> isWorthDisabling(it, now)))
                .findFirst()
                .map(Move::datum)
                .map(it -> ". If %s is broken anyway, set it aside with `%s`, and drain again"
                        .formatted(it, flip("disable", it.system(), it.datum())))
                .orElse("");
    }

    private static boolean isWorthDisabling(Move move, Agreed now) {
        SystemSpec spec = now.clusterSpec().systems().get(move.datum().system());
        return spec != null
                && !spec.isFollower()
                && spec.groupOf(move.datum().datum()).isPresent()
                && Handover.hasFailedSomewhere(move, now.clusterSpec(), now.view());
    }

    @Override
    public List<String> warnings(Outcome outcome) {
        return emptied()
                .flatMap(it -> LeaderText.drainWarnings(it, execution.electionsBefore()).stream())
                .toList();
    }

    @Override
    public String conclusion() {
        String successors = emptied()
                .map(it -> LeaderText.successors(execution.electionsBefore().locksOn(it), elections.get()))
                .collect(Collectors.joining());
        String reset = ". The time limit of %d s was reached, which resets the connections that are still open";
        return successors
                + limitReached.map(it -> reset.formatted(it.toSeconds())).orElse("");
    }

    /** The servers that are to hold nothing at all. */
    private Stream<String> emptied() {
        return command.isWhole() ? servers.stream() : Stream.empty();
    }
}
