package flip.systems.failover;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import flip.membership.MemberStatus;
import flip.membership.Notice;
import flip.membership.protocol.Change;
import flip.membership.protocol.Header;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.OverdueGroups;
import flip.membership.protocol.RateLimit;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.systems.Node;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.failover.FailoverRecord.State;
import flip.systems.placement.MoveCause;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.placement.Reassignment;
import flip.systems.placement.Reassignment.Observed;
import flip.systems.reconciler.HoldingState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The recorder of failovers: it follows each move of data until the new owner holds them, and produces the stages and
 * the downtime that {@code flip why} shows. It only reads the node, so its caller must use the thread that steps the
 * node.
 *
 * <p>A failover opens with a {@link Notice.Assigned}, and covers all groups of a system that move in the same way. If
 * the groups are assigned to yet another server before they have arrived, the same failover continues, so that its
 * downtime (the <em>gap</em>, in the code) covers the whole outage that clients saw.
 *
 * <p>No single server sees a failover from beginning to end. The former owner knows when it last served, and tells the
 * others. The new owner sees the end, and sends the others the downtime that it measured, so that all servers show the
 * same figure. Both reports contain durations rather than times, so the clocks need not agree. If the new owner's
 * report is lost, the others learn of the end from its next ping. A server that was not up during the move learns only
 * the result, and reports no downtime.
 *
 * <p>The steps show where the time went, but they cannot prove when the outage began. An upper bound of the downtime
 * therefore counts from the last {@link ServiceEvidence}. A server that has none reports no downtime.
 */
public final class FailoverTracker {
    /**
     * How long data may have no owner before their failover counts as stalled. That is long enough for the new owner to
     * report which groups it still lacks.
     */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

    /** Receiver of the failovers. */
    public interface Listener {
        /** A failover has begun, has changed, or has ended. */
        void changed(FailoverRecord failover);

        /** The data of a failover are known to be on no server. */
        void stalled(FailoverRecord failover);

        /** This server has lost its lease, and releases these data of one system. */
        void releasedWithoutQuorum(List<DatumName> data);

        /** Other servers should get a report. */
        void send(ImmutableList<ServerId> to, Message.Report report);
    }

    /** How long a report is kept, because it may arrive before the view that opens its failover here. */
    private static final Duration REPORT_RETENTION = Duration.ofSeconds(2);

    /** How much longer one report may have been on its way than another. */
    private static final Duration REPORT_JITTER = Duration.ofMillis(100);

    /** Up to this many open failovers, all of them are checked for progress after each step of the node. */
    private static final int MAX_EAGER_FAILOVERS = 16;

    /** With more open failovers, they are checked only this often, so their gaps may come out a little too long. */
    private static final Duration SCAN_INTERVAL = Duration.ofMillis(50);

    /**
     * A shorter move from a server that works gets an estimate, because an upper bound would be several times as long.
     */
    private static final Duration MAX_ESTIMATE = Duration.ofSeconds(1);

    private record ReceivedReport(ServerId from, Message.Report report, Moment at) {}

    private record Silence(Moment lastHeard, Moment suspected) {}

    /** End of this server's lease, and the plan at that time. */
    private record LeaseLoss(Moment at, Plan plan) {}

    private final ServerId self;
    private final Node node;
    private final Listener listener;
    private final ServiceEvidence evidence;
    private final QuorumHistory quorum = new QuorumHistory();

    /** The failovers that have not ended, by system. A group belongs to at most one of them. */
    private final ListMultimap<String, OpenFailover> open =
            MultimapBuilder.treeKeys().arrayListValues().build();

    /**
     * The servers that have been suspected. A silence ends only when the server has its lease back, because a server
     * that merely answers again may still hold nothing.
     */
    private final Map<ServerId, Silence> silences = new TreeMap<>();

    /** When each server asked to leave, which it does right after its release. */
    private final Map<ServerId, Moment> leftAt = new TreeMap<>();

    private final List<ReceivedReport> reports = new ArrayList<>();

    /** Limits the reports. A thousand systems may move at once, and their reports must not delay the move itself. */
    private final RateLimit sends = new RateLimit(Duration.ofMillis(10), 128);

    /** When each group last began to come here by a failover. Its first address is held long before its last step. */
    private final Map<DataGroupName, Moment> acquiringSince = new TreeMap<>();

    private Plan plan;
    private Moment scannedAt = Moment.NEVER;
    private long acceptedEpoch;
    private Moment acceptedAt = Moment.NEVER;
    private Moment leaseUntil = Moment.NEVER;
    private Optional<LeaseLoss> leaseLoss = Optional.empty();
    private boolean leased;

    /** Latest moment at which this server had no lease. */
    private Moment unleasedAt = Moment.NEVER;

    /** Latest moment at which a server has got the casting vote. */
    private Moment witnessDecidedAt = Moment.NEVER;

    /** Latest moment at which this host may have slept, for a time that its clock does not show. */
    private Moment clockJumpedAt = Moment.NEVER;

    /** Length and end of the last pause of this process that may have cost it its lease. */
    private Duration pauseLength = Duration.ZERO;

