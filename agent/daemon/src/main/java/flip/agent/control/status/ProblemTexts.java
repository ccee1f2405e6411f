package flip.agent.control.status;

import com.google.common.base.Ascii;
import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Streams;
import flip.agent.api.ConfigReport;
import flip.agent.api.Explanation;
import flip.agent.api.Problem;
import flip.agent.api.Remedies;
import flip.agent.api.Resource;
import flip.agent.config.guarantees.Guarantees;
import flip.agent.control.status.StatusReportBuilder.AgentPart;
import flip.agent.os.ShellQuoting;
import flip.agent.witness.WitnessTexts;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Guard;
import flip.systems.catalog.Order;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.Finding.Cause;
import flip.systems.diagnosis.Finding.Detail;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.health.HoldDown;
import flip.systems.placement.LastOwners;
import flip.systems.placement.Leadership;
import flip.systems.placement.Obstacles;
import flip.systems.placement.Primaries;
import flip.systems.reconciler.FailedRelease;
import flip.systems.reconciler.HoldingState;
import flip.systems.status.NodeStatus;
import flip.systems.status.NodeStatus.DatumStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Puts the findings of the core into words: a message, a remedy, and the fields that programs read. */
final class ProblemTexts {
    private static final String OTHER_KEY_REMEDY =
            "Run `flip config --save` on a server that has the right cluster key. Copy its flip.json and any"
                    + " key_file to the server with the wrong key, and restart the agent there. If that server"
                    + " was left out of a `flip key use`, also copy `keys` from data_dir.";

    private static final String NO_ROUTE_REMEDY =
            "On that server, restore the interface's own IP address or route. Without a route, it cannot reply"
                    + " to clients of the floating IP.";

    private static final String UNSET_ROUTE_REMEDY =
            "Correct `routes` in flip.json, or connect that server to the network of the route's gateway.";

    private static final String ROLE_CHECK_ADVICE =
            " If the check is meant to pass on only one server, give it \"role\": true, and no penalty." + " "
                    + Remedies.UNSAFE_ROLE_CHECK;

    private static final String OWNER_CHECK_ADVICE =
            " If the check tests the service that flip starts, no standby can pass it, so move it from `health` to"
                    + " `check`, which runs only on the owner.";

    private final NodeStatus status;
    private final ServerId self;
    private final AgentPart agent;
    private final Map<String, Resource> resources;
    private final HostProblems host;

    ProblemTexts(NodeStatus status, AgentPart agent, Map<String, Resource> resources, HostProblems host) {
        this.status = status;
        this.self = status.self();
        this.agent = agent;
        this.resources = resources;
        this.host = host;
    }

    Problem describe(Diagnosis.Entry entry) {
        Problem problem = describe(entry.finding());
        return entry.effectOf()
                .map(it -> problem.with(Problem.EFFECT_OF, it.label()))
                .orElse(problem);
    }

    Problem describe(Finding finding) {
        if (finding.detail() instanceof Detail.OfHost found) {
            return host.problem(found);
        }
        if (finding.detail() instanceof Detail.Omitted omitted) {
            return Problem.of(finding.code(), RepeatedProblems.omitted(omitted.count()))
                    .with(Problem.OMITTED, omitted.count());
        }
        Problem problem = finding.detail() instanceof Detail.Ordered ordered
                ? ofOrder(finding.code(), ordered.order())
                : text(finding);
        ImmutableMap<String, String> subject = ImmutableMap.of(
                "server",
                finding.id().server(),
                "system",
                finding.system(),
                "datum",
                finding.datum(),
                "cause",
                label(finding.cause()));
        for (Map.Entry<String, String> field : subject.entrySet()) {
            problem = field.getValue().isEmpty() ? problem : problem.with(field.getKey(), field.getValue());
        }
        return problem;
    }

