package flip.systems.failover;

import com.google.common.collect.ImmutableList;
import flip.membership.MemberStatus;
import flip.membership.Notice;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.systems.Node;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.failover.Departures.Silence;
import flip.systems.failover.FailoverRecord.State;
import flip.systems.placement.MoveCause;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.placement.Reassignment;
import flip.systems.reconciler.HoldingState;
import flip.systems.status.OwnerReports;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows one move of groups of a system until their new owner holds them. It tells its {@link DowntimeMeter} and its
 * {@link LongestWait} what it sees on the way. A server that was not up during the move learns only the result, and
 * reports no downtime.
 */
final class OpenFailover {
    /**
     * How long data may have no owner before their failover counts as stalled. That is long enough for the new owner to
     * report which groups it still lacks.
     */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

    /**
     * What all failovers of a server share.
     *
     * @param givenAt when a failover last assigned each group to this server. The server may hold the group long before
     *     that failover ends, but not before this moment
     */
    record Context(
            ServerId self,
            Node node,
            FailoverTracker.Listener listener,
            LongSupplier ids,
            LocalHistory history,
            Departures departures,
            ServiceEvidence evidence,
            DowntimeReports reports,
            Map<DataGroupName, Moment> givenAt) {}

    private final Context context;
    private final ServerId self;
    private final Node node;
    private final SystemSpec spec;
    private final Set<DataGroupName> groups;
    private final ServerId from;
    private final MoveCause cause;
    private final DowntimeMeter meter;
    private final LongestWait wait;

    /** The cause in the record. It differs from {@link #cause} once a server has failed during a planned move. */
    private MoveCause shownCause;

    private boolean isDrain;
    private Optional<String> reason = Optional.empty();
    private Optional<String> failedDriver = Optional.empty();

    /** Empty until the listener is told. */
    private OptionalLong id = OptionalLong.empty();

    private List<DatumName> data = List.of();
    private List<ServerId> to = List.of();
    private Moment waitsSince = Moment.NEVER;

    /** When the groups were first assigned to this server. */
    private Moment givenAt = Moment.FOREVER;

    /** Whether this server has been up all the time. */
    private boolean isObserved;

    /** Whether the move waits for {@code flip resume}. */
    private boolean paused;

    /** Whether this server is the former owner, and has kept the data after the agreement. */
    private boolean waitsForSuccessor;

    /**
     * Whether all groups were last known to be held at the same moment. If not, the new owner may have a failover for
     * each part, and its report, which names only one group, says nothing about the others.
     */
    private boolean hasOneStart;

    private boolean stalled;
    private boolean changed;

    // How many entries at the start of `data` are known to be released or acquired. Each scan continues from there,
    // because a failover may have thousands.
    private int released;
    private int acquired;

    /** Makes a failover, which {@link #beginMove} or {@link #beginOutage} has to start. */
    OpenFailover(
            Context context,
            SystemSpec spec,
            Set<DataGroupName> groups,
            ServerId from,
            MoveCause cause,
            FailoverTimeline timeline) {
        this(
                context,
                spec,
                groups,
                from,
                new DowntimeMeter(
                        context.self(),
                        from,
                        cause,
                        timeline,
                        context.evidence().lastHeld(groups)),
                new LongestWait(context.history()));
        hasOneStart = context.evidence().isSameFor(groups);
    }

    private OpenFailover(
            Context context,
            SystemSpec spec,
            Set<DataGroupName> groups,
            ServerId from,
            DowntimeMeter meter,
            LongestWait wait) {
        this.context = context;
        self = context.self();
        node = context.node();
        this.spec = spec;
        this.groups = new LinkedHashSet<>(groups);
        this.from = from;
        cause = meter.cause();
        shownCause = cause;
        this.meter = meter;
        this.wait = wait;
        listData();
    }