    private Moment pauseEndedAt = Moment.NEVER;

    /** Latest moment at which the others may have gone on without this server. */
    private Moment absentAt = Moment.NEVER;

    private long lastId;

    /** Makes a tracker whose first failover gets the id after {@code lastId}. */
    public FailoverTracker(ServerId self, Node node, long lastId, Listener listener) {
        this.self = self;
        this.node = node;
        this.lastId = lastId;
        this.listener = listener;
        this.plan = node.plan();
        this.evidence = new ServiceEvidence(self, node);
    }

    /** Takes the notices of the latest steps. */
    public void update(Moment now, List<Notice> notices) {
        Plan before = plan;
        plan = node.plan();
        if (!plan.view().isUp(self) || (!leased && plan.epoch() > before.epoch() + 1)) {
            absentAt = now;
        }
        evidence.update(now);
        reports.removeIf(it -> it.at().plus(REPORT_RETENTION).isBefore(now));
        for (Notice notice : notices) {
            if (notice instanceof Notice.Suspected suspected) {
                MemberStatus member = node.members().get(suspected.server());
                if (member != null) {
                    silences.putIfAbsent(suspected.server(), new Silence(now.minus(member.silent()), now));
                }
            } else if (notice instanceof Notice.Voted voted && voted.change() instanceof Change.Out out) {
                leftAt.putIfAbsent(out.server(), now);
            } else if (notice instanceof Notice.Accepted accepted) {
                acceptedEpoch = accepted.view().epoch();
                acceptedAt = now;
            } else if (notice instanceof Notice.Assigned assigned) {
                assign(now, before, assigned);
            } else if (notice instanceof Notice.ReportHeard told
                    && (told.report() instanceof Message.LastServed || told.report() instanceof Message.Acquired)) {
                reports.add(new ReceivedReport(told.from(), told.report(), now));
            } else if (notice instanceof Notice.Generic told && told.code() == Notice.Code.LEASE_LOST) {
                quorum.lost(now);
                reportReleases();
            } else if (notice instanceof Notice.Generic told && told.code() == Notice.Code.CLOCK_JUMPED) {
                clockJumpedAt = now;
                evidence.invalidate(now);
                open.values().forEach(it -> it.lastHeld = Optional.empty());
            } else if (notice instanceof Notice.Generic told && told.code() == Notice.Code.WITNESS_DECIDED) {
                witnessDecidedAt = now;
            } else if (notice instanceof Notice.Stalled stalled) {
                notePause(now, stalled.length());
            }
        }
        trackLease(now);
        if (plan != before) {
            open.values().forEach(it -> it.noteFailureOfFormerOwner(now, before.view()));
        }
        endSilences();
        if (plan != before) {
            leftAt.clear();
            acquiringSince.keySet().retainAll(plan.groups().keySet());
            open.values().forEach(it -> it.planChanged(now));
        }
        if (!open.isEmpty() && (plan != before || isScanDue(now))) {
            scannedAt = now;
            Map<ServerId, MemberStatus> members = node.members();
            if (open.values().removeIf(it -> it.advance(now, members))) {
                evidence.sample(now); // Otherwise a failover that follows at once would count this outage again.
            }
        }
    }

    /**
     * Each open failover causes steps of the node, so scanning all of them after each step would take quadratic time.
     */
    private boolean isScanDue(Moment now) {
        return open.size() <= MAX_EAGER_FAILOVERS
                || !scannedAt.plus(SCAN_INTERVAL).isAfter(now);
    }

    /** Drops the failovers that have not ended. */
    public void clear() {
        open.clear();
    }

    private void reportReleases() {
        ListMultimap<String, DatumName> bySystem =
                MultimapBuilder.treeKeys().arrayListValues().build();
        for (PlacedGroup placed : plan.ours()) {
            if (placed.spec().policy() == SystemSpec.NoQuorumPolicy.STOP) {
                placed.configuredData().stream()
                        .map(ConfiguredDatum::name)
                        .filter(it ->
                                node.stateOf(it) == HoldingState.RELEASING || node.stateOf(it) == HoldingState.ALIVE)
                        .forEach(it -> bySystem.put(it.system(), it));
            }
        }
        Multimaps.asMap(bySystem).values().forEach(listener::releasedWithoutQuorum);
    }

    private void broadcast(Moment now, Message.Report report) {
        ImmutableList<ServerId> others = plan.view().serverStates().keySet().stream()
                .filter(it -> !it.equals(self) && plan.view().isUp(it))
                .collect(ImmutableList.toImmutableList());
        if (!sends.readyAt().isAfter(now)) {
            others.forEach(it -> sends.acquire(now));
            listener.send(others, report);
        }
    }

    private void endSilences() {
        if (!silences.isEmpty()) {
            Map<ServerId, MemberStatus> members = node.members();
            silences.keySet().removeIf(id -> !plan.view().isUp(id) || isServing(id, members.get(id)));
        }
    }

