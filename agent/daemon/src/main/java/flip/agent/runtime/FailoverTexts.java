package flip.agent.runtime;

import flip.agent.api.Failover;
import flip.agent.config.guarantees.Guarantees;
import flip.agent.config.value.Profiles;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.Witness;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.failover.Delay;
import flip.systems.failover.Downtime;
import flip.systems.failover.FailoverRecord;
import flip.systems.failover.Stage;
import flip.systems.placement.MoveCause;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Function;

/** Puts the core's record of a failover into the words and the form of the API. */
final class FailoverTexts {
    private FailoverTexts() {}

    /**
     * Describes a failover. All its times derive from one reading of the two clocks, so a clock that is set during a
     * failover changes no downtime.
     *
     * @param time the time of day at {@code now}
     */
    static Failover describe(ServerId self, FailoverRecord record, Moment now, Instant time) {
        Function<Moment, String> timeOfDay = moment ->
                time.minus(now.since(moment)).truncatedTo(ChronoUnit.MILLIS).toString();
        Failover failover = new Failover(
                record.id(),
                record.system().name(),
                record.data(),
                record.count(),
                List.of(record.from().value()),
                record.to().stream().map(ServerId::value).toList(),
                record.cause(),
                record.isDrain(),
                reason(self, record),
                timeOfDay.apply(record.startedAt()),
                record.endedAt().map(timeOfDay).orElse(null),
                record.downtime().map(FailoverTexts::millis).orElse(null),
                record.downtime().filter(Downtime::isUpperBound).isPresent(),
                record.delay() == Delay.QUORUM,
                record.isEstimated(),
                record.steps().stream().map(it -> describe(it, timeOfDay)).toList(),
                advice(self, record));
        return record.state() == FailoverRecord.State.ABANDONED ? failover.abandoned() : failover;
    }

    private static Failover.Step describe(FailoverRecord.Step step, Function<Moment, String> timeOfDay) {
        return new Failover.Step(
                step.stage(),
                timeOfDay.apply(step.time()),
                step.server().map(ServerId::value).orElse(""),
                step.isEstimated());
    }

    /** Rounds up, so that an upper bound stays one. */
    private static long millis(Downtime downtime) {
        return downtime.length().plusMillis(1).minusNanos(1).toMillis();
    }

    private static String reason(ServerId self, FailoverRecord record) {
        String reason = record.reason().orElseGet(() -> observedReason(self, record));
        if (record.delay() != Delay.QUORUM) {
            return reason;
        }
        return record.cause() == MoveCause.LEASE_LOST
                ? record.from() + " had no quorum"
                : "the quorum was lost and " + reason;
    }

    /** Words the causes that a server can only observe, because the views do not show them. */
    private static String observedReason(ServerId self, FailoverRecord record) {
        return switch (record.cause()) {
            case AGENT_FAILED ->
                record.failedDriver()
                        .map(it -> "the driver " + it + " failed on " + record.from())
                        .orElse("the agent of " + record.from() + " died or hung, and its driver handed over");
            case LEASE_LOST -> record.from() + " lost its lease";
            default -> record.from() + (isBeforeStart(self, record) ? " went down" : " did not answer");
        };
    }

    /** An agent that was running knows when its server was last heard, because its lease counts from then. */
    private static boolean isBeforeStart(ServerId self, FailoverRecord record) {
        return record.from().equals(self) && record.steps().stream().noneMatch(it -> it.stage() == Stage.LAST_HEARD);
    }