    /** Returns the field {@code cause}, which is frozen. The other causes show only in the message. */
    private static String label(Cause cause) {
        return switch (cause) {
            case OTHER_KEY -> "key";
            case WINNER_UNREACHABLE,
                    WINNER_LOST_DISK,
                    YIELDED,
                    BOTH_YIELDED,
                    RECOVERY_UNCHECKED,
                    RECOVERED,
                    ADDRESS_IN_USE -> "witness";
            case PARTIAL_RELEASE -> "release";
            case PARTIAL_ACQUIRE -> "acquire";
            case UNREACHABLE,
                    NO_LEASE,
                    PAUSED,
                    RELEASE,
                    FENCE,
                    GUARD,
                    ACQUIRE,
                    NO_LEADER,
                    NO_ROUTE,
                    NO_CARRIER,
                    DRIVER_FAILED,
                    HOLD_DOWN -> Ascii.toLowerCase(cause.name());
            default -> "";
        };
    }

    private Problem text(Finding finding) {
        return switch (finding.code()) {
            case NO_CLUSTER, NOT_JOINED -> waiting(finding);
            case NO_QUORUM ->
                finding.cause() == Cause.NONE
                        ? Problem.of(
                                ProblemCode.NO_QUORUM,
                                "no quorum: %d of %d %s reached, %d needed"
                                        .formatted(
                                                status.reachedVoters(),
                                                status.voters(),
                                                status.witness().isPresent()
                                                        ? "votes (two servers and the witness)"
                                                        : "voters",
                                                status.quorum()))
                        : WitnessTexts.describe(finding, status);
            case WITNESS_SPLIT, WITNESS_UNREACHED, WITNESS_SLOW, WITNESS_DECIDED ->
                WitnessTexts.describe(finding, status);
            case KEY_MISSING -> Problem.of(finding.code(), otherKey(finding)).withRemedy(OTHER_KEY_REMEDY);
            case SERVER_DOWN -> absent(finding);
            case OTHER_CLUSTER ->
                ofServer(finding, "runs in another cluster, so an address or job may have two owners (split brain)");
            case SERVER_SUSPECTED -> ofServer(finding, "does not answer " + self);
            case SERVER_BEHIND ->
                ofServer(
                        finding,
                        (finding.cause() == Cause.LOCAL ? "has not received" : "has not carried out")
                                + " the cluster's latest decision");
            case NO_LEASE -> ofServer(finding, "has no lease");
            case DISK_FAILED -> ofServer(finding, "cannot write to its disk, so it cannot vote");
            case DISK_SLOW ->
                ofServer(finding, "has a slow disk: a write to data_dir takes over 0.5 s, which delays failovers");
            case SERVER_LEAVING ->
                ofServer(
                        finding,
                        finding.cause() == Finding.Cause.LINGERING
                                ? "is stopping, and first finishes its open connections"
                                : "is leaving, but has not finished releasing what it holds");
            case DETOUR ->
                ofServer(finding, "reaches another server only through a third one, because the direct link is broken");
            case OUTDATED_SETTINGS -> outdated(finding);
            case NO_ELIGIBLE_SERVER -> unowned(finding);
            case OUTAGE, NOT_HELD -> lacking(finding);
            case OWNER_UNFIT ->
                ofDatum(
                        finding,
                        "is not served: it is on " + server(finding)
                                + (finding.cause() == Cause.ALL_CHECKS_FAIL
                                        ? ", which fails all its health checks"
                                        : ", which is unhealthy"));
            case NO_ANSWER -> silent(finding);
            case RELEASE_FAILED, TWO_OWNERS -> unreleased(finding);
            case SCRIPT_FAILED -> failed(finding);
            case EXCLUDED -> excluded(finding);
            case ADDRESS_CONFLICT ->
                ofDatum(finding, "is also claimed by " + status.rivals().get(name(finding)));
            case STALE_PRIMARY -> stale(finding);
            case MULTIPLE_PRIMARIES ->
                Problem.of(
                        finding.code(),
                        "system %s has %d primaries: %s"
                                .formatted(
                                        finding.system(),
                                        finding.others().size(),
                                        Joiner.on(", ").join(finding.others())));
            case ADDRESS_UNROUTABLE ->
                Problem.of(finding.code(), finding.health().fullReason()).withRemedy(UNSET_ROUTE_REMEDY);
            case UNFIT, FAILBACK_WAITING -> unhealthy(finding);
            default -> throw new AssertionError("only the agent finds " + finding);
        };
    }