    private boolean isServing(ServerId id, @Nullable MemberStatus member) {
        // A restarted server is reached at first while its lease from before the crash is still on record.
        return member != null
                && member.reached()
                && !member.suspected()
                && member.leased()
                && plan.view().isUp(id, member.incarnation());
    }

    private void notePause(Moment now, Duration length) {
        if (length.compareTo(plan.timing().pingTimeout().dividedBy(2)) >= 0) {
            pauseLength = length;
            pauseEndedAt = now;
        }
    }

    private void trackLease(Moment now) {
        boolean hadLease = leased;
        leased = node.leaseUntil().isAfter(now);
        if (!leased) {
            unleasedAt = now;
            if (leaseUntil.equals(Moment.NEVER)) {
                quorum.update(now, node.reachesQuorum()); // An agent that starts without a quorum has no lease to lose.
            }
            if (hadLease) {
                leaseLoss = Optional.of(new LeaseLoss(Moment.earlier(now, leaseUntil), plan));
            }
        } else {
            // Exactly half of the voters can still grant leases, so a lease does not prove a quorum.
            quorum.update(now, node.reachesQuorum());
            leaseLoss.filter(it -> it.at().isAfter(absentAt)).ifPresent(it -> openOutages(now, it));
            leaseLoss = Optional.empty();
        }
        leaseUntil = Moment.later(leaseUntil, node.leaseUntil());
    }

    /**
     * Opens a record for the data that this server released when its lease ended, and that it takes again now that the
     * lease is back. It could not do so earlier, because the others might have moved the data in the meantime.
     */
    private void openOutages(Moment now, LeaseLoss ended) {
        for (SystemSpec spec : plan.systems().values()) {
            if (spec.policy() != SystemSpec.NoQuorumPolicy.STOP || spec.kind() == SystemSpec.Kind.REPLICATE) {
                continue;
            }
            Set<String> groups = new LinkedHashSet<>();
            for (DataGroup group : spec.groups()) {
                DatumName name = new DatumName(spec.name(), group.data().get(0).id());
                if (plan.owners(name).contains(self)
                        && ended.plan().owners(name).contains(self)
                        && node.stateOf(name) != HoldingState.ALIVE) {
                    groups.add(group.name());
                }
            }
            open.get(spec.name()).forEach(it -> groups.removeAll(it.groups));
            if (!groups.isEmpty()) {
                FailoverTimeline timeline = new FailoverTimeline(ended.at());
                timeline.missedAgreement();
                timeline.mark(Stage.RELEASED, ended.at(), self, true);
                OpenFailover outage =
                        new OpenFailover(spec, groups, self, MoveCause.LEASE_LOST, Optional.empty(), timeline);
                outage.isObserved = true;
                outage.retarget(now, List.of(self));
                outage.delay = Optional.of(
                        witnessDecidedAt.isAfter(ended.at()) ? Delay.LEASE_AWAITED_WITNESS : Delay.LEASE_LOST);
                outage.blameRecentStall(now);
                open.put(spec.name(), outage);
            }
        }
    }

    private void assign(Moment now, Plan before, Notice.Assigned assigned) {
        String system = assigned.system();
        PlacedGroup sample =
                plan.groups().get(new DataGroupName(system, assigned.groups().get(0)));
        if (sample == null || sample.spec().kind() == SystemSpec.Kind.REPLICATE) {
            return;
        }
        Optional<Reassignment> move = assigned.from().stream()
                .findFirst()
                .map(it -> new Reassignment(before.view(), plan.view(), sample, it));
        boolean isFailure = move.filter(it -> cause(it).isFailure()).isPresent();
        reports.removeIf(it -> it.report() instanceof Message.Acquired acquired
                && acquired.system().equals(system)
                && assigned.from().contains(it.from()));
        Set<String> groups = new LinkedHashSet<>(assigned.groups());
        groups.removeIf(it -> isDisabled(system, it));
        for (OpenFailover earlier : List.copyOf(open.get(system))) {
            Set<String> shared = Sets.intersection(earlier.groups, groups).immutableCopy();
            if (shared.isEmpty()) {
                continue;
            }
            OpenFailover part = earlier.split(shared);
            if (part.to.isEmpty() || part.stalled || part.paused || isFailure || part.mayStillBeUnserved()) {
                part.retarget(now, assigned.to());
                if (isFailure && !part.shownCause.isFailure()) {
                    // The target of a planned move has failed, so the record must show a failure, or no alert is sent.
                    part.shownCause = cause(move.orElseThrow());
                    part.reason = Optional.of(assigned.reason());
                }
                groups.removeAll(shared);
            } else {
                // The data move on before this server has heard that they arrived, so it never learns that downtime.
                listener.changed(part.toRecord(State.ABANDONED));
                open.remove(system, part);
            }
        }
        if (!groups.isEmpty() && move.isPresent()) {
            MoveCause cause = cause(move.get());
            // The notice derives its reason from the views alone, in which a crash can look like a clean stop.
            // So that reason is dropped if this server has observed another cause.
            Optional<String> reason = Optional.of(assigned.reason())
                    .filter(it -> cause == move.get().cause());
            OpenFailover failover =
                    new OpenFailover(sample.spec(), groups, assigned.from().get(0), cause, reason, newTimeline(now));
            failover.isDrain = move.get().isDrain();
            failover.awaitsLastServed =
                    cause == MoveCause.UNHEALTHY && move.get().isOwnerUnfit();
            failover.begin(now, before);
            if (isFailure && before.revision().isPaused() && !plan.revision().isPaused()) {
                failover.delay = Optional.of(Delay.PAUSE); // The plan has kept the failed owner until now.
            }
            failover.retarget(now, assigned.to());
            if (isFailure && assigned.from().contains(self)) {
                failover.blameRecentStall(now);
            }
            open.put(system, failover);
        }
    }

