package flip.lab.sim;

import com.google.common.collect.Comparators;
import flip.lab.check.Hold;
import flip.lab.check.Progress;
import flip.lab.check.Violation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Timing;
import flip.membership.protocol.View;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.DatumName;
import flip.systems.catalog.Order;
import flip.systems.election.ElectionLimits;
import flip.systems.event.Event;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Last phase of a run: one server gives up its data under trouble that lasts (I15). The check of I6 begins when all
 * faults have ended, so it cannot tell slow from never.
 */
final class DegradedPhase {
    /** Longest write of a state: two calls of fsync, of 2 s each. */
    static final Duration MAX_WRITE = Duration.ofSeconds(4);

    /** Rounds that a failover may take: one of a rival, the change itself, and one of fitness or a fence. */
    private static final int ROUNDS = 3;

    /** Steps of a round: the proposer's promise, the other promises, the accept, and the install. */
    private static final int STEPS = 4;

    /** Reason why a server gives up its data. */
    enum Trigger {
        CRASH,
        ISOLATION,
        STOP,
        DRAIN
    }

    private final Cluster cluster;
    private final View view;
    private final ClusterSpec spec;
    private final Set<DatumName> stuck = new TreeSet<>();
    private Duration longestWrite = Duration.ZERO;
    private Duration roundTrip = Duration.ZERO;

    /** Begins in a cluster that has converged. */
    DegradedPhase(Cluster cluster) {
        this.cluster = cluster;
        view = cluster.checks().chosenViews().highest().orElseThrow();
        spec = cluster.document(view.configVersion());
    }

    /** Draws the trouble and the trigger, and checks the outcome. */
    void run(RandomGenerator random) {
        List<Hold> holds = cluster.holds().all();
        if (holds.isEmpty() || view.countVoters() == view.quorum()) {
            return;
        }
        Hold hold = holds.get(random.nextInt(holds.size()));
        double share = random.nextInt(4) / 3.0;
        for (SimHost host : cluster.hosts()) {
            if (random.nextDouble() < share) {
                slowDisk(host, Duration.ofNanos(random.nextLong(MAX_WRITE.toNanos())));
            }
        }
        if (random.nextBoolean()) {
            // A lease is renewed while a round trip is shorter than L - G.
            Timing timing = spec.configuration().timing();
            long slack = timing.pingTimeout().minus(timing.gossipInterval()).toNanos();
            slowLinks(Duration.ofNanos(random.nextLong(slack * 9 / 10)));
        }
        Trigger trigger = Trigger.values()[random.nextInt(Trigger.values().length)];
        if (trigger == Trigger.DRAIN && !canDrain(hold.server())) {
            trigger = Trigger.STOP;
        }
        if (trigger != Trigger.CRASH && random.nextBoolean()) {
            breakDown(hold, random.nextBoolean());
        }
        if (random.nextBoolean()) {
            cluster.run(Duration.ofMillis(random.nextLong(15_000))); // Otherwise nobody has noticed the trouble yet.
        }
        requireProgress(cluster.host(hold.server()), trigger);
        if (spec.systems().values().stream().anyMatch(it -> it.isFollower() || it.hasRoleCheck())) {
            // I21 must get the time to miss a new leader or primary.
            cluster.run(bound().plus(PathObserver.successorDelay(ElectionLimits.DEFAULT_TTL)));
        }
    }

    /** Lets each write of a host take up to that time. */
    void slowDisk(SimHost host, Duration longest) {
        log(host.id() + " needs up to " + longest.toMillis() + " ms for a write");
        host.disk().latency(longest.toNanos() * 2 / 3);
        longestWrite = Comparators.max(longestWrite, longest);
    }

    void slowLinks(Duration time) {
        log("a round trip takes " + time.toMillis() + " ms");
        roundTrip = time;
        cluster.network().networkConditions(new NetworkConditions(time.toNanos() / 2, 50_000, 0, 0, 0, 0));
    }

    /** Lets each {@code down} of a held datum fail: at once, or at its timeout. */
    void breakDown(Hold hold, boolean hangs) {
        log("down " + (hangs ? "hangs" : "fails") + " for " + hold);
        cluster.host(hold.server()).scripts().breakDown(hold.datumStep(), hangs);
        stuck.add(hold.datum());
    }

    /**
     * Takes the data from a host. Returns the time until all that it can release has another owner.
     *
     * @throws Violation if that takes longer than the delays explain
     */
    Duration requireProgress(SimHost host, Trigger trigger) {
        log(trigger + " " + host.id());
        Duration start = cluster.elapsed();
        cluster.servesLeavers(false);
        switch (trigger) {
            case CRASH -> host.crash();
            case ISOLATION -> cluster.part(List.of(host.id()), cluster.servers(), true);
            case STOP -> host.deliver(new Event.Leave());
            case DRAIN -> drain(host);
        }

        Progress progress = new Progress(cluster, host.id(), spec, stuck);
        Duration deadline = start.plus(bound());
        while (progress.findUnowned().isPresent()) {
            if (cluster.elapsed().compareTo(deadline) > 0) {
                throw new Violation(
                        "I15",
                        "%s has no new owner %d ms after the %s of %s"
                                .formatted(
                                        progress.findUnowned().orElseThrow(), bound().toMillis(), trigger, host.id()));
            }
            cluster.run(Duration.ofMillis(10));
        }
        Duration took = cluster.elapsed().minus(start);
        log("moved after " + took.toMillis() + " of " + bound().toMillis() + " ms");
        return took;
    }

    void drain(SimHost host) {
        Order.Metadata metadata =
                new Order.Metadata("operator", cluster.elapsed().toMillis(), 0, "");
        Order drain = new Order(Order.Kind.DRAIN, host.id().value(), "", "", metadata);
        cluster.proposer().propose(host, draft -> draft.add(drain));
    }

    /** A drain is refused if it would leave a group without a server, or without a primary. */
    private boolean canDrain(ServerId server) {
        return spec.systems().values().stream()
                .allMatch(system -> !system.hasRoleCheck()
                        && system.groups().stream().allMatch(group -> Progress.hasSuccessor(system, group, server)));
    }

    /** The time for detection and scripts, and for the rounds. Each write may wait for one before it. */
    private Duration bound() {
        Duration step = longestWrite.multipliedBy(2).plus(roundTrip);
        return cluster.longestBinding()
                .multipliedBy(3)
                .plus(cluster.longestOwnGuard())
                .plus(step.multipliedBy(ROUNDS * STEPS));
    }

    private void log(String words) {
        cluster.simulation().trace().log(cluster.simulation().nowNanos(), "!", () -> words);
    }
}