    // Orders.

    private Problem ofOrder(ProblemCode code, Order order) {
        String sentence = ConfigReport.sentence(order, agent.systems());
        if (code == ProblemCode.DRAIN_FORGOTTEN) {
            return Problem.of(code, "a drain has left no standby for hours: " + sentence)
                    .withRemedy("Run `" + undo(order) + "`, because the next failure would be an outage. If the work"
                            + " goes on, repeat the drain with a time limit, such as `--for 8h`.");
        }
        if (code == ProblemCode.DISABLE_FORGOTTEN) {
            return Problem.of(code, "off for more than a day: " + sentence)
                    .withRemedy("Run `" + undo(order) + "`. If it must stay off, repeat `flip disable` with a time"
                            + " limit, such as `--for 7d`, or remove it from the configuration.");
        }
        return switch (order.kind()) {
            case PAUSE -> Problem.of(code, "NOTHING FAILS OVER: " + sentence);
            case REBOOT ->
                Problem.of(code, sentence)
                        .withRemedy("The drain ends by itself when that server is back and healthy, and any failback"
                                + " delay has passed. To end it sooner, run `" + undo(order) + "`.");
            case DRILL -> Problem.of(code, sentence).withRemedy("The drill ends by itself.");
            default -> Problem.of(code, sentence).withRemedy("To undo this, run `" + undo(order) + "`.");
        };
    }

    private String undo(Order order) {
        String datum = agent.systems().stream()
                .filter(it -> it.name().equals(order.system()))
                .map(it -> it.displayName(order.group()))
                .findFirst()
                .orElse(order.group());
        Stream<String> words = switch (order.kind()) {
            case DRAIN, DRAIN_STEP, REBOOT -> Stream.of("undrain", order.server());
            case BAN -> Stream.of("undrain", order.server(), order.system(), datum);
            case DISABLE -> Stream.of("enable", order.system(), datum);
            default -> Stream.of("failback", order.system(), datum);
        };
        return "flip " + ShellQuoting.line(words.filter(it -> !it.isEmpty()).toArray(String[]::new));
    }

    // Servers.

    private Problem waiting(Finding finding) {
        if (finding.cause() == Cause.OTHER_KEY) {
            return Problem.of(finding.code(), "waiting: " + otherKey(finding)).withRemedy(OTHER_KEY_REMEDY);
        }
        Problem problem =
                Problem.of(finding.code(), "waiting: " + status.waitingFor().orElse("the cluster has not formed yet"));
        return finding.cause() == Cause.REMOVED
                ? problem.withRemedy("This server is not in the cluster's configuration. Either stop its agent and"
                        + " delete its flip.json, or add it with `flip server add` on another server.")
                : problem;
    }

    private String otherKey(Finding finding) {
        return "the cluster keys differ: %s cannot read the packets of %s"
                .formatted(self, Joiner.on(", ").join(finding.others()));
    }

    private static Problem absent(Finding finding) {
        String notAdmitted =
                "Its agent is running, but has not been admitted yet. If this lasts, run `flip doctor` there.";
        return switch (finding.cause()) {
            case STOPPED -> ofServer(finding, "is down: its agent was stopped");
            case AGENT_DIED -> ofServer(finding, "is down: its agent died or hangs");
            case NEVER_JOINED -> ofServer(finding, "is down: it has not joined this cluster yet");
            case JOINING ->
                ofServer(finding, "is joining, and is not in service yet").withRemedy(notAdmitted);
            case RETURNING -> ofServer(finding, "is down").withRemedy(notAdmitted);
            default -> ofServer(finding, "is down");
        };
    }

