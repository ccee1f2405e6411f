package flip.systems.failover;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import flip.membership.MemberStatus;
import flip.membership.Notice;
import flip.membership.protocol.Change;
import flip.membership.protocol.Message;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.systems.Node;
import flip.systems.catalog.ConfiguredDatum;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.DataGroupName;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.MoveCause;
import flip.systems.placement.PlacedGroup;
import flip.systems.placement.Plan;
import flip.systems.placement.Reassignment;
import flip.systems.reconciler.HoldingState;
import flip.systems.status.OwnerReports;
import flip.systems.status.OwnerReports.Confirmation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The recorder of failovers, which produces the stages and the downtimes that {@code flip why} shows. It only reads the
 * node, so its caller must use the thread that steps the node. That thread also renews the lease, so nothing here does
 * work for a group that stays where it is.
 *
 * <p>An {@link OpenFailover} begins with a {@link Notice.Assigned}, and covers all groups of a system that move in the
 * same way. If the groups are assigned to yet another server before they have arrived, the same failover continues, so
 * that its downtime (the <em>gap</em>, in the code) covers the whole outage that clients saw.
 */
public final class FailoverTracker {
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

    /** Up to this many open failovers, all of them are checked for progress after each step of the node. */
    private static final int MAX_EAGER_FAILOVERS = 16;

    /** With more open failovers, they are checked only this often, so their gaps may come out a little too long. */
    private static final Duration SCAN_INTERVAL = Duration.ofMillis(50);

    /** End of this server's lease, and the plan at that time. */
    private record LeaseLoss(Moment at, Plan plan) {}

    private final ServerId self;
    private final Node node;
    private final Listener listener;
    private final LocalHistory history = new LocalHistory();
    private final Departures departures;
    private final ServiceEvidence evidence;
    private final DowntimeReports reports;
    private final OpenFailover.Context context;

    /** The failovers that have not ended, by system. A group belongs to at most one of them. */
    private final ListMultimap<String, OpenFailover> open =
            MultimapBuilder.treeKeys().arrayListValues().build();

    private Plan plan;
    private Moment updatedAt = Moment.FOREVER;
    private Moment scannedAt = Moment.NEVER;
    private long acceptedEpoch;
    private Moment acceptedAt = Moment.NEVER;
    private Optional<LeaseLoss> leaseLoss = Optional.empty();

    /** Until then, what this server believes that it holds is no evidence. */
    private Moment doubtedUntil = Moment.NEVER;

    private long lastId;

    /** Makes a tracker whose first failover gets the id after {@code lastId}. */
    public FailoverTracker(ServerId self, Node node, long lastId, Listener listener) {
        this.self = self;
        this.node = node;
        this.lastId = lastId;
        this.listener = listener;
        plan = node.plan();
        departures = new Departures(self, node, history);
        evidence = new ServiceEvidence(node.ownerReports());
        reports = new DowntimeReports(self, listener);
        context = new OpenFailover.Context(
                self,
                node,
                listener,
                () -> ++this.lastId,
                history,
                departures,
                evidence,
                reports,
                new LinkedHashMap<>());
    }

    /** Takes the notices of the latest steps. */
    public void update(Moment now, List<Notice> notices) {
        Plan before = plan;
        plan = node.plan();
        boolean isNewPlan = plan != before;
        if (!plan.view().isUp(self) || (!history.isLeased() && plan.epoch() > before.epoch() + 1)) {
            history.absent(now);
        }
        collectEvidence(now, isNewPlan, notices);
        reports.expire(now);
        notices.forEach(it -> take(now, before, it));
        trackLease(now);
        if (isNewPlan) {
            open.values().forEach(it -> it.planChanged(now, before, newTimeline(now)));
            if (context.givenAt().size() > 2 * plan.groups().size()) {
                context.givenAt().keySet().retainAll(plan.groups().keySet());
            }
        }
        departures.expire(isNewPlan);
        if (!open.isEmpty() && (isNewPlan || isScanDue(now))) {
            scannedAt = now;
            Map<ServerId, MemberStatus> members = node.members();
            OwnerReports owners = node.ownerReports();
            if (open.values().removeIf(it -> it.advance(now, members, owners))) {
                // Otherwise a failover that follows at once would count this outage again.
                evidence.update(owners, Stream.empty());
                confirmOwnGroups(now);
            }
        }
    }

    /** Drops the failovers that have not ended. */
    public void clear() {
        open.clear();
    }

    private void take(Moment now, Plan before, Notice notice) {
        switch (notice) {
            case Notice.Assigned assigned -> assign(now, before, assigned);
            case Notice.Suspected suspected -> departures.suspected(now, suspected.server());
            case Notice.Voted voted
            when voted.change() instanceof Change.Out out -> departures.askedToLeave(now, out.server());
            case Notice.Accepted accepted -> {
                acceptedEpoch = accepted.view().epoch();
                acceptedAt = now;
            }
            case Notice.ReportHeard heard -> reports.received(now, heard.from(), heard.report());
            case Notice.Stalled stalled -> history.stalled(now, stalled.length(), plan.timing());
            case Notice.Generic told when told.code() == Notice.Code.WITNESS_DECIDED -> history.witnessDecided(now);
            case Notice.Generic told
            when told.code() == Notice.Code.LEASE_LOST -> {
                history.quorumLost(now);
                reportReleases();
            }
            case Notice.Generic told
            when told.code() == Notice.Code.CLOCK_JUMPED -> {
                history.clockJumped(now);
                evidence.invalidate(now);
                open.values().forEach(OpenFailover::clockJumped);
            }
            default -> {} // The other notices say nothing about a failover.
        }
    }