    /** Begins with a new plan, and marks the steps before the agreement. */
    void beginMove(Moment now, Plan before, Reassignment move, Notice.Assigned assigned) {
        // The notice derives its reason from the views alone, in which a crash can look like a clean stop. So that
        // reason is dropped if this server has observed another cause.
        reason = Optional.of(assigned.reason()).filter(_ -> cause == move.cause());
        isDrain = move.isDrain();
        boolean isNextView = plan().epoch() == before.epoch() + 1;
        isObserved = plan().view().isUp(self)
                && (isNextView || context.history().leaseUntil().isAfter(now));
        if (!isObserved) {
            timeline().missedAgreement();
        }
        if (cause == MoveCause.UNHEALTHY && move.isOwnerUnfit()) {
            meter.serviceFailed();
        }
        if (cause == MoveCause.UNHEALTHY && from.equals(self)) {
            reportLastGoodCheck(now, before);
        } else if (cause == MoveCause.SERVER_DOWN) {
            markSilence(now);
        } else if (isObserved && !plan().view().isUp(from)) {
            timeline().mark(Stage.RELEASED, context.departures().leftAt(from).orElse(now), from, true);
        }
        if (cause.isFailure()
                && before.revision().isPaused()
                && !plan().revision().isPaused()) {
            wait.note(Delay.PAUSE); // The plan has kept the failed owner until now.
        }
        retarget(now, assigned.to());
        if (cause.isFailure() && from.equals(self)) {
            wait.noteRecentStall(now, plan().timing());
        }
    }

    /** Begins with the return of the lease, at whose end this server had released the data. */
    void beginOutage(Moment now, Moment leaseEnd) {
        timeline().missedAgreement();
        timeline().mark(Stage.RELEASED, leaseEnd, self, true);
        isObserved = true;
        retarget(now, List.of(self));
        wait.note(
                context.history().witnessDecidedAt().isAfter(leaseEnd)
                        ? Delay.LEASE_AWAITED_WITNESS
                        : Delay.LEASE_LOST);
        wait.noteRecentStall(now, plan().timing());
    }

    Set<DataGroupName> groups() {
        return Collections.unmodifiableSet(groups);
    }

    /** Splits these groups off into a failover of their own. If they are all its groups, returns this one. */
    OpenFailover split(Set<DataGroupName> some) {
        if (some.size() == groups.size()) {
            return this;
        }
        groups.removeAll(some);
        listData();
        OpenFailover part = new OpenFailover(context, spec, some, from, meter.copy(), wait.copy());
        part.shownCause = shownCause;
        part.isDrain = isDrain;
        part.reason = reason;
        part.failedDriver = failedDriver;
        part.to = to;
        part.givenAt = givenAt;
        part.isObserved = isObserved;
        part.hasOneStart = hasOneStart;
        part.paused = paused;
        part.stalled = stalled;
        return part;
    }

    /**
     * Takes the news that the groups are assigned anew. Returns whether this failover goes on, which it does if they
     * may not have been served in between, so that its downtime covers the whole outage.
     *
     * @param failure the cause of the new assignment, if that is a failure
     */
    boolean reassign(Moment now, List<ServerId> target, Optional<MoveCause> failure, String assignedBecause) {
        if (!(to.isEmpty() || stalled || paused || failure.isPresent() || mayStillBeUnserved())) {
            // The data move on before this server has heard that they arrived, so it never learns that downtime.
            context.listener().changed(toRecord(now, State.ABANDONED));
            return false;
        }
        retarget(now, target);
        if (failure.isPresent() && !shownCause.isFailure()) {
            // The target of a planned move has failed, so the record must show a failure, or no alert is sent.
            shownCause = failure.get();
            reason = Optional.of(assignedBecause);
        }
        return true;
    }

    /** Takes a new plan, after the assignments that it has brought. */
    void planChanged(Moment now, Plan before, FailoverTimeline ofNewPlan) {
        noteFailureOfFormerOwner(now, before.view());
        isObserved &= plan().view().isUp(self);
        if (!plan().view().configVersion().equals(before.view().configVersion())) {
            groups.removeIf(it -> !canBeDown(plan(), it));
            listData();
        }
        if (paused && !plan().revision().isPaused()) {
            if (id.isEmpty()) {
                meter.restart(now, ofNewPlan); // The gap begins only now.
            } else {
                wait.note(Delay.PAUSE);
            }
            paused = false;
            waitsSince = now;
        }
    }