    private Problem unhealthy(Finding finding) {
        HealthCondition health = finding.health();
        if (finding.cause() == Cause.HOLD_DOWN) {
            return Problem.of(finding.code(), HoldDown.sentence(server(finding), finding.system()));
        }
        Problem problem = Problem.of(finding.code(), health.sentence(server(finding), finding.system()))
                .with("fitness", health.word())
                .with("reason", health.fullReason());
        if (finding.code() == ProblemCode.FAILBACK_WAITING) {
            return systemOf(finding)
                    .flatMap(it -> withAwaitedMove(problem, it, server(finding)))
                    .orElse(problem);
        }
        if (health.has(HealthCondition.Flag.CHECK_FAILS)) {
            if (finding.code() == ProblemCode.UNFIT && isStale(finding)) {
                return problem.withRemedy(Remedies.STALE_AND_UNHEALTHY + " " + problem.remedy());
            }
            boolean mayBeWrongKind = finding.code() == ProblemCode.UNFIT && health.role() == ServiceRole.UNKNOWN;
            return mayBeWrongKind ? problem.withRemedy(problem.remedy() + otherKindOfCheck(finding)) : problem;
        }
        if (health.fitness() != Fitness.AVOIDED) {
            return problem;
        }
        if (health.has(HealthCondition.Flag.UNSET_ROUTE)) {
            return problem.withRemedy(UNSET_ROUTE_REMEDY);
        }
        return health.has(HealthCondition.Flag.NO_ROUTE) ? problem.withRemedy(NO_ROUTE_REMEDY) : problem;
    }

    /** The usual remedy would end the operator's move, and so take the address further away. */
    private Optional<Problem> withAwaitedMove(Problem problem, SystemSpec spec, ServerId server) {
        return Obstacles.awaitedMove(spec, status.view(), server)
                .map(it -> spec.displayName(it.name()))
                .map(datum -> problem.with("moved", datum)
                        .withRemedy("An operator has moved %s to %s. To bring it there now, run `%s`."
                                .formatted(
                                        datum, server, ShellQuoting.flip("move", spec.name(), datum, server.value()))));
    }

    private boolean isStale(Finding finding) {
        return systemOf(finding)
                .filter(it -> Primaries.stale(it, status.view()).contains(server(finding)))
                .isPresent();
    }

    /** If flip starts the service, a role check on it would pass nowhere once the owner has failed. */
    private String otherKindOfCheck(Finding finding) {
        return systemOf(finding).filter(SystemSpec::startsServiceOnOwner).isPresent()
                ? OWNER_CHECK_ADVICE
                : ROLE_CHECK_ADVICE;
    }

    private Optional<SystemSpec> systemOf(Finding finding) {
        return agent.systems().stream()
                .filter(it -> it.name().equals(finding.system()))
                .findFirst();
    }

    // Addresses and jobs.

    private static Problem stale(Finding finding) {
        if (finding.health().role() == ServiceRole.PRIMARY) {
            return ofServer(
                    finding,
                    "is a stale primary of system %s, so it gets nothing: it may lack the writes of another primary"
                            .formatted(finding.system()));
        }
        return ofServer(
                        finding,
                        "was a primary of system %s, and gets nothing until its checks show that it is a live replica"
                                .formatted(finding.system()))
                .withRemedy("This ends by itself when its role check has failed twice, without a timeout, while all"
                        + " its other checks pass and the owner is a primary. If that primary is lost for good,"
                        + " promote the server with the newest data, and run `flip move ADDRESS SERVER`.");
    }