    /** The time for which an operator has set a group aside is no downtime, so no failover may cover it. */
    private boolean isDisabled(String system, String group) {
        PlacedGroup placed = plan.groups().get(new DataGroupName(system, group));
        return placed != null && placed.group().isDisabled();
    }

    /**
     * Dates the agreement to when this server accepted the view, because the former owner may begin its release before
     * this server hears that the view was chosen.
     */
    private FailoverTimeline newTimeline(Moment now) {
        boolean isFresh = acceptedEpoch == plan.epoch()
                && acceptedAt.plus(plan.timing().pingTimeout()).isAfter(now);
        return new FailoverTimeline(isFresh ? acceptedAt : now);
    }

    private MoveCause cause(Reassignment move) {
        MemberStatus member = node.members().get(move.from());
        if ((member != null && member.silentSinceLastWill()) || (hasDriverFailed(move.from()) && !move.isVotedDown())) {
            return move.cause(Observed.LAST_WILL);
        }
        // A silence that began while this server was away proves no failure: the peer may have been stopped cleanly.
        Silence silence = silences.get(move.from());
        boolean wasSilent = silence != null && !silence.lastHeard().isBefore(absentAt);
        boolean wasAbsent = wasSilent || (member != null && hasRestarted(move, member));
        return move.cause(wasAbsent ? Observed.ABSENCE : Observed.NOTHING);
    }

    private boolean hasDriverFailed(ServerId server) {
        if (server.equals(self)) {
            return node.flags().contains(Header.Flag.DRIVER_FAILED);
        }
        MemberStatus member = node.members().get(server);
        return member != null && member.flags().contains(Header.Flag.DRIVER_FAILED);
    }

    /**
     * Returns whether the former owner failed, and was back before anybody had missed it. A clean stop ends with the
     * next incarnation, which was reserved for it, whereas a server that starts again skips that number.
     */
    private static boolean hasRestarted(Reassignment move, MemberStatus member) {
        // If this server has missed a view, that view may have shown a clean stop before the restart.
        return move.after().epoch() == move.before().epoch() + 1
                && move.before()
                        .stateOf(move.from())
                        .filter(it ->
                                member.incarnation().number() > it.incarnation().number() + 1)
                        .isPresent();
    }

    /** Failover that has not ended. */
    private final class OpenFailover {
        private final SystemSpec spec;
        private final Set<String> groups;
        private final ServerId from;
        private final MoveCause cause;

        /** The cause in the record. It differs from {@link #cause} once a server has failed during a planned move. */
        private MoveCause shownCause;

        private boolean isDrain;
        private Optional<String> reason;
        private Optional<String> failedDriver = Optional.empty();
        private FailoverTimeline timeline;

        /** Empty until the listener is told. */
        private OptionalLong id = OptionalLong.empty();

        private List<DatumName> data = List.of();
        private List<ServerId> to = List.of();
        private Moment waitsSince = Moment.NEVER;

        /** Whether this server has been up all the time. */
        private boolean isObserved;

        /** Whether the move waits for {@code flip resume}. */
        private boolean paused;

        /** A wait that is known to explain the gap. If there is none, the longest phase of the timeline is blamed. */
        private Optional<Delay> delay = Optional.empty();

        private Duration stall = Duration.ZERO;

        /** How long the data have waited for their system's own guard. */
        private Duration guardWait = Duration.ZERO;

        /** The moment up to which {@link #guardWait} counts, while that wait goes on. */
        private Optional<Moment> guardedAt = Optional.empty();

        /** When an unhealthy former owner last passed its health check, once that is known. */
        private Optional<Moment> lastServed = Optional.empty();

        /** Whether the former owner's service has failed, so that the outage began while it still held the data. */
        private boolean awaitsLastServed;

        /** The evidence that the data were held, as it was when the failover began. */
        private Optional<Moment> lastHeld;

        /** Whether the former owner kept the data through a pause, of which its headers give no evidence. */
        private boolean wasKeptInPause;

        /** Empty until the end, and if this server cannot tell when the outage began. */
        private Optional<Downtime> downtime = Optional.empty();

        /** Whether this server is the former owner, and has kept the data after the agreement. */
        private boolean waitsForSuccessor;

        private boolean stalled;
        private boolean changed;

        // How many entries at the start of `data` this server has already released or acquired. Each scan continues
        // from there, because a failover may have thousands.
        private int releasedHere;
        private int acquiredHere;

