package flip.systems.catalog;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Configured system: a named set of data, with the resource agent that acquires and releases them.
 *
 * @param name unique name
 * @param kind how the groups are placed
 * @param groups sorted by name
 * @param servers servers that may hold data of this system, by priority, then id
 * @param steps resource agents that acquire and release the data, in the order of {@link Step}
 * @param policy what a server without a lease does with its data
 * @param conflict what a server does when a rival claims a datum that it holds
 * @param timeout time limit of one run
 * @param retries retries of a failed {@code alive} before the group goes to another server
 * @param retryDelay wait before the first retry; each further one doubles it
 * @param failureTimeout shortest time for which a server is not given a group whose {@code alive} failed there
 * @param handoverTimeout with the policy {@code freeze}, the longest wait of a new owner for the release
 * @param parallel most runs at a time
 * @param supervision checks, job and hooks
 * @param guard the system's own guard time, as configured; {@link #ownGuard} is what counts
 */
public record SystemSpec(
        String name,
        Kind kind,
        ImmutableList<DataGroup> groups,
        ImmutableList<ServerId> servers,
        ImmutableList<ResourceAgent> steps,
        NoQuorumPolicy policy,
        Conflict conflict,
        Duration timeout,
        int retries,
        Duration retryDelay,
        Duration failureTimeout,
        Duration handoverTimeout,
        int parallel,
        Supervision supervision,
        Guard guard) {
    /** Rule for the placement of groups. */
    public enum Kind {
        /** Each group is on one server. */
        SHARD,
        /** Every group is on every server of the system. */
        REPLICATE,
        /** All data form one group, on the first eligible server. */
        SINGLETON
    }

    /** Behaviour of a server without a lease. */
    public enum NoQuorumPolicy {
        /** Keeps its data, and acquires nothing new. */
        FREEZE,
        /** Releases its data when the lease ends. */
        STOP
    }

    /** Reaction of a server when another host claims a datum that it holds. */
    public enum Conflict {
        /** Releases the datum if there is no lease, else announces it again. */
        YIELD,
        /** Announces the datum again. */
        DEFEND,
        /** Only writes to the log. */
        REPORT
    }

    public SystemSpec {
        groups = ImmutableList.sortedCopyOf(groups);
        if (steps.isEmpty() || !Comparators.isInStrictOrder(steps, Comparator.comparing(ResourceAgent::step))) {
            throw new IllegalArgumentException(
                    "the steps must be some of driver, scripts and job, in this order, not " + steps);
        }
        if (parallel < 1) {
            throw new IllegalArgumentException("parallel must be at least 1, not " + parallel);
        }
        if (retries < 0) {
            throw new IllegalArgumentException("retries must not be negative, unlike " + retries);
        }
    }

    /** Makes a system that needs no more than the cluster's guard. */
    public SystemSpec(
            String name,
            Kind kind,
            ImmutableList<DataGroup> groups,
            ImmutableList<ServerId> servers,
            ImmutableList<ResourceAgent> steps,
            NoQuorumPolicy policy,
            Conflict conflict,
            Duration timeout,
            int retries,
            Duration retryDelay,
            Duration failureTimeout,
            Duration handoverTimeout,
            int parallel,
            Supervision supervision) {
        this(
                name,
                kind,
                groups,
                servers,
                steps,
                policy,
                conflict,
                timeout,
                retries,
                retryDelay,
                failureTimeout,
                handoverTimeout,
                parallel,
                supervision,
                Guard.NONE);
    }

    /**
     * The system's own guard time. It is zero if waiting would protect nothing, because a server that is cut off keeps
     * its data, or because all servers have them.
     */
    public Duration ownGuard() {
        return hasOneOwner() ? guard.time() : Duration.ZERO;
    }

    /** Returns whether flip promises that no datum of this system is ever on two servers (I3). */
    public boolean hasOneOwner() {
        return policy == NoQuorumPolicy.STOP && kind != Kind.REPLICATE;
    }

    /** The time from the end of a lease until another server may acquire data of this system. */
    public Duration guardTime(Timing timing) {
        return Comparators.max(timing.guard(), ownGuard());
    }

    /** Resource agent of the first step. It puts the datum itself on the host, such as an address. */
    public ResourceAgent firstStep() {
        return steps.get(0);
    }

    /** Returns whether the system has this step. */
    public boolean has(Step step) {
        return steps.stream().anyMatch(it -> it.step() == step);
    }

    /** Returns whether the system has this step, and another one before it. */
    public boolean isLaterStep(Step step) {
        return steps.get(0).step() != step && has(step);
    }

    /** The unit of systemd, or the template, that the system has as its job. */
    public Optional<String> unit() {
        return supervision.job().unit();
    }

    /** The {@code guard} that the configuration gives this system, or zero if it gives none. */
    public Duration writtenGuard() {
        return guard.isDefault() ? Duration.ZERO : guard.time();
    }

    /** Returns whether this step may go on running when its release fails, so that nobody may take it over (I30). */
    public boolean canOutliveRelease(Step step) {
        return step == Step.SCRIPTS ? has(step) : step == Step.JOB && unit().isPresent();
    }

    /** Names of the drivers of all steps, including the driver of jobs. */
    public ImmutableList<String> driverNames() {
        return steps.stream()
                .filter(ResourceAgent.Driver.class::isInstance)
                .map(it -> it.name(Verb.ALIVE))
                .collect(ImmutableList.toImmutableList());
    }

    /** Names of the scripts and drivers of all steps. */
    public ImmutableSet<String> resourceAgentNames() {
        return steps.stream()
                .flatMap(it -> Stream.of(Verb.ALIVE, Verb.DOWN).map(it::name))
                .collect(ImmutableSet.toImmutableSet());
    }

    /**
     * Returns whether the step at this position is a job that follows other steps. Such a job runs once for the whole
     * group, and not for each datum.
     */
    public boolean isGroupJob(int position) {
        return position > 0 && steps.get(position).step() == Step.JOB;
    }

    /** Time limit of one run of a step. */
    public Duration timeout(Step step) {
        return step == Step.SCRIPTS ? supervision.execution().scriptTimeout().orElse(timeout) : timeout;
    }

    /** Time limit of one run of each step, one after the other. */
    public Duration totalTimeout() {
        return steps.stream().map(it -> timeout(it.step())).reduce(Duration.ZERO, Duration::plus);
    }

    /** Returns whether the data follow the leader of an election. */
    public boolean isFollower() {
        return supervision.ownership().follow().isPresent();
    }

    /**
     * Returns whether an unhealthy server may only keep its data or take them back, but not take them over. The user's
     * own {@code alive} may start a service on a copy whose health check says that it lacks writes, whereas a plain
     * address on an unhealthy server does no harm.
     */
    public boolean needsHealthToTakeOver() {
        return kind != Kind.REPLICATE && !supervision.ownership().releasesWhenAllFail() && hasOwnAlive();
    }

    /** Returns whether flip may start a service on the owner that does not run on the standbys. */
    public boolean startsServiceOnOwner() {
        return kind != Kind.REPLICATE && (has(Step.JOB) || hasOwnAlive());
    }

    /** Returns whether {@code alive} is a script of the user, which may start anything, and not {@code ip_up}. */
    public boolean hasOwnAlive() {
        return steps.stream().anyMatch(it -> it.step() == Step.SCRIPTS && !AddressTools.acquires(it.name(Verb.ALIVE)));
    }

    /**
     * Returns the step that a failed {@code check} is blamed on. An http or tcp check asks the service, so adding the
     * address again would not help where a job provides that service.
     */
    public Step checkedStep() {
        return supervision.verification().serviceCheck().isPresent() && has(Step.JOB) ? Step.JOB : Step.SCRIPTS;
    }

    /** Returns whether only a primary may hold the data. */
    public boolean hasRoleCheck() {
        return supervision.health().stream().anyMatch(HealthCheck::role);
    }

    /** Returns whether only one server should pass the role checks at a time. */
    public boolean hasSinglePrimary() {
        return hasRoleCheck() && kind != Kind.REPLICATE;
    }

    /** Returns whether a role check asks whoever chooses the primary, so that its answer is never out of date. */
    public boolean hasAuthoritativeRoleCheck() {
        return supervision.health().stream().anyMatch(HealthCheck::authoritative);
    }

    /** Returns whether flip itself has to tell the real primary from a former one that has come back. */
    public boolean tracksStalePrimaries() {
        return hasSinglePrimary() && !hasAuthoritativeRoleCheck();
    }

    /**
     * Returns whether a leader or a primary decides where the data are. They then return to their preferred server only
     * on an operator's order.
     */
    public boolean followsRole() {
        return isFollower() || hasSinglePrimary();
    }

    /**
     * Returns whether a former owner finishes its connections after a planned move. Two servers then work at the same
     * time, so this never applies to a system with scripts or jobs, or to one that follows a leader or a primary.
     */
    public boolean lingers() {
        return !supervision.linger().isZero()
                && steps.size() == 1
                && firstStep().step() == Step.DRIVER
                && policy == NoQuorumPolicy.STOP
                && kind != Kind.REPLICATE
                && !followsRole();
    }

    /** The data of all groups. */
    public Stream<Datum> data() {
        return groups.stream().flatMap(group -> group.data().stream());
    }

    /** Returns whether any datum has {@code kernel_lease} on this server. */
    public boolean hasKernelLease() {
        return data().anyMatch(Datum::hasKernelLease);
    }

    /**
     * Returns the different values of {@code kernel_lease} among the data, each of which may override that of the
     * system.
     */
    public ImmutableSet<Boolean> kernelLeases() {
        return data().map(Datum::hasKernelLease).collect(ImmutableSet.toImmutableSet());
    }

    /** Finds the group that has this name, or a datum with this id. */
    public Optional<DataGroup> groupOf(String datum) {
        // Most groups are one datum and have its name. A drain looks up thousands of them.
        int index = Collections.binarySearch(Lists.transform(groups, DataGroup::name), datum);
        return index >= 0
                ? Optional.of(groups.get(index))
                : groups.stream().filter(group -> group.find(datum).isPresent()).findFirst();
    }

    /** Name by which an operator knows a group. The group of a singleton goes by its first datum. */
    public String displayName(String group) {
        return groupOf(group)
                .filter(it -> kind == Kind.SINGLETON)
                .map(it -> it.data().get(0).id())
                .orElse(group);
    }

    /** A group as messages name it, such as ip/10.0.0.50. The empty name stands for the whole system. */
    public String label(String group) {
        return group.isEmpty() ? name : name + "/" + displayName(group);
    }

    /** Returns this system with another supervision. */
    public SystemSpec with(Supervision other) {
        return with(groups, other, guard);
    }

    /** Returns this system with other groups. */
    public SystemSpec with(ImmutableList<DataGroup> others) {
        return with(others, supervision, guard);
    }

    /** Returns this system with another guard. */
    public SystemSpec with(Guard other) {
        return with(groups, supervision, other);
    }

    private SystemSpec with(ImmutableList<DataGroup> others, Supervision other, Guard otherGuard) {
        return new SystemSpec(
                name,
                kind,
                others,
                servers,
                steps,
                policy,
                conflict,
                timeout,
                retries,
                retryDelay,
                failureTimeout,
                handoverTimeout,
                parallel,
                other,
                otherGuard);
    }
}
