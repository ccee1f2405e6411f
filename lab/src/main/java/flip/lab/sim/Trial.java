package flip.lab.sim;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableMap;
import flip.lab.check.Violation;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.membership.witness.WitnessRequest;
import flip.membership.witness.WitnessStatus;
import flip.systems.catalog.ClusterSpec;
import flip.systems.catalog.SystemSpec;
import flip.systems.election.ElectionLimits;
import flip.systems.status.NodeStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One simulated run of a cluster, in virtual time. Its seed determines the cluster, the configuration and every fault,
 * so that a failure can be replayed exactly with {@code bin/sim --seed N}.
 *
 * <p>A run consists of rounds. Each round begins with chaos, in which faults are injected at random. Then the faults
 * end, and the cluster must converge within a deadline, first while some servers may remain unreachable and then with
 * all of them (I6). The round closes either with a quiet time, in which nothing may change (I8), or with a total
 * network partition (I7). After the last round, {@link DegradedPhase} tests for progress with slow disks and links
 * (I15), and {@link OperatorPhase} may test the status and the alerts (I22, I23).
 *
 * <p>The checkers of the safety invariants watch all the time. The first {@link Violation} ends the run, and is
 * returned in its {@link Report}.
 */
final class Trial {
    private static final int QUIET_SPANS = 30;
    private static final int STANDSTILLS = 5;

    /** One in this many seeds ends with an {@link OperatorPhase}. */
    private static final int OPERATOR_SHARE = 4;

    private static final int STANDSTILL_SPANS = 10;

    /** Time for elections that cause views: the longest permit, a request to resign, and a few requests for a view. */
    private static final Duration ELECTION_TIME = Duration.ofSeconds(123 + 60 + 20);

    /** Time in which a request to the witness is given up, and a failed test is repeated. */
    private static final Duration WITNESS_TIME =
            WitnessRequest.Claim.TIMEOUT.plusSeconds(2).plus(SimWitness.MAX_PAUSE);

    private final Simulation simulation;
    private final Cluster cluster;
    private final Chaos chaos;
    private final Optional<ElectionChaos> elections;
    private final Scenario plan;
    private final RandomGenerator random;

    /** Stream of its own, because it was added later. So older seeds still give the same runs. */
    private final RandomGenerator links;

    private final AvailabilityMonitor availability;
    private final StatusMonitor status;

    /** Stream of the relay's outages and of the {@link OperatorPhase}. */
    private final RandomGenerator mails;

    private boolean hasOperatorPhase;

    Trial(long seed, Swarm swarm, CoreFactory maker, Trace trace) {
        simulation = new Simulation(seed, trace);
        random = simulation.random("trial");
        links = simulation.random("links");
        plan = swarm.plan(simulation.random("plan"));
        SimConfig simConfig = swarm.hasElections()
                ? ElectionChaos.drawFollowers(plan.simConfig(), simulation.random("follow"))
                : plan.simConfig();
        simConfig = SimConfigs.withRolesAndPenalties(simConfig, simulation.random("roles"));
        cluster = new Cluster(simulation, maker, simConfig);
        cluster.segment().drawWhetherShared();
        chaos = new Chaos(cluster, plan);
        elections = swarm.hasElections() ? Optional.of(new ElectionChaos(cluster)) : Optional.empty();
        availability = new AvailabilityMonitor(cluster, elections.map(ElectionChaos::elections));
        status = new StatusMonitor(cluster, availability::document);
        mails = simulation.random("mails");
    }

    /** Lets some seeds end with an {@link OperatorPhase}, which about doubles their length. */
    Trial withOperator() {
        hasOperatorPhase = mails.nextInt(OPERATOR_SHARE) == 0;
        return this;
    }

    /** For a control that needs more lost disks than a quorum can survive. */
    Trial losingMajorities() {
        chaos.mayLoseMajority(true);
        return this;
    }