    void clockJumped() {
        meter.invalidate();
    }

    /** Looks for progress, and tells the listener. Returns whether the failover is over. */
    boolean advance(Moment now, Map<ServerId, MemberStatus> members, OwnerReports owners) {
        noteFailedDriver();
        markEndOfWait(now);
        changed |= wait.trackGuard(
                now, !to.isEmpty() && !paused && placedGroups().limit(1).anyMatch(node::isGuarded));
        if (id.isEmpty() && from.equals(self) && node.isStopping()) {
            return !waitsForSuccessor; // This agent will be gone before the end.
        }
        for (Moment at : context.reports().lastServed(from, spec.name(), cause)) {
            changed |= meter.lastServed(at);
        }
        boolean mayStillHold = cause != MoveCause.SERVER_DOWN && !timeline().has(Stage.RELEASED);
        if (id.isEmpty() && mayStillHold && plan().view().isAvailable(from) && (paused || to.contains(from))) {
            return to.contains(from); // In a pause, the former owner keeps the data.
        }
        if (groups.isEmpty() || (!isObserved && !to.isEmpty())) {
            if (meter.hasServiceFailed()) {
                // The owner held the data with a dead service, so a further move must not count from there.
                context.evidence().forget(groups);
            }
            context.listener().changed(toRecord(now, State.ABANDONED));
            return true;
        }
        if (mayStillHold && plan().view().isUp(from) && isReleased(members.get(from))) {
            timeline().mark(Stage.RELEASED, now, from, !from.equals(self));
            waitsSince = now;
        }
        // During a pause, only the former owner can acquire the data, by taking them back.
        if ((!paused || to.contains(from)) && !to.isEmpty() && hasEnded(now, owners)) {
            context.listener().changed(toRecord(now, State.ENDED));
            return true;
        }
        if (!stalled && isStalled(now, owners)) {
            stalled = true;
            context.listener().stalled(toRecord(now, State.OPEN));
        } else if (changed) {
            context.listener().changed(toRecord(now, State.OPEN));
        }
        changed = false;
        return false;
    }

    /** The time for which an operator has set a group aside is no downtime, so no failover may cover it. */
    static boolean canBeDown(Plan plan, DataGroupName name) {
        PlacedGroup placed = plan.groups().get(name);
        return placed != null && !placed.group().isDisabled();
    }

    /**
     * If the check was failing even before this server was given its first group of the system, an earlier failover has
     * counted that time.
     */
    private void reportLastGoodCheck(Moment now, Plan before) {
        node.lastServed(spec.name())
                .map(checked -> before.groups(spec.name())
                        .filter(it -> it.owners().contains(self))
                        .map(it -> Moment.later(checked, context.givenAt().getOrDefault(it.name(), checked)))
                        .reduce(Moment::earlier)
                        .orElse(checked))
                .filter(at -> !at.isBefore(context.history().clockJumpedAt()))
                .ifPresent(at -> {
                    meter.lastServed(at);
                    broadcast(now, new Message.LastServed(spec.name(), now.since(at)));
                });
    }

    private void markSilence(Moment now) {
        Timing timing = plan().timing();
        LocalHistory history = context.history();
        MemberStatus member = node.members().get(from);
        Optional<Silence> silence = context.departures().silenceOf(from);
        Moment heard;
        if (from.equals(self) && !history.leaseUntil().equals(Moment.NEVER)) {
            heard = Moment.earlier(now, history.leaseUntil()).minus(timing.pingTimeout());
            timeline().mark(Stage.LAST_HEARD, heard, from, true);
        } else if (!isObserved
                || member == null
                || member.incarnation().identity() == 0
                || (silence.isPresent() && silence.get().lastHeard().isBefore(history.absentAt()))) {
            // The silence may have begun before this agent started, or this server may have been cut off itself.
            isObserved = false;
            return;
        } else if (silence.isPresent()) {
            heard = silence.get().lastHeard();
            timeline().mark(Stage.LAST_HEARD, heard, from, false);
            timeline().mark(Stage.SUSPECTED, silence.get().suspected(), from, false);
            wait.noteLateVote(heard, timing);
        } else {
            // This server has not timed the silence, so assume the voters' usual wait, ping_timeout plus guard.
            heard = now.minus(timing.longestBinding());
            timeline().mark(Stage.LAST_HEARD, heard, from, true);
        }
        if (spec.policy() == SystemSpec.NoQuorumPolicy.STOP) {
            timeline().mark(Stage.RELEASED, Moment.earlier(now, heard.plus(timing.pingTimeout())), from, true);
        }
    }

