package flip.systems.diagnosis;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import flip.membership.protocol.Exclusion;
import flip.membership.protocol.Fitness;
import flip.membership.protocol.Header;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.ServerConditions;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.diagnosis.Finding.Cause;
import flip.systems.diagnosis.Finding.Detail;
import flip.systems.health.HostFacts;
import flip.systems.placement.LastOwners;
import flip.systems.placement.Obstacles;
import flip.systems.placement.Primaries;
import flip.systems.reconciler.BlockingRelease;
import flip.systems.status.NodeStatus;
import flip.systems.status.NodeStatus.AgreedState;
import flip.systems.status.NodeStatus.GroupStatus;
import flip.systems.status.NodeStatus.Outage;
import flip.systems.status.NodeStatus.ServerStatus;
import flip.systems.status.TakeoverWait;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the problems in the status of a node. */
final class ProblemFinder {
    /** Time that a server gets to carry out a new view, or to get its lease, before the delay is a problem. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(2);

    /** Age at which a drain without a time limit has probably been forgotten. */
    private static final Duration FORGOTTEN_DRAIN_AGE = Duration.ofHours(4);

    /** The same for a disable. The operator knows that the group is broken, so the reminder waits for the next day. */
    private static final Duration FORGOTTEN_DISABLE_AGE = Duration.ofDays(1);

    private final NodeStatus status;
    private final View view;
    private final ServerId self;
    private final LocalFacts facts;
    private final ImmutableMap<String, SystemSpec> specs;
    private final ServiceFaults faults;
    private final Optional<WitnessHealth> witness;
    private final ImmutableList.Builder<Finding> findings = ImmutableList.builder();

    private ProblemFinder(NodeStatus status, LocalFacts facts) {
        this.status = status;
        this.facts = facts;
        view = status.view();
        self = status.self();
        specs = Maps.uniqueIndex(facts.systems(), SystemSpec::name);
        faults = new ServiceFaults(status, facts);
        witness = WitnessHealth.of(status, facts.generationAge());
    }

    /** Returns all errors and warnings, including those that the agent has found on its host. */
    static ImmutableList<Finding> find(NodeStatus status, LocalFacts facts) {
        return new ProblemFinder(status, facts).find();
    }

    private ImmutableList<Finding> find() {
        facts.orders().forEach(this::addOrder);
        addQuorum();
        witness.ifPresent(it -> findings.addAll(it.findings()));
        if (view.isFormed()) {
            addServers();
        }
        status.systems().forEach((name, system) -> system.groups().values().forEach(it -> addGroup(name, it)));
        for (SystemSpec spec : facts.systems()) {
            Obstacles.conditions(spec, view).forEach((server, health) -> addHealth(server, spec.name(), health));
        }
        status.blockingReleases().forEach(this::addBlockingRelease);
        view.conditions().forEach(this::addConditions);
        facts.systems().forEach(this::addPrimaries);
        view.exclusions().forEach(this::addExclusion);
        status.rivals()
                .keySet()
                .forEach(it -> findings.add(
                        Finding.of(ProblemCode.ADDRESS_CONFLICT, self).about(it)));
        facts.failingChecks().forEach(this::addOwnCheck);
        status.servers().forEach(this::addUnagreedFailures);
        return findings.addAll(facts.hostFindings()).build();
    }

    private void addOrder(Order order) {
        Detail detail = new Detail.Ordered(order);
        switch (order.kind()) {
            case PAUSE -> findings.add(Finding.of(ProblemCode.PAUSED).with(detail));
            case DRAIN, BAN, MOVE, DRAIN_STEP, DRILL, REBOOT ->
                findings.add(Finding.of(
                                isForgottenDrain(order) ? ProblemCode.DRAIN_FORGOTTEN : ProblemCode.ORDER_IN_FORCE,
                                new ServerId(order.server()))
                        .with(detail));
            case DISABLE ->
                findings.add(Finding.of(
                                isUnlimitedAndOlder(order, FORGOTTEN_DISABLE_AGE)
                                        ? ProblemCode.DISABLE_FORGOTTEN
                                        : ProblemCode.ORDER_IN_FORCE)
                        .with(detail));
            case FAILBACK -> {} // A failback moves the data once, and leaves nothing to undo.
        }
    }