    private Problem unowned(Finding finding) {
        Optional<SystemSpec> found = systemOf(finding);
        Optional<String> refusal = found.flatMap(
                it -> it.groupOf(finding.datum()).flatMap(group -> LastOwners.whyUnowned(it, status.view(), group)));
        if (refusal.isPresent()) {
            return ofDatum(finding, "has no owner: " + refusal.get())
                    .withRemedy(
                            "Bring the last owner back, or repair one of the other servers. To start it on an"
                                    + " unhealthy server anyway, whose data may be out of date, run `flip move ADDRESS SERVER`.");
        }
        if (finding.cause() != Cause.NO_LEADER) {
            return Problem.of(finding.code(), "no server can hold " + describe(name(finding)));
        }
        SystemSpec spec = found.orElseThrow();
        // The configuration may be a moment ahead of the status.
        DataGroup group =
                spec.groupOf(finding.datum()).orElseGet(() -> spec.groups().get(0));
        if (spec.hasRoleCheck()) {
            return ofDatum(finding, "has no owner: " + Primaries.whyUnowned(spec, status.view(), group))
                    .withRemedy(howToGetAPrimary(spec) + " `flip why " + finding.datum()
                            + "` shows the result of each check.");
        }
        Optional<String> obstacle = Explanation.whyNoLeader(spec, status.view(), agent.elections());
        if (obstacle.isPresent()) {
            return ofDatum(finding, "has no owner: " + obstacle.get())
                    .withRemedy("Make sure that a candidate is running on a healthy server, and wait for it to be"
                            + " elected. `flip status --elections` shows the state of the election.");
        }
        return ofDatum(
                        finding,
                        "has no owner: "
                                + Leadership.whyUnowned(spec, status.view(), group)
                                        .orElseThrow())
                .withRemedy(
                        Leadership.isStarting(spec, status.view())
                                ? "Wait for the leader's service to start. After five minutes, flip asks that leader to step down."
                                : "The system follows the leader of an election, so run a candidate on one of its healthy"
                                        + " servers. If the leader runs on any other server, stop it there.");
    }

    /** Never advises a promotion beside a database that may still take writes, which would give it two primaries. */
    private String howToGetAPrimary(SystemSpec spec) {
        View view = status.view();
        List<ServerId> primaries = Primaries.of(spec, view);
        if (!primaries.isEmpty()) {
            return Primaries.stale(spec, view).containsAll(primaries)
                    ? "A stale primary does not get the address, so bring back the primary that had it last."
                    : "The primary still runs, so do not promote a replica beside it. Remove what keeps the address away.";
        }
        if (spec.hasAuthoritativeRoleCheck()) {
            return "Only a primary gets the address. Ask the tool that chooses it where it is, and make sure that flip runs there.";
        }
        return Primaries.lastOwners(spec, view).stream()
                .filter(it -> !view.health(it, spec.name()).isLiveReplica())
                .findFirst()
                .map(it -> "The last primary, " + it + ", may still run and take writes, because "
                        + (view.isUp(it)
                                ? "its checks also fail if it only answers too slowly. Repair it"
                                : "flip knows only that its agent is away. Bring that agent back")
                        + ", or stop the database there before you promote a replica.")
                .orElse("Only a primary gets the address, so bring the primary back or promote a replica.");
    }

