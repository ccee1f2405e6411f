package flip.lab.sim;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.common.collect.TreeMultimap;
import flip.lab.check.Hold;
import flip.lab.check.Violation;
import flip.membership.protocol.ConfigVersion;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.Datum;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Step;
import flip.systems.catalog.SystemSpec;
import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.Finding;
import flip.systems.diagnosis.ProblemCode;
import flip.systems.diagnosis.Verdict;
import flip.systems.failover.FailoverRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The checker of what flip says: an outage is called critical (I22), and an unplanned move reaches the operator (I23).
 * {@link OperatorPhase} checks the other halves of the two invariants.
 *
 * <p>It judges by the simulated world alone: who holds what, which hosts run, and which checks fail. Of flip it takes
 * only what an operator gets, the verdicts and the mails.
 */
final class StatusMonitor implements SimHost.Listener, SimAlerts.Peers {
    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(500);

    /** Time for which an address may be unserved before an agent must call that critical, with the default timings. */
    private static final Duration CRITICAL_DELAY = Duration.ofSeconds(15);

    /** The same in spans, which are L + g, for slower timings. */
    private static final int CRITICAL_SPANS = 4;

    /**
     * Spans for which a server must have served a datum, in contact with its successor, before its failure is judged.
     */
    private static final int SETTLED_SPANS = 2;

    /** Longest time between a recovery of a service and a move for its next failure, if that service is flapping. */
    private static final Duration FLAP_PERIOD = Duration.ofMinutes(4);

    /** A mail may wait so long until the other moves have ended, and as long again if its server lacks a quorum. */
    private static final Duration MAX_MAIL_WAIT = Duration.ofSeconds(30);

    /**
     * The last server that was seen to serve a datum alone.
     *
     * @param since when it began to
     * @param document in force at {@code seenAt}
     * @param hasFailed whether that server has crashed, or was out of service, while it had the datum
     */
    private record Owner(SimHost host, Duration since, Duration seenAt, ConfigVersion document, boolean hasFailed) {}

    /** An unplanned move of which the operator has not heard yet. */
    private record Untold(DatumName datum, ServerId from, SimHost to, Duration after, Duration seenAt) {}

    private final Cluster cluster;
    private final Supplier<ClusterSpec> document;
    private final Mailbox mailbox;
    private final DowntimeMonitor downtimes;
    private final ArrivalMonitor arrivals;
    private final ImmutableMap<SimHost, SimAlerts> agents;
    private final Map<DatumName, Duration> unservedSince = new TreeMap<>();
    private final Map<DatumName, Owner> owners = new TreeMap<>();
    private final Map<ServerId, Duration> hinderedAt = new TreeMap<>();
    private final List<Untold> untold = new ArrayList<>();

    /** When each server that owes the mail of a move last had a reason to wait with it. */
    private final Map<ServerId, Duration> unsettledAt = new TreeMap<>();

    /** When each of them last could not tell what the cluster serves. */
    private final Map<ServerId, Duration> uninformedAt = new TreeMap<>();

    /** The failovers that are under way, by the server that records them and their id. */
    private final SetMultimap<ServerId, Long> openFailovers = TreeMultimap.create();

    /** For each server and system, the last moment at which the service was at fault before it recovered. */
    private final Table<ServerId, String, Duration> recoveredAt = TreeBasedTable.create();

    /** The same for the services that are at fault now. */
    private final Table<ServerId, String, Duration> faultyAt = TreeBasedTable.create();

    /** Data that their owner has released since it was last seen with them, so that its crash does not move them. */
    private final Set<DatumName> released = new TreeSet<>();

    /** Last moment of an outage at which an agent said critical. */
    private Duration criticalAt = Duration.ZERO;

    private boolean isJudging = true;

    /**
     * Watches the cluster from now on. A violation comes out of {@link Cluster#run}.
     *
     * @param document the one in force
     */
    StatusMonitor(Cluster cluster, Supplier<ClusterSpec> document) {
        this.cluster = cluster;
        this.document = document;
        mailbox = new Mailbox(cluster);
        agents = Maps.toMap(cluster.hosts(), it -> new SimAlerts(it, cluster.simulation(), mailbox, this));
        downtimes = new DowntimeMonitor(cluster);
        arrivals = new ArrivalMonitor(cluster);
        cluster.hosts().forEach(it -> it.listen(this));
        cluster.simulation().after(0, this::sample);
    }