    private boolean isForgottenDrain(Order order) {
        return (order.kind() == Order.Kind.DRAIN || order.kind() == Order.Kind.BAN)
                && isUnlimitedAndOlder(order, FORGOTTEN_DRAIN_AGE)
                && Redundancy.leavesNoStandby(order, facts.systems());
    }

    private boolean isUnlimitedAndOlder(Order order, Duration age) {
        return !order.note().expires() && facts.nowMillis() - order.note().atMillis() >= age.toMillis();
    }

    // The quorum and the servers.

    private boolean hasQuorum() {
        return view.isFormed() && status.reachedVoters() >= status.quorum();
    }

    private void addQuorum() {
        if (!view.isFormed()) {
            List<ServerId> withOtherKey =
                    status.servers().keySet().stream().filter(this::hasOtherKey).toList();
            Finding waiting = Finding.of(ProblemCode.NO_CLUSTER);
            findings.add(
                    withOtherKey.isEmpty()
                            ? waiting
                            : waiting.because(Cause.OTHER_KEY).involving(withOtherKey));
            return;
        }
        if (status.waitingFor().isPresent()) {
            findings.add(
                    Finding.of(ProblemCode.NOT_JOINED, self).because(facts.isRemoved() ? Cause.REMOVED : Cause.NONE));
        }
        if (!hasQuorum()) {
            findings.add(witness.flatMap(WitnessHealth::missingQuorum).orElse(Finding.of(ProblemCode.NO_QUORUM)));
        } else if (!status.leased() && view.isUp(self)) {
            add(ProblemCode.NO_LEASE, self);
        }
    }

    /** Anybody can forge a packet with another key, so such packets count only for a server that is not reached. */
    private boolean hasOtherKey(ServerId id) {
        ServerStatus server = status.servers().get(id);
        return facts.withOtherKey().contains(id) && server != null && !server.reached();
    }

    private void addServers() {
        if (status.servers().values().stream()
                .anyMatch(it -> !it.inOtherCluster() && it.reached() && it.settled() > view.epoch())) {
            findings.add(Finding.of(ProblemCode.SERVER_BEHIND, self).because(Cause.LOCAL));
        }
        List<ServerId> behind = status.behind(view.epoch());
        status.servers().forEach((id, server) -> addServer(id, server, behind.contains(id)));
    }

    private void addServer(ServerId id, ServerStatus server, boolean isBehind) {
        if (server.inOtherCluster()) {
            add(ProblemCode.OTHER_CLUSTER, id);
        } else if (hasOtherKey(id)) {
            findings.add(Finding.of(ProblemCode.KEY_MISSING, id)
                    .because(Cause.OTHER_KEY)
                    .involving(List.of(id)));
        } else if (!server.isUp()) {
            findings.add(Finding.of(ProblemCode.SERVER_DOWN, id)
                    .because(facts.refused().contains(id) ? Cause.NONE : absence(server)));
        } else if (server.suspected()) {
            add(ProblemCode.SERVER_SUSPECTED, id);
        } else {
            // During a pause, a server rightly keeps what the plan gives to others, so it only seems to lag.
            if (isBehind && !facts.isPaused() && hasHadTime(server, server.behind())) {
                add(ProblemCode.SERVER_BEHIND, id);
            }
            if (!id.equals(self) && server.reached() && !server.leased() && hasHadTime(server, server.since())) {
                add(ProblemCode.NO_LEASE, id);
            }
            server.flags().forEach(flag -> addReported(id, flag));
        }
    }

    private static Cause absence(ServerStatus server) {
        if (server.state() == AgreedState.DOWN) {
            return server.reached() ? Cause.RETURNING : Cause.NONE;
        }
        if (server.hasAgentDied()) {
            return Cause.AGENT_DIED;
        }
        if (server.reached()) {
            return Cause.JOINING;
        }
        return server.incarnation() == 0 ? Cause.NEVER_JOINED : Cause.STOPPED;
    }