    private Problem lacking(Finding finding) {
        ServerId owner = server(finding);
        String verb = group(finding).outage() == NodeStatus.Outage.CERTAIN ? "has" : "may have";
        String where = finding.code() == ProblemCode.OUTAGE ? verb + " no owner: " : "is not on " + owner + ": ";
        return switch (finding.cause()) {
            case UNREACHABLE ->
                ofDatum(finding, where + owner + " does not answer")
                        .withRemedy("Check " + owner + " and the network to it.");
            case NO_LEASE ->
                ofDatum(finding, where + owner + " has no lease")
                        .withRemedy(
                                "A server needs a lease to acquire anything, and gets it from the answers to its heartbeats."
                                        + " Check that " + owner + " reaches the other servers or the witness.");
            case PAUSED ->
                ofDatum(finding, where + "flip is paused")
                        .withRemedy(
                                isSystem(finding, SystemSpec::hasOwnAlive)
                                        ? "flip runs no `alive` script of yours in maintenance mode. If you have started the"
                                                + " service by hand on another server, stop it there, or tell flip with `flip move`. Then run `flip resume`."
                                        : "Run `flip resume`, because flip starts nothing in maintenance mode.");
            case RELEASE ->
                ofDatum(finding, where + finding.others().get(0) + " has not released it")
                        .withRemedy(
                                "The new owner waits for the release. If this lasts, look for a slow or failing `down` script on "
                                        + finding.others().get(0) + ".");
            case PARTIAL_RELEASE ->
                ofDatum(
                                finding,
                                "is waiting to move from %s to %s: the `down` script fails on %1$s, or a step is slow to stop"
                                        .formatted(finding.others().get(0), owner))
                        .withRemedy("Run `flip status` on %s to see which step has not stopped, and why."
                                .formatted(finding.others().get(0)))
                        .with("partial", true);
            case FENCE ->
                ofDatum(finding, where + "fencing of a lost server has not succeeded")
                        .withRemedy(
                                "The new owner waits until the `fence` hook succeeds or `fence_timeout` is over. Look for the"
                                        + " hook's output in the logs.");
            case GUARD -> guarded(finding, where + owner);
            case PARTIAL_ACQUIRE ->
                ofDatum(finding, missingStep(owner, here(finding)))
                        .withRemedy("Run `flip status` on " + owner
                                + " to see the state of each step (driver, scripts or job).")
                        .with("partial", true);
            default ->
                ofDatum(finding, where + owner + " has not acquired it yet")
                        .withRemedy("If this lasts, read the log on " + owner + " to see why "
                                + (isOnlyJob(finding) ? "the start" : "its driver or `alive` script")
                                + " is slow or fails.");
        };
    }

    private Problem guarded(Finding finding, String whereAndOwner) {
        ServerId lost = group(finding).guardedFor().orElseThrow();
        Guard guard =
                Objects.requireNonNull(status.systems().get(finding.system())).guard();
        return ofDatum(finding, whereAndOwner + " waits for the guard time, in case " + lost + " is still releasing it")
                .withRemedy("This wait ends by itself. " + Guarantees.guardAdvice(finding.system(), guard));
    }

    /** Describes what the owner lacks. Only on the owner itself is the step known. */
    private String missingStep(ServerId owner, DatumStatus here) {
        if (owner.equals(self) && here.steps().values().asList().indexOf(HoldingState.ALIVE) == 0) {
            return "is on %s, but its %s %s"
                    .formatted(owner, pendingStep(here), here.failures() > 0 ? "fails" : "is not ready");
        }
        return "is not fully held by " + owner + ": one of its steps is slow or fails";
    }

    /** Names the step that the others wait for: the last to release, or else the first to acquire. */
    private static String pendingStep(DatumStatus here) {
        Stream<Step> releasing = here.steps().descendingKeySet().stream()
                .filter(it -> here.steps().get(it) == HoldingState.RELEASING);
        Stream<Step> missing =
                here.steps().keySet().stream().filter(it -> here.steps().get(it) != HoldingState.ALIVE);
        Stream<Step> failed =
                here.steps().keySet().stream().filter(it -> here.steps().get(it) == HoldingState.FAILED);
        return switch (Streams.concat(releasing, failed, missing).findFirst().orElse(Step.SCRIPTS)) {
            case DRIVER -> "driver";
            case SCRIPTS -> "script";
            case JOB -> "job";
        };
    }

    private Problem silent(Finding finding) {
        String predicate = "is on %s, but no longer answers the pings of %s"
                .formatted(server(finding), Joiner.on(" and ").join(finding.others()));
        return finding.cause() == Cause.NO_ROUTE
                ? ofDatum(finding, predicate + ": " + server(finding) + " has no route to its network")
                        .withRemedy(NO_ROUTE_REMEDY)
                : ofDatum(finding, predicate);
    }