    Mailbox mailbox() {
        return mailbox;
    }

    ClusterSpec document() {
        return document.get();
    }

    /** Returns what the agent of a host says now; empty if none answers. */
    Optional<Diagnosis> diagnosis(SimHost host) {
        return Objects.requireNonNull(agents.get(host)).diagnosis();
    }

    /** Returns whether the operator still has to hear of a move. */
    boolean awaitsMail() {
        return !untold.isEmpty();
    }

    /** Switches I22, I23, I28 and I31 off. */
    void stopJudging() {
        downtimes.stopJudging();
        arrivals.stopJudging();
        isJudging = false;
    }

    private void sample() {
        if (!isJudging) {
            return;
        }
        cluster.hosts().stream().filter(this::isHindered).forEach(it -> hinderedAt.put(it.id(), cluster.elapsed()));
        ClusterSpec inForce = document();
        Map<DatumName, Duration> before = new TreeMap<>(unservedSince);
        unservedSince.clear();
        for (SystemSpec spec : inForce.systems().values()) {
            spec.servers().forEach(it -> trackService(it, spec));
            for (DataGroup group : spec.groups()) {
                DatumName datum = new DatumName(spec.name(), group.data().get(0).id());
                List<SimHost> serving = cluster.holds().of(datum).stream()
                        .filter(Hold::isServing)
                        .map(it -> cluster.host(it.server()))
                        .distinct()
                        .toList();
                if (serving.stream().allMatch(it -> it.health().isOutOfService(spec))
                        && !isOrderedAway(inForce, group)) {
                    unservedSince.put(datum, before.getOrDefault(datum, cluster.elapsed()));
                }
                if (serving.size() == 1
                        && spec.kind() != SystemSpec.Kind.REPLICATE
                        && hasArrived(datum, spec, serving.get(0))) {
                    trackOwner(
                            datum, spec, serving.get(0), inForce.configuration().configVersion());
                }
            }
        }
        requireCritical();
        requireMails();
        cluster.simulation().after(SAMPLE_PERIOD.toNanos(), this::sample);
    }

    private void trackService(ServerId server, SystemSpec spec) {
        if (cluster.host(server).health().grade(spec) == SimHealthChecks.Grade.OK) {
            Optional.ofNullable(faultyAt.remove(server, spec.name()))
                    .ifPresent(it -> recoveredAt.put(server, spec.name(), it));
        } else {
            faultyAt.put(server, spec.name(), cluster.elapsed());
        }
    }

    /** In a pause or a drain, the status may say that instead. */
    private static boolean isOrderedAway(ClusterSpec inForce, DataGroup group) {
        return inForce.revision().isPaused() || group.orders().stream().anyMatch(it -> !it.isMove());
    }

    /**
     * The verdict may be only degraded for some seconds of an outage, for instance when the quorum has just returned
     * and the next owner gets its usual time. So an agent must say critical at least once in each such period.
     */
    private void requireCritical() {
        if (unservedSince.isEmpty()) {
            return;
        }
        Duration now = cluster.elapsed();
        if (cluster.hosts().stream()
                .flatMap(it -> diagnosis(it).stream())
                .anyMatch(it -> it.verdict() == Verdict.CRITICAL)) {
            criticalAt = now;
        }
        Duration start = now.minus(
                Comparators.max(CRITICAL_DELAY, cluster.longestBinding().multipliedBy(CRITICAL_SPANS)));
        unservedSince.forEach((datum, since) -> {
            if (Comparators.max(since, criticalAt).compareTo(start) <= 0
                    && cluster.hosts().stream().anyMatch(it -> hasRunSince(it, start))) {
                Map<ServerId, List<String>> said = new TreeMap<>();
                cluster.hosts().forEach(host -> diagnosis(host).ifPresent(it -> said.put(host.id(), describe(it))));
                throw new Violation(
                        "I22",
                        "%s has not been served for %d ms, and for the last %d ms no agent has said critical: %s"
                                .formatted(
                                        datum,
                                        now.minus(since).toMillis(),
                                        now.minus(start).toMillis(),
                                        said));
            }
        });
    }