        OpenFailover(
                SystemSpec spec,
                Set<String> groups,
                ServerId from,
                MoveCause cause,
                Optional<String> reason,
                FailoverTimeline timeline) {
            this.spec = spec;
            this.groups = new LinkedHashSet<>(groups);
            this.from = from;
            this.cause = cause;
            shownCause = cause;
            this.reason = reason;
            this.timeline = timeline;
            lastHeld = evidence.lastHeld(spec.name(), groups);
            listData();
        }

        /** Explains the gap by a stall of this agent, if it has just had one. */
        void blameRecentStall(Moment now) {
            if (!now.isAfter(pauseEndedAt.plus(plan.timing().longestBinding()).plus(STALL_TIMEOUT))) {
                delay = Optional.of(Delay.STALL);
                stall = pauseLength;
            }
        }

        /** Marks the steps before the agreement. */
        void begin(Moment now, Plan before) {
            boolean isNextView = plan.epoch() == before.epoch() + 1;
            isObserved = plan.view().isUp(self) && (isNextView || leaseUntil.isAfter(now));
            if (!isObserved) {
                timeline.missedAgreement();
            }
            if (cause == MoveCause.UNHEALTHY && from.equals(self)) {
                // If the check was failing even before this server got its first group of the system, an earlier
                // failover has counted that time.
                lastServed = node.lastServed(spec.name())
                        .map(it -> Moment.later(it, firstAcquisition(before)))
                        .filter(it -> !it.isBefore(clockJumpedAt));
                lastServed.ifPresent(at -> broadcast(now, new Message.LastServed(spec.name(), now.since(at))));
            } else if (cause == MoveCause.SERVER_DOWN) {
                markSilence(now);
            } else if (isObserved && !plan.view().isUp(from)) {
                timeline.mark(Stage.RELEASED, leftAt.getOrDefault(from, now), from, true);
            }
        }

        private Moment firstAcquisition(Plan before) {
            return before.ours().stream()
                    .map(PlacedGroup::name)
                    .filter(it -> it.system().equals(spec.name()))
                    .map(it -> acquiringSince.getOrDefault(it, Moment.NEVER))
                    .reduce(Moment::earlier)
                    .orElse(Moment.NEVER);
        }

        private void markSilence(Moment now) {
            Timing timing = plan.timing();
            MemberStatus member = node.members().get(from);
            Silence silence = silences.get(from);
            Moment heard;
            if (from.equals(self) && !leaseUntil.equals(Moment.NEVER)) {
                heard = Moment.earlier(now, leaseUntil).minus(timing.pingTimeout());
                timeline.mark(Stage.LAST_HEARD, heard, from, true);
            } else if (!isObserved
                    || member == null
                    || member.incarnation().identity() == 0
                    || (silence != null && silence.lastHeard().isBefore(absentAt))) {
                // The silence may have begun before this agent started, or this server may have been cut off itself.
                isObserved = false;
                return;
            } else if (silence != null) {
                heard = silence.lastHeard();
                timeline.mark(Stage.LAST_HEARD, heard, from, false);
                timeline.mark(Stage.SUSPECTED, silence.suspected(), from, false);
                if (witnessDecidedAt.isAfter(heard.plus(timing.longestBinding()))) {
                    delay = Optional.of(Delay.WITNESS);
                } else if (unleasedAt.isAfter(heard.plus(timing.longestBinding()))) {
                    delay = Optional.of(Delay.QUORUM);
                }
            } else {
                // This server has not timed the silence, so assume the voters' usual wait, ping_timeout plus guard.
                heard = now.minus(timing.longestBinding());
                timeline.mark(Stage.LAST_HEARD, heard, from, true);
            }
            if (spec.policy() == SystemSpec.NoQuorumPolicy.STOP) {
                timeline.mark(Stage.RELEASED, Moment.earlier(now, heard.plus(timing.pingTimeout())), from, true);
            }
        }

        /**
         * Splits these groups off into a failover of their own, and returns it. If they are all its groups, returns
         * this one.
         */
        OpenFailover split(Set<String> some) {
            if (some.size() == groups.size()) {
                return this;
            }
            groups.removeAll(some);
            listData();
            OpenFailover part = new OpenFailover(spec, some, from, cause, reason, timeline.copy());
            part.shownCause = shownCause;
            part.isDrain = isDrain;
            part.failedDriver = failedDriver;
            part.to = to;
            part.isObserved = isObserved;
            part.paused = paused;
            part.stalled = stalled;
            part.lastServed = lastServed;
            part.awaitsLastServed = awaitsLastServed;
            part.lastHeld = lastHeld;
            part.wasKeptInPause = wasKeptInPause;
            part.delay = delay;
            part.stall = stall;
            part.guardWait = guardWait;
            part.guardedAt = guardedAt;
            open.put(spec.name(), part);
            return part;
        }

