package flip.lab.sim;

import com.google.common.collect.Comparators;
import flip.lab.check.Violation;
import flip.lab.sim.SimAlerts.Mail;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.catalog.SystemSpec;
import flip.systems.diagnosis.Diagnosis;
import flip.systems.diagnosis.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The end of a run, in which an operator repairs everything and then relies on flip's word. The status must become
 * healthy (I22), the mails must end with an all-clear and then stop, and each new lasting failure must be mailed,
 * although the relay is away for a while (I23). Some runs have one of the {@link RestlessFaults} in between.
 */
final class OperatorPhase {
    private static final Duration CALM_TIME = Duration.ofMinutes(1);

    /** Time for which a failure may stay dead before the operator must have heard of it. */
    private static final Duration MAX_UNTOLD = Duration.ofMinutes(5);

    private static final Duration MAX_RELAY_OUTAGE = Duration.ofMinutes(3);
    private static final Duration LOOK = Duration.ofSeconds(1);

    private final Cluster cluster;
    private final StatusMonitor monitor;
    private final Mailbox mailbox;
    private final RandomGenerator random;

    OperatorPhase(Cluster cluster, StatusMonitor monitor, RandomGenerator random) {
        this.cluster = cluster;
        this.monitor = monitor;
        this.random = random;
        mailbox = monitor.mailbox();
    }

    /** Runs the phase. No system may follow a leader, because the operator does not run the candidates. */
    void run() {
        repairAndRequireCalm();
        List<SystemSpec> systems = monitor.document().systems().values().stream()
                .filter(it -> !it.groups().isEmpty() && !it.servers().isEmpty())
                .toList();
        if (!systems.isEmpty() && random.nextBoolean()) {
            runRestlessFault(systems.get(random.nextInt(systems.size())));
        }
        SimHost first = members().get(random.nextInt(members().size()));
        if (!killService(first)) {
            log("CRASH " + first.id());
            cluster.turnOff(first.id());
        }
        requireMail(Optional.of(first.id()));
        if (!monitor.document().configuration().witness().equals(Witness.NONE) && first.isRunning()) {
            log("the witness fails");
            cluster.witness().cutAll(true);
            requireMail(Optional.empty());
        }
    }

    private void runRestlessFault(SystemSpec spec) {
        if (spec.supervision().health().stream().anyMatch(it -> !it.role()) && random.nextBoolean()) {
            List<SimHost> all = spec.servers().stream().map(cluster::host).toList();
            flapService(spec, random.nextBoolean() ? all : List.of(all.get(random.nextInt(all.size()))));
        } else {
            breakAliveEverywhere(new DatumName(
                    spec.name(), spec.groups().get(0).data().get(0).id()));
        }
    }

    void flapService(SystemSpec spec, List<SimHost> hosts) {
        log("the service of " + spec.name() + " flaps on "
                + hosts.stream().map(SimHost::id).toList());
        RestlessFaults faults = new RestlessFaults(cluster, monitor, members());
        faults.flapService(spec, hosts);
        Duration endedAt = cluster.elapsed();
        repairAndRequireCalm();
        if (!needsRebuild()) { // The rebuild leaves a system without a primary for a minute, which is a new incident.
            faults.requireOnlyAllClearSince(endedAt);
        }
    }

    void breakAliveEverywhere(DatumName datum) {
        log("the alive of " + datum + " fails on every server");
        new RestlessFaults(cluster, monitor, members()).breakAliveEverywhere(datum);
        repairAndRequireCalm();
    }

    private void repairAndRequireCalm() {
        repair();
        requireHealthy();
        requireSilence();
    }

    /** The servers of the configuration. One that was removed may still run, and rightly complains. */
    private List<SimHost> members() {
        return monitor.document().configuration().roster().ids().stream()
                .map(cluster::host)
                .toList();
    }

    void repair() {
        log("the operator repairs everything");
        cluster.network().mendAll();
        cluster.network().networkConditions(NetworkConditions.HEALTHY);
        cluster.servesLeavers(true);
        for (SimHost host : cluster.hosts()) {
            host.disk().latency(Math.min(2_000_000, cluster.guard().toNanos() / 20));
            host.scripts().repair();
            cluster.startUnlessOff(host);
        }
        if (needsRebuild()) {
            // Any server may be a stale primary by now, so all are rebuilt as replicas before one is promoted.
            repairServices(false);
        }
        repairServices(true);
        overrideStaleMarks();
        Order failback = Order.failbackOfAll(
                new Order.Metadata("operator", cluster.elapsed().toMillis(), 0, ""));
        cluster.proposer()
                .propose(members().get(0), draft -> draft.removeIf(it -> true).add(failback));
    }