    /** Names the errors of a diagnosis, for whoever replays a violation. */
    static List<String> describe(Diagnosis diagnosis) {
        return diagnosis.findings().stream()
                .filter(it -> it.code().isError())
                .map(it -> String.join(" ", it.code().label(), it.id().server(), it.system())
                        .strip())
                .distinct()
                .toList();
    }

    private static boolean hasRunSince(SimHost host, Duration start) {
        return host.isRunning()
                && !host.isPaused()
                && !host.isShutDown()
                && Math.max(host.startedAtNanos(), host.resumedAtNanos()) <= start.toNanos();
    }

    /**
     * Notes a move that is surely unplanned: its former owner has failed, and nobody has stopped that server or given
     * an order meanwhile. The new owner must have had the time to learn of the former one, or it cannot know of any
     * move.
     */
    private void trackOwner(DatumName datum, SystemSpec spec, SimHost host, ConfigVersion inForce) {
        Duration now = cluster.elapsed();
        Optional<Owner> former = Optional.ofNullable(owners.get(datum));
        Duration since = former.filter(
                        it -> it.host().equals(host) && now.minus(it.seenAt()).compareTo(SAMPLE_PERIOD) <= 0)
                .map(Owner::since)
                .orElse(now);
        boolean hasFailed = host.health().isOutOfService(spec) && host.health().isNoticed(spec.name());
        released.remove(datum);
        owners.put(datum, new Owner(host, since, now, inForce, hasFailed));
        former.filter(it -> !it.host().equals(host)
                        && it.hasFailed()
                        && it.document().equals(inForce))
                .filter(it -> it.host().shutDownAtNanos() < it.since().toNanos() && wasKnownTo(host, it))
                .filter(it -> !isKnownToFlap(it.host(), spec, host))
                .ifPresent(it -> untold.add(new Untold(datum, it.host().id(), host, it.seenAt(), now)));
    }

    /**
     * Returns whether a service has failed again soon after a recovery, while its server keeps running, and the last
     * mail of the successor already blames that server or reports an outage. Such a move needs no mail of its own.
     */
    private boolean isKnownToFlap(SimHost former, SystemSpec spec, SimHost successor) {
        Duration recovery = recoveredAt.get(former.id(), spec.name());
        return former.isRunning()
                && recovery != null
                && cluster.elapsed().minus(recovery).compareTo(FLAP_PERIOD) <= 0
                && mailbox.lastOf(successor.id())
                        .filter(it -> it.blames(former.id()) || it.errors().contains(""))
                        .isPresent();
    }

    /**
     * Returns whether a move to that server is complete, or there was none. The groups of a system move together, and a
     * server that has acquired only a part of them may still have to pass them all on.
     */
    private boolean hasArrived(DatumName datum, SystemSpec spec, SimHost host) {
        Owner former = owners.get(datum);
        return (former != null && former.host().equals(host))
                || spec.groups().stream()
                        .allMatch(group -> spec.steps().stream().allMatch(it -> isServed(spec, group, it.step())));
    }

    private boolean isServed(SystemSpec spec, DataGroup group, Step step) {
        Predicate<Datum> isHeld = datum -> cluster.holds().of(new DatumName(spec.name(), datum.id())).stream()
                .anyMatch(it -> it.isServing() && it.datumStep().step() == step);
        // A group has one job for all its data.
        return step == Step.JOB
                ? group.data().stream().anyMatch(isHeld)
                : group.data().stream().allMatch(isHeld);
    }

    private boolean wasKnownTo(SimHost successor, Owner former) {
        Duration start = former.seenAt().minus(cluster.longestBinding().multipliedBy(SETTLED_SPANS));
        return former.since().compareTo(start) <= 0
                && hasRunSince(successor, start)
                && Stream.of(successor, former.host())
                        .allMatch(it ->
                                hinderedAt.getOrDefault(it.id(), Duration.ZERO).compareTo(start) <= 0);
    }