        /**
         * Returns whether a failover goes on although the next move has a harmless cause: the successor was stopped
         * during its takeover, or another server wants to try a failing datum again. Otherwise nobody would mail the
         * failover, or a server would mail the arrival of a datum that it has never held.
         */
        boolean mayStillBeUnserved() {
            return shownCause == MoveCause.DATUM_FAILED
                    || (shownCause.isFailure() && to.stream().noneMatch(plan.view()::isAvailable));
        }

        void retarget(Moment now, List<ServerId> target) {
            to = target;
            waitsSince = now;
            acquiredHere = 0;
            changed = true;
            paused |= plan.revision().isPaused();
            if (to.isEmpty()) {
                delay = Optional.of(Delay.NO_SUCCESSOR);
            }
        }

        /** An owner may have crashed just before a planned move began, and then the operator has to hear of that. */
        void noteFailureOfFormerOwner(Moment now, View before) {
            if (shownCause.isFailure()
                    || timeline.has(Stage.RELEASED)
                    || !before.isUp(from)
                    || plan.view().isUp(from)) {
                return;
            }
            placedGroups()
                    .findFirst()
                    .map(it -> cause(new Reassignment(before, plan.view(), it, from)))
                    .filter(MoveCause::isFailure)
                    .ifPresent(failure -> {
                        shownCause = failure;
                        if (failure == MoveCause.SERVER_DOWN) {
                            // The outage began with the crash, and not with the command.
                            markSilence(now);
                            delay = delay.or(() -> Optional.of(Delay.DETECTION));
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
                    && hasDriverFailed(from)) {
                shownCause = MoveCause.AGENT_FAILED;
                reason = Optional.empty();
                failedDriver = spec.driverNames().stream().findFirst();
                changed = true;
            }
        }

        void planChanged(Moment now) {
            isObserved &= plan.view().isUp(self);
            groups.removeIf(it ->
                    !plan.groups().containsKey(new DataGroupName(spec.name(), it)) || isDisabled(spec.name(), it));
            listData();
            if (paused && !plan.revision().isPaused()) {
                if (id.isEmpty()) {
                    timeline = newTimeline(now); // The gap begins only now.
                    lastHeld = lastHeld.map(it -> now);
                    wasKeptInPause = true;
                } else {
                    delay = Optional.of(Delay.PAUSE);
                }
                paused = false;
                waitsSince = now;
            }
        }

        /** Looks for progress, and tells the listener. Returns whether the failover is over. */
        boolean advance(Moment now, Map<ServerId, MemberStatus> members) {
            noteFailedDriver();
            markEndOfWait(now);
            trackGuard(now);
            if (id.isEmpty() && from.equals(self) && node.isStopping()) {
                return !waitsForSuccessor; // This agent will be gone before the end.
            }
            markLastServed();
            if (id.isEmpty()
                    && !timeline.has(Stage.RELEASED)
                    && plan.view().isAvailable(from)
                    && cause != MoveCause.SERVER_DOWN
                    && (paused || to.contains(from))) {
                return to.contains(from); // In a pause, the former owner keeps the data.
            }
            if (groups.isEmpty() || (!isObserved && !to.isEmpty())) {
                if (awaitsLastServed) {
                    // The owner held the data with a dead service, so a further move must not count from there.
                    evidence.forget(spec.name(), groups);
                }
                listener.changed(toRecord(State.ABANDONED));
                return true;
            }
            if (plan.view().isUp(from)
                    && cause != MoveCause.SERVER_DOWN
                    && !timeline.has(Stage.RELEASED)
                    && isReleased(members.get(from))) {
                timeline.mark(Stage.RELEASED, now, from, !from.equals(self));
                waitsSince = now;
            }
            // During a pause, only the former owner can acquire the data, by taking them back.
            if ((!paused || to.contains(from)) && !to.isEmpty() && hasEnded(now, members.get(to.get(0)))) {
                listener.changed(toRecord(State.ENDED));
                return true;
            }
            if (!stalled && isStalled(now, members)) {
                stalled = true;
                listener.stalled(toRecord(State.OPEN));
            } else if (changed) {
                listener.changed(toRecord(State.OPEN));
            }
            changed = false;
            return false;
        }

        private void trackGuard(Moment now) {
            boolean isGuarded =
                    !to.isEmpty() && !paused && placedGroups().limit(1).anyMatch(node::isGuarded);
            changed |= isGuarded != guardedAt.isPresent();
            guardedAt.ifPresent(at -> guardWait = guardWait.plus(now.since(at)));
            guardedAt = isGuarded ? Optional.of(now) : Optional.empty();
        }

        /** Returns whether the lack of a quorum accounts for most of the time since the outage began. */
        private boolean hasWaitedForQuorum() {
            Moment now = node.lastStep();
            Moment start = Moment.earlier(timeline.start(), lastHeld.orElse(now));
            Duration lacked = quorum.lackedSince(start, now);
            // A stall or a slow witness costs the lease too, and is then the more useful explanation.
            Duration explained = !stall.isZero() || witnessDecidedAt.isAfter(start)
                    ? stall.plus(STALL_TIMEOUT)
                    : FailoverTimeline.NOTABLE;
            return lacked.compareTo(explained) > 0 && lacked.multipliedBy(2).compareTo(now.since(start)) > 0;
        }

        private Delay longestWait(State state) {
            if (state != State.ABANDONED && isObserved && hasWaitedForQuorum()) {
                return Delay.QUORUM;
            }
            if (state == State.ENDED
                    ? guardWait.multipliedBy(2).compareTo(timeline.gap()) > 0
                    : state == State.OPEN && guardedAt.isPresent()) {
                return Delay.GUARD;
            }
            return delay.filter(it -> it != Delay.NO_SUCCESSOR || state != State.ABANDONED || to.isEmpty())
                    .orElseGet(() -> downtime.isPresent() ? timeline.delay(cause, spec, plan.timing()) : Delay.NONE);
        }

        /**
         * In a planned move, the former owner keeps serving until its successor is ready. The gap begins when it stops,
         * so it reports that moment.
         */
        private void markEndOfWait(Moment now) {
            boolean isServing = from.equals(self)
                    && !cause.isFailure()
                    && !data.isEmpty()
                    && node.stateOf(data.get(0)) == HoldingState.ALIVE;
            if (waitsForSuccessor && !isServing) {
                timeline.servedUntil(now);
                broadcast(now, new Message.LastServed(spec.name(), Duration.ZERO));
            }
            waitsForSuccessor = isServing;
        }

        private void markLastServed() {
            for (ReceivedReport each : reports) {
                if (each.from().equals(from)
                        && each.report() instanceof Message.LastServed served
                        && served.system().equals(spec.name())) {
                    Moment at = each.at().minus(served.ago());
                    if (!cause.isFailure()) {
                        timeline.servedUntil(at);
                    } else if (cause == MoveCause.UNHEALTHY && lastServed.isEmpty()) {
                        lastServed = Optional.of(at);
                        changed = true;
                    }
                }
            }
            lastServed.ifPresent(at -> timeline.mark(Stage.LAST_SERVED, at, from, !from.equals(self)));
        }

        /** Marks the end, if the new owner has all the data. */
        private boolean hasEnded(Moment now, @Nullable MemberStatus owner) {
            for (ReceivedReport each : reports) {
                if (to.contains(each.from())
                        && each.report() instanceof Message.Acquired acquired
                        && acquired.system().equals(spec.name())
                        && groups.contains(acquired.group())) {
                    endWithReport(each.at(), each.from(), acquired.gap());
                    return true;
                }
            }
            if (!isAcquired(now, owner)) {
                return false;
            }
            timeline.mark(Stage.ACQUIRED, now, to.get(0), !to.contains(self));
            measure();
            if (to.contains(self)) {
                groups.forEach(it -> acquiringSince.put(new DataGroupName(spec.name(), it), waitsSince));
                if (cause != MoveCause.LEASE_LOST && downtime.isPresent()) {
                    broadcast(
                            now,
                            new Message.Acquired(spec.name(), groups.iterator().next(), timeline.gap()));
                }
            }
            return true;
        }

        /**
         * Adopts the new owner's figure if it agrees with what this server knows. That server may have missed the last
         * good health check, or may run version 1.1, whose figure can leave out the wait for a quorum.
         */
        private void endWithReport(Moment at, ServerId owner, Duration gap) {
            Optional<Moment> latestStart =
                    lastHeld.map(it -> Moment.earlier(it, timeline.firstStep()).plus(maxEvidenceAge()));
            Moment start = at.minus(gap);
            if (latestStart.filter(it -> !it.isBefore(start)).isPresent()
                    && lastServed
                            .filter(it -> it.plus(REPORT_JITTER).isBefore(start))
                            .isEmpty()
                    && watchesFormerOwner(owner)) {
                timeline.endAsReported(at, owner, gap);
                downtime = Optional.of(new Downtime(gap, gap.compareTo(MAX_ESTIMATE) >= 0 && canBeBounded()));
            } else {
                timeline.mark(Stage.ACQUIRED, at, owner, true);
                measure();
            }
        }

        /** Works out the downtime from what this server has seen itself, once the end is marked. */
        private void measure() {
            if (lastHeld.isEmpty() || (awaitsLastServed && lastServed.isEmpty())) {
                return;
            }
            Moment held = lastHeld.get();
            Duration unexplained = timeline.firstStep().since(held);
            boolean isRecent = unexplained.compareTo(maxEvidenceAge()) <= 0;
            boolean isQuick = timeline.gap().compareTo(MAX_ESTIMATE) < 0
                    && shownCause != MoveCause.SERVER_DOWN
                    && (timeline.isMeasured(Stage.ACQUIRED) || cause.isAnnouncedLate());
            if (isRecent && (isQuick || !watchesFormerOwner(self))) {
                downtime = Optional.of(new Downtime(timeline.gap(), false));
                return;
            }
            if (!isRecent && !timeline.has(Stage.LAST_SERVED)) {
                if (unexplained.compareTo(timeline.gap()) > 0 && cause != MoveCause.DATUM_FAILED) {
                    delay = delay.or(() -> Optional.of(Delay.EARLIER_OUTAGE));
                }
                timeline.mark(Stage.LAST_SERVED, held, from, true);
            }
            timeline.extendBackTo(held);
            downtime = Optional.of(new Downtime(timeline.gap(), canBeBounded()));
        }

        /** A periodic {@code check} finds a failed datum only some time after the failure, while it counts as held. */
        private boolean canBeBounded() {
            return cause != MoveCause.DATUM_FAILED && !wasKeptInPause;
        }

        /** Returns whether a server hears the former owner in every period. Two non-voters ping each other in turns. */
        private boolean watchesFormerOwner(ServerId server) {
            Set<ServerId> voters = plan.view().voters();
            return server.equals(from) || voters.contains(server) || voters.contains(from);
        }

        /**
         * Returns the longest time for which this server may hear nothing from the former owner while that is healthy.
         */
        private Duration maxEvidenceAge() {
            Timing timing = plan.timing();
            int turns = watchesFormerOwner(self)
                    ? 0
                    : plan.view().serverStates().size() / Math.max(1, timing.pingPerInterval());
            return timing.gossipInterval().multipliedBy(2L + turns);
        }

        private boolean isReleased(@Nullable MemberStatus owner) {
            if (from.equals(self)) {
                releasedHere = skip(releasedHere, HoldingState.DOWN, HoldingState.LINGERING);
                return releasedHere == data.size();
            }
            return owner != null
                    && (owner.settled() >= plan.epoch()
                            || placedGroups()
                                    .allMatch(
                                            it -> owner.releaseProgress().hasReleased(plan.epoch(), plan.indexOf(it))));
        }

        private boolean isAcquired(Moment now, @Nullable MemberStatus owner) {
            if (to.contains(self)) {
                acquiredHere = skip(acquiredHere, HoldingState.ALIVE);
                return acquiredHere == data.size();
            }
            // A server that already has a later view may lack nothing only because that view has taken the data away.
            if (owner == null
                    || owner.epoch() != plan.epoch()
                    || Math.max(owner.settled(), owner.releaseProgress().epoch()) != plan.epoch()) {
                return false;
            }
            if (!owner.flags().contains(Header.Flag.DATA_MISSING)) {
                return true;
            }
            // The new owner lacks something, but perhaps not these groups. Once it has had the time to list what is
            // overdue, they have arrived if they are not on that list, unless the list was cut short.
            OverdueGroups overdue = owner.overdueGroups();
            return now.minus(owner.silent()).isAfter(waitsSince.plus(STALL_TIMEOUT))
                    && overdue.configVersion() == plan.view().configVersion().version()
                    && !overdue.indexes().isEmpty()
                    && overdue.indexes().size() < OverdueGroups.MAX_GROUPS
                    && !isOverdue(owner);
        }

        private boolean isStalled(Moment now, Map<ServerId, MemberStatus> members) {
            if (to.isEmpty()) {
                // A short time without an owner is normal while a new leader or primary is being chosen.
                return !(spec.isFollower() || spec.hasRoleCheck()) || now.isAfter(waitsSince.plus(STALL_TIMEOUT));
            }
            boolean isFree = timeline.has(Stage.RELEASED) || !plan.view().isUp(from);
            return isFree
                    && now.isAfter(waitsSince.plus(STALL_TIMEOUT))
                    && (paused || to.contains(self) || isOverdue(members.get(to.get(0))));
        }

        private boolean isOverdue(@Nullable MemberStatus owner) {
            if (owner == null
                    || owner.overdueGroups().configVersion()
                            != plan.view().configVersion().version()) {
                return false;
            }
            List<DataGroupName> all = plan.groups().keySet().asList();
            return owner.overdueGroups().indexes().stream()
                    .filter(index -> index >= 0 && index < all.size())
                    .map(all::get)
                    .anyMatch(it -> it.system().equals(spec.name()) && groups.contains(it.group()));
        }

        /** Index of the first datum from {@code start} on that has none of these states here. */
        private int skip(int start, HoldingState... states) {
            int index = start;
            while (index < data.size() && List.of(states).contains(node.stateOf(data.get(index)))) {
                index++;
            }
            return index;
        }

        private Stream<PlacedGroup> placedGroups() {
            return groups.stream()
                    .flatMap(it -> Stream.ofNullable(plan.groups().get(new DataGroupName(spec.name(), it))));
        }

        private void listData() {
            List<DatumName> listed = placedGroups()
                    .flatMap(it -> it.group().data().stream())
                    .map(it -> new DatumName(spec.name(), it.id()))
                    .toList();
            if (!listed.isEmpty() && !listed.equals(data)) {
                data = listed;
                releasedHere = 0;
                acquiredHere = 0;
                changed = true;
            }
        }

        FailoverRecord toRecord(State state) {
            if (id.isEmpty()) {
                id = OptionalLong.of(++lastId);
            }
            return new FailoverRecord(
                    id.getAsLong(),
                    state,
                    plan.clusterSpec(),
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
                    timeline.start(),
                    downtime,
                    timeline.isEstimated() || cause.isAnnouncedLate(),
                    timeline.steps(),
                    longestWait(state),
                    stall);
        }
    }
}