    private void collectEvidence(Moment now, boolean isNewPlan, List<Notice> notices) {
        // With the casting vote, a server has a lease again in its first step after a stall, and hears only later that
        // its driver has released everything meanwhile.
        Duration lease = plan.timing().pingTimeout();
        boolean hasLapsed = history.isLeased() && !history.leaseUntil().isAfter(now);
        if (hasLapsed || (now.isAfter(updatedAt) && now.since(updatedAt).compareTo(lease) >= 0)) {
            doubtedUntil = now.plus(lease);
        }
        updatedAt = now;
        boolean isDue = isNewPlan || evidence.isOld(now);
        if (isDue) {
            evidence.update(
                    node.ownerReports(),
                    notices.stream()
                            .flatMap(it -> it instanceof Notice.Assigned moved ? groupsOf(moved) : Stream.empty()));
        }
        if (isDue || !node.isDataMissing()) {
            confirmOwnGroups(now);
        }
    }

    private void confirmOwnGroups(Moment now) {
        if (node.isUp() && node.leaseUntil().isAfter(now) && now.isAfter(doubtedUntil)) {
            evidence.confirm(self, new Confirmation(plan.epoch(), plan.epoch(), now, true, node.missingGroups()));
        }
    }

    /**
     * Each open failover causes steps of the node, so scanning all of them after each step would take quadratic time.
     */
    private boolean isScanDue(Moment now) {
        return open.size() <= MAX_EAGER_FAILOVERS
                || !scannedAt.plus(SCAN_INTERVAL).isAfter(now);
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

    private void trackLease(Moment now) {
        if (history.isLeased() && !node.leaseUntil().isAfter(now)) {
            leaseLoss = Optional.of(new LeaseLoss(Moment.earlier(now, history.leaseUntil()), plan));
        }
        history.update(now, node.leaseUntil(), node.reachesQuorum(), node.isUp());
        if (history.isLeased()) {
            leaseLoss.filter(it -> it.at().isAfter(history.absentAt())).ifPresent(it -> openOutages(now, it));
            leaseLoss = Optional.empty();
        }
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
            Set<DataGroupName> groups = new LinkedHashSet<>();
            for (DataGroup group : spec.groups()) {
                DatumName name =
                        new DatumName(spec.name(), group.data().getFirst().id());
                if (plan.owners(name).contains(self)
                        && ended.plan().owners(name).contains(self)
                        && node.stateOf(name) != HoldingState.ALIVE) {
                    groups.add(new DataGroupName(spec.name(), group.name()));
                }
            }
            open.get(spec.name()).forEach(it -> groups.removeAll(it.groups()));
            if (!groups.isEmpty()) {
                OpenFailover outage = new OpenFailover(
                        context, spec, groups, self, MoveCause.LEASE_LOST, new FailoverTimeline(ended.at()));
                outage.beginOutage(now, ended.at());
                open.put(spec.name(), outage);
            }
        }
    }

    private void assign(Moment now, Plan before, Notice.Assigned assigned) {
        String system = assigned.system();
        PlacedGroup sample =
                plan.groups().get(new DataGroupName(system, assigned.groups().getFirst()));
        if (sample == null || sample.spec().kind() == SystemSpec.Kind.REPLICATE) {
            return;
        }
        Optional<Reassignment> move = assigned.from().stream()
                .findFirst()
                .map(it -> new Reassignment(before.view(), plan.view(), sample, it));
        Optional<MoveCause> cause = move.map(departures::cause);
        reports.forgetEnds(assigned.from(), system);
        Set<DataGroupName> groups = groupsOf(assigned)
                .filter(it -> OpenFailover.canBeDown(plan, it))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        for (OpenFailover earlier : List.copyOf(open.get(system))) {
            Set<DataGroupName> shared =
                    Sets.intersection(earlier.groups(), groups).immutableCopy();
            if (shared.isEmpty()) {
                continue;
            }
            OpenFailover part = earlier.split(shared);
            if (part != earlier) {
                open.put(system, part);
            }
            if (part.reassign(now, assigned.to(), cause.filter(MoveCause::isFailure), assigned.reason())) {
                groups.removeAll(shared);
            } else {
                open.remove(system, part);
            }
        }
        if (groups.isEmpty() || move.isEmpty()) {
            return;
        }
        // The views say "left" after a crash too, and an agent that has just started must not call that a planned move.
        if (cause.orElseThrow() != MoveCause.SERVER_LEFT || !departures.isFromEarlierAgent(move.get())) {
            OpenFailover failover = new OpenFailover(
                    context, sample.spec(), groups, move.get().from(), cause.orElseThrow(), newTimeline(now));
            failover.beginMove(now, before, move.get(), assigned);
            open.put(system, failover);
        }
    }

    private static Stream<DataGroupName> groupsOf(Notice.Assigned assigned) {
        return assigned.groups().stream().map(it -> new DataGroupName(assigned.system(), it));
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
}