    private static String advice(ServerId self, FailoverRecord record) {
        Timing timing = record.document().configuration().timing();
        // No timing shortens the wait for a gateway.
        String testWitness = record.document().configuration().witness() instanceof Witness.Store
                ? " `flip doctor` tests the witness, and shows the ping_timeout that it needs."
                : "";
        return switch (record.delay()) {
            case NONE -> "";
            case STALL -> stallAdvice(self, record.stall(), timing) + connectionsAdvice(self, record.system());
            case LEASE_AWAITED_WITNESS -> "The lease ended while this server waited for the witness." + testWitness;
            case LEASE_LOST -> "Look in `flip events` for a lost quorum, a stalled host, or a driver that ended.";
            case WITNESS -> "The failover waited for the witness." + testWitness;
            case QUORUM -> quorumAdvice(record.document().configuration().witness());
            case EARLIER_OUTAGE ->
                "%s had not confirmed for some time that it held the address or job. `flip events` on %s shows why."
                        .formatted(record.from(), record.from());
            case PAUSE -> "The failover waited for `flip resume`.";
            case NO_SUCCESSOR -> successorAdvice(record.system());
            case DETECTION ->
                ("Most of the downtime is ping_timeout (%d ms) plus guard (%d ms). Lower values make a failover"
                                + " faster, but need a steady network.")
                        .formatted(
                                timing.pingTimeout().toMillis(),
                                record.system().guardTime(timing).toMillis());
            case AGREEMENT ->
                "The servers took unusually long to agree on the failover. Look for a lost quorum, a stalled server"
                        + " or a slow disk.";
            case HEALTH_CHECK ->
                "Most of the downtime passed before the fault was confirmed and another server was healthy. A health"
                        + " check confirms a fault sooner with a lower `interval` or `fall`.";
            case RELEASE ->
                "Most of the downtime was the release on the former owner. To shorten it, "
                        + speedAdvice(record.system(), "down", "stop");
            case FENCE ->
                "Most of the downtime was spent in `fence` and `alive`. The setting fence_timeout limits how long"
                        + " flip waits for the fencing.";
            case GUARD ->
                "Most of the downtime is the wait for %s to release it, in case that server is only cut off. %s"
                        .formatted(
                                record.from(),
                                Guarantees.guardAdvice(
                                        record.system().name(), record.system().guard()));
            case ACQUISITION ->
                "Most of the downtime was the takeover on the new owner. To shorten it, "
                        + speedAdvice(record.system(), "alive", "start");
            case RETRIES ->
                "flip first had to notice the failure, and may have retried on the former owner. With a lower"
                        + " `check_interval`, `retries` or `retry_delay`, it gives up there sooner.";
        };
    }

    private static String speedAdvice(SystemSpec system, String script, String verb) {
        return system.has(Step.JOB) && !system.has(Step.SCRIPTS)
                ? "make the %s %s faster.".formatted(system.unit().isPresent() ? "unit" : "job", verb)
                : "make `%s` faster, or raise `parallel` if there are many addresses.".formatted(script);
    }

    private static String quorumAdvice(Witness witness) {
        return "This server waited for a quorum, and no timing can shorten that wait. "
                + (witness.equals(Witness.NONE)
                        ? "`flip events` shows which servers did not answer."
                        : "One server of a pair carries on alone only if the witness answers, which `flip doctor`"
                                + " tests.");
    }

    private static String stallAdvice(ServerId self, Duration stall, Timing timing) {
        Timing vm = Profiles.VM;
        boolean isVmEnough = timing.pingTimeout().compareTo(vm.pingTimeout()) < 0
                && stall.plus(vm.gossipInterval().multipliedBy(2)).compareTo(vm.pingTimeout()) <= 0;
        return "%s had stalled for %d ms. ".formatted(self, stall.toMillis())
                + (isVmEnough
                        ? "With \"profile\": \"vm\" instead of your current timings, such a stall causes no failover."
                        : "To avoid a failover after such a stall, you need a longer ping_timeout.");
    }

    /** A failover ends before anybody knows whether the connections will outlive the stall. */
    private static String connectionsAdvice(ServerId self, SystemSpec spec) {
        return spec.lingers()
                ? " If %s was back in time to keep its open connections, `flip events` says that it finishes them."
                        .formatted(self)
                : "";
    }

    private static String successorAdvice(SystemSpec spec) {
        return spec.supervision()
                .ownership()
                .follow()
                .map(path -> "The downtime includes the wait for a leader of " + path + " on a healthy server.")
                .orElse(spec.hasRoleCheck() ? "The downtime includes the wait for a primary." : standbyAdvice(spec));
    }

    private static String standbyAdvice(SystemSpec spec) {
        return spec.needsHealthToTakeOver() && spec.servers().size() > 1
                ? "No server could take over. Check whether the standby is down, drained or unhealthy. To use an"
                        + " unhealthy one anyway, whose data may be out of date, run `flip move ADDRESS SERVER`."
                : "No server could take over. Check whether a server is drained, or add the system to one more server.";
    }
}