    /** For a control that must be caught by its harm: nobody counts votes. */
    Trial judgedByHarm() {
        cluster.checks().byHarmOnly();
        return this;
    }

    /** For the control of another invariant, which must not pass only because its mistake costs time. */
    Trial withoutAvailability() {
        availability.stopJudging();
        status.stopJudging();
        return this;
    }

    /** Runs the seed to its end, or to the first violation. */
    Report run() {
        Optional<Violation> violation = Optional.empty();
        try {
            tellPlan();
            phases();
            new DegradedPhase(cluster).run(simulation.random("degraded"));
            if (hasOperatorPhase
                    && status.document().systems().values().stream().noneMatch(SystemSpec::isFollower)) {
                new OperatorPhase(cluster, status, mails).run();
            }
        } catch (Violation found) {
            violation = Optional.of(found);
            simulation.trace().log(simulation.nowNanos(), "!!!", () -> String.valueOf(found.getMessage()));
        }
        return report(violation);
    }

    private void tellPlan() {
        simulation.trace().log(0, "!", () -> "faults: " + plan.faults());
        SimConfigCodec.write(cluster.simConfig())
                .lines()
                .forEach(line -> simulation.trace().log(0, "!", () -> line));
    }

    private void phases() {
        long span = cluster.longestBinding().toNanos();
        for (SimHost host : cluster.hosts()) {
            simulation.at(random.nextLong(span), host::start);
        }
        if (!plan.early()) {
            cluster.run(Duration.ofNanos(span));
            converge(UnreachableServers.nobody(cluster));
        }
        for (int round = 0; round < plan.rounds(); round++) {
            if (mails.nextBoolean()) {
                status.mailbox().goAway(Duration.ofSeconds(mails.nextInt(120)));
            }
            chaos.begin();
            elections.ifPresent(ElectionChaos::begin);
            Duration length = cluster.longestBinding().multipliedBy(plan.chaosSpans());
            if (round == 0) {
                cluster.run(length);
            } else {
                runWithLastingFaults(length);
            }
            chaos.end();
            elections.ifPresent(ElectionChaos::end);
            recover();
            if (hasWitness()) {
                // The faults may have left a winner, without which the other voter cannot go on.
                converge(UnreachableServers.nobody(cluster));
            }
            UnreachableServers left = UnreachableServers.some(cluster, chaos, random, links);
            simulation.trace().log(simulation.nowNanos(), "!", left::toString);
            left.apply(true);
            converge(left);
            if (random.nextBoolean()) {
                stayQuiet(left);
            }
            left.apply(false);
            converge(UnreachableServers.nobody(cluster));
            // A lone voter is a quorum in every partition.
            if (random.nextBoolean() && cluster.simConfig().quorum() > 1) {
                partAll();
            } else {
                stayQuiet(UnreachableServers.nobody(cluster));
            }
        }
    }

    /** Lets the faults stand still now and then. Most of them would end before the bound of I21 does. */
    private void runWithLastingFaults(Duration length) {
        chaos.keepStoppedServersOff();
        for (int left = STANDSTILLS; left > 0; left--) {
            cluster.run(length.dividedBy(STANDSTILLS));
            // The last one is long enough for elections. It is so without them, too, for the sake of E4.
            Duration forLeader = left == 1 ? PathObserver.successorDelay(ElectionLimits.DEFAULT_TTL) : Duration.ZERO;
            elections.ifPresent(it -> it.standStill(true));
            chaos.standStill(
                    cluster.longestBinding().multipliedBy(STANDSTILL_SPANS).plus(forLeader));
            elections.ifPresent(it -> it.standStill(false));
        }
    }