    /** Returns whether a server may miss views, because a link to it is cut or its disk hangs. */
    private boolean isHindered(SimHost host) {
        return host.disk().isStalled()
                || cluster.servers().stream()
                        .anyMatch(it -> cluster.network().isCut(it, host.id())
                                || cluster.network().isCut(host.id(), it));
    }

    private void requireMails() {
        // An agent that crashes may lose what it had not sent yet.
        untold.removeIf(move -> !hasRunSince(move.to(), move.after())
                || mailbox.delivered().stream().anyMatch(it -> tells(it, move)));
        for (Untold move : untold) {
            ServerId sender = move.to().id();
            if (isUnsettled(move.to())) {
                unsettledAt.put(sender, cluster.elapsed());
            }
            if (isUninformed(move.to())) {
                uninformedAt.put(sender, cluster.elapsed());
            }
            boolean wasUninformed =
                    uninformedAt.getOrDefault(sender, Duration.ZERO).compareTo(move.seenAt()) >= 0;
            Duration deadline = Comparators.min(
                    mailbox.deadline(
                            sender, Comparators.max(move.seenAt(), unsettledAt.getOrDefault(sender, Duration.ZERO))),
                    mailbox.deadline(sender, move.seenAt()).plus(MAX_MAIL_WAIT.multipliedBy(wasUninformed ? 2 : 1)));
            if (cluster.elapsed().compareTo(deadline) > 0) {
                throw new Violation(
                        "I23",
                        "%s has failed over from %s to %s at %d ms, and no mail has said so"
                                .formatted(
                                        move.datum(),
                                        move.from(),
                                        move.to().id(),
                                        move.seenAt().toMillis()));
            }
        }
    }

    /** Returns whether a server shows an operator that a move is under way, or that something may not be served. */
    private boolean isUnsettled(SimHost host) {
        return openFailovers.containsKey(host.id())
                || diagnosis(host).stream()
                        .flatMap(it -> it.findings().stream())
                        .map(Finding::code)
                        .anyMatch(it -> Verdict.of(it) == Verdict.CRITICAL
                                || it == ProblemCode.NOT_HELD
                                || it == ProblemCode.NOT_JOINED);
    }

    private boolean isUninformed(SimHost host) {
        return diagnosis(host).stream()
                .flatMap(it -> it.findings().stream())
                .anyMatch(it -> it.code() == ProblemCode.NO_QUORUM || it.code() == ProblemCode.NO_CLUSTER);
    }

    private static boolean tells(SimAlerts.Mail mail, Untold move) {
        return mail.writtenAt().compareTo(move.after()) >= 0
                && mail.movedSystems().contains(move.datum().system());
    }

    @Override
    public void recorded(SimHost host, FailoverRecord failover) {
        downtimes.recorded(host, failover);
        if (failover.state() == FailoverRecord.State.OPEN) {
            openFailovers.put(host.id(), failover.id());
        } else {
            openFailovers.remove(host.id(), failover.id());
        }
    }

    @Override
    public void report(ServerId from, ServerId to, Message.Report report) {
        if (!cluster.network().isCut(from, to)) {
            SimAlerts receiver = Objects.requireNonNull(agents.get(cluster.host(to)));
            cluster.simulation().after(0, () -> receiver.hear(from, report));
        }
    }

    @Override
    public void crashed(SimHost host) {
        Duration justNow = cluster.elapsed().minus(SAMPLE_PERIOD);
        owners.replaceAll((datum, owner) -> owner.host().equals(host)
                        && owner.seenAt().compareTo(justNow) >= 0
                        && !host.isShutDown()
                        && !released.contains(datum)
                ? new Owner(host, owner.since(), owner.seenAt(), owner.document(), true)
                : owner);
    }

    @Override
    public void stepped(SimHost host) {
        owners.forEach((datum, owner) -> {
            if (owner.host().equals(host)
                    && cluster.holds().of(datum).stream()
                            .noneMatch(it -> it.isServing() && it.server().equals(host.id()))) {
                released.add(datum);
            }
        });
    }

    @Override
    public void stopped(SimHost host) {
        mailbox.forget(host.id());
        openFailovers.removeAll(host.id());
    }
}
