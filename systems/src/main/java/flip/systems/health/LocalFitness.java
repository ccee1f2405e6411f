package flip.systems.health;

import flip.membership.protocol.Fitness;
import flip.membership.protocol.HealthCondition;
import flip.membership.protocol.HealthCondition.Flag;
import flip.membership.protocol.Moment;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.ServiceRole;
import flip.membership.protocol.View;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Supervision;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Leadership;
import flip.systems.placement.Placement;
import flip.systems.placement.Plan;
import flip.systems.placement.Primaries;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Fitness of this server for one system, and whether it stands by for that reason.
 *
 * <p>A plan has no memory. {@link HealthCondition#standby} is that memory. A server that is not fit stands by while it
 * has no data. An owner does not stand by while no better server is there. So data stay where they are when all servers
 * fail.
 */
public final class LocalFitness {
    private final ServerId self;
    private final String system;
    private final SystemHealth health = new SystemHealth();
    private final HoldDown holdDown;
    private boolean standby;

    /** Whether this server has come back, and its checks have not passed {@code rise} tries in a row since. */
    private boolean proving;

    /** End of the wait for a failing owner that may be recovering, too. */
    private Moment recoveryEndsAt = Moment.FOREVER;

    /** Present while the system follows a path. */
    private Optional<LockFollower> follower = Optional.empty();

    /** Whether this server lost its data, and they do not return yet. */
    private boolean waiting;

    /**
     * Whether this server has had no data since it was a standby by its role, or was not up. It then leaves them to
     * another primary: its own database may be a stale one that came back.
     */
    private boolean yielding;

    /** Whether an operator ordered the failback although this server is not heard. */
    private boolean forced;

    private Moment failbackAt = Moment.FOREVER;

    /** Moment at which {@link #standby} changes although no server is better or worse. */
    private Moment tieEndsAt = Moment.FOREVER;

    /** False while this server knows of a view that is newer than its plan. */
    private boolean isPlanCurrent = true;

    private boolean reportsHoldDown;

    /** Place of this server in the cluster. */
    public enum Standing {
        /** It was never up. */
        NEW,
        /** It was up before, and is not now. */
        RETURNING,
        UP
    }

    public LocalFitness(ServerId self, String system) {
        this.self = self;
        this.system = system;
        holdDown = new HoldDown(self);
    }

    public SystemHealth health() {
        return health;
    }

    /** Takes a new plan, before the next {@link #update}. */
    public void planned(Moment now, Plan before, Plan after) {
        holdDown.planned(now, Objects.requireNonNull(after.systems().get(system)), before, after);
    }

    /**
     * Sets whether the plan is that of the newest known view. On an older one, this server ends no tie, and begins no
     * hold-down. With a slow disk, each such report would undo the one before, and the data would never come to rest.
     */
    public void setPlanCurrent(boolean isCurrent) {
        isPlanCurrent = isCurrent;
    }

    /** Ends each wait for the failback, on an operator's order. */
    public void forceFailback() {
        forced = true;
        proving = false;
        failback();
    }

    private void failback() {
        waiting = false;
        failbackAt = Moment.FOREVER;
    }

    /**
     * Returns the condition that this server wants in the view; empty if it has nothing to report.
     *
     * @param locks followed paths whose leader is on this server
     */
    public Optional<HealthCondition> update(
            Moment now, Plan plan, Standing standing, Links.Verdict link, Set<String> locks) {
        SystemSpec spec = plan.systems().get(system);
        health.linkChecked(now, spec == null ? HealthCondition.FIT : condition(link, spec));
        health.weighRoute(spec != null && !spec.isFollower() && canAnotherRoute(plan.view(), spec));
        recoveryEndsAt = Moment.FOREVER;
        boolean isOwner = standing == Standing.UP && plan.owners(system).contains(self);
        holdDown.update(now, isOwner && !health.isHostFailing());
        reportsHoldDown = holdDown.isActive() && (reportsHoldDown || isPlanCurrent);
        if (spec != null && spec.isFollower()) {
            return follow(now, plan, spec, standing == Standing.UP, locks);
        }
        follower = Optional.empty();
        health.ignoreChecks(false);
        HealthCondition own = withRole(now, plan, standing, link);
        if (spec != null && spec.servers().contains(self)) {
            own = health.withUnsetRoute(own).withFlags(flags(plan.view(), spec, isOwner));
        }
        return Optional.of(own).filter(it -> !it.equals(HealthCondition.FIT));
    }

    private boolean canAnotherRoute(View view, SystemSpec spec) {
        return health.routing() != Routing.COMPLETE
                && others(view, spec).anyMatch(it -> Routing.of(it).compareTo(health.routing()) < 0);
    }

    /** Conditions of the other servers that may be given data. */
    private Stream<HealthCondition> others(View view, SystemSpec spec) {
        return spec.servers().stream()
                .filter(it -> !it.equals(self) && view.isAvailable(it))
                .map(it -> view.health(it, system));
    }

    private Set<Flag> flags(View view, SystemSpec spec, boolean isOwner) {
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        flags.addAll(health.routing().flags());
        if (health.failsOnlyChecks()) {
            flags.add(Flag.CHECK_FAILS);
        }
        if (reportsHoldDown) {
            flags.add(Flag.HOLD_DOWN_OWNER);
        } else if (!isOwner && others(view, spec).anyMatch(it -> it.has(Flag.HOLD_DOWN_OWNER))) {
            flags.add(Flag.HOLD_DOWN_STANDBY);
        }
        return flags;
    }

    private HealthCondition withRole(Moment now, Plan plan, Standing standing, Links.Verdict link) {
        SystemSpec spec = plan.systems().get(system);
        ServiceRole role = health.role();
        if (spec == null || role == ServiceRole.UNKNOWN) {
            yielding = false;
            return weigh(now, plan, standing, link);
        }
        if (role == ServiceRole.STANDBY || standing != Standing.UP) {
            yielding = true;
        } else if (spec.kind() == SystemSpec.Kind.REPLICATE
                || plan.owners(system).contains(self)) {
            yielding = false;
        }
        HealthCondition own = weigh(now, plan, standing, link);
        String reason = own.fitness() == Fitness.FIT ? health.standbyReason() : own.reason();
        return new HealthCondition(own.fitness(), reason, own.standby() || yielding, own.penalty(), role);
    }

    /** Makes the report that {@link Leadership} reads. */
    private Optional<HealthCondition> follow(Moment now, Plan plan, SystemSpec spec, boolean up, Set<String> locks) {
        String path = spec.supervision().follow().orElseThrow();
        LockFollower lock = follower.filter(it -> it.path().equals(path)).orElseGet(() -> new LockFollower(now, path));
        follower = Optional.of(lock);
        lock.update(now, up && locks.contains(path), up && plan.owners(system).contains(self));
        standby = lock.role() == LockFollower.Role.STANDBY;

        // No other server could use the time of a wait or a pause.
        failback();
        tieEndsAt = Moment.FOREVER;
        health.endPause();

        // The service that is checked may run only on the leader.
        health.ignoreChecks(standby);
        HealthCondition worst = health.worst();
        boolean reports = switch (lock.role()) {
            case LEADER -> true;
            case STANDBY -> spec.servers().contains(self);
            case UNKNOWN -> worst.fitness() != Fitness.FIT;
        };
        return reports
                ? Optional.of(
                        new HealthCondition(worst.fitness(), worst.reason(), standby).withPenalty(worst.penalty()))
                : Optional.empty();
    }

    private HealthCondition weigh(Moment now, Plan plan, Standing standing, Links.Verdict link) {
        SystemSpec spec = plan.systems().get(system);
        HealthCondition worst = health.update(now, () -> plan.owners(system).contains(self));
        Fitness checked = worst.fitness();

        Moment tieEndedAt = tieEndsAt;
        tieEndsAt = Moment.FOREVER;
        if (spec == null || !spec.servers().contains(self)) {
            failback();
            return HealthCondition.FIT;
        }
        updateWaiting(now, plan, spec, standing, checked);
        boolean silent =
                link.state() == Link.State.SILENT || (link.state() == Link.State.UNKNOWN && standing != Standing.NEW);
        forced &= silent;
        // An owner keeps its data: the dead port may be that of the other server.
        boolean unheard = silent
                && !forced
                && !(standing == Standing.UP && plan.owners(system).contains(self));
        Fitness fitness = checked == Fitness.FIT && (waiting || unheard) ? Fitness.WAITING : checked;
        boolean isUnproven = isUnproven(plan, spec, standing);
        if (fitness.isBetterThan(Fitness.UNFIT) && (isUnproven || awaitsOwner(now, plan, spec, standing))) {
            standby |= standing != Standing.UP || !plan.owners(system).contains(self);
            // An avoided owner would hand over to a server that only waits.
            boolean onlyWaits = isUnproven
                    && checked == Fitness.FIT
                    && plan.owners(system).stream().noneMatch(it -> plan.view().fitness(it, system) == Fitness.AVOIDED);
            return new HealthCondition(
                    onlyWaits ? Fitness.WAITING : Fitness.RISING,
                    isUnproven
                            ? "its checks have not passed `rise` tries yet"
                            : "it has just recovered, and waits whether the owner does, too",
                    standby);
        }
        if (fitness == Fitness.FIT) {
            standby = false;
            return HealthCondition.FIT;
        }
        if (standing != Standing.UP) {
            // A check without a result is FALLING, too. It must not decide where the first plan puts the data.
            standby = waiting
                    || unheard
                    || fitness != Fitness.FALLING
                    || standing == Standing.RETURNING
                    || !plan.owners(system).isEmpty();
        } else if (fitness.isDecided()) {
            decide(now, plan, spec, worst, tieEndedAt);
        } else {
            standby |= !plan.owners(system).contains(self);
        }
        String why = worst.reason();
        if (fitness == Fitness.WAITING) {
            why = unheard ? link.reason() : failbackWords(spec);
        }
        return new HealthCondition(fitness, why, standby).withPenalty(worst.penalty());
    }

    /** Returns whether this server has come back, and must pass {@code rise} tries before it takes served data. */
    private boolean isUnproven(Plan plan, SystemSpec spec, Standing standing) {
        Set<ServerId> owners = plan.owners(system);
        proving = standing != Standing.UP || (proving && !health.isProven() && !owners.contains(self));
        // The plan of a server that returns may be an old one.
        boolean isServed = standing == Standing.RETURNING
                || owners.stream()
                        .anyMatch(it -> !it.equals(self) && plan.view().fitness(it, system) != Fitness.UNFIT);
        return proving && isServed && !health.isProven() && movesByFitness(spec);
    }

    /** Returns whether this server has just recovered, and an owner may be about to. The move would soon be undone. */
    private boolean awaitsOwner(Moment now, Plan plan, SystemSpec spec, Standing standing) {
        if (standing == Standing.UP
                && movesByFitness(spec)
                && health.recoveredEverywhereAt().isAfter(now)
                && wouldReturn(plan, spec)) {
            recoveryEndsAt = health.recoveredEverywhereAt();
            return true;
        }
        return false;
    }

    private static boolean movesByFitness(SystemSpec spec) {
        return spec.kind() != SystemSpec.Kind.REPLICATE && !spec.hasRoleCheck();
    }

    /** Returns whether an owner with a failed check has a group that it would take back from this server. */
    private boolean wouldReturn(Plan plan, SystemSpec spec) {
        return spec.supervision().failback().isZero()
                && plan.groups(system)
                        .anyMatch(placed -> placed.owners().stream()
                                .anyMatch(owner -> failsCheck(plan.view().health(owner, system))
                                        && comesFirst(owner, spec, placed.group())));
    }

    private static boolean failsCheck(HealthCondition condition) {
        return condition.has(Flag.CHECK_FAILS) && condition.fitness().isDecided();
    }

    private boolean comesFirst(ServerId other, SystemSpec spec, DataGroup group) {
        List<ServerId> order = Placement.candidates(spec, group);
        return order.indexOf(other) < order.indexOf(self);
    }

    private static HealthCondition condition(Links.Verdict link, SystemSpec spec) {
        if (link.state() != Link.State.DEAD) {
            return HealthCondition.FIT;
        }
        // Only the probes may be lost. That must not leave the data on no server.
        Fitness fitness = spec.supervision().releasesWhenAllFail() ? Fitness.AVOIDED : Fitness.UNFIT;
        return new HealthCondition(fitness, link.reason(), false);
    }

    private void updateWaiting(Moment now, Plan plan, SystemSpec spec, Standing standing, Fitness checked) {
        Duration failback = spec.supervision().failback();
        boolean up = standing == Standing.UP;
        if (failback.isZero() || yielding || (up && plan.owners(system).contains(self))) {
            failback();
        } else if (up ? checked != Fitness.FIT && checked != Fitness.FALLING : standing == Standing.RETURNING) {
            waiting = true;
            failbackAt = Moment.FOREVER;
        } else if (up && failback.equals(Supervision.MANUAL) && isDrainedOf(spec)) {
            // A drain can end by itself, and the data must stay even then.
            waiting = true;
        } else if (!failbackAt.isAfter(now)) {
            failback();
        } else if (waiting && !failback.equals(Supervision.MANUAL)) {
            failbackAt = Moment.earlier(failbackAt, now.plus(failback));
        }
    }

    private boolean isDrainedOf(SystemSpec spec) {
        return !spec.groups().isEmpty()
                && spec.groups().stream()
                        .allMatch(it -> it.blockingConstraint(self).isPresent());
    }

    private void decide(Moment now, Plan plan, SystemSpec spec, HealthCondition own, Moment tieEndedAt) {
        View view = plan.view();
        Set<ServerId> owners = plan.owners(system);
        boolean owner = owners.contains(self);
        if (spec.servers().stream().anyMatch(other -> isSuccessor(other, view, spec, own))) {
            standby = true;
        } else if ((owner ? spec.servers() : owners)
                .stream()
                        .filter(it -> !it.equals(self) && view.isAvailable(it))
                        .filter(it -> !Primaries.lacksRole(spec, view, it))
                        .allMatch(it -> own.isBetterThan(view.health(it, system)))) {
            standby = false;
        } else if (isPlanCurrent) {
            endTie(now, plan, owner, tieEndedAt);
        }
    }

    private void endTie(Moment now, Plan plan, boolean owner, Moment tieEndedAt) {
        if (!tieEndedAt.isAfter(now)) {
            standby = !owner;
        } else if (standby == owner) {
            // Not at once: the answer to the last request may be on its way, and undo this one.
            tieEndsAt = Moment.earlier(tieEndedAt, now.plus(plan.timing().pingTimeout()));
        }
    }

    private boolean isSuccessor(ServerId other, View view, SystemSpec spec, HealthCondition own) {
        return !other.equals(self)
                && view.isAvailable(other)
                && view.health(other, system).isBetterThan(own)
                && spec.groups().stream().anyMatch(group -> Placement.isAble(spec, view, other, group));
    }

    private String failbackWords(SystemSpec spec) {
        Duration failback = spec.supervision().failback();
        return failback.equals(Supervision.MANUAL)
                ? "run `flip failback` on " + self
                : "it must be up and fit for " + failback.toSeconds() + " s";
    }

    /** Moment at which {@link #update} is due. */
    public Moment wakeAt() {
        if (follower.isPresent()) {
            return follower.get().wakeAt();
        }
        return Stream.of(failbackAt, tieEndsAt, recoveryEndsAt, holdDown.wakeAt())
                .reduce(health.wakeAt(), Moment::earlier);
    }
}