    /** Waits until lost voters were replaced, and have come back. */
    private void recover() {
        cluster.hosts().forEach(cluster::startUnlessOff);
        Duration bound = bound(0);
        Duration look = cluster.longestBinding().dividedBy(4);
        Duration waited = Duration.ZERO;
        while (chaos.operator().isBusy() && waited.compareTo(bound) < 0) {
            cluster.run(look);
            waited = waited.plus(look);
        }
        if (chaos.operator().isBusy()) {
            throw new Violation("I6", "no cluster is formed without the lost within " + bound.toMillis() + " ms");
        }
        if (happened(Fault.ORDERS)) {
            chaos.operator().renewFiles();
            resume();
        }
        if (happened(Fault.LOST_QUORUM) || happened(Fault.ORDERS)) {
            // Each new voter makes the present servers a smaller share of all.
            converge(UnreachableServers.nobody(cluster));
        }
    }

    /** Ends the pause and the turn to reboot, also one that is still being proposed. */
    private void resume() {
        Duration end = cluster.elapsed().plus(bound(0));
        Duration last = cluster.elapsed();
        while (cluster.elapsed().compareTo(last.plus(longestProposal())) < 0) {
            last = chaos.orders().resume() ? cluster.elapsed() : last;
            if (last.compareTo(end) > 0) {
                throw new Violation("I6", "the pause or the turn to reboot does not end");
            }
            cluster.run(cluster.longestBinding());
        }
    }

    /** Life of a proposal and its last candidate; zero if nobody has proposed anything. */
    private Duration longestProposal() {
        return happened(Fault.ORDERS) || happened(Fault.RECONFIGURE) || electionsCauseViews()
                ? Comparators.max(Duration.ofSeconds(2), cluster.longestBinding())
                        .multipliedBy(4)
                : Duration.ZERO;
    }

    private Duration bound(int left) {
        int letIn = happened(Fault.LOST_QUORUM) || happened(Fault.ORDERS)
                ? cluster.hosts().size()
                : happened(Fault.LOST_DISK) ? cluster.hosts().size() / 2 : 0;
        Duration failing = cluster.hosts().stream()
                .map(host -> host.scripts().longestFailing())
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        Duration recovery = cluster.hosts().stream()
                .map(host -> host.health().longestRecovery())
                .reduce(Duration.ZERO, Comparators::max);
        return ConvergenceDeadline.of(cluster.simConfig(), cluster.longestBinding(), letIn, left)
                .plus(ConvergenceDeadline.untilTriedAgain(failing))
                .plus(recovery)
                .plus(availability.groups().possibleHoldDown())
                .plus(longestExpiry())
                .plus(longestLinger())
                .plus(longestSwitchover())
                .plus(cluster.longestOwnGuard().multipliedBy(2))
                .plus(hasWitness() ? WITNESS_TIME : Duration.ZERO)
                .plus(electionsCauseViews() ? ELECTION_TIME : Duration.ZERO)
                .plus(longestProposal());
    }

    /** A second primary becomes stale after 10 s (docs/guides/health.md), with the owner's next role check. */
    private Duration longestSwitchover() {
        return cluster.simConfig().systems().stream().anyMatch(SystemSpec::tracksStalePrimaries)
                ? SimHealthChecks.INTERVAL.plusSeconds(10)
                : Duration.ZERO;
    }

    /** The last move may be a planned one. */
    private Duration longestLinger() {
        return plan.simConfig().systems().stream()
                .map(it -> it.supervision().linger())
                .reduce(Duration.ZERO, Comparators::max);
    }

    /** Life of an order with {@code --for}, and a turn of a second for each server. */
    private Duration longestExpiry() {
        return happened(Fault.ORDERS)
                ? RandomCommands.MAX_LIFETIME.plusSeconds(cluster.hosts().size())
                : Duration.ZERO;
    }

    /** Whether the nodes of this seed may run otherwise than without elections. */
    boolean electionsCauseViews() {
        return elections.filter(ElectionChaos::causesViews).isPresent();
    }

    private boolean happened(Fault fault) {
        return chaos.counts().getOrDefault(fault, 0L) > 0;
    }