    /**
     * Returns whether a failover goes on although the next move has a harmless cause: the successor was stopped during
     * its takeover, or another server wants to try a failing datum again. Otherwise nobody would mail the failover, or
     * a server would mail the arrival of a datum that it has never held.
     */
    private boolean mayStillBeUnserved() {
        return shownCause == MoveCause.DATUM_FAILED
                || (shownCause.isFailure() && to.stream().noneMatch(plan().view()::isAvailable));
    }

    private void retarget(Moment now, List<ServerId> target) {
        to = target;
        if (to.contains(self)) {
            givenAt = Moment.earlier(givenAt, now);
        }
        waitsSince = now;
        acquired = 0;
        changed = true;
        paused |= plan().revision().isPaused();
        if (to.isEmpty()) {
            wait.note(Delay.NO_SUCCESSOR);
        }
    }

    /** An owner may have crashed just before a planned move began, and then the operator has to hear of that. */
    private void noteFailureOfFormerOwner(Moment now, View before) {
        if (shownCause.isFailure()
                || timeline().has(Stage.RELEASED)
                || !before.isUp(from)
                || plan().view().isUp(from)) {
            return;
        }
        placedGroups()
                .findFirst()
                .map(it -> context.departures().cause(new Reassignment(before, plan().view(), it, from)))
                .filter(MoveCause::isFailure)
                .ifPresent(failure -> {
                    shownCause = failure;
                    if (failure == MoveCause.SERVER_DOWN) {
                        // The outage began with the crash, and not with the command.
                        markSilence(now);
                        wait.noteUnlessExplained(Delay.DETECTION);
                    }
                    reason = Optional.empty();
                    changed = true;
                });
    }

    /**
     * The view may arrive through a third server before the former owner's own word does. Only a driver that holds
     * everything has the last will, so it is the driver of this system.
     */
    private void noteFailedDriver() {
        if (failedDriver.isEmpty()
                && (shownCause == MoveCause.SERVER_LEFT || shownCause == MoveCause.AGENT_FAILED)
                && context.departures().hasDriverFailed(from)) {
            shownCause = MoveCause.AGENT_FAILED;
            reason = Optional.empty();
            failedDriver = spec.driverNames().stream().findFirst();
            changed = true;
        }
    }

    /**
     * In a planned move, the former owner keeps serving until its successor is ready. The gap begins when it stops, so
     * it reports that moment.
     */
    private void markEndOfWait(Moment now) {
        boolean isServing = from.equals(self)
                && !cause.isFailure()
                && !data.isEmpty()
                && node.stateOf(data.getFirst()) == HoldingState.ALIVE;
        if (waitsForSuccessor && !isServing) {
            meter.lastServed(now);
            broadcast(now, new Message.LastServed(spec.name(), Duration.ZERO));
        }
        waitsForSuccessor = isServing;
    }

    private boolean isReleased(@Nullable MemberStatus owner) {
        Plan plan = plan();
        if (from.equals(self)) {
            released = skip(
                    released,
                    it -> node.stateOf(it) == HoldingState.DOWN || node.stateOf(it) == HoldingState.LINGERING);
        } else if (owner != null && owner.settled() >= plan.epoch()) {
            released = data.size();
        } else if (owner != null) {
            released = skipGroups(released, it -> owner.releaseProgress().hasReleased(plan.epoch(), plan.indexOf(it)));
        }
        return released == data.size();
    }

