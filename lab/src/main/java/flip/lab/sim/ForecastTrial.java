package flip.lab.sim;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import flip.lab.check.Availability;
import flip.lab.check.KnownMisforecast;
import flip.lab.check.Violation;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.View;
import flip.membership.protocol.Witness;
import flip.systems.catalog.DataGroup;
import flip.systems.catalog.HealthCheck;
import flip.systems.catalog.Order;
import flip.systems.catalog.Order.Kind;
import flip.systems.catalog.SystemSpec;
import flip.systems.placement.Candidates;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Run of one seed in which one thing happens at a time: servers crash or return, an operator gives an order, or a
 * service or the witness fails or recovers. Troubles add up, so that many forecasts are taken in a cluster that is
 * paused, degraded or without a quorum. {@link ForecastChecker} judges the forecast of each crash and order.
 */
final class ForecastTrial {
    private static final int ROUNDS = 24;

    /** Time in which both voters test the witness, and so notice that it has failed or recovered. */
    private static final Duration WITNESS_TEST_TIME = Duration.ofSeconds(80);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Cluster cluster;
    private final ForecastChecker checker;
    private long crashes;
    private long orders;

    ForecastTrial(long seed, Swarm swarm, Trace trace) {
        simulation = new Simulation(seed, trace);
        random = simulation.random("forecasts");
        boolean hasGateway = swarm.witness().equals(SimWitness.GATEWAY);
        SimConfig config = hasGateway
                ? SimConfigs.withHealth(GatewayTrial.config(random), random)
                : swarm.plan(simulation.random("plan")).simConfig();
        cluster = new Cluster(simulation, RealCore::new, SimConfigs.withRolesAndPenalties(config, random));
        cluster.servesLeavers(false);
        if (hasGateway) {
            cluster.checks().disable(); // Such a pair keeps only I20 and I21.
        }
        checker = new ForecastChecker(cluster);
    }

    Report run() {
        Optional<Violation> violation = Optional.empty();
        try {
            SimConfigCodec.write(cluster.simConfig()).lines().forEach(checker::log);
            cluster.hosts().forEach(SimHost::start);
            checker.awaitCalm();
            for (int round = 0; round < ROUNDS; round++) {
                playRound();
            }
        } catch (Violation found) {
            violation = Optional.of(found);
            checker.log(String.valueOf(found.getMessage()));
        }
        return report(violation);
    }

    /** The known mistakes that the forecasts of this run have made. */
    Set<KnownMisforecast> excused() {
        return checker.excused();
    }

    private void playRound() {
        List<SimHost> off =
                cluster.hosts().stream().filter(it -> !it.isRunning()).toList();
        if (running().isEmpty() || (!off.isEmpty() && random.nextInt(3) == 0)) {
            boolean startsAll = random.nextBoolean();
            checker.excuses().agentStarts();
            (startsAll ? off : List.of(any(off))).forEach(it -> cluster.turnOn(it.id()));
            checker.awaitCalm();
            return;
        }
        switch (random.nextInt(8)) {
            case 0, 1 -> crash();
            case 2 -> changeHealth();
            case 3 -> changeWitness();
            default -> giveOrder();
        }
    }

    private void crash() {
        Set<ServerId> victims = new TreeSet<>();
        do {
            victims.add(any(running()).id());
        } while (random.nextInt(3) == 0);
        crashes++;
        checker.crash(any(running()), victims);
    }

    private void changeHealth() {
        SystemSpec spec = any(cluster.simConfig().systems());
        SimHost host = any(cluster.hosts());
        if (spec.supervision().health().isEmpty() || random.nextInt(3) == 0) {
            checker.log("all services recover");
            cluster.hosts().forEach(it -> it.health().recoverAll());
        } else {
            HealthCheck check = any(spec.supervision().health());
            checker.log("the check " + check + " of " + spec.name() + " changes on " + host.id());
            host.health().kill(spec.name(), check);
        }
        checker.awaitCalm();
    }

    private void changeWitness() {
        if (cluster.simConfig().witness().equals(Witness.NONE)) {
            changeHealth();
            return;
        }
        cluster.witness().cutAll(false);
        List<ServerId> cut = any(List.of(List.of(), cluster.servers(), List.of(any(cluster.servers()))));
        checker.log("the witness is away for " + cut);
        cut.forEach(it -> cluster.witness().cut(it, true));
        checker.excuses().witnessChanged();
        cluster.run(WITNESS_TEST_TIME);
        checker.awaitCalm();
    }

    private void giveOrder() {
        SimHost host = any(running());
        View view = host.status().orElseThrow().view();
        List<Order> inForce = cluster.proposer().inForce(host).stream()
                .flatMap(it -> it.revision().orders().stream())
                .toList();
        Optional<SystemSpec> system = cluster.proposer()
                .inForce(host)
                .map(it -> any(it.systems().values().asList()));
        if (system.isEmpty()) {
            return;
        }
        boolean isGiven;
        if (!inForce.isEmpty() && random.nextInt(5) < 2) {
            Order ended = any(inForce);
            isGiven = checker.order(host, "the end of " + ended, draft -> draft.removeIf(ended::equals));
        } else if (random.nextInt(8) == 0) {
            isGiven = checker.drainInSteps(host, any(cluster.servers()));
        } else {
            isGiven = anyOrder(host, view, system.get())
                    .filter(order -> checker.order(host, order.toString(), draft -> draft.add(order)))
                    .isPresent();
        }
        orders += isGiven ? 1 : 0;
    }

    private Optional<Order> anyOrder(SimHost host, View view, SystemSpec spec) {
        String server = any(spec.servers()).value();
        DataGroup group = any(spec.groups());
        Order.Metadata note = new Order.Metadata("operator", cluster.elapsed().toMillis(), 0, "");
        Kind kind = any(List.of(Kind.values()));
        return switch (kind) {
            case DRAIN -> Optional.of(Order.drain(server, note));
            case BAN -> Optional.of(new Order(kind, server, spec.name(), any(List.of(group.name(), "")), note));
            case MOVE, DRAIN_STEP -> Optional.of(new Order(kind, server, spec.name(), group.name(), note));
            case PAUSE -> Optional.of(Order.pause(note));
            case DISABLE -> Optional.of(Order.disable(spec.name(), group.name(), note));
            case FAILBACK ->
                Optional.of(any(List.of(
                        Order.failbackOfAll(note),
                        Order.failback(spec.name(), "", note),
                        Order.failback(spec.name(), group.name(), note))));
            case REBOOT -> Optional.of(Order.reboot(host.id().value(), note.inBoot(host.bootId())));
            case DRILL ->
                Candidates.toStandIn(spec, view, group).stream()
                        .findFirst()
                        .map(it -> new Order(kind, it.to().get(0).value(), spec.name(), group.name(), note));
        };
    }

    private List<SimHost> running() {
        return cluster.hosts().stream().filter(SimHost::isRunning).toList();
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private Report report(Optional<Violation> violation) {
        return Report.of(
                cluster,
                cluster.simConfig(),
                violation,
                checker.count(),
                Availability.Summary.EMPTY,
                ImmutableSet.of(Fault.CRASH, Fault.ORDERS),
                ImmutableMap.of(Fault.CRASH, crashes, Fault.ORDERS, orders));
    }
}