    /**
     * Returns whether a server's latest answer came after {@link #SETTLE_TIMEOUT} had passed. With only an older
     * answer, the server may have acted long ago without our hearing of it.
     */
    private static boolean hasHadTime(ServerStatus server, Duration elapsed) {
        return elapsed.minus(server.silent()).compareTo(SETTLE_TIMEOUT) > 0;
    }

    /**
     * Adds the problem for a flag in a server's messages. Some of this server's own flags are skipped, because it has a
     * finding with more detail for them.
     */
    private void addReported(ServerId id, Header.Flag flag) {
        switch (flag) {
            case DATA_MISSING -> {} // Each datum gets a problem of its own.
            case CASTING_VOTE, VOTE_UNCONFIRMED, YIELDED, STOPPING, WITNESS_NOT_READY -> {} // WitnessHealth has these.
            case DRIVER_FAILED -> {} // It only explains a failover.
            case DISK -> addUnlessOwn(ProblemCode.DISK_FAILED, id);
            case OUTDATED_SETTINGS -> addUnlessOwn(ProblemCode.OUTDATED_SETTINGS, id);
            case SLOW_DISK -> add(ProblemCode.DISK_SLOW, id);
            case LEAVING ->
                findings.add(Finding.of(ProblemCode.SERVER_LEAVING, id)
                        .because(status.isFinishingStop(id) ? Cause.LINGERING : Cause.NONE));
            case DETOUR -> add(ProblemCode.DETOUR, id);
        }
    }

    // The data.

    private void addGroup(String system, GroupStatus group) {
        group.data().forEach((datum, here) -> {
            DatumName name = new DatumName(system, datum);
            addPlacement(name, group);
            faults.find(name, group).ifPresent(findings::add);
            if (here.failures() > 0) {
                findings.add(Finding.of(ProblemCode.SCRIPT_FAILED, self).about(name));
            } else if (here.outdated()) {
                findings.add(Finding.of(ProblemCode.OUTDATED_SETTINGS, self).about(name));
            }
        });
    }

    private void addPlacement(DatumName name, GroupStatus group) {
        // Without a quorum, any address may be unserved. NO_QUORUM says that once, instead of once for each address.
        boolean isOutage = group.outage() != Outage.NONE && hasQuorum();
        if (isOutage && group.owners().isEmpty()) {
            findings.add(Finding.of(ProblemCode.NO_ELIGIBLE_SERVER)
                    .about(name)
                    .because(spec(name.system()).map(it -> whyUnowned(it, name)).orElse(Cause.NONE)));
        }
        for (ServerId owner : group.owners()) {
            if (isOutage || (!group.holders().contains(owner) && isLacking(owner))) {
                List<ServerId> former = Streams.concat(
                                group.releasing().stream(), group.blockedBy().stream(), group.guardedFor().stream())
                        .toList();
                findings.add(Finding.of(isOutage ? ProblemCode.OUTAGE : ProblemCode.NOT_HELD, owner)
                        .about(name)
                        .because(whyLacking(name.system(), group, owner))
                        .involving(former));
            }
        }
    }

    /**
     * Returns whether a server has recently reported that it lacks data. An old report does not count, because two
     * servers without a vote seldom talk to each other. A server that has stopped answering gets a problem of its own.
     */
    private boolean isLacking(ServerId id) {
        ServerStatus server = status.servers().get(id);
        return id.equals(self)
                || (server != null
                        && server.reached()
                        && !server.suspected()
                        && server.flags().contains(Header.Flag.DATA_MISSING));
    }