    /** Marks the end, if the new owner has all the data. If its report is lost, its next ping tells. */
    private boolean hasEnded(Moment now, OwnerReports owners) {
        boolean isServerDown = shownCause == MoveCause.SERVER_DOWN;
        Optional<DowntimeReports.Received<Message.Acquired>> end =
                context.reports().end(to, groups).filter(_ -> hasOneStart || groups.size() == 1);
        if (end.isPresent()) {
            meter.endAsReported(
                    end.get().at(), end.get().from(), end.get().report().gap(), plan(), isServerDown);
            return true;
        }
        ServerId owner = to.getFirst();
        acquired = owner.equals(self)
                ? skip(acquired, it -> node.stateOf(it) == HoldingState.ALIVE)
                : skipGroups(acquired, it -> owners.about(owner, it) == OwnerReports.Answer.HELD);
        if (acquired < data.size()) {
            return false;
        }
        meter.end(now, owner, plan(), isServerDown);
        if (owner.equals(self)) {
            if (!from.equals(self) || timeline().has(Stage.RELEASED)) { // Otherwise it may never have let go of them.
                groups.forEach(it -> context.givenAt().put(it, givenAt));
            }
            if (cause != MoveCause.LEASE_LOST && meter.downtime().isPresent()) {
                String first = groups.iterator().next().group();
                broadcast(now, new Message.Acquired(spec.name(), first, meter.gapToReport(plan())));
            }
        }
        return true;
    }

    private boolean isStalled(Moment now, OwnerReports owners) {
        boolean isLate = now.isAfter(waitsSince.plus(STALL_TIMEOUT));
        if (to.isEmpty()) {
            // A short time without an owner is normal while a new leader or primary is being chosen.
            return isLate || !(spec.isFollower() || spec.hasRoleCheck());
        }
        return isLate
                && (timeline().has(Stage.RELEASED) || !plan().view().isUp(from))
                && (paused
                        || to.contains(self)
                        || owners.missingOn(to.getFirst()).anyMatch(groups::contains));
    }

    /** Returns the index of the first datum from {@code start} on that fails the test. */
    private int skip(int start, Predicate<DatumName> test) {
        int index = start;
        while (index < data.size() && test.test(data.get(index))) {
            index++;
        }
        return index;
    }

    private int skipGroups(int start, Predicate<PlacedGroup> test) {
        return skip(start, it -> plan().find(it).filter(test).isPresent());
    }

    private Stream<PlacedGroup> placedGroups() {
        return groups.stream().flatMap(it -> Stream.ofNullable(plan().groups().get(it)));
    }

    private void listData() {
        List<DatumName> listed = placedGroups()
                .flatMap(it -> it.configuredData().stream())
                .map(ConfiguredDatum::name)
                .toList();
        if (!listed.isEmpty() && !listed.equals(data)) {
            data = listed;
            released = 0;
            acquired = 0;
            changed = true;
        }
    }

    private void broadcast(Moment now, Message.Report report) {
        context.reports().broadcast(now, plan().view(), report);
    }

    private Plan plan() {
        return node.plan();
    }

    private FailoverTimeline timeline() {
        return meter.timeline();
    }

    private FailoverRecord toRecord(Moment now, State state) {
        if (id.isEmpty()) {
            id = OptionalLong.of(context.ids().getAsLong());
        }
        Optional<Moment> observedStart = Optional.of(meter.earliestStart()).filter(_ -> isObserved);
        return new FailoverRecord(
                id.getAsLong(),
                state,
                plan().clusterSpec(),
                spec,
                data.stream()
                        .limit(FailoverRecord.MAX_DATA)
                        .map(DatumName::datum)
                        .collect(ImmutableList.toImmutableList()),
                data.size(),
                from,
                ImmutableList.copyOf(to),
                shownCause,
                isDrain && shownCause == MoveCause.ORDER,
                reason,
                failedDriver,
                timeline().start(),
                meter.downtime(),
                timeline().isEstimated() || cause.isAnnouncedLate(),
                timeline().steps(),
                switch (state) {
                    case OPEN -> wait.whileOpen(now, observedStart);
                    case ENDED -> wait.atEnd(now, observedStart, meter, spec, plan().timing());
                    case ABANDONED -> wait.whenAbandoned(!to.isEmpty());
                },
                wait.stall());
    }
}