    private void converge(UnreachableServers left) {
        Duration bound = bound(left.size());
        Duration look = cluster.longestBinding().dividedBy(4);
        Duration waited = Duration.ZERO;
        Duration well = Duration.ZERO;
        // When everything is in its place, a failed script may still lead to an exclusion. A change
        // that too few agreed to is proposed again after up to 2 (L + g). So the cluster has
        // converged only if it stays well for longer.
        // The end of a system's own guard is reported in a view, too.
        Duration enough = Comparators.max(cluster.longestBinding().multipliedBy(3), longestProposal())
                .plus(cluster.longestOwnGuard());

        while (waited.compareTo(bound) < 0 && well.compareTo(enough) < 0) {
            cluster.run(look);
            waited = waited.plus(look);
            boolean isWell = cluster.checks().noLoss().missing(left.connected()).isEmpty()
                    && unreadyWitness(left).isEmpty()
                    && elections.filter(it -> it.mayCauseView(left.connected())).isEmpty();
            well = isWell ? well.plus(look) : Duration.ZERO;
        }

        cluster.checks().noLoss().require(left.connected(), bound.toMillis() + " ms");
        unreadyWitness(left).ifPresent(what -> {
            throw new Violation("I6", what);
        });
        requireLeaders(left, well.minus(look));
        View view = cluster.checks().chosenViews().highest().orElseThrow();
        ClusterSpec document = cluster.document(view.configVersion());
        left.connected().stream()
                .filter(view::isUp)
                .forEach(it -> cluster.host(it).health().requireReported(view, document));

        String words = "converged after " + waited.toMillis() + " of " + bound.toMillis() + " ms";
        simulation.trace().log(simulation.nowNanos(), "!", () -> words);
    }

    private boolean hasWitness() {
        return !plan.simConfig().witness().equals(Witness.NONE);
    }

    /** W5 to W7: two voters that reach each other have a tested witness, which has heard no claim yet. */
    private Optional<String> unreadyWitness(UnreachableServers left) {
        View view = cluster.checks().chosenViews().highest().orElse(View.NONE);
        if (!view.hasWitness() || !left.connected().containsAll(view.voters())) {
            return Optional.empty();
        }
        if (cluster.witness().isClaimed(view)) {
            return Optional.of("a claim may block the failover in generation " + view.generation());
        }
        return view.voters().stream()
                .map(it -> cluster.status(it).flatMap(NodeStatus::witness))
                .filter(it -> it.filter(WitnessStatus::isReady).isEmpty())
                .map(it -> "the witness is not ready: " + it)
                .findFirst();
    }

    private void stayQuiet(UnreachableServers left) {
        simulation.trace().log(simulation.nowNanos(), "!", () -> "quiet");
        cluster.checks().stability().expectStable(left.connected());
        Duration length = cluster.longestBinding().multipliedBy(QUIET_SPANS);
        cluster.run(length);
        requireLeaders(left, length);
        cluster.checks().stability().allowChanges();
    }

    private void requireLeaders(UnreachableServers left, Duration converged) {
        elections.ifPresent(it -> it.requireLeaders(
                left.connected(), converged, availability.paths().longestPermit()));
    }

    private void partAll() {
        simulation.trace().log(simulation.nowNanos(), "!", () -> "total partition");
        cluster.part(cluster.servers(), cluster.servers(), true);
        cluster.witness().cutAll(true);
        cluster.checks().partition().partitioned(true);
        cluster.run(cluster.longestBinding().multipliedBy(QUIET_SPANS / 3));
        cluster.checks().partition().partitioned(false);
        cluster.witness().cutAll(false);
        cluster.part(cluster.servers(), cluster.servers(), false);
        converge(UnreachableServers.nobody(cluster));
    }

    private Report report(Optional<Violation> violation) {
        return Report.of(
                cluster,
                plan.simConfig(),
                violation,
                0,
                availability.summary(),
                chaos.faults(),
                ImmutableMap.copyOf(chaos.counts()));
    }
}