    private Problem failed(Finding finding) {
        DatumStatus here = here(finding);
        boolean isStart = here.failedRelease() == FailedRelease.NONE;
        boolean isOnlyJob = isStart && isOnlyJob(finding);
        String step = isOnlyJob ? "job" : isStart ? pendingStep(here) : "`down` script";
        String message = "%s failed here %d %s%s"
                .formatted(
                        (isOnlyJob ? "" : "the " + step + " of ") + describe(name(finding)),
                        here.failures(),
                        here.failures() == 1 ? "time" : "times",
                        here.lastFailure().map(why -> ": " + why).orElse(""));
        return Problem.of(finding.code(), message)
                .withRemedy(
                        here.failedRelease() == FailedRelease.CLEANUP
                                        && status.blockingReleases().stream()
                                                .noneMatch(it -> it.server().equals(self)
                                                        && it.name().equals(name(finding)))
                                ? Remedies.FAILED_CLEANUP
                                : step.equals("job") && hasUnit(finding)
                                        ? Remedies.FAILED_UNIT
                                        : Remedies.ofFailed(step));
    }

    private boolean isOnlyJob(Finding finding) {
        return resources.get(finding.system()) == Resource.JOB;
    }

    private boolean hasUnit(Finding finding) {
        return isSystem(finding, it -> it.unit().isPresent());
    }

    private boolean isSystem(Finding finding, Predicate<SystemSpec> test) {
        return agent.systems().stream().anyMatch(it -> it.name().equals(finding.system()) && test.test(it));
    }

    private Problem unreleased(Finding finding) {
        Detail.FailedDown down = (Detail.FailedDown) finding.detail();
        ServerId server = server(finding);
        String command =
                "`flip release --stopped " + ShellQuoting.quoted(name(finding).toString()) + "`";
        Problem problem = down.holders().isEmpty()
                ? ofDatum(
                                finding,
                                "may still be running on %s, so no server starts it. Its `down` script failed: %s"
                                        .formatted(server, down.reason()))
                        .withRemedy(
                                "Repair `down` on %s, and flip tries again within 30 s. Or make sure that it has stopped there, and then run %s on %1$s."
                                        .formatted(server, command))
                : ofDatum(
                                finding,
                                "has two owners (split brain): %s has taken it over, and %s cannot release it. Its `down` script failed: %s"
                                        .formatted(down.holders().get(0), server, down.reason()))
                        .withRemedy(
                                "Stop it by hand on %s. Then repair `down` there, or run %s on %1$s. Check your data, because both copies have been at work."
                                        .formatted(server, command));
        return problem.with("reason", down.reason());
    }

    private Problem outdated(Finding finding) {
        if (finding.datum().isEmpty()) {
            return ofServer(
                    finding, "still holds an address or job with its old settings: run `flip status` there to see why");
        }
        String why = here(finding)
                .lastFailure()
                .map(it -> ", because the new ones failed: " + it)
                .orElse("");
        return ofDatum(finding, "is still held here with its old settings" + why);
    }

    private Problem excluded(Finding finding) {
        if (finding.datum().isEmpty()) {
            return Problem.of(
                    finding.code(),
                    "system %s is not assigned to %s, which cannot hold it now"
                            .formatted(finding.system(), server(finding)));
        }
        return ofDatum(
                finding,
                finding.cause() == Cause.NO_SUCCESSOR
                        ? "failed on " + server(finding) + ", but no other server can take it"
                        : "is not assigned to " + server(finding) + ", because it failed there");
    }

    private NodeStatus.GroupStatus group(Finding finding) {
        return Objects.requireNonNull(status.systems().get(finding.system())).groups().values().stream()
                .filter(it -> it.data().containsKey(finding.datum()))
                .findFirst()
                .orElseThrow();
    }

    private DatumStatus here(Finding finding) {
        return Objects.requireNonNull(group(finding).data().get(finding.datum()));
    }

    private String describe(DatumName name) {
        return resources.getOrDefault(name.system(), Resource.DATUM).describe(name);
    }

    private Problem ofDatum(Finding finding, String predicate) {
        return Problem.of(finding.code(), describe(name(finding)) + " " + predicate);
    }

    private static Problem ofServer(Finding finding, String predicate) {
        return Problem.of(finding.code(), server(finding) + " " + predicate);
    }

    private static DatumName name(Finding finding) {
        return new DatumName(finding.system(), finding.datum());
    }

    private static ServerId server(Finding finding) {
        return finding.server().orElseThrow();
    }
}