    /** A rebuild without a primary ends no mark, so the operator has to name a new primary that is stale. */
    private void overrideStaleMarks() {
        View view = cluster.checks().chosenViews().highest().orElse(View.NONE);
        for (SystemSpec spec : monitor.document().systems().values()) {
            if (!spec.groups().isEmpty()
                    && !spec.servers().isEmpty()
                    && cluster.checks()
                            .stalePrimaries()
                            .isStale(view, spec.name(), spec.servers().get(0))) {
                Order move = new Order(
                        Order.Kind.MOVE,
                        spec.servers().get(0).value(),
                        spec.name(),
                        spec.groups().get(0).name(),
                        new Order.Metadata("operator", cluster.elapsed().toMillis(), 0, ""));
                cluster.proposer()
                        .propose(
                                members().get(0),
                                draft -> draft.removeIf(it -> true).add(move));
                cluster.run(CALM_TIME);
            }
        }
    }

    private boolean needsRebuild() {
        return monitor.document().systems().values().stream().anyMatch(SystemSpec::hasSinglePrimary);
    }

    private void repairServices(boolean withPrimary) {
        for (SystemSpec spec : monitor.document().systems().values()) {
            cluster.hosts()
                    .forEach(it -> it.health()
                            .repair(spec, withPrimary && spec.servers().indexOf(it.id()) == 0));
            // A slow write that is under way, and one that waits for it, still take their time.
            cluster.simulation().disturbances().disturb(spec.name(), DegradedPhase.MAX_WRITE.multipliedBy(2));
        }
        // A down that has failed for long is tried again only after 30 s.
        cluster.run(CALM_TIME);
    }

    void requireHealthy() {
        cluster.run(CALM_TIME);
        for (SimHost host : members()) {
            Optional<Diagnosis> said = monitor.diagnosis(host);
            if (said.filter(it -> it.verdict() == Verdict.HEALTHY).isEmpty()) {
                throw new Violation(
                        "I22",
                        "a minute after the last repair, " + host.id() + " says " + said.map(StatusMonitor::describe));
            }
        }
    }

    void requireSilence() {
        Duration healthyAt = cluster.elapsed();
        for (SimHost host : members()) {
            await(
                    () -> !mailbox.isOwedBy(host.id())
                            && mailbox.lastOf(host.id())
                                    .map(it -> it.errors().isEmpty())
                                    .orElse(true),
                    () -> mailbox.deadline(host.id(), healthyAt.plus(CALM_TIME)),
                    "the last mail of " + host.id() + " is no all-clear");
        }
        // The rate limit may still hold back a mail about a move.
        Duration quietAt = members().stream()
                .map(it -> mailbox.deadline(it.id(), healthyAt))
                .reduce(cluster.elapsed(), Comparators::max);
        cluster.run(quietAt.minus(cluster.elapsed()));
        int mails = mailbox.delivered().size();
        cluster.run(CALM_TIME);
        List<Mail> later = mailbox.delivered().stream()
                .skip(mails)
                .filter(it -> members().contains(cluster.host(it.sender())))
                .toList();
        if (!later.isEmpty()) {
            throw new Violation("I23", "a calm cluster sends " + later.get(0));
        }
    }

    private boolean killService(SimHost host) {
        for (SystemSpec spec : monitor.document().systems().values()) {
            if (spec.servers().contains(host.id())
                    && !spec.supervision().health().isEmpty()
                    && random.nextBoolean()) {
                log("the service of " + spec.name() + " dies on " + host.id());
                spec.supervision().health().stream()
                        .filter(it -> !it.role())
                        .forEach(it -> host.health().kill(spec.name(), it));
                return true;
            }
        }
        return false;
    }

    /**
     * Requires a mail about a failure that has just begun, and that lasts.
     *
     * @param server which the mail must name; empty for the witness
     */
    void requireMail(Optional<ServerId> server) {
        Duration failedAt = cluster.elapsed();
        if (random.nextBoolean()) {
            mailbox.goAway(Duration.ofMillis(random.nextLong(MAX_RELAY_OUTAGE.toMillis())));
        }
        List<SimHost> senders = members().stream().filter(SimHost::isRunning).toList();
        // Each server is awaited, so that a late mail about this failure cannot count for the next one.
        for (SimHost sender : senders) {
            await(
                    () -> mailbox.lastOf(sender.id())
                            .filter(it -> it.writtenAt().compareTo(failedAt) > 0)
                            .filter(it ->
                                    server.map(it::blames).orElse(!it.errors().isEmpty()))
                            .isPresent(),
                    () -> mailbox.deadline(sender.id(), failedAt.plus(MAX_UNTOLD)),
                    sender.id() + " has not mailed the failure of "
                            + server.map(ServerId::value).orElse("the witness"));
        }
    }

    private void await(BooleanSupplier condition, Supplier<Duration> deadline, String failure) {
        while (!condition.getAsBoolean()) {
            if (cluster.elapsed().compareTo(deadline.get()) > 0) {
                throw new Violation("I23", failure);
            }
            cluster.run(LOOK);
        }
    }

    private void log(String words) {
        cluster.simulation().trace().log(cluster.simulation().nowNanos(), "!", () -> words);
    }
}