    private Cause whyLacking(String system, GroupStatus group, ServerId owner) {
        if (facts.isPaused() && !status.view().isUp(owner)) {
            return Cause.PAUSED; // Without the pause, another server would have taken over.
        }
        ServerStatus server = status.servers().get(owner);
        if (server == null || server.suspected()) {
            return Cause.UNREACHABLE;
        }
        if (!server.leased()) {
            return Cause.NO_LEASE;
        }
        if (facts.isPaused()) {
            return Cause.PAUSED;
        }
        if (!group.releasing().isEmpty()
                && withSteps(system).filter(it -> it.has(Step.SCRIPTS)).isPresent()) {
            return Cause.PARTIAL_RELEASE;
        }
        return TakeoverWait.of(Objects.requireNonNull(status.systems().get(system)), group)
                .map(wait -> switch (wait) {
                    case TakeoverWait.Release _ -> Cause.RELEASE;
                    case TakeoverWait.Fence _ -> Cause.FENCE;
                    case TakeoverWait.Guard _ -> Cause.GUARD;
                })
                .orElse(withSteps(system).isPresent() ? Cause.PARTIAL_ACQUIRE : Cause.ACQUIRE);
    }

    private void addBlockingRelease(BlockingRelease failed) {
        ImmutableList<ServerId> holders = Stream.ofNullable(
                        status.systems().get(failed.name().system()))
                .flatMap(system -> system.groups().values().stream())
                .filter(group -> group.data().containsKey(failed.name().datum()))
                .flatMap(group -> group.holders().stream().filter(group.owners()::contains))
                // Of another server that lacks some data, it is only a guess which ones it has.
                .filter(it -> !it.equals(failed.server()) && (it.equals(self) || !isLacking(it)))
                .collect(ImmutableList.toImmutableList());
        findings.add(
                Finding.of(holders.isEmpty() ? ProblemCode.RELEASE_FAILED : ProblemCode.TWO_OWNERS, failed.server())
                        .about(failed.name())
                        .with(new Detail.FailedDown(failed.reason(), holders)));
    }

    private void addPrimaries(SystemSpec spec) {
        List<ServerId> primaries = Primaries.of(spec, view);
        if (primaries.size() > 1 && spec.hasSinglePrimary()) {
            findings.add(
                    Finding.of(ProblemCode.MULTIPLE_PRIMARIES).in(spec.name()).involving(primaries));
        }
        for (ServerId server : Primaries.stale(spec, view)) {
            HealthCondition health = view.health(server, spec.name());
            // A server that is down, or whose database is, has a problem of its own already.
            if (primaries.contains(server) || (view.isUp(server) && !health.isOutOfService())) {
                findings.add(Finding.of(ProblemCode.STALE_PRIMARY, server)
                        .in(spec.name())
                        .with(new Detail.Health(health)));
            }
        }
    }

    private void addExclusion(Exclusion exclusion) {
        Optional<GroupStatus> group = Optional.ofNullable(status.systems().get(exclusion.system()))
                .map(system -> system.groups().get(exclusion.group()));
        Set<String> data = group.<Set<String>>map(it -> it.data().keySet()).orElse(ImmutableSet.of(exclusion.group()));
        boolean stays = withSteps(exclusion.system()).isPresent()
                && group.filter(it -> it.owners().contains(exclusion.server())).isPresent();
        for (String datum : data) {
            findings.add(Finding.of(ProblemCode.EXCLUDED, exclusion.server())
                    .about(new DatumName(exclusion.system(), datum))
                    .because(stays ? Cause.NO_SUCCESSOR : Cause.NONE));
        }
    }

    // The health of the servers.

    private void addConditions(ServerId server, ServerConditions conditions) {
        // The view may name systems of a configuration that this server has not fetched yet.
        Maps.filterKeys(conditions.health(), it -> !specs.containsKey(it))
                .forEach((system, health) -> addHealth(server, system, health));
        conditions
                .failed()
                .forEach(system ->
                        findings.add(Finding.of(ProblemCode.EXCLUDED, server).in(system)));
    }

    private void addHealth(ServerId server, String system, HealthCondition health) {
        Function<ProblemCode, Finding> finding =
                code -> Finding.of(code, server).in(system).with(new Detail.Health(health));
        if (health.has(Flag.HOLD_DOWN)) {
            findings.add(finding.apply(ProblemCode.FAILBACK_WAITING).because(Cause.HOLD_DOWN));
        }
        if (isFitWithUnsetRoute(health)) {
            findings.add(finding.apply(ProblemCode.ADDRESS_UNROUTABLE));
        }
        if (health.isWaiting()) {
            findings.add(finding.apply(ProblemCode.FAILBACK_WAITING));
        } else if (health.fitness() != Fitness.FIT) {
            findings.add(finding.apply(ProblemCode.UNFIT).because(whyUnfit(server, system, health)));
        }
    }

    private Cause whyUnfit(ServerId server, String system, HealthCondition health) {
        if (health.has(Flag.CHECK_FAILS)) {
            return isDrained(server, system) ? Cause.DRAINED : Cause.NONE;
        }
        return server.equals(self) ? ownDefect(system, health) : Cause.NONE;
    }

    /**
     * A drain for a reboot does not count. It lasts until its server is healthy, so nobody would hear of a server that
     * has come back broken.
     */
    private boolean isDrained(ServerId server, String system) {
        return spec(system)
                .filter(spec ->
                        !spec.groups().isEmpty() && spec.groups().stream().allMatch(it -> it.isBarredFrom(server)))
                .isPresent();
    }

    /**
     * A report has room for one reason. A replica, or a server that waits for a failback, uses it to say that, so its
     * report cannot describe the route.
     */
    private static boolean isFitWithUnsetRoute(HealthCondition health) {
        return health.fitness() == Fitness.FIT
                && health.has(Flag.UNSET_ROUTE)
                && health.ready()
                && health.role() != ServiceRole.STANDBY
                && !health.reason().isEmpty();
    }

    /** Finds the defect that makes this host unfit, so that {@link RootCauses} can group it with its other effects. */
    private Cause ownDefect(String system, HealthCondition health) {
        if (health.fitness() != Fitness.UNFIT) {
            return Cause.NONE;
        }
        Predicate<HostFacts.Kind> has = kind -> facts.defects().stream()
                .anyMatch(it -> it.kind() == kind && it.system().equals(system));
        if (has.test(HostFacts.Kind.NO_CARRIER)) {
            return Cause.NO_CARRIER;
        }
        return has.test(HostFacts.Kind.DRIVER_FAILED) ? Cause.DRIVER_FAILED : Cause.NONE;
    }

    /**
     * Adds a failing check of this server that the view does not show. The view has only the worst check of each
     * system, and cannot change without a quorum. It has no ids of checks, so they are compared by their reasons.
     */
    private void addOwnCheck(String system, HealthCondition check) {
        if (!check.reason().equals(view.health(self, system).reason())) {
            addHealth(self, system, HealthCondition.of(check.fitness(), check.reason()));
        }
    }

    /**
     * Adds a failure that another server has reported, but that no view has yet, for instance because a disk is full.
     */
    private void addUnagreedFailures(ServerId id, ServerStatus server) {
        if (!id.equals(self)) {
            server.unagreed()
                    .ifPresent(conditions -> conditions.health().forEach((system, health) -> {
                        if (health.isOutOfService() && view.fitness(id, system) == Fitness.FIT) {
                            addHealth(id, system, health);
                        }
                    }));
        }
    }

    private Cause whyUnowned(SystemSpec spec, DatumName name) {
        if (spec.isFollower() || spec.hasRoleCheck()) {
            return Cause.NO_LEADER;
        }
        return spec.groupOf(name.datum())
                        .flatMap(it -> LastOwners.whyUnowned(spec, status.view(), it))
                        .isPresent()
                ? Cause.NO_HEALTHY_STANDBY
                : Cause.NONE;
    }

    private Optional<SystemSpec> spec(String system) {
        return Optional.ofNullable(specs.get(system));
    }

    /** Finds a system, if it has several steps. */
    private Optional<SystemSpec> withSteps(String system) {
        return spec(system).filter(it -> it.steps().size() > 1);
    }

    private void addUnlessOwn(ProblemCode code, ServerId server) {
        if (!server.equals(self)) {
            add(code, server);
        }
    }

    private void add(ProblemCode code, ServerId server) {
        findings.add(Finding.of(code, server));
    }
}
